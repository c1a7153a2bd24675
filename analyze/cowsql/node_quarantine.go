package cowsql

import (
	"slices"
	"time"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/parse/cowsql"
)

// A droppedSegment is a closed segment that a start of a sole voter quarantined, and whose entries the log has not got back. The library
// renames its last closed segment and all open ones, and starts without them (cowsql/raft src/uv_segment.c uvRecoverFromCorruptSegment).
type droppedSegment struct {
	leftover
	First      uint64 // the first index that neither the log nor a snapshot kept
	Unreadable uint64 // entries of which only the file's name is left
	IsReused   bool   // the server has written other entries from First on
}

// droppedSegments returns them in the order of their indexes. A member of a cluster gets such entries back from the leader.
func (m *model) droppedSegments() (dropped []droppedSegment) {
	for _, l := range m.quarantinedByOnlyVoter() {
		name := l.File.Name
		if name.First == 0 || name.Last < name.First || slices.Contains(m.closed, l.File) || m.hasRestored(l) {
			continue
		}
		d := droppedSegment{leftover: l}
		d.First, d.IsReused = m.firstDroppedIndex(name)
		if d.First > name.Last {
			continue
		}
		promised := l.File.promised()
		d.Unreadable = min(promised-min(promised, uint64(l.Entries)), name.Last-d.First+1)
		dropped = append(dropped, d)
	}
	return dropped
}

func (m *model) quarantinedByOnlyVoter() []leftover {
	quarantined := lists.Where(m.Log.Leftovers, func(l leftover) bool { return l.File.Name.Kind == cowsql.KindCorrupt })
	if len(quarantined) == 0 || slices.ContainsFunc(m.everyConfiguration(), func(c cowsql.Configuration) bool { return c.Voters() > 1 }) {
		return nil
	}
	return quarantined
}

// quarantineEvent has the time in the name of a quarantined segment, if that has one.
func (l leftover) quarantineEvent(n *analyze.Node) analyze.PastEvent {
	event := analyze.PastEvent{Kind: analyze.ProvenLoss, Node: n}
	if stamp := setAsideAt(l.File); stamp > 0 {
		event.UTC = time.Unix(0, stamp).UTC()
	}
	return event
}

func (l leftover) quarantineSentence() string {
	return "An earlier start quarantined " + l.File.Name.Of + " because of damage, and the server no longer reads it."
}

// forgetAcceptedQuarantines removes from the log's leftovers the segments whose loss the operator has accepted. The files stay for ever.
func (m *model) forgetAcceptedQuarantines(n *analyze.Node) {
	accepted := lists.Where(m.quarantinedByOnlyVoter(), func(l leftover) bool { return l.quarantineEvent(n).Settlement() != "" })
	m.acceptedQuarantines = append(m.acceptedQuarantines, accepted...)
	m.Log.Leftovers = lists.Where(m.Log.Leftovers, func(l leftover) bool { return !slices.Contains(accepted, l) })
}

// hasRestored reports whether a repair has put the readable start of a quarantined segment, or an intact copy of it, into the log.
func (m *model) hasRestored(l leftover) bool {
	name := l.File.Name
	return l.Conflict == 0 && slices.ContainsFunc(m.closed, func(f *file) bool {
		isReadablePart := l.Same > 0 && f.Name.Last == name.First+l.Same-1
		isIntactCopy := f.Name.First == name.First && f.Name.Last == name.Last && (l.Same > 0 || f.Size == l.File.Size)
		return isReadablePart || isIntactCopy
	})
}

// firstDroppedIndex returns an index after the segment if it cost nothing, or if the log counts its entries as a gap.
func (m *model) firstDroppedIndex(name cowsql.Name) (first uint64, isReused bool) {
	// A repair has put db.bin in its place. The segments that reused its indexes may remain, but are not applied.
	if slices.ContainsFunc(m.pairs, func(s *snapshot) bool { return s.isImported() && s.Index >= name.Last }) {
		return name.Last + 1, false
	}

	for _, s := range m.Log.Stretches {
		f := m.file(s.File)
		isLoaded := f != nil && (f.Name.Kind == cowsql.KindClosed || f.Name.Kind == cowsql.KindOpen)
		if isLoaded && name.First <= s.First && s.First <= name.Last {
			return s.First, true
		}
	}
	first = name.First
	if s := m.newestState(); s != nil {
		first = max(first, s.Index+1)
	}
	if m.Log.Last > name.Last || m.Log.contiguousFrom(first) >= name.Last {
		return name.Last + 1, false
	}
	return first, false
}

// isUnreadableOpenSegment reports whether a sole voter has quarantined an open segment with content of which no entry can be read.
// Its name has no indexes. A snapshot that a repair made from db.bin has settled that loss.
func (m *model) isUnreadableOpenSegment(l leftover) bool {
	if s := m.newestSnapshot(); s != nil && s.isImported() {
		return false
	}
	content := l.File.content()
	hasContent := l.Entries == 0 && !content.AllZero && content.NonZero >= 0
	return l.File.Name.First == 0 && hasContent && slices.Contains(m.quarantinedByOnlyVoter(), l)
}

// lastReusedSegment returns the dropped segment whose indexes the server has reused most recently.
func (m *model) lastReusedSegment() (droppedSegment, bool) {
	for _, d := range slices.Backward(m.droppedSegments()) {
		if d.IsReused && d.Unreadable+d.Surplus > 0 {
			return d, true
		}
	}
	return droppedSegment{}, false
}
