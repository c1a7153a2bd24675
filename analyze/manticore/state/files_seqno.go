package state

import (
	"cmp"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/manticore/ondisk"
	"github.com/lastwrite/lastwrite/analyze/rank"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/manticore"
)

// files_seqno is the seqno of the last ALTER CLUSTER ADD or DROP, or bulk import, that a member has applied. Of two members of one
// history with different values, one has missed such a command. The higher value need not be the later one: a new history keeps
// that of its tables, and counts its own seqnos from 0 (src/searchdreplication.cpp SetFilesSeqNo, ReplicatedIndexes).

// haveOtherFiles reports whether one of two members has applied a command with table files that the other has not.
func haveOtherFiles(a, b *Member) bool {
	isRead := func(m *Member) bool { return m.Entry != nil && (m.Entry.FilesSeqno > 0 || m.Host.Salvage.Whole) }
	return isRead(a) && isRead(b) && a.Entry.FilesSeqno != b.Entry.FilesSeqno
}

// orderByFiles orders two members of one history that haveOtherFiles. The result is 0 if nothing shows which value is the later one.
func orderByFiles(a, b *Member) int {
	if order := rank.Int(b.hasInheritedFiles()) - rank.Int(a.hasInheritedFiles()); order != 0 {
		return order
	}

	// A member that has passed the command of the other one has a later command, unless it has only received that write set.
	hasAPassed, hasBPassed := a.reached() >= b.Entry.FilesSeqno, b.reached() >= a.Entry.FilesSeqno
	if hasAPassed != hasBPassed {
		return rank.Int(hasAPassed) - rank.Int(hasBPassed)
	}

	order := cmp.Compare(a.Entry.FilesSeqno, b.Entry.FilesSeqno)
	higher, lower := a, b
	if order < 0 {
		higher, lower = b, a
	}

	// A member with an inherited value has missed the command of the other one, and so has left the cluster before it.
	if hasAPassed || lower.hasFirstTables() || higher.HasOutlasted(lower.Part) {
		return order
	}

	// A member that stayed longer has all commands of the other one, even if a power cut has taken the end of that one's cache.
	if lower.HasOutlasted(higher.Part) {
		return -order
	}
	return 0
}

// reached returns a seqno that the member has received, 0 if none is known.
func (m *Member) reached() int64 {
	seqno, _ := m.LastSeqno()
	return max(seqno, 0)
}

// hasInheritedFiles reports whether the member's files_seqno lies beyond its end, and so is from an earlier history.
func (m *Member) hasInheritedFiles() bool {
	// A running server may have applied the command after its position was read, and a crash may come before that is saved.
	_, isExact := m.Exact(false)
	return isExact && !m.IsUp() && m.Entry.FilesSeqno > m.reached()+int64(rank.Int(!m.Clean()))
}

// hasFirstTables reports whether the member's history began without tables, so that no peer has inherited a files_seqno.
func (m *Member) hasFirstTables() bool {
	if _, hasSeqno := m.LastSeqno(); !hasSeqno || m.Cache == nil || m.Young() || m.StartsWithWrite() {
		return false
	}

	// A history that has replaced its inherited tables has few TIDs too.
	_, isCached := m.Cache.Own.Find(m.Entry.FilesSeqno)
	return (isCached || m.Entry.FilesSeqno <= int64(len(m.Entry.Tables))) && !m.HasCachedDrop()
}

// mayBeReplacedByFiles is mayBeReplaced for two members of one history that haveOtherFiles.
func mayBeReplacedByFiles(a, b *Member, name string) bool {
	if CompareLogs(a.Host, b.Host, name).Equal > 0 { // only one life of a table has equal records
		return false
	}

	commands, since := missedCommands(a, b)
	return commands == nil || commands.LastAlter[name] > since
}

// MayDifferByFiles reports whether a bulk import or an ALTER CLUSTER may have changed a table on only one of two members.
func MayDifferByFiles(a, b *Member, name string) bool {
	if !haveOtherFiles(a, b) {
		return false
	}

	commands, since := missedCommands(a, b)
	return commands == nil || max(commands.LastAlter[name], commands.LastWrite[name]) > since
}

// missedCommands returns the cached commands of the later of two members that haveOtherFiles, and the seqno after which the other one
// may have missed them. They are nil unless the cache has all of those.
func missedCommands(a, b *Member) (commands *manticore.WriteSets, since int64) {
	order := orderByFiles(a, b)
	earlier, later := a, b
	if order > 0 {
		earlier, later = b, a
	}
	if order == 0 || later.Cache == nil || later.Cache.UUID != earlier.UUID {
		return nil, 0
	}

	since = earlier.reached()
	if !later.bothHold(later, since+1, later.Entry.FilesSeqno) {
		return nil, 0
	}
	return later.Cache.WriteSets, since
}

// mayEndWithFiles reports whether no write is known to follow the member's last command with table files. No TID then shows who has that.
func (m *Member) mayEndWithFiles() bool {
	return m.Entry.FilesSeqno > 0 && m.reached() <= m.Entry.FilesSeqno
}

// CountImports counts the bulk imports that the member's cache has in a range of seqnos. They advance no TID.
func (m *Member) CountImports(first, last int64) int64 {
	if m.Cache == nil || m.Cache.WriteSets == nil || m.Cache.UUID != m.UUID {
		return 0
	}
	return int64(len(lists.Where(m.Cache.WriteSets.Imports, func(seqno int64) bool { return first <= seqno && seqno <= last })))
}

// HasOnlyImported reports whether the member's files_seqno is that of a bulk import, and no ALTER CLUSTER precedes it in its history.
func (m *Member) HasOnlyImported() bool {
	last := m.Entry.FilesSeqno
	if m.CountImports(last, last) == 0 || !m.bothHold(m, 1, last) {
		return false
	}
	return !slices.ContainsFunc(slices.Collect(m.Cache.Own.Range(1, last)), m.Cache.IsAlter)
}

// MayHaveOwnFiles reports whether m may have applied an ALTER CLUSTER or a bulk import that o lacks.
func (k *Ranking) MayHaveOwnFiles(m, o *Member) bool {
	r := k.Relate(m, o)
	if !haveOtherFiles(m, o) || m.Entry.FilesSeqno == 0 || r.OK && r.Order <= 0 {
		return false
	}

	isShared := k.overlap(m, o).shared >= m.Entry.FilesSeqno || m.hasInheritedFiles() && m.UUID == o.UUID
	return !isShared
}

// BulkImportPremises covers the members that have lost their files_seqno. Nothing else shows a bulk import after a crash.
func (g *Group) BulkImportPremises(base *Member) []analyze.Premise {
	others := lists.Where(g.Counted(), func(m *Member) bool {
		isUnordered := (m.Host.Broken() || base.Host.Broken()) && !(m.Clean() && base.Clean())
		return m != base && isUnordered && len(m.Host.TablesWhere(m.Tables, (*ondisk.Table).MayHaveImported)) > 0
	})
	if base.IsUp() || len(others) == 0 {
		return nil
	}

	condition := "each bulk import has reached " + base.NodeName()
	remedy := "compare COUNT(*) of each table with " + prose.Join(Names(others)) + ", or with the source of the imports"
	return []analyze.Premise{analyze.FilesComplete.Of(base.NodeName()).Assumed(condition, base.QuoteTables()...).EndedBy(remedy)}
}
