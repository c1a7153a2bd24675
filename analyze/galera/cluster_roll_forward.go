package galera

import (
	"cmp"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/internal/ondisk"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/rank"
)

// A rollForward brings an intact node or backup up to the position of a damaged node, with
// the transactions in a cache or in binary logs.
type rollForward struct {
	ondisk.Tally          // the seqnos that are replayed
	base         *model   // continues the cluster
	source       *model   // has the files with them
	members      []*model // the replay reaches the end of each
	damaged      []*model // have transactions that no intact node has
	unsure       []*model // damaged nodes that may have committed more than their caches show
	// unproven counts the write sets whose replay may fail: schema changes, which Galera
	// replicates without their result, other statements, and fragments of streamed transactions.
	unproven uint64
}

// isIntact reports whether a plan can continue from all data that the node's position counts.
func (m *model) isIntact() bool {
	return m.Condition.usable() && !m.stuck() && !m.hasLostData()
}

// canRollForward reports whether the data of an intact node is exactly that of its position.
func (m *model) canRollForward() bool {
	doubtful := func(p check.Problem) bool {
		return p.Has(check.NeedsResync) || p.Impact.LossUnknown != "" && m.Backup == nil
	}
	isExact := m.Span.Exact() && m.Condition != schemaChange && !m.unnamed()
	return isExact && !slices.ContainsFunc(m.Problems, doubtful)
}

// noReplayPlan is why Kubernetes and Pacemaker get no plan that rolls forward.
const noReplayPlan = "No plan rolls forward here, because a manager starts the nodes"

// isOffered reports whether a plan can contain the replay. Otherwise the operator is told how to do it.
func (r *rollForward) isOffered() bool { return r.base.host().CanReplay() }

// lastShown returns the highest seqno that the files of a node show, and whether they show its end at all.
func (g *comparison) lastShown(m *model) (seqno uint64, known bool) {
	if b := g.reach[m]; m.Condition.usable() {
		return b.Last(), b.Ceiling.IsProven() || g.endsWithItsCache(m, b.Last())
	}
	seqno, known = m.lastShownSeqno()
	return max(seqno, m.Span.Last()), known
}

// findRollForward returns nil unless a damaged node is ahead of every intact one in the same
// history, and the files hold every seqno from an intact node to the most advanced node.
func (g *group) findRollForward() *rollForward {
	intact := lists.Where(g.nodes, (*model).isIntact)
	bases := lists.Where(intact, (*model).canRollForward)
	if len(g.up) > 0 || len(bases) == 0 || g.undecidable(g.usable())+g.strayWrites(g.usable()) != "" || slices.ContainsFunc(g.nodes, g.wroteAlone) {
		return nil
	}
	base := slices.MinFunc(bases, func(a, b *model) int {
		return cmp.Or(rank.Int(b.host().CanReplay())-rank.Int(a.host().CanReplay()), -g.furthest(a, b), g.prefer(a, b))
	})
	// A node that was voted out has applied other changes than those in the write sets.
	members := lists.Where(g.nodes, func(m *model) bool {
		return m.UUID == base.UUID && m.Condition != inconsistent && (m.Condition.usable() || m.hadOwnData())
	})
	// The most advanced node is the first choice as a source: the others only borrow its cache.
	slices.SortStableFunc(members, func(a, b *model) int {
		endA, _ := g.lastShown(a)
		endB, _ := g.lastShown(b)
		return cmp.Compare(endB, endA)
	})
	var best *rollForward
	for _, source := range members {
		if r := g.rollForwardWith(base, source, members); r != nil && (best == nil || r.Last > best.Last) {
			best = r
		}
	}
	return best
}

// rollForwardWith returns nil unless the files of source take base to the end of all members.
func (g *group) rollForwardWith(base, source *model, members []*model) *rollForward {
	first, ends := base.Span.Floor.FirstUnproven(), map[*model]uint64{}
	var intactEnd, end uint64
	for _, m := range members {
		seqno, known := g.lastShown(m)
		r := g.relation(m, source)
		switch {
		case !known, r.Diverge > 0 && (r.Open || r.A.Data()+r.AMay > 0), m != source && g.suspicion(m, source) != "":
			return nil
		case r.Diverge > 0: // it went on alone, with view changes only
			seqno = min(seqno, r.Diverge-1)
		}
		if m == base {
			first = seqno + 1
		}
		if ends[m], end = seqno, max(end, seqno); m.isIntact() {
			intactEnd = max(intactEnd, seqno)
		}
	}
	r := &rollForward{base: base, source: source, members: members}
	r.damaged = lists.Where(members, func(m *model) bool { return g.itemise(m, intactEnd+1, ends[m]).MayHold() })
	if len(r.damaged) == 0 || !r.fromCache(first, end) && !g.fromAllFiles(r, first, end) || r.Data() == 0 {
		return nil
	}
	r.unsure = lists.Where(members, func(m *model) bool { return !m.isIntact() && !m.hasProvenEnd() })
	return r
}

// fromCache takes the seqnos from the cache of the source, which also works with a bundle. It
// includes write sets after end: the node had certified them, and clients may rely on them.
func (r *rollForward) fromCache(first, end uint64) bool {
	c := r.source.Cache
	if !r.source.cacheFits() || c.IntactUntil(first) < end {
		return false
	}
	r.Tally = c.Tally(first, c.IntactUntil(first))
	r.unproven = r.Data() - c.PlainTransactions(r.First, r.Last)
	return true
}

// fromAllFiles has the transactions read as extract would: also from binary logs, page files
// and the caches of other nodes.
func (g *group) fromAllFiles(r *rollForward, first, end uint64) bool {
	found, ok := g.readReplay(r.source, r.base, first, end)
	r.Tally, r.unproven = ondisk.Tally{First: first, Last: end, Transactions: found.Transactions}, found.Statements
	return ok && !found.Forked && found.First == first && found.Last == end
}

func (g *group) readReplay(source, base *model, first, last uint64) (analyze.Replayable, bool) {
	if g.options.ReadReplay == nil {
		return analyze.Replayable{}, false
	}
	return g.options.ReadReplay(source.Node, base.Node, lists.Map(g.nodes, func(m *model) *analyze.Node { return m.Node }), first, last)
}
