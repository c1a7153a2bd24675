package state

import (
	"maps"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// CompareRows ends a doubt about rows that no seqno counts.
const CompareRows = "compare the rows with lastwrite diff --tables"

// relateByRows reads the rows of the nodes whose comparison can change the answer, and records the pairs that differ.
// The files of a running server are not of one moment, and its peers continue from it, so nothing is compared then.
func (g *Comparison) relateByRows() {
	if g.Options.Rows.Digests == nil || slices.ContainsFunc(g.Nodes, (*Model).IsUp) {
		return
	}
	g.HasDigests = map[[2]*Model]bool{}

	candidates := lists.Where(g.Nodes, func(m *Model) bool { return m.Condition.Usable() || m.Condition == Inconsistent })
	completed := maps.Clone(g.relations) // each pair is judged by the other files alone, whatever the order
	var gaps [][2]*Model
	var suspects []string
	for i, a := range candidates {
		for _, b := range candidates[i+1:] {
			isLevel := g.ShouldHaveSameRows(a, b)
			isKnownAncestor := g.Relation(a, b).Ancestry.isShown() && !g.areRivals(a, b)
			lower, higher := byPosition(a, b)
			hasGap := g.isBehind(lower, higher)
			hasVote := a.MayBeVotedOut() || b.MayBeVotedOut()
			if isKnownAncestor && !isLevel && !hasGap && !hasVote { // no file shows what lies between them
				continue
			}
			a.ReadDigests(g.Options.Rows, candidates)
			b.ReadDigests(g.Options.Rows, candidates)
			if a.Digests == nil || b.Digests == nil {
				continue
			}

			g.HasDigests[[2]*Model{a, b}] = true
			g.HasDigests[[2]*Model{b, a}] = true
			if isLevel && !g.explainsDifference(a, b) {
				r := g.relationByRows(a, b)
				completed[[2]*Model{a, b}] = r
				completed[[2]*Model{b, a}] = r.reversed()
				suspects = append(suspects, DifferentTables(a, b)...)
			}
			if hasGap {
				gaps = append(gaps, [2]*Model{lower, higher})
			}
		}
	}

	g.compareAcrossGaps(gaps, suspects)
	for _, pair := range gaps {
		if a, b := pair[0], pair[1]; !g.explainsDifference(a, b) {
			r := g.relationAcrossGap(a, b)
			completed[pair] = r
			completed[[2]*Model{b, a}] = r.reversed()
		}
	}
	g.relations = completed
}

// relationByRows completes the relation of two nodes that should have the same rows.
func (g *Comparison) relationByRows(a, b *Model) Relation {
	r := g.Relation(a, b)
	var tables []string
	for _, table := range DifferentTables(a, b) {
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
		a.readColumnDigests(g.Options.Rows, tables[0])
		b.readColumnDigests(g.Options.Rows, tables[0])
	}
	fork := forkByRows(a, b, tables)
	fork.Backfilled = r.Backfilled
	return fork
}

// forkByRows returns the relation of two nodes whose tables differ in a way that no write set explains.
func forkByRows(a, b *Model, tables []string) Relation {
	return Relation{Diverge: max(1, min(a.Span.Last(), b.Span.Last())), HasRejoined: true, AMay: 1, BMay: 1, Tables: tables}
}

// areLevel reports whether two nodes have committed the same transactions, as far as seqnos and caches tell.
func (g *Comparison) areLevel(a, b *Model) bool {
	lower, higher := byPosition(a, b)
	if a.UUID != b.UUID || !a.Span.Exact() || !b.Span.Exact() || g.Relation(a, b).Diverge > 0 {
		return false
	}
	return lower.Span.Last() == higher.Span.Last() || !g.Itemise(higher, lower.Span.Last()+1, higher.Span.Last()).MayHold()
}

// ShouldHaveSameRows is areLevel, or that two nodes diverged and neither has committed a transaction since.
func (g *Comparison) ShouldHaveSameRows(a, b *Model) bool {
	r := g.Relation(a, b)
	hasOnlyOwnViews := r.Diverge > 0 && !r.Open && r.A.Data()+r.AMay+r.B.Data()+r.BMay == 0
	return g.areLevel(a, b) || hasOnlyOwnViews && a.Span.Exact() && b.Span.Exact()
}

// areRivals reports whether the other files leave a choice between two nodes.
func (g *Comparison) areRivals(a, b *Model) bool { return a.UUID != b.UUID || g.MayHaveForked(a, b) }

// explainsDifference reports whether another finding accounts for different rows, and says which node to keep.
func (g *Comparison) explainsDifference(a, b *Model) bool {
	isSuspect := func(m *Model) bool {
		hasOwnStory := m.Condition == Inconsistent || m.IsReinstated || m.Node.AwaitsReplay()
		return hasOwnStory || m.Condition == SchemaChange || m.KilledInDDL() || m.Unnamed()
	}
	return isSuspect(a) || isSuspect(b) || g.Apart(a, b)
}

// haveSameRows reports whether every InnoDB table of two nodes was compared, and has equal rows.
func (g *Comparison) haveSameRows(a, b *Model) bool {
	return g.HasDigests[[2]*Model{a, b}] && a.Digests.IsComplete && b.Digests.IsComplete && maps.Equal(a.Digests.Tables, b.Digests.Tables)
}

func (m *Model) RowsEvidence() []analyze.Evidence {
	return m.Whole(m.Layout.SystemFile("ibdata1"), "the committed rows of all InnoDB tables")
}

// HasOtherRows reports whether the rows of a node differ from those of a peer, apart from missed write sets and backfilled columns.
func (g *Comparison) HasOtherRows(m *Model) bool {
	return slices.ContainsFunc(g.Nodes, func(o *Model) bool { return len(g.Relation(m, o).Tables) > 0 })
}

// WereCompared reports whether two nodes were compared in each table that differs between any nodes.
func (g *Comparison) WereCompared(a, b *Model) bool {
	if !g.HasDigests[[2]*Model{a, b}] || g.explainsDifference(a, b) {
		return false
	}
	return g.ShouldHaveSameRows(a, b) || g.haveVerdictsOn(a, b, g.disputedTables())
}

// disputedTables returns the tablespaces that differ between any two nodes, if only in an added column.
func (g *Comparison) disputedTables() (files []string) {
	for pair, r := range g.relations {
		files = append(files, r.Tables...)
		if len(r.Backfilled) > 0 {
			files = slices.AppendSeq(files, maps.Keys(pair[0].Digests.Backfills))
			files = slices.AppendSeq(files, maps.Keys(pair[0].Digests.KeyBackfills))
		}
	}
	return files
}

// MayBeOnOtherSide reports whether m may have the rows of a peer that differs from base. An IST would keep them.
func (g *Comparison) MayBeOnOtherSide(m, base *Model) bool {
	return g.HasOtherRows(base) && !g.Conflict(m, base) && !g.WereCompared(m, base)
}

// Backfilled returns the added columns that differ between any two nodes.
func (g *Comparison) Backfilled() (columns []string) {
	for _, r := range g.relations {
		columns = append(columns, r.Backfilled...)
	}
	return slices.Compact(slices.Sorted(slices.Values(columns)))
}

// DifferentKeys returns those of Backfilled that are a part of a table's key.
func (g *Comparison) DifferentKeys() []string {
	var keys []string
	for _, m := range lists.Where(g.Nodes, func(m *Model) bool { return m.Digests != nil }) {
		for table := range m.Digests.KeyBackfills {
			keys = append(keys, m.BackfilledKeys(table)...)
		}
	}
	return lists.Where(g.Backfilled(), func(column string) bool { return slices.Contains(keys, column) })
}

// MayHaveOtherKeys reports whether a schema change may have given the rows of m other keys than those of base.
// An applier finds a row by its key, so the next change of such a row would get a node voted out.
func (g *Comparison) MayHaveOtherKeys(m, base *Model) bool {
	return slices.ContainsFunc(g.DifferentKeys(), func(column string) bool {
		return !g.WereCompared(m, base) || slices.Contains(g.Relation(m, base).Backfilled, column)
	})
}

// LackedTables returns the tablespaces of other that m lacks, if their rows differ in nothing else. m then has no data of its own there.
func (g *Comparison) LackedTables(m, other *Model) []string {
	files := g.Relation(m, other).Tables
	if len(files) == 0 || !slices.Equal(files, slices.Sorted(slices.Values(other.tablesAbsentFrom(m)))) {
		return nil
	}
	return files
}

// HoldersOf returns the nodes in the history of m that have all of some tablespaces.
func (g *Comparison) HoldersOf(m *Model, files []string) []string {
	return Names(lists.Where(g.Nodes, func(o *Model) bool {
		return o == m || o.Condition.Usable() && o.UUID == m.UUID && !slices.ContainsFunc(files, o.NeverHad)
	}))
}

// OwnRows lists the tables without replication that have something on m, and not the same
// on w.
func (m *Model) OwnRows(w *Model) []string {
	var out []string
	mine, theirs := m.DataSizes(), w.DataSizes()
	left := int64(ondisk.MaxDigested)
	for _, name := range slices.Sorted(maps.Keys(mine)) {
		size := mine[name]
		if !ondisk.IsUnreplicatedFile(name, size) {
			continue
		}
		if size != theirs[name] || size > left {
			out = append(out, name)
			continue
		}
		left -= size
		here, known := m.DigestOf(name)
		there, too := w.DigestOf(name)
		if !known || !too || here != there {
			out = append(out, name)
		}
	}
	return out
}
