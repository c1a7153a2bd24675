package cowsql_test

import (
	"maps"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/analyze/systems"
)

// TestFurtherCopy: a second directory of a member that lost its info.yaml is no member of
// its own, and never the one that nobody gave.
func TestFurtherCopy(t *testing.T) {
	for name, c := range map[string]struct {
		change func(dirs map[string]fstest.MapFS)
		title  string
	}{
		"of a member": {func(map[string]fstest.MapFS) {}, "Start all 3 nodes as they are"},
		"without snapshots": {func(dirs map[string]fstest.MapFS) {
			maps.DeleteFunc(dirs["copy"], func(name string, _ *fstest.MapFile) bool { return name[0] == 's' })
		}, "Start all 3 nodes as they are"},
		"and the member lost its own": {func(dirs map[string]fstest.MapFS) { dirs["n2"]["info.yaml"] = file(nil) }, "Fix info.yaml on n2, then start all 3 nodes"},
		"and another is missing": {
			func(dirs map[string]fstest.MapFS) { delete(dirs, "n1") },
			"A majority of the voters is intact, so 127.0.0.1:21200 can start later. Start n2 and n3 as they are",
		},
	} {
		t.Run(name, func(t *testing.T) {
			dirs := map[string]fstest.MapFS{"copy": loaded(t, "dqlite-cluster-lz4-snapshot", "n2", "")}
			delete(dirs["copy"], "info.yaml")
			for _, node := range []string{"n1", "n2", "n3"} {
				dirs[node] = loaded(t, "dqlite-cluster-lz4-snapshot", node, "")
			}
			c.change(dirs)
			got := analyzetest.Memory(dirs).Run(t, systems.All(), analyze.Options{})
			assert.Equal(t, c.title, got[0].Plans[0].Title)
			analyzetest.AssertFound(t, got, analyzetest.Want{ID: "LWC050", Node: "copy"})
		})
	}
}

// TestDatabaseOfAnotherHost: the database of server1 was put on server3, with the settings
// that say who that is. The name of the directory, or the owner, tells whose host it is.
func TestDatabaseOfAnotherHost(t *testing.T) {
	for dir, options := range map[string]analyze.Options{
		"server3": {},
		"third":   {Members: map[string]string{"third": "server3"}},
	} {
		dirs := map[string]fstest.MapFS{dir: loaded(t, "incus-layout", "server1", "")}
		for _, server := range []string{"server1", "server2"} {
			dirs[server] = loaded(t, "incus-layout", server, "")
		}
		got := analyzetest.Memory(dirs).Run(t, systems.All(), options)
		assert.Equal(t, "Restore local.db of "+dir+", then start all 3 nodes", got[0].Plans[0].Title)
		analyzetest.AssertFound(t, got, analyzetest.Want{ID: "LWC087", Node: dir, Says: "belongs to another member"})
	}
}
