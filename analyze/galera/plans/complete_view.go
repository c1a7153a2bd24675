package plans

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/internal/provider"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// draftCompleteView leaves the members of the last view waiting. They restore their Primary Component once they see exactly its
// members (see canRestoreView), so the plan only starts those that are down, and stops the other nodes that are in the way.
func draftCompleteView(g *state.Group) (plan.Draft, bool) {
	view, _ := g.Restorable()
	base := g.Node(g.Verdict.Recommended)
	if len(view.Missing) > 0 || !slices.Contains(view.Nodes, base) || !slices.ContainsFunc(view.Nodes, (*state.Model).IsWaiting) ||
		slices.ContainsFunc(view.Nodes, func(m *state.Model) bool { return !canRestoreUnchanged(g, m, base) }) {
		return plan.Draft{}, false
	}
	if len(g.DifferentKeys()) > 0 { // see draftRestoreView
		return plan.Draft{}, false
	}
	d, members, others := draftViewFates(g, base, view)
	d.Strategy = "complete-view"
	joiners := lists.Where(others, func(a nodeAction) bool { return !a.Idle })
	down := state.Names(lists.Where(view.Nodes, func(m *state.Model) bool { return !m.IsWaiting() }))
	arbitrators := arbitratorsOutside(g, view.Nodes)
	inTheWay := lists.Where(arbitrators, func(name string) bool { return g.Node(name).UnitState() == nodestate.Active })
	for _, a := range joiners {
		if a.IsUp() {
			return plan.Draft{}, false
		}
		if a.Node.Observed.NeedsStop() {
			inTheWay = append(inTheWay, a.Name())
		}
		if len(a.preparation()) > 0 {
			d.Kind = analyze.Edit
		}
		d.Actions = append(d.Actions, recovery.UnlessJoining(recovery.StopStuck(a.Host()), &a.Node.Observed))
	}
	if len(down)+len(inTheWay) == 0 { // they wait for another reason
		return plan.Draft{}, false
	}

	d.Actions = append(d.Actions, stopArbitrators(g, arbitrators)...)
	for i, stop := range d.Actions {
		if len(down) == 0 && slices.Contains(inTheWay, stop.Host.Node) { // the view needs no start
			d.Actions[i] = formingCluster(stop, view.Nodes)
		}
	}

	// A waiting server has its position already: see canRestoreUnchanged.
	stopped := lists.Where(members, func(a nodeAction) bool { return !a.IsWaiting() })
	recoveries := analyze.Gather(stopped, func(a nodeAction) []recovery.Action { return a.recoveryEdits(nil, stateGuards(a.Model, a.Host())) })
	if len(recoveries) > 0 {
		d.Kind = analyze.Edit
	}

	const why = "run the command on these nodes at the same time. On a server that is already starting, it only waits"
	d.Actions = slices.Concat(d.Actions, recoveries, startViewAndJoiners(g, base, view, joiners, why))
	later := append(lists.Map(joiners, nodeAction.Name), arbitrators...)
	d.Title = plan.Title{
		Before: append([]string{prose.If(len(inTheWay) > 0, "stop %s", prose.Join(inTheWay))}, editClauses(recoveries, len(g.Nodes))...),
		After:  []string{prose.If(len(down) > 0, "start %s", prose.Join(down))},
		Suffix: ". That lets " + prose.Join(state.Names(view.Nodes)) + " restore the cluster" +
			prose.If(len(later) > 0, ". Afterwards, start %s", prose.Join(later)) + ". Do not bootstrap",
	}
	return d, d.IsFeasible()
}

// canRestoreUnchanged reports whether a member of the last view needs no repair before the joint start, and can stay up if it waits.
func canRestoreUnchanged(g *state.Group, m, base *state.Model) bool {
	// No step can give a running server another position, and one that waits at -1 would be taken for equal to the others.
	if m.IsWaiting() && !waitsAtOwnPosition(m) {
		return false
	}

	hasUnconfirmedSeqno := provider.HasPosition(m.State) && !m.Span.Exact()
	if m.UnitState() == "" || !m.Host().UsesSystemd() || hasUnconfirmedSeqno {
		return false
	}

	setup, data := nodeAction{Model: m}.fixes(m == base && m.Span.Exact())
	isIntact := m.Condition == state.Sound && !m.Gaps() && !m.Problems.Has(check.BlocksStart|check.NeedsFix|check.NeedsResync|check.NeedsStateFile)
	canStart := !lacksSpace(m, state.MinFreeBytes) && (m.IsWaiting() || !m.Node.Observed.NeedsStop())
	return isIntact && len(setup)+len(data) == 0 && !g.IsOlderCopy(m) && canStart
}
