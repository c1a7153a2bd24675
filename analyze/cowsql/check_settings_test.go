package cowsql_test

import (
	"database/sql"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/analyze/systems"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// unsettled returns the servers of a cluster, one with an empty local.db.
func unsettled(t *testing.T) map[string]fstest.MapFS {
	t.Helper()
	dirs := map[string]fstest.MapFS{}
	for _, server := range []string{"server1", "server2", "server3"} {
		dirs[server] = loaded(t, "incus-layout", server, "")
	}
	dirs["server2"]["database/local.db"] = file(nil)
	return dirs
}

// without returns a database of SQLite with some tables empty.
func without(t *testing.T, data []byte, tables ...string) []byte {
	t.Helper()
	name := filepath.Join(t.TempDir(), "local.db")
	require.NoError(t, os.WriteFile(name, data, 0o600))
	db, err := sql.Open("sqlite", name)
	require.NoError(t, err)
	for _, table := range tables {
		_, err := db.Exec("DELETE FROM " + table)
		require.NoError(t, err)
	}
	require.NoError(t, db.Close())
	data, err = os.ReadFile(name)
	require.NoError(t, err)
	return data
}

// TestSettings: a member whose local.db is empty, cut or gone is still known by what is
// left over for it, and gets the settings of another one with its own address.
func TestSettings(t *testing.T) {
	for name, lose := range map[string]func(fstest.MapFS){
		"empty": func(d fstest.MapFS) { d["database/local.db"] = file(nil) },
		"cut":   func(d fstest.MapFS) { d["database/local.db"] = file(d["database/local.db"].Data[:100]) },
		"gone":  func(d fstest.MapFS) { delete(d, "database/local.db") },
		"new": func(d fstest.MapFS) { // a start without the file has made one
			d["database/local.db"] = file(without(t, d["database/local.db"].Data, "raft_nodes", "config"))
		},
	} {
		t.Run(name, func(t *testing.T) {
			dirs := unsettled(t)
			dirs["server2"] = loaded(t, "incus-layout", "server2", "")
			lose(dirs["server2"])
			clusters := analyzetest.Memory(dirs).Run(t, systems.All(), analyze.Options{})
			require.Len(t, clusters, 1)
			c := clusters[0]
			assert.Equal(t, "127.0.0.1:21221", analyzetest.NodeOf(t, c, "server2").Identity.Address)
			analyzetest.AssertFound(t, clusters, analyzetest.Want{ID: "LWC087", Node: "server2", File: "database/local.db"})
			if name != "gone" { // the copy may have left the file out
				assert.NotEqual(t, analyze.Clean, analyzetest.NodeOf(t, c, "server2").Start.Outcome)
			}
			var on []string // what is done on server2
			for _, command := range c.Plans[0].Commands {
				if command.Node == "server2" {
					on = append(on, command.Run)
				}
			}
			text := strings.Join(on, "\n")
			assert.Contains(t, text, "copy local.db of server1 to ")
			assert.Contains(t, text, "127.0.0.1:21221' WHERE key = 'cluster.https_address'")
		})
	}
}

// TestSettingsOfSeveral: without their settings two members look alike. The certificate
// that the database has for a name tells which is which, or the name of the directory.
func TestSettingsOfSeveral(t *testing.T) {
	for name, test := range map[string]struct {
		names map[string]string // of the directories, by server
		want  string            // in the steps
	}{
		"as the members": {map[string]string{"server1": "server1", "server2": "server2", "server3": "server3"}, "21221' WHERE key = 'cluster.https_address'"},
		"any":            {map[string]string{"server1": "a", "server2": "b", "server3": "c"}, "--id b=ADDRESS"},
	} {
		t.Run(name, func(t *testing.T) {
			dirs := map[string]fstest.MapFS{}
			for server, dir := range test.names {
				dirs[dir] = loaded(t, "incus-layout", server, "")
				if server != "server3" {
					dirs[dir]["database/local.db"] = file(nil)
				}
			}
			clusters := analyzetest.Memory(dirs).Run(t, systems.All(), analyze.Options{})
			require.Len(t, clusters, 1)
			plan := clusters[0].Plans[0]
			assert.Contains(t, plan.Title, "Restore local.db of "+test.names["server1"]+" and "+test.names["server2"])
			var text strings.Builder
			for _, command := range plan.Commands {
				text.WriteString(command.Run + "\n")
			}
			assert.Contains(t, text.String(), test.want)
		})
	}
}

func TestCorruptSettingsOfAStandaloneServer(t *testing.T) {
	healthy := withRows(t, standalone(t), "UPDATE nodes SET description = 'changed'")
	intact := healthy["database/local.db"].Data
	zeroed := slices.Clone(intact)
	clear(zeroed[3*4096-512 : 3*4096]) // the rows of a table that holds no settings
	for name, tt := range map[string]struct {
		content []byte
		start   analyze.Outcome
	}{
		"empty": {nil, analyze.Clean}, "truncated": {intact[:5000], analyze.Refuses}, "a zeroed sector": {zeroed, analyze.Unknown},
	} {
		server := maps.Clone(healthy)
		server["database/local.db"] = file(tt.content)
		c := judge(t, map[string]fstest.MapFS{"server1": server})
		assert.Equal(t, tt.start, c.Nodes[0].Start.Outcome, name)
		isRenamed := slices.ContainsFunc(c.Plans[0].Commands, func(c analyze.Command) bool { return c.Changes && strings.Contains(c.Run, "local.db") })
		assert.Equal(t, tt.start != analyze.Clean, isRenamed, name)

		causes := lists.Map(c.Plans[0].StatedLosses(), func(l analyze.Loss) nodestate.LossCause { return l.Cause })
		if name == "truncated" {
			assert.Equal(t, []nodestate.LossCause{nodestate.LostSettings}, causes, name)
		} else {
			assert.Empty(t, causes, name)
		}
	}
}

func TestReadableSettingsAreKept(t *testing.T) {
	const insert = "INSERT OR REPLACE INTO config (key, value) VALUES ('core.https_address'"
	for page, isComplete := range map[int]bool{1: false, 2: true} {
		dirs := map[string]fstest.MapFS{}
		for _, server := range []string{"server1", "server2", "server3"} {
			dirs[server] = loaded(t, "incus-layout", server, "")
		}
		damaged := slices.Clone(dirs["server2"]["database/local.db"].Data)
		clear(damaged[(page-1)*4096 : page*4096])
		dirs["server2"]["database/local.db"] = file(damaged)

		plan := judge(t, dirs).Plans[0]
		steps := strings.Join(lists.Map(plan.Commands, func(c analyze.Command) string { return c.Run }), "\n")
		assert.Contains(t, steps, insert, page)
		assert.Equal(t, isComplete, strings.Contains(steps, "DELETE FROM config"), "the donor's settings go only if the own ones are all known")
		assert.Equal(t, isComplete, len(plan.StatedLosses()) == 0, page)
	}
}
