package answer

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// markDecisive marks the findings that have led to an answer: the errors about the data that its plan keeps or loses, and
// the warnings behind a repair, a choice or a doubt. The block names them, because it is all that stays on a screen.
func markDecisive(c *analyze.Cluster) {
	plans := offeredPlans(c)
	for i, f := range c.Findings {
		switch f.Level() {
		case analyze.Error:
			c.Findings[i].Decisive = len(c.Plans) == 0 || c.Plans[0].Affects(f) || losesDataOf(&c.Plans[0], f.Node)
		case analyze.Warning:
			c.Findings[i].Decisive = !c.FromText && isDecisiveWarning(c, plans, f)
		}
	}
}

// offeredPlans returns the plans of a choice, or else the first one.
func offeredPlans(c *analyze.Cluster) []analyze.Plan {
	if len(c.Answer.Choices) == 0 {
		return c.Plans[:min(len(c.Plans), 1)]
	}
	return lists.Where(c.Plans, func(p analyze.Plan) bool {
		return slices.ContainsFunc(c.Answer.Choices, func(x analyze.Choice) bool { return x.Plan == p.ID })
	})
}

func isDecisiveWarning(c *analyze.Cluster, plans []analyze.Plan, f analyze.Finding) bool {
	switch {
	case slices.ContainsFunc(plans, func(p analyze.Plan) bool { return leavesDoubt(&p, f) }):
		return true
	case len(c.Answer.WaitsFor) > 0: // the answer is about the members, whatever the state of those that were given
		return f.Node == ""
	case hasErrorOn(c, f.Node): // that explains more
		return false
	case slices.ContainsFunc(guideRules, func(r guideRule) bool { return r.id == f.ID }): // it speaks against another plan, and Do says so
		return false
	case c.Answer.Kind.HasPlan():
		return len(plans) > 0 && plans[0].Handles(f) && touchesNode(&plans[0], f.Node)
	}

	// Without an error, only the warnings can say why there is no plan to follow.
	return !slices.ContainsFunc(c.Findings, analyze.Finding.IsError)
}

// leavesDoubt reports whether the loss statement of a plan has a doubt that comes from a finding.
func leavesDoubt(p *analyze.Plan, f analyze.Finding) bool {
	return slices.ContainsFunc(p.Basis, func(x analyze.Premise) bool { return x.Finding == f.ID && x.Support != analyze.Shown })
}

// hasErrorOn reports whether a node or its cluster has an error. For "", that of any node counts.
func hasErrorOn(c *analyze.Cluster, node string) bool {
	return slices.ContainsFunc(c.Findings, func(f analyze.Finding) bool {
		isFailedStart := f.Node == "" && f.Lead != "" // it may be that of another node
		concernsNode := node == "" || f.Node == "" || f.Node == node
		return f.IsError() && !isFailedStart && concernsNode
	})
}

// touchesNode reports whether a plan does more to a node than to start it. For "", any node counts.
func touchesNode(p *analyze.Plan, node string) bool {
	isReplaced := slices.ContainsFunc(p.Fates, func(f analyze.NodeFate) bool {
		return f.Fate.IsReplaced() && (node == "" || f.Node == node)
	})
	return isReplaced || p.Kind == analyze.Repair || losesDataOf(p, node)
}

func losesDataOf(p *analyze.Plan, node string) bool {
	return slices.ContainsFunc(p.Loses, func(l analyze.Loss) bool { return l.Node == node })
}
