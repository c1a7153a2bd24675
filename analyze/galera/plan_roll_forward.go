package galera

import (
	"fmt"
	"maps"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/analyze/rank"
	"github.com/lastwrite/lastwrite/analyze/recovery"
)

// withRollForward puts the plan that rolls forward before the others, unless the operator
// has chosen a node.
func (g *group) withRollForward(plans []analyze.Plan) []analyze.Plan {
	if g.rollForward == nil {
		return plans
	}
	if !g.rollForward.isOffered() {
		return g.rollForward.explainManualReplay(plans)
	}
	p, ok := g.planRollForward(g.rollForward)
	if !ok {
		return plans
	}
	return slices.Insert(plans, min(len(plans), rank.Int(g.options.Choose != "")), p)
}

// explainManualReplay adds to the plan of the intact node that its loss can be replayed afterwards.
func (r *rollForward) explainManualReplay(plans []analyze.Plan) []analyze.Plan {
	for i := range plans {
		p := &plans[i]
		if p.Base == r.base.name() {
			p.Warnings = append(p.Warnings, fmt.Sprintf("%s. Run the extract command first, and its replay.sql once the cluster is up, "+
				"before applications write. That restores %s.", noReplayPlan, prose.Count(r.data(), "transaction")))
		}
		if p.AskFirst != "" {
			p.AskFirst += fmt.Sprintf(" %s; what %s lacks can be replayed afterwards (LWG130).", noReplayPlan, r.base.name())
		}
	}
	return plans
}

// planRollForward bootstraps the intact node, and replays the transactions that it lacks.
// These get new seqnos, so an IST would give a node some of them twice, or none: every
// other node starts empty.
func (g *group) planRollForward(r *rollForward) (analyze.Plan, bool) {
	w := r.base
	actions := g.actionsFor(w)
	for i := range actions {
		if a := &actions[i]; a.model != w {
			a.Kept, a.Join, a.Reason, a.Idle = false, join{How: sst}, "LWG130", a.Idle || a.Backup != nil
		}
	}
	after := g.afterReplay(r)
	p, ok := after.planOf(w, actions)
	if !ok {
		return p, false
	}
	p.ID, p.Kind, p.Title = "roll-forward-"+w.name(), analyze.Edit, r.title(actions)
	p.Steps, p.Promise, p.Placement = nil, nil, nil // repair cannot write the result
	p.Replay = &analyze.Replay{Node: r.source.name(), First: r.First, Last: r.Last, Transactions: r.data()}
	p.Commands = r.withReplay(p.Commands)
	p.Never = append(lists.Where(p.Never, func(c analyze.Command) bool { return c.Within }), r.traps(actions)...)
	p.Warnings = append(r.warnings(), p.Warnings...)
	after.accountForReplay(&p, r)
	return p, true
}

// withReplay inserts the replay after the check of the bootstrap, and postpones the changes on
// the other nodes until then. An analysis after a failed step thus still sees their transactions.
func (r *rollForward) withReplay(commands []analyze.Command) []analyze.Command {
	checked := 1 + slices.IndexFunc(commands, func(c analyze.Command) bool { return c.Check && c.Later })
	var first, postponed []analyze.Command
	for _, c := range commands[:checked] {
		onFiles := c.Work != nil && !c.Work.Helps && c.Work.Server == analyze.Untouched
		if !onFiles || c.Check || c.On(r.base.name()) {
			first = append(first, c)
			continue
		}
		c.Later = true
		postponed = append(postponed, c)
	}
	return slices.Concat(first, []analyze.Command{r.base.host().Replay(r.data())}, postponed, commands[checked:])
}

// afterReplay returns the cluster as it is once the base has been rolled forward.
func (g *group) afterReplay(r *rollForward) *group {
	after := *g
	after.reach = maps.Clone(g.reach)
	after.reach[r.base] = bounds{Lower: r.Last, Upper: r.Last, Known: true, Bounded: true}
	after.verdict.Decided, after.verdict.MostRecent = true, []string{r.base.name()}
	return &after
}

