package cowsql

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
)

// plansForTwice offers two plans for a member with two segments for the same indexes:
// one keeps the entries of the first, the other those of the second. The plan that
// keeps more comes first.
func (g *group) plansForTwice(w *member) []analyze.Plan {
	two, _ := w.Log.twice()
	swappedGroup, swapped := g.withOther(w, two) // as if the loader had taken the second one
	swapped.Best, _ = swappedGroup.mend(swapped)

	out := append(g.planToKeep(w, two.Kept), swappedGroup.planToKeep(swapped, two.Left)...)
	if len(out) == 2 && swapped.keepsMore(w) > 0 {
		slices.Reverse(out)
	}
	return out
}

// planToKeep is the plan that continues from w with the entries of a segment, if that
// gives a directory that starts.
func (g *group) planToKeep(w *member, segment string) []analyze.Plan {
	if w.Best == nil {
		return nil
	}
	p, ok := g.planMend(w)
	if !ok {
		return nil
	}
	p.ID, p.Title = "keep-"+segment, "Keep the file named "+segment+" on "+nodeLabel(w.name())
	return []analyze.Plan{p}
}
