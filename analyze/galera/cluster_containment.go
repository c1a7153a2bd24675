package galera

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
)

// A containmentResult says whether one node has all data of another.
type containmentResult uint8

const (
	notCompared containmentResult = iota
	contained
	different
)

// A differenceKind names the witness of a difference.
type differenceKind uint8

const (
	otherRows    differenceKind = iota + 1 // the digests at one position
	loggedWrites                           // the logs; the caches do not reach back to the fork
	ownWriteSets                           // the caches, or views and positions
	ownTables                              // the lists of files
)

// A containment is the result of comparing the data of a node with that of a base.
type containment struct {
	Result     containmentResult
	Difference differenceKind
	Premises   []analyze.Premise // on which contained rests
}

// containment is the only function that declares the data of m contained in that of base. reasons are the caller's grounds for
// that, such as a lower position in one history. They count only if no witness shows a difference.
//
// It leaves out the data that Galera does not keep equal: other engines and backfilled columns. A plan that replaces m lists those as losses.
func (g *comparison) containment(m, base *model, reasons ...analyze.Premise) containment {
	// Different histories can end in the same data. That takes a comparison of every table which they may have changed.
	if g.haveSameData(m, base) {
		return containment{Result: contained, Premises: []analyze.Premise{sameDataPremise(m, base)}}
	}

	// A twin has the same data, so its history counts instead of that of m. That does not cover tables that were seen to differ.
	kind := g.findDifference(m, base)
	isInHistoryOnly := kind == ownWriteSets || kind == loggedWrites
	if m.Twin != nil && isInHistoryOnly && len(reasons) > 0 && g.findDifference(m.Twin, base) == 0 {
		kind = 0
	}

	switch {
	case kind != 0:
		return containment{Result: different, Difference: kind}
	case len(reasons) == 0:
		return containment{Result: notCompared}
	}
	return containment{Result: contained, Premises: reasons}
}

// findDifference returns the first witness of data that m has and base lacks, 0 if there is none. A higher position
// is no such witness, because a plan can still bring the base there.
func (g *comparison) findDifference(m, base *model) differenceKind {
	// The files of an unusable node may be a mixture of its own and its donor's. compareUnusable counts what they show.
	if base == nil || m == base || !m.Condition.usable() {
		return 0
	}

	// A replay brings write sets to a base that has diverged only by its views.
	canCatchUp := g.isReplayed && !g.conflict(m, base)

	switch r := g.relation(m, base); {
	case len(r.Tables) > 0:
		return otherRows
	case r.HasRejoined:
		return loggedWrites
	case r.Diverge > 0 && !canCatchUp && m.withoutShared(r.A, base).Data() > 0:
		return ownWriteSets
	case len(g.ownTablespaces(m, base)) > 0:
		return ownTables
	}
	return 0
}

// areFilesComparable reports whether a table that differs between two nodes would be unexplained.
func (g *comparison) areFilesComparable(m, base *model) bool {
	// The files of a running server are not of one point in time, and other findings account for the other differences.
	areAtRest := m.Condition.usable() && m.UUID == base.UUID && !m.isUp() && !base.isUp()
	return areAtRest && !g.conflict(m, base) && !g.explainsDifference(m, base) && !base.hasLostData()
}

// ownTablespaces returns the files of tables that only m has. It needs no rows, so it also covers a node that is behind.
func (g *comparison) ownTablespaces(m, base *model) (files []string) {
	if !g.areFilesComparable(m, base) {
		return nil
	}
	for file := range g.sizes[m] {
		if _, isOnBase := g.sizes[base][file]; isOnBase {
			continue
		}
		if _, isTable := tableOfTablespace(file); isTable && base.neverHad(file) {
			files = append(files, file)
		}
	}

	// A replicated statement between the two positions may have created or dropped them.
	if len(files) == 0 || !g.sameSchema(base, m) {
		return nil
	}
	slices.Sort(files)
	return files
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

	var lastRead, lastUnread uint64
	for table, seqno := range m.lastWrites() {
		if _, isRead := m.Digests.Tables[table]; isRead {
			lastRead = max(lastRead, seqno)
		} else {
			lastUnread = max(lastUnread, seqno)
		}
	}

	switch diverge := g.relation(m, other).Diverge; {
	case diverge > 0:
		return lastUnread >= diverge
	case m.UUID == other.UUID:
		return lastUnread > 0 && !other.Span.Floor.Reaches(lastUnread)
	}
	// Seqnos of two UUIDs are not comparable. Equal rows vouch only for the write sets up to the last change of a table that was read.
	return lastUnread > lastRead
}

// sameDataPremise is the proof that base has all data of m.
func sameDataPremise(m, base *model) analyze.Premise {
	return analyze.InHistory.Of(m.name()).Shown(m.name()+" and "+base.name()+" have equal rows, definitions and accounts", m.rowsEvidence())
}
