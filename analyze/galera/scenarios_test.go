package galera_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/analyze/systems"
)

// TestScenarios has TASSTA's scenarios, on the directories of real servers. T.Lion is node1, and T.Brother is node2.
func TestScenarios(t *testing.T) {
	for _, c := range []struct{ name, fixture, running, plan string }{
		{"T.Lion disappears", "tassta-a-lion-disappears", "node2", "join-node2"},
		{"T.Brother and Arbitrator disappear", "tassta-b-brother-and-arbitrator-disappear", "", "continue-from-node1"},
		{"All nodes went down without proper shutdown", "tassta-c-all-down-unclean", "", "restore-primary-component"},
		{"T.Lion is gracefully stopped", "tassta-d-lion-stopped-then-power-loss", "node2", "join-node2"},
		{"T.Brother and Arbitrator are gracefully stopped", "tassta-e-brother-and-arbitrator-stopped", "node1", "join-node1"},
		{"All nodes are gracefully stopped", "tassta-f-all-stopped", "", "continue-from-node2"},
	} {
		t.Run(c.name, func(t *testing.T) {
			nodes, _ := analyzetest.Case(t, "galera", c.fixture)
			plans := nodes.Run(t, systems.All(), analyze.Options{Running: strings.Fields(c.running)})[0].Plans
			require.NotEmpty(t, plans)
			assert.Equal(t, c.plan, plans[0].ID)
			assert.Empty(t, plans[0].Loses)
			if c.running != "" {
				disturbs := func(x analyze.Command) bool { return x.On(c.running) && x.Server() != analyze.Untouched }
				assert.False(t, slices.ContainsFunc(plans[0].Commands, disturbs))
			}
		})
	}
}
