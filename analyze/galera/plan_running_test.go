package galera

import (
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/answer"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/galera"
	"github.com/lastwrite/lastwrite/parse/mysql/optionfile"
)

func running(observed analyze.RunState) func(*state.Model) {
	return func(m *state.Model) {
		m.Node.Observed = analyze.Observation{Running: true, Opened: observed != analyze.StateStarting, Last: &analyze.LastRun{State: observed}}
	}
}

func stopsNode(p analyze.Plan, name string) bool {
	return slices.ContainsFunc(p.Commands, func(c analyze.Command) bool { return c.Work != nil && c.Server() == analyze.Stops && c.On(name) })
}

func TestPlansWithRunningServers(t *testing.T) {
	for name, tt := range map[string]struct {
		change func(n []maker) []maker
		lost   []string
		plans  []string
	}{
		"Primary":          {change: func(n []maker) []maker { n[0].with(running(analyze.StateServing)); return n }, plans: []string{"join-n1"}},
		"Primary, alone":   {change: func(n []maker) []maker { n[0].with(running(analyze.StateServing)); return n[:1] }, plans: []string{"join-n1"}},
		"state not known":  {change: func(n []maker) []maker { n[0].with(running("")); return n }, plans: []string{"join-n1", "force-primary-n1"}},
		"quorum returns":   {change: func(n []maker) []maker { n[0].with(running(analyze.StateNoQuorum)); return n }, plans: []string{"join-n1", "force-primary-n1"}},
		"a member missing": {change: func(n []maker) []maker { n[0].with(running(analyze.StateNoQuorum)); return n[:2] }, plans: []string{"join-n1"}},
		"a member lost": {change: func(n []maker) []maker { n[0].with(running(analyze.StateNoQuorum)); return n[:2] },
			lost: []string{"n3"}, plans: []string{"force-primary-n1"}},
		"a member cannot return": {change: func(n []maker) []maker { n[0].with(running(analyze.StateNoQuorum)); n[1].with(withoutUndo); return n },
			plans: []string{"force-primary-n1"}},
		"a stopped node is ahead": {change: func(n []maker) []maker { n[1].with(running(analyze.StateNoQuorum)); return n }, plans: []string{"continue-from-n1"}},
		"it hangs in its start":   {change: func(n []maker) []maker { n[0].with(running(analyze.StateStarting)); return n }, plans: []string{"continue-from-n1"}},
	} {
		c := judged(t, analyze.Options{Lost: tt.lost}, tt.change(crashedTogether(t))...)[0]
		assert.Equal(t, tt.plans, planIDs(c), name)
		for _, p := range c.Plans {
			if p.ID == "force-primary-n1" {
				assert.Regexp(t, `pc.bootstrap=YES'"; \} 2>&1\) \|\| mariadb .*wsrep_provider_pc_bootstrap`, p.Commands[0].Run)
			}
			assert.Equal(t, p.ID == "continue-from-n1", stopsNode(p, "n1"), "%s: %s", name, p.ID)
		}
	}
}

func TestHungJoinerIsKilledBeforePrimaryIsForced(t *testing.T) {
	n := crashedTogether(t)
	n[0].with(running(analyze.StateNoQuorum))
	n[1].with(withoutUndo).with(running(analyze.StateStarting))
	p := judged(t, analyze.Options{}, n...)[0].Plans[0]
	assert.Equal(t, "n2", p.Commands[0].Node)
	assert.Contains(t, p.Commands[1].Run, "pc.bootstrap")

	fixtures.Linux(t)
	const mocks = `systemctl() { if [ "$1" = is-active ]; then echo "$STATE"; else echo "$*"; fi; }; sleep() { :; }; `
	for state, want := range map[string]string{
		"activating": "stop --no-block mariadb\nkill -s KILL mariadb\n",
		"active":     "STOP: analyze again\n", // it has joined since the analysis
		"failed":     "",
	} {
		out, err := exec.CommandContext(t.Context(), "sh", "-c", "STATE="+state+"; "+mocks+p.Commands[0].Run).CombinedOutput()
		assert.Equal(t, want, string(out), state)
		assert.Equal(t, state == "active", err != nil, state)
	}
}

func TestEmptiedJoinerAlone(t *testing.T) {
	joiner := crashedTogether(t)[2].state(zero, -1, true).with(func(m *state.Model) {
		m.Engine, m.View, m.Dirs = &ondisk.Engine{Seqno: -1, Missing: true}, nil, map[string]bool{}
	})
	c := judged(t, analyze.Options{}, joiner)[0]
	assert.Equal(t, []string{"join-others"}, planIDs(c))
	assert.Equal(t, "LWG005", c.Findings[0].ID)
}

func clusterNamed(name string) func(*state.Model) {
	return func(m *state.Model) {
		m.Layout.Options = []string{"etc/my.cnf"}
		m.Layout.Server.ClusterName = optionfile.Value[string]{V: name, Set: true, At: parse.Span{File: "etc/my.cnf"}}
	}
}

