package galera

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/lists"
)

func withoutTable(m *state.Model) { m.Engine.Listed, m.Engine.Gone = true, []string{"t/a.ibd"} }

// rowChanges returns n write sets that each are one rows event with the end of its statement.
func rowChanges(n int) []action {
	const insert = "\x01\x00\x00\x60\x17\x01\x00\x00\x00\x1b\x00\x00\x00\x00\x00\x00\x00\x00\x00" + "\x01\x00\x00\x00\x00\x00\x01\x00"
	return slices.Repeat([]action{{data: insert}}, n)
}

func TestRollForward(t *testing.T) {
	common := slices.Concat(members("n1", "n2"), writes("w", 20))
	ahead := func(events ...[]action) maker { return node(t, "n2", 1, common, slices.Concat(events...)) }
	behind := func(events ...[]action) maker { return node(t, "n1", 1, common, slices.Concat(events...)) }
	withoutSystemTablespace := func(m *state.Model) { m.Engine = &ondisk.Engine{Seqno: -1, Missing: true} }
	const none, proven = "no plan", ""
	for name, tt := range map[string]struct {
		base, top maker
		provided  string
	}{
		"a table is missing":     {behind(), ahead(rowChanges(3)).with(withoutTable), proven},
		"ibdata1 is missing":     {behind(), ahead(rowChanges(3)).with(withoutSystemTablespace), proven},
		"the base went on alone": {behind(members("n1")), ahead(rowChanges(3)).with(withoutTable), proven},
		"crashed, exact":         {behind(), ahead(rowChanges(3)).crashed(23).with(withoutTable), proven},
		"crashed, not exact":     {behind(), ahead(rowChanges(3)).crashed(24).with(withoutSystemTablespace), "n2 committed nothing after seqno 24"},
		"a schema change":        {behind(), ahead(rowChanges(2), schema("alter")).with(withoutTable), "the replay ends without an error"},
		"unknown events":         {behind(), ahead(writes("x", 3)).with(withoutTable), "the replay ends without an error"},
		"no damage":              {behind(), ahead(rowChanges(3)), none},
		"only views ahead":       {behind(), ahead(members("n2")).with(withoutTable), none},
		"the cache starts late":  {behind(), node(t, "n2", 23, rowChanges(2)).with(withoutTable), none},
		"the cache ends early":   {behind(), ahead(rowChanges(3)).cache(historyA, 1, slices.Concat(common, rowChanges(2))).with(withoutTable), none},
		"a split brain":          {behind(writes("own", 1)), ahead(rowChanges(3)).with(withoutSystemTablespace), none},
		"the base is not exact":  {behind().within(20), ahead(rowChanges(3)).with(withoutTable), none},
		"the base is damaged":    {behind().with(withoutTable), ahead(rowChanges(3)).with(withoutTable), none},
		"voted out":              {behind(), ahead(rowChanges(3)).state(zero, -1, false), none},
	} {
		t.Run(name, func(t *testing.T) {
			c := judged(t, analyze.Options{}, tt.base, tt.top)[0]
			if tt.provided == none {
				assert.Empty(t, lists.Where(c.Plans, func(p analyze.Plan) bool { return p.Replay != nil }))
				return
			}
			p := c.Plans[0]
			require.Equal(t, &analyze.Replay{Node: "n2", First: 22, Last: 24, Transactions: 3}, p.Replay)
			assert.Empty(t, p.Loses)
			assert.Empty(t, p.Unproven)
			assert.Contains(t, p.Provided, tt.provided)
			assert.Equal(t, tt.provided == proven, p.Provided == "", p.Provided)
			assert.Equal(t, []string{"n1"}, p.Proof.Kept)
			replay := slices.IndexFunc(p.Commands, func(c analyze.Command) bool { return strings.HasPrefix(c.Run, "sh OUT/replay.sh mariadb -S ") })
			require.Positive(t, replay)
			assert.Equal(t, analyze.Forms, p.Commands[replay-2].Server())
			assert.Contains(t, p.Commands[replay-2].Run, "--skip-networking")
			assert.NotContains(t, p.Commands[replay-2].Work.Sites[0].Probe.Status, " -S ", "the final check runs after the restart")
			assert.Equal(t, replay+1, slices.IndexFunc(p.Commands, func(c analyze.Command) bool { return c.Spec.Traits.Has(step.EndsReplay) }))
			assert.Equal(t, replay+2, slices.IndexFunc(p.Commands, func(c analyze.Command) bool { return c.Changes && c.On("n2") }))
		})
	}
}

