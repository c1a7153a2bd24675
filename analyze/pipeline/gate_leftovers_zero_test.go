package pipeline

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
)

func TestAFinishedRecoveryFromTheZeroUUIDLeavesNoDoubt(t *testing.T) {
	const zero, byPlan, byServer = "00000000-0000-0000-0000-000000000000", "af581cd4-4f7b-8780-84f9-38f8d500dbe9", "3598ed4b-0691-11f2-b08e-7e16cb75915a"
	at := func(history string) analyze.Position {
		return analyze.Position{History: history, Index: 9, Bound: analyze.Exact}
	}

	for name, c := range map[string]struct {
		leftover, node, base string
		doubts               int
	}{
		"the node has joined":     {zero, byPlan, byPlan, 0},
		"it has not":              {zero, zero, byPlan, 1},
		"no plan named the UUID":  {zero, byServer, byServer, 1},
		"the leftover had a UUID": {byServer, byPlan, byPlan, 1},
	} {
		n := &analyze.Node{Position: at(c.node), Observed: analyze.Observation{Leftovers: &analyze.Leftovers{Others: []analyze.Leftover{{Position: at(c.leftover)}}}}}
		assert.Len(t, leftoverPremises(n, &analyze.Node{Position: at(c.base)}), c.doubts, name)
	}
}
