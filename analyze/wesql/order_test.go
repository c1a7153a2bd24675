package wesql_test

import (
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/fixtures"
)

// TestOrderOfStarts: a report warns of a majority that would elect a leader
// without what another node holds, and does not where nothing would be lost.
func TestOrderOfStarts(t *testing.T) {
	whole := func(n int, to uint64) fstest.MapFS { return build(n, filled(n, to)) }
	for name, tt := range map[string]struct {
		nodes analyzetest.Nodes
		title string
		never string // "" without a warning
	}{
		"one has the end": {
			analyzetest.Nodes{"n1": whole(1, 20), "n2": whole(2, 22), "n3": whole(3, 20)},
			"Start n2 and n1 first, then n3", "n1, n3: unless you also start n2: you would lose 2 entries that only n2 has",
		},
		"one can send all that another lacks": {
			analyzetest.Nodes{"n1": whole(1, 20), "n2": purged(2, 15, 20), "n3": whole(3, 4)},
			"Start n1 and n3 first, then n2", "n3, n2: unless you also start n1: n2 would become the leader, and n3 could not catch up from it",
		},
		"all are equal":     {analyzetest.Nodes{"n1": whole(1, 20), "n2": whole(2, 20), "n3": whole(3, 20)}, "Start n1, n2 and n3", ""},
		"a majority is new": {analyzetest.Nodes{"n1": whole(1, 20), "n2": whole(2, 20), "n3": whole(3, 4)}, "Start n1, n2 and n3", ""},
	} {
		t.Run(name, func(t *testing.T) {
			p := run(t, tt.nodes, analyze.Options{})[0].Plans[0]
			assert.Equal(t, tt.title, p.Title)
			assert.Empty(t, p.Loses)
			var never []string
			for _, c := range p.Never {
				never = append(never, c.Node+": "+c.Why)
			}
			assert.Equal(t, tt.never, strings.Join(never, "; "))
		})
	}
}

// TestForcedNodeAlone: who was forced to lead alone does not know what the others
// went on with.
func TestForcedNodeAlone(t *testing.T) {
	nodes, _ := analyzetest.Case(t, "wesql", "split-brain-forced-single")
	c := run(t, analyzetest.Nodes{"node2": nodes["node2"]}, analyze.Options{})[0]
	assert.Equal(t, "node2 was forced to lead alone, and the other members were not provided", c.Plans[0].Unproven)
}

// TestOldDirectoriesNeverComeBack: wherever a plan of any case makes a node lead
// alone, the hosts of all other members are stopped first, and their old
// directories are moved away: two of them would elect a leader of their own.
func TestOldDirectoriesNeverComeBack(t *testing.T) {
	fixtures.FullTier(t)
	seen := 0
	for _, family := range []string{"wesql", "wesql-synthetic"} {
		for _, name := range fixtures.Cases(family) {
			nodes, _ := analyzetest.Case(t, family, name)
			var members []string
			for _, c := range run(t, nodes, analyze.Options{}) {
				for _, n := range c.Nodes {
					if n.Identity.Address != "" {
						members = append(members, n.Identity.Address)
					}
				}
				seen += assertShutOut(t, name, c, nil)
			}
			for node, dir := range nodes { // what is left of the cluster
				for _, c := range run(t, analyzetest.Nodes{node: dir}, analyze.Options{Lost: members}) {
					seen += assertShutOut(t, name+" "+node, c, members)
				}
			}
		}
	}
	assert.Greater(t, seen, 6)
}

// assertShutOut returns how many plans of a cluster make a node lead alone.
func assertShutOut(t *testing.T, name string, c analyze.Cluster, lost []string) (seen int) {
	t.Helper()
	for _, p := range c.Plans {
		alone := slices.IndexFunc(p.Commands, func(x analyze.Command) bool {
			return strings.Contains(x.Run, "force-single-mode") || strings.Contains(x.Why, "already the only member")
		})
		if alone < 0 {
			continue
		}
		seen++
		leads := p.Commands[alone].Node
		others := slices.Clone(lost)
		for _, n := range c.Nodes {
			if n.Role != "objectstore" && n.Name != leads {
				others = append(others, n.Name)
			}
			others = slices.DeleteFunc(others, func(a string) bool { return a == n.Identity.Address })
		}
		for _, other := range others {
			if other == leads {
				continue
			}
			for _, step := range []string{"mask --now|--replicas=0", ".before-recovery"} {
				assert.True(t, slices.ContainsFunc(p.Commands[:alone], func(x analyze.Command) bool {
					return slices.Contains(strings.Split(x.Node, ", "), other) && slices.ContainsFunc(strings.Split(step, "|"), func(s string) bool { return strings.Contains(x.Run, s) })
				}), "%s, %s: nothing shuts out %s (%s)", name, p.Title, other, step)
			}
		}
	}
	return seen
}

// TestMovedTablespace: a file that somebody renamed is put back before anything
// is decided.
func TestMovedTablespace(t *testing.T) {
	nodes, _ := analyzetest.Case(t, "wesql", "kill9-all-under-load")
	dirs := nodes.Load(t)
	dirs["node1"]["ibdata1.old"] = dirs["node1"]["ibdata1"]
	delete(dirs["node1"], "ibdata1")
	c := run(t, analyzetest.Memory(dirs), analyze.Options{})[0]
	assert.Len(t, c.Plans, 1)
	assert.Equal(t, analyze.Wait, c.Plans[0].Kind)
	assert.Contains(t, c.Plans[0].Commands[0].Run, "mv -nT /var/lib/wesql/ibdata1.old /var/lib/wesql/ibdata1 && ")
}
