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
