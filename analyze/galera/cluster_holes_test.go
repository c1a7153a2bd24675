package galera

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
)

// lacking makes InnoDB lose what is prepared after settled, all but the last.
func lacking(settled int64, holes ...uint64) func(*state.Model) {
	return func(m *state.Model) {
		e := m.Engine
		e.Settled, e.Holes = settled, holes
		e.Prepared = []innodb.Prepared{{Position: innodb.Position{UUID: e.UUID, Seqno: e.Seqno}, Committed: true}}
	}
}

// TestLostBelowThePosition: a node that lost a transaction below its position
// counts for nothing beside one that has it, and joins from nothing.
func TestLostBelowThePosition(t *testing.T) {
	common := slices.Concat(members("n1", "n2", "n3"), writes("w", 20)) // seqnos 1 to 21
	holed := node(t, "n1", 1, common).crashed(21).in(3, 0, 3).with(lacking(19, 20))

	c := judged(t, analyze.Options{}, holed, node(t, "n2", 1, common).crashed(21).in(3, 1, 3), node(t, "n3", 1, common).crashed(18).in(3, 2, 3))[0]
	assert.Equal(t, []string{"n2"}, c.Verdict.MostRecent)
	assert.Equal(t, "n2", c.Verdict.Recommended)
	assert.Contains(t, c.Verdict.Reason, "the others are at 18 or below; n1 is missing seqno 20 below its position")
	require.Len(t, c.Plans, 1)
	assert.Equal(t, "continue-from-n2", c.Plans[0].ID)
	assert.Equal(t, []string{"n1"}, leftOut(c.Plans[0]))
	i := slices.IndexFunc(c.Findings, func(f analyze.Finding) bool { return f.ID == "LWG053" })
	require.GreaterOrEqual(t, i, 0)
	assert.Equal(t, "n1", c.Findings[i].Node)
	assert.Contains(t, c.Findings[i].Detail, "n1 is at seqno 21 but is missing seqno 20. InnoDB ends at 19")
	assert.Contains(t, c.Findings[i].Detail, "n2 has it")

	c = judged(t, analyze.Options{}, holed, node(t, "n2", 1, common).crashed(20).in(3, 1, 3), node(t, "n3", 1, common).crashed(18).in(3, 2, 3))[0]
	assert.Equal(t, []string{"n1"}, c.Verdict.MostRecent)
	require.Len(t, c.Plans, 3, "a roll forward, and the two plans that lose something")
	assert.Equal(t, "roll-forward-n2", c.Plans[0].ID)
	first, second := c.Plans[1], c.Plans[2]
	assert.Equal(t, "n1", first.Base)
	assert.Equal(t, []string{"n2", "n3"}, leftOut(first))
	assert.Contains(t, first.Warnings[0], "n1 is missing seqno 20 below its position (LWG053)")
	assert.Contains(t, first.Loses, analyze.Loss{Node: "n1", Entries: 1, From: 20, To: 20, Text: "1 transaction missing below its " +
		"position: seqno 20", Select: "--from 20 --to 20"})
	assert.Equal(t, "n2", second.Base)
	assert.Equal(t, []string{"n1"}, leftOut(second))
	assert.Equal(t, uint64(21), second.Loses[0].From)

	view := slices.Concat(common[:19], members("n1", "n2", "n3"), common[20:])
	c = judged(t, analyze.Options{}, node(t, "n1", 1, view).crashed(21).in(3, 0, 3).with(lacking(19, 20)))[0]
	assert.False(t, slices.ContainsFunc(c.Findings, func(f analyze.Finding) bool { return f.ID == "LWG053" }), "no transaction has that number")
}

// leftOut lists the nodes that a plan lets join from nothing.
func leftOut(p analyze.Plan) []string {
	var out []string
	for _, s := range p.Steps {
		if s.Op == analyze.LeaveOut && s.File == "." {
			out = append(out, s.Node)
		}
	}
	return out
}
