package galera

import (
	"maps"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
)

// compareRows ends a doubt about rows that no seqno counts.
const compareRows = "compare the rows with lastwrite diff --tables"

// relateByRows reads the rows of the nodes whose comparison can change the answer, and records the pairs that differ at one position.
// The files of a running server are not of one moment, and its peers continue from it, so nothing is compared then.
func (g *comparison) relateByRows() {
	if g.options.Rows.Digests == nil || slices.ContainsFunc(g.nodes, (*model).isUp) {
		return
	}
	g.hasDigests = map[[2]*model]bool{}

	candidates := lists.Where(g.nodes, func(m *model) bool { return m.Condition.usable() || m.Condition == inconsistent })
	completed := maps.Clone(g.relations) // each pair is judged by the other files alone, whatever the order
	for i, a := range candidates {
		for _, b := range candidates[i+1:] {
			isLevel := g.shouldHaveSameRows(a, b)
			isKnownAncestor := g.relation(a, b).Ancestry.isShown() && !g.areRivals(a, b)
			if isKnownAncestor && !isLevel && !a.mayBeVotedOut() && !b.mayBeVotedOut() { // their rows differ only by the write sets between them
				continue
			}
			a.readDigests(g.options.Rows, candidates)
			b.readDigests(g.options.Rows, candidates)
			if a.Digests == nil || b.Digests == nil {
				continue
			}

			g.hasDigests[[2]*model{a, b}] = true
			g.hasDigests[[2]*model{b, a}] = true
			if isLevel && !g.explainsDifference(a, b) {
				r := g.relationByRows(a, b)
				completed[[2]*model{a, b}] = r
				completed[[2]*model{b, a}] = r.reversed()
			}
		}
	}
	g.relations = completed
}

// relationByRows completes the relation of two nodes that should have the same rows.
func (g *comparison) relationByRows(a, b *model) relation {
	r := g.relation(a, b)
	var tables []string
	for _, table := range differentTables(a, b) {
		if columns := backfilledColumns(a, b, table); len(columns) > 0 {
			r.Backfilled = append(r.Backfilled, columns...)
		} else {
			tables = append(tables, table)
		}
	}
	if len(tables) == 0 {
		return r
	}

	// Only the first table is read again, so that the budget is at most doubled.
	if x, y := a.Digests.Tables[tables[0]], b.Digests.Tables[tables[0]]; x.Columns == y.Columns && x.Rows == y.Rows {
		a.readColumnDigests(g.options.Rows, tables[0])
		b.readColumnDigests(g.options.Rows, tables[0])
	}
	return relation{Diverge: max(1, min(a.Span.Last(), b.Span.Last())), HasRejoined: true, AMay: 1, BMay: 1, Tables: tables}
}

// areLevel reports whether two nodes have committed the same transactions, as far as seqnos and caches tell.
func (g *comparison) areLevel(a, b *model) bool {
	lower, higher := byPosition(a, b)
	if a.UUID != b.UUID || !a.Span.Exact() || !b.Span.Exact() || g.relation(a, b).Diverge > 0 {
		return false
	}
	return lower.Span.Last() == higher.Span.Last() || !g.itemise(higher, lower.Span.Last()+1, higher.Span.Last()).MayHold()
}

// shouldHaveSameRows is areLevel, or that two nodes diverged and neither has committed a transaction since.
func (g *comparison) shouldHaveSameRows(a, b *model) bool {
	r := g.relation(a, b)
	hasOnlyOwnViews := r.Diverge > 0 && !r.Open && r.A.Data()+r.AMay+r.B.Data()+r.BMay == 0
	return g.areLevel(a, b) || hasOnlyOwnViews && a.Span.Exact() && b.Span.Exact()
}

// areRivals reports whether the other files leave a choice between two nodes.
func (g *comparison) areRivals(a, b *model) bool { return a.UUID != b.UUID || g.mayHaveForked(a, b) }

// explainsDifference reports whether another finding accounts for different rows, and says which node to keep.
func (g *comparison) explainsDifference(a, b *model) bool {
	isSuspect := func(m *model) bool {
		hasOwnStory := m.Condition == inconsistent || m.IsReinstated || m.Node.AwaitsReplay()
		return hasOwnStory || m.Condition == schemaChange || m.KilledInDDL() || m.unnamed()
	}
	return isSuspect(a) || isSuspect(b) || g.apart(a, b)
}

// haveSameRows reports whether every InnoDB table of two nodes was compared, and has equal rows.
func (g *comparison) haveSameRows(a, b *model) bool {
	return g.hasDigests[[2]*model{a, b}] && a.Digests.IsComplete && b.Digests.IsComplete && maps.Equal(a.Digests.Tables, b.Digests.Tables)
}

func (m *model) rowsEvidence() []analyze.Evidence {
	return m.whole(m.Layout.SystemFile("ibdata1"), "the committed rows of all InnoDB tables")
}

// hasOtherRows reports whether the rows of a node differ from those of a peer at its position, apart from backfilled columns.
func (g *comparison) hasOtherRows(m *model) bool {
	return slices.ContainsFunc(g.nodes, func(o *model) bool { return len(g.relation(m, o).Tables) > 0 })
}

// wereCompared reports whether a difference in the tables that were read would have been found.
func (g *comparison) wereCompared(a, b *model) bool {
	return g.hasDigests[[2]*model{a, b}] && g.shouldHaveSameRows(a, b) && !g.explainsDifference(a, b)
}

// mayBeOnOtherSide reports whether m may have the rows of a peer that differs from base. An IST would keep them.
func (g *comparison) mayBeOnOtherSide(m, base *model) bool {
	return g.hasOtherRows(base) && !g.conflict(m, base) && !g.wereCompared(m, base)
}

// backfilled returns the added columns that differ between any two nodes.
func (g *comparison) backfilled() (columns []string) {
	for _, r := range g.relations {
		columns = append(columns, r.Backfilled...)
	}
	return slices.Compact(slices.Sorted(slices.Values(columns)))
}
