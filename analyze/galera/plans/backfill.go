package plans

import (
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// backfillLosses returns the values of added columns that an SST from base replaces on m.
func backfillLosses(g *state.Group, m, base *state.Model) []analyze.Loss {
	columns := g.Relation(m, base).Backfilled
	isKnown := g.WereCompared(m, base)
	if !isKnown { // it may have the values of any node
		columns = g.Backfilled()
	}
	if len(columns) == 0 || !m.Condition.Usable() {
		return nil
	}

	return []analyze.Loss{{
		Node: m.Name(), Unextractable: true,
		Brief: fmt.Sprintf("the values of %s that differ from those of %s", state.BriefList(columns), base.Name()),
		Text:  fmt.Sprintf("its values of %s, which %sdiffer from those of %s", state.BriefList(columns), prose.If(!isKnown, "may "), base.Name()),
	}}
}

// keepsBackfill reports whether the nodes may still differ in an added column after a plan.
func keepsBackfill(g *state.Group, base *state.Model, actions []nodeAction) bool {
	return slices.ContainsFunc(actions, func(a nodeAction) bool { return a.Kept && a.Model != base && len(backfillLosses(g, a.Model, base)) > 0 })
}

// withEqualizingAdvice names the plan that makes added columns equal, in each plan that leaves them different.
func withEqualizingAdvice(g *state.Group, drafts []plan.Draft) []plan.Draft {
	for i := range drafts {
		d := &drafts[i]
		base := g.Node(d.Base)
		if base == nil || len(g.Backfilled()) == 0 || d.ID == resyncAllID(base) {
			continue
		}
		if !slices.ContainsFunc(drafts, func(o plan.Draft) bool { return o.ID == resyncAllID(base) }) {
			continue
		}

		d.Title.Suffix += ". To make the values equal by SST instead, add --plan " + resyncAllID(base)
		d.Warnings = append(d.Warnings, fmt.Sprintf("The nodes keep their different values of %s, and a comparison of the rows, as at the end of recover.sh, "+
			"will report them. LWG202 says how to make them equal later.", state.BriefList(g.Backfilled())))
	}
	return drafts
}
