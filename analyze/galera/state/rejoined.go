package state

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/galera"
	"github.com/lastwrite/lastwrite/parse/logs/serverlog"
)

// A node that is ahead of a bootstrap joins by IST once the new cluster has passed its seqno. It keeps its own write sets, skips
// those that the cluster ordered under the same seqnos, and shares all later ones (measured with MariaDB 10.11).

// HasCommitted reports whether the node has committed a write set that equals one of another node.
func (m *Model) HasCommitted(e galera.Entry) bool {
	if !m.CacheFits() || !m.Span.Floor.Reaches(uint64(e.Seqno)) {
		return false
	}
	own, ok := m.Cache.At(uint64(e.Seqno))
	isApplied := ok && !own.Skipped() && !own.Damaged()
	return isApplied && !e.Damaged() && !own.Differs(e)
}

// WithoutShared removes the write sets that one of the others has committed too from a tally of the node's cache.
func (m *Model) WithoutShared(t ondisk.Tally, others ...*Model) ondisk.Tally {
	if !m.CacheFits() || t.Data() == 0 {
		return t
	}
	for e := range m.Cache.Index.Range(int64(t.First), int64(t.Last)) {
		hasIt := func(o *Model) bool { return o.UUID == m.UUID && o.HasCommitted(e) }
		switch {
		case e.Type() != galera.WriteSetAction, e.Skipped(), !slices.ContainsFunc(others, hasIt):
		case e.TOI():
			t.Schema -= min(t.Schema, 1)
			t.Bytes -= min(t.Bytes, uint64(e.Size))
		default:
			t.Transactions -= min(t.Transactions, 1)
			t.Bytes -= min(t.Bytes, uint64(e.Size))
		}
	}
	return t
}

// SharedAfterFork counts the write sets with data that two nodes both committed after they had diverged.
func (g *Comparison) SharedAfterFork(a, b *Model) uint64 {
	own := g.Relation(a, b).A
	return own.Data() - a.WithoutShared(own, b).Data()
}

// OwnWritesOfVotedOut counts the write sets that a voted-out node has committed on a branch of its own, and that o lacks.
// It is 0 unless the caches show that branch.
func (g *Comparison) OwnWritesOfVotedOut(m, o *Model) uint64 {
	r := g.Relation(m, o)
	isCounted := m.Span.Exact() && r.Diverge > 0 && r.AMay == 0
	if m.Condition != Inconsistent || !isCounted {
		return 0
	}
	return m.WithoutShared(r.A, o).Data()
}

// lastDifference returns the highest seqno at which two caches differ, if an equal entry follows it, and otherwise 0.
func lastDifference(a, b *Model, r Relation) uint64 {
	if r.Diverge == 0 || !r.Overlap {
		return 0
	}
	var last, beforeEqual uint64
	for e := range a.Cache.Index.Range(int64(r.Diverge), int64(r.To)) {
		switch other, ok := b.Cache.At(uint64(e.Seqno)); {
		case ok && e.Differs(other):
			last = uint64(e.Seqno)
			beforeEqual = 0
		case b.HasCommitted(e):
			beforeEqual = last
		}
	}
	return beforeEqual
}

// loggedFork returns the view in which one of two stopped nodes committed apart from the other, if no SST has followed.
// It is for caches that begin after that view. An IST, or the attempt of one, makes such nodes look like one history.
func (g *Comparison) loggedFork(a, b *Model, r Relation) (WitnessedView, bool) {
	if r.Diverge > 0 || a.UUID != b.UUID || a.IsUp() || b.IsUp() {
		return WitnessedView{}, false
	}

	// Of nodes that have stayed apart, the last views show the fork, and their writes can be counted.
	isApart := !HaveEndedTogether(a, b)
	if _, isCountable := g.separatingView(byPosition(a, b)); isApart && isCountable {
		return WitnessedView{}, false
	}

	for _, pair := range [][2]*Model{{a, b}, {b, a}} {
		m := pair[0]
		rivals := map[uint64]*ondisk.Sighting{}
		for _, view := range pair[1].viewsSinceSST() {
			rivals[view.Seqno] = view
		}
		for _, view := range m.viewsSinceSST() {
			rival := rivals[view.Seqno]
			isCompared := r.Overlap && r.From <= view.Seqno
			if isCompared || rival == nil || SharesRun(rival.Processes(), view.Processes()) || !m.hasLoggedWritesIn(view) {
				continue
			}

			// A stale bootstrap without a later transaction is only behind.
			if own, may := pair[1].committed(view.Seqno + 1); !isApart || own.Data()+may > 0 {
				return WitnessedView{view, m}, true
			}
		}
	}
	return WitnessedView{}, false
}

// HaveEndedTogether reports whether the last views of two nodes are of one Primary Component.
func HaveEndedTogether(a, b *Model) bool {
	x, y := a.LastView(), b.LastView()
	return x != nil && y != nil && SharesRun(x.Processes(), y.Processes())
}

// viewsSinceSST returns the views that the node's tables have gone through. That takes a log which reaches its last view.
func (m *Model) viewsSinceSST() []*ondisk.Sighting {
	last := m.LastView()
	if last == nil || !slices.ContainsFunc(m.Log.Views, func(s ondisk.Sighting) bool { return s.Seqno == last.Seqno }) {
		return nil
	}
	sst := m.Log.LastSST
	return lists.Where(m.PrimaryViews(), func(s *ondisk.Sighting) bool {
		return sst == nil || m.Log.Precedes(sst.Span, s.Source)
	})
}

// hasLoggedWritesIn reports whether the log states a position after a view, and before any later view.
func (m *Model) hasLoggedWritesIn(view *ondisk.Sighting) bool {
	isAfter := func(at parse.Span) bool { return m.Log.Precedes(view.Source, at) }
	next := lists.First(m.Log.Views, func(s ondisk.Sighting) bool { return s.Primary && s.Seqno > view.Seqno && isAfter(s.Source) })
	return slices.ContainsFunc(m.Log.Bounds, func(b ondisk.LogLine) bool {
		isInView := isAfter(b.Span) && m.Log.Precedes(b.Span, next.Source) && uint64(b.Seqno) < next.Seqno
		if !next.Primary { // it is the last view
			isInView = isAfter(b.Span) && m.Span.Floor.Reaches(uint64(b.Seqno))
		}
		mayIncludeIST := b.Field == string(serverlog.SSTInstalled) || b.Field == string(serverlog.ISTReceived)
		return isInView && !mayIncludeIST && b.UUID == view.UUID && uint64(b.Seqno) > view.Seqno
	})
}
