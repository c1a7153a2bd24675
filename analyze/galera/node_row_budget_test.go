package galera

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestBudgetPrefersSmallAndRecentTables(t *testing.T) {
	sizes := map[string]int64{"tiny": 1 << 20, "idle": 100 << 20, "busy": 200 << 20, "whole budget": 256 << 20, "huge": 1 << 40}

	assert.Equal(t, map[string]bool{"tiny": false, "idle": true, "busy": false, "whole budget": true, "huge": true},
		spendBudget(sizes, map[string]uint64{"idle": 1, "busy": 7, "whole budget": 8, "huge": 9}))
	assert.Equal(t, map[string]bool{"tiny": false, "idle": false, "busy": true, "whole budget": true, "huge": true}, spendBudget(sizes, nil))
}

func TestAllNodesReadTheSameTables(t *testing.T) {
	nodes := stoppedInTurn(t)
	nodes[0].with(withFile("t/grown.ibd", 1<<20))
	nodes[1].with(withFile("t/grown.ibd", 1<<30)).with(withFile("t/parts#P#a.ibd", 200<<20)).with(withFile("t/parts#P#b.ibd", 200<<20))

	selection := selectRows([]*model{nodes[0].model, nodes[1].model})
	assert.True(t, selection.has("t/a.ibd"))
	assert.False(t, selection.has("t/grown.ibd"))
	assert.False(t, selection.has("t/parts.ibd"))
}
