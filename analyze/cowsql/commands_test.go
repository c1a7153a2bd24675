package cowsql_test

import (
	"maps"
	"slices"
	"testing"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/analyze/systems"
	"github.com/lastwrite/lastwrite/fixtures"
)

// TestCommandsOfHostileNames gives the nodes of all cases names that a shell
// would take for commands.
func TestCommandsOfHostileNames(t *testing.T) {
	for _, name := range fixtures.Sample(fixtures.Cases("cowsql"), 9) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			nodes, _ := analyzetest.Case(t, "cowsql", name)
			nodes = nodes.Rename()
			first := slices.Min(slices.Collect(maps.Keys(nodes)))
			analyzetest.AssertCommands(t, nodes.Run(t, systems.All(), analyze.Options{Choose: first}))
		})
	}
}
