package manticore_test

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze/analyzetest"
)

func TestATableThatAStoppedNodeDroppedStillCounts(t *testing.T) {
	in := realTables(t, "base-runs-without-a-table")
	replaced(t, in["node2"], data+"/manticore.json", `["writes","items","orders"]`, `["writes","orders"]`)
	c := one(t, in)
	assert.Equal(t, "node2", c.Plans[0].Base)
	assert.True(t, hasFinding(c, "LWM031"))
	after := one(t, analyzetest.CarryOut(t, c.Plans[0], analyzetest.Memory(in)))
	assert.False(t, hasFinding(after, "LWM031"), "the table is in the cluster again")

	replaced(t, in["node2"], data+"/manticore.json", `"cluster_epoch":3`, `"cluster_epoch":4`)
	for _, f := range one(t, in).Findings {
		assert.False(t, f.ID == "LWM017" && f.Node == "node2", "an ALTER CLUSTER DROP took it out")
	}
}
