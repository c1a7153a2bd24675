package plans

import (
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// containedBecause returns the comparison of a node for whose containment a strategy has reasons. A difference overrules them.
func containedBecause(g *state.Group, m, base *state.Model, reasons ...analyze.Premise) plan.Comparison {
	return describeContainment(g, m, base, g.Containment(m, base, reasons...))
}

// describeContainment turns a result into the losses and premises of a plan.
func describeContainment(g *state.Group, m, base *state.Model, c state.Containment) plan.Comparison {
	if c.Result == state.Contained || c.Result == state.OnlyLacksTables {
		return plan.Ancestor(c.Premises...)
	}

	switch r := g.Relation(m, base); c.Difference {
	case state.OtherRows:
		if files := g.LackedTables(base, m); len(files) > 0 {
			fork := uncountedFork(m, fmt.Sprintf("%s, which %s lacks", state.BriefList(ondisk.TablesOf(files)), base.Name()))
			fork.Losses[0].Brief = fork.Losses[0].Text
			return fork
		}

		fork := uncountedFork(m, fmt.Sprintf("the rows that differ from those of %s in %s", base.Name(), state.BriefList(ondisk.TablesOf(r.Tables))))
		if g.HaveGap(m, base) && m.Span.Last() > base.Span.Last() {
			fork.Losses = slices.Insert(fork.Losses, 0, loss(g, m, base, base.Span.Last()+1, m.Span.Last()))
		}
		return fork
	case state.LoggedWrites:
		return uncountedFork(m, fmt.Sprintf("the writes from %s on that %s does not have; the gcaches do not count them", prose.Seqno(r.Diverge), base.Name()))
	case state.OwnWriteSets:
		return countedFork(g, m, base)
	case state.OwnTables:
		return plan.Comparison{Relation: plan.Forked, Premises: ownTablesPremises(g, m, base)}
	}
	return plan.Comparison{Relation: plan.NotCompared}
}

func uncountedFork(m *state.Model, loss string) plan.Comparison {
	return plan.Comparison{Relation: plan.Forked, Losses: []analyze.Loss{{Node: m.Name(), Text: loss, Unextractable: true}}}
}

// countedFork returns the comparison of a node whose write sets differ from those of base.
func countedFork(g *state.Group, m, base *state.Model) plan.Comparison {
	r := g.Relation(m, base)
	c := lossFrom(g, m, base, plan.Forked, r.Diverge)
	if !r.Open {
		return c
	}

	for i := range c.Losses {
		c.Losses[i].IsMinimum = true
		c.Losses[i].Text = "at least " + c.Losses[i].Text
	}
	assumption := "the nodes did not diverge before " + prose.Seqno(r.Diverge)
	c.Premises = append(c.Premises, analyze.InHistory.Of(m.Name()).Assumed(assumption).EndedBy(state.CompareRows))
	return c
}

// ownTablesPremises returns the doubt about the tables that only m has, if there are any.
func ownTablesPremises(g *state.Group, m, base *state.Model) []analyze.Premise {
	files := g.OwnTablespaces(m, base)
	if len(files) == 0 {
		return nil
	}

	holders := g.HoldersOf(m, files)
	doubt := fmt.Sprintf("only %s %s %s", prose.Join(holders), prose.Verb(len(holders), "has", "have"), state.BriefList(ondisk.TablesOf(files)))
	evidence := m.Whole(m.Layout.DataFile(files[0]), "a table that "+base.Name()+" lacks")
	return []analyze.Premise{analyze.InHistory.Of(m.Name()).Unknown(doubt, evidence...).EndedBy(state.CompareRows)}
}

// uncomparedRowsPremises returns the assumptions about a node whose data a plan replaces, although not all of it was compared.
func uncomparedRowsPremises(g *state.Group, m, base *state.Model) []analyze.Premise {
	var why string
	switch {
	case !g.AreFilesComparable(m, base):
		return nil
	case g.MayBeOnOtherSide(m, base):
		why = "their rows were not compared"
	case g.ShouldHaveSameRows(m, base) && len(m.SkippedTables())+len(base.SkippedTables()) > 0:
		why = "some tables are too large to be compared here"
	default:
		return nil
	}

	assumption := fmt.Sprintf("%s has no rows that %s lacks (%s)", m.Name(), base.Name(), why)
	return []analyze.Premise{analyze.NoOutsideWrites.Of(m.Name()).Assumed(assumption, m.PositionEvidence()...).EndedBy(state.CompareRows)}
}
