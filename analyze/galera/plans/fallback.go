package plans

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// maxFallbacks allows for the failure of any one member.
const maxFallbacks = 2

// addFallbacks gives a joint start the bootstraps that can replace it, and the way out that names them.
func addFallbacks(g *state.Group, joint *plan.Draft, view state.Restore) {
	candidates := lists.Where(bases(g), func(m *state.Model) bool { return slices.Contains(view.Nodes, m) && !g.IsLost(m) })
	for _, base := range candidates[:min(len(candidates), maxFallbacks)] {
		if d, ok := draftFallback(g, base, view); ok && d.CanStandIn(joint) {
			joint.Fallbacks = append(joint.Fallbacks, d)
		}
	}

	joint.WayOut = "If the joint start hangs, analyze new copies with --plan continue-from-" + joint.Base + "."
	if other := lists.First(joint.Fallbacks, func(d plan.Draft) bool { return d.Base != joint.Base }); other.Base != "" {
		joint.WayOut += " If " + joint.Base + " does not come up, use --plan " + other.ID + "."
	} else if g.IsUnable(g.Node(joint.Base)) {
		joint.WayOut += " " + joint.Base + " has to be repaired for that: no other node is shown to have all its writes."
	}
}

// draftFallback bootstraps base from every state in which a failed joint start can leave the members of a view.
func draftFallback(g *state.Group, base *state.Model, view state.Restore) (plan.Draft, bool) {
	actions := withRetests(g, base, actionsWithoutLost(g, base), func(*state.Model) bool { return true })
	used := lists.Where(actions, func(a nodeAction) bool { return !a.Idle })
	if slices.ContainsFunc(used, func(a nodeAction) bool { return slices.Contains(view.Nodes, a.Model) && !a.IsRetested }) {
		return plan.Draft{}, false
	}

	// A stop that lets servers form a cluster would move their positions.
	stops := stopAfterJointStart(base, lists.Map(used, func(a nodeAction) *state.Model { return a.Model }), view)
	if slices.ContainsFunc(stops, func(a recovery.Action) bool { return a.Promotes }) {
		return plan.Draft{}, false
	}

	d := draftBootstrapFates(g, base, actions)
	d.Kind = analyze.Edit
	edits, _, emptying := prepareNodes(g, base, actions)
	d.Actions = slices.Concat(stops, stopArbitrators(g, arbitratorNodes(g)), mounted(actions), edits, emptying, starting(g, base, actions, nil))

	// Any of them may be the member that has failed.
	d.Joiners = slices.DeleteFunc(lists.Map(used, nodeAction.Name), func(name string) bool { return name == base.Name() })
	d.Title = bootstrapTitle(g, base, actions, edits, d.Joiners)
	return CompleteDraft(g, d), d.AskFirst == ""
}

// stopAfterJointStart stops nodes of which all members of the view may be waiting. One of those goes first: they would
// form a cluster as soon as the other nodes are out of their way.
func stopAfterJointStart(member *state.Model, nodes []*state.Model, view state.Restore) []recovery.Action {
	var stop do.Stop
	if member.Host().UsesSystemd() {
		stop = stopOfWaitingUnit()
	}

	if !slices.ContainsFunc(nodes, func(m *state.Model) bool { return !slices.Contains(view.Nodes, m) }) {
		return do.OnEach(lists.Map(nodes, (*state.Model).Host), stop)
	}
	rest := lists.Where(nodes, func(m *state.Model) bool { return m != member })
	return stopInTurn(append([]*state.Model{member}, inStopOrder(rest)...), stop)
}

// withJointStart inserts a joint start among the bootstraps of a decided cluster. It comes first where it is as safe, and can succeed.
func withJointStart(g *state.Group, bootstraps []plan.Draft, joint plan.Draft, isRiskier bool) []plan.Draft {
	if len(bootstraps) == 0 {
		return []plan.Draft{joint}
	}

	view, _ := g.Restorable()
	first := &bootstraps[0]
	avoids := func(isOut func(*state.Model) bool) bool {
		return slices.ContainsFunc(view.Nodes, isOut) && !isOut(g.Node(first.Base)) && first.LosesNoMoreThan(&joint)
	}

	// A member of a joint start needs its files for that, so they cannot be set aside before an SST.
	overwrites := func(d *plan.Draft) bool {
		return slices.ContainsFunc(d.Nodes, func(n plan.Node) bool { return n.IsOverwritten })
	}
	isRiskier = isRiskier || overwrites(&joint) && !overwrites(first) && first.LosesNoMoreThan(&joint)

	switch {
	case avoids(g.IsLost):
		return bootstraps
	case avoids(g.IsUnable), isRiskier, g.Options.Choose != "":
		return slices.Insert(bootstraps, 1, joint)
	}
	return slices.Insert(bootstraps, 0, joint)
}
