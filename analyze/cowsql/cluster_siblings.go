package cowsql

import (
	"cmp"
	"slices"
	"time"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/parse/cowsql"
)

// fillGapsFromSiblings lets the directories of one host complete each other's logs.
func (m *model) fillGapsFromSiblings() error {
	all := m.withSiblings()
	for _, borrower := range all {
		for _, lender := range lists.Where(all, func(other *model) bool { return other != borrower }) {
			if err := borrower.borrowSegments(lender); err != nil {
				return err
			}
		}
	}
	return nil
}

// borrowSegments adds the intact closed segments of a sibling with the same history that fill gaps in the log.
func (m *model) borrowSegments(lender *model) (err error) {
	next := uint64(1)
	if s := m.newestState(); s != nil {
		next = s.Index + 1
	}
	gap := m.Log.contiguousFrom(next) + 1
	if gap > m.Log.End {
		return nil
	}
	if r := compare(m.Log, lender.Log); len(r.Diffs) > 0 || r.Commands < provenCommands {
		return nil
	}
	for _, f := range lender.closed {
		isIntact := f.Begins == 0 && f.Healed == nil && f.readToEnd() && uint64(f.content().Len()) == f.promised()
		if !isIntact || f.Name.Last < gap || f.Name.First > m.Log.End || m.Log.contiguousFrom(f.Name.First) >= f.Name.Last {
			continue
		}
		if m.mayBeOfLaterRun(lender, f) {
			continue
		}
		borrowed := *f
		borrowed.Name = nameOf(relative(m.Data, lender.path(f.Name.File)))
		borrowed.Borrowed = true
		m.Moved = append(m.Moved, &borrowed)
	}
	slices.SortFunc(m.Moved, func(a, b *file) int { return cmp.Compare(a.Name.File, b.Name.File) })
	m.readLog()
	m.Node.Position = m.position()
	if !m.Kept {
		m.Versions, m.Database, err = m.readGlobalDatabase()
	}
	return err
}

// copySpread is how far apart the times of files may be that one copy command wrote.
const copySpread = time.Minute

// mayBeOfLaterRun reports whether a sibling may have written a segment after the two directories parted. A single server
// keeps its term, so a run on a shortened log reuses the indexes, and equal entries before the gap prove nothing.
func (m *model) mayBeOfLaterRun(lender *model, segment *file) bool {
	name := segment.Name
	after := relation{From: name.Last + 1, To: min(m.Log.End, lender.Log.End)}
	after.compare(m.Log, lender.Log)
	if after.Commands >= provenCommands {
		return false
	}
	hasOtherBounds := func(own *file) bool {
		overlaps := own.Name.First <= name.Last && name.First <= own.Name.Last
		return overlaps && (own.Name.First != name.First || own.Name.Last != name.Last)
	}
	isRepairOfLender := func(s *snapshot) bool {
		return s.isImported() && s.Index < name.First && m.file(s.Data.Name.File) == nil
	}
	isNewer := lender.modified(segment).After(m.lastWritten().Add(copySpread))
	return isNewer || slices.ContainsFunc(m.closed, hasOtherBounds) || slices.ContainsFunc(lender.pairs, isRepairOfLender)
}

// firstWriteNotIn returns the first index at which a directory may have an acknowledged write that a later log lacks, 0 if it has none.
func (m *model) firstWriteNotIn(later *model) (first uint64) {
	r := compareData(m, later)
	for _, d := range r.Diffs {
		if m.isRefutedBy(later, d.First) {
			return 0
		}
		walkBoth(m.Log, later.Log, d.First, d.Last, func(index uint64, own, theirs digest) {
			// The later log's digests may no longer reach back to settle a skip. Its own show that the entry has left nothing in the database.
			isSettledSkip := theirs.Type == cowsql.Change && m.isOverwritten(index)
			if first == 0 && own.Type == cowsql.Command && !own.sameContent(theirs) && !isSettledSkip { // a repair gives equal entries a new term
				first = index
			}
		})
		if first > 0 {
			return first
		}
	}

	next := later.Node.Position.Index + 1
	if s := m.newestState(); m.Log.commandsIn(next, m.Log.End) > 0 || s != nil && s.Index >= next {
		return next
	}
	return 0
}

// isRefutedBy reports whether Raft itself has replaced the entries from an index on, so that they were never committed.
// That holds only for a leader which the same voters have elected, and so not across a recovery.
func (m *model) isRefutedBy(later *model, index uint64) bool {
	theirs, _, _ := later.Log.at(index)
	hasRecovery := func(h *history) bool {
		return slices.ContainsFunc(h.Artificial, func(a artificial) bool { return a.Sure && a.Index >= index })
	}
	return theirs.Term > m.Log.EndTerm && (&member{model: m}).committed() < index && !hasRecovery(m.Log) && !hasRecovery(later.Log)
}

// HasWritesOf reports whether a directory that a recovery has left next to this one is an earlier state of it.
func (m *model) HasWritesOf(leftover *analyze.Node) bool {
	other, ok := leftover.Model.(*model)
	if !ok || leftover.Position.Bound != analyze.Exact || other.firstWriteNotIn(m) > 0 {
		return false
	}

	// Logs without a common entry are of one history only if the leftover has never committed by itself.
	isOutgrown := m.Log.First > other.Log.End && m.sameServer(other) && !(&member{model: other}).mayHaveRunAlone()
	return isOutgrown || compare(other.Log, m.Log).Commands > 0
}
