package state

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze/internal/bound"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/galera"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
)

// InnoDB's position can be lower than that of the data. NEXTVAL and CREATE TABLE ... SELECT commit without recording
// their seqno, and the truncation of an undo tablespace erases recorded ones (measured with MariaDB 10.11 and 11.8).

// PositionMayLag reports whether the node may have committed write sets after the position in InnoDB.
func (m *Model) PositionMayLag() bool {
	e := m.Engine
	if !e.Exact || e.UUID != m.UUID || e.Seqno < 0 {
		return false
	}

	// The provider saves its own position at a clean stop, so InnoDB alone cannot refute it.
	if u, seqno, ok := m.SavedPosition(); ok && m.Clean() {
		return u == m.UUID && seqno > e.Seqno && !m.isRefutedByCache(uint64(seqno))
	}

	// After a crash, a cache that is ahead is normal. Only an erased position gives a reason for doubt.
	if !e.UndoErased && !m.HasLostSavedSeqno() || !m.hasCachedHistory() {
		return false
	}
	for next := range m.Cache.Index.Range(e.Seqno+1, int64(m.Cache.Last)) {
		if next.Type() != galera.WriteSetAction || next.TOI() {
			break // their positions are stored in the system tablespace
		}
		if !next.Skipped() {
			return true
		}
	}
	return false
}

// HasLostSavedSeqno reports whether a failed start may have reset the seqno of a clean stop in grastate.dat.
// A start that got a donor does not count: it may have cached write sets that it never applied.
func (m *Model) HasLostSavedSeqno() bool {
	seen := &m.Node.Observed
	if !m.Clean() || !m.hasCachedHistory() || seen.HasUnfinishedTransfer() {
		return false
	}

	// A start after a crash leaves the same state files. Without a log, only the write sets show whether a clean stop fits.
	fitsCleanStop := m.Cache.HasUnrecordedEnd && !m.logsStartAfterCrash()
	if !seen.OnlyStartedSinceShutdown() && !fitsCleanStop {
		return false
	}

	// InnoDB records every view, so files that lack one are older than that stop.
	return m.Cache.Tally(uint64(m.Engine.Seqno)+1, m.Cache.Last).Views == 0
}

// MayRecoverTooLow reports whether the server's own recovery may find a lower position than that of the data. It commits
// prepared transactions in the order of a hash table (MariaDB/server sql/handler.cc ha_recover_complete), so an
// earlier one can overwrite the position of the last in their rollback segment.
func (m *Model) MayRecoverTooLow() bool {
	prepared := lists.Where(m.Engine.Prepared, func(p innodb.Prepared) bool { return p.Committed || !m.Engine.Exact })
	if m.Engine.Exact { // only the last commit decides
		prepared = prepared[max(0, len(prepared)-1):]
	}
	return m.IsOutsideCluster() && slices.ContainsFunc(prepared, func(p innodb.Prepared) bool { return p.SharesSegment })
}

func (m *Model) hasCachedHistory() bool { return m.CacheFits() && m.Cache.Last > 0 }

// isRefutedByCache reports whether the gcache shows, independently of InnoDB, that no clean stop has saved a seqno.
func (m *Model) isRefutedByCache(saved uint64) bool {
	if !m.hasCachedHistory() {
		return false
	}

	// A node commits nothing that it has not received, and a clean stop closes the cache.
	c := m.Cache
	if c.IsOpen || c.Received() < saved && !c.HasPagedEnd {
		return true
	}

	// The server records every view in InnoDB, so InnoDB's files are older than a view that they lack.
	return c.Tally(uint64(m.Engine.Seqno)+1, saved).Views > 0
}

// savedBounds returns the position of a cleanly stopped node whose grastate.dat is ahead of InnoDB.
func (m *Model) savedBounds() bounds {
	saved := uint64(m.State.Seqno)
	isConfirmed := m.Engine.UndoErased
	if m.hasCachedHistory() {
		isConfirmed = m.Cache.Received() <= saved
	}
	if isConfirmed {
		return Exactly(saved, "grastate")
	}

	// It is one witness against another: the file may also have been edited.
	return bounds{Floor: bound.AtLeast(uint64(m.Engine.Seqno)), Known: true, Ceiling: bound.At(saved), Seen: saved, Because: m.Engine.From}
}
