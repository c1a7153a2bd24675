package wesql_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/plan/plantest"
	"github.com/lastwrite/lastwrite/analyze/wesql"
)

func TestStartingMemberIsLeftAloneBesideAMajority(t *testing.T) {
	for _, hasMajority := range []bool{true, false} {
		nodes := plantest.Read(t, wesql.System{}, three(build(2, filled(2, 20))), analyze.Options{}).Nodes
		nodes[0].Observed = analyze.Observation{Running: true, Opened: true}
		nodes[1].Observed = analyze.Observation{Running: hasMajority, Opened: hasMajority}
		nodes[2].Observed = analyze.Observation{Running: true}
		clusters, err := wesql.System{}.Judge(t.Context(), nodes, analyze.Options{})
		require.NoError(t, err)
		p := clusters[0].Plans[0]
		assert.Equal(t, hasMajority, p.Kind == analyze.Wait)
		assert.Equal(t, hasMajority, len(p.Commands) == 0)
	}
}
