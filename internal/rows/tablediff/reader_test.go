package tablediff_test

import (
	"maps"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/analyze/galera"
	"github.com/lastwrite/lastwrite/internal/rows/tablediff"
	"github.com/lastwrite/lastwrite/kit/lists"
)

func nodesOf(t *testing.T, name string) []*analyze.Node {
	nodes, _ := analyzetest.Case(t, "galera", name)
	return nodes.Run(t, []analyze.System{galera.System{}}, analyze.Options{})[0].Nodes
}

func TestDigestsAreEqualOnlyForEqualRows(t *testing.T) {
	reader := tablediff.Reader(t.Context())

	idle := lists.Map(nodesOf(t, "idle-power-loss-pc-recovery"), reader.Digests)
	require.NotNil(t, idle[0])
	assert.True(t, idle[0].IsComplete)
	assert.NotEmpty(t, idle[0].Tables)
	for _, other := range idle[1:] {
		assert.Equal(t, idle[0].Tables, other.Tables)
	}

	forked := lists.Map(nodesOf(t, "split-brain-two-bootstraps-same-uuid"), reader.Digests)
	assert.True(t, slices.ContainsFunc(forked, func(d *analyze.RowDigests) bool { return !maps.Equal(d.Tables, forked[0].Tables) }))
}

func TestDefinitionsOfStoppedMembersAreEqual(t *testing.T) {
	digests := lists.Map(nodesOf(t, "clean-stop-one-by-one"), tablediff.Reader(t.Context()).Digests)
	assert.NotZero(t, digests[0].Definitions)
	for _, other := range digests[1:] {
		assert.Equal(t, digests[0].Definitions, other.Definitions)
	}
}

func TestSystemRowsHaveTheLastView(t *testing.T) {
	reader := tablediff.Reader(t.Context())
	var sizes []int
	for _, n := range nodesOf(t, "clean-stop-one-by-one") {
		rows := reader.SystemRows(n, "wsrep_cluster", "wsrep_cluster_members")
		require.Len(t, rows, 2)
		assert.Equal(t, n.Position.History, rows[0][0]["cluster_uuid"])
		assert.Contains(t, lists.Map(rows[1], func(r analyze.Row) string { return r["node_name"] }), n.Identity.Name)
		sizes = append(sizes, len(rows[1]))

		assert.Nil(t, reader.SystemRows(n, "wsrep_cluster", "no_such_table"))
	}
	assert.ElementsMatch(t, []int{3, 2, 1}, sizes, "each left a smaller cluster")
}

func TestAnAddedTimestampIsToldFromTheRestOfItsTable(t *testing.T) {
	nodes, _ := analyzetest.Field(t, "galera", "added-timestamp-called-split-brain")
	reader := tablediff.Reader(t.Context())
	c := nodes.Run(t, []analyze.System{galera.System{}}, analyze.Options{Rows: reader})[0]

	assert.True(t, c.Verdict.Decided)
	assert.Len(t, c.Plans[0].Proof.Kept, 3)
	assert.Contains(t, lists.First(c.Findings, func(f analyze.Finding) bool { return f.ID == "LWG202" }).Lead, "shop.orders.seen")
	assert.Contains(t, c.Nodes[1].Names, analyze.Name{Kind: analyze.ColumnName, Text: "seen"})

	issuer, applier := reader.ColumnDigests(c.Nodes[1], "shop/orders.ibd"), reader.ColumnDigests(c.Nodes[2], "shop/orders.ibd")
	require.Contains(t, issuer, "seen")
	for name := range issuer {
		assert.Equal(t, name != "seen", issuer[name] == applier[name], name)
	}
}
