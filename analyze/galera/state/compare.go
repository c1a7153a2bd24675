package state

import "github.com/lastwrite/lastwrite/analyze/galera/ondisk"

// A Relation is how the histories of two directories with one group UUID
// compare.
type Relation struct {
	Overlap    bool         // there are seqnos that both caches hold and both nodes committed
	From, To   uint64       // those seqnos
	Diverge    uint64       // first seqno with different content, 0 if none
	Open       bool         // the caches differ from their first common seqno on, so the split may be older
	A, B       ondisk.Tally // what each side committed from Diverge on
	AMay, BMay uint64       // write sets that each side may have committed beyond what is proven

	Ancestry  ancestry
	Separated WitnessedView // the proof of Diverge, where the caches have none
	// HasRejoined says that the nodes met again after Diverge, and no cache shows from when. Their own writes cannot be counted.
	HasRejoined bool
	// Tables are the tablespaces whose rows differ, if only they show the divergence. Diverge is then the lower position, not where it began.
	Tables []string
	// Backfilled are the added columns that each node has filled with other values, in tables that differ in nothing else. That is no fork.
	Backfilled []string
}

// reversed returns the relation with its sides exchanged.
func (r Relation) reversed() Relation {
	other := r
	other.A = r.B
	other.AMay = r.BMay
	other.B = r.A
	other.BMay = r.AMay
	return other
}

// Fork reports whether both sides committed data of their own.
func (r Relation) Fork() bool { return r.Diverge > 0 && r.A.Data() > 0 && r.B.Data() > 0 }

// MayFork reports whether both sides may have, though it is not proven of one.
func (r Relation) MayFork() bool {
	return r.Diverge > 0 && !r.Fork() && r.A.Data()+r.AMay > 0 && r.B.Data()+r.BMay > 0
}

// Compare finds the first seqno that means different things on two nodes. The
// bytes of a write set are the same on all nodes of one history, but for a few
// header fields that its digest leaves out (galera/src/write_set_ng.hpp).
func Compare(a, b *Model) Relation {
	var r Relation
	if a.UUID != b.UUID || !a.CacheFits() || !b.CacheFits() {
		return r
	}
	x, y := a.Cache.Index, b.Cache.Index
	if x.Len() == 0 || y.Len() == 0 {
		return r
	}
	from := max(x.At(0).Seqno, y.At(0).Seqno)
	to := min(x.At(x.Len()-1).Seqno, y.At(y.Len()-1).Seqno)
	if from > to {
		return r
	}
	r.Overlap, r.From, r.To = true, uint64(from), uint64(to)
	switch seqno, differs := x.FirstDifference(y); {
	case !differs:
	case a.endsBefore(uint64(seqno)) || b.endsBefore(uint64(seqno)): // it is in no table of that node, and its next start discards it
		r.Overlap, r.To = seqno > from, uint64(seqno-1)
	default:
		r.Diverge, r.Open = uint64(seqno), seqno == from && from > 1
		r.A, r.AMay = a.committed(r.Diverge)
		r.B, r.BMay = b.committed(r.Diverge)
	}
	if !r.Overlap {
		return Relation{}
	}
	return r
}

// endsBefore reports whether a node has provably not committed a seqno. The files of a running server lag behind it.
func (m *Model) endsBefore(seqno uint64) bool {
	return m.Condition.Usable() && !m.IsUp() && m.Span.Known && m.Span.Ceiling.AtMost(seqno-1)
}

// committed counts what the node committed from a seqno on; may is what it
// may have committed on top of that.
func (m *Model) committed(from uint64) (t ondisk.Tally, may uint64) {
	if m.Span.Known && m.Span.Floor.Reaches(from) {
		t = m.Cache.Tally(from, m.Span.Floor.LastProven())
	}
	may = t.Unknown // a seqno that the cache lacks may be a transaction
	if !m.Span.Exact() {
		last := m.Span.Last()
		if !m.Span.Ceiling.IsProven() && m.CacheFits() {
			last = max(last, m.Cache.Received())
		}
		beyond := m.Cache.Tally(max(from, m.Span.Floor.FirstUnproven()), last)
		may += beyond.Data() + beyond.Unknown
	}
	return t, may
}
