package galera

import (
	"slices"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/fixtures/redolog"
)

// TestArchivedLog: other names of the redo log are no damage. Its server starts, and
// finds the position itself.
func TestArchivedLog(t *testing.T) {
	nodes, _ := analyzetest.Case(t, "galera", "all-killed-under-load")
	for name, fsys := range nodes {
		nodes[name] = overlay{FS: fsys, gone: func(name string) bool { return name == "ib_logfile0" }, over: fstest.MapFS{
			"ib_0000000000003000.log": {Data: make([]byte, 4096)}, "ib_00000000001a3000.log": {Data: make([]byte, 4096)},
		}}
	}
	c := judgedAs(t, nodes, analyze.Options{})
	for _, n := range c.Nodes {
		assert.Equal(t, analyze.AtLeast, n.Position.Bound, n.Name)
		assert.Equal(t, state.NotSafe, n.Start.Error, "InnoDB opens it")
	}
	analyzetest.AssertFound(t, []analyze.Cluster{c}, analyzetest.Want{ID: "LWG027", Node: "node1", Says: "does not read. Nothing is damaged"})
	assert.NotEmpty(t, c.Plans)
	for _, p := range c.Plans {
		assert.NotContains(t, p.ID, "salvage")
	}
}

func TestStorageWithNewerRedoLog(t *testing.T) {
	nodes, _ := analyzetest.Case(t, "galera", "clean-stop-one-by-one")
	for name, change := range map[string]func(fstest.MapFS){
		"archived": func(files fstest.MapFS) {
			files["ib_0000000000003000.log"] = files["ib_logfile0"]
			delete(files, "ib_logfile0")
		},
		"unknown format": func(files fstest.MapFS) {
			log := slices.Clone(files["ib_logfile0"].Data)
			copy(log, "Next")
			redolog.SealBlock(log[:512])
			files["ib_logfile0"] = &fstest.MapFile{Data: log}
		},
		"missing": func(files fstest.MapFS) { delete(files, "ib_logfile0") },
	} {
		files := nodes.Load(t)["node1"]
		change(files)
		s, err := KeyFiles(nil).OpenDataDirectory(t.Context(), files, ".")
		require.NoError(t, err)
		assert.NotEmpty(t, s.Unrecovered, name)
		assert.Equal(t, name != "missing", s.NewerFormat, name)
		s.Close()
	}
}
