package galera

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/answer"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/analyze/galera/checks"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/lists"
)

func onDebianHost(m *state.Model) {
	options("")(m)
	m.Node.Observed = analyze.Observation{Stopped: true, Facts: hostFacts(m.Name(), "/var/lib/mysql")}
	m.Node.Observed.Facts.Manager.RunsRecoveryScript = true
}

func waiting(m *state.Model) {
	m.Engine.Clean = true
	m.Log.Offered = &ondisk.LogLine{UUID: m.Engine.UUID, Seqno: m.Engine.Seqno}
	m.Node.Observed.Running = true
	m.Node.Observed.Stopped = false
	m.Node.Observed.Facts.Manager.State = nodestate.Activating
}

// nodesWith returns the nodes of the commands that do something to a server, in order.
func nodesWith(p analyze.Plan, work analyze.ServerWork) []string {
	commands := lists.Where(p.Commands, func(c analyze.Command) bool { return c.Work != nil && c.Server() == work })
	return analyze.Gather(commands, func(c analyze.Command) []string { return c.Nodes() })
}

// staleFirst returns n1, which crashed first, and the two members of the last view.
func staleFirst(t *testing.T) []maker {
	history := slices.Concat(members("n2", "n3", "n1"), writes("w", 9), members("n2", "n3"), writes("later", 9))
	return []maker{
		node(t, "n1", 1, history[:10]).crashed(10).in(3, 2, 3).with(onDebianHost),
		node(t, "n2", 1, history).crashed(20).in(4, 0, 2).with(onDebianHost),
		node(t, "n3", 1, history).crashed(20).in(4, 1, 2).with(onDebianHost),
	}
}

func TestOnlyTheStaleWaitingNodeIsStopped(t *testing.T) {
	plans := judged(t, analyze.Options{}, lists.Map(staleFirst(t), func(m maker) maker { return m.with(waiting) })...)[0].Plans
	require.Len(t, plans, 2)
	assert.Equal(t, []string{"n1"}, nodesWith(plans[0], analyze.Stops))
	assert.Empty(t, nodesWith(plans[0], analyze.Forms))
	assert.Equal(t, []string{"n2", "n1", "n3"}, nodesWith(plans[1], analyze.Stops), "without n1, the others would form a cluster")
	assert.True(t, plans[1].Commands[0].Spec.Traits.Has(step.InTurn))
}

func TestServersKeepWaitingOnlyAtTheirOwnPosition(t *testing.T) {
	for name, test := range map[string]struct {
		change  func(*state.Model)
		mayWait bool
	}{
		"its own":           {func(*state.Model) {}, true},
		"no position":       {func(m *state.Model) { m.Log.Offered = &ondisk.LogLine{Seqno: -1} }, false},
		"of an old copy":    {func(m *state.Model) { m.Log.Offered.Seqno = 5 }, false},
		"beyond its files":  {func(m *state.Model) { m.Log.Offered.Seqno = 500 }, false},
		"not in the bundle": {func(m *state.Model) { m.Log.Offered = nil }, false},
	} {
		n := lists.Map(crashedTogether(t), func(m maker) maker { return m.with(onDebianHost) })
		n[0].with(waiting).with(test.change)
		n[1].with(waiting)

		p := judged(t, analyze.Options{}, n...)[0].Plans[0]
		assert.Equal(t, test.mayWait, len(nodesWith(p, analyze.Forms)) == 0, name)
		assert.Equal(t, test.mayWait, len(nodesWith(p, analyze.Stops)) == 0, name)
		assert.Contains(t, recoveryOf(p.Commands, "n3"), `"$s" -ge 19 `, name)
		assert.Contains(t, recoveryOf(p.Commands, "n3"), "s/^seqno:", name)
	}
}

func TestEveryPlanWritesTheSeqnoOfCrashedNodes(t *testing.T) {
	for _, hasSurvivor := range []bool{false, true} {
		n := lists.Map(crashedTogether(t), func(m maker) maker { return m.with(onDebianHost) })
		if hasSurvivor {
			n[0].with(running(analyze.StateServing))
		}

		plans := judged(t, analyze.Options{}, n...)[0].Plans
		assert.Equal(t, hasSurvivor, plans[0].ID != "restore-primary-component")
		for _, p := range plans {
			for _, name := range []string{"n2", "n3"} {
				assert.True(t, p.FateOf(name).IsReplaced() || strings.Contains(recoveryOf(p.Commands, name), "s/^seqno:"), "%s on %s", p.ID, name)
			}
		}
	}
}

func TestHiddenWsrepOnConcernsOnlyUnitsWithTheScript(t *testing.T) {
	for name, test := range map[string]struct {
		change     func(*state.Model)
		isReported bool
	}{
		"Debian's unit":  {func(*state.Model) {}, true},
		"a copy":         {func(m *state.Model) { m.Node.Observed.Facts = nil }, true},
		"Red Hat's unit": {func(m *state.Model) { m.Node.Observed.Facts.Manager.RunsRecoveryScript = false }, false},
		"a container":    {func(m *state.Model) { m.Node.Observed.Facts, m.Node.Host = nil, "docker" }, false},
		"wsrep_on=ON":    {func(m *state.Model) { m.Layout.HidesWsrepOn = false }, false},
	} {
		m := node(t, "n1", 1, writes("w", 3)).with(onDebianHost)
		m.Layout.HidesWsrepOn = true
		m.with(test.change)
		assert.Equal(t, test.isReported, len(checks.CheckRecoveryScript(nil, m.Model)) > 0, name)
	}
}

