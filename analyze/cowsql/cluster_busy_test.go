package cowsql_test

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/fixtures/raftlog"
)

var tooBusy = &nodestate.Reply{Stalled: true, Busy: true}

func onlyAsks(p analyze.Plan) bool {
	return !slices.ContainsFunc(p.Commands, func(c analyze.Command) bool { return !c.Check })
}

func TestABusyServerIsNotRestarted(t *testing.T) {
	files := node(1, 1, []raftlog.Entry{change(1, voters(1))}, transactions(1, 2, 4))
	for _, reply := range []*nodestate.Reply{tooBusy, unanswered} {
		c := judgeHosts(t, analyze.Options{}, collected(1, files, reply))
		assert.Equal(t, reply.Busy, onlyAsks(c.Plans[0]))
		assert.Equal(t, reply.Busy, len(alarms(c)) == 0)
	}
}

func TestABusyLeaderExplainsSilentFollowers(t *testing.T) {
	c := judgeHosts(t, analyze.Options{}, collected(1, healthy(1), tooBusy), collected(2, healthy(2), unanswered), collected(3, healthy(3), unanswered))
	assert.Empty(t, alarms(c))
	assert.True(t, onlyAsks(c.Plans[0]))
	for _, n := range c.Nodes {
		assert.Equal(t, nodestate.NotAsked, n.Status.Service)
	}
}

func TestABusyMinorityGetsItsRecovery(t *testing.T) {
	lost := analyze.Options{Lost: []string{address(2), address(3)}}
	commands := func(reply *nodestate.Reply) (all []string) {
		for _, c := range judgeHosts(t, lost, collected(1, healthy(1), reply)).Plans[0].Commands {
			all = append(all, c.Run)
		}
		return all
	}
	assert.Equal(t, commands(unanswered), commands(tooBusy))
}
