package galera

import (
	"cmp"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/rank"
)

// drafts returns the recovery plans, the one to take first.
func (g *group) drafts() []plan.Draft {
	if p, ok := askForRightNames(g); ok {
		return []plan.Draft{p}
	}
	if p, ok := askToFinishRestore(g); ok {
		return []plan.Draft{p}
	}
	if p, ok := askToFinishReplay(g); ok {
		return []plan.Draft{p}
	}
	if len(g.up) > 0 {
		return g.survivorPlans()
	}
	if p, ok := draftLoneRestore(g); ok {
		return []plan.Draft{p}
	}
	if p, ok := draftStandalone(g); ok {
		return []plan.Draft{p}
	}
	var out []plan.Draft
	add := func(p plan.Draft, ok bool) {
		if ok && !slices.ContainsFunc(out, func(q plan.Draft) bool { return samePlan(p, q) }) {
			out = append(out, p)
		}
	}
	if m := g.node(g.options.Choose); m != nil && !m.Arbitrator {
		add(draftContinue(g, m))
	}
	if p, ok := askForExternalPaths(g); ok {
		return []plan.Draft{p}
	}
	if g.verdict.Decided {
		out = g.decidedPlans(out)
		if p, ok := draftCompleteView(g); ok {
			out = g.withJointStart(out, p, false)
		} else if p, ok := draftRestoreView(g); ok {
			out = g.withJointStart(out, p, g.canElectOlderNode(g.node(g.verdict.Recommended)))
		} else if p, ok := askForPositions(g); ok {
			out = append([]plan.Draft{p}, g.headPlans()...)
		}
	} else {
		for _, p := range g.headPlans() {
			add(p, true)
		}
		if p, ok := askForPositions(g); ok {
			out = slices.Insert(out, 0, p)
		}
	}
	for _, p := range slices.Clone(out) {
		if w := g.node(p.Base); w != nil {
			if q, ok := draftResyncAll(g, w); ok && !slices.ContainsFunc(out, func(o plan.Draft) bool { return o.ID == q.ID }) {
				out = append(out, q)
			}
		}
	}
	if len(out) == 0 {
		list := g.usable()
		slices.SortStableFunc(list, func(a, b *model) int { return -g.furthest(a, b) })
		for _, m := range list {
			add(draftSalvage(g, m))
		}
		add(draftRejoin(g))
		if p, ok := askForRedoLog(g, list); ok {
			out = slices.Insert(out, 0, p)
		}
	}
	return g.withEqualizingAdvice(out)
}

// draftContinue continues from a node with the least disruption.
func draftContinue(g *group, base *model) (plan.Draft, bool) {
	if base.needsRestore() {
		return draftRestore(g, base)
	}
	if p, ok := draftServingSide(g, base); ok {
		return p, true
	}
	return draftBootstrap(g, base)
}

// samePlan reports whether one of two plans is enough.
func samePlan(p, q plan.Draft) bool {
	return q.ID == p.ID || q.Base == p.Base && len(p.Steps) > 0 && len(q.Steps) > 0
}

// decidedPlans adds the plan for the best base that can be had. One that has
// lost transactions below its position is not the only choice.
func (g *group) decidedPlans(out []plan.Draft) []plan.Draft {
	w := g.node(g.verdict.Recommended)
	for _, m := range g.bases() {
		if m.hasLostData() && len(out) > 0 {
			continue
		}
		p, ok := draftContinue(g, m)
		if ok && !slices.ContainsFunc(out, func(q plan.Draft) bool { return samePlan(p, q) }) {
			out = append(out, p)
		}
		if len(out) > 0 && (!w.hasLostData() || ok && !m.hasLostData()) {
			break
		}
	}
	return g.offerServingSide(offerChoice(w, out))
}

// offerServingSide adds the plan that keeps a cluster running which lacks the writes of stopped nodes, and leaves the choice to a person.
func (g *group) offerServingSide(plans []plan.Draft) []plan.Draft {
	serving := lists.First(g.survivors(), g.servesBehindMinority)
	if serving == nil || len(plans) == 0 || g.options.Choose != "" {
		return plans
	}
	if p, ok := draftContinue(g, serving); ok && !slices.ContainsFunc(plans, func(q plan.Draft) bool { return samePlan(p, q) }) {
		plans = append(plans, p)
	}
	for i := range plans {
		plans[i].Kind = analyze.Choose
		plans[i].AskFirst = "Can the running cluster be stopped?"
	}
	return plans
}

// bases returns the nodes to continue from in a decided cluster, the best
// first: where no server opens the newest, an older one is all there is.
func (g *group) bases() []*model {
	list := g.usable()
	w := g.node(g.verdict.Recommended)
	slices.SortStableFunc(list, func(a, b *model) int {
		return cmp.Or(cmp.Compare(rank.Int(a != w), rank.Int(b != w)), -g.furthest(a, b), g.prefer(a, b))
	})
	return slices.DeleteFunc(list, func(m *model) bool { return m.UUID != w.UUID && !w.continues(m) })
}

// headPlans returns a plan for each node that may be the newest of its branch.
func (g *group) headPlans() (plans []plan.Draft) {
	for _, m := range g.heads() {
		if p, ok := draftContinue(g, m); ok {
			plans = append(plans, p)
		}
	}
	return plans
}

// heads returns the best node of every branch of every history.
func (g *group) heads() []*model {
	var out []*model
	for _, h := range g.histories {
		list := slices.DeleteFunc(slices.Clone(h.Nodes), func(m *model) bool { return !m.Condition.usable() || m.stuck() })
		if len(list) == 0 {
			continue
		}
		slices.SortStableFunc(list, func(a, b *model) int { return cmp.Or(-g.furthest(a, b), g.prefer(a, b)) })
		trusted := lists.First(list, func(m *model) bool { return !m.mayBeVotedOut() })
		isHead := func(m *model) bool {
			return m == trusted || g.wroteAlone(m) || g.mayBeNewest(m, list) || g.suspicion(m, list[0]) != ""
		}
		for _, m := range append(list[:1:1], lists.Where(list, isHead)...) {
			if !slices.Contains(out, m) {
				out = append(out, m)
			}
		}
	}
	return out
}

// completeDraft adds what all strategies need.
func (g *group) completeDraft(d plan.Draft) plan.Draft {
	return requireSpace(g, checkDonors(g, protectReplicas(g, d)))
}
