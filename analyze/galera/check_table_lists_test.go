package galera

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// servingWithTableOn is a cluster that has served for an hour. Only some nodes define one table.
func servingWithTableOn(t *testing.T, names ...string) []maker {
	return lists.Map(servingTogether(t), func(m maker) maker {
		return m.with(func(m *state.Model) {
			m.Node.Observed.Facts.Time = journalStart
			m.Node.Observed.Facts.Reply.Uptime = 3600
			if slices.Contains(names, m.Name()) {
				m.Sizes["shop/orders.frm"] = 1000
			}
		})
	})
}

func nodesWithFinding(c analyze.Cluster, id string) []string {
	found := lists.Where(c.Findings, func(f analyze.Finding) bool { return f.ID == id })
	return lists.Map(found, func(f analyze.Finding) string { return f.Node })
}

func TestARunningNodeThatLacksATableIsRebuilt(t *testing.T) {
	c := judged(t, analyze.Options{}, servingWithTableOn(t, "n1", "n2")...)[0]
	assert.Equal(t, []string{"n3"}, nodesWithFinding(c, "LWG185"))
	require.Equal(t, []string{"join-n1", "rebuild-n3"}, planIDs(c))

	assert.NotEqual(t, analyze.Fine, c.Plans[0].Kind)
	assert.Empty(t, c.Plans[0].Commands, "the operator decides")
	assert.Equal(t, analyze.FateEmptied, c.Plans[1].FateOf("n3"))
	assert.False(t, stopsNode(c.Plans[1], "n1") || stopsNode(c.Plans[1], "n2"))
}

func TestASchemaChangeDuringTheCollectionAccusesNoNode(t *testing.T) {
	for name, change := range map[string]func(n []maker){
		"below all positions": func(n []maker) {
			history := slices.Concat(members("n1", "n2", "n3"), writes("w", 16), schema("create"), writes("x", 3))
			n[0].cache(historyA, 1, history)
			n[1].cache(historyA, 1, history[:19])
			n[2].cache(historyA, 1, history[:19])
		},
		"in progress":          func(n []maker) { n[2].Node.Observed.Facts.Reply.ChangesSchema = true },
		"before a fresh cache": func(n []maker) { n[2].Node.Observed.Facts.Reply.Uptime = 5 },
	} {
		nodes := servingWithTableOn(t, "n1", "n2")
		change(nodes)
		c := judged(t, analyze.Options{}, nodes...)[0]
		assert.Empty(t, nodesWithFinding(c, "LWG185"), name)
		assert.Len(t, c.Plans, 1, name)
	}
}

func TestAStoppedNodeWithOtherTablesGetsAFullCopy(t *testing.T) {
	for _, hasOwnTable := range []bool{false, true} {
		nodes := servingWithTableOn(t, "n1", "n2")
		nodes[2] = node(t, "n3", 1, members("n1", "n2", "n3"), writes("w", 18))
		nodes[2].Engine.Listed = true
		if hasOwnTable {
			nodes[2].Sizes["shop/orders.frm"], nodes[2].Sizes["shop/notes.frm"] = 1000, 1000
		}

		c := judged(t, analyze.Options{}, nodes...)[0]
		assert.Equal(t, []string{"n3"}, nodesWithFinding(c, "LWG185"))
		assert.Equal(t, analyze.FateEmptied, c.Plans[0].FateOf("n3"))
		assert.Equal(t, hasOwnTable, c.Plans[0].Unproven != "")
	}
}
