package galera

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/audit"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/galera"
	"github.com/lastwrite/lastwrite/parse/logs/serverlog"
)

// beforeVote returns a node that has left the cluster at seqno 11 without a valid state, and one that went on and has skipped some seqnos.
func beforeVote(t *testing.T, skipped ...int) (left, kept maker) {
	common := slices.Concat(members("n1", "n2"), writes("common", 10))
	left = node(t, "n1", 1, common).state(galera.UUID{}.String(), -1, false).with(nodeNamed("n1"))
	for _, seqno := range skipped {
		common[seqno-1].isSkipped = true
	}
	return left, node(t, "n2", 1, common, members("n2"), writes("later", 2)).with(nodeNamed("n2"))
}

func loggingRollbacks(kind serverlog.Kind, seqnos ...int64) func(*state.Model) {
	return func(m *state.Model) {
		for _, seqno := range seqnos {
			line := ondisk.LogLine{Span: parse.Span{File: "error.log", Length: 1, Field: string(kind)}, UUID: m.Engine.UUID, Seqno: seqno}
			m.Log.Rollbacks = append(m.Log.Rollbacks, line)
		}
	}
}

func failedOn(seqno uint64) func(*state.Model) {
	return func(m *state.Model) { m.Failed = []ondisk.FailedWriteSet{{File: "GRA_2_v2.log", Seqno: seqno}} }
}

func rolledBackByVote(t *testing.T) []maker {
	left, kept := beforeVote(t, 8, 11)
	return []maker{left, kept}
}

func TestLossOfAVote(t *testing.T) {
	unchanged := func(*state.Model) {}
	withoutCache := func(change func(*state.Model)) func(*state.Model) {
		return func(m *state.Model) { change(m); m.Cache = nil }
	}
	for name, c := range map[string]struct {
		left, kept func(*state.Model)
		lost       uint64
	}{
		"its own vote":                         {loggingRollbacks(serverlog.Inconsistent, 11), withoutCache(unchanged), 1},
		"two votes in the log of a peer":       {unchanged, withoutCache(loggingRollbacks(serverlog.VoteTally, 8, 11)), 2},
		"a GRA file of a peer":                 {unchanged, withoutCache(failedOn(10)), 1},
		"it has failed too":                    {failedOn(11), withoutCache(loggingRollbacks(serverlog.VoteTally, 11)), 0},
		"it alone has failed":                  {failedOn(11), unchanged, 0},
		"a vote after it had left":             {unchanged, withoutCache(loggingRollbacks(serverlog.VoteTally, 13)), 0},
		"an old GRA file, as the gcache shows": {unchanged, failedOn(10), 0},
		"an old GRA file, beside its own":      {failedOn(11), withoutCache(failedOn(10)), 0},
		"an SST since": {func(m *state.Model) {
			m.Transfers = []ondisk.Transfer{{File: "xtrabackup_galera_info", UUID: m.Engine.UUID, Seqno: 9}}
		}, withoutCache(loggingRollbacks(serverlog.VoteTally, 8)), 0},
	} {
		left, kept := beforeVote(t)
		cluster := judged(t, analyze.Options{}, left.with(c.left), kept.with(c.kept))[0]
		require.NotEmpty(t, cluster.Plans, name)

		var lost uint64
		for _, l := range cluster.Plans[0].Loses {
			lost += l.Entries - l.Uncounted
		}
		assert.Equal(t, c.lost, lost, name)
		assert.Equal(t, c.lost > 0, slices.Contains(findingIDs(cluster, "n1"), "LWG210"), name)
		assert.Equal(t, analyze.FateEmptied, cluster.Plans[0].FateOf("n1"), name)
	}
}

func TestTwoVotesInTheGcaches(t *testing.T) {
	c := judged(t, analyze.Options{}, rolledBackByVote(t)...)[0]
	require.Len(t, c.Plans[0].Loses, 1)
	assert.Contains(t, c.Plans[0].Loses[0].Text, "2 transactions of n1 that the other nodes rolled back in a vote (seqnos 8 and 11)")
}

func TestTestimonyHasAnotherVariantAfterAVote(t *testing.T) {
	left, kept := beforeVote(t, 11)
	last := func(m maker) audit.Run {
		ledger := audit.NewLedger([]audit.Testimony{left.Testify(""), m.Testify("")})
		return ledger.Nodes[0].Log[len(ledger.Nodes[0].Log)-1]
	}
	assert.Less(t, last(kept).First, uint64(11), "a mark alone may be that of a failed certification")
	assert.Equal(t, audit.Run{First: 11, Last: 11, Writes: 1, Variant: 1, LastWrite: 11}, last(kept.with(failedOn(11))))
}

func TestWriterWithARestoredStateFileGetsNoIST(t *testing.T) {
	left, kept := beforeVote(t, 11)
	p := judged(t, analyze.Options{}, left.state(historyA, 11, false), kept.with(loggingRollbacks(serverlog.VoteTally, 11)))[0].Plans[0]
	assert.Equal(t, "n2", p.Base)
	assert.Equal(t, analyze.FateEmptied, p.FateOf("n1"))
	require.Len(t, p.Loses, 1)
	assert.EqualValues(t, 11, p.Loses[0].From)
}

func TestEqualCountsDoNotProveEqualRows(t *testing.T) {
	judge := func(change func(*state.Model)) analyze.Plan {
		left, _ := beforeVote(t)
		kept := stoppedInTurn(t)[1]
		return judged(t, comparing, left.with(rowsOf(7)).with(change), kept.with(rowsOf(8)))[0].Plans[0]
	}

	p := judge(func(*state.Model) {})
	require.Len(t, p.Loses, 1)
	assert.Contains(t, p.Loses[0].Text, "at least 1 row of t.a")
	assert.Empty(t, judge(failedOn(11)).Loses, "the write set that it has missed may explain them")
}
