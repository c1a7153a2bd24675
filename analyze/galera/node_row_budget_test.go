package galera

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze/galera/state"
)

func TestBudgetPrefersSmallAndRecentTables(t *testing.T) {
	sizes := map[string]int64{"tiny": 1 << 20, "idle": 100 << 20, "busy": 200 << 20, "whole budget": 256 << 20, "huge": 1 << 40}

	assert.Equal(t, map[string]bool{"tiny": false, "idle": true, "busy": false, "whole budget": true, "huge": true},
		state.SpendBudget(sizes, map[string]uint64{"idle": 1, "busy": 7, "whole budget": 8, "huge": 9}))
	assert.Equal(t, map[string]bool{"tiny": false, "idle": false, "busy": true, "whole budget": true, "huge": true}, state.SpendBudget(sizes, nil))
}

func TestAllNodesReadTheSameTables(t *testing.T) {
	nodes := stoppedInTurn(t)
	nodes[0].with(withFile("t/grown.ibd", 1<<20))
	nodes[1].with(withFile("t/grown.ibd", 1<<30)).with(withFile("t/parts#P#a.ibd", 200<<20)).with(withFile("t/parts#P#b.ibd", 200<<20))

	selection := state.SelectRows([]*state.Model{nodes[0].Model, nodes[1].Model})
	assert.True(t, selection.Has("t/a.ibd"))
	assert.False(t, selection.Has("t/grown.ibd"))
	assert.False(t, selection.Has("t/parts.ibd"))
}
