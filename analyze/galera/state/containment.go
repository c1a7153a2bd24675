package state

import (
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// A ContainmentResult says whether one node has all data of another.
type ContainmentResult uint8

const (
	NotCompared ContainmentResult = iota
	Contained
	Different
	OnlyLacksTables // contained if the premises hold, which only the operator knows
)

// A differenceKind names the witness of a difference.
type differenceKind uint8

const (
	OtherRows    differenceKind = iota + 1 // the digests at one position
	LoggedWrites                           // the logs; the caches do not reach back to the fork
	OwnWriteSets                           // the caches, or views and positions
	OwnTables                              // the lists of files
)

// A Containment is the result of comparing the data of a node with that of a base.
type Containment struct {
	Result     ContainmentResult
	Difference differenceKind
	Premises   []analyze.Premise // on which contained rests
}

// Containment is the only function that declares the data of m contained in that of base. reasons are the caller's grounds for
// that, such as a lower position in one history. They count only if no witness shows a difference.
//
// It leaves out the data that Galera does not keep equal: other engines and backfilled columns. A plan that replaces m lists those as losses.
func (g *Comparison) Containment(m, base *Model, reasons ...analyze.Premise) Containment {
	// Different histories can end in the same data. That takes a comparison of every table which they may have changed.
	if g.HaveSameData(m, base) {
		return Containment{Result: Contained, Premises: []analyze.Premise{SameDataPremise(m, base)}}
	}

	// A twin has the same data, so its history counts instead of that of m. That does not cover tables that were seen to differ.
	kind := g.findDifference(m, base)
	isInHistoryOnly := kind == OwnWriteSets || kind == LoggedWrites
	if m.Twin != nil && isInHistoryOnly && len(reasons) > 0 && g.findDifference(m.Twin, base) == 0 {
		kind = 0
	}

	switch {
	case kind == OtherRows && len(g.LackedTables(m, base)) > 0:
		return Containment{Result: OnlyLacksTables, Premises: g.lackedTablesPremises(m, base)}
	case kind != 0:
		return Containment{Result: Different, Difference: kind}
	case len(reasons) == 0:
		return Containment{Result: NotCompared}
	}
	return Containment{Result: Contained, Premises: reasons}
}

// lackedTablesPremises return the assumptions under which a node that lacks tables of base has nothing of its own.
// No file tells a failed CREATE TABLE from a DROP TABLE without replication, which an SST would reverse.
func (g *Comparison) lackedTablesPremises(m, base *Model) []analyze.Premise {
	claim := analyze.InHistory.Of(m.Name())
	files := g.LackedTables(m, base)
	assumption := fmt.Sprintf("%s %s not dropped on %s on purpose", BriefList(ondisk.TablesOf(files)), prose.Verb(len(files), "was", "were"), m.Name())
	remedy := "find out whether the applications need " + BriefList(ondisk.TablesOf(files))
	premises := []analyze.Premise{claim.Assumed(assumption, m.RowsEvidence()...).EndedBy(remedy)}

	// An unread table that only base has does not matter.
	isUncompared := func(file string) bool { _, isRead := m.Digests.Tables[file]; return isRead }
	if !m.Digests.IsComplete || slices.ContainsFunc(slices.Concat(base.Digests.Skipped, base.Digests.Unreadable), isUncompared) {
		assumption = fmt.Sprintf("%s has no rows that %s lacks (some tables were not compared)", m.Name(), base.Name())
		premises = append(premises, analyze.NoOutsideWrites.Of(m.Name()).Assumed(assumption, m.RowsEvidence()...).EndedBy(CompareRows))
	}
	return premises
}

// findDifference returns the first witness of data that m has and base lacks, 0 if there is none. A higher position
// is no such witness, because a plan can still bring the base there.
func (g *Comparison) findDifference(m, base *Model) differenceKind {
	// The files of an unusable node may be a mixture of its own and its donor's. compareUnusable counts what they show.
	if base == nil || m == base || !m.Condition.Usable() {
		return 0
	}

	// A replay brings write sets to a base that has diverged only by its views.
	canCatchUp := g.IsReplayed && !g.Conflict(m, base)

	switch r := g.Relation(m, base); {
	case len(r.Tables) > 0:
		return OtherRows
	case r.HasRejoined:
		return LoggedWrites
	case r.Diverge > 0 && !canCatchUp && m.WithoutShared(r.A, base).Data() > 0:
		return OwnWriteSets
	case len(g.OwnTablespaces(m, base)) > 0:
		return OwnTables
	}
	return 0
}

// AreFilesComparable reports whether a table that differs between two nodes would be unexplained.
func (g *Comparison) AreFilesComparable(m, base *Model) bool {
	// The files of a running server are not of one point in time, and other findings account for the other differences.
	areAtRest := m.Condition.Usable() && m.UUID == base.UUID && !m.IsUp() && !base.IsUp()
	return areAtRest && !g.Conflict(m, base) && !g.explainsDifference(m, base) && !base.HasLostData()
}

// OwnTablespaces returns the files of tables that only m has. It needs no rows, so it also covers a node that is behind.
func (g *Comparison) OwnTablespaces(m, base *Model) (files []string) {
	if !g.AreFilesComparable(m, base) {
		return nil
	}
	for file := range g.Sizes[m] {
		if _, isOnBase := g.Sizes[base][file]; isOnBase {
			continue
		}
		if _, isTable := TableOfTablespace(file); isTable && base.NeverHad(file) {
			files = append(files, file)
		}
	}

	// A replicated statement between the two positions may have created or dropped them.
	if len(files) == 0 || !g.SameSchema(base, m) {
		return nil
	}
	slices.Sort(files)
	return files
}

// HaveSameData is haveSameRows with equal definitions, stored programs and accounts, which are replicated too.
func (g *Comparison) HaveSameData(a, b *Model) bool {
	if !g.haveSameRows(a, b) || a.Digests.Definitions == 0 || a.Digests.Definitions != b.Digests.Definitions {
		return false
	}

	// The digests omit sequences and other engines. Write sets that only one node has can have changed those.
	return g.ShouldHaveSameRows(a, b) || !g.mayHaveUnreadWrites(a, b) && !g.mayHaveUnreadWrites(b, a)
}

// mayHaveUnreadWrites reports whether m may have changes that other lacks in a table without a digest.
func (g *Comparison) mayHaveUnreadWrites(m, other *Model) bool {
	// wsrep_mode replicates MyISAM by statements, which name no table in the cache. So the files have to be equal.
	if len(m.OwnRows(other)) > 0 {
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

	switch diverge := g.Relation(m, other).Diverge; {
	case diverge > 0:
		return lastUnread >= diverge
	case m.UUID == other.UUID:
		return lastUnread > 0 && !other.Span.Floor.Reaches(lastUnread)
	}
	// Seqnos of two UUIDs are not comparable. Equal rows vouch only for the write sets up to the last change of a table that was read.
	return lastUnread > lastRead
}

// SameDataPremise is the proof that base has all data of m.
func SameDataPremise(m, base *Model) analyze.Premise {
	return analyze.InHistory.Of(m.Name()).Shown(m.Name()+" and "+base.Name()+" have equal rows, definitions and accounts", m.RowsEvidence())
}