func TestOptionsAreFixedOnAnEmptiedNode(t *testing.T) {
	nodes := crashedTogether(t)
	for i, name := range []string{"shop", "shop", "other"} {
		nodes[i].with(clusterNamed(name))
	}
	nodes[2].with(withoutUndo)
	p := judged(t, analyze.Options{}, nodes...)[0].Plans[0]
	assert.True(t, slices.ContainsFunc(p.Commands, func(c analyze.Command) bool {
		return c.On("n3") && c.Work != nil && slices.Contains(c.Spec.Object.Files, "/etc/my.cnf")
	}))
}

func TestJoinerNextToAPrimaryIsNotKilled(t *testing.T) {
	n := crashedTogether(t)
	n[0].with(running(analyze.StateServing))
	n[1].with(withoutUndo).with(running(analyze.StateStarting))
	plans := judged(t, analyze.Options{}, n...)[0].Plans
	assert.Len(t, plans, 1)
	assert.Equal(t, analyze.Wait, plans[0].Kind)
	assert.Empty(t, plans[0].Commands)
}

func TestHeldNodeIsReleasedBeforeItsStart(t *testing.T) {
	n := crashedTogether(t)
	n[0].with(running(analyze.StateServing))
	n[1].with(running(analyze.StateServing))
	n[2].with(func(m *state.Model) {
		m.Node.Observed = analyze.Observation{Stopped: true, Facts: &nodestate.Facts{Holds: []nodestate.Hold{{Unit: "mariadb.service"}}}}
	})
	steps := answer.Answer(&judged(t, analyze.Options{}, n...)[0], nil, "", false).Now
	assert.Contains(t, steps[len(steps)-2].Run, "mariadb.service.d/zz-lastwrite-hold.conf")
	assert.Equal(t, analyze.Starts, steps[len(steps)-1].Server())
}

func TestVoteNeedsEvidence(t *testing.T) {
	m := crashedTogether(t)[0].state(zero, -1, false)
	assert.Equal(t, state.VotePossible, m.VoteEvidence())
	m.Node.Observed.Last = &analyze.LastRun{Served: &analyze.ServedRun{Ending: analyze.OutageShutdown}}
	assert.Equal(t, state.VoteRefuted, m.VoteEvidence())
	m.Log.Inconsistent = &ondisk.LogLine{}
	assert.Equal(t, state.VoteProven, m.VoteEvidence())
}

func restarting(m *state.Model) {
	unit := &nodestate.Manager{Kind: nodestate.Systemd, State: nodestate.Activating, SubState: nodestate.AutoRestart}
	m.Node.Observed = analyze.Observation{Stopped: true, Facts: &nodestate.Facts{Manager: unit}}
}

func TestStopSparesAJoinThatBeganLater(t *testing.T) {
	fixtures.Linux(t)
	const mocks = `systemctl() { if [ "$1" = is-active ]; then echo $STATE; else echo "ran $1"; fi; }; timeout() { shift; "$@"; }
		ss() { echo State; case "$*" in *:$PORT*) echo "ESTAB 0 0 10.0.0.3:$PORT 10.0.0.1:9 users:((socat,pid=7,fd=6))";; esac; }; `
	for _, tt := range []struct {
		now      string
		transfer *nodestate.Transfer
		stops    bool
	}{
		{"STATE=activating PORT=1", nil, true},
		{"STATE=active PORT=1", nil, false},
		{"STATE=activating PORT=4444", nil, false},
		{"STATE=activating PORT=4568", nil, false},
		{"STATE=activating PORT=4568", &nodestate.Transfer{}, true}, // it still waits for its SST
	} {
		for _, second := range []func(*state.Model){running(analyze.StateServing), restarting} { // with and without a kill
			n := crashedTogether(t)
			n[0].with(running(analyze.StateServing))
			n[2].with(second)
			n[1].with(restarting).Node.Observed.Facts.Transfer = tt.transfer
			stop := judged(t, analyze.Options{}, n...)[0].Plans[0].Commands[0]
			out, err := exec.CommandContext(t.Context(), "sh", "-c", tt.now+"; "+mocks+stop.Run).CombinedOutput()
			assert.Equal(t, tt.stops, strings.Contains(string(out), "ran stop"), tt.now)
			assert.Equal(t, tt.stops, err == nil, tt.now)
		}
	}
}

func TestAllJoinersStopBeforeTheCauseIsFixed(t *testing.T) {
	n := crashedTogether(t)
	n[0].with(running(analyze.StateServing)).Node.Running = true
	n[1].with(withoutUndo).with(restarting)
	n[2].with(withoutUndo).with(restarting)
	c := judged(t, analyze.Options{}, n...)[0]
	c.StartFailures = []analyze.StartFailure{{Nodes: []string{"n1"}, Fix: "Install rsync."}}
	steps := answer.Answer(&c, nil, "", false).Now
	before := analyze.Plan{Commands: steps[:slices.IndexFunc(steps, func(x analyze.Command) bool { return x.Task() != "" })]}
	assert.True(t, stopsNode(before, "n2") && stopsNode(before, "n3"))
}

