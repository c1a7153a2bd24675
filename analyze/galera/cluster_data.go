package galera

import (
	"fmt"

	"github.com/lastwrite/lastwrite/analyze/galera/internal/ondisk"
	"github.com/lastwrite/lastwrite/analyze/internal/bound"
	"github.com/lastwrite/lastwrite/analyze/prose"
)

// lacks says how much of the data of the recommended node m has not: a seqno
// can also be a change of members. It is "" where that is not known.
func (g *group) lacks(m *model) string {
	if m.isPartlyRestored() {
		return "partly restored"
	}
	if m.Condition == inconsistent {
		return m.voteEvidence().label()
	}
	if m.servesAlone() {
		return "runs without replication"
	}
	if m.Condition == incomplete && !m.Span.Known {
		return "incomplete data"
	}
	if m.Twin != nil {
		return "same data as " + m.Twin.name()
	}
	w := g.node(g.verdict.Recommended)
	if w != nil && g.missesWritesOf(m, w) {
		return "missing the unreplicated writes of " + w.name()
	}
	if w != nil && w.succeeds(m) && m.succeeds(w) {
		return "same writes as " + w.name()
	}
	if w != nil && w.succeeds(m) && m.Crossings[w].isBranch {
		return "no writes since its bootstrap"
	}
	if w != nil && w.continues(m) {
		return "left before " + w.name()
	}
	if w == nil || m.UUID != w.UUID || g.conflict(m, w) || g.missesWritesOf(w, m) {
		return ""
	}
	if !m.Span.Exact() && m.Span.Known && m.Span.Ceiling.IsProven() && m != w {
		return "somewhere " + m.Span.between()
	}
	if !m.Span.Exact() || !w.Span.Floor.IsAbove(m.Span.Ceiling) {
		return ""
	}
	shared := g.reachWithin(m, w)
	t := g.itemise(w, shared.Floor.FirstUnproven(), w.Span.Floor.LastProven())
	qualifier := prose.If(g.mayHoldMore(w), "at least ")
	switch distance := w.Span.Floor.LastProven() - shared.Last(); {
	case g.mayHoldMore(w) && (t.Data() == 0 || t.Unknown > 0):
		return "behind"
	case t.Unknown > 0:
		return ""
	case t.Data() == 0 && g.haveSameRows(m, w):
		return "same data (missed only membership changes)"
	case t.Data() == 0:
		return "same position (diff --tables compares the rows)"
	case t.Data() < distance: // the rest are view changes, or failed certification
		views, skipped := prose.Count(t.Views, "view change"), prose.Count(t.Skipped, "failed write set")
		return fmt.Sprintf("%s%d behind (%s%s%s)", qualifier, distance, prose.Count(t.Data(), "transaction"),
			prose.If(t.Views > 0, ", %s", views), prose.If(t.Skipped > 0, ", %s", skipped))
	}
	return qualifier + prose.Count(t.Data(), "transaction") + " behind"
}

// reachWithin returns how far m reaches in the history of w. The view changes of a stale bootstrap take seqnos that are transactions there.
func (g *comparison) reachWithin(m, w *model) bounds {
	if g.relation(m, w).Diverge > 0 {
		return g.reach[m]
	}
	return m.Span
}

// lead counts the transactions that a has and b lacks, for two nodes of one history.
func (g *comparison) lead(a, b *model) bound.Count {
	var least uint64
	shared := g.reachWithin(b, a)
	if end, isProven := shared.Ceiling.Index(); isProven {
		least = g.itemise(a, end+1, g.reach[a].Floor.LastProven()).Data()
	}
	if !g.reach[a].Ceiling.IsProven() || !b.Span.Known || least > 0 && g.mayHoldMore(a) {
		return bound.Between(least, bound.Ceiling{})
	}
	all := g.itemise(a, shared.Floor.FirstUnproven(), g.reach[a].Last())
	return bound.Between(least, bound.At(all.Data()+all.Unknown))
}

// mayHoldMore reports whether a node may have committed transactions after its lower bound.
func (g *comparison) mayHoldMore(m *model) bool {
	return !m.Span.Exact() && (!m.Span.Ceiling.IsProven() || g.itemise(m, m.Span.Floor.FirstUnproven(), m.Span.Last()).MayHold())
}

// itemise counts what lies between two seqnos, from the cache of whoever
// holds most of it.
func (g *comparison) itemise(owner *model, first, last uint64) ondisk.Tally {
	best := owner.Cache.Tally(first, last)
	for _, m := range g.usable() {
		if m.UUID != owner.UUID || !m.cacheFits() || g.conflict(m, owner) {
			continue
		}
		if t := m.Cache.Tally(first, last); t.Unknown < best.Unknown {
			best = t
		}
	}
	return best
}
