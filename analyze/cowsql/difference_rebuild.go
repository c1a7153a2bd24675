package cowsql

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze/cowsql/checks"
	"github.com/lastwrite/lastwrite/analyze/cowsql/ondisk"
	"github.com/lastwrite/lastwrite/analyze/cowsql/state"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// A rebuild is a snapshot that a repair has made of the data of an earlier directory. The two logs may share no entry.
type rebuild struct {
	node   string // that has the snapshot
	index  uint64
	source string
}

// findRebuild returns how later was made of earlier, nil if nothing proves that it was.
func findRebuild(earlier, later *state.Model) *rebuild {
	for _, s := range slices.Backward(later.Pairs) {
		if !s.IsImported() {
			continue
		}
		if !s.Readable() || len(s.Data.Snapshot.Databases) == 0 || earlier.File(s.Data.Name.File) != nil {
			return nil
		}

		var sum uint64
		for _, d := range s.Data.Snapshot.Databases {
			sum += state.ContentSum(d.PageCRC)
		}
		found := lists.First(earlier.Summary.Found, func(s state.FoundState) bool { return s.Sum == sum })
		switch {
		case needsDumpWith(earlier, sum), hasDatedDump(earlier, s) && isEarlierStateOf(earlier, later):
			return &rebuild{later.Node.Name, s.Index, "the earlier db.bin"}
		case found.Sum != 0:
			return &rebuild{later.Node.Name, s.Index, "the earlier database as of entry " + prose.Number(found.End)}
		}
		return nil // it has replaced the content of any older snapshot
	}
	return nil
}

// needsDumpWith reports whether the db.bin of the node or of a peer has a contentSum, and is better than the node's log.
// Any other db.bin is an old state, and restoring it loses writes.
func needsDumpWith(m *state.Model, sum uint64) bool {
	g, ok := m.Node.Judged.(*state.Group)
	if !ok || sum == 0 || m.Database == nil {
		return false
	}
	return slices.ContainsFunc(g.Members, func(o *state.Member) bool {
		if o.Database == nil || o.Database.DumpSum != sum {
			return false
		}
		isDated := slices.ContainsFunc(o.Summary.Dumps, func(d state.DumpEvidence) bool { return d.Index > 0 })
		if found := o.Summary.Malformed; found != nil && m.Summary.Malformed != nil && !isDated {
			return found.IsDumpIntact && !found.IsDumpOlder
		}
		return o.Model == m && isDated || checks.HasDumpAheadOf(o, m.Database.Log)
	})
}

// hasDatedDump is for bundles that lack the digest of db.bin: it was proven to be of the snapshot's index, and has its sizes.
func hasDatedDump(m *state.Model, s *ondisk.Snapshot) bool {
	imported := s.Data.Snapshot.Databases[0]
	return m.Database != nil && m.Database.DumpSum == 0 && slices.ContainsFunc(m.Summary.Dumps, func(d state.DumpEvidence) bool {
		return d.Index == s.Index && uint64(d.Size) == imported.MainSize && uint64(d.WALSize) == imported.WALSize
	})
}

// isEarlierStateOf reports whether a single server has the database that m created, all its ids, and only later indexes.
func isEarlierStateOf(m *state.Model, later *state.Model) bool {
	isSameDatabase := m.Summary.Origin != 0 && m.Summary.Origin == later.Summary.Origin && !m.Layout.IsOtherHost(later.Layout)
	if !isSameDatabase || m.Database == nil || later.Database == nil || later.Log.First <= m.Log.Last {
		return false
	}
	return len(state.TablesAhead(m.Database.Log, later.Database.Log))+len(state.TablesAhead(m.Database.Dump, later.Database.Log)) == 0
}
