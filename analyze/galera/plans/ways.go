package plans

import (
	"cmp"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/rank"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// Drafts returns the recovery plans, the one to take first.
func Drafts(g *state.Group) []plan.Draft {
	if p, ok := askForRightNames(g); ok {
		return []plan.Draft{p}
	}
	if p, ok := askToFinishRestore(g); ok {
		return []plan.Draft{p}
	}
	if p, ok := askToFinishReplay(g); ok {
		return []plan.Draft{p}
	}
	if len(g.Up) > 0 {
		return survivorPlans(g)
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
	if m := g.Node(g.Options.Choose); m != nil && !m.Arbitrator {
		add(draftContinue(g, m))
	}
	if p, ok := askForExternalPaths(g); ok {
		return []plan.Draft{p}
	}
	if g.Verdict.Decided {
		out = decidedPlans(g, out)
		if p, ok := draftCompleteView(g); ok {
			out = withJointStart(g, out, p, false)
		} else if p, ok := draftRestoreView(g); ok {
			out = withJointStart(g, out, p, canElectOlderNode(g, g.Node(g.Verdict.Recommended)))
		} else if p, ok := askForPositions(g); ok {
			out = append([]plan.Draft{p}, headPlans(g)...)
		}
	} else {
		for _, p := range headPlans(g) {
			add(p, true)
		}
		if p, ok := askForPositions(g); ok {
			out = slices.Insert(out, 0, p)
		}
	}
	for _, p := range slices.Clone(out) {
		if w := g.Node(p.Base); w != nil {
			if q, ok := draftResyncAll(g, w); ok && !slices.ContainsFunc(out, func(o plan.Draft) bool { return o.ID == q.ID }) {
				out = append(out, q)
			}
		}
	}
	if len(out) == 0 {
		list := g.Usable()
		slices.SortStableFunc(list, func(a, b *state.Model) int { return -g.Furthest(a, b) })
		for _, m := range list {
			add(draftSalvage(g, m))
		}
		add(draftRejoin(g))
		if p, ok := askForRedoLog(g, list); ok {
			out = slices.Insert(out, 0, p)
		}
	}
	return withEqualizingAdvice(g, out)
}

// draftContinue continues from a node with the least disruption.
func draftContinue(g *state.Group, base *state.Model) (plan.Draft, bool) {
	if base.NeedsRestore() {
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
func decidedPlans(g *state.Group, out []plan.Draft) []plan.Draft {
	w := g.Node(g.Verdict.Recommended)
	for _, m := range bases(g) {
		if m.HasLostData() && len(out) > 0 {
			continue
		}
		p, ok := draftContinue(g, m)
		if ok && !slices.ContainsFunc(out, func(q plan.Draft) bool { return samePlan(p, q) }) {
			out = append(out, p)
		}
		if len(out) > 0 && (!w.HasLostData() || ok && !m.HasLostData()) {
			break
		}
	}
	return offerServingSide(g, offerChoice(w, out))
}

// offerServingSide adds the plan that keeps a cluster running which lacks the writes of stopped nodes, and leaves the choice to a person.
func offerServingSide(g *state.Group, plans []plan.Draft) []plan.Draft {
	serving := lists.First(g.Survivors(), g.ServesBehindMinority)
	if serving == nil || len(plans) == 0 || g.Options.Choose != "" {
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
func bases(g *state.Group) []*state.Model {
	list := g.Usable()
	w := g.Node(g.Verdict.Recommended)
	slices.SortStableFunc(list, func(a, b *state.Model) int {
		return cmp.Or(cmp.Compare(rank.Int(a != w), rank.Int(b != w)), -g.Furthest(a, b), g.Prefer(a, b))
	})
	return slices.DeleteFunc(list, func(m *state.Model) bool { return m.UUID != w.UUID && !w.Continues(m) })
}

// headPlans returns a plan for each node that may be the newest of its branch.
func headPlans(g *state.Group) (plans []plan.Draft) {
	for _, m := range heads(g) {
		if p, ok := draftContinue(g, m); ok {
			plans = append(plans, p)
		}
	}
	return plans
}

// heads returns the best node of every branch of every history.
func heads(g *state.Group) []*state.Model {
	var out []*state.Model
	for _, h := range g.Histories {
		list := slices.DeleteFunc(slices.Clone(h.Nodes), func(m *state.Model) bool { return !m.Condition.Usable() || m.Stuck() })
		if len(list) == 0 {
			continue
		}
		slices.SortStableFunc(list, func(a, b *state.Model) int { return cmp.Or(-g.Furthest(a, b), g.Prefer(a, b)) })
		trusted := lists.First(list, func(m *state.Model) bool { return !m.MayBeVotedOut() })
		isHead := func(m *state.Model) bool {
			return m == trusted || g.WroteAlone(m) || mayBeNewest(g, m, list) || g.Suspicion(m, list[0]) != ""
		}
		for _, m := range append(list[:1:1], lists.Where(list, isHead)...) {
			if !slices.Contains(out, m) {
				out = append(out, m)
			}
		}
	}
	return out
}

// CompleteDraft adds what all strategies need.
func CompleteDraft(g *state.Group, d plan.Draft) plan.Draft {
	return requireSpace(g, checkDonors(g, protectReplicas(g, d)))
}
