package collect

import (
	"os"
	"path/filepath"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestAgentFindsADirectoryThatWasSetAside(t *testing.T) {
	const data = "var/snap/k8s/common/var/lib/k8s-dqlite"
	a := &agent{root: t.TempDir()}
	require.NoError(t, os.CopyFS(a.root, fstest.MapFS{data + ".before-recovery/metadata1": {}, "var/lib/manticore/manticore.json": {}}))
	dirs, err := a.findDataDirs()
	require.NoError(t, err)
	assert.ElementsMatch(t, []string{filepath.Join(a.root, data), filepath.Join(a.root, "var/lib/manticore")}, dirs)
}

func TestOriginalOfARestoreStandsForNoNode(t *testing.T) {
	root := t.TempDir()
	data := filepath.Join(root, "var/lib/mysql")
	require.NoError(t, os.CopyFS(root, fstest.MapFS{"var/lib/mysql.before-recovery/ibdata1": {}}))
	assert.True(t, isSetAside(root, data))
	require.NoError(t, os.CopyFS(root, fstest.MapFS{"var/lib/mysql.restore-0123abcd/emptied": {}}))
	assert.False(t, isSetAside(root, data))
}
