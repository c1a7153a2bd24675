package galera

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/answer"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/galera"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
)

func weakPremises(p analyze.Plan) []analyze.PremiseID {
	weak := lists.Where(p.Basis, func(x analyze.Premise) bool { return !x.Holds() })
	return lists.Distinct(weak, func(x analyze.Premise) analyze.PremiseID { return x.ID })
}

func servingAlone(m *state.Model) {
	m.Node.Observed = analyze.Observation{Running: true, Opened: true, Facts: &nodestate.Facts{Reply: &nodestate.Reply{Alone: true}}}
}

func TestFlushSettingsQualifyTheVerdict(t *testing.T) {
	history := slices.Concat(members("n1", "n2"), writes("w", 20))
	prepared := func(m *state.Model) { m.Engine.Prepared = []innodb.Prepared{{Position: innodb.Position{Seqno: 22}}} }
	for _, tt := range []struct {
		options               string
		hasPrepared, isUnsafe bool
	}{
		{"innodb_flush_log_at_trx_commit = 1\n", true, false},
		{"innodb_flush_log_at_trx_commit = 2\n", false, true},
		{"innodb_flush_log_at_trx_commit = 0\n", false, true},
		{"log_bin\n", false, false},
		{"log_bin\n", true, true},
		{"log_bin\nsync_binlog = 1\n", true, false},
	} {
		var nodes []maker
		for i, name := range []string{"n1", "n2"} {
			n := node(t, name, 1, history).crashed(21).in(2, i, 2).with(options(tt.options))
			if tt.hasPrepared {
				n.with(prepared)
			}
			nodes = append(nodes, n)
		}
		for _, p := range judged(t, analyze.Options{}, nodes...)[0].Plans {
			assert.Equal(t, tt.isUnsafe, slices.Contains(weakPremises(p), analyze.CommitsDurable), "%s: %+v", p.ID, tt)
		}
	}
	stopped := func(name string) maker {
		return node(t, name, 1, history).with(options("innodb_flush_log_at_trx_commit = 0\n"))
	}
	assert.Empty(t, weakPremises(judged(t, analyze.Options{}, stopped("n1"), stopped("n2"))[0].Plans[0]))
}

func TestShortCacheIsNoUpperBound(t *testing.T) {
	history := slices.Concat(members("n1", "n2"), writes("w", 20))
	c := judged(t, analyze.Options{},
		node(t, "n1", 1, history[:5]).within(3).in(3, 0, 1).with(encryptedWith()),
		node(t, "n2", 1, history))[0]
	assert.False(t, c.Verdict.Decided)
	assert.Nil(t, c.Nodes[0].Facts.(*state.Facts).UpperBound)
}

func TestUnlinkedNodeIsSetAside(t *testing.T) {
	c := judged(t, analyze.Options{},
		node(t, "n1", 50, writes("w", 10)).state(historyA, 59, true),
		node(t, "n2", 1, writes("x", 10)).crashed(10))[0]
	assert.Equal(t, analyze.FateEmptied, c.Plans[0].FateOf("n2"))
	assert.Equal(t, []analyze.PremiseID{analyze.InHistory}, weakPremises(c.Plans[0]))
}

func TestStaleBootstrapWithoutOverlapIsADecision(t *testing.T) {
	c := judged(t, analyze.Options{},
		node(t, "n1", 1, members("n1", "n2"), writes("w", 9), members("n1"), writes("stale", 5)).state(historyA, 16, true),
		node(t, "n2", 50, writes("new", 10)).state(historyA, 59, true))[0]
	assert.False(t, c.Verdict.Decided)
	require.Equal(t, []string{"n1", "n2"}, lists.Map(c.Plans, func(p analyze.Plan) string { return p.Base }))
	assert.Equal(t, analyze.FateEmptied, c.Plans[1].FateOf("n1"))
	require.Len(t, c.Plans[1].Loses, 1)
	assert.Equal(t, uint64(5), c.Plans[1].Loses[0].Entries-c.Plans[1].Loses[0].Uncounted)
}

func TestOnlyTheDiscardedSideLosesItsClients(t *testing.T) {
	shared := slices.Concat(members("n1", "n2"), writes("w", 9))
	side := func(name string) maker {
		return node(t, name, 1, shared, members(name), writes(name, 5)).crashed(16).
			with(running(analyze.StateServing)).with(func(m *state.Model) { m.Node.Running = true })
	}
	c := judged(t, analyze.Options{}, side("n1"), side("n2"))[0]
	c.Plans = c.Plans[:1] // as --plan does
	require.False(t, stopsNode(c.Plans[0], "n1"))
	assert.Contains(t, answer.Answer(&c, nil, "", false).Headline, "Stop the clients of n2 first")
}

