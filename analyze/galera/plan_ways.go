package galera

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/analyze/rank"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/parse/galera"
)

// plans offers ways out, the one to take first.
func (g *group) plans() []analyze.Plan {
	if len(g.up) > 0 {
		return g.survivorPlans()
	}
	var out []analyze.Plan
	add := func(p analyze.Plan, ok bool) {
		if ok && !slices.ContainsFunc(out, func(q analyze.Plan) bool { return samePlan(p, q) }) {
			out = append(out, p)
		}
	}
	if m := g.node(g.options.Choose); m != nil && !m.Arbitrator {
		add(g.planContinue(m))
	}
	if p, ok := g.planParts(); ok {
		return []analyze.Plan{p}
	}
	if g.verdict.Decided {
		out = g.decidedPlans(out)
		if p, ok := g.planRestore(); ok { // it needs no bootstrap, so it comes first where it is as safe
			second := g.options.Choose != "" || g.canElectOlderNode(g.node(g.verdict.Recommended))
			out = slices.Insert(out, min(len(out), rank.Int(second)), p)
		} else if p, ok := g.planReadPositions(); ok {
			out = append([]analyze.Plan{p}, g.headPlans()...)
		}
	} else {
		for _, p := range g.headPlans() {
			add(p, true)
		}
		if p, ok := g.planReadPositions(); ok {
			out = slices.Insert(out, 0, p)
		}
	}
	for _, p := range slices.Clone(out) {
		if w := g.node(p.Base); w != nil {
			if q, ok := g.planAlike(w); ok {
				out = append(out, q)
			}
		}
	}
	if len(out) == 0 {
		list := g.usable()
		slices.SortStableFunc(list, func(a, b *model) int { return -g.furthest(a, b) })
		for _, m := range list {
			add(g.planSalvage(m))
		}
		add(g.planJoin())
		if p, ok := g.planSearch(list); ok {
			out = slices.Insert(out, 0, p)
		}
	}
	return out
}

// samePlan reports whether one of two plans is enough.
func samePlan(p, q analyze.Plan) bool {
	return q.ID == p.ID || q.Base == p.Base && len(p.Steps) > 0 && len(q.Steps) > 0
}

// decidedPlans adds the plan for the best base that can be had. One that has
// lost transactions below its position is not the only choice.
func (g *group) decidedPlans(out []analyze.Plan) []analyze.Plan {
	w := g.node(g.verdict.Recommended)
	for _, m := range g.bases() {
		if m.hasLostData() && len(out) > 0 {
			continue
		}
		p, ok := g.planContinue(m)
		if ok && !slices.ContainsFunc(out, func(q analyze.Plan) bool { return samePlan(p, q) }) {
			out = append(out, p)
		}
		if len(out) > 0 && (!w.hasLostData() || ok && !m.hasLostData()) {
			break
		}
	}
	return w.letChoose(out)
}

// bases returns the nodes to continue from in a decided cluster, the best
// first: where no server opens the newest, an older one is all there is.
func (g *group) bases() []*model {
	list := g.usable()
	w := g.node(g.verdict.Recommended)
	slices.SortStableFunc(list, func(a, b *model) int {
		return cmp.Or(cmp.Compare(rank.Int(a != w), rank.Int(b != w)), -g.furthest(a, b), g.prefer(a, b))
	})
	return slices.DeleteFunc(list, func(m *model) bool { return m.UUID != w.UUID })
}

