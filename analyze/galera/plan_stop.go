package galera

import (
	"cmp"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/internal/provider"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/analyze/recovery"
)

// stopping ends every server of the cluster.
func (g *group) stopping() []recovery.Action {
	nodes := lists.Where(g.nodes, func(m *model) bool {
		sharesHost := m.aside() != "" && len(g.besides(m)) > 0 || g.hasSuccessor(m)
		return !sharesHost
	})
	if !slices.ContainsFunc(nodes, (*model).mayBeWaiting) {
		return withHintOnHungStart(stopEverywhere(lists.Map(nodes, (*model).host)), nodes)
	}
	stop := do.Stop{Force: true, Why: "a server that waits for the cluster ignores the stop, and is then killed"}
	if slices.ContainsFunc(nodes, func(m *model) bool { return canRestoreView(m, nodes) && len(m.View.Members) < len(nodes) }) {
		nodes = inStopOrder(nodes)
		stop.InTurn = true
		stop.Why = "do this on one node after another, in this order, or the others may form a cluster. " + prose.Sentence(stop.Why)
	}
	return do.OnEach(lists.Map(nodes, (*model).host), stop)
}

// withHintOnHungStart tells how to end a start that the files do not show. A unit that recovers no position, as Red Hat's,
// leaves them as the crash did while its server waits for the cluster and ignores the stop (measured with MariaDB 11.8).
func withHintOnHungStart(stops []recovery.Action, nodes []*model) []recovery.Action {
	mayHideStart := func(m *model) bool {
		return m.host().UsesSystemd() && m.hasCrashed() && m.View != nil && m.unitState() == ""
	}
	if !slices.ContainsFunc(nodes, mayHideStart) {
		return stops
	}

	for i := range stops {
		stops[i].Why += ". If it hangs because the server waits for the cluster, use systemctl kill -s KILL on that unit"
	}
	return stops
}

// mayBeWaiting reports whether a unit was seen waiting for the cluster, or may have been while its files were copied.
func (m *model) mayBeWaiting() bool {
	mayHaveStarted := m.wasStartedAfterCrash() || m.Engine.IsEncrypted() && m.hasShortCache()
	mayRun := !m.Node.Observed.Stopped && m.View != nil && mayHaveStarted
	awaitsDonor := !m.isDown() && m.foundNoDonor()
	return m.host().UsesSystemd() && (m.isWaiting() || mayRun || awaitsDonor)
}

// canRestoreView reports whether all members of the view that m has saved are waiting among these nodes. They become Primary
// as soon as they see nobody else (codership/galera gcomm/src/pc_proto.cpp deliver_view).
func canRestoreView(m *model, nodes []*model) bool {
	waiting := savedViews(lists.Where(nodes, func(o *model) bool { return o.mayBeWaiting() && provider.IsSameView(o.View, m.View) }))
	return m.View != nil && m.mayBeWaiting() && len(provider.AbsentMembers(m.View, waiting)) == 0
}

// inStopOrder first stops one member of each view that could be restored. A member of the largest view goes
// first, so that the rest of that view stays in the way of the smaller ones.
func inStopOrder(nodes []*model) (ordered []*model) {
	rest := slices.Clone(nodes)
	for {
		ready := lists.Where(rest, func(m *model) bool { return canRestoreView(m, rest) })
		if len(ready) == 0 {
			return append(ordered, rest...)
		}
		next := slices.MaxFunc(ready, func(a, b *model) int { return cmp.Compare(len(a.View.Members), len(b.View.Members)) })
		ordered = append(ordered, next)
		rest = slices.DeleteFunc(rest, func(m *model) bool { return m == next })
	}
}
