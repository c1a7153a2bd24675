package state

import (
	"slices"
	"time"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/cowsql/ondisk"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/cowsql"
)

// A DroppedSegment is a closed segment that a start of a sole voter quarantined, and whose entries the log has not got back. The library
// renames its last closed segment and all open ones, and starts without them (cowsql/raft src/uv_segment.c uvRecoverFromCorruptSegment).
type DroppedSegment struct {
	ondisk.Leftover
	First      uint64 // the first index that neither the log nor a snapshot kept
	Unreadable uint64 // entries of which only the file's name is left
	IsReused   bool   // the server has written other entries from First on
}

// DroppedSegments returns them in the order of their indexes. A member of a cluster gets such entries back from the leader.
func (m *Model) DroppedSegments() (dropped []DroppedSegment) {
	for _, l := range m.QuarantinedByOnlyVoter() {
		name := l.File.Name
		if name.First == 0 || name.Last < name.First || slices.Contains(m.Closed, l.File) || m.HasRestored(l) {
			continue
		}
		d := DroppedSegment{Leftover: l}
		d.First, d.IsReused = m.firstDroppedIndex(name)
		if d.First > name.Last {
			continue
		}
		promised := l.File.Promised()
		d.Unreadable = min(promised-min(promised, uint64(l.Entries)), name.Last-d.First+1)
		dropped = append(dropped, d)
	}
	return dropped
}

func (m *Model) QuarantinedByOnlyVoter() []ondisk.Leftover {
	quarantined := lists.Where(m.Log.Leftovers, func(l ondisk.Leftover) bool { return l.File.Name.Kind == cowsql.KindCorrupt })
	if len(quarantined) == 0 || slices.ContainsFunc(m.EveryConfiguration(), func(c cowsql.Configuration) bool { return c.Voters() > 1 }) {
		return nil
	}
	return quarantined
}

// QuarantineEvent has the time in the name of a quarantined segment, if that has one.
func QuarantineEvent(l ondisk.Leftover, n *analyze.Node) analyze.PastEvent {
	event := analyze.PastEvent{
		Kind: analyze.ProvenLoss, Node: n, Cause: nodestate.Quarantine, From: l.File.Name.First, To: l.File.Name.Last,
		Summary: "a start of " + prose.Name(n.Name) + " dropped a damaged segment with its writes",
	}
	if stamp := ondisk.SetAsideAt(l.File); stamp > 0 {
		event.UTC = time.Unix(0, stamp).UTC()
	}
	return event
}

func QuarantineSentence(l ondisk.Leftover) string {
	return "An earlier start quarantined " + l.File.Name.Of + " because of damage, and the server no longer reads it."
}

// ForgetAcceptedQuarantines removes from the log's leftovers the segments whose loss the operator has accepted. The files stay for ever.
func (m *Model) ForgetAcceptedQuarantines(n *analyze.Node) {
	accepted := lists.Where(m.QuarantinedByOnlyVoter(), func(l ondisk.Leftover) bool { return QuarantineEvent(l, n).Settlement() != "" })
	m.AcceptedQuarantines = append(m.AcceptedQuarantines, accepted...)
	m.Log.Leftovers = lists.Where(m.Log.Leftovers, func(l ondisk.Leftover) bool { return !slices.Contains(accepted, l) })
}

// HasRestored reports whether a repair has put the readable start of a quarantined segment, or an intact copy of it, into the log.
func (m *Model) HasRestored(l ondisk.Leftover) bool {
	name := l.File.Name
	return l.Conflict == 0 && slices.ContainsFunc(m.Closed, func(f *ondisk.File) bool {
		isReadablePart := l.Same > 0 && f.Name.Last == name.First+l.Same-1
		isIntactCopy := f.Name.First == name.First && f.Name.Last == name.Last && (l.Same > 0 || f.Size == l.File.Size)
		return isReadablePart || isIntactCopy
	})
}

// firstDroppedIndex returns an index after the segment if it cost nothing, or if the log counts its entries as a gap.
func (m *Model) firstDroppedIndex(name cowsql.Name) (first uint64, isReused bool) {
	// A repair has put db.bin in its place. The segments that reused its indexes may remain, but are not applied.
	if slices.ContainsFunc(m.Pairs, func(s *ondisk.Snapshot) bool { return s.IsImported() && s.Index >= name.Last }) {
		return name.Last + 1, false
	}

	for _, s := range m.Log.Stretches {
		f := m.File(s.File)
		isLoaded := f != nil && (f.Name.Kind == cowsql.KindClosed || f.Name.Kind == cowsql.KindOpen)
		if isLoaded && name.First <= s.First && s.First <= name.Last {
			return s.First, true
		}
	}
	first = name.First
	if s := m.NewestState(); s != nil {
		first = max(first, s.Index+1)
	}
	if m.Log.Last > name.Last || m.Log.ContiguousFrom(first) >= name.Last {
		return name.Last + 1, false
	}
	return first, false
}

// IsUnreadableOpenSegment reports whether a sole voter has quarantined an open segment with content of which no entry can be read.
// Its name has no indexes. A snapshot that a repair made from db.bin has settled that loss.
func (m *Model) IsUnreadableOpenSegment(l ondisk.Leftover) bool {
	if s := m.NewestSnapshot(); s != nil && s.IsImported() {
		return false
	}
	content := l.File.Content()
	hasContent := l.Entries == 0 && !content.AllZero && content.NonZero >= 0
	return l.File.Name.First == 0 && hasContent && slices.Contains(m.QuarantinedByOnlyVoter(), l)
}

// LastReusedSegment returns the dropped segment whose indexes the server has reused most recently.
func (m *Model) LastReusedSegment() (DroppedSegment, bool) {
	for _, d := range slices.Backward(m.DroppedSegments()) {
		if d.IsReused && d.Unreadable+d.Surplus > 0 {
			return d, true
		}
	}
	return DroppedSegment{}, false
}
