package plans

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// needsNoBootstrap says why the plan departs from the usual advice after a crash: see LWG031.
const needsNoBootstrap = "Do not bootstrap: a joint start restores the saved Primary Component"

// draftRestoreView starts all members of the last view, which restore the Primary Component by themselves.
func draftRestoreView(g *state.Group) (plan.Draft, bool) {
	// A joint start keeps the data of all members, and with it the keys that each has computed.
	view, ok := g.Restorable()
	if !ok || len(g.DifferentKeys()) > 0 || slices.ContainsFunc(view.Nodes, func(m *state.Model) bool { return m.Host().Bare() || m.Host().Together() }) {
		return plan.Draft{}, false
	}
	base := g.Node(g.Verdict.Recommended)
	d, members, others := draftViewFates(g, base, view)
	d.Strategy = "restore-view"
	edits := analyze.Gather(members, func(a nodeAction) []recovery.Action { return a.edits(false) })
	if len(edits) > 0 {
		d.Kind = analyze.Edit
	}
	joiners := lists.Where(others, func(a nodeAction) bool { return !a.Idle })
	isAllEdited := len(lists.Distinct(edits, func(a recovery.Action) string { return a.Host.Node })) == len(view.Nodes)
	isAnyEmptied := slices.ContainsFunc(joiners, func(a nodeAction) bool { return a.fate().IsReplaced() })
	d.Title = plan.Title{
		Before: editClauses(edits, len(g.Nodes)),
		After:  []string{"start " + prose.Either(isAllEdited && !isAnyEmptied, "them", prose.Join(state.Names(view.Nodes))) + " at the same time"},
		Sequel: prose.If(len(joiners) > 0, ". Afterwards, start %s", prose.Join(lists.Map(joiners, nodeAction.Name))),
	}
	if len(d.Never) > 0 { // they say it too
		d.Title.Repeat(needsNoBootstrap)
	} else {
		d.Title.Suffix = ". " + needsNoBootstrap
	}

	stops := append(stopping(g, others), stopArbitrators(g, arbitratorsOutside(g, view.Nodes))...)
	together := "start " + prose.Join(state.Names(view.Nodes)) + " at the same time, each in its own terminal. Each waits until all of them are up"
	starts := startViewAndJoiners(g, base, view, joiners, together)
	d.Actions = slices.Concat(stops, mounted(members), edits, starts)
	if all := slices.Concat(members, others); externalPathsCondition(all) == "" {
		d.Steps, d.Promise = repairStepsWithViews(g, base, members, others)
		d.Placement = slices.Concat(stops, analyze.Gather(members, placeCopyWithPosition), starts)
	}
	return d, d.IsFeasible()
}

// draftViewFates begins a draft in which the members of a saved view keep their data, and elect the most advanced of them.
func draftViewFates(g *state.Group, base *state.Model, view state.Restore) (d plan.Draft, members, others []nodeAction) {
	for _, a := range withRetests(g, base, actionsWithoutLost(g, base), mayRewriteStateFiles) {
		if a.State = stateToWrite(a.Model, false); slices.Contains(view.Nodes, a.Model) {
			members = append(members, nodeAction{Model: a.Model, Kept: true, State: a.State, Join: joinInView(a.Model, base), IsInQuorum: true})
		} else {
			others = append(others, a)
		}
	}

	d = draftFates(g, base, slices.Concat(members, others))
	for i, a := range members {
		text := a.Name() + " is in the saved view, whose members continue from the most advanced of them"
		d.Nodes[i].Comparison = containedBecause(g, a.Model, base, analyze.InHistory.Of(a.Name()).Shown(text, a.FinalViewEvidence()))
	}
	d.ID = "restore-primary-component"
	d.Losses = g.Confirmed(base)
	d.Conditions = []string{externalPathsCondition(members)}
	d.Joiners = lists.Map(lists.Where(others, nodeAction.canPrepareAlone), nodeAction.Name)
	d.Guards = guardsAfterStarts(g, others)

	const rule = "bootstrap any node during this plan: the cluster restores itself"
	starts, bootstraps := forbidden(g, base)
	d.Never = append(starts, underRule(bootstraps, rule)...)
	if len(d.Never) > 0 { // they name only the nodes that are behind, which would seem to allow the others
		d.Never = append(d.Never, recovery.Never(rule))
	}
	addFallbacks(g, &d, view)
	return d, members, others
}

// joinInView forecasts the transfer to a member of a joint start. There is no forecast without exact positions.
func joinInView(m *state.Model, base *state.Model) state.Join {
	if !m.Span.Exact() || !base.Span.Exact() {
		return state.Join{}
	}
	return m.JoinAt(base, m.Span.Floor.LastProven())
}

// startViewAndJoiners starts the members of a view together, and then the other nodes and the arbitrators.
func startViewAndJoiners(g *state.Group, base *state.Model, view state.Restore, joiners []nodeAction, why string) []recovery.Action {
	behind := lists.Where(view.Nodes, func(m *state.Model) bool { return joinInView(m, base).How == state.SST })
	why += prose.If(len(behind) > 0, ". Expect a full state transfer%s to %s", g.Volume(base), prose.Join(state.Names(behind)))
	starts := do.OnEach(lists.Map(view.Nodes, (*state.Model).Host), do.Start{Order: analyze.AllTogether, Why: why})
	for _, a := range slices.SortedStableFunc(slices.Values(joiners), inJoinOrder(base)) {
		changes := a.preparation()
		when := "do this once the cluster is Primary. The node needs a full state transfer" + g.Volume(base)
		if a.Kept {
			changes = append(changes, a.toleratingStarts(withoutOutdatedView(&g.Comparison, a.Model))...)
			when = "do this once the others show wsrep_cluster_status = Primary"
		}
		starts = append(append(starts, postponed(changes)...), do.Start{Later: true, Why: when}.On(a.Host()))
	}
	receivers := append(lists.Map(behind, func(m *state.Model) nodeAction { return nodeAction{Model: m} }), joiners...)
	return slices.Concat(starts, flushJoiners(receivers, true), startArbitrators(g, arbitratorsOutside(g, view.Nodes)))
}

// repairStepsWithViews are the copies for a bootstrap of base, in which the members keep their
// gvwstate.dat. They thus serve both for the joint start and, if that hangs, for the bootstrap.
func repairStepsWithViews(g *state.Group, base *state.Model, members, others []nodeAction) ([]analyze.Step, []analyze.Promise) {
	all := slices.Concat(members, others)
	for i := range all {
		all[i].State.SafeToBootstrap = all[i].Model == base
	}
	steps, promises := repairSteps(g, base, all)
	for _, m := range members {
		if at := slices.IndexFunc(steps, func(s analyze.Step) bool { return s.Node == m.Name() && s.File == m.View.File }); at >= 0 {
			steps[at] = copyStep(m.Model, m.View.File)
		}
		promises[slices.IndexFunc(promises, func(p analyze.Promise) bool { return p.Node == m.Name() })].Index = m.Span.Floor.LastProven()
	}
	return steps, promises
}

func placeCopyWithPosition(a nodeAction) []recovery.Action {
	return append(placeCopy(a.Model), a.editsOfCopy(false)...)
}

// postponed marks actions as due once the first node serves.
func postponed(actions []recovery.Action) []recovery.Action {
	return lists.Map(actions, func(a recovery.Action) recovery.Action {
		a.Later = true
		return a
	})
}
