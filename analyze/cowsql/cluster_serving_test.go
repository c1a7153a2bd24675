package cowsql_test

import (
	"fmt"
	"maps"
	"slices"
	"testing"
	"testing/fstest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/analyze/answer"
	"github.com/lastwrite/lastwrite/analyze/cowsql"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/analyze/pipeline"
	"github.com/lastwrite/lastwrite/analyze/systems"
	"github.com/lastwrite/lastwrite/fixtures/raftlog"
)

var (
	collectedAt = time.Date(2026, 3, 1, 4, 0, 0, 0, time.UTC)
	answered    = &nodestate.Reply{State: nodestate.Serving}
	unanswered  = &nodestate.Reply{Stalled: true}
)

// A collectedHost is a MicroK8s host whose daemon runs, unless a test changes that.
type collectedHost struct {
	analyzetest.Source
	host analyze.Host
}

func (h *collectedHost) Observe(string, string) analyze.Host { return h.host }

func collected(n int, files fstest.MapFS, reply *nodestate.Reply) *collectedHost {
	facts := &nodestate.Facts{
		Storage: analyzetest.EmptyDisk(), Time: collectedAt, Reply: reply, Manager: &nodestate.Manager{Kind: nodestate.Systemd, State: nodestate.Active},
	}
	source := analyzetest.Source{Node: fmt.Sprint("n", n), Dir: below("var/snap/microk8s/current/var/kubernetes/backend", files)}
	return &collectedHost{source, analyze.Host{Running: true, Opened: true, Facts: facts}}
}

func judgeHosts(t *testing.T, o analyze.Options, hosts ...analyze.Source) analyze.Cluster {
	t.Helper()
	result, err := pipeline.Run(t.Context(), hosts, systems.All(), o)
	require.NoError(t, err)
	require.Len(t, result.Clusters, 1)
	analyzetest.AssertProofs(t, result.Clusters)
	analyzetest.AssertNoVeto(t, result.Clusters, o)
	return result.Clusters[0]
}

func TestOnlyAnAnswerShowsALeader(t *testing.T) {
	for _, reply := range []*nodestate.Reply{answered, unanswered, nil} {
		c := judgeHosts(t, analyze.Options{}, collected(1, healthy(1), reply), collected(2, healthy(2), reply), collected(3, healthy(3), reply))
		assert.Equal(t, reply == answered, c.Plans[0].Kind == analyze.Fine)
		assert.Equal(t, reply == unanswered, slices.Contains(alarms(c), "LWC104"))
		assert.NotContains(t, fmt.Sprint(c.Plans[0].Commands), "microk8s stop")
	}
}

func TestAnEmptyMemberListIsRepairedUnlessTheServerAnswers(t *testing.T) {
	files := node(1, 1, []raftlog.Entry{change(1, voters(1))}, transactions(1, 2, 4))
	files["cluster.yaml"] = file(nil)

	for reply, want := range map[*nodestate.Reply]string{answered: "rejoin", unanswered: "mend", nil: "mend"} {
		c := judgeHosts(t, analyze.Options{}, collected(1, files, reply))
		assert.Equal(t, want, c.Plans[0].ID)
		assert.Equal(t, want == "mend", answer.NoScriptFor(&c, &c.Plans[0]) == "" && len(c.Plans[0].Commands) > 0)
	}
}

func TestAStuckFollowerIsNoMemberThatWasReadEarlier(t *testing.T) {
	log := [][]raftlog.Entry{{change(1, voters(3))}, transactions(1, 2, 4), transactions(2, 6, 4), transactions(3, 10, 4), transactions(3, 14, 4)}
	idleUntil := func(d time.Duration) *nodestate.RaftLog {
		return &nodestate.RaftLog{Written: collectedAt.Add(-time.Hour), IdleUntil: collectedAt.Add(d)}
	}

	for name, x := range map[string]struct {
		files   fstest.MapFS
		watched *nodestate.RaftLog
		isStuck bool
	}{
		"read earlier":                            {node(3, 3, log[:4]...), nil, false},
		"read before two elections":               {node(3, 1, log[:2]...), nil, false},
		"read during an election":                 {node(3, 3, log[:3]...), nil, false},
		"catching up":                             {node(3, 3, log[:2]...), &nodestate.RaftLog{Written: collectedAt}, false},
		"read before the first write in an hour":  {node(3, 3, log[:4]...), idleUntil(-time.Second), false},
		"idle and level":                          {node(3, 3, log...), idleUntil(time.Minute), false},
		"idle after the others wrote":             {node(3, 3, log[:4]...), idleUntil(4 * time.Second), true},
		"without a term that it knows to be over": {node(3, 3, log[:2]...), nil, true},
	} {
		t.Run(name, func(t *testing.T) {
			first, third := collected(1, node(1, 3, log...), answered), collected(3, x.files, answered)
			first.host.Facts.RaftLog, third.host.Facts.RaftLog = &nodestate.RaftLog{Written: collectedAt}, x.watched

			c := judgeHosts(t, analyze.Options{}, first, collected(2, node(2, 3, log...), answered), third)
			assert.Equal(t, x.isStuck, analyzetest.NodeOf(t, c, "n3").Status.IsStuck())
			assert.Equal(t, x.isStuck, !slices.Contains(c.Verdict.MostRecent, "n3"))
			assert.Equal(t, x.isStuck, len(c.Plans[0].Commands) > 0)
		})
	}
}

