package galera

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/analyze/recovery"
)

// needsNoBootstrap says why the plan departs from the usual advice after a crash: see LWG031.
const needsNoBootstrap = "Do not bootstrap: a joint start restores the saved Primary Component"

// draftRestoreView starts all members of the last view, which restore the Primary Component by themselves.
func draftRestoreView(g *group) (plan.Draft, bool) {
	view, ok := g.restorable()
	if !ok || slices.ContainsFunc(view.Nodes, func(m *model) bool { return m.host().Bare() || m.host().Together() }) {
		return plan.Draft{}, false
	}
	base := g.node(g.verdict.Recommended)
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
		Before: editClauses(edits, len(g.nodes)),
		After:  []string{"start " + prose.Either(isAllEdited && !isAnyEmptied, "them", prose.Join(names(view.Nodes))) + " at the same time"},
		Sequel: prose.If(len(joiners) > 0, ". Afterwards, start %s", prose.Join(lists.Map(joiners, nodeAction.name))),
	}
	if len(d.Never) > 0 { // they say it too
		d.Title.Sequel += ". " + needsNoBootstrap
		d.Title.Repeated = needsNoBootstrap
	} else {
		d.Title.Suffix = ". " + needsNoBootstrap
	}

	stops := append(g.stopping(others), g.stopArbitrators(g.arbitratorsOutside(view.Nodes))...)
	together := "start " + prose.Join(names(view.Nodes)) + " at the same time, each in its own terminal. Each waits until all of them are up"
	starts := g.startViewAndJoiners(base, view, joiners, together)
	d.Actions = slices.Concat(stops, mounted(members), edits, starts)
	if all := slices.Concat(members, others); externalPathsCondition(all) == "" {
		d.Steps, d.Promise = repairStepsWithViews(g, base, members, others)
		d.Placement = slices.Concat(stops, analyze.Gather(members, placeCopyWithPosition), starts)
	}
	return d, d.IsFeasible()
}

// draftViewFates begins a draft in which the members of a saved view keep their data, and elect the most advanced of them.
func draftViewFates(g *group, base *model, view restore) (d plan.Draft, members, others []nodeAction) {
	for _, a := range g.withRetests(base, g.actionsWithoutLost(base), (*model).mayRewriteStateFiles) {
		if a.State = a.stateToWrite(false); slices.Contains(view.Nodes, a.model) {
			members = append(members, nodeAction{model: a.model, Kept: true, State: a.State, Join: a.joinInView(base)})
		} else {
			others = append(others, a)
		}
	}

	all := g.withSecondCopy(base, slices.Concat(members, others), func(m *model) bool { return !slices.Contains(view.Nodes, m) })
	members, others = all[:len(members)], all[len(members):]
	d = draftFates(g, base, all)
	for i, a := range members {
		text := a.name() + " is in the saved view, whose members continue from the most advanced of them"
		d.Nodes[i].Comparison = g.containedBecause(a.model, base, analyze.InHistory.Of(a.name()).Shown(text, a.finalViewEvidence()))
	}
	d.ID = "restore-primary-component"
	d.Losses = g.confirmed(base)
	d.Conditions = []string{externalPathsCondition(members)}
	d.Joiners = lists.Map(lists.Where(others, nodeAction.canPrepareAlone), nodeAction.name)
	d.Guards = g.guardsAfterStarts(others)

	const rule = "bootstrap any node during this plan: the cluster restores itself"
	starts, bootstraps := g.forbidden(base)
	d.Never = append(starts, underRule(bootstraps, rule)...)
	if len(d.Never) > 0 { // they name only the nodes that are behind, which would seem to allow the others
		d.Never = append(d.Never, recovery.Never(rule))
	}
	g.addFallbacks(&d, view)
	return d, members, others
}

// joinInView forecasts the transfer to a member of a joint start. There is no forecast without exact positions.
func (m *model) joinInView(base *model) join {
	if !m.Span.Exact() || !base.Span.Exact() {
		return join{}
	}
	return m.joinAt(base, m.Span.Floor.LastProven())
}

// startViewAndJoiners starts the members of a view together, and then the other nodes and the arbitrators.
func (g *group) startViewAndJoiners(base *model, view restore, joiners []nodeAction, why string) []recovery.Action {
	behind := lists.Where(view.Nodes, func(m *model) bool { return m.joinInView(base).How == sst })
	why += prose.If(len(behind) > 0, ". Expect a full state transfer%s to %s", g.volume(base), prose.Join(names(behind)))
	starts := do.OnEach(lists.Map(view.Nodes, (*model).host), do.Start{Order: analyze.AllTogether, Why: why})
	for _, a := range slices.SortedStableFunc(slices.Values(joiners), secondCopyLast) {
		changes := a.preparation()
		when := "do this once the cluster is Primary. The node needs a full state transfer" + g.volume(base)
		if a.Kept {
			changes = append(changes, a.toleratingStarts(g.withoutOutdatedView(a.model))...)
			when = "do this once the others show wsrep_cluster_status = Primary"
		}
		starts = append(append(starts, postponed(changes)...), do.Start{Later: true, Why: when}.On(a.host()))
	}
	receivers := append(lists.Map(behind, func(m *model) nodeAction { return nodeAction{model: m} }), joiners...)
	return slices.Concat(starts, flushJoiners(receivers, true), g.startArbitrators(g.arbitratorsOutside(view.Nodes)))
}

// repairStepsWithViews are the copies for a bootstrap of base, in which the members keep their
// gvwstate.dat. They thus serve both for the joint start and, if that hangs, for the bootstrap.
func repairStepsWithViews(g *group, base *model, members, others []nodeAction) ([]analyze.Step, []analyze.Promise) {
	all := slices.Concat(members, others)
	for i := range all {
		all[i].State.SafeToBootstrap = all[i].model == base
	}
	steps, promises := repairSteps(g, base, all)
	for _, m := range members {
		if at := slices.IndexFunc(steps, func(s analyze.Step) bool { return s.Node == m.name() && s.File == m.View.File }); at >= 0 {
			steps[at] = copyStep(m.model, m.View.File)
		}
		promises[slices.IndexFunc(promises, func(p analyze.Promise) bool { return p.Node == m.name() })].Index = m.Span.Floor.LastProven()
	}
	return steps, promises
}

func placeCopyWithPosition(a nodeAction) []recovery.Action {
	return append(placeCopy(a.model), a.editsOfCopy(false)...)
}

// postponed marks actions as due once the first node serves.
func postponed(actions []recovery.Action) []recovery.Action {
	return lists.Map(actions, func(a recovery.Action) recovery.Action {
		a.Later = true
		return a
	})
}