func TestStaleBootstrapDoesNotOverwriteTheOthers(t *testing.T) {
	common := slices.Concat(members("n3", "n2", "n1"), writes("common", 20))
	nodes := func() []maker {
		return []maker{
			node(t, "n1", 1, common, writes("later", 9)).crashed(30).in(3, 2, 3),
			node(t, "n2", 1, common, writes("later", 9)).crashed(30).in(3, 1, 3),
			node(t, "n3", 1, common, members("n3")).crashed(22).with(running(analyze.StateServing)),
		}
	}
	for chosen, base := range map[string]string{"": "n2", "n1": "n1"} { // n2 has the lower UUID
		p := judged(t, analyze.Options{Choose: chosen}, nodes()...)[0].Plans[0]
		assert.Equal(t, base, p.Base)
		assert.True(t, stopsNode(p, "n3"))
		assert.Empty(t, p.Loses)
		assert.Empty(t, p.Unproven)
	}

	n := nodes() // n3 had acknowledged a commit that it lost in the crash
	n[2].in(4, 0, 1)
	n[0].Cache.Answers = []galera.Answer{{Source: process(t, 0), Seqno: 28}}
	doubt := judged(t, analyze.Options{Choose: "n1"}, n...)[0].Plans[0].Unproven
	assert.Contains(t, doubt, "n3 may have been ahead")
	assert.NotContains(t, doubt, "backup")
}

func TestChoosingAServingSideTouchesOnlyTheOther(t *testing.T) {
	common := slices.Concat(members("n1", "n2", "n3"), writes("common", 20))
	majority := slices.Concat(members("n1", "n2"), writes("a", 4))
	serving := running(analyze.StateServing)
	for name, other := range map[string]func(*state.Model){"Primary": serving, "non-Primary": running(analyze.StateNoQuorum), "down": func(*state.Model) {}} {
		t.Run(name, func(t *testing.T) {
			c := judged(t, analyze.Options{Choose: "n1"}, node(t, "n1", 1, common, majority).crashed(26).with(serving),
				node(t, "n2", 1, common, majority).crashed(26).with(serving), node(t, "n3", 1, common, members("n3"), writes("b", 2)).crashed(24).with(other))[0]
			p := c.Plans[0]
			assert.Equal(t, analyze.FateEmptied, p.FateOf("n3"))
			assert.NotEmpty(t, p.Loses)
			assert.True(t, stopsNode(p, "n3"))
			for _, command := range p.Commands {
				if !command.Spec.Effect.Has(step.ReadsAllRows) { // the test of its donors changes nothing
					assert.Equal(t, "n3", command.Node, command.Run)
				}
			}
		})
	}
}

func TestARunningSideOfUnknownStateIsAskedAndNotStopped(t *testing.T) {
	common := slices.Concat(members("n1", "n2"), writes("common", 20))
	c := judged(t, analyze.Options{Choose: "n1"}, node(t, "n1", 1, common, members("n1"), writes("a", 4)).crashed(26).with(running("")),
		node(t, "n2", 1, common, writes("b", 2)).crashed(23))[0]
	p := c.Plans[0]
	assert.True(t, p.Commands[0].Check && p.Commands[0].On("n1"))
	assert.False(t, stopsNode(p, "n1"))
	assert.Equal(t, analyze.FateEmptied, p.FateOf("n2"))
	assert.NotEmpty(t, p.Loses)
}

func TestStartOnAFullDiskIsNotWaitedFor(t *testing.T) {
	for free, id := range map[uint64]string{36 << 10: "join-n1", 1 << 30: "wait"} {
		n := servingTogether(t)
		n[2].with(running(analyze.StateStarting)).with(freeSpace(free))
		p := judged(t, analyze.Options{}, n...)[0].Plans[0]
		assert.Equal(t, id, p.ID)
		assert.Equal(t, id != "wait", strings.HasPrefix(p.Title, "Free disk space first: n3"))
	}
}

func TestSurvivorIsAskedOnlyIfStartsMayNotRestoreItsQuorum(t *testing.T) {
	asks := func(change func(n []maker)) bool {
		nodes := crashedTogether(t)
		nodes[0].with(running(""))
		change(nodes)
		return indexOfCommand(judged(t, analyze.Options{}, nodes...)[0].Plans[0], "LIKE 'wsrep_cluster_status'") >= 0
	}

	assert.False(t, asks(func([]maker) {}))
	assert.True(t, asks(func(n []maker) { n[2].with(withoutUndo) }))
}

func TestAWaitingServerIsNotStartedWithoutAQuorumInSight(t *testing.T) {
	for _, isWaiting := range []bool{true, false} {
		n := crashedTogether(t)
		n[0].with(running(analyze.StateNoQuorum))
		if isWaiting {
			n[1].Node.Observed.Facts = &nodestate.Facts{Manager: &nodestate.Manager{Kind: nodestate.Systemd}}
			n[1].with(waiting)
		}

		p := judged(t, analyze.Options{}, n[:2]...)[0].Plans[0]
		startsIt := func(c analyze.Command) bool { return c.Work != nil && c.Server() == analyze.Starts && c.On("n2") }
		assert.Equal(t, !isWaiting, slices.ContainsFunc(p.Commands, startsIt))
		assert.Contains(t, p.Title, "--lost")
	}
}
