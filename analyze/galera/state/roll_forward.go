package state

import (
	"cmp"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/rank"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// A RollForward brings an intact node or backup up to the position of a damaged node, with
// the transactions in a cache or in binary logs.
type RollForward struct {
	ondisk.Tally          // the seqnos that are replayed
	Base         *Model   // continues the cluster
	Source       *Model   // has the files with them
	Members      []*Model // the replay reaches the end of each
	Damaged      []*Model // have transactions that no intact node has
	Unsure       []*Model // damaged nodes that may have committed more than their caches show
	// MayFail counts the write sets whose replay may fail: schema changes, which Galera
	// replicates without their result, other statements, and fragments of streamed transactions.
	MayFail uint64
}

// IsIntact reports whether a plan can continue from all data that the node's position counts.
func (m *Model) IsIntact() bool {
	return m.Condition.Usable() && !m.Stuck() && !m.HasLostData()
}

// canRollForward reports whether the data of an intact node is exactly that of its position.
func (m *Model) canRollForward() bool {
	doubtful := func(p check.Problem) bool {
		return p.Has(check.NeedsResync) || p.Impact.LossUnknown != "" && m.Backup == nil
	}
	isExact := m.Span.Exact() && m.Condition != SchemaChange && !m.Unnamed()
	return isExact && !slices.ContainsFunc(m.Problems, doubtful)
}

// NoReplayPlan is why Kubernetes and Pacemaker get no plan that rolls forward.
const NoReplayPlan = "No plan rolls forward here, because a manager starts the nodes"

// IsOffered reports whether a plan can contain the replay. Otherwise the operator is told how to do it.
func (r *RollForward) IsOffered() bool { return r.Base.Host().CanReplay() }

// lastShown returns the highest seqno that the files of a node show, and whether they show its end at all.
func (g *Comparison) lastShown(m *Model) (seqno uint64, known bool) {
	if b := g.Reach[m]; m.Condition.Usable() {
		return b.Last(), b.Ceiling.IsProven() || g.EndsWithItsCache(m, b.Last())
	}
	seqno, known = m.LastShownSeqno()
	return max(seqno, m.Span.Last()), known
}

// FindRollForward returns nil unless a damaged node is ahead of every intact one in the same
// history, and the files hold every seqno from an intact node to the most advanced node.
func (g *Group) FindRollForward() *RollForward {
	intact := lists.Where(g.Nodes, (*Model).IsIntact)
	bases := lists.Where(intact, (*Model).canRollForward)
	if len(g.Up) > 0 || len(bases) == 0 || g.Undecidable(g.Usable())+g.StrayWrites(g.Usable()) != "" || slices.ContainsFunc(g.Nodes, g.WroteAlone) {
		return nil
	}
	base := slices.MinFunc(bases, func(a, b *Model) int {
		return cmp.Or(rank.Int(b.Host().CanReplay())-rank.Int(a.Host().CanReplay()), -g.Furthest(a, b), g.Prefer(a, b))
	})
	// A node that was voted out has applied other changes than those in the write sets.
	members := lists.Where(g.Nodes, func(m *Model) bool {
		return m.UUID == base.UUID && m.Condition != Inconsistent && (m.Condition.Usable() || m.HadOwnData())
	})
	// The most advanced node is the first choice as a source: the others only borrow its cache.
	slices.SortStableFunc(members, func(a, b *Model) int {
		endA, _ := g.lastShown(a)
		endB, _ := g.lastShown(b)
		return cmp.Compare(endB, endA)
	})
	var best *RollForward
	for _, source := range members {
		if r := g.rollForwardWith(base, source, members); r != nil && (best == nil || r.Last > best.Last) {
			best = r
		}
	}
	return best
}

// rollForwardWith returns nil unless the files of source take base to the end of all members.
func (g *Group) rollForwardWith(base, source *Model, members []*Model) *RollForward {
	first, ends := base.Span.Floor.FirstUnproven(), map[*Model]uint64{}
	var intactEnd, end uint64
	for _, m := range members {
		seqno, known := g.lastShown(m)
		r := g.Relation(m, source)
		switch {
		case !known, r.Diverge > 0 && (r.Open || r.A.Data()+r.AMay > 0), m != source && g.Suspicion(m, source) != "":
			return nil
		case r.Diverge > 0: // it went on alone, with view changes only
			seqno = min(seqno, r.Diverge-1)
		}
		if m == base {
			first = seqno + 1
		}
		if ends[m], end = seqno, max(end, seqno); m.IsIntact() {
			intactEnd = max(intactEnd, seqno)
		}
	}
	r := &RollForward{Base: base, Source: source, Members: members}
	r.Damaged = lists.Where(members, func(m *Model) bool { return g.Itemise(m, intactEnd+1, ends[m]).MayHold() })
	if len(r.Damaged) == 0 || !r.fromCache(first, end) && !g.fromAllFiles(r, first, end) || r.Data() == 0 {
		return nil
	}
	r.Unsure = lists.Where(members, func(m *Model) bool { return !m.IsIntact() && !m.HasProvenEnd() })
	return r
}

// fromCache takes the seqnos from the cache of the source, which also works with a bundle. It
// includes write sets after end: the node had certified them, and clients may rely on them.
func (r *RollForward) fromCache(first, end uint64) bool {
	c := r.Source.Cache
	if !r.Source.CacheFits() || c.IntactUntil(first) < end {
		return false
	}
	r.Tally = c.Tally(first, c.IntactUntil(first))
	r.MayFail = r.Data() - c.PlainTransactions(r.First, r.Last)
	return true
}

// fromAllFiles has the transactions read as extract would: also from binary logs, page files
// and the caches of other nodes.
func (g *Group) fromAllFiles(r *RollForward, first, end uint64) bool {
	found, ok := g.readReplay(r.Source, r.Base, first, end)
	r.Tally, r.MayFail = ondisk.Tally{First: first, Last: end, Transactions: found.Transactions}, found.Statements
	return ok && !found.Forked && found.First == first && found.Last == end
}

func (g *Group) readReplay(source, base *Model, first, last uint64) (analyze.Replayable, bool) {
	if g.Options.ReadReplay == nil {
		return analyze.Replayable{}, false
	}
	return g.Options.ReadReplay(source.Node, base.Node, lists.Map(g.Nodes, func(m *Model) *analyze.Node { return m.Node }), first, last)
}

// ReplayMarker is the table that replay.sh has on the server from its start to its end.
const ReplayMarker = "lastwrite_replay_unfinished"

// ReplayMarker returns a file of that table, "" if the node has none.
func (m *Model) ReplayMarker() string {
	for _, ending := range []string{".frm", ".ibd"} {
		if file := m.Layout.DataFile("mysql/" + ReplayMarker + ending); m.Has(file) && m.Condition.Usable() {
			return file
		}
	}
	return ""
}

// HasUnfinishedReplay also holds before the first and after the last transaction, if the record of a script says so.
func (m *Model) HasUnfinishedReplay() bool {
	return m.ReplayMarker() != "" || m.Condition.Usable() && m.Node.AwaitsReplay()
}
