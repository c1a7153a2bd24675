package answer

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
)

func TestAcceptedLossIsComparedByItsAmount(t *testing.T) {
	runs := []nodestate.Record{{Loss: "loses 5 transactions", LossKind: "data", LossAmount: "5 transactions"}}
	plan := func(amount string) analyze.Losses {
		return analyze.Losses{Kind: analyze.LosesData, Amount: amount, Text: "loses " + amount}
	}
	assert.Equal(t, plan("5 transactions"), withAcceptedLosses(runs, plan("5 transactions")))
	both := withAcceptedLosses(runs, plan("15 transactions"))
	assert.Equal(t, "the recovery gave up 5 transactions; this plan loses 15 transactions", both.Text)
	assert.Equal(t, both, withAcceptedLosses(runs, both))
}
