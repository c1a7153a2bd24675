package galera

import (
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/fixtures/redolog"
)

// TestArchivedLog: a crash during a change of innodb_log_archive leaves ib_logfile0 under the name of an archived file.
func TestArchivedLog(t *testing.T) {
	nodes, _ := analyzetest.Case(t, "galera", "all-killed-under-load")
	usual := judgedAs(t, nodes, analyze.Options{})
	for name, files := range nodes.Load(t) {
		files["ib_0000000000003000.log"] = files["ib_logfile0"]
		delete(files, "ib_logfile0")
		nodes[name] = files
	}

	c := judgedAs(t, nodes, analyze.Options{})
	for i, n := range c.Nodes {
		assert.Equal(t, usual.Nodes[i].Position, n.Position, n.Name)
	}
	analyzetest.AssertFound(t, []analyze.Cluster{c}, analyzetest.Want{ID: "LWG212", Node: "node1", Says: "an SST from this node does not"})
	assert.Equal(t, 1, strings.Count(strings.Join(c.Plans[0].Warnings, " "), "innodb_log_archive=OFF"))
}

func TestStorageWithNewerRedoLog(t *testing.T) {
	nodes, _ := analyzetest.Case(t, "galera", "clean-stop-one-by-one")
	for name, change := range map[string]func(fstest.MapFS){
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
