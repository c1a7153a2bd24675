package galera

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/parse/galera"
	"github.com/lastwrite/lastwrite/parse/mysql/optionfile"
)

// TestConfirmedAndLost: the last survivor has received write sets that it never
// committed, and those who sent them had told their clients.
func TestConfirmedAndLost(t *testing.T) {
	common := append(members("n1", "n2", "n3"), writes("w", 20)...)
	lost := analyze.Options{Lost: []string{"n2", "n3"}}
	alone := judged(t, lost, node(t, "n1", 1, common).crashed(15).in(3, 0, 3))[0].Plans[0]
	if assert.Len(t, alone.Loses, 1) {
		assert.EqualValues(t, 6, alone.Loses[0].Entries)
		assert.Contains(t, alone.Loses[0].Brief, "up to 6 transactions")
	}
	whole := judged(t, lost, node(t, "n1", 1, common).crashed(21).in(3, 0, 3))[0].Plans[0]
	assert.Equal(t, "n2 and n3 may have been ahead, and there is no copy of them", whole.Unproven, "after n1 had died")
	assert.Empty(t, judged(t, lost, node(t, "n1", 1, common, members("n1")))[0].Plans[0].Loses, "it was the last one")
}

// TestOlderDataPutBack: the cache beside the data knows that clients were told of more.
func TestOlderDataPutBack(t *testing.T) {
	common := append(members("n1", "n2"), writes("w", 20)...)
	restored := func(answers ...galera.Answer) analyze.Cluster {
		older := func(name string, i int) maker {
			return node(t, name, 1, common).crashed(5).in(2, i, 2).with(func(m *state.Model) { m.Cache.Answers = answers })
		}
		return judged(t, analyze.Options{}, older("n1", 0), older("n2", 1))[0]
	}
	assert.False(t, slices.ContainsFunc(restored().Findings, func(f analyze.Finding) bool { return f.ID == "LWG020" }), "both died before they committed it")
	c := restored(galera.Answer{Source: process(t, 0), Seqno: 20})
	assert.Len(t, c.Plans[0].Loses, 1)
	analyzetest.AssertFound(t, []analyze.Cluster{c}, analyzetest.Want{ID: "LWG020", Node: "n1", Says: "had committed seqno 20 for a client"})
	analyzetest.AssertFound(t, []analyze.Cluster{c}, analyzetest.Want{ID: "LWG024", Node: "n1", Says: "Clients received acknowledgements up to at " +
		"least seqno 20"})
}

// TestToldNobody: a node tells its clients after its own commit, which is on the disk
// by then unless its options say otherwise.
func TestToldNobody(t *testing.T) {
	g := func(flush optionfile.Value[int64]) *state.Comparison {
		m := node(t, "n1", 1, writes("w", 5)).crashed(3).in(3, 0, 3).with(func(m *state.Model) { m.Layout.Server.FlushLog = flush })
		judged(t, analyze.Options{}, m)
		return &state.Comparison{Roster: state.Roster{Nodes: []*state.Model{m.Model}}}
	}
	sender := process(t, 0)
	assert.True(t, g(optionfile.Value[int64]{}).ToldNobody(sender, 4, &ondisk.Cache{}))
	assert.True(t, g(optionfile.Value[int64]{Set: true, V: 1}).ToldNobody(sender, 4, &ondisk.Cache{}))
	assert.False(t, g(optionfile.Value[int64]{Set: true, V: 2}).ToldNobody(sender, 4, &ondisk.Cache{}))
	assert.False(t, g(optionfile.Value[int64]{}).ToldNobody(process(t, 1), 4, &ondisk.Cache{}))

	restored := g(optionfile.Value[int64]{})
	assert.False(t, restored.ToldNobody(sender, 50, &ondisk.Cache{}), "the copy is from long before the write set")
	assert.False(t, restored.ToldNobody(sender, 6, &ondisk.Cache{Answers: []galera.Answer{{Source: sender, Seqno: 4}}}), "its server committed more")
}

