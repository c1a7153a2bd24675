package wesql_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
)

// TestForcedNodeNeverStartsBesideOthers: a node that was forced to be the only member
// leads alone at its next start, even if its log agrees with the others.
func TestForcedNodeNeverStartsBesideOthers(t *testing.T) {
	for last, kept := range map[uint64][]string{20: {"n1", "n3"}, 25: {"n2"}} {
		nodes := analyzetest.Nodes{
			"n1": tables(build(1, filled(1, 20)), row{term: 2, applied: 20, workers: 4, members: list3 + "@1"}),
			"n2": tables(build(2, filled(2, last)), row{term: 2, applied: 20, workers: 4, members: "0;10.0.0.2:13306@2"}),
			"n3": tables(build(3, filled(3, 20)), row{term: 2, applied: 20, workers: 4, members: list3 + "@3"}),
		}
		c := run(t, nodes, analyze.Options{})[0]
		require.NotEmpty(t, c.Plans)
		assert.Equal(t, kept, c.Plans[0].Proof.Kept, "n2 ends at entry %d", last)
		assert.Empty(t, c.Plans[0].Loses)
	}
}
