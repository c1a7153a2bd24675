package plans

import (
	"cmp"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/internal/provider"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// stopping ends every server of the cluster.
func stopping(g *state.Group, actions []nodeAction) []recovery.Action {
	nodes := lists.Where(g.Nodes, func(m *state.Model) bool {
		sharesHost := m.Aside() != "" && len(g.Besides(m)) > 0 || hasSuccessor(g, m)
		isLeftOut := g.IsLost(m) && slices.ContainsFunc(actions, func(a nodeAction) bool { return a.Model == m && a.Idle })
		return !sharesHost && !isLeftOut
	})

	// A container engine kills by itself what ignores a stop.
	var stop do.Stop
	if slices.ContainsFunc(nodes, func(m *state.Model) bool { return m.Host().UsesSystemd() && mayBeWaiting(m) }) {
		stop = stopOfWaitingUnit()
	}

	switch hosts := lists.Map(nodes, (*state.Model).Host); {
	case needsStopOrder(nodes) && stop.Force:
		return stopInTurn(inStopOrder(nodes), stop)
	case needsStopOrder(nodes):
		return withHintOnHungStart(stopInTurn(inStopOrder(nodes), stop), nodes)
	case stop.Force:
		return do.OnEach(hosts, stop)
	default:
		return withHintOnHungStart(StopEverywhere(hosts), nodes)
	}
}

func stopOfWaitingUnit() do.Stop {
	return do.Stop{Force: true, Why: "a server that waits for the cluster ignores the stop, and is then killed"}
}

// needsStopOrder reports whether some of the nodes could form a cluster once the others are stopped.
// Pacemaker and Kubernetes stop all servers with one command, so there is no order to choose.
func needsStopOrder(nodes []*state.Model) bool {
	return slices.ContainsFunc(nodes, func(m *state.Model) bool {
		return !m.Host().Together() && canRestoreView(m, nodes) && len(m.View.Members) < len(nodes)
	})
}

// stopInTurn stops the nodes one after another.
func stopInTurn(ordered []*state.Model, stop do.Stop) []recovery.Action {
	stop.InTurn = true
	stop.Why = "do this on one node after another, in this order, or the others may form a cluster" +
		prose.If(stop.Why != "", ". %s", prose.Sentence(stop.Why))
	stops := do.OnEach(lists.Map(ordered, (*state.Model).Host), stop)

	// No order is safe between two servers that have each saved a view of itself alone.
	for i, m := range ordered {
		rest := lists.Where(ordered[i+1:], (*state.Model).IsWaiting)
		if m.IsWaiting() && len(rest) > 0 && canRestoreView(rest[0], rest) && len(rest[0].View.Members) == len(rest) {
			stops[i] = formingCluster(stops[i], rest)
		}
	}
	return stops
}

// formingCluster marks a stop after which the waiting members of a view see nobody else.
func formingCluster(stop recovery.Action, members []*state.Model) recovery.Action {
	stop.Promotes = true
	stop.Why += ". Seconds later, " + prose.Join(state.Names(members)) + " can accept writes"
	return stop
}

// withHintOnHungStart tells how to end a start that the files do not show. A unit that recovers no position, as Red Hat's,
// leaves them as the crash did while its server waits for the cluster and ignores the stop (measured with MariaDB 11.8).
func withHintOnHungStart(stops []recovery.Action, nodes []*state.Model) []recovery.Action {
	if !slices.ContainsFunc(nodes, mayHideStart) {
		return stops
	}

	for i := range stops {
		stops[i].Why += ". If a waiting server hangs, use systemctl kill -s KILL on its unit"
	}
	return stops
}

func mayHideStart(m *state.Model) bool {
	return m.Host().UsesSystemd() && m.HasCrashed() && m.View != nil && m.UnitState() == ""
}

// mayBeWaiting reports whether a server was seen waiting for the cluster, or may have been while its files were copied.
func mayBeWaiting(m *state.Model) bool {
	mayHaveStarted := m.WasStartedAfterCrash() || m.Engine.NeedsServer() && m.HasShortCache()
	mayRun := !m.Node.Observed.Stopped && m.View != nil && mayHaveStarted
	awaitsDonor := !m.IsDown() && m.FoundNoDonor()
	return m.IsWaiting() || mayRun || awaitsDonor
}

// mayWaitAtStop reports whether the server may be waiting by the time of the steps. The start of a container or of Red Hat's unit leaves
// no trace in a copy, and the first command can wake an engine that then starts its containers.
func mayWaitAtStop(m *state.Model) bool {
	mayStartByItself := m.Node.Observed.NeedsStop() || m.Host().Kind.HasContainers() || mayHideStart(m)
	return mayBeWaiting(m) || m.IsDown() && mayStartByItself
}

// canRestoreView reports whether all members of the view that m has saved may be waiting among these nodes. They become Primary
// as soon as they see nobody else (codership/galera gcomm/src/pc_proto.cpp deliver_view).
func canRestoreView(m *state.Model, nodes []*state.Model) bool {
	waiting := state.SavedViews(lists.Where(nodes, func(o *state.Model) bool { return mayWaitAtStop(o) && provider.IsSameView(o.View, m.View) }))
	return m.View != nil && mayWaitAtStop(m) && len(provider.AbsentMembers(m.View, waiting)) == 0
}

// inStopOrder first stops one member of each view that could be restored. A member of the largest view goes
// first, so that the rest of that view stays in the way of the smaller ones.
func inStopOrder(nodes []*state.Model) (ordered []*state.Model) {
	rest := slices.Clone(nodes)
	for {
		ready := lists.Where(rest, func(m *state.Model) bool { return canRestoreView(m, rest) })
		if len(ready) == 0 {
			return append(ordered, rest...)
		}
		next := slices.MaxFunc(ready, func(a, b *state.Model) int { return cmp.Compare(len(a.View.Members), len(b.View.Members)) })
		ordered = append(ordered, next)
		rest = slices.DeleteFunc(rest, func(m *state.Model) bool { return m == next })
	}
}
