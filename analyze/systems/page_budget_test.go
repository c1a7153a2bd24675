package systems_test

import (
	"maps"
	"slices"
	"testing"
	"testing/fstest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/pipeline"
	"github.com/lastwrite/lastwrite/analyze/systems"
	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
)

// A hostDirectory is an input on the machine of its server.
type hostDirectory struct {
	analyzetest.Source
	isIdle func() bool
}

func (d hostDirectory) IsIdle(string) bool { return d.isIdle() }

func always() bool { return true }

func runOnHosts(t *testing.T, nodes analyzetest.Nodes, o analyze.Options, isIdle func() bool) []analyze.Cluster {
	var sources []analyze.Source
	for _, name := range slices.Sorted(maps.Keys(nodes)) {
		sources = append(sources, hostDirectory{analyzetest.Source{Node: name, Dir: nodes[name]}, isIdle})
	}

	result, err := pipeline.Run(t.Context(), sources, systems.All(), o)
	require.NoError(t, err)
	return result.Clusters
}

// damagedTables returns the findings of a check of pages, each as its node and its ID.
func damagedTables(clusters []analyze.Cluster) (found []string) {
	for _, c := range clusters {
		for _, f := range c.Findings {
			if slices.Contains([]string{"LWG049", "LWG051", "LWG052", "LWG180"}, f.ID) {
				found = append(found, f.Node+" "+f.ID)
			}
		}
	}
	return found
}

func TestTheCheckOnAHostAccusesNoMoreThanADeepRun(t *testing.T) {
	t.Parallel()
	for _, name := range fixtures.Sample(fixtures.Cases("galera"), 3) {
		nodes, _ := analyzetest.Case(t, "galera", name)

		found := damagedTables(runOnHosts(t, nodes, analyze.Options{PageBudget: pipeline.NewPageBudget(time.Hour)}, always))
		if len(found) > 0 {
			assert.Subset(t, damagedTables(runOnHosts(t, nodes, analyze.Options{Deep: true}, always)), found, name)
		}
	}
}

func TestTheCheckOnAHostNeedsTimeAndAnIdleDirectory(t *testing.T) {
	t.Parallel()
	nodes, _ := analyzetest.Case(t, "galera", "all-killed-under-load")
	name := slices.Min(slices.Collect(maps.Keys(nodes)))
	dir := nodes.Load(t)[name]
	alone := analyzetest.Memory(map[string]fstest.MapFS{name: dir})

	run := func(budget time.Duration, isIdle func() bool) (found []string, isUnchecked bool) {
		clusters := runOnHosts(t, alone, analyze.Options{PageBudget: pipeline.NewPageBudget(budget), Choose: name}, isIdle)
		return damagedTables(clusters), !clusters[0].Nodes[0].Model.(*state.Model).HasCheckedTables()
	}

	const table = "mysql/innodb_table_stats.ibd"
	damaged := slices.Clone(dir[table].Data)
	space, _ := innodb.ReadSpace(damaged)
	damaged[2*space.Physical+200] ^= 1

	dir["old/"+table] = &fstest.MapFile{Data: damaged}
	found, isUnchecked := run(time.Hour, always)
	assert.Empty(t, found, "no server reads a copy inside its directory")
	assert.False(t, isUnchecked)

	dir[table] = &fstest.MapFile{Data: damaged}
	found, _ = run(time.Hour, always)
	assert.Equal(t, []string{name + " LWG049"}, found)

	looks := 0
	startsMeanwhile := func() bool { looks++; return looks == 1 }
	for situation, tt := range map[string]struct {
		budget time.Duration
		isIdle func() bool
	}{
		"no time":                   {0, always},
		"a server runs":             {time.Hour, func() bool { return false }},
		"a server starts meanwhile": {time.Hour, startsMeanwhile},
	} {
		found, isUnchecked = run(tt.budget, tt.isIdle)
		assert.Empty(t, found, situation)
		assert.True(t, isUnchecked, situation)
	}
}
