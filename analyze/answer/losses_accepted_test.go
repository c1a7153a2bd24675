package answer

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/kit/prose"
)

func lossOfRange(node string, from, to uint64) analyze.Losses {
	amount := prose.Count(to-from+1, "transaction")
	key := analyze.LossKey{Cause: nodestate.LostData, Node: node, From: from, To: to}
	return analyze.Losses{Kind: analyze.LosesData, Amount: amount, Text: "loses " + amount, Entries: to - from + 1, Keys: []analyze.LossKey{key}}
}

func TestAnAcceptedLossIsComparedByItsKeys(t *testing.T) {
	accepted := lossOfRange("n2", 11, 15)
	runs := []nodestate.Record{{Loss: "in other words", LossKind: "data", LossAmount: "other words", LossKeys: accepted.Keys}}
	assert.Equal(t, accepted, withAcceptedLosses(runs, accepted))

	for _, other := range []analyze.Losses{lossOfRange("n3", 11, 15), lossOfRange("n2", 21, 25)} {
		both := withAcceptedLosses(runs, other)
		assert.Equal(t, "the recovery gave up other words; this plan loses 5 transactions", both.Text)
		assert.Equal(t, both, withAcceptedLosses(runs, both))
	}
}

func TestALossWithoutARangeIsTheSameOnlyUntilItsScriptHasFinished(t *testing.T) {
	table := analyze.Losses{Kind: analyze.LosesData, Amount: "a table", Text: "loses a table", Keys: []analyze.LossKey{{Cause: nodestate.LostData, Node: "n1"}}}
	runs := []nodestate.Record{{Loss: table.Text, LossKind: "data", LossAmount: table.Amount, LossKeys: table.Keys}}
	assert.Equal(t, table, withAcceptedLosses(runs, table))

	runs[0].Finished = time.Unix(1, 0)
	assert.Equal(t, "the recovery gave up a table; this plan loses a table", withAcceptedLosses(runs, table).Text)
}

func TestAnEarlyRecordIsComparedByItsCount(t *testing.T) {
	runs := []nodestate.Record{{Loss: "loses 1,005 write sets that only n2 has"}}
	assert.Equal(t, lossOfRange("n2", 1, 1005), withAcceptedLosses(runs, lossOfRange("n2", 1, 1005)))
	assert.Equal(t, "the recovery gave up 1,005 write sets that only n2 has; this plan loses 15 transactions", withAcceptedLosses(runs, lossOfRange("n2", 1, 15)).Text)
}

func TestAResumedRecoveryStatesItsLossOnce(t *testing.T) {
	keys := []analyze.LossKey{{Cause: nodestate.LostData, Node: "n2", Number: 2}}
	first := nodestate.Record{Loss: "loses a table", LossKind: "data", LossAmount: "a table", LossKeys: keys}
	second := first
	second.Finished = time.Unix(1, 0)

	assert.Equal(t, "the recovery gave up a table", AcceptedLosses([]nodestate.Record{first, second}))
	assert.Equal(t, "the recovery gave up a table; the recovery gave up a table", AcceptedLosses([]nodestate.Record{second, second}), "two recoveries")

	doubt := func(node string) nodestate.Record {
		return nodestate.Record{Loss: "it is unknown", LossKeys: []analyze.LossKey{{Cause: nodestate.LossDoubt, Node: node, Number: 1}}}
	}
	assert.Equal(t, "the recovery accepted that it is unknown", AcceptedLosses([]nodestate.Record{doubt("n1"), doubt("n2")}))
}

func TestEqualRowsEndTheDoubtOfAPlanButNotItsCondition(t *testing.T) {
	p := &analyze.Plan{ID: "new-uuid-from-n1", Basis: analyze.Basis{
		analyze.FilesComplete.Of("n1").Unknown("the nodes were not compared"),
		analyze.CommitsDurable.Of("").Unsynced("the last commits reached a disk", "The last second may be gone"),
	}}
	p.SumUpBasis()
	c := &analyze.Cluster{}

	run := nodestate.Record{Plan: p.ID, EqualRows: LossesAfterEqualRows(c, p)}
	outcome := Outcome{Planned: LossesOf(c, p), Plans: []string{p.ID}, Runs: []nodestate.Record{run}, WasCompared: true}
	assert.Regexp(t, "^before the stop, all nodes had equal rows.*The last second may be gone$", outcome.Losses().Text)
	assert.NotContains(t, outcome.Losses().Text, "not compared")

	outcome.Plans = []string{"continue-from-n1"}
	assert.Contains(t, outcome.Losses().Text, "not compared", "the script is of another analysis")
}
