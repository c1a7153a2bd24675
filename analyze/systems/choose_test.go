package systems_test

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/analyze/systems"
	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// TestEveryNodeThatStartsCanBeChosen: the operator may know what no file shows.
func TestEveryNodeThatStartsCanBeChosen(t *testing.T) {
	fixtures.FullTier(t)
	for _, family := range []string{"cowsql", "galera", "manticore", "manticore-tables", "wesql", "wesql-synthetic"} {
		for _, name := range fixtures.Sample(fixtures.Cases(family), 3) {
			t.Run(family+"/"+name, func(t *testing.T) {
				dirs, _ := analyzetest.Case(t, family, name)
				for _, c := range dirs.Run(t, systems.All(), analyze.Options{}) {
					for _, n := range lists.Where(c.Nodes, startsWithData) {
						isBase := func(p analyze.Plan) bool { return p.Base == n.Name }
						if slices.ContainsFunc(c.Plans, isBase) || startsCorrupt(&c, n) {
							continue
						}
						clusters := dirs.Run(t, systems.All(), analyze.Options{Choose: n.Name})
						i := slices.IndexFunc(clusters, func(again analyze.Cluster) bool { return again.ID == c.ID })
						require.GreaterOrEqual(t, i, 0)
						assert.True(t, slices.ContainsFunc(clusters[i].Plans, isBase), "--choose %s", n.Name)
					}
				}
			})
		}
	}
}

func startsWithData(n *analyze.Node) bool {
	starts := n.Start.Outcome == analyze.Clean || n.Start.Outcome == analyze.Discards
	return starts && !n.Empty && n.Member != "no" && (n.Position.Index > 0 || n.System == "manticore")
}

// startsCorrupt reports whether the server would apply its log at the wrong indexes, or skip commits in its middle.
func startsCorrupt(c *analyze.Cluster, n *analyze.Node) bool {
	return slices.ContainsFunc(c.Findings, func(f analyze.Finding) bool { return f.Node == n.Name && (f.ID == "LWC026" || f.ID == "LWW040") })
}