// TestRollForwardUnderAManager: the plan of the intact node says why there is none, and what to do.
func TestRollForwardUnderAManager(t *testing.T) {
	common := slices.Concat(members("n1", "n2"), writes("w", 20))
	underPacemaker := func(m *state.Model) { m.Node.Host = "pacemaker" }
	c := judged(t, analyze.Options{}, node(t, "n1", 1, common).with(underPacemaker), node(t, "n2", 1, common, rowChanges(3)).with(withoutTable))[0]
	assert.Empty(t, lists.Where(c.Plans, func(p analyze.Plan) bool { return p.Replay != nil }))
	p := lists.First(c.Plans, func(p analyze.Plan) bool { return p.Base == "n1" })
	assert.Regexp(t, state.NoReplayPlan+".* restores 3 transactions", p.Warnings)
}

// TestRollForwardEmptiesAllOthers: also a node that could join by IST in any other plan.
func TestRollForwardEmptiesAllOthers(t *testing.T) {
	common := slices.Concat(members("n1", "n2", "n3"), writes("w", 20))
	c := judged(t, analyze.Options{}, node(t, "n1", 1, common), node(t, "n2", 1, common, rowChanges(3)).with(withoutTable), node(t, "n3", 1, common[:10]))[0]
	emptying := lists.Where(c.Plans[0].Commands, func(c analyze.Command) bool { return c.Spec.Traits.Has(step.Moves) })
	assert.Equal(t, []string{"n2", "n3"}, lists.Map(emptying, func(c analyze.Command) string { return c.Node }))
}

// TestUnfinishedReplayIsNoSplitBrain: the replayed transactions differ from their originals, whether the server is up or not.
func TestUnfinishedReplayIsNoSplitBrain(t *testing.T) {
	common := slices.Concat(members("n1", "n2"), writes("w", 20))
	withMarker := func(m *state.Model) { m.Sizes["mysql/"+state.ReplayMarker+".ibd"] = 1 << 16 }
	withRecord := func(m *state.Model) {
		m.Node.Observed.Facts = &nodestate.Facts{Records: []nodestate.Record{{Script: "a", System: m.Node.System, Started: true, IsReplayPending: true}}}
	}
	for name, changes := range map[string][]func(*state.Model){
		"down": {withMarker}, "up": {running(analyze.StateServing), withMarker}, "only recorded": {running(analyze.StateServing), withRecord},
	} {
		t.Run(name, func(t *testing.T) {
			judge := func(o analyze.Options) analyze.Cluster {
				base := node(t, "n1", 1, common, members("n1"), writes("replayed", 1))
				for _, change := range changes {
					base = base.with(change)
				}
				return judged(t, o, base, node(t, "n2", 1, common, rowChanges(3)).with(withoutTable))[0]
			}
			assert.Equal(t, []string{"finish-replay"}, planIDs(judge(analyze.Options{})))
			p := judge(analyze.Options{Choose: "n1"}).Plans[0]
			assert.True(t, stopsNode(p, "n1"), "it may be closed to clients")
			assert.NotEmpty(t, p.StatedLosses())
			assert.Equal(t, name != "only recorded", slices.ContainsFunc(p.Commands, func(c analyze.Command) bool { return strings.Contains(c.Run, state.ReplayMarker) }))
		})
	}
}
