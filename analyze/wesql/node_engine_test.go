package wesql_test

import (
	"path"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
)

// TestTwoWALDirectories: of two directories with the configured name, the engine is
// always read with the one whose path matches best, and else with the first by name.
func TestTwoWALDirectories(t *testing.T) {
	for _, c := range []struct{ configured, intact, stale string }{
		{"/srv/fast/wal", "fast/wal", "backup/wal"},
		{"/srv/fast/wal/", "fast/wal", "old/wal"},
		{"/mnt/wal", "a/wal", "b/wal"},
	} {
		nodes := damaged(t, map[string]func(fstest.MapFS){"node2": func(m fstest.MapFS) {
			logs, _ := m.Glob(se + "*.wal")
			for _, name := range logs {
				m[path.Join(c.intact, path.Base(name))] = m[name]
				delete(m, name)
			}
			put(m, c.stale+"/1.wal", "")
			put(m, "my.cnf", "[mysqld]\nsmartengine_wal_dir="+c.configured+"\n")
		}})
		for range 8 {
			cluster := run(t, analyzetest.Nodes{"node2": nodes["node2"]}, analyze.Options{})[0]
			assert.NotEmpty(t, cluster.Plans, c.configured)
			for _, f := range cluster.Findings {
				assert.NotEqual(t, "LWW040", f.ID, c.configured)
			}
		}
	}
}