// accountForReplay removes the losses that the replay restores, and completes the proof.
func (g *group) accountForReplay(p *analyze.Plan, r *rollForward) {
	unknown := p.Unproven != ""
	p.Loses = slices.DeleteFunc(p.Loses, func(l analyze.Loss) bool {
		restored := l.Entries > 0 && r.First <= l.From && l.To <= r.Last && g.node(l.Node).UUID == r.base.UUID
		return restored || unknown && l.Entries == 0 && l.Node == r.base.name()
	})
	replayed := *r.base
	replayed.Problems, g.reach[&replayed] = nil, g.reach[r.base] // a backup no longer lacks what was written after it
	if p.Unproven = g.unproven(&replayed); p.Unproven != "" && len(p.Loses) == 0 {
		p.Loses = append(p.Loses, analyze.Loss{Node: r.base.name(), Text: "not known: " + p.Unproven})
	}
	leftOut := func(m *model) bool {
		isMember := m.UUID == r.base.UUID && m.Condition != inconsistent
		return m.hadOwnData() && !isMember && !slices.ContainsFunc(g.usable(), func(o *model) bool { return g.hasAllWritesOf(o, m) })
	}
	if !slices.ContainsFunc(g.nodes, leftOut) {
		p.Proof.Handle("", "LWG090")
	}
	conditions := []string{p.Provided, prose.If(r.unproven > 0, "the replay ends without an error")}
	if len(r.unsure) > 0 {
		conditions = append(conditions, fmt.Sprintf("%s committed nothing after %s, where the caches end", prose.Join(names(r.unsure)), prose.Seqno(r.Last)))
	}
	p.Provided = prose.Join(lists.Where(conditions, func(c string) bool { return c != "" }))
}

func (r *rollForward) title(actions []nodeAction) string {
	start := prose.Either(r.base.Backup != nil, "Restore and bootstrap the backup ", "Bootstrap ") + r.base.name()
	others := len(lists.Where(actions, func(a nodeAction) bool { return a.model != r.base && !a.Idle }))
	isDamage := func(p check.Problem) bool { return p.Has(check.BlocksStart|check.NeedsResync) || p.Loss != nil }
	finding := lists.First(r.damaged[0].Problems, isDamage).ID
	return fmt.Sprintf("%s %s ahead, but damaged%s. %s, replay %s from the files of %s, then start the other %s",
		prose.Join(names(r.damaged)), prose.Verb(len(r.damaged), "is", "are"), prose.If(finding != "", " (%s)", finding),
		start, prose.Count(r.data(), "transaction"), r.source.name(), prose.Verb(others, "node", "nodes"))
}

// traps are the starts of the other nodes, and writes that may conflict with the replay.
func (r *rollForward) traps(actions []nodeAction) []analyze.Command {
	var out []recovery.Action
	for _, a := range actions {
		switch o := a.Node.Start; {
		case a.model == r.base, a.Idle, o.Outcome != analyze.Clean && o.Outcome != analyze.Discards && o.Error != notSafe:
		case a.isIntact() && !a.Problems.Has(check.NeedsResync):
			out = append(out, a.trap("it lacks the transactions that only "+r.base.name()+" receives"))
		default:
			out = append(out, a.trap("the others would copy its damage"))
		}
	}
	early := analyze.Task("let applications write before the replay is complete")
	stale := analyze.Task("start another node with its old directory")
	return recovery.Commands(append(out,
		recovery.Action{Op: recovery.Run, Host: &recovery.Host{}, Text: stale, Why: "it may join by IST, with other data"},
		recovery.Action{Op: recovery.Run, Host: &recovery.Host{}, Text: early, Why: "they may conflict with it"}))
}

func (r *rollForward) warnings() []string {
	out := []string{"The replayed transactions get new seqnos, so every other node needs an SST. That includes lost members that come back later."}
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
