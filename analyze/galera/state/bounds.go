package state

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/analyze/internal/bound"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
)

// bounds are the seqnos between which a directory's data ends.
type bounds struct {
	Floor   bound.Floor
	Known   bool // Floor is proven
	Ceiling bound.Ceiling
	Seen    uint64 // the highest seqno in any of its files; after a power cut the node may have committed more
	Because string
}

func Exactly(seqno uint64, because string) bounds {
	return bounds{Floor: bound.AtLeast(seqno), Known: true, Ceiling: bound.At(seqno), Seen: seqno, Because: because}
}

// Exact reports whether the position is known exactly.
func (b bounds) Exact() bool { return b.Known && b.Floor.Covers(b.Ceiling) }

// Number returns the position for a sentence, with "at least" unless it is exact.
func (b bounds) Number() string {
	if b.Exact() {
		return prose.Number(b.Last())
	}
	return b.Floor.String()
}

// Seqno is number with its unit.
func (b bounds) Seqno() string {
	return prose.If(!b.Exact(), "at least ") + prose.Seqno(b.Floor.LastProven())
}

// Between returns both bounds for a sentence. The ceiling must be proven.
func (b bounds) Between() string {
	return "between " + prose.Number(b.Floor.LastProven()) + " and " + prose.Number(b.Last())
}

// Last returns the ceiling, or without one the highest seqno that the files show. It counts and
// orders, and proves no absence.
func (b bounds) Last() uint64 {
	if seqno, isProven := b.Ceiling.Index(); isProven {
		return seqno
	}
	return max(b.Floor.LastProven(), b.Seen)
}

// bounds says between which seqnos the data ends. InnoDB's own position is exact where it was
// computed as the server does; otherwise everything that the node stated is a lower bound.
func (m *Model) bounds() bounds {
	e := m.Engine
	if !m.Condition.Usable() && m.Condition != Inconsistent && m.Condition != Backwards {
		return bounds{}
	}
	switch lags := m.PositionMayLag(); {
	case lags && m.Clean() && m.State != nil && m.State.Seqno >= 0:
		return m.savedBounds()
	case lags:
	case m.CrashedInFirstBootstrap():
		return Exactly(0, "cache")
	case e.Exact && (e.UUID == m.UUID && e.Seqno >= 0 || m.Unnamed()):
		return Exactly(uint64(max(e.Seqno, 0)), e.From)
	}
	b := m.lowerBound()
	b.Ceiling = m.ceiling()
	if b.Floor.IsAbove(b.Ceiling) { // the cache is not of this state
		b.Ceiling = bound.Ceiling{}
	}
	if u, seqno, ok := m.SavedPosition(); ok && u == m.UUID && e.Clean && b.Ceiling == bound.At(uint64(seqno)) {
		return Exactly(uint64(seqno), "grastate") // a clean end states its position
	}
	return b
}

// DespiteNewer says what does not depend on the node's files of a newer format.
func (m *Model) DespiteNewer() analyze.Remainder {
	// A fault beside a newer format may only be a part of that format.
	if m.State != nil && m.State.IsNewer() && len(m.State.Faults()) > 0 {
		return analyze.StateRemains
	}

	// What the pages seem to lack may be in the unread redo log. Only an unfinished SST is proven by other files.
	switch {
	case m.Arbitrator, !m.Engine.HasNewerLog(), m.Condition == Incomplete, m.Condition.Usable() && m.Engine.IsRecoverable():
		return analyze.StepsRemain
	}
	return analyze.StateRemains
}

