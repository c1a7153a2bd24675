package conclude

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/pipeline"
	"github.com/lastwrite/lastwrite/internal/input/bundle"
	"github.com/lastwrite/lastwrite/internal/input/pathlist"
	"github.com/lastwrite/lastwrite/report"
)

// bundled returns an input that is a bundle of its own.
func bundled(redaction string) *pathlist.Input {
	b := &bundle.Bundle{Manifest: bundle.Manifest{Redaction: redaction}}
	return &pathlist.Input{Stored: &pathlist.StoredInput{From: &pathlist.Bundle{Bundle: b}}}
}

func TestStepsThatNeedTheFilesOfABundle(t *testing.T) {
	reading := []analyze.Step{{Parts: []analyze.Part{{Node: "a", File: "metadata1"}}}}
	generating := []analyze.Step{{Parts: []analyze.Part{{}}}}
	lacksData := func(in *pathlist.Input, steps []analyze.Step) bool {
		a := &Analysis{Inputs: []*pathlist.Input{in}, Result: &pipeline.Result{}}
		return a.BundleWithoutData(steps) != nil
	}

	assert.False(t, lacksData(&pathlist.Input{}, reading))
	assert.True(t, lacksData(bundled(""), reading))
	assert.False(t, lacksData(bundled(""), generating))
	assert.True(t, lacksData(bundled(string(report.RedactStrict)), generating), "they would write pseudonyms")
}

func TestAStoredPlanIDMayNameAnEqualNode(t *testing.T) {
	at := func(name string, index uint64) *analyze.Node {
		return &analyze.Node{Name: name, Position: analyze.Position{Index: index}}
	}
	clusters := []analyze.Cluster{{
		Nodes:     []*analyze.Node{at("base", 9), at("equal", 9), at("behind", 8), at("other-side", 9)},
		Histories: []analyze.History{{Nodes: []string{"base", "equal", "behind"}}, {Nodes: []string{"other-side"}}},
		Plans:     []analyze.Plan{{ID: "continue-from-base", Base: "base"}},
	}}

	assert.Equal(t, "equal", BaseOfUnofferedPlan(clusters, "continue-from-equal"))
	for _, id := range []string{"continue-from-base", "continue-from-behind", "continue-from-other-side", "restore-from-equal"} {
		assert.Empty(t, BaseOfUnofferedPlan(clusters, id), id)
	}
}

func TestChoosingANodePrefersThePlanThatContinues(t *testing.T) {
	plans := []analyze.Plan{{ID: "rebuild-a", Base: "a"}, {ID: "rebuild-b", Base: "b"}, {ID: "continue-from-a", Base: "a"}}
	assert.Equal(t, 2, PlanFrom(plans, "a"))
	assert.Equal(t, 1, PlanFrom(plans, "b"))
	assert.Equal(t, -1, PlanFrom(plans, "c"))
}
