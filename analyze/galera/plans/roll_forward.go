package plans

import (
	"fmt"
	"maps"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/checks"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/rank"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/restore"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// WithRollForward puts the plan that rolls forward before the others, unless the operator
// has chosen a node.
func WithRollForward(g *state.Group, plans []plan.Draft) []plan.Draft {
	if g.RollForward == nil || slices.ContainsFunc(g.Nodes, (*state.Model).HasUnfinishedReplay) {
		return plans
	}
	if !g.RollForward.IsOffered() {
		return explainManualReplay(g.RollForward, plans)
	}
	p, ok := draftRollForward(g, g.RollForward)
	if !ok {
		return plans
	}
	return slices.Insert(plans, min(len(plans), rank.Int(g.Options.Choose != "")), p)
}

// explainManualReplay adds to the plan of the intact node that its loss can be replayed afterwards.
func explainManualReplay(r *state.RollForward, plans []plan.Draft) []plan.Draft {
	for i := range plans {
		p := &plans[i]
		if p.Base == r.Base.Name() {
			p.Warnings = append(p.Warnings, fmt.Sprintf("%s. Run the extract command first, and its replay.sql once the cluster is up, "+
				"before applications write. That restores %s.", state.NoReplayPlan, prose.Count(r.Data(), "transaction")))
		}
		if p.AskFirst != "" {
			p.AskFirst += fmt.Sprintf(" %s; what %s lacks can be replayed afterwards (LWG130).", state.NoReplayPlan, r.Base.Name())
		}
	}
	return plans
}

// draftRollForward bootstraps the intact node, and replays the transactions that it lacks.
// These get new seqnos, so an IST would give a node some of them twice, or none: every
// other node starts empty.
func draftRollForward(g *state.Group, r *state.RollForward) (plan.Draft, bool) {
	w := r.Base
	actions := nodeActions(g, w)
	for i, a := range actions {
		if a.Model != w {
			a.Idle = a.Idle || a.Backup != nil
			actions[i] = a.discarded("LWG130")
		} else { // from any other position, the replay would skip or repeat a transaction
			actions[i].Limits = exactlyAt(w.Span.Floor.LastProven())
		}
	}
	d, ok := draftBootstrapWith(afterReplay(g, r), w, actions)
	if !ok {
		return d, false
	}
	d.Strategy = "roll-forward"
	d.ID, d.Kind, d.Title = "roll-forward-"+w.Name(), analyze.Edit, title(r, actions)
	d.Steps, d.Promise, d.Placement = nil, nil, nil // repair cannot write the result
	d.Replay = &analyze.Replay{Node: r.Source.Name(), First: r.First, Last: r.Last, Transactions: r.Data()}
	d.Actions, d.Joiners = withReplay(r, d.Actions), nil
	d.Never = append(lists.Where(d.Never, func(c analyze.Command) bool { return c.Within }), replayTraps(r, actions)...)
	d.Warnings = append(replayWarnings(r), d.Warnings...)

	replayed := *g
	replayed.IsReplayed = true
	for i, a := range actions {
		switch n := &d.Nodes[i]; {
		case a.Model == w:
			n.Restores = check.NeedsStateFile // a backup no longer lacks what was written after it
		case slices.Contains(r.Members, a.Model):
			n.Comparison = containedBecause(&replayed, a.Model, w,
				analyze.InHistory.Of(a.Name()).Shown("the replay reaches the last seqno of "+a.Name(), r.Source.EventEvidence(r.Last)))
			n.Restores = state.UnusableAhead
		case a.HadOwnData() && slices.ContainsFunc(r.Members, func(o *state.Model) bool { return o.Condition.Usable() && checks.HasAllWritesOf(g, o, a.Model) }):
			n.Comparison = containedBecause(&replayed, a.Model, w,
				analyze.InHistory.Of(a.Name()).Shown("the replay reaches a node that has every write of "+a.Name(), a.EndEvidence()))
		}
	}
	d.Losses = slices.DeleteFunc(d.Losses, func(l analyze.Loss) bool { return l.Entries > 0 && r.First <= l.From && l.To <= r.Last })
	d.Uncounted = slices.DeleteFunc(d.Uncounted, func(l analyze.Loss) bool { return slices.Contains(state.Names(r.Members), l.Node) })
	d.Conditions = append(d.Conditions,
		prose.If(r.MayFail > 0, "the replay ends without an error"),
		prose.If(len(r.Unsure) > 0, "%s committed nothing after %s, where the caches end", prose.Join(state.Names(r.Unsure)), prose.Seqno(r.Last)))
	return d, true
}

// withReplay inserts the replay after the check of the bootstrap, and postpones the changes on
// the other nodes until then. An analysis after a failed step thus still sees their transactions.
func withReplay(r *state.RollForward, actions []recovery.Action) []recovery.Action {
	bootstrap := slices.IndexFunc(actions, func(a recovery.Action) bool { return a.Op == recovery.Bootstrap })
	var first, onOthers []recovery.Action
	for _, a := range actions[:bootstrap] {
		if a.Op == recovery.Stop || a.Decides || a.Host.Node == r.Base.Name() {
			first = append(first, a)
		} else {
			onOthers = append(onOthers, a)
		}
	}
	replay := restore.WithReplay(actions[bootstrap], actions[bootstrap+1], r.Data()) // see bootstrapping
	return slices.Concat(first, replay, postponed(onOthers), actions[bootstrap+2:])
}

// afterReplay returns the cluster as it is once the base has been rolled forward.
func afterReplay(g *state.Group, r *state.RollForward) *state.Group {
	after := *g
	after.Reach = maps.Clone(g.Reach)
	after.Reach[r.Base] = state.Exactly(r.Last, "replay")
	after.Verdict.Decided, after.Verdict.MostRecent = true, []string{r.Base.Name()}
	return &after
}

func title(r *state.RollForward, actions []nodeAction) plan.Title {
	start := prose.Either(r.Base.Backup != nil, "Restore and bootstrap the backup ", "Bootstrap ") + r.Base.Name()
	others := len(lists.Where(actions, func(a nodeAction) bool { return a.Model != r.Base && !a.Idle }))
	isDamage := func(p check.Problem) bool { return p.Has(check.BlocksStart|check.NeedsResync) || p.Loss != nil }
	finding := lists.First(r.Damaged[0].Problems, isDamage).ID
	state := fmt.Sprintf("%s %s ahead, but damaged%s", prose.Join(state.Names(r.Damaged)), prose.Verb(len(r.Damaged), "is", "are"),
		prose.If(finding != "", " (%s)", finding))
	return plan.Title{
		Before: []string{start, fmt.Sprintf("replay %s from the files of %s", prose.Count(r.Data(), "transaction"), r.Source.Name())},
		After:  []string{"start the other " + prose.Verb(others, "node", "nodes")},
	}.Told(state)
}

// replayTraps are the starts of the other nodes, and writes that may conflict with the replay.
func replayTraps(r *state.RollForward, actions []nodeAction) []analyze.Command {
	var out []recovery.Action
	for _, a := range actions {
		switch o := a.Node.Start; {
		case a.Model == r.Base, a.Idle, o.Outcome != analyze.Clean && o.Outcome != analyze.Discards && o.Error != state.NotSafe:
		case a.IsIntact() && !a.Problems.Has(check.NeedsResync):
			out = append(out, forbidBootstrap(a.Model, "it lacks the transactions that only "+r.Base.Name()+" receives"))
		default:
			out = append(out, forbidBootstrap(a.Model, "the others would copy its damage"))
		}
	}
	early := analyze.Task("let applications write before the replay is complete")
	return recovery.Commands(append(out,
		do.Run{Text: early, Why: "they may conflict with it"}.With(step.Commits).On(&recovery.Host{})))
}

func replayWarnings(r *state.RollForward) []string {
	out := []string{"The replayed transactions get new seqnos, so every other node needs an SST. That includes lost members that come back later."}
	if !r.Base.Host().CanKeepClientsOut() {
		out = append(out, "These steps cannot keep clients out. Stop the applications before the bootstrap, and start them after the replay.")
	}
	for _, m := range lists.Where(r.Damaged, func(m *state.Model) bool { return len(m.Lost) > 0 }) {
		out = append(out, fmt.Sprintf("If the table files of %s were only moved, or their disk is not mounted, restore them and analyze again. That needs no replay.", m.Name()))
	}
	if r.MayFail > 0 {
		out = append(out, fmt.Sprintf("The replay has %s with a schema change, another statement, or a part of a streamed transaction. "+
			"A statement that failed in the cluster fails again; replay.sh then stops, and says how to skip it.", prose.Count(r.MayFail, "write set")))
	}
	if r.Base.Backup != nil {
		out = append(out, "If you restore the backup on the host of another node, skip the steps for that node.")
	}
	return out
}
