package cowsql

import (
	"os"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/analyze/cowsql/state"
	"github.com/lastwrite/lastwrite/analyze/pipeline"
	"github.com/lastwrite/lastwrite/analyze/rank"
	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// TestMarks: directories of one cluster have a mark in common. With many cases given at
// once, the marks lead to the clusters that a comparison of everybody with everybody finds.
func TestMarks(t *testing.T) {
	fixtures.FullTier(t)
	var sources []analyze.Source
	for i, name := range fixtures.Cases("cowsql") {
		if i%2 == 1 { // half of them are enough
			continue
		}
		for _, n := range fixtures.Open(t, "cowsql", name).Nodes {
			sources = append(sources, analyzetest.Source{Node: name + "/" + n.Name, Dir: os.DirFS(n.Path)})
		}
	}
	result, err := pipeline.Run(t.Context(), sources, []analyze.System{System{}}, analyze.Options{})
	require.NoError(t, err)
	cards := lists.Map(result.Read, func(n analyze.ReadNode) *state.Card { return state.NewCard(n.Node) })
	require.Greater(t, len(cards), 30)

	names := func(groups [][]*state.Card) [][]string {
		return lists.Map(groups, func(of []*state.Card) []string {
			return lists.Map(of, func(c *state.Card) string { return c.Node.Name })
		})
	}
	assert.Equal(t, names(rank.Group(cards, state.Related)), names(rank.GroupMarked(cards, (*state.Card).Has, (*state.Card).Seeks, state.Related)))
}

// TestTooManyCopies: who gives more directories of one cluster than can be compared is
// told so, and what to give.
func TestTooManyCopies(t *testing.T) {
	node := fixtures.Open(t, "cowsql", "clean-stop").Nodes[0]
	sources := []analyze.Source{analyzetest.Source{Node: "copy", Dir: os.DirFS(node.Path)}}
	result, err := pipeline.Run(t.Context(), sources, []analyze.System{System{}}, analyze.Options{})
	require.NoError(t, err)
	copies := slices.Repeat(result.Clusters[0].Nodes, 501)
	_, err = System{}.Judge(t.Context(), copies, analyze.Options{})
	assert.ErrorContains(t, err, "501 directories would have to be compared with each other")
}
