package pipeline

import (
	"fmt"
	"github.com/lastwrite/lastwrite/analyze/audit"
	"github.com/lastwrite/lastwrite/analyze/planaudit"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// gate completes the basis of every plan with what only the whole run knows, and sums it up in Plan.Unproven and
// Plan.Provided. All commands and outputs derive the loss statement from these. A cluster with unread files has no plan by now.
// It returns the balances of the options, by their IDs.
func gate(c *analyze.Cluster) map[string]audit.Balance {
	scale := planaudit.NewScale(c)
	for _, p := range plansAndFallbacks(c) {
		premises := slices.Concat(p.Basis, unknownLosses(c, p), admitOutsiders(c, p))
		if c.Verdict.Provisional && !p.NeedsOnlyMajority {
			premises = slices.Insert(premises, 0, analyze.MembersPresent.Of("").Unknown(missingMembers(c)).InGeneral())
		}
		for _, gap := range gapsOfPlanToFollow(c, p) {
			premises = append(premises, analyze.StepsKeepData.Of("").Unknown(gap).InGeneral())
		}
		if up := slices.DeleteFunc(stoppedWhileUp(c, p), func(node string) bool { return testsLatestState(p, node) }); len(up) > 0 { // their files are older than their data
			condition := prose.Join(up) + prose.Verb(len(up), " has", " have") + " committed nothing since"
			premises = append(premises, analyze.LatestState.Of("").Assumed(condition).EndedBy("stop the clients, then copy or collect again"))
		}
		p.Basis = analyze.NewBasis(nil, premises)
		_, unlisted := scale.Weigh(p)
		stateBalance(c, p, unlisted)
		addRemedies(p)
		p.SumUpBasis()
	}

	balances := map[string]audit.Balance{}
	for _, at := range optionsOf(c) {
		balances[c.Plans[at].ID], _ = scale.Weigh(&c.Plans[at])
	}
	stateWhatOptionsDrop(c, balances)
	dropCostlierFallbacks(c)
	return balances
}

// testsLatestState reports whether the steps themselves make sure that a node has committed nothing since it was read.
func testsLatestState(p *analyze.Plan, node string) bool {
	return slices.ContainsFunc(p.Basis, func(x analyze.Premise) bool {
		return x.ID == analyze.LatestState && x.Subject == node && x.Support == analyze.Shown
	})
}

// unknownLosses returns the reason of a plan that only asks for something, and those of the findings on kept data.
func unknownLosses(c *analyze.Cluster, p *analyze.Plan) (premises []analyze.Premise) {
	if p.Unproven != "" && len(p.Basis) == 0 {
		premises = append(premises, analyze.StepsKeepData.Of("").Unknown(p.Unproven))
	}
	for _, f := range c.Findings {
		if f.Impact.LossUnknown != "" && p.Affects(f) && !p.Handles(f) {
			premises = append(premises, f.Doubt(f.Node))
		}
	}
	return premises
}

// stoppedWhileUp returns the nodes that a plan stops although they may have been serving while they were read.
func stoppedWhileUp(c *analyze.Cluster, p *analyze.Plan) (nodes []string) {
	for _, n := range c.Nodes {
		stops := func(x analyze.Command) bool {
			return x.Work != nil && x.Server() == analyze.Stops && !x.Spec.Traits.Has(step.StopsServing) && x.On(n.Name)
		}
		if n.Observed.IsUp() && n.Observed.State() != analyze.StateNoQuorum && slices.ContainsFunc(p.Commands, stops) {
			nodes = append(nodes, n.Name)
		}
	}
	return nodes
}

// missingMembers names the members that may be ahead and were neither read nor declared lost.
func missingMembers(c *analyze.Cluster) string {
	return fmt.Sprintf("%s %s not provided", prose.Join(c.Verdict.Missing), prose.Verb(len(c.Verdict.Missing), "was", "were"))
}

// gapsOfPlanToFollow is ProofGaps, except for a plan that only asks for something and says why its loss is unknown.
func gapsOfPlanToFollow(c *analyze.Cluster, p *analyze.Plan) []string {
	if p.Unproven != "" && len(p.Fates) == 0 {
		return nil
	}
	return c.ProofGaps(p)
}
