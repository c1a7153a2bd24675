package handback_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/internal/rows/handback"
)

// TestRejectedTransactionIsSaved: db3 has committed seqno 9, and db1 and db2 have rolled it back. Each kind of file shows that by itself.
func TestRejectedTransactionIsSaved(t *testing.T) {
	t.Parallel()
	for name, removed := range map[string][]string{
		"gcaches":               {"*/error.log", "*/GRA_*"},
		"GRA files":             {"*/error.log", "*/galera.cache"},
		"a log and other cache": {"db3/galera.cache", "db[12]/error.log", "*/GRA_*"},
		"logs":                  {"*/galera.cache", "*/GRA_*"},
	} {
		t.Run(name, func(t *testing.T) {
			dir := fixtures.Unpack(t, "cases/galera/voted-out-update-is-nothing-lost")
			for _, pattern := range removed {
				files, _ := filepath.Glob(filepath.Join(dir, pattern))
				require.NotEmpty(t, files, pattern)
				for _, file := range files {
					require.NoError(t, os.Remove(file))
				}
			}

			r := run(t, 1, filepath.Join(dir, "db1"), filepath.Join(dir, "db3"), "--node", "db3", "--not-in", "db1")
			assert.Equal(t, [2]int64{9, 9}, [2]int64{r.First, r.Last})
			assert.Zero(t, r.Replayable)
			if name == "logs" {
				assert.Len(t, r.Gaps, 1, "no file has its rows")
				return
			}
			require.Len(t, r.Withheld, 1)
			assert.Equal(t, handback.Rejected, r.Withheld[0].Reason)
			assert.Contains(t, read(t, r.dir, "withheld.sql"), "1500")
		})
	}
}