func collectedArbitrator(t *testing.T, unitState string) maker {
	m := &state.Model{Directory: &ondisk.Directory{Node: &analyze.Node{Name: "arb", Product: "garbd", System: "galera", Role: state.RoleArbitrator}, Data: ".", Evidence: ondisk.Evidence{Arbitrator: true}}}
	m.Node.Model = m
	m.Node.Observed.Facts = hostFacts("10.0.0.3", "")
	m.Node.Observed.Facts.Manager.State = unitState
	return maker{t, m}
}

func TestUnnamedMemberIsTheCollectedArbitrator(t *testing.T) {
	for addresses, isComplete := range map[string]bool{"n1,n2": true, "n1,n2,10.0.0.3:4567": true, "n1,n2,10.0.0.30": false} {
		nodes := []maker{collectedArbitrator(t, nodestate.Active)}
		for i, name := range []string{"n1", "n2"} {
			m := node(t, name, 1, writes("w", 9)).crashed(9).in(3, i, 3)
			m.Node.Observed.Settings = &nodestate.Settings{Options: map[string]string{"wsrep_cluster_address": "gcomm://" + addresses}}
			nodes = append(nodes, m)
		}
		c := judged(t, analyze.Options{}, nodes...)[0]
		assert.Equal(t, !isComplete, c.Verdict.Provisional, addresses)
		assert.Equal(t, []string{"n1", "n2", "arb"}, nodesWith(c.Plans[0], analyze.Stops))
		assert.Equal(t, []string{"n2", "arb"}, nodesWith(c.Plans[0], analyze.Starts))
	}
}

func TestStoppedArbitratorIsStarted(t *testing.T) {
	for state, isHealthy := range map[string]bool{nodestate.Active: true, nodestate.UnitFailed: false} {
		p := judged(t, analyze.Options{}, append(servingTogether(t), collectedArbitrator(t, state))...)[0].Plans[0]
		assert.Equal(t, isHealthy, p.Kind == analyze.Fine, state)
		assert.Equal(t, !isHealthy, slices.Contains(nodesWith(p, analyze.Starts), "arb"), state)
	}
}

func TestSurvivorOfUnknownStateIsAsked(t *testing.T) {
	n := crashedTogether(t)
	n[0].with(running(""))
	n[2].View = nil // it does not return to the last view, so starts alone may not restore the quorum
	first := judged(t, analyze.Options{}, n...)[0].Plans[0].Commands[0]
	assert.True(t, first.Check && first.On("n1"))
	assert.Contains(t, first.Why, "force-primary-n1")
}

func TestTheSpaceOfAJoinerIsTestedAfterTheOthersServe(t *testing.T) {
	for free, isShort := range map[uint64]bool{75 << 20: true, 200 << 20: false} {
		n := crashedTogether(t)
		n[0].Sizes["t/a.ibd"] = 104 << 20
		n[0].Sizes["binlog.000001"] = 1 << 30
		n[2].with(withoutUndo).with(freeSpace(free))
		p := judged(t, analyze.Options{}, n...)[0].Plans[0]
		assert.Contains(t, p.Fates, analyze.NodeFate{Node: "n3", Fate: analyze.FateEmptied, NeededBytes: 124 << 20})

		at := slices.IndexFunc(p.Commands, func(c analyze.Command) bool { return c.Spec.Traits.Has(step.IsTest) && c.On("n3") })
		if assert.Equal(t, isShort, at >= 0) && isShort {
			assert.Equal(t, []string{"n3"}, nodesWith(analyze.Plan{Commands: p.Commands[at:]}, analyze.Starts))
			assert.Empty(t, nodesWith(analyze.Plan{Commands: p.Commands[at:]}, analyze.Forms))
		}
		assert.Empty(t, answer.NoScript(&p))
	}
}

func TestReplicationSettingsAreSavedBeforeAJoin(t *testing.T) {
	n := crashedTogether(t)
	n[2].with(withSource)
	for _, p := range judged(t, analyze.Options{}, n...)[0].Plans {
		saves := slices.IndexFunc(p.Commands, func(c analyze.Command) bool {
			return slices.Contains(c.Spec.Object.Files, "/var/lib/mysql.replication")
		})
		require.GreaterOrEqual(t, saves, 0, p.ID)
		assert.Contains(t, nodesWith(analyze.Plan{Commands: p.Commands[saves:]}, analyze.Starts), "n3")
	}
}

func TestOnlyIntactMembersRestoreTheViewUnchanged(t *testing.T) {
	strategy := func(damage func(maker) maker) string {
		n := staleFirst(t)
		return judged(t, analyze.Options{}, n[0].with(waiting), n[1].with(waiting), damage(n[2]))[0].Plans[0].Proof.Strategy
	}
	assert.Equal(t, "complete-view", strategy(func(m maker) maker { return m }))
	assert.NotEqual(t, "complete-view", strategy(func(m maker) maker { return m.state(zero, -1, false) }), "its start would not find its position")
}

func TestPositionRecoveryIsNoShutdown(t *testing.T) {
	m := node(t, "n1", 1, writes("w", 3))
	assert.True(t, m.WasShutDown())
	m.crashed(3).Engine.Clean = true // as --wsrep-recover leaves it
	assert.False(t, m.WasShutDown())
}
