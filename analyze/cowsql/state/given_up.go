package state

import (
	"slices"
	"strconv"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/cowsql/ondisk"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/cowsql"
	"github.com/lastwrite/lastwrite/parse/cowsql/hostlayout"
)

// A recovery leaves one history, and begins another under the same indexes. Entries of the two can have equal terms, and even fit
// each other's gaps, but together they give a database that never existed. This file keeps them apart.

// findGivenUp marks the segments that a recovery has renamed, unless its remaining steps may need them.
func findGivenUp(d *ondisk.Directory) {
	m := &Model{Directory: d}
	for _, f := range d.Leftovers() {
		_, suffix, isSetAside := strings.Cut(f.Name.File, analyze.Aside)
		if isSetAside && f.Name.Kind == cowsql.KindMoved {
			renamedAt, _ := strconv.ParseInt(strings.TrimPrefix(suffix, "-"), 10, 64) // the source of a cut has no time
			f.IsGivenUp = m.hasSuccessor(f) || renamedAt > 0 && m.hasContinuedWithout(f, renamedAt)
		}
	}
}

// hasSuccessor reports whether a file that the server loads has taken the place of a renamed segment.
func (m *Model) hasSuccessor(f *ondisk.File) bool {
	if f.Name.Counter > 0 {
		return m.File(f.Name.Of) != nil
	}
	if s := m.NewestState(); s != nil && s.Index >= f.Name.Last {
		return true
	}

	// A full disk can have left a part of the replacement.
	return slices.ContainsFunc(m.Closed, func(c *ondisk.File) bool {
		return c.Name.First <= f.Name.First && f.Name.First <= c.Name.Last && isWhole(c)
	})
}

// hasContinuedWithout reports whether the log was written after a segment was renamed.
func (m *Model) hasContinuedWithout(f *ondisk.File, renamedAt int64) bool {
	if modified := m.Modified(f).Unix(); modified > 0 && modified <= renamedAt {
		return m.LastWritten().Unix() > renamedAt
	}

	// This copy has lost the times of its files. Steps install a replacement only for a closed segment that is damaged.
	return f.Name.Counter > 0 || isWhole(f)
}

func isWhole(closed *ondisk.File) bool {
	return closed.ReadToEnd() && uint64(closed.Content().Len()) == closed.Promised()
}

// GivenUpSegments returns the files that findGivenUp has marked. They are no part of the log.
func (m *Model) GivenUpSegments() []*ondisk.File {
	return lists.Where(m.Files, func(f *ondisk.File) bool { return f.IsGivenUp })
}

// lastIndexFrom returns the index up to which another directory may fill the gaps in a history of m.
// If a recovery lies between the two, they can have parted anywhere after their last common entry.
func (m *Model) lastIndexFrom(h *ondisk.History, donor *Model) (last uint64) {
	isSetAside := m.IsLeftover(hostlayout.SetAside) || donor.IsLeftover(hostlayout.SetAside)
	if donor == m || !isSetAside && !m.WasRecoveredApartFrom(donor) {
		return AtEnd
	}

	if m.sharesHistory(h, donor) {
		walkBoth(h, donor.Log, 1, AtEnd, func(index uint64, _, _ ondisk.Digest) { last = index })
	}
	return last
}

// WasRecoveredApartFrom reports whether two directories of a single server are in different terms. Only a recovery gives it a new one.
func (m *Model) WasRecoveredApartFrom(other *Model) bool {
	own, theirs := m.Node.Position.Term, other.Node.Position.Term
	return own != theirs && min(own, theirs) > 0 && !m.HasPeers() && !other.HasPeers()
}
