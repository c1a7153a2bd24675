package galera

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/parse/galera"
)

// reinstateCandidates reinstates the nodes with an invalidated position that are ahead of all usable ones, and the one that the operator
// has chosen. It reports whether there were any. A node that has provably lost a vote stays unusable.
func (g *comparison) reinstateCandidates() bool {
	usable := g.usable()
	candidates := lists.Where(g.nodes, func(m *model) bool {
		if m.Condition != inconsistent || m.voteEvidence() == voteProven {
			return false
		}
		peers := lists.Where(usable, func(o *model) bool { return o.UUID == m.UUID })
		isAhead := len(peers) > 0 && !slices.ContainsFunc(peers, func(o *model) bool { return !g.hasWritesBeyond(m, o) })
		return m.name() == g.options.Choose || isAhead && !m.mayHaveDonorFiles()
	})
	for _, m := range candidates {
		m.reinstate()
	}
	return len(candidates) > 0
}

// hasWritesBeyond reports whether m has committed write sets that o has not, apart from one on which they may have voted.
func (g *comparison) hasWritesBeyond(m, o *model) bool {
	r := g.relation(m, o)
	if r.Diverge == 0 {
		isAbove := m.Span.Known && !o.isUp() && m.Span.Floor.IsAbove(o.Span.Ceiling)
		return isAbove && m.Cache.Tally(o.Span.Last()+1, m.Span.Floor.LastProven()).MayHold()
	}
	if e, ok := o.Cache.At(r.Diverge); ok && e.Type() == galera.WriteSetAction && m.mayBeVotedOut() {
		return r.A.Data() > 1
	}
	return r.A.Data() > 0
}

// stoppedAhead returns the stopped nodes that have writes which the running node w lacks, while w has none of its own.
func (g *comparison) stoppedAhead(w *model) []*model {
	return lists.Where(g.usable(), func(m *model) bool {
		r := g.relation(m, w)
		hasOwnWrites := r.Diverge > 0 && r.A.Data() > 0
		return !m.isUp() && m.UUID == w.UUID && hasOwnWrites && !g.conflict(m, w)
	})
}

// isStaleBootstrap reports whether the running nodes were bootstrapped behind at least as many stopped ones, and have no writes of their own yet.
func (g *comparison) isStaleBootstrap(up []*model) bool {
	ahead := lists.Where(g.stoppedAhead(up[0]), func(m *model) bool { return m.Span.Floor.ProvesMoreThan(up[0].Span.Floor) })
	return len(ahead) >= len(up)
}

// servesBehindMinority reports whether w is in a Primary Component that lacks the writes of fewer stopped nodes than it has members.
// To stop that cluster, or to give up those writes, is the operator's decision.
func (g *comparison) servesBehindMinority(w *model) bool {
	up := g.survivors()
	hasOwnData := func(m *model) bool { return m.isOutsideCluster() && !m.mayHaveDonorFiles() }
	return w.isPrimary() && len(up) > 0 && slices.ContainsFunc(g.stoppedAhead(w), hasOwnData) && !g.isStaleBootstrap(up)
}
