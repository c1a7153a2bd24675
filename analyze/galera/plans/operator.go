package plans

import (
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// WithOperator puts the answer to wait in front of the plans if the operator recovers the cluster as well as they do: their
// first step would abort its work.
func WithOperator(g *state.Group, plans []plan.Draft) []plan.Draft {
	hasDecision := g.Options.Choose != "" || len(g.Options.Lost) > 0 // of which the operator knows nothing
	if len(plans) == 0 || plans[0].Kind == analyze.Wait || plans[0].Kind == analyze.Choose || hasDecision {
		return plans
	}

	title := operatorProgress(g)
	if title == "" {
		return plans
	}

	wait := plan.Ask("wait-for-operator", title, "the operator has not finished yet")
	wait.Preface = []analyze.Command{g.Nodes[0].Host().AwaitOperator()}
	wait.Base, wait.Sought = plans[0].Base, true
	wait.Title.Suffix = ". An SST may overwrite the other pods: to keep their files, take snapshots of their volumes" +
		". If the operator is not done within 10 minutes, collect again. To take over now, add --plan " + plans[0].ID
	wait.Never = []analyze.Command{{Why: "delete pods, scale the set or force a bootstrap while the operator recovers"}}
	return append([]plan.Draft{wait}, plans...)
}

// operatorProgress returns what the operator is about to do, "" unless that ends the outage without a loss.
func operatorProgress(g *state.Group) string {
	o := g.Operator()
	if o == nil || !g.Verdict.Decided || g.Verdict.Provisional || g.OperatorObstacle() != "" {
		return ""
	}

	// A forced bootstrap supplies no position, so the cluster gets a new UUID, and the field stays.
	if o.Forced != "" {
		return ""
	}

	if len(g.Up) > 0 {
		isChosen := func(m *state.Model) bool { return m.IsPrimary() && m.Operator().Chosen == nodestate.ThisPod }
		isJoining := slices.ContainsFunc(g.Up, isChosen) && len(g.Up) < len(g.Nodes) && needsNoSteps(g, g.Up[0])
		return prose.If(isJoining, "Wait: the operator has brought the cluster up on %s, and is restarting the other pods", prose.Join(state.Names(g.Up)))
	}

	candidates := g.OperatorCandidates()
	needsSteps := slices.ContainsFunc(candidates, func(m *state.Model) bool { return !needsNoSteps(g, m) })
	if len(candidates) == 0 || len(g.WrongCandidates()) > 0 || needsSteps || len(g.Failing) > 0 {
		return ""
	}
	verb := prose.Either(o.Chosen == "", "will bootstrap ", "has chosen ")
	return "Wait: the operator recovers this cluster by itself. It " + verb + strings.Join(state.Names(candidates), " or ") + ", and no pod has later writes"
}

// needsNoSteps reports whether all nodes can join a base as they are, and no transfer overwrites files that a plan would keep.
func needsNoSteps(g *state.Group, base *state.Model) bool {
	if hasKnownDamage(base) || base.HasLostData() || beginsHistory(base) {
		return false
	}

	return !slices.ContainsFunc(nodeActions(g, base), func(a nodeAction) bool {
		setup, data := a.fixes(a.Model == base)
		mayBeOverwritten := a.Lagging && !a.Unproven || a.Node.HoldsNoData()
		canJoin := a.Kept && !a.Contradicted() || mayBeOverwritten
		return !a.IsUp() && (!canJoin || len(setup)+len(data) > 0)
	})
}

// endOperatorSettings completes the plan of a serving cluster whose resource still has the settings of a recovery.
func endOperatorSettings(g *state.Group, d *plan.Draft) {
	o, h := g.Operator(), g.Up[0].Host()
	switch {
	case o == nil:
	case o.IsSuspended:
		d.Title.Suffix += ". The operator is suspended: resume it, unless that is intended"
		d.Actions = append(d.Actions, do.Settle{Later: len(d.Actions) > 0}.On(h))
	case o.Forced != "":
		d.Title.Suffix += ". Remove forceClusterBootstrapInPod now, or the next outage may erase writes"
		d.Actions = append(d.Actions, h.UnforcePod())
	}
}
