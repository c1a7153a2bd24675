package wesql_test

import (
	"slices"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/analyze/answer"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/startlog"
	"github.com/lastwrite/lastwrite/analyze/internal/plan/plantest"
	"github.com/lastwrite/lastwrite/analyze/wesql"
)

// judgeRunning analyzes running servers that all gave one reply.
func judgeRunning(t *testing.T, dirs analyzetest.Nodes, reply *nodestate.Reply, o analyze.Options) analyze.Cluster {
	nodes := plantest.Read(t, wesql.System{}, dirs, o).Nodes
	for _, n := range nodes {
		n.Running = true
		n.Observed = analyze.Observation{Running: true, Opened: true, Facts: &nodestate.Facts{Storage: analyzetest.EmptyDisk(), Reply: reply}}
	}

	clusters, err := wesql.System{}.Judge(t.Context(), nodes, o)
	require.NoError(t, err)
	return clusters[0]
}

func ledBy(address string) *nodestate.Reply {
	return &nodestate.Reply{State: nodestate.Serving, Values: map[string]string{"leader": address}}
}

func loggerDir(n int) fstest.MapFS {
	return build(n, filled(n, 18), "raft_replication_log_type_node=ON")
}

func TestNoMemberIsAheadOfAConfirmedLeader(t *testing.T) {
	loggers := analyzetest.Nodes{"l2": loggerDir(2), "l3": loggerDir(3)}
	c := judgeRunning(t, loggers, ledBy("10.0.0.3:13306"), analyze.Options{})
	assert.False(t, c.Verdict.Provisional)
	assert.Equal(t, analyze.Wait, c.Plans[0].Kind, "the member may be intact")
	assert.Contains(t, commands(answer.Answer(&c, []string{"l2", "l3"}, "", false).Then), "lastwrite analyze l2 l3 --lost 10.0.0.1:13306")

	assert.True(t, judgeRunning(t, loggers, nil, analyze.Options{}).Verdict.Provisional, "not asked")
	assert.True(t, judgeRunning(t, loggers, ledBy("10.0.0.1:13306"), analyze.Options{}).Verdict.Provisional, "the leader is missing")
	assert.True(t, judgeRunning(t, analyzetest.Nodes{"l3": loggerDir(3)}, ledBy("10.0.0.3:13306"), analyze.Options{}).Verdict.Provisional, "no majority")
}

func TestMembersWithoutALeaderAreNotStartedAgain(t *testing.T) {
	dirs := analyzetest.Nodes{"n1": build(1, filled(1, 18)), "l2": loggerDir(2), "l3": loggerDir(3)}
	p := judgeRunning(t, dirs, &nodestate.Reply{State: nodestate.NoQuorum}, analyze.Options{}).Plans[0]
	assert.NotEmpty(t, p.Commands[0].Task())
	assert.False(t, slices.ContainsFunc(p.Commands, func(c analyze.Command) bool { return c.Server() == analyze.Starts }))
	assert.Empty(t, p.Never)
}

func TestLostLoggerNeedsNoRepair(t *testing.T) {
	all, _ := analyzetest.Case(t, "wesql", "serverless-kill9-data-node-and-loggers")
	dirs := analyzetest.Nodes{"node1": all["node1"], "node2": all["node2"]}
	c := judgeRunning(t, dirs, ledBy("127.0.0.1:23301"), analyze.Options{Lost: []string{"127.0.0.1:23303"}})
	p := &c.Plans[0]
	assert.Regexp(t, `(?s)downgrade_follower.*log_type_node=ON.*--initialize.*upgrade_learner`, commands(p.Commands))
	assert.False(t, answer.TakesCopies(p))
	assert.Empty(t, answer.NoScriptFor(&c, p))
}

func TestLoggedCorruptionIsNotHealthy(t *testing.T) {
	judge := func(isCorrupt, isStopped bool) analyze.Plan {
		nodes := plantest.Read(t, wesql.System{}, three(build(2, filled(2, 20))), analyze.Options{}).Nodes
		for _, n := range nodes {
			if n.Running = n.Name != "n2" || !isStopped; n.Running {
				n.Observed = analyze.Observation{
					Running: true, Opened: true, Facts: &nodestate.Facts{Storage: analyzetest.EmptyDisk(), Reply: ledBy("10.0.0.1:13306")},
				}
			}
			if n.Name == "n2" && isCorrupt {
				n.Observed.Log = &startlog.Excerpt{Corruptions: []startlog.Corruption{{File: "error.log"}}}
			}
		}

		clusters, err := wesql.System{}.Judge(t.Context(), nodes, analyze.Options{})
		require.NoError(t, err)
		return clusters[0].Plans[0]
	}

	assert.Equal(t, analyze.Fine, judge(false, false).Kind)
	assert.NotEqual(t, analyze.Fine, judge(true, false).Kind)

	afterStop := judge(true, true)
	assert.True(t, afterStop.FateOf("n2").IsReplaced(), afterStop.Title)
	assert.Empty(t, afterStop.Loses)
}
