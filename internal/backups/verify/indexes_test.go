package verify

import (
	"os"
	"path"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze/galera"
	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/internal/backups"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
)

// TestIndexesOfRealServersFit runs the check for chains on the directories of stopped and crashed servers.
func TestIndexesOfRealServersFit(t *testing.T) {
	checked := 0
	for _, name := range fixtures.Sample(fixtures.Cases("galera"), 4) {
		for _, node := range fixtures.Open(t, "galera", name).Nodes {
			storage, err := galera.KeyFiles(nil).OpenDataDirectory(t.Context(), os.DirFS(node.Data), ".")
			require.NoError(t, err)
			check := func(space *innodb.Tablespace) {
				if mismatch, err := space.CheckIndexes(t.Context()); err == nil {
					checked++
					assert.Empty(t, mismatch, "%s, %s, %s", name, node.Name, space.Name())
				}
			}
			if storage.Unrecovered == "" && len(storage.Doubts) == 0 {
				check(storage.System())
				for file := range storage.Files {
					if path.Ext(file) == ".ibd" && !strings.Contains(file, "#sql") {
						(&examination{Backup: &backups.Backup{}}).withTablespace(storage, file, check)
					}
				}
			}
			storage.Close()
		}
	}
	assert.Greater(t, checked, 20)
	t.Logf("%d tablespaces", checked)
}
