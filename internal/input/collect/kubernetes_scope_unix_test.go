//go:build unix

package collect

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// contextKubectl knows only the context eks/prod, with the set shop/db and its one claim.
const contextKubectl = `#!/bin/sh
[ "$1" = --context=eks/prod ] || exit 1
case "$*" in
*'--namespace=shop get statefulsets '* | *'statefulsets --all-namespaces'*) echo '{"items": [{"metadata": {"namespace": "shop", "name": "db"}}]}' ;;
*'--namespace=shop get statefulset db '*)
	echo '{"spec": {"template": {"spec": {"containers": [{"name": "mariadb"}]}}, "volumeClaimTemplates": [{"metadata": {"name": "data"}}]}}' ;;
*persistentvolumeclaims*) echo '{"items": [{"kind": "PersistentVolumeClaim", "metadata": {"name": "data-db-0"}}]}' ;;
*) echo 'not found' >&2; exit 1 ;;
esac
`

func installContextKubectl(t *testing.T) {
	t.Helper()
	dir := t.TempDir()
	require.NoError(t, os.WriteFile(filepath.Join(dir, "kubectl"), []byte(contextKubectl), 0o755))
	t.Setenv("PATH", dir)
}

func TestContextReachesLaterCollections(t *testing.T) {
	installContextKubectl(t)
	targets, err := KubernetesTargets(t.Context(), "shop/db", "eks/prod")
	require.NoError(t, err)
	require.Len(t, targets, 1)

	m := Manifest{Targets: []Record{targets[0].record}}
	assert.Equal(t, "lastwrite collect --kubernetes=shop/db --context=eks/prod", m.CollectLine())
}

func TestWrongNameListsTheSets(t *testing.T) {
	installContextKubectl(t)
	for _, spec := range []string{"db", "shop", "shop/db-0", "other/db"} {
		_, err := KubernetesTargets(t.Context(), spec, "eks/prod")
		assert.ErrorContains(t, err, "available for --kubernetes: shop/db", spec)
	}
}
