package wesql_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/plan/plantest"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/wesql"
)

func TestAServingNodeDoesNotProveThatCommitsWereDurable(t *testing.T) {
	for option, isAtRisk := range map[string]bool{"sync_binlog=0": true, "sync_binlog=1": false} {
		nodes := plantest.Read(t, wesql.System{}, three(build(2, filled(2, 20), option)), analyze.Options{}).Nodes
		for _, n := range nodes {
			n.Running = true
			n.Observed = analyze.Observation{Running: true, Opened: true, Last: &analyze.LastRun{State: analyze.StateServing}}
		}
		clusters, err := wesql.System{}.Judge(t.Context(), nodes, analyze.Options{})
		require.NoError(t, err)
		durable := lists.First(clusters[0].Plans[0].Basis, func(p analyze.Premise) bool { return p.ID == analyze.CommitsDurable })
		assert.Equal(t, analyze.Assumed, durable.Support, option)
		assert.Equal(t, isAtRisk, durable.Risk != "", option)
	}
}
