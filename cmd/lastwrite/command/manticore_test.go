package command

import (
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/analyze/manticore"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/internal/analysis/conclude"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// newHistoryUnderWrites returns bundles of searchd 29.2.2. node3 was stopped last, and has 62 transactions of
// its own in two tables. The others then began a new history, and clients write to it.
func newHistoryUnderWrites(t *testing.T) []invocation.Argument {
	paths, err := filepath.Glob("testdata/manticore/new-history-under-writes/*")
	require.NoError(t, err)
	return invocation.Arguments(paths)
}

func TestManticoreHistoryOnOlderTables(t *testing.T) {
	t.Parallel()
	a := analyseTest(t, newHistoryUnderWrites(t))

	loss := a.Result.Clusters[0].Answer.Choices[0].Loses
	assert.True(t, loss.Known)
	assert.EqualValues(t, 62, loss.Entries)
	assert.Equal(t, "node1", conclude.BaseOfUnofferedPlan(a.Result.Clusters, "continue-from-node1"))

	difference, err := manticore.System{}.Compare(t.Context(), a.Node("node2"), a.Node("node3"), 0)
	require.NoError(t, err)
	assert.Equal(t, []analyze.Relation{analyze.Forked, analyze.Forked, analyze.Forked},
		lists.Map(difference.Sections, func(s analyze.Section) analyze.Relation { return s.History }))

	for _, kept := range []string{"node1", "node2"} {
		lost, _ := manticore.LostOf(a.Node("node3"), a.Node(kept))
		descent := lost.Clusters[0].Descent
		require.NotNil(t, descent, kept)
		assert.True(t, descent.IsParentLost && descent.Parent.IsSettled && descent.Child.Node.Running && descent.Child.Node.IsRecalled, kept)
	}
}

// node3 has missed the replacement of a table. The manticore.json of node1 ends before its cluster_epoch.
func TestTruncatedManticoreConfigIsNoFork(t *testing.T) {
	t.Parallel()
	c := analyseTest(t, invocation.Arguments([]string{"testdata/manticore/truncated-config.tar.zst"})).Result.Clusters[0]
	require.Len(t, c.Histories, 1)
	assert.Equal(t, [][]string{{"node1", "node2"}, {"node3"}}, c.Histories[0].Ranking)
}

func TestBundleCheckComparesPlansAndServers(t *testing.T) {
	t.Parallel()
	args := newHistoryUnderWrites(t)
	assertSameAnswer(t, args)

	want := analyseTest(t, args).Result.Clusters
	for name, change := range map[string]func(*analyze.Cluster){
		"state":    func(c *analyze.Cluster) { c.Nodes[0].Status = &nodestate.Status{State: nodestate.NoQuorum} },
		"strategy": func(c *analyze.Cluster) { c.Plans[0].Proof.Strategy = "force-primary" },
		"steps":    func(c *analyze.Cluster) { c.Plans[0].Commands = nil },
		"fates":    func(c *analyze.Cluster) { c.Plans[1].Fates = nil },
	} {
		got := analyseTest(t, args).Result.Clusters
		change(&got[0])
		assert.NotEmpty(t, differenceOf(want, got, invocation.Unchanged), name)
	}
}
