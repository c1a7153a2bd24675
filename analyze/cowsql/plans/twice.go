package plans

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze/cowsql/state"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/cowsql"
)

// draftSegmentChoices offers two plans for a member with two segments for the same indexes:
// one keeps the entries of the first, the other those of the second. The plan that
// keeps more comes first.
func draftSegmentChoices(g *state.Group, w *state.Member) []plan.Draft {
	two, _ := w.Log.Twice()
	swappedGroup, swapped := g.WithOther(w, two) // as if the loader had taken the second one
	swapped.Best, _ = swappedGroup.Mend(swapped)

	out := append(draftKeepSegment(g, w, two.Kept), draftKeepSegment(swappedGroup, swapped, two.Left)...)
	if len(out) == 2 && swapped.KeepsMore(w) > 0 {
		slices.Reverse(out)
	}
	return out
}

// draftKeepSegment is the plan that continues from w with the entries of a segment, if that
// gives a directory that starts.
func draftKeepSegment(g *state.Group, w *state.Member, segment string) []plan.Draft {
	if w.Best == nil {
		return nil
	}
	p, ok := draftRepairInPlace(g, w)
	if !ok {
		return nil
	}
	p.ID, p.Title = "keep-"+segment, plan.Title{Before: []string{"keep the file named " + segment + " on " + plan.NodeLabel(w.Name())}}
	p.Title.Keeps = describeSegment(w, segment)
	p.Strategy = "keep-segment"
	return []plan.Draft{p}
}

// describeSegment says what tells a segment from another one with the same indexes: its content, and the age of its name.
func describeSegment(w *state.Member, segment string) string {
	name := cowsql.ParseName(segment)
	age := prose.Either(name.Short, "Its short name is that of an old library.", "Its name is that of a current library.")
	return prose.If(!w.Kept, "%s. ", prose.Sentence(content(w, state.Span{First: name.First, Last: name.Last}))) + age
}
