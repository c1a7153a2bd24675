package command

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
)

// On its host, as collect reads it, an emptied data directory is seen with the markers next to it.
func TestHostEmptiedByARestore(t *testing.T) {
	for _, kept := range []string{"", "var/lib/mysql/server.pem"} {
		env := testEnv(t)
		env.Root = t.TempDir()
		data := filepath.Join(env.Root, "var/lib/mysql")
		require.NoError(t, os.MkdirAll(data, 0o755))
		files := map[string]string{"etc/mysql/my.cnf": "[mysqld]\nwsrep_on=ON\nwsrep_cluster_address=gcomm://db1\n", "var/lib/mysql.restore-0123abcd/emptied": "", kept: "x"}
		delete(files, "")
		for name, content := range files {
			require.NoError(t, os.MkdirAll(filepath.Dir(filepath.Join(env.Root, name)), 0o755))
			require.NoError(t, os.WriteFile(filepath.Join(env.Root, name), []byte(content), 0o600))
		}
		a, err := invocation.Analyse(t.Context(), env, []invocation.Argument{{Name: "db1", Path: data}}, &invocation.InputOptions{Quiet: true, LiveOK: true, NoProgress: true, AdmitsMissingData: true})
		require.NoError(t, err)
		t.Cleanup(a.Close)
		require.Len(t, a.Result.Clusters, 1, kept)
		assert.Contains(t, a.Result.Clusters[0].Answer.Headline, "A restore is unfinished", kept)
	}
}
