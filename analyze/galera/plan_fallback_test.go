package galera

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/answer"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/lists"
)

const jointStart = "restore-primary-component"

func starts(c *analyze.Command) bool   { return c.Server() >= analyze.Starts }
func recovers(c *analyze.Command) bool { return c.Spec.Effect.Has(step.Recovers) }

func indexOfWork(p analyze.Plan, node string, is func(*analyze.Command) bool) int {
	return slices.IndexFunc(p.Commands, func(c analyze.Command) bool { return c.On(node) && c.Work != nil && is(&c) })
}

func answered(t *testing.T, o analyze.Options, nodes ...maker) analyze.Cluster {
	c := judged(t, o, nodes...)[0]
	c.Answer = answer.Answer(&c, nil, "", false)
	return c
}

func basesOf(plans []analyze.Plan) []string {
	return lists.Map(plans, func(p analyze.Plan) string { return p.Base })
}

// assertOnlyStoppedFirst fails if the cluster has to wait for more than the stop of a node.
func assertOnlyStoppedFirst(t *testing.T, p analyze.Plan, node string) {
	t.Helper()
	for _, c := range lists.Where(p.Commands, func(c analyze.Command) bool { return c.On(node) }) {
		assert.True(t, c.Later || c.Server() == analyze.Stops, "%s: %s", node, c.Does)
	}
}

func TestFallbacksOfAJointStart(t *testing.T) {
	for name, state := range map[string]func(*state.Model){"down": func(*state.Model) {}, "waiting": waiting} {
		t.Run(name, func(t *testing.T) {
			joint := answered(t, analyze.Options{}, lists.Map(staleFirst(t), func(m maker) maker { return m.with(state) })...).Plans[0]
			require.Equal(t, jointStart, joint.ID)
			require.Equal(t, []string{"n2", "n3"}, basesOf(joint.Procedure.Fallbacks))
			assert.Contains(t, joint.WayOut, "If n2 does not come up, use --plan continue-from-n3")

			for _, p := range joint.Procedure.Fallbacks {
				assert.Empty(t, answer.NoScript(&p))
				assert.Positive(t, p.Procedure.NoReturn)
				assert.NotNil(t, p.Commands[len(p.Commands)-1].Work.Confirms)
				assert.True(t, p.Commands[0].Spec.Traits.Has(step.InTurn))
				assert.Equal(t, p.Base, nodesWith(p, analyze.Stops)[0], "the stop of n1 would let the others form the cluster")
				assert.Len(t, nodesWith(p, analyze.Stops), 3)

				for _, node := range []string{"n1", "n2", "n3"} {
					at := indexOfWork(p, node, recovers)
					require.Positive(t, at)
					assert.Equal(t, at+1, indexOfWork(p, node, starts))
					assert.Contains(t, p.Commands[at].Run, `"$s" -le 20`)
					if node != p.Base {
						assertOnlyStoppedFirst(t, p, node)
					}
				}
			}
		})
	}
}

func TestNodeThatIsBehindIsNoFallback(t *testing.T) {
	joint := answered(t, analyze.Options{}, crashedTogether(t)...).Plans[0]
	assert.Equal(t, []string{"n1"}, basesOf(joint.Procedure.Fallbacks))
}

func TestMemberThatMayBeAheadRulesOutFallbacks(t *testing.T) {
	nodes := crashedTogether(t)
	nodes[1].within(19).Cache = nil
	for _, p := range answered(t, analyze.Options{}, nodes...).Plans {
		assert.Empty(t, p.Procedure.Fallbacks, p.ID)
	}
}

func failingUnit(m *state.Model) {
	unit := m.Node.Observed.Facts.Manager
	unit.State, unit.Result = nodestate.UnitFailed, "exit-code"
}

func fullDisk(m *state.Model) { m.Node.Observed.Facts.Storage = &nodestate.Storage{Bytes: 1 << 30} }

func TestUnableMemberKeepsNoOtherDown(t *testing.T) {
	for name, fault := range map[string]func(*state.Model){"its unit fails": failingUnit, "its disk is full": fullDisk} {
		t.Run(name, func(t *testing.T) {
			nodes := staleFirst(t)
			nodes[1].with(fault)

			p := answered(t, analyze.Options{}, nodes...).Plans[0]
			require.Equal(t, "continue-from-n3", p.ID)
			assertOnlyStoppedFirst(t, p, "n2")
			assert.Equal(t, []string{"n1", "n2"}, nodesWith(p, analyze.Starts))
			assert.Contains(t, p.Commands[indexOfWork(p, "n3", recovers)].Run, `"$s" -le 20`)
		})
	}
}