// headPlans returns a plan for each node that may be the newest of its branch.
func (g *group) headPlans() (plans []analyze.Plan) {
	for _, m := range g.heads() {
		if p, ok := g.planContinue(m); ok {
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
		for _, m := range append(list[:1:1], lists.Where(list, func(m *model) bool { return g.wroteAlone(m) || g.mayBeNewest(m, list) })...) {
			if !slices.Contains(out, m) {
				out = append(out, m)
			}
		}
	}
	return out
}

// A nodeAction is what a plan does with one node.
type nodeAction struct {
	*model
	Kept   bool              // its directory stays in use, with State in grastate.dat
	State  galera.SavedState // the seqno only where it is certain: the provider believes the file more than InnoDB
	Join   join              // how it joins the base
	Reason string            // why it starts empty: a finding
	Idle   bool              // no server starts with it: the host has another directory
	Loss   analyze.Loss      // what of its own is given up
}

// planContinue lets one node form the cluster and the others join it.
func (g *group) planContinue(w *model) (analyze.Plan, bool) { return g.planOf(w, g.actionsFor(w)) }

func (g *group) actionsFor(w *model) []nodeAction {
	return lists.Map(g.nodes, func(m *model) nodeAction {
		a := g.actionOn(m, w)
		if g.givesWay(m, w) {
			a.Kept, a.Idle, a.Reason, a.Join = false, true, "LWG070", join{How: sst}
		}
		return a
	})
}

func alikeID(w *model) string { return "continue-from-" + w.name() + "-others-empty" }

// planAlike is planContinue with empty directories for all others: after a
// schema change that may have taken effect on some of the nodes only, nothing
// else makes them the same without a look at their tables.
func (g *group) planAlike(w *model) (analyze.Plan, bool) {
	actions := g.actionsFor(w)
	if len(inSchemaChange(actions)) == 0 || !othersKept(w, actions) {
		return analyze.Plan{}, false
	}
	for i := range actions {
		if a := &actions[i]; a.Kept && a.model != w {
			a.Kept, a.Join, a.Reason = false, join{How: sst}, "LWG008"
		}
	}
	p, ok := g.planOf(w, actions)
	p.ID, p.Title = alikeID(w), fmt.Sprintf("Bootstrap %s, and give all other nodes a full state transfer", w.name())
	return p, ok
}

// othersKept reports whether a plan keeps more than its base.
func othersKept(w *model, actions []nodeAction) bool {
	return slices.ContainsFunc(actions, func(a nodeAction) bool { return a.Kept && a.model != w })
}

// inSchemaChange names the nodes of a plan that were killed in one and are
// kept.
func inSchemaChange(actions []nodeAction) []string {
	return lists.Map(lists.Where(actions, func(a nodeAction) bool { return a.Kept && a.Condition == schemaChange }), nodeAction.name)
}

// planOf writes down a plan that does this with the nodes.
func (g *group) planOf(w *model, actions []nodeAction) (analyze.Plan, bool) {
	findsPosition := w.Span.Known || w.Engine.encrypted() || g.only(w)
	if !w.Condition.usable() || !findsPosition || w.stuck() {
		return analyze.Plan{}, false
	}
	p := analyze.Plan{ID: "continue-from-" + w.name(), Base: w.name(), Warnings: []string{}, Loses: []analyze.Loss{}}
	for _, a := range actions {
		m := a.model
		if a.Kept {
			p.Steps = append(p.Steps, m.directory(a.State, g.because(m, w))...)
			p.Promise = append(p.Promise, promise(m, m == w))
		} else {
			p.Steps = append(p.Steps, analyze.Step{Op: analyze.LeaveOut, Node: m.name(), File: ".", Because: a.Reason})
		}
		if a.Loss.Text != "" {
			p.Loses = append(p.Loses, a.Loss)
		}
		if g.missesWritesOf(w, m) {
			p.Loses = append(p.Loses, m.strayLoss())
		}
		p.Loses = append(p.Loses, a.replaced(w)...)
	}
	for _, m := range g.all {
		if m.Arbitrator {
			p.Steps = append(p.Steps, analyze.Step{Op: analyze.LeaveOut, Node: m.name(), File: ".", Because: "LWG034"})
		}
	}
	p.Loses = append(p.Loses, g.confirmed(w)...)
	recovery.CountOnce(p.Loses, g.oneSide)
	p.Unproven = g.unproven(w)
	if p.Unproven != "" && len(p.Loses) == 0 {
		p.Loses = append(p.Loses, analyze.Loss{Node: w.name(), Text: "unknown: " + p.Unproven, Unknown: true})
	}
	if !g.knowsMembers(w) {
		p.Provided = recovery.NoOthers
	}
	p.Loses = slices.Insert(p.Loses, 0, w.Problems.Losses()...) // the headline names the first
	if w.Engine.NeedsTables {                                   // and so would any copy
		p.Steps, p.Promise = nil, nil
	}
	p.Warnings = append(p.Warnings, g.warnings(w, actions)...)
	if slices.ContainsFunc(g.usable(), (*model).stoppedUnnamed) {
		p.AskFirst = unnamedMayDiffer
	}
	p.Proof = g.proof(w, actions)
	provided(&p, actions)
	g.word(&p, w, actions)
	return p, true
}

// only reports whether there is nothing else to continue from, or a person
// said so: the position does not matter then, and the server finds it.
func (g *group) only(w *model) bool { return g.options.Choose == w.name() || len(g.usable()) == 1 }

// promise is what the analysis of the copy has to say.
func promise(m *model, base bool) analyze.Promise {
	p := analyze.Promise{Node: m.name(), Index: m.Span.Lower}
	if m.Engine.encrypted() && m.Span.Because == "cache" {
		p.Index = 0 // the bound needs the node's own identity, and the copy has no gvwstate.dat
	}
	if !base {
		p.Error = notSafe
	}
	return p
}

// actionOn decides about one node: its directory is worth keeping if it can
// join incrementally, or forms the cluster.
func (g *group) actionOn(m, w *model) nodeAction {
	a := nodeAction{model: m}
	r := g.relation(m, w)
	if m == w {
		a.Kept, a.State = true, m.stateToWrite(true)
		return a
	}
	a.Join = join{How: sst}
	ahead := func() {
		if m.Span.Known && m.Span.Lower > w.Span.Lower && g.itemise(m, w.Span.Lower+1, m.Span.Lower).mayHold() {
			a.Loss = g.loss(m, w.Span.Lower+1, m.Span.Lower)
		}
	}
	resync := m.resyncReason(w)
	switch {
	case !m.Condition.usable():
		a.Reason = resync
	case m.UUID != w.UUID:
		a.Reason = prose.Either(m.stoppedUnnamed() || w.stoppedUnnamed(), "LWG009", "LWG014")
		a.Loss = analyze.Loss{Node: m.name(), Text: fmt.Sprintf("the writes in its own history %s that %s does not have", m.historyName(), w.name())}
		a.Loss.Unextractable = true // not by a comparison: withUncounted saves what its cache holds
	case g.conflict(m, w):
		a.Reason = "LWG015"
		if !r.fork() {
			a.Reason = "LWG016"
		}
		a.Loss = g.loss(m, r.Diverge, m.Span.Lower)
	case g.apart(m, w):
		a.Reason = "LWG069"
		ahead()
	case resync != "":
		a.Reason = resync
		ahead()
	case !m.Span.Exact() && !m.findsItself(w):
		a.Reason = "LWG027"
	case w.unnamed():
		a.Reason = "LWG030" // equal positions do not mean equal data
	case r.Diverge > 0 && m.Span.Lower >= r.Diverge:
		a.Reason = "LWG042"
	default:
		a.Join = m.joinAt(w, m.Span.Lower)
		switch {
		case a.Join.Ahead > 0:
			a.Reason = "LWG042"
			ahead()
		case a.Join.How == sst:
			a.Reason = "LWG030"
		default:
			a.Kept, a.State = true, m.stateToWrite(false)
		}
	}
	return a
}

// findsItself reports whether a node whose position is known within bounds only
// is behind w all the same, and its own server finds out where when it starts.
func (m *model) findsItself(w *model) bool {
	behind := m.Span.Known && m.Span.Bounded && m.Span.Upper <= w.Span.Lower
	recovers := m.Engine.recoverable() || m.awaits()
	return behind && recovers && !m.host().Bare()
}

// unproven says who may hold transactions that w lacks, "" if nobody does.
func (g *group) unproven(w *model) string {
	out := unknownLosses(w)
	for _, m := range g.usable() {
		if m.switchedOff() && m.Log.File == "" {
			out = append(out, m.name()+" may have written without replication: wsrep_on is off in its option file, and no error log was provided")
		}
		b := g.reach[m]
		noFurther := b.Bounded && b.Upper <= g.reach[w].Lower
		if m == w || m.UUID != w.UUID || b.Exact() || noFurther {
			continue
		}
		if b.Bounded {
			out = append(out, fmt.Sprintf("%s may have up to %s more", m.name(), prose.Count(b.Upper-g.reach[w].Lower, "transaction")))
		} else {
			out = append(out, m.name()+" may be ahead")
		}
	}
	if restored := g.restoredMembers(); len(restored) > 0 {
		out = append(out, fmt.Sprintf("%s may have been ahead; you provided only an older backup or snapshot of %[1]s", prose.Join(peerNames(restored))))
	} else if suspects := g.suspectedCopies(w); len(suspects) > 0 {
		out = append(out, fmt.Sprintf("%s did not leave the cluster last, and the directory of %s may be an older backup",
			w.name(), strings.Join(names(suspects), " or ")))
	}
	if why := g.unseen(); why != "" {
		out = append(out, why)
	}
	return prose.Join(out)
}

// knowsMembers reports whether the files name the members of the cluster, or
// prove that w was the last of them.
func (g *group) knowsMembers(w *model) bool {
	if g.newestView() != nil || g.savedView() != nil {
		return true
	}
	return w.clean() && w.State != nil && w.State.SafeToBootstrap
}

// oneSide reports whether two nodes have the same write sets under the same
// seqnos.
func (g *group) oneSide(a, b string) bool {
	m, o := g.node(a), g.node(b)
	return m.UUID == o.UUID && !g.conflict(m, o)
}

// loss itemises seqnos that only m holds.
func (g *group) loss(m *model, first, last uint64) analyze.Loss {
	if last < first {
		return analyze.Loss{}
	}
	t := g.itemise(m, first, last)
	return analyze.Loss{Node: m.name(), Entries: last - first + 1, From: first, To: last, Text: t.String() +
		" that no node of the new cluster has", Uncounted: t.Views + t.Skipped}
}

// stateToWrite is what grastate.dat of a node has to say before it forms the
// cluster or joins it.
func (m *model) stateToWrite(safe bool) galera.SavedState {
	s := galera.SavedState{UUID: m.UUID, Seqno: -1, SafeToBootstrap: safe}
	if m.Span.Exact() {
		s.Seqno = int64(m.Span.Lower)
	}
	return s
}

func (g *group) because(m, w *model) string {
	switch {
	case m.State == nil:
		return "LWG010"
	case m.Problems.Has(check.NeedsStateFile):
		return m.Problems.With(check.NeedsStateFile)[0].ID
	case m == w && !m.safe():
		return "LWG003"
	case m != w && m.safe():
		return "only one node may be bootstrapped"
	case m.State.Seqno < 0:
		return "LWG001"
	}
	return "the state after a clean shutdown"
}

// warnings are what an operator has to know before the first command.
func (g *group) warnings(w *model, actions []nodeAction) []string {
	out := lossWarnings(w)
	add := func(format string, args ...any) { out = append(out, fmt.Sprintf(format, args...)) }
	if !g.verdict.Decided && len(g.usable()) > 1 {
		add("The files do not show which side to keep: you must choose. Inspect the tables of both sides, and save the writes that only one side has " +
			"(mariadb-dump, mariadb-binlog) before you discard its directory.")
	} else if !slices.Contains(g.verdict.MostRecent, w.name()) {
		add("%s is not the most advanced node. %s.", w.name(), strings.TrimSuffix(g.verdict.Reason, "."))
	}
	if g.verdict.Provisional {
		add("%s %s not provided. A member that is ahead loses its extra writes with this plan, and aborts "+
			"when it joins.", prose.Join(g.verdict.Missing), prose.Verb(len(g.verdict.Missing), "was", "were"))
	}
	out = append(out, g.environmentWarnings(w, actions)...)
	behind := lists.Map(lists.Where(actions, func(x nodeAction) bool { return x.model != w && x.Kept && x.Span.Lower < w.Span.Lower }), nodeAction.name)
	if len(behind) > 0 {
		add("Start %s first. If %s %s bootstrapped instead, %s would fail to join with \"Reversing history\", and an SST would then destroy "+
			"its newer data.", w.name(), prose.Join(behind), prose.Verb(len(behind), "was", "were"), w.name())
	}
	switch changed := inSchemaChange(actions); {
	case len(changed) == 0:
	case othersKept(w, actions):
		add("A schema change was running on %s. It may have taken effect on only some nodes, and an IST does not repair that. "+
			"Before you allow writes, compare the table definitions of all nodes with the command below, SHOW CREATE TABLE or "+
			"information_schema.COLUMNS. If a node differs from %s, stop it, empty its directory and start it again to force an SST. "+
			"Then run the statement again if it did not take effect on %s. "+
			"The plan %s needs no comparison, because all other nodes start empty.", prose.Join(changed), w.name(), w.name(), alikeID(w))
	default:
		add("A schema change was running on %s, and the files do not show whether it took effect. "+
			"Check the table (SHOW CREATE TABLE), and run the statement again if necessary. "+
			"The others receive an SST from %s, so they will be identical.", prose.Join(changed), w.name())
	}
	if w.Condition == stateLost && w.State != nil {
		add("It is unknown why grastate.dat of %s lost its cluster UUID. Compare its tables with another node's before you allow writes.", w.name())
	}
	if !w.Span.Exact() {
		add("The exact position of %s is unknown, so grastate.dat keeps seqno -1 and the server must recover it (galera_recovery in the systemd unit). "+
			"Do not start it with a bare `mariadbd --wsrep-new-cluster`.", w.name())
	}
	out = append(out, manualFixes(w, actions)...)
	return out
}
