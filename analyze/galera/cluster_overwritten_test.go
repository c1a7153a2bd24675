package galera

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// overwrittenBySST returns a node that was bootstrapped at seqno 11, and one that had 20 more transactions until an SST at seqno 15.
func overwrittenBySST(t *testing.T) []maker {
	common := slices.Concat(members("n1", "n2"), writes("common", 10))
	donor := node(t, "n1", 1, common, members("n1"), writes("stale", 2), members("n1", "n2"), members("n1"))
	joiner := node(t, "n2", 1, common, members("n2"), writes("lost", 3))
	joiner.Transfers = []ondisk.Transfer{{File: "xtrabackup_galera_info", UUID: joiner.Engine.UUID, Seqno: 15}}
	joiner.Log.AbortedAhead = &ondisk.LogLine{Seqno: 32}
	return []maker{donor, joiner}
}

func TestCacheOfAnOverwrittenNodeIsNoSide(t *testing.T) {
	nodes := overwrittenBySST(t)
	c := judged(t, analyze.Options{}, nodes...)[0]
	assert.True(t, c.Verdict.Decided)
	assert.Empty(t, c.Sides)
	assert.Contains(t, lists.First(c.Findings, func(f analyze.Finding) bool { return f.ID == "LWG186" }).Lead, "up to 20 transactions")
	p := c.Plans[0]
	assert.Equal(t, "n1", p.Base)
	assert.Equal(t, analyze.FateEmptied, p.FateOf("n2"))
	require.Len(t, p.Loses, 1)
	assert.Equal(t, "--from 12 --to 15", p.Loses[0].Select)
	sources, _ := SourcesOf(nodes[1].Node)
	assert.Equal(t, 15, sources.Index.Len(), "extract reads the lost write sets")
}

func TestSplitBrainIsNoOverwrite(t *testing.T) {
	for name, seqno := range map[string]int64{"the SST was before the split": 5, "it was on the node's own side": 13} {
		nodes := overwrittenBySST(t)
		nodes[1].Transfers[0].Seqno = seqno
		assert.Len(t, judged(t, analyze.Options{}, nodes...)[0].Sides, 2, name)
	}
}

func TestOverwrittenBranchThatAnotherNodeHasIsNotLost(t *testing.T) {
	keeper := node(t, "n3", 1, members("n1", "n2"), writes("common", 10), members("n2"), writes("lost", 20))
	c := judged(t, analyze.Options{Choose: "n3"}, append(overwrittenBySST(t), keeper)...)[0]
	assert.False(t, c.Verdict.Decided)
	assert.Equal(t, analyze.Warning, lists.First(c.Findings, func(f analyze.Finding) bool { return f.ID == "LWG186" }).Severity)
}

func TestOverwrittenBranchIsLostIfAnotherNodeHasOtherWriteSets(t *testing.T) {
	common := slices.Concat(members("n1", "n2"), writes("common", 10))
	for name, other := range map[string]maker{
		"some are different":   node(t, "n3", 1, common, members("n2"), writes("lost", 1), writes("other", 19)),
		"none can be compared": node(t, "n3", 20, writes("other", 13)),
	} {
		c := judged(t, analyze.Options{}, append(overwrittenBySST(t), other)...)[0]
		overwritten := lists.First(c.Findings, func(f analyze.Finding) bool { return f.ID == "LWG186" })
		assert.Contains(t, overwritten.Lead, "up to 20 transactions", name)
	}
}

func TestSideThatEndsWhereItJoinedHasAnUnknownLoss(t *testing.T) {
	nodes := overwrittenBySST(t)
	nodes[1].Transfers = nil
	nodes[1].Log.AbortedAhead = nil
	c := judged(t, analyze.Options{}, nodes...)[0]
	assert.False(t, c.Verdict.Decided, "without a log the SST is not proven")
	for _, p := range c.Plans {
		assert.Contains(t, p.Unproven, "n2", p.ID)
	}
}

func TestOnlyAScriptThatAnnouncedItSettlesAnOverwrite(t *testing.T) {
	copied := time.Date(2027, time.January, 4, 12, 0, 0, 0, time.UTC)
	before, after := copied.Add(-time.Hour), copied.Add(time.Hour)
	announced := judged(t, analyze.Options{}, overwrittenBySST(t)...)[0].Plans[0].Loses[0].Brief

	for name, test := range map[string]struct {
		record    nodestate.Record
		isSettled bool
	}{
		"a year passes":           {},
		"it was accepted":         {nodestate.Record{Begun: after, Finished: after, Loss: announced}, true},
		"it is unfinished":        {nodestate.Record{Begun: after, Loss: announced}, false},
		"it stated another loss":  {nodestate.Record{Begun: after, Finished: after, Loss: "loses 2 transactions"}, false},
		"it began before the SST": {nodestate.Record{Begun: before, Finished: after, Loss: announced}, false},
	} {
		nodes := overwrittenBySST(t)
		test.record.System, test.record.Script = "galera", "1"
		nodes[1].Node.System, nodes[1].Log.Copied = "galera", copied
		nodes[1].Node.Observed.Facts = &nodestate.Facts{Time: copied.AddDate(1, 0, 0), Records: []nodestate.Record{test.record}}
		p := judged(t, analyze.Options{}, nodes...)[0].Plans[0]

		assert.Equal(t, test.isSettled, len(p.Loses) == 0, name)
		assert.Equal(t, analyze.FateEmptied, p.FateOf("n2"), "%s: its gcache could still answer an IST", name)
	}
}
