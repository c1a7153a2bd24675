package state

import (
	"slices"

	"github.com/lastwrite/lastwrite/kit/lists"
)

// ReinstateCandidates reinstates the nodes with an invalidated position that are ahead of all usable ones, and the one that the operator
// has chosen. It reports whether there were any. A node that has provably lost a vote stays unusable.
func (g *Comparison) ReinstateCandidates() bool {
	usable := g.Usable()
	candidates := lists.Where(g.Nodes, func(m *Model) bool {
		if m.Condition != Inconsistent || m.VoteEvidence() == VoteProven {
			return false
		}
		peers := lists.Where(usable, func(o *Model) bool { return o.UUID == m.UUID })
		isAhead := len(peers) > 0 && !slices.ContainsFunc(peers, func(o *Model) bool { return !g.hasWritesBeyond(m, o) })
		return m.Name() == g.Options.Choose || isAhead && !m.MayHaveDonorFiles()
	})
	for _, m := range candidates {
		m.reinstate()
	}
	return len(candidates) > 0
}

// hasWritesBeyond reports whether m has committed write sets that o has not.
func (g *Comparison) hasWritesBeyond(m, o *Model) bool {
	r := g.Relation(m, o)
	if r.Diverge == 0 {
		isAbove := m.Span.Known && !o.IsUp() && m.Span.Floor.IsAbove(o.Span.Ceiling)
		return isAbove && m.Cache.Tally(o.Span.Last()+1, m.Span.Floor.LastProven()).MayHold()
	}
	return r.A.Data() > 0
}

// stoppedAhead returns the stopped nodes that have writes which the running node w lacks, while w has none of its own.
func (g *Comparison) stoppedAhead(w *Model) []*Model {
	return lists.Where(g.Usable(), func(m *Model) bool {
		r := g.Relation(m, w)
		hasOwnWrites := r.Diverge > 0 && r.A.Data() > 0
		return !m.IsUp() && m.UUID == w.UUID && hasOwnWrites && !g.Conflict(m, w)
	})
}

// isStaleBootstrap reports whether the running nodes were bootstrapped behind at least as many stopped ones, and have no writes of their own yet.
func (g *Comparison) isStaleBootstrap(up []*Model) bool {
	ahead := lists.Where(g.stoppedAhead(up[0]), func(m *Model) bool { return m.Span.Floor.ProvesMoreThan(up[0].Span.Floor) })
	return len(ahead) >= len(up)
}

// ServesBehindMinority reports whether w is in a Primary Component that lacks the writes of fewer stopped nodes than it has members.
// To stop that cluster, or to give up those writes, is the operator's decision.
func (g *Comparison) ServesBehindMinority(w *Model) bool {
	up := g.Survivors()
	hasOwnData := func(m *Model) bool { return m.IsOutsideCluster() && !m.MayHaveDonorFiles() }
	return w.IsPrimary() && len(up) > 0 && slices.ContainsFunc(g.stoppedAhead(w), hasOwnData) && !g.isStaleBootstrap(up)
}
