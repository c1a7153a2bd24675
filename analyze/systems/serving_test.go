package systems_test

import (
	"maps"
	"slices"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/analyze/answer"
	"github.com/lastwrite/lastwrite/analyze/systems"
)

func TestServingRaftClusterStartsOnlyItsStoppedMember(t *testing.T) {
	nodes, _ := analyzetest.Case(t, "cowsql", "incus-layout")
	names := slices.Sorted(maps.Keys(nodes))
	for i, down := range names {
		c := nodes.Run(t, systems.All(), analyze.Options{Running: slices.Delete(slices.Clone(names), i, i+1)})[0]
		require.Len(t, c.Plans, 1)
		require.NotEmpty(t, c.Plans[0].Commands)
		for _, command := range c.Plans[0].Commands {
			assert.Equal(t, down, command.Node)
		}
	}
	minority := nodes.Run(t, systems.All(), analyze.Options{Running: names[:1]})[0]
	assert.NotEqual(t, "rejoin", minority.Plans[0].ID)
}

func TestReplacedHistoryIsALoss(t *testing.T) {
	const at, other = "2030-03-01  4:00:00 0 [Note] WSREP: ", "5ee99582-bb8d-11e2-b8e3-23de375c1d30"
	nodes, _ := analyzetest.Case(t, "galera", "all-killed-under-load")
	all, original := analyze.Options{Running: slices.Sorted(maps.Keys(nodes))}, maps.Clone(nodes)
	history := nodes.Run(t, systems.All(), all)[0].Nodes[0].Position.History
	for local, isHealthy := range map[string]bool{history + ":5": true, other + ":0": true, other + ":2": false, other + ":7000": false} {
		log := at + "State transfer required:\n\tGroup state: " + history + ":9\n\tLocal state: " + local + "\n" + at + "Synchronized with group\n"
		for name, dir := range original {
			nodes[name] = withFile{dir, fstest.MapFS{"error.log": {Data: []byte(log)}}}
		}
		a := answer.Answer(&nodes.Run(t, systems.All(), all)[0], nil, "", false)
		assert.Equal(t, isHealthy, a.Now[len(a.Now)-1].Check, "only the query is left to do: %s", a.Headline)
		assert.Equal(t, isHealthy, a.Loses.Known, local)
		assert.NotContains(t, a.Loses.Text, "nothing is lost", local)
	}
}

func TestRunningWeSQLMajorityIsNotStarted(t *testing.T) {
	nodes, _ := analyzetest.Case(t, "wesql", "missing-middle-log-file")
	var intact []string
	for _, n := range nodes.Run(t, systems.All(), analyze.Options{})[0].Nodes {
		if n.Start.Outcome == analyze.Clean {
			intact = append(intact, n.Name)
		}
	}
	commands := nodes.Run(t, systems.All(), analyze.Options{Running: intact})[0].Plans[0].Commands
	require.NotEmpty(t, commands)
	for _, c := range commands {
		assert.False(t, c.Work != nil && c.Server() != analyze.Untouched && slices.ContainsFunc(intact, c.On), c.Run)
	}
}
