package galera

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/answer"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
)

// abortedByStaleBootstrap returns a node that was bootstrapped at seqno 10 and took own writes, and one that had 5 more transactions and aborted.
func abortedByStaleBootstrap(t *testing.T, own int, hasLog bool) (stale, aborted maker) {
	common := writes("common", 10)
	stale = node(t, "n1", 1, common, members("n1"), writes("stale", own))
	aborted = node(t, "n2", 1, common, members("n2"), writes("newer", 5)).state(zero, -1, false)
	if hasLog {
		joinerWithLog(t, aborted, startLine+errorPrefix+fmt.Sprintf("WSREP: Reversing history: %d -> 11, this member has applied 5 more events "+
			"than the primary component.Data loss is possible. Must abort.\n", aborted.Engine.Seqno)+errorPrefix+"Aborting\n")
		aborted.SST = ""
	}
	return stale, aborted
}

func votedOut(m *state.Model) { m.Log.Inconsistent = &ondisk.LogLine{Seqno: m.Engine.Seqno} }

func TestNodeThatAbortedAheadIsACandidate(t *testing.T) {
	for name, tt := range map[string]struct {
		own        int
		hasLog     bool
		isDecision bool
	}{
		"with its log":         {hasLog: true},
		"without a log":        {isDecision: true},
		"split brain":          {own: 20, hasLog: true, isDecision: true},
		"split brain, no logs": {own: 20, isDecision: true},
	} {
		stale, aborted := abortedByStaleBootstrap(t, tt.own, tt.hasLog)
		c := judged(t, analyze.Options{}, stale, aborted)[0]
		assert.Contains(t, planIDs(c), "continue-from-n2", name)
		assert.Equal(t, tt.isDecision, answer.Answer(&c, nil, "", false).Kind == analyze.Choose, name)
		if !tt.isDecision {
			assert.Equal(t, "n2", c.Plans[0].Base, name)
			assert.Empty(t, c.Plans[0].Loses, name)
			assert.Contains(t, stale.Node.Lacks, "5 transactions", name)
		}
	}
}

func TestInvalidatedNodeCanBeChosen(t *testing.T) {
	_, alone := abortedByStaleBootstrap(t, 0, false)
	plans := judged(t, analyze.Options{Choose: "n2"}, alone)[0].Plans
	require.NotEmpty(t, plans)
	assert.Equal(t, "n2", plans[0].Base)
	assert.Contains(t, plans[0].Unproven, "voted out")
}

func TestClusterThatServesBehindAStoppedNodeIsADecision(t *testing.T) {
	stale, aborted := abortedByStaleBootstrap(t, 0, true)
	joined := node(t, "n3", 1, writes("common", 10), members("n1"))
	c := judged(t, analyze.Options{}, stale.with(running(analyze.StateServing)), joined.with(running(analyze.StateServing)), aborted)[0]
	assert.Equal(t, []string{"continue-from-n2", "join-n1"}, planIDs(c))
	assert.Equal(t, analyze.Choose, answer.Answer(&c, nil, "", false).Kind)
}
