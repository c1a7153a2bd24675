package galera

import (
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/prose"
)

// backfillLosses returns the values of added columns that an SST from base replaces on m.
func (g *group) backfillLosses(m, base *model) []analyze.Loss {
	columns := g.relation(m, base).Backfilled
	isKnown := g.wereCompared(m, base)
	if !isKnown { // it may have the values of any node
		columns = g.backfilled()
	}
	if len(columns) == 0 || !m.Condition.usable() {
		return nil
	}

	return []analyze.Loss{{
		Node: m.name(), Unextractable: true,
		Brief: fmt.Sprintf("the values of %s that differ from those of %s", briefList(columns), base.name()),
		Text:  fmt.Sprintf("its values of %s, which %sdiffer from those of %s", briefList(columns), prose.If(!isKnown, "may "), base.name()),
	}}
}

// keepsBackfill reports whether the nodes may still differ in an added column after a plan.
func (g *group) keepsBackfill(base *model, actions []nodeAction) bool {
	return slices.ContainsFunc(actions, func(a nodeAction) bool { return a.Kept && a.model != base && len(g.backfillLosses(a.model, base)) > 0 })
}

// withEqualizingAdvice names the plan that makes added columns equal, in each plan that leaves them different.
func (g *group) withEqualizingAdvice(drafts []plan.Draft) []plan.Draft {
	for i := range drafts {
		d := &drafts[i]
		base := g.node(d.Base)
		if base == nil || len(g.backfilled()) == 0 || d.ID == resyncAllID(base) {
			continue
		}
		if !slices.ContainsFunc(drafts, func(o plan.Draft) bool { return o.ID == resyncAllID(base) }) {
			continue
		}

		d.Title.Suffix += ". To make the values equal by SST instead, add --plan " + resyncAllID(base)
		d.Warnings = append(d.Warnings, fmt.Sprintf("The nodes keep their different values of %s, and a comparison of the rows, as at the end of recover.sh, "+
			"will report them. LWG202 says how to make them equal later.", briefList(g.backfilled())))
	}
	return drafts
}