// TestRestoredMember: a member may have committed a write set that no peer has stored yet.
func TestRestoredMember(t *testing.T) {
	history := append(members("n1", "n2"), writes("w", 20)...)
	unproven := func(answered int64) string {
		newest := node(t, "n1", 1, history).crashed(21).in(2, 0, 2).with(func(m *state.Model) {
			m.Cache.Answers = []galera.Answer{{Source: process(t, 1), Seqno: answered}}
		})
		return judged(t, analyze.Options{}, newest, node(t, "n2", 1, history[:10]).crashed(10).in(2, 1, 2))[0].Plans[0].Unproven
	}
	assert.Empty(t, unproven(9))
	assert.Contains(t, unproven(15), "n2 may have been ahead")
}

// TestRestoredMemberWithInexactPosition: the upper bound is enough to show that a copy is outdated.
func TestRestoredMemberWithInexactPosition(t *testing.T) {
	history := append(members("n1", "n2"), writes("w", 20)...)
	newest := node(t, "n1", 1, history).crashed(21).in(2, 0, 2).with(func(m *state.Model) {
		m.Cache.Answers = []galera.Answer{{Source: process(t, 1), Seqno: 15}}
	})
	plan := judged(t, analyze.Options{}, newest, node(t, "n2", 1, history[:10]).within(8).in(2, 1, 2))[0].Plans[0]
	assert.Contains(t, plan.Unproven, "n2 may have been ahead")
}

// TestMemberOutlivesItsCopy: a node that shut down in a Primary Component left its peer running.
func TestMemberOutlivesItsCopy(t *testing.T) {
	history := append(members("n1", "n2"), writes("w", 20)...)
	unproven := func(leftPrimary bool) string {
		stopped := node(t, "n1", 1, history).with(func(m *state.Model) { m.Log.LeftPrimary = leftPrimary })
		return judged(t, analyze.Options{}, stopped, node(t, "n2", 1, history[:10]).crashed(10).in(2, 1, 2))[0].Plans[0].Unproven
	}
	assert.Empty(t, unproven(false), "n2 crashed, and n1 lost quorum")
	assert.Contains(t, unproven(true), "n2 may have been ahead")
}

// TestMemberMayOutliveItsCopy: without an error log, only safe_to_bootstrap shows that a peer was left behind.
func TestMemberMayOutliveItsCopy(t *testing.T) {
	history := append(members("n1", "n2"), writes("w", 60)...)
	crashedAt := func(seqno int64) maker { return node(t, "n2", 1, history[:seqno]).crashed(seqno).in(2, 1, 2) }
	viewOverwritten := func() maker { return node(t, "n1", 41, history[40:]) }
	for name, tt := range map[string]struct {
		stopped, crashed maker
		suspected        bool
	}{
		"far behind":                 {node(t, "n1", 1, history), crashedAt(10), true},
		"the cache has no view":      {viewOverwritten(), crashedAt(10), true},
		"behind by writes in flight": {node(t, "n1", 1, history), crashedAt(55), false},
		"n1 left last":               {viewOverwritten().state(historyA, 61, true), crashedAt(10), false},
		"n2 had been evicted":        {node(t, "n1", 1, history, members("n1")), crashedAt(10), false},
		"n1 logged a loss of quorum": {node(t, "n1", 1, history).with(logged(1, 61)), crashedAt(10), false},
		"its log begins later":       {node(t, "n1", 1, history).with(logged(61, 61)), crashedAt(10), true},
		"its log ends earlier":       {node(t, "n1", 1, history).with(logged(1, 40)), crashedAt(10), true},
	} {
		unproven := judged(t, analyze.Options{}, tt.stopped, tt.crashed)[0].Plans[0].Unproven
		assert.Equal(t, tt.suspected, strings.Contains(unproven, "the directory of n2 may be an older backup"), "%s: %s", name, unproven)
	}
}
