package manticore

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/manticore/state"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// After a recovery, the cache of a joiner lacks what it got by a state transfer, and the steps can write any seqno.
// But no step raises a TID, so the tables themselves show whether they continue those of the outage.

// seatOf returns the place of a node in a cluster. Its member is nil if it has none.
func seatOf(model any, cluster string) seat {
	j, ok := model.(*judged)
	if !ok {
		return seat{}
	}
	return lists.First(j.in, func(s seat) bool { return s.g.Name == cluster })
}

// CompareIn is Compare for the write sets of one cluster. It returns nil unless both nodes were judged in it.
func (j *judged) CompareIn(cluster string, other *analyze.Node) *analyze.Section {
	a, b := seatOf(j, cluster), seatOf(other.Model, cluster)
	if a.m == nil || a.g != b.g {
		return nil
	}
	return new(section(a.g, a.m, b.m))
}

// TransactionsSince counts how many transactions the tables have more than those of a node of an earlier analysis. The count is
// negative if any table has less. isExplained says that exactly the write sets since then account for it.
func (j *judged) TransactionsSince(cluster string, earlier *analyze.Node) (count int64, isExplained bool) {
	now, then := seatOf(j, cluster), seatOf(earlier.Model, cluster)
	if !haveComparableTables(now.m, then.m) {
		return 0, false
	}

	for _, name := range now.m.Tables {
		added := now.m.Host.Held(name) - then.m.Host.Held(name)
		documents, earlierDocuments := now.m.IntactDocuments(name), then.m.IntactDocuments(name)
		hasOtherDocuments := documents != nil && earlierDocuments != nil && *documents != *earlierDocuments
		switch {
		case added < 0:
			return -1, false
		case added == 0 && hasOtherDocuments: // a TRUNCATE leaves that too
			return 0, false
		}
		count += added
	}

	end, start := now.g.Position(now.m), then.g.Position(then.m)
	if now.m.UUID != then.m.UUID { // a new history counts from 0
		start = analyze.Position{Bound: analyze.Exact}
	}
	first, last := int64(start.Index), int64(end.Index)
	withoutTID := now.g.WithoutTID(now.m, last) - now.g.WithoutTID(now.m, first) + now.m.CountImports(first+1, last)
	return count, start.Bound == analyze.Exact && end.Bound == analyze.Exact && count+withoutTID == last-first && !now.m.LacksDocuments()
}

// haveComparableTables reports whether the files show all TIDs of two members, and no ALTER CLUSTER has replaced a table since the second one.
func haveComparableTables(a, b *state.Member) bool {
	isCounted := func(m *state.Member) bool {
		if m == nil || m.Entry == nil {
			return false
		}
		_, hasSum := m.Sum()
		return hasSum && !m.LacksLog()
	}

	sorted := func(m *state.Member) []string { return slices.Sorted(slices.Values(m.Tables)) }
	if !isCounted(a) || !isCounted(b) || !slices.Equal(sorted(a), sorted(b)) {
		return false
	}

	// A bulk import changes files_seqno too.
	switch {
	case a.Revision() == b.Revision():
		return true
	case a.UUID != b.UUID:
		return a.HasOnlyImported()
	}
	return a.Entry.FilesSeqno > 0 && !state.HasReplacedTable(a, b)
}
