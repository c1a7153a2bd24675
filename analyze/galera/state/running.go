package state

import (
	"cmp"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/analyze/internal/provider"
	"github.com/lastwrite/lastwrite/analyze/rank"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// Survivors returns the nodes whose servers are up, the Primary and most advanced first.
// It returns nil if they are not of one history: then the operator has to choose.
func (g *Comparison) Survivors() []*Model {
	up := lists.Where(g.Nodes, (*Model).IsUp)
	if slices.ContainsFunc(up, (*Model).IsPrimary) {
		slices.SortStableFunc(up, func(a, b *Model) int {
			return cmp.Or(
				rank.Int(b.IsPrimary())-rank.Int(a.IsPrimary()),
				g.CompareBeforeZero(b, a),
				rank.Int(b.Node.Observed.MayServe())-rank.Int(a.Node.Observed.MayServe()))
		})
	} else {
		slices.SortStableFunc(up, func(a, b *Model) int { return cmp.Or(g.CompareBeforeZero(b, a), -g.Furthest(a, b)) })
	}
	if slices.ContainsFunc(up, func(m *Model) bool { return g.RunsApart(m, up[0]) }) {
		return nil
	}
	return up
}

// RunsApart reports whether a running node is on another side of a fork than the running node w.
func (g *Comparison) RunsApart(m, w *Model) bool {
	isSecondPrimary := m.IsPrimary() && g.Relation(m, w).Diverge > 0
	return m.UUID != w.UUID || g.MayHaveForked(m, w) || isSecondPrimary
}

// ContinuingSurvivors returns the survivors if the cluster continues from them without a
// restart: they are Primary, or no stopped node has data that they lack.
func (g *Comparison) ContinuingSurvivors() []*Model {
	up := g.Survivors()
	if len(up) == 0 || g.Options.Choose != "" {
		return nil
	}
	w := up[0]
	hasMore := func(m *Model) bool {
		ahead := !m.Span.Ceiling.IsProven() && !g.EndsWithItsCache(m, w.Span.Floor.LastProven()) ||
			g.Itemise(m, w.Span.Floor.FirstUnproven(), m.Span.Last()).MayHold()
		return !m.IsUp() && (m.UUID != w.UUID || g.MayHaveForked(m, w) || ahead)
	}
	if !w.IsPrimary() && slices.ContainsFunc(g.Usable(), hasMore) {
		return nil
	}
	if w.IsPrimary() && (g.isStaleBootstrap(up) || g.HasStoppedSide(w)) {
		return nil
	}
	return up
}

// HasStoppedSide reports whether a stopped node is on another side of a fork than the running node w. That is the operator's decision.
func (g *Comparison) HasStoppedSide(w *Model) bool {
	return g.ServesBehindMinority(w) || slices.ContainsFunc(g.Usable(), func(m *Model) bool {
		isForeign := m.UUID != w.UUID && m.HasUserTables() && !w.Continues(m)
		return m.IsOutsideCluster() && !m.MayHaveDonorFiles() && (isForeign || g.MayHaveForked(m, w))
	})
}

// DecideForSurvivors is the verdict for a cluster that continues from running servers. The
// positions in their files are behind the servers themselves.
func DecideForSurvivors(up []*Model, missing []ondisk.Peer) analyze.Verdict {
	v := analyze.Verdict{Decided: true, Recommended: up[0].Name(), MostRecent: Names(up)}
	v.Reason = prose.Join(v.MostRecent) + prose.Verb(len(up), " is", " are") + " running."
	if len(missing) > 0 && up[0].Node.Observed.State() == analyze.StateNoQuorum {
		v.Missing, v.Provisional = PeerNames(missing), true
	}
	return v
}

func NodesOf(models []*Model) []*analyze.Node {
	return lists.Map(models, func(m *Model) *analyze.Node { return m.Node })
}

// AbsentFromServing returns the members of a serving cluster that were not analyzed. One that has left is only in wsrep_cluster_address.
func (g *Group) AbsentFromServing() []string {
	if len(g.Missing) > 0 {
		return PeerNames(g.Missing)
	}
	if others := g.configuredDataNodes(g.Up[0]) - len(g.Nodes) - len(g.Options.Lost); others > 0 {
		return []string{prose.Verb(others, "the remaining member", "the remaining members")}
	}
	return nil
}

// MayHaveDonorFiles reports whether a failed SST may have replaced some files. InnoDB's position then says nothing about the tables.
func (m *Model) MayHaveDonorFiles() bool {
	return !m.IsUp() && !provider.HasHistory(m.State) && m.Node.Observed.HasUnfinishedTransfer()
}

// WasReadLater reports whether m is ahead of a serving node only because that was read earlier: its position is a lower
// bound. Then m continues the same write sets, or its log shows a start after that moment.
func (g *Comparison) WasReadLater(m, serving *Model) bool {
	r := g.Relation(m, serving)
	if !serving.IsPrimary() || !m.Span.Floor.ProvesMoreThan(serving.Span.Floor) || r.Diverge > 0 {
		return false
	}
	if r.Overlap && !serving.Span.Floor.Exceeds(r.To) {
		return true
	}
	view := serving.LastView()
	return view != nil && !serving.IsBootstrap(view) && m.Node.Observed.RanAfterReading(&serving.Node.Observed)
}

// ExplainWaits records on each node what its files and its peers show about commits that wait.
func (g *Roster) ExplainWaits() {
	hasJoiner := slices.ContainsFunc(g.Nodes, func(m *Model) bool { return m.Node.Observed.NodeState() == nodestate.Receiving })
	for _, m := range g.Nodes {
		m.Node.Observed.SchemaChange, m.Node.Observed.PeerIsJoining = m.blockingSchemaChange(), hasJoiner
	}
}

// HasRestartedAfterCrash reports whether the running servers restored a crashed view, or have started since a node crashed that is still down.
func (g *Group) HasRestartedAfterCrash(base *Model) bool {
	return slices.ContainsFunc(g.Nodes, func(m *Model) bool {
		if m.IsUp() {
			isMarked := m.Node.Observed.Last == nil && m.View != nil && m.View.Bootstrap
			return isMarked || m.Log.Restored || m.Node.Observed.HasRunSinceRestoredView()
		}
		return m.View != nil && base.View != nil && !SharesRun(m.SavedProcesses(), base.SavedProcesses())
	})
}
