package galera

import (
	"os"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/fixtures"
)

// TestFolding: a server with another lower_case_table_names than its dictionary ends.
func TestFolding(t *testing.T) {
	c := fixtures.Field(t, "galera", "pxc-stale-clean-versus-crashed")
	files := analyzetest.Nodes{"n1": os.DirFS(c.Nodes[0].Path)}.Load(t)["n1"]
	for options, says := range map[string]string{
		"":                             "",
		"lower_case_table_names = 1\n": "It must be 0.",
		"lower_case_table_names = 2\n": "",
		"lower_case_table_names\n":     "It must be 0.",
	} {
		files["my.cnf"] = &fstest.MapFile{Data: []byte("[mysqld]\nwsrep_cluster_address = gcomm://a,b\n" + options)}
		cluster := analysed(t, map[string]fstest.MapFS{"n1": files}, analyze.Options{})
		if says == "" {
			assert.Empty(t, cluster.Nodes[0].Model.(*state.Model).Obstacles, options)
			continue
		}
		analyzetest.AssertFound(t, []analyze.Cluster{cluster}, analyzetest.Want{ID: "LWG045", Node: "n1", File: "my.cnf", Says: says})
	}
}

// TestFoldedNames: files that went through a system without capital letters.
func TestFoldedNames(t *testing.T) {
	nodes, _ := analyzetest.Case(t, "galera", "clean-stop-one-by-one")
	dirs := nodes.Load(t)
	dirs["node3"]["t/A0.ibd"] = dirs["node3"]["t/a0.ibd"]
	delete(dirs["node3"], "t/a0.ibd")
	analyzetest.AssertFound(t, []analyze.Cluster{analysed(t, dirs, analyze.Options{})}, analyzetest.Want{ID: "LWG063", Node: "node3", File: "t/a0.ibd", Says: "t/A0.ibd exists"})
}