func TestTheTimesOfAnUnwatchedLog(t *testing.T) {
	start := []raftlog.Entry{change(1, voters(3))}
	writtenAt := func(d time.Duration, files fstest.MapFS) fstest.MapFS {
		for _, f := range files {
			f.ModTime = collectedAt.Add(d)
		}
		return files
	}

	for name, x := range map[string]struct {
		lag             int
		own, peers      time.Duration
		isStuck, isFine bool
	}{
		"far behind for a minute":      {150, -time.Minute, -5 * time.Second, true, false},
		"a little behind for a minute": {3, -time.Minute, -5 * time.Second, false, false},
		"it receives entries":          {150, -2 * time.Second, -time.Second, false, true},
		"the peers were read later":    {150, -time.Minute, time.Hour, false, true},
		"all are idle":                 {0, -time.Hour, -time.Hour, false, true},
	} {
		member := func(n, entries int, written time.Duration) analyze.Source {
			return collected(n, writtenAt(written, node(n, 1, start, transactions(1, 2, entries))), answered)
		}
		c := judgeHosts(t, analyze.Options{}, member(1, 4+x.lag, x.peers), member(2, 4+x.lag, x.peers), member(3, 4, x.own))
		assert.Equal(t, x.isStuck, analyzetest.NodeOf(t, c, "n3").Status.IsStuck(), name)
		assert.Equal(t, x.isFine, c.Plans[0].Kind == analyze.Fine, name)
	}
}

func TestMembersThatCannotReachEachOther(t *testing.T) {
	member := func(n int, start time.Time, reply *nodestate.Reply) analyze.Source {
		line := func(second time.Duration, text string) string {
			return start.Add(second*time.Second).Format("2006-01-02T15:04:05-0700") + " host " + text + "\n"
		}
		const daemon = `k8s-dqlite[7]: level=warning msg="[go-dqlite] attempt 1: server `
		journal := line(0, "systemd[1]: Started snap.microk8s.daemon-k8s-dqlite.service - Service.") +
			line(20, daemon+address(n)+`: no known leader"`) +
			line(25, daemon+address(n%3+1)+": dial: dial tcp "+address(n%3+1)+`: i/o timeout"`)

		h := collected(n, healthy(n), reply)
		h.host.Logs = map[string][]byte{analyze.JournalLog: []byte(journal)}
		return h
	}

	for name, x := range map[string]struct {
		apart      time.Duration
		reply      *nodestate.Reply
		isReported bool
	}{
		"they ran together":     {0, nil, true},
		"one after another":     {time.Hour, nil, false},
		"they have since found": {0, answered, false},
	} {
		start := collectedAt.Add(-5 * time.Hour)
		c := judgeHosts(t, analyze.Options{}, member(1, start, x.reply), member(2, start.Add(x.apart), x.reply), member(3, start.Add(2*x.apart), x.reply))
		assert.Equal(t, x.isReported, slices.Contains(alarms(c), "LWC112"), name)
	}
}

func TestRenumberedHosts(t *testing.T) {
	hosts := func(reply *nodestate.Reply) (all []analyze.Source) {
		for n := 1; n <= 3; n++ {
			h := collected(n, healthy(n), reply)
			h.host.Running, h.host.Stopped, h.host.Facts.Addresses = reply != nil, reply == nil, []string{fmt.Sprint("192.0.2.", n)}
			all = append(all, h)
		}
		return all
	}

	c := judgeHosts(t, analyze.Options{}, hosts(nil)...)
	assert.Contains(t, alarms(c), "LWC103")
	require.Len(t, c.StartFailures, 1)
	assert.Contains(t, c.StartFailures[0].Fix, "--address n2=192.0.2.2")

	moved := analyze.Options{Addresses: map[string]string{"n1": "192.0.2.1", "n2": "192.0.2.2", "n3": "192.0.2.3"}}
	assert.Empty(t, judgeHosts(t, moved, hosts(nil)...).StartFailures)
	assert.Empty(t, alarms(judgeHosts(t, analyze.Options{}, hosts(answered)...)), "they serve behind NAT")
}