func TestUnableMemberWithTheLastWritesStaysTheBase(t *testing.T) {
	nodes := crashedTogether(t)
	nodes[0].with(onDebianHost).with(failingUnit)

	p := answered(t, analyze.Options{}, nodes...).Plans[0]
	assert.Equal(t, jointStart, p.ID)
	assert.Contains(t, p.WayOut, "n1 has to be repaired")
}

func TestLostMemberHasNoStep(t *testing.T) {
	plans := answered(t, analyze.Options{Lost: []string{"n2"}}, staleFirst(t)...).Plans
	require.Equal(t, []string{"n3"}, basesOf(plans))

	p := plans[0]
	assert.Equal(t, analyze.FateUnused, p.FateOf("n2"))
	assert.Empty(t, p.Loses)
	assert.False(t, slices.ContainsFunc(p.Commands, func(c analyze.Command) bool { return c.On("n2") }))
}

func TestPlaceOfACauseFix(t *testing.T) {
	for name, tt := range map[string]struct {
		failure           analyze.StartFailure
		isLater, isAdvice bool
	}{
		"a joiner's option":       {analyze.StartFailure{Nodes: []string{"n1"}, CanWait: true, CanRetry: true}, true, true},
		"a joiner's failing disk": {analyze.StartFailure{Nodes: []string{"n1"}, CanWait: true}, true, false},
		"a joiner's mount":        {analyze.StartFailure{Nodes: []string{"n1"}}, false, false},
		"the base too":            {analyze.StartFailure{Nodes: []string{"n1", "n2"}, CanWait: true, CanRetry: true}, false, true},
	} {
		t.Run(name, func(t *testing.T) {
			c := judged(t, analyze.Options{}, staleFirst(t)...)[0]
			tt.failure.Fix = "Remove the cause."
			c.StartFailures = []analyze.StartFailure{tt.failure}
			answer.Answer(&c, nil, "", false)
			answer.Answer(&c, nil, "", false)

			for _, p := range c.Plans {
				fixes := lists.Where(p.Commands, func(x analyze.Command) bool { return x.Preliminary })
				require.Len(t, fixes, 1)
				assert.Equal(t, tt.isLater, fixes[0].Later)
				assert.Equal(t, tt.isAdvice, fixes[0].Spec.Traits.Has(step.IsAdvice))
				if tt.isLater {
					assert.Equal(t, indexOfWork(p, "n1", recovers)-1, indexOfCommand(p, tt.failure.Fix))
				}
			}
		})
	}
}

func TestJoinerThatCouldBootstrapIsEditedFirst(t *testing.T) {
	nodes := staleFirst(t)
	nodes[0].state(historyA, -1, true)

	p := planFrom(t, "n2", "", nodes...)
	assert.Less(t, indexOfCommand(p, "safe_to_bootstrap: 0"), indexOfWork(p, "n2", starts))
	assert.False(t, p.Commands[indexOfWork(p, "n1", recovers)].Later)
}

func TestRestartingServerIsTestedByItsPosition(t *testing.T) {
	restarting := func(m *state.Model) { m.Node.Observed.Facts.Manager.State = nodestate.Activating }
	history := slices.Concat(members("n1", "n2"), writes("w", 9))

	for name, nodes := range map[string][]maker{
		"stopped cleanly": {node(t, "n1", 1, history).state(historyA, 10, true), node(t, "n2", 1, history[:8])},
		"crashed":         {node(t, "n1", 1, history).crashed(10).in(3, 0, 2), node(t, "n2", 1, history[:8]).crashed(8).in(3, 1, 2)},
	} {
		p := planFrom(t, "n1", "", nodes[0].with(onDebianHost).with(restarting), nodes[1].with(onDebianHost).with(restarting))

		assert.Contains(t, recoveryOf(p.Commands, "n1"), `[ "$s" -ge 10 ] && [ "$s" -le 10 ]`, name)
		assert.Contains(t, recoveryOf(p.Commands, "n2"), `[ "$s" -ge 8 ] && [ "$s" -le 10 ]`, name)
		assert.NotRegexp(t, `grep -qw ('seqno|'[^']*' \S*gvwstate)`, transcript(p.Commands), name)
	}
}

func TestFallbackMustReachThePreparedTransactionsOfOthers(t *testing.T) {
	joint := answered(t, analyze.Options{}, inOneView(t, "db-0", 0, 27).preparedUpTo(28), inOneView(t, "db-1", 1, 26).preparedUpTo(30)).Plans[0]
	require.Equal(t, []string{"db-1"}, basesOf(joint.Procedure.Fallbacks))
	assert.Contains(t, recoveryOf(joint.Procedure.Fallbacks[0].Commands, "db-1"), `[ "$s" -ge 28 ] && [ "$s" -le 30 ]`)
}
