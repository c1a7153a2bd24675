package galera

import (
	"cmp"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/internal/ondisk"
	"github.com/lastwrite/lastwrite/analyze/internal/provider"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/analyze/rank"
)

// survivors returns the nodes whose servers are up, the Primary and most advanced first.
// It returns nil if they are not of one history: then the operator has to choose.
func (g *comparison) survivors() []*model {
	up := lists.Where(g.nodes, (*model).isUp)
	if slices.ContainsFunc(up, (*model).isPrimary) {
		slices.SortStableFunc(up, func(a, b *model) int {
			return cmp.Or(
				rank.Int(b.isPrimary())-rank.Int(a.isPrimary()),
				g.compareBeforeZero(b, a),
				rank.Int(b.Node.Observed.MayServe())-rank.Int(a.Node.Observed.MayServe()))
		})
	} else {
		slices.SortStableFunc(up, func(a, b *model) int { return cmp.Or(g.compareBeforeZero(b, a), -g.furthest(a, b)) })
	}
	if slices.ContainsFunc(up, func(m *model) bool { return g.runsApart(m, up[0]) }) {
		return nil
	}
	return up
}

// runsApart reports whether a running node is on another side of a fork than the running node w.
func (g *comparison) runsApart(m, w *model) bool {
	isSecondPrimary := m.isPrimary() && g.relation(m, w).Diverge > 0
	return m.UUID != w.UUID || g.mayHaveForked(m, w) || isSecondPrimary
}

// continuingSurvivors returns the survivors if the cluster continues from them without a
// restart: they are Primary, or no stopped node has data that they lack.
func (g *comparison) continuingSurvivors() []*model {
	up := g.survivors()
	if len(up) == 0 || g.options.Choose != "" {
		return nil
	}
	w := up[0]
	hasMore := func(m *model) bool {
		ahead := !m.Span.Ceiling.IsProven() && !g.endsWithItsCache(m, w.Span.Floor.LastProven()) ||
			g.itemise(m, w.Span.Floor.FirstUnproven(), m.Span.Last()).MayHold()
		return !m.isUp() && (m.UUID != w.UUID || g.mayHaveForked(m, w) || ahead)
	}
	if !w.isPrimary() && slices.ContainsFunc(g.usable(), hasMore) {
		return nil
	}
	if w.isPrimary() && (g.isStaleBootstrap(up) || g.hasStoppedSide(w)) {
		return nil
	}
	return up
}

// hasStoppedSide reports whether a stopped node is on another side of a fork than the running node w. That is the operator's decision.
func (g *comparison) hasStoppedSide(w *model) bool {
	return g.servesBehindMinority(w) || slices.ContainsFunc(g.usable(), func(m *model) bool {
		isForeign := m.UUID != w.UUID && m.hasUserTables() && !w.continues(m)
		return m.isOutsideCluster() && !m.mayHaveDonorFiles() && (isForeign || g.mayHaveForked(m, w))
	})
}

// decideForSurvivors is the verdict for a cluster that continues from running servers. The
// positions in their files are behind the servers themselves.
func decideForSurvivors(up []*model, missing []ondisk.Peer) analyze.Verdict {
	v := analyze.Verdict{Decided: true, Recommended: up[0].name(), MostRecent: names(up)}
	v.Reason = prose.Join(v.MostRecent) + prose.Verb(len(up), " is", " are") + " running."
	if len(missing) > 0 && up[0].Node.Observed.State() == analyze.StateNoQuorum {
		v.Missing, v.Provisional = peerNames(missing), true
	}
	return v
}

func nodesOf(models []*model) []*analyze.Node {
	return lists.Map(models, func(m *model) *analyze.Node { return m.Node })
}

// absentFromServing returns the members of a serving cluster that were not analyzed. One that has left is only in wsrep_cluster_address.
func (g *group) absentFromServing() []string {
	if len(g.missing) > 0 {
		return peerNames(g.missing)
	}
	if others := g.configuredDataNodes(g.up[0]) - len(g.nodes) - len(g.options.Lost); others > 0 {
		return []string{prose.Verb(others, "the remaining member", "the remaining members")}
	}
	return nil
}

// mayHaveDonorFiles reports whether a failed SST may have replaced some files. InnoDB's position then says nothing about the tables.
func (m *model) mayHaveDonorFiles() bool {
	return !m.isUp() && !provider.HasHistory(m.State) && m.Node.Observed.HasUnfinishedTransfer()
}

// wasReadLater reports whether m is ahead of a serving node only because that was read earlier: its position is a lower
// bound. Then m continues the same write sets, or its log shows a start after that moment.
func (g *comparison) wasReadLater(m, serving *model) bool {
	r := g.relation(m, serving)
	if !serving.isPrimary() || !m.Span.Floor.ProvesMoreThan(serving.Span.Floor) || r.Diverge > 0 {
		return false
	}
	if r.Overlap && !serving.Span.Floor.Exceeds(r.To) {
		return true
	}
	view := serving.lastView()
	return view != nil && !serving.isBootstrap(view) && m.Node.Observed.RanAfterReading(&serving.Node.Observed)
}

// shareSchemaChange records on all nodes that one is executing a schema change. Those that have finished it wait for the slowest.
func (g *roster) shareSchemaChange() {
	isInProgress := slices.ContainsFunc(g.nodes, (*model).isChangingSchema)
	for _, m := range g.nodes {
		m.Node.Observed.PeerChangesSchema = isInProgress
	}
}

// hasRestartedAfterCrash reports whether the running servers restored a crashed view, or have started since a node crashed that is still down.
func (g *group) hasRestartedAfterCrash(base *model) bool {
	return slices.ContainsFunc(g.nodes, func(m *model) bool {
		if m.isUp() {
			isMarked := m.Node.Observed.Last == nil && m.View != nil && m.View.Bootstrap
			return isMarked || m.Log.Restored || m.Node.Observed.HasRunSinceRestoredView()
		}
		return m.View != nil && base.View != nil && !sharesRun(m.savedProcesses(), base.savedProcesses())
	})
}