func TestTheStartAfterAQuorumRecovery(t *testing.T) {
	in := map[string]fstest.MapFS{"n1": reconfiguredNode(1, 9, voters(1))}
	lost := analyze.Options{Lost: []string{address(2), address(3)}}
	for _, o := range []analyze.Options{{}, lost} {
		c := analyzetest.Memory(in).Run(t, systems.All(), o)[0]
		assert.Equal(t, "start", c.Plans[0].ID)
		assert.Equal(t, o.Lost == nil, c.Verdict.Provisional)
		assert.NotEmpty(t, c.Plans[0].Unproven, "the removed majority may have been ahead")
	}

	withVoter := maps.Clone(in)
	withVoter["n2"] = healthy(2)
	assert.NotEqual(t, "start", judge(t, withVoter).Plans[0].ID)

	in["n1"]["cluster.yaml"] = healthy(1)["cluster.yaml"]
	assert.NotEqual(t, "start", judge(t, in).Plans[0].ID, "only the search for the newest node has run")
}

func TestAnIntactMajorityStartsWithoutTheRest(t *testing.T) {
	waits := func(in map[string]fstest.MapFS) bool {
		c := judge(t, in)
		assert.True(t, c.Verdict.Provisional)
		return answer.Answer(&c, nil, "", false).Kind == analyze.Wait
	}

	in := map[string]fstest.MapFS{"n1": healthy(1)}
	assert.True(t, waits(in))

	in["n2"] = healthy(2)
	assert.False(t, waits(in))

	in["n2"][middleSegment] = file(nil)
	assert.True(t, waits(in))
}

func TestAnEmptyListDoesNotUndoAQuorumRecovery(t *testing.T) {
	files := node(1, 1, []raftlog.Entry{change(1, voters(3))}, transactions(1, 2, 8), []raftlog.Entry{change(1, voters(1))}, transactions(1, 11, 4))
	files["cluster.yaml"] = file(nil)

	c := judge(t, map[string]fstest.MapFS{"n1": files})
	assert.False(t, c.Verdict.Provisional)
	assert.Equal(t, "mend", c.Plans[0].ID)
}

func TestAHungSingleDaemonIsRestarted(t *testing.T) {
	for _, reply := range []*nodestate.Reply{answered, unanswered, nil} {
		files := node(1, 1, []raftlog.Entry{change(1, voters(1))}, transactions(1, 2, 4))
		files["cluster.yaml"] = file(fmt.Appendf(nil, "- Address: %s\n  ID: %d\n  Role: 0\n", address(1), id(1)))
		c := judgeHosts(t, analyze.Options{}, collected(1, files, reply))
		isStop := func(x analyze.Command) bool { return x.Work != nil && x.Server() == analyze.Stops }
		assert.Equal(t, reply == unanswered, slices.ContainsFunc(c.Plans[0].Commands, isStop))
		assert.Empty(t, c.StartFailures, "no manual step precedes it")
	}
}

func TestAMemberThatLagsIsNotMostAdvanced(t *testing.T) {
	log := [][]raftlog.Entry{{change(1, voters(3))}, transactions(1, 2, 4), transactions(1, 6, 200), transactions(1, 206, 4)}
	for name, x := range map[string]struct {
		third   *collectedHost
		isLevel bool
	}{
		"read earlier": {collected(3, node(3, 1, log[:3]...), answered), true},
		"cut off":      {collected(3, node(3, 1, log[:3]...), unanswered), false},
		"far behind":   {collected(3, node(3, 1, log[:2]...), answered), false},
	} {
		c := judgeHosts(t, analyze.Options{}, collected(1, node(1, 1, log...), answered), collected(2, node(2, 1, log...), answered), x.third)
		assert.Equal(t, x.isLevel, slices.Contains(c.Verdict.MostRecent, "n3"), name)
	}
}

func TestAMemberThatHasJustStartedFarBehindIsNotHealthyYet(t *testing.T) {
	log := [][]raftlog.Entry{{change(1, voters(3))}, transactions(1, 2, 4), transactions(1, 6, 200)}
	for segments, isFine := range map[int]bool{2: false, 3: true} {
		nodes := judgeHosts(t, analyze.Options{},
			collected(1, node(1, 1, log...), answered), collected(2, node(2, 1, log...), answered), collected(3, node(3, 1, log[:segments]...), answered)).Nodes
		nodes[2].Observed.Last = &analyze.LastRun{State: analyze.StateServing, Start: collectedAt.Add(-5 * time.Second)}

		clusters, err := cowsql.System{}.Judge(t.Context(), nodes, analyze.Options{})
		require.NoError(t, err)
		p := clusters[0].Plans[0]
		assert.Equal(t, isFine, p.Kind == analyze.Fine, p.Title)
		assert.Empty(t, p.Commands)
	}
}

func TestTwoLeadersAreWritingSides(t *testing.T) {
	start, shared := []raftlog.Entry{change(1, voters(3))}, transactions(1, 2, 8)
	majority := func(n int) analyze.Source {
		return collected(n, node(n, 2, start, shared, transactions(2, 10, 4)), answered)
	}
	recovered := node(1, 3, start, shared, []raftlog.Entry{change(1, voters(1))}, transactions(3, 50, 4))

	for reply, want := range map[*nodestate.Reply]int{answered: 2, unanswered: 1} {
		c := judgeHosts(t, analyze.Options{}, collected(1, recovered, reply), majority(2), majority(3))
		assert.Len(t, c.WritingSides, want)
	}
}
