package cowsql_test

import (
	"testing"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/analyze/cowsql"
	"github.com/lastwrite/lastwrite/analyze/internal/plan/plantest"
	"github.com/lastwrite/lastwrite/fixtures"
)

func TestEffectContract(t *testing.T) {
	fixtures.FullTier(t)
	system, none := cowsql.System{}, analyze.Options{}
	field := func(name string) plantest.Case {
		return plantest.Fixture(t, system, fixtures.Field(t, "cowsql", name), none)
	}
	three := plantest.Fixture(t, system, fixtures.Open(t, "cowsql", "clean-stop"), none)
	plantest.AssertContract(t, plantest.Family{System: system, AddCheck: cowsql.AddCheck, Equals: three, Cases: map[string]plantest.Case{
		"repair-in-place":  three,
		"rejoin":           plantest.Fixture(t, system, fixtures.Open(t, "cowsql", "clean-stop"), analyze.Options{Running: []string{"n1", "n2"}}),
		"serving-side":     {Nodes: twoLeaders(t)},
		"new-membership":   field("old-segment-left-over"),
		"take-back":        field("gone-on-after-automatic-recovery"),
		"keep-segment":     field("same-range-twice"),
		"own-identities":   field("one-backend-copied-to-all"),
		"restore-database": plantest.Read(t, system, analyzetest.Nodes{"server1": withoutEnd(t)}, analyze.Options{Server: "dqlite-1.18.4"}),
	}})
}
