package galera

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/analyze/answer"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
)

func answering(m *state.Model) {
	running(analyze.StateServing)(m)
	m.Node.Observed.Facts = &nodestate.Facts{Storage: analyzetest.EmptyDisk(), Reply: &nodestate.Reply{State: nodestate.Serving}}
}

func TestOnlyAReplyMakesAClusterHealthy(t *testing.T) {
	answerWith := func(server func(*state.Model)) analyze.Answer {
		n := crashedTogether(t)
		for _, m := range n {
			m.with(server)
		}
		return answer.Answer(&judged(t, analyze.Options{}, n...)[0], nil, "", false)
	}

	asked := answerWith(answering)
	assert.Equal(t, analyze.Fine, asked.Kind)
	assert.Empty(t, asked.Now)

	unasked := answerWith(running(analyze.StateServing))
	assert.NotEqual(t, analyze.Fine, unasked.Kind)
	require.Len(t, unasked.Now, 1)
	assert.Contains(t, unasked.Now[0].Run, "wsrep_cluster_status")
	assert.Len(t, unasked.Now[0].Nodes(), 3)
	assert.Contains(t, unasked.Never[0].Why, "while they serve")
}

func TestRunningDonorKeepsItsCache(t *testing.T) {
	n := crashedTogether(t)
	judged(t, analyze.Options{}, n...)
	donor := n[0]
	beyond := donor.Cache.Last + 5
	assert.Equal(t, beyond+1, donor.Serves(beyond), "a start drops a cache that ends too early")
	assert.Equal(t, donor.Cache.First, donor.with(answering).Serves(beyond))
}

func TestStartedDonorWithoutCacheRecoverySendsAnSST(t *testing.T) {
	n := crashedTogether(t)
	judged(t, analyze.Options{}, n...)
	donor, joiner := n[0], n[1]
	last := donor.Span.Floor.LastProven()
	assert.Equal(t, state.IST, joiner.JoinAt(donor.Model, last-1).How)

	donor.Layout.Server.Provider.GCacheRecover.Set = true
	assert.Equal(t, state.SST, joiner.JoinAt(donor.Model, last-1).How)
	assert.Equal(t, state.IST, joiner.JoinAt(donor.Model, last).How, "it needs no write set")
	assert.Equal(t, state.IST, joiner.JoinAt(donor.with(answering).Model, last-1).How)
}

func TestVotedOutServerIsRestarted(t *testing.T) {
	for name, keepsView := range map[string]bool{"voted out": false, "in a schema change": true} {
		n := crashedTogether(t)
		for _, m := range n {
			m.with(running(""))
		}
		if n[1].state(zero, -1, false); !keepsView {
			n[1].View = nil
		}

		p := judged(t, analyze.Options{}, n...)[0].Plans[0]
		assert.Equal(t, !keepsView, stopsNode(p, "n2"), name)
		assert.False(t, stopsNode(p, "n1") || stopsNode(p, "n3"), name)
	}
}

func TestEarlierCrashIsNoConditionOfThePlan(t *testing.T) {
	restart := time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	lossIfDownSince := func(moment time.Time) analyze.Losses {
		n := crashedTogether(t)
		for _, m := range n[:2] {
			m.with(answering)
			m.Log.Restored = true
			m.Node.Observed.Last.Start = restart
		}
		n[2].Node.Observed.Last = &analyze.LastRun{Served: &analyze.ServedRun{Ending: analyze.OutageCrash, Time: moment}}
		c := &judged(t, analyze.Options{}, n...)[0]
		return answer.LossesOf(c, &c.Plans[0])
	}

	assert.True(t, lossIfDownSince(restart.Add(time.Hour)).Known)

	ofThatCrash := lossIfDownSince(restart.Add(-time.Minute))
	assert.False(t, ofThatCrash.Known)
	assert.Equal(t, "This plan discards nothing.", ofThatCrash.Discards)
	assert.NotEmpty(t, ofThatCrash.Earlier)
}
