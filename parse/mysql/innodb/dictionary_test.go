package innodb_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/fixtures/redolog"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
)

// TestTables: every table that the dictionary lists has its file, after a clean
// stop, a crash under load, and one during a schema change.
func TestTables(t *testing.T) {
	for _, name := range []string{"clean-stop-one-by-one", "all-killed-under-load", "killed-during-ddl"} {
		c := fixtures.Open(t, "galera", name)
		for _, node := range c.Nodes {
			r, err := innodb.Recover(t.Context(), dataFiles(t, node.Path), innodb.Options{})
			require.NoError(t, err)
			assert.NotEmpty(t, r.Tables, "%s %s", name, node.Name)
			for _, table := range r.Tables {
				_, err := os.Stat(filepath.Join(node.Path, table.Name+".ibd"))
				assert.NoError(t, err, "%s %s", name, node.Name)
			}
		}
	}
}

// TestBegun: a new file may be empty until its table has an index.
func TestBegun(t *testing.T) {
	n := newNode().crashed()
	n.log.Append(redolog.FileCreate(9, "./t/a.ibd"), redolog.Init(9, 0), redolog.Init(9, 1))
	assert.Equal(t, []string{"t/a.ibd"}, n.recover(t, innodb.Options{}).Begun)
	n.log.Append(redolog.Init(9, 3))
	assert.Empty(t, n.recover(t, innodb.Options{}).Begun)
}
