package galera

import (
	"cmp"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/internal/ondisk"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/internal/format/frm"
)

// compareRows ends a doubt about rows that no seqno counts.
const compareRows = "compare the rows with lastwrite diff --tables"

// readDigests reads the rows of a node once, if they are within the limit.
func (m *model) readDigests(rows analyze.RowReader) {
	if m.hasTriedDigests || rows.Digests == nil || !m.hasReadableRows() {
		return
	}
	if !m.Span.Exact() && !m.clean() { // its server may recover more rows
		return
	}
	m.hasTriedDigests = true

	if !m.isTooLargeToCompare() {
		m.Digests = rows.Digests(m.Node)
	}
}

func (m *model) isTooLargeToCompare() bool {
	var size int64
	for name, bytes := range m.DataFiles() {
		if path.Ext(name) == ".ibd" || len(m.Tables.Shared) > 0 && strings.HasPrefix(name, "ibdata") {
			size += bytes
		}
	}
	return size > analyze.MaxComparedBytes
}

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
			if isKnownAncestor && !isLevel { // their rows differ by the write sets between them
				continue
			}
			a.readDigests(g.options.Rows)
			b.readDigests(g.options.Rows)
			if a.Digests == nil || b.Digests == nil {
				continue
			}

			g.hasDigests[[2]*model{a, b}] = true
			g.hasDigests[[2]*model{b, a}] = true
			if tables := differentTables(a, b); isLevel && len(tables) > 0 && !g.explainsDifference(a, b) {
				r := relation{Diverge: max(1, min(a.Span.Last(), b.Span.Last())), HasRejoined: true, AMay: 1, BMay: 1, Tables: tables}
				completed[[2]*model{a, b}] = r
				completed[[2]*model{b, a}] = r
			}
		}
	}
	g.relations = completed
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

// differentTables returns the tablespaces that have other rows or columns on two nodes, or that only one of them has.
func differentTables(a, b *model) []string {
	var files []string
	for _, pair := range [][2]*model{{a, b}, {b, a}} {
		for file, own := range pair[0].Digests.Tables {
			other, isRead := pair[1].Digests.Tables[file]
			isAbsent := !isRead && pair[1].Digests.IsComplete && pair[1].neverHad(file)
			if isAbsent || isRead && own != other {
				files = append(files, file)
			}
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(files)))
}

// neverHad reports whether a node has no trace of a tablespace. One that it has lost is damage, and has a finding of its own.
func (m *model) neverHad(file string) bool {
	definition := ondisk.DefinitionOf(strings.TrimSuffix(file, ".ibd"))
	_, hasFile := m.Sizes[m.Layout.DataFile(file)]
	_, hasDefinition := m.Sizes[m.Layout.DataFile(definition)]
	isListed := len(m.Engine.Gone) > 0 || slices.Contains(m.Tables.Definitions, definition) || slices.Contains(m.Tables.Shared, definition)
	return !hasFile && !hasDefinition && !isListed && !m.BehindLink(file)
}

// haveSameRows reports whether every InnoDB table of two nodes was compared, and has equal rows.
func (g *comparison) haveSameRows(a, b *model) bool {
	return g.hasDigests[[2]*model{a, b}] && a.Digests.IsComplete && b.Digests.IsComplete && maps.Equal(a.Digests.Tables, b.Digests.Tables)
}

// haveSameData is haveSameRows with equal definitions, stored programs and accounts, which are replicated too.
func (g *comparison) haveSameData(a, b *model) bool {
	if !g.haveSameRows(a, b) || a.Digests.Definitions == 0 || a.Digests.Definitions != b.Digests.Definitions {
		return false
	}

	// The digests omit sequences and other engines. Write sets that only one node has can have changed those.
	return g.shouldHaveSameRows(a, b) || !g.mayHaveUnreadWrites(a, b) && !g.mayHaveUnreadWrites(b, a)
}

// mayHaveUnreadWrites reports whether m may have changes that other lacks in a table without a digest.
func (g *comparison) mayHaveUnreadWrites(m, other *model) bool {
	// wsrep_mode replicates MyISAM by statements, which name no table in the cache. So the files have to be equal.
	if len(m.ownRows(other)) > 0 {
		return true
	}

	diverge := g.relation(m, other).Diverge
	for t := range m.changedTables(func(seqno uint64) bool { return diverge > 0 && seqno >= diverge }) {
		if _, isRead := m.Digests.Tables[frm.FileName(t.Database)+"/"+frm.FileName(t.Name)+".ibd"]; !isRead {
			return true
		}
	}
	return false
}

// findTwins ends a choice in which one side has only data that the other has too. The smaller side gives way, since each of its nodes needs an SST.
// It runs after the node checks: a twin must be able to replace the node.
func (g *comparison) findTwins() {
	sideOf := func(m *model) []*model {
		return lists.Where(g.usable(), func(o *model) bool { return o == m || !g.areRivals(m, o) })
	}
	ordered := g.usable()
	slices.SortStableFunc(ordered, func(a, b *model) int { return cmp.Or(cmp.Compare(len(sideOf(a)), len(sideOf(b))), g.prefer(b, a)) })

	for _, m := range ordered {
		if m.Twin != nil {
			continue
		}
		side := sideOf(m)
		others := lists.Where(g.usable(), func(o *model) bool { return !slices.Contains(side, o) && o.canStandInFor() })
		twins := lists.Map(side, func(own *model) *model {
			return lists.First(others, func(o *model) bool { return g.haveSameData(own, o) })
		})
		if slices.Contains(twins, nil) || slices.ContainsFunc(side, g.mustStayCandidate) {
			continue
		}
		for i, own := range side {
			own.Twin = twins[i]
		}
	}
}

// canStandInFor reports whether a plan can keep the node's data instead of an equal copy.
func (m *model) canStandInFor() bool {
	isInDoubt := func(p check.Problem) bool { return p.Impact.LossUnknown != "" || p.Has(check.NeedsResync) }
	return !m.stuck() && !m.hasLostData() && !slices.ContainsFunc(m.Problems, isInDoubt)
}

// mustStayCandidate reports whether a node is needed although another has its data: the operator has chosen it, another node
// gives way to it, or a member of its last view was not provided and may have more.
func (g *comparison) mustStayCandidate(m *model) bool {
	if m.name() == g.options.Choose || slices.ContainsFunc(g.nodes, func(o *model) bool { return o.Twin == m }) {
		return true
	}
	if m.clean() && m.saysLast() || m.stoppedUnnamed() { // no view of the latter is known, so it would always stay
		return false
	}
	view := m.viewAt(m.Span.Floor.LastProven())
	return view == nil || len(g.absentFrom(view)) > 0
}

// sameDataPremise is the proof that base has all data of m.
func sameDataPremise(m, base *model) analyze.Premise {
	return analyze.InHistory.Of(m.name()).Shown(m.name()+" and "+base.name()+" have equal rows, definitions and accounts", m.rowsEvidence())
}

func (m *model) rowsEvidence() []analyze.Evidence {
	return m.whole(m.Layout.SystemFile("ibdata1"), "the committed rows of all InnoDB tables")
}
