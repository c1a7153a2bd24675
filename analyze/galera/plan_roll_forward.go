package galera

import (
	"fmt"
	"maps"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/analyze/rank"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/internal/steps/step"
)

// withRollForward puts the plan that rolls forward before the others, unless the operator
// has chosen a node.
func withRollForward(g *group, plans []plan.Draft) []plan.Draft {
	if g.rollForward == nil || slices.ContainsFunc(g.nodes, (*model).hasUnfinishedReplay) {
		return plans
	}
	if !g.rollForward.isOffered() {
		return g.rollForward.explainManualReplay(plans)
	}
	p, ok := draftRollForward(g, g.rollForward)
	if !ok {
		return plans
	}
	return slices.Insert(plans, min(len(plans), rank.Int(g.options.Choose != "")), p)
}

// explainManualReplay adds to the plan of the intact node that its loss can be replayed afterwards.
func (r *rollForward) explainManualReplay(plans []plan.Draft) []plan.Draft {
	for i := range plans {
		p := &plans[i]
		if p.Base == r.base.name() {
			p.Warnings = append(p.Warnings, fmt.Sprintf("%s. Run the extract command first, and its replay.sql once the cluster is up, "+
				"before applications write. That restores %s.", noReplayPlan, prose.Count(r.Data(), "transaction")))
		}
		if p.AskFirst != "" {
			p.AskFirst += fmt.Sprintf(" %s; what %s lacks can be replayed afterwards (LWG130).", noReplayPlan, r.base.name())
		}
	}
	return plans
}

// draftRollForward bootstraps the intact node, and replays the transactions that it lacks.
// These get new seqnos, so an IST would give a node some of them twice, or none: every
// other node starts empty.
func draftRollForward(g *group, r *rollForward) (plan.Draft, bool) {
	w := r.base
	actions := nodeActions(g, w)
	for i, a := range actions {
		if a.model != w {
			a.Idle = a.Idle || a.Backup != nil
			actions[i] = a.discarded("LWG130")
		} else { // from any other position, the replay would skip or repeat a transaction
			actions[i].Limits = exactlyAt(w.Span.Floor.LastProven())
		}
	}
	d, ok := draftBootstrapWith(g.afterReplay(r), w, actions)
	if !ok {
		return d, false
	}
	d.Strategy = "roll-forward"
	d.ID, d.Kind, d.Title = "roll-forward-"+w.name(), analyze.Edit, r.title(actions)
	d.Steps, d.Promise, d.Placement = nil, nil, nil // repair cannot write the result
	d.Replay = &analyze.Replay{Node: r.source.name(), First: r.First, Last: r.Last, Transactions: r.Data()}
	d.Actions, d.Joiners = r.withReplay(d.Actions), nil
	d.Never = append(lists.Where(d.Never, func(c analyze.Command) bool { return c.Within }), r.traps(actions)...)
	d.Warnings = append(r.warnings(), d.Warnings...)

	replayed := *g
	replayed.isReplayed = true
	for i, a := range actions {
		switch n := &d.Nodes[i]; {
		case a.model == w:
			n.Restores = check.NeedsStateFile // a backup no longer lacks what was written after it
		case slices.Contains(r.members, a.model):
			n.Comparison = replayed.containedBecause(a.model, w,
				analyze.InHistory.Of(a.name()).Shown("the replay reaches the last seqno of "+a.name(), r.source.eventEvidence(r.Last)))
			n.Restores = unusableAhead
		case a.hadOwnData() && slices.ContainsFunc(r.members, func(o *model) bool { return o.Condition.usable() && g.hasAllWritesOf(o, a.model) }):
			n.Comparison = replayed.containedBecause(a.model, w,
				analyze.InHistory.Of(a.name()).Shown("the replay reaches a node that has every write of "+a.name(), a.endEvidence()))
		}
	}
	d.Losses = slices.DeleteFunc(d.Losses, func(l analyze.Loss) bool { return l.Entries > 0 && r.First <= l.From && l.To <= r.Last })
	d.Uncounted = slices.DeleteFunc(d.Uncounted, func(l analyze.Loss) bool { return slices.Contains(names(r.members), l.Node) })
	d.Conditions = append(d.Conditions,
		prose.If(r.unproven > 0, "the replay ends without an error"),
		prose.If(len(r.unsure) > 0, "%s committed nothing after %s, where the caches end", prose.Join(names(r.unsure)), prose.Seqno(r.Last)))
	return d, true
}

