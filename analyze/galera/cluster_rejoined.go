package galera

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze/galera/internal/ondisk"
	"github.com/lastwrite/lastwrite/parse/galera"
)

// A node that is ahead of a bootstrap joins by IST once the new cluster has passed its seqno. It keeps its own write sets, skips
// those that the cluster ordered under the same seqnos, and shares all later ones (measured with MariaDB 10.11).

// hasCommitted reports whether the node has committed a write set that equals one of another node.
func (m *model) hasCommitted(e galera.Entry) bool {
	if !m.cacheFits() || !m.Span.Floor.Reaches(uint64(e.Seqno)) {
		return false
	}
	own, ok := m.Cache.At(uint64(e.Seqno))
	isApplied := ok && !own.Skipped() && !own.Damaged()
	return isApplied && !e.Damaged() && !own.Differs(e)
}

// withoutShared removes the write sets that one of the others has committed too from a tally of the node's cache.
func (m *model) withoutShared(t ondisk.Tally, others ...*model) ondisk.Tally {
	if !m.cacheFits() || t.Data() == 0 {
		return t
	}
	for e := range m.Cache.Index.Range(int64(t.First), int64(t.Last)) {
		hasIt := func(o *model) bool { return o.UUID == m.UUID && o.hasCommitted(e) }
		switch {
		case e.Type() != galera.WriteSetAction, e.Skipped(), !slices.ContainsFunc(others, hasIt):
		case e.TOI():
			t.Schema -= min(t.Schema, 1)
		default:
			t.Transactions -= min(t.Transactions, 1)
		}
	}
	return t
}

// sharedAfterFork counts the write sets with data that two nodes both committed after they had diverged.
func (g *comparison) sharedAfterFork(a, b *model) uint64 {
	own := g.relation(a, b).A
	return own.Data() - a.withoutShared(own, b).Data()
}

// lastDifference returns the highest seqno at which two caches differ, if an equal entry follows it, and otherwise 0.
func lastDifference(a, b *model, r relation) uint64 {
	if r.Diverge == 0 || !r.Overlap {
		return 0
	}
	var last, beforeEqual uint64
	for e := range a.Cache.Index.Range(int64(r.Diverge), int64(r.To)) {
		switch other, ok := b.Cache.At(uint64(e.Seqno)); {
		case ok && e.Differs(other):
			last = uint64(e.Seqno)
			beforeEqual = 0
		case b.hasCommitted(e):
			beforeEqual = last
		}
	}
	return beforeEqual
}