func TestNodeThatServesAloneIsEmptied(t *testing.T) {
	history := slices.Concat(members("n1", "n2"), writes("w", 20))
	p := judged(t, analyze.Options{}, node(t, "n1", 1, history), node(t, "n2", 1, history[:10]).with(servingAlone))[0].Plans[0]
	assert.Equal(t, analyze.FateEmptied, p.FateOf("n2"))
	assert.Contains(t, p.Unproven, "n2")
}

func TestARecoveredPositionIsNoShutdown(t *testing.T) {
	history := slices.Concat(members("n1", "n2"), writes("w", 20))
	recovered := func(name string, i int) maker {
		return node(t, name, 1, history).crashed(21).in(2, i, 2).with(options("innodb_flush_log_at_trx_commit = 2\n")).
			with(func(m *state.Model) { m.Engine.Clean = true })
	}
	p := judged(t, analyze.Options{}, recovered("n1", 0), recovered("n2", 1))[0].Plans[0]
	assert.Contains(t, weakPremises(p), analyze.CommitsDurable)
}

func TestAHalfAppliedSchemaChangeNeedsAnSST(t *testing.T) {
	history := slices.Concat(members("n1", "n2"), writes("w", 20))
	definition := func(size int64) func(*state.Model) {
		return func(m *state.Model) { m.Sizes["t/a.frm"] = size }
	}
	for size, want := range map[int64]analyze.Fate{952: analyze.FateKept, 925: analyze.FateEmptied} {
		c := judged(t, analyze.Options{},
			node(t, "n1", 1, history).state(historyA, 21, true).with(definition(952)),
			node(t, "n2", 1, history).crashed(21).in(2, 1, 2).state(galera.UUID{}.String(), -1, false).with(definition(size)))[0]
		assert.Equal(t, want, c.Plans[0].FateOf("n2"), size)
	}
}

func TestAStartDoesNotEraseTheCrash(t *testing.T) {
	starts := map[string]func(maker){
		"it waits":      func(m maker) { m.with(running(analyze.StateStarting)) },
		"it was copied": func(maker) {},
		"it has given up": func(m maker) {
			m.state(historyA, 21, false).withJournal(logConnecting + logServing + logConnecting + logAborted).View = nil
		},
	}
	for name, start := range starts {
		for settings, isUnsafe := range map[string]bool{
			"": true, "log_bin\n": true, "innodb_flush_log_at_trx_commit = 2\n": true, "innodb_flush_log_at_trx_commit = 1\n": false,
		} {
			var nodes []maker
			for i, name := range []string{"n1", "n2"} {
				n := node(t, name, 1, writes("w", 21)).state(historyA, -1, false).in(2, i, 2).cache(historyA, 1, nil)
				if start(n); settings != "" {
					n.with(options(settings))
				}
				nodes = append(nodes, n)
			}
			p := judged(t, analyze.Options{}, nodes...)[0].Plans[0]
			assert.Equal(t, isUnsafe, slices.Contains(weakPremises(p), analyze.CommitsDurable), "%s: %q", name, settings)
		}
	}
}

func TestClusterThatRestoredItselfKeepsTheRisk(t *testing.T) {
	for _, isRestored := range []bool{false, true} {
		n := crashedTogether(t)
		n[0].with(running(analyze.StateServing)).with(options("innodb_flush_log_at_trx_commit = 0\n")).Log.Restored = isRestored
		assert.Equal(t, isRestored, slices.Contains(weakPremises(judged(t, analyze.Options{}, n...)[0].Plans[0]), analyze.CommitsDurable))
	}
}

func TestOnlyABootLosesThePageCache(t *testing.T) {
	const killed = "systemd[1]: mariadb.service: Main process exited, code=killed, status=9/KILL\n"
	for boot, isUnsafe := range map[time.Duration]bool{-time.Hour: false, time.Minute: true} {
		nodes := crashedTogether(t)
		for _, n := range nodes {
			n.with(options("innodb_flush_log_at_trx_commit = 2\n")).withJournal(logConnecting + logServing + killed)
			n.Node.Observed.Facts = &nodestate.Facts{Booted: journalStart.Add(boot)}
		}
		assert.Equal(t, isUnsafe, slices.Contains(weakPremises(judged(t, analyze.Options{}, nodes...)[0].Plans[0]), analyze.CommitsDurable))
	}
}

func TestMissingMembersAreNotShownAsProvided(t *testing.T) {
	basis := judged(t, analyze.Options{}, crashedTogether(t)[0])[0].Plans[0].Basis
	assert.Contains(t, basis.Doubt(), "not provided")
	assert.NotContains(t, basis.Texts(analyze.Shown), "each data node of the newest view was provided")
}
