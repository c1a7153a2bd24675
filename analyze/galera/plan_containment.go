package galera

import (
	"fmt"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/internal/ondisk"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/prose"
)

// containedBecause returns the comparison of a node for whose containment a strategy has reasons. A difference overrules them.
func (g *group) containedBecause(m, base *model, reasons ...analyze.Premise) plan.Comparison {
	return g.describeContainment(m, base, g.containment(m, base, reasons...))
}

// describeContainment turns a result into the losses and premises of a plan.
func (g *group) describeContainment(m, base *model, c containment) plan.Comparison {
	if c.Result == contained {
		return plan.Ancestor(c.Premises...)
	}

	switch r := g.relation(m, base); c.Difference {
	case otherRows:
		return uncountedFork(m, fmt.Sprintf("the rows that differ from those of %s in %s", base.name(), briefList(ondisk.TablesOf(r.Tables))))
	case loggedWrites:
		return uncountedFork(m, fmt.Sprintf("the writes from %s on that %s does not have; the gcaches do not count them", prose.Seqno(r.Diverge), base.name()))
	case ownWriteSets:
		return g.countedFork(m, base)
	case ownTables:
		return plan.Comparison{Relation: plan.Forked, Premises: g.ownTablesPremises(m, base)}
	}
	return plan.Comparison{Relation: plan.NotCompared}
}

func uncountedFork(m *model, loss string) plan.Comparison {
	return plan.Comparison{Relation: plan.Forked, Losses: []analyze.Loss{{Node: m.name(), Text: loss, Unextractable: true}}}
}

// countedFork returns the comparison of a node whose write sets differ from those of base.
func (g *group) countedFork(m, base *model) plan.Comparison {
	r := g.relation(m, base)
	c := g.lossFrom(m, base, plan.Forked, r.Diverge)
	if !r.Open {
		return c
	}

	for i := range c.Losses {
		c.Losses[i].IsMinimum = true
		c.Losses[i].Text = "at least " + c.Losses[i].Text
	}
	assumption := "the nodes did not diverge before " + prose.Seqno(r.Diverge)
	c.Premises = append(c.Premises, analyze.InHistory.Of(m.name()).Assumed(assumption).EndedBy(compareRows))
	return c
}

// ownTablesPremises returns the doubt about the tables that only m has, if there are any.
func (g *group) ownTablesPremises(m, base *model) []analyze.Premise {
	files := g.ownTablespaces(m, base)
	if len(files) == 0 {
		return nil
	}

	doubt := fmt.Sprintf("only %s has %s", m.name(), briefList(ondisk.TablesOf(files)))
	evidence := m.whole(m.Layout.DataFile(files[0]), "a table that "+base.name()+" lacks")
	return []analyze.Premise{analyze.InHistory.Of(m.name()).Unknown(doubt, evidence...).EndedBy(compareRows)}
}

// uncomparedRowsPremises returns the assumptions about a node whose data a plan replaces, although not all of it was compared.
func (g *group) uncomparedRowsPremises(m, base *model) []analyze.Premise {
	var why string
	switch {
	case !g.areFilesComparable(m, base):
		return nil
	case g.mayBeOnOtherSide(m, base):
		why = "their rows were not compared"
	case g.shouldHaveSameRows(m, base) && len(m.skippedTables())+len(base.skippedTables()) > 0:
		why = "some tables are too large to be compared here"
	default: // a node that is behind has other rows in any case
		return nil
	}

	assumption := fmt.Sprintf("%s has no rows that %s lacks (%s)", m.name(), base.name(), why)
	return []analyze.Premise{analyze.NoOutsideWrites.Of(m.name()).Assumed(assumption, m.positionEvidence()...).EndedBy(compareRows)}
}
