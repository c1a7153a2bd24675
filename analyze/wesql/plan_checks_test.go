package wesql_test

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
)

func TestReplacingAMemberNamesTheStopOfItsSource(t *testing.T) {
	const lost = "127.0.0.1:23102"
	nodes, _ := analyzetest.Case(t, "wesql", "missing-middle-log-file")
	delete(nodes, "node2")
	p := run(t, nodes, analyze.Options{Lost: []string{lost}, Running: []string{"node1", "node3"}})[0].Plans[0]
	assert.Contains(t, p.Title, lost)
	assert.Contains(t, p.Title, "stops node1, and the cluster")
	var changed []string
	for _, c := range p.Commands {
		if c.Work != nil && c.Server() >= analyze.Stops {
			changed = append(changed, c.Node)
		}
	}
	assert.Equal(t, []string{"node1", "node1", lost}, changed)
}

// TestProgramWaitsForTheLeader: a script can tell when a node serves, however long it
// takes to apply its log.
func TestProgramWaitsForTheLeader(t *testing.T) {
	nodes, _ := analyzetest.Case(t, "wesql", "single-node-default-config-kill9")
	commands := run(t, nodes, analyze.Options{})[0].Plans[0].Commands
	i := slices.IndexFunc(commands, func(c analyze.Command) bool { return c.Check })
	require.GreaterOrEqual(t, i, 0)
	assert.Contains(t, commands[i].Spec.Code.Until(), "SERVER_READY_FOR_RW")
	assert.Contains(t, commands[i].Spec.Code.Until(), `" = Yes ]`)
	assert.True(t, commands[i].Spec.Traits.Has(step.IsSlow))
}
