package collect

import (
	"os"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestAgentOmitsAnUnusedMariaDB(t *testing.T) {
	for file, want := range map[string]int{
		"var/lib/mysql/test/db.opt": 1, "var/lib/mysql/test/t.frm": 2, "var/lib/mysql/shop/db.opt": 2, "var/lib/mysql/grastate.dat": 2, "etc/my.cnf": 2,
	} {
		a := &agent{root: t.TempDir()}
		require.NoError(t, os.CopyFS(a.root, fstest.MapFS{
			"var/lib/manticore/manticore.json": {}, "var/lib/mysql/ibdata1": {}, "var/lib/mysql/aria_log_control": {}, "var/lib/mysql/mysql/db.frm": {},
			file: {Data: []byte("[mysqld]\nwsrep_cluster_address=gcomm://a,b\n")},
		}))
		dirs, err := a.findDataDirs()
		require.NoError(t, err)
		assert.Len(t, dirs, want, file)
	}
}