// withReplay inserts the replay after the check of the bootstrap, and postpones the changes on
// the other nodes until then. An analysis after a failed step thus still sees their transactions.
func (r *rollForward) withReplay(actions []recovery.Action) []recovery.Action {
	bootstrap := slices.IndexFunc(actions, func(a recovery.Action) bool { return a.Op == recovery.Bootstrap })
	var first, onOthers []recovery.Action
	for _, a := range actions[:bootstrap] {
		if a.Op == recovery.Stop || a.Decides || a.Host.Node == r.base.name() {
			first = append(first, a)
		} else {
			onOthers = append(onOthers, a)
		}
	}
	replay := recovery.WithReplay(actions[bootstrap], actions[bootstrap+1], r.Data()) // see bootstrapping
	return slices.Concat(first, replay, postponed(onOthers), actions[bootstrap+2:])
}

// afterReplay returns the cluster as it is once the base has been rolled forward.
func (g *group) afterReplay(r *rollForward) *group {
	after := *g
	after.reach = maps.Clone(g.reach)
	after.reach[r.base] = exactly(r.Last, "replay")
	after.verdict.Decided, after.verdict.MostRecent = true, []string{r.base.name()}
	return &after
}

func (r *rollForward) title(actions []nodeAction) plan.Title {
	start := prose.Either(r.base.Backup != nil, "Restore and bootstrap the backup ", "Bootstrap ") + r.base.name()
	others := len(lists.Where(actions, func(a nodeAction) bool { return a.model != r.base && !a.Idle }))
	isDamage := func(p check.Problem) bool { return p.Has(check.BlocksStart|check.NeedsResync) || p.Loss != nil }
	finding := lists.First(r.damaged[0].Problems, isDamage).ID
	state := fmt.Sprintf("%s %s ahead, but damaged%s", prose.Join(names(r.damaged)), prose.Verb(len(r.damaged), "is", "are"),
		prose.If(finding != "", " (%s)", finding))
	return plan.Title{
		Lead: state, State: []string{state},
		Before: []string{start, fmt.Sprintf("replay %s from the files of %s", prose.Count(r.Data(), "transaction"), r.source.name())},
		After:  []string{"start the other " + prose.Verb(others, "node", "nodes")},
	}
}

// traps are the starts of the other nodes, and writes that may conflict with the replay.
func (r *rollForward) traps(actions []nodeAction) []analyze.Command {
	var out []recovery.Action
	for _, a := range actions {
		switch o := a.Node.Start; {
		case a.model == r.base, a.Idle, o.Outcome != analyze.Clean && o.Outcome != analyze.Discards && o.Error != notSafe:
		case a.isIntact() && !a.Problems.Has(check.NeedsResync):
			out = append(out, forbidBootstrap(a.model, "it lacks the transactions that only "+r.base.name()+" receives"))
		default:
			out = append(out, forbidBootstrap(a.model, "the others would copy its damage"))
		}
	}
	early := analyze.Task("let applications write before the replay is complete")
	return recovery.Commands(append(out,
		do.Run{Text: early, Why: "they may conflict with it"}.With(step.Commits).On(&recovery.Host{})))
}

func (r *rollForward) warnings() []string {
	out := []string{"The replayed transactions get new seqnos, so every other node needs an SST. That includes lost members that come back later."}
	if !r.base.host().CanKeepClientsOut() {
		out = append(out, "These steps cannot keep clients out. Stop the applications before the bootstrap, and start them after the replay.")
	}
	for _, m := range lists.Where(r.damaged, func(m *model) bool { return len(m.Lost) > 0 }) {
		out = append(out, fmt.Sprintf("If the table files of %s were only moved, or their disk is not mounted, restore them and analyze again. That needs no replay.", m.name()))
	}
	if r.unproven > 0 {
		out = append(out, fmt.Sprintf("The replay has %s with a schema change, another statement, or a part of a streamed transaction. "+
			"A statement that failed in the cluster fails again; replay.sh then stops, and says how to skip it.", prose.Count(r.unproven, "write set")))
	}
	if r.base.Backup != nil {
		out = append(out, "If you restore the backup on the host of another node, skip the steps for that node.")
	}
	return out
}
