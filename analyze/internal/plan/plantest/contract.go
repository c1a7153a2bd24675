// Package plantest checks the contract between checks and plans: every effect has the documented
// consequence on every strategy of a family.
package plantest

import (
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/pipeline"
	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// A Case is a cluster for which a strategy drafts a plan.
type Case struct {
	Nodes   []*analyze.Node
	Options analyze.Options
}

// A Family is what the contract needs to know about the package under test.
type Family struct {
	System analyze.System
	// AddCheck appends a check to the family's node checks until the test ends.
	AddCheck func(t *testing.T, run func(node string) check.Problems)
	Cases    map[string]Case // by strategy
	Equals   Case            // has several nodes at the first rank
}

// Read returns a case with the nodes in some directories.
func Read(t *testing.T, system analyze.System, dirs analyzetest.Nodes, o analyze.Options) Case {
	t.Helper()
	sources := lists.Map(slices.Sorted(maps.Keys(dirs)), func(name string) analyze.Source { return analyzetest.Source{Node: name, Dir: dirs[name]} })
	result, err := pipeline.Run(t.Context(), sources, []analyze.System{system}, o)
	require.NoError(t, err)
	return Case{lists.Map(result.Read, func(r analyze.ReadNode) *analyze.Node { return r.Node }), o}
}

// Fixture is Read for a stored case.
func Fixture(t *testing.T, system analyze.System, c *fixtures.Case, o analyze.Options) Case {
	t.Helper()
	dirs := analyzetest.Nodes{}
	for _, n := range c.Nodes {
		dirs[n.Name] = os.DirFS(n.Path)
	}
	return Read(t, system, dirs, o)
}

// AssertContract injects each effect into each node of each case, and checks all plans. It changes
// the family's list of checks, so the test must not be parallel.
func AssertContract(t *testing.T, f Family) {
	assert.ElementsMatch(t, strategiesInSource(t), slices.Collect(maps.Keys(f.Cases)), "each strategy needs a case")
	for strategy, c := range f.Cases {
		t.Run(strategy, func(t *testing.T) {
			healthy := f.judge(t, c, check.Problem{})
			require.Contains(t, lists.Map(healthy.Plans, func(p analyze.Plan) string { return p.Proof.Strategy }), strategy)
			for _, n := range healthy.Nodes {
				for _, e := range effects() {
					t.Run(n.Name+"/"+e.name, func(t *testing.T) { f.assertEffect(t, c, n, e) })
				}
			}
		})
	}
	t.Run("Demoted", func(t *testing.T) {
		first := f.judge(t, f.Equals, check.Problem{}).Verdict.Recommended
		after := f.judge(t, f.Equals, injected(first).With(check.Demoted))
		assert.NotContains(t, []string{first, ""}, after.Verdict.Recommended)
		assert.Equal(t, after.Verdict.Recommended, after.Plans[0].Base)
	})
}

func (f Family) assertEffect(t *testing.T, c Case, n *analyze.Node, e effect) {
	start := n.Start
	defer func() { n.Start = start }()
	after := f.judge(t, c, e.declare(injected(n.Name)))
	if !slices.ContainsFunc(after.Findings, func(f analyze.Finding) bool { return f.Detail == marker }) {
		require.True(t, n.Observed.Running || n.Role == "objectstore", "the node checks did not run")
		return
	}
	for i := range after.Plans {
		if p := &after.Plans[i]; len(p.Fates) > 0 {
			t.Run(p.ID, func(t *testing.T) {
				require.Len(t, p.Fates, len(after.Nodes))
				e.assert(t, result{cluster: &after, plan: p, node: n.Name})
			})
		}
	}
}

func (f Family) judge(t *testing.T, c Case, p check.Problem) analyze.Cluster {
	f.AddCheck(t, func(node string) check.Problems {
		return lists.Where([]check.Problem{p}, func(p check.Problem) bool { return p.Node == node })
	})
	clusters, err := f.System.Judge(t.Context(), c.Nodes, c.Options)
	require.NoError(t, err)
	return clusters[0]
}

// Append adds a check to a list until the test ends.
func Append[C any](t *testing.T, checks *[]C, added C) {
	before := *checks
	*checks = append(slices.Clip(before), added)
	t.Cleanup(func() { *checks = before })
}

// strategiesInSource returns the values of Draft.Strategy in the family under test.
func strategiesInSource(t *testing.T) (names []string) {
	assignment := regexp.MustCompile(`\bStrategy(?::| =)\s+"([^"]+)"|\bStrategy\b`)
	files, err := filepath.Glob("plans/*.go")
	require.NoError(t, err)
	for _, file := range lists.Where(files, func(file string) bool { return !strings.HasSuffix(file, "_test.go") }) {
		source, err := os.ReadFile(file)
		require.NoError(t, err)
		for _, m := range assignment.FindAllStringSubmatch(string(source), -1) {
			require.NotEmpty(t, m[1], "%s: assign a literal to Strategy, in a statement of its own", file)
			names = append(names, m[1])
		}
	}
	return names
}