// lowerBound returns the highest position that the node's files state. Beyond the end of the cache only
// InnoDB is believed: a state file may be edited, and a log may be newer than the directory.
func (m *Model) lowerBound() bounds {
	e := m.Engine
	b := bounds{Because: "nothing"}
	if m.CacheFits() {
		b.Seen = m.Cache.Last
	}
	hasCache := b.Seen > 0
	if e.UUID == m.UUID {
		b.Seen = max(b.Seen, uint64(max(e.Seqno, 0)))
	}
	if e.Beyond != nil {
		b.Seen = max(b.Seen, uint64(max(e.Beyond.Seqno, 0)))
	}
	raise := func(seqno int64, from string) {
		isBeyondCache := hasCache && uint64(seqno) > b.Seen
		if seqno < 0 || isBeyondCache || b.Known && b.Floor.Reaches(uint64(seqno)) {
			return
		}
		b.Floor = bound.AtLeast(uint64(seqno))
		b.Known = true
		b.Because = from
	}
	if e.UUID == m.UUID {
		raise(e.Seqno, e.From)
	}
	if u, seqno, ok := m.SavedPosition(); ok && u == m.UUID {
		raise(seqno, "grastate")
	}
	for _, t := range m.Transfers {
		if t.UUID == m.UUID {
			raise(t.Seqno, "transfer")
		}
	}
	for _, s := range m.Log.Bounds {
		if s.UUID == m.UUID {
			raise(s.Seqno, "log")
		}
	}
	for _, s := range m.Log.Views { // printed when everything before it is committed (galera/src/replicator_smm.cpp drain_monitors)
		if s.UUID == m.UUID {
			raise(int64(s.Seqno), "log")
		}
	}
	if !b.Known && e.IsEncrypted() && m.CacheFits() && !m.FlushesLate() {
		raise(m.lastAcknowledged(), "cache")
	}
	return b
}

// ceiling returns the upper bound that the node's own files prove. A node cannot commit what it has not
// received, but its cache shows all of that only if no power cut can have shortened it.
func (m *Model) ceiling() bound.Ceiling {
	e := m.Engine
	if m.HasUndecidedCommits() {
		last := max(e.Seqno, 0) // the redo log was read to its end
		for _, p := range e.Prepared {
			last = max(last, p.Seqno)
		}
		return bound.At(uint64(last))
	}
	if m.hasCachedHistory() && m.hasCompleteCache() {
		return bound.At(m.Cache.Last)
	}
	return bound.Ceiling{}
}

// HasUndecidedCommits reports whether only the fate of prepared transactions keeps the position from being exact.
// The binary log decides it, and was not provided or cannot be read.
func (m *Model) HasUndecidedCommits() bool {
	e := m.Engine
	hasOtherCause := func(d ondisk.Doubt) bool { return d.Cause() != innodb.PreparedUnknown }
	return len(e.Doubts) > 0 && !slices.ContainsFunc(e.Doubts, hasOtherCause) && e.UUID == m.UUID
}

// HasKnownEnd reports whether the node has committed nothing after Span.Last, and has at least prepared that.
func (m *Model) HasKnownEnd() bool { return m.Span.Exact() || m.HasUndecidedCommits() }

// hasCompleteCache reports whether the cache has all that the node received. The provider syncs it when it
// closes, and not while it runs (measured after power cuts with MariaDB 11.8: it ended before InnoDB's position
// on 158 of 172 nodes). The cache of a running server is read through the same memory that the server writes.
func (m *Model) hasCompleteCache() bool { return m.IsWriterAlive() || m.hasClosedCache() }

func (m *Model) hasClosedCache() bool {
	_, _, hasSavedPosition := m.SavedPosition()
	return m.View == nil && (m.Engine.Clean || hasSavedPosition) && !m.logsStartAfterCrash()
}

// HasShortCache reports whether the cache of a crashed node ends before its position, which points to a power cut.
// The next start empties such a cache (gcache/src/GCache_seqno.cpp seqno_reset).
func (m *Model) HasShortCache() bool {
	endsEarly := m.Cache != nil && !m.Cache.HasPagedEnd && m.Span.Floor.Exceeds(m.Cache.Received())
	return m.Span.Known && m.HasCrashed() && endsEarly
}

func (m *Model) Reach() string {
	switch b := m.Span; {
	case b.Exact():
		return b.Seqno()
	case b.Known && b.Ceiling.IsProven():
		return "a seqno " + b.Between()
	case b.Known:
		return b.Seqno()
	case b.Ceiling.IsProven():
		return "at most " + prose.Seqno(b.Last())
	}
	return "an unknown seqno"
}
