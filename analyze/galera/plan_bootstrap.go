package galera

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/analyze/rank"
	"github.com/lastwrite/lastwrite/analyze/recovery"
)

// draftBootstrap lets one node form the cluster, and the others join it.
func draftBootstrap(g *group, base *model) (plan.Draft, bool) {
	return draftBootstrapWith(g, base, g.actionsWithoutLost(base))
}

func resyncAllID(base *model) string { return "continue-from-" + base.name() + "-others-empty" }

// draftResyncAll is draftBootstrap with empty directories for all others. After a schema change
// that may have taken effect on only some nodes, or with other values, nothing else makes them equal without a comparison.
func draftResyncAll(g *group, base *model) (plan.Draft, bool) {
	actions := g.actionsWithoutLost(base)
	isInterrupted := len(inSchemaChange(actions)) > 0 && othersKept(base, actions)
	if !isInterrupted && !g.keepsBackfill(base, actions) {
		return plan.Draft{}, false
	}

	for i, a := range actions {
		if a.Kept && a.model != base {
			actions[i] = a.discarded(prose.Either(isInterrupted, "LWG008", "LWG202"))
		}
	}
	d, ok := draftBootstrapWith(g, base, actions)
	d.Strategy = "resync-all"
	d.ID, d.Title = resyncAllID(base), plan.Title{After: []string{"bootstrap " + base.name(), "give all other nodes a full state transfer"}}
	return d, ok
}

func draftBootstrapWith(g *group, base *model, actions []nodeAction) (plan.Draft, bool) {
	findsPosition := base.Span.Known || base.Engine.NeedsServer() || g.only(base)
	if !base.Condition.usable() || !findsPosition {
		return plan.Draft{}, false
	}

	// The position of an unable joiner is tested only after the bootstrap, so the base has to show that the cluster has not run since.
	actions = g.withRetests(base, actions, func(m *model) bool {
		if m == base && m.host().Kind.HasPods() { // this step restores the seqno after a failed start
			return true
		}
		return m.mayRewriteStateFiles() || m == base && m.needsRecovery() && slices.ContainsFunc(g.nodes, g.isUnable)
	})
	actions = g.withSecondCopy(base, actions, everyNode)
	d := draftBootstrapFates(g, base, actions)
	if externalPathsCondition(actions) == "" && !base.Engine.NeedsTables { // else no copy would be complete
		d.Steps, d.Promise = repairSteps(g, base, actions)
	}

	edits, copies, emptying := prepareNodes(g, base, actions)
	d.Joiners = g.lateJoiners(base, actions, edits)
	if len(edits) > 0 || base.aside() != "" || len(base.Lost) > 0 {
		d.Kind = analyze.Edit
	}
	d.Title = bootstrapTitle(g, base, actions, edits, d.Joiners)
	if h := base.host(); h.Bare() && !h.Managed() {
		edits, copies = withSingleNodeView(g, base, edits, copies)
	}
	hold, release := holds(base, actions)
	stop := slices.Concat(withDefinitionChanges(g.stopping(actions), base, actions), g.stopArbitrators(g.arbitratorNodes()),
		hold, g.broughtBack(actions), mounted(actions), putBackFirst(base, actions))
	start := withAbandonedReplay(base, g.starting(base, actions, release))
	d.Actions, d.Placement = slices.Concat(stop, edits, emptying, start), slices.Concat(stop, copies, emptying, start)
	g.completeRestore(&d, base)
	return d, d.IsFeasible()
}

// draftBootstrapFates returns the draft of a bootstrap without its title and its actions.
func draftBootstrapFates(g *group, base *model, actions []nodeAction) plan.Draft {
	d := draftFates(g, base, actions)
	d.Strategy = "bootstrap"
	d.ID, d.Restored = "continue-from-"+base.name(), base.Backup != nil
	d.Losses = g.confirmed(base)
	d.Warnings = g.warnings(base, actions)
	d.Conditions = []string{externalPathsCondition(actions)}
	d.Guards, d.Never = g.guardsAfterStarts(actions), g.traps(base)

	isContained := func(m *model) bool { return base.continues(m) || g.containment(m, base).Result == contained }
	isLeftOpen := func(m *model) bool { return m != base && !isContained(m) }
	if slices.ContainsFunc(g.usable(), (*model).stoppedUnnamed) && (!slices.ContainsFunc(g.nodes, isContained) || slices.ContainsFunc(g.usable(), isLeftOpen)) {
		d.AskFirst = unnamedMayDiffer + prose.If(g.describeBeforeZero(g.usable()) != "", " %s.", g.describeBeforeZero(g.usable()))
	} else if base.mayBeVotedOut() {
		d.AskFirst = "Provide the error log of " + base.name() + " first: it shows whether the node aborted because it was ahead, or was voted out."
	} else if g.hasOtherRows(base) { // the nodes may never have been apart
		d.AskFirst = "First find out which node has the right rows."
	}
	return d
}

// repairSteps write a copy of each directory that is kept.
func repairSteps(g *group, base *model, actions []nodeAction) (steps []analyze.Step, promises []analyze.Promise) {
	for _, a := range actions {
		if a.Kept {
			steps = append(steps, directorySteps(a.model, a.State, g.because(a.model, base))...)
			promises = append(promises, promise(a.model, a.model == base))
		} else {
			steps = append(steps, analyze.Step{Op: analyze.LeaveOut, Node: a.name(), File: ".", Because: a.Reason})
		}
	}
	for _, n := range arbitratorFates(g) {
		steps = append(steps, analyze.Step{Op: analyze.LeaveOut, Node: n.Name, File: ".", Because: "LWG034"})
	}
	for _, m := range g.nonMembers {
		steps = append(steps, analyze.Step{Op: analyze.LeaveOut, Node: m.name(), File: ".", Because: "LWG181"})
	}
	return steps, promises
}

// prepareNodes returns the changes before the first start: edits in place, the same with the
// copies that repair writes, and the emptying of the discarded nodes.
func prepareNodes(g *group, base *model, actions []nodeAction) (edits, copies, emptying []recovery.Action) {
	var views []recovery.Action // last, so that several nodes share one command
	for _, a := range lists.Where(actions, func(a nodeAction) bool { return !a.Idle }) {
		if !a.Kept {
			setup, empty := a.beforeSST()
			edits, copies, emptying = append(edits, setup...), append(copies, setup...), append(emptying, empty...)
			continue
		}
		view := newIdentity(a.model, base, actions)
		if len(view) == 0 && a.model != base {
			view = g.withoutOutdatedView(a.model)
		}
		setup, _ := a.fixes(a.model == base) // no copy replaces the option files
		edits, views = append(edits, a.edits(a.model == base)...), append(views, a.toleratingStarts(view)...)
		copies = append(append(copies, setup...), a.installCopy(a.model == base)...)
	}
	return append(withSharedCommandFirst(edits), views...), copies, emptying
}

// withSharedCommandFirst moves a command to the front if the changes of several nodes begin with it. Those nodes then share
// that step, and also equal edits after it.
func withSharedCommandFirst(edits []recovery.Action) []recovery.Action {
	var shared, rest []recovery.Action
	hasBegun := map[string]bool{}
	for _, a := range edits {
		isCommand := a.Op == recovery.Run && a.To == "" && !a.Code.IsEmpty()
		if isCommand && !hasBegun[a.Host.Node] && a.Code.Line() == edits[0].Code.Line() {
			shared = append(shared, a)
		} else {
			rest = append(rest, a)
		}
		hasBegun[a.Host.Node] = true
	}
	return append(shared, rest...)
}

// withSingleNodeView adds the gvwstate.dat with which a container of w forms the cluster.
func withSingleNodeView(g *group, w *model, edits, copies []recovery.Action) (_, _ []recovery.Action) {
	h := w.host()
	slices.SortStableFunc(edits, func(a, b recovery.Action) int { // the first node last
		return cmp.Compare(rank.Int(a.Host.Node == h.Node), rank.Int(b.Host.Node == h.Node))
	})
	alone := do.Write{Path: w.on(h, w.Layout.StateFile("gvwstate.dat")), Lines: g.aloneView(w),
		Why: "with a single-node view, a normal container start forms the Primary Component"}
	copies = append(copies, alone.On(h))
	if !g.sawLast(w) || w.mayRewriteStateFiles() {
		return append(edits, alone.On(h)), copies
	}

	// Its own view will do, without the others.
	u := w.View.MyUUID.String() // every start counts its fourth part up
	edit := do.Edit{Path: alone.Path, Only: "member: " + u[:19] + "...." + u[23:], Why: alone.Why}
	if last := len(edits) - 1; last >= 0 && edits[last].Op == recovery.Edit && edits[last].Host.Node == h.Node { // one command for both files
		edit.Also, edit.Path, edit.Lines, edit.Guards = alone.Path, edits[last].Path, edits[last].Lines, edits[last].Guards
		edits = edits[:last]
	}
	return append(edits, edit.On(h)), copies
}

// only reports whether there is nothing else to continue from, or a person
// said so: the position does not matter then, and the server finds it.
func (g *group) only(w *model) bool { return g.options.Choose == w.name() || len(g.usable()) == 1 }

// promise is what the analysis of the copy has to say.
func promise(m *model, base bool) analyze.Promise {
	p := analyze.Promise{Node: m.name(), Index: m.Span.Floor.LastProven()}
	if m.Engine.IsEncrypted() && m.Span.Because == "cache" {
		p.Index = 0 // the bound needs the node's own identity, and the copy has no gvwstate.dat
	}
	if !base {
		p.Error = notSafe
	}
	return p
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
	var out []string
	add := func(format string, args ...any) { out = append(out, fmt.Sprintf(format, args...)) }
	if !g.verdict.Decided && len(g.usable()) > 1 {
		add("The files do not show which side to keep: you must choose. Inspect the tables of both sides, and save the writes that only one side has " +
			"(lastwrite diff --tables, lastwrite extract) before you discard its directory.")
	} else if !slices.Contains(g.verdict.MostRecent, w.name()) {
		add("%s is not the most advanced node. %s.", w.name(), strings.TrimSuffix(g.verdict.Reason, "."))
	}
	if g.verdict.Provisional {
		add("%s %s not provided. A member that is ahead loses its extra writes with this plan, and aborts "+
			"when it joins.", prose.Join(g.verdict.Missing), prose.Verb(len(g.verdict.Missing), "was", "were"))
	}
	out = append(out, g.unsavedWarnings(w)...)
	out = append(out, g.environmentWarnings(w, actions)...)

	_, bootstraps := g.forbidden(w)
	isBehind := func(x nodeAction) bool {
		hasNever := slices.ContainsFunc(bootstraps, func(c analyze.Command) bool { return c.On(x.name()) })
		return x.Kept && w.Span.Floor.IsAbove(x.Span.Ceiling) && !hasNever && !g.lead(w, x.model).IsZero()
	}
	behind := lists.Map(lists.Where(actions, isBehind), nodeAction.name)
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
			"The plan %s needs no comparison, because all other nodes start empty.", prose.Join(changed), w.name(), w.name(), resyncAllID(w))
	default:
		add("A schema change was running on %s, and the files do not show whether it took effect. "+
			"Check the table (SHOW CREATE TABLE), and run the statement again if necessary.%s", prose.Join(changed),
			prose.If(len(actions) > 1, " The others receive an SST from %s, so they will be identical.", w.name()))
	}
	if w.Condition == stateLost && w.State != nil && !w.abortedAhead() {
		add("It is unknown why grastate.dat of %s lost its cluster UUID. Compare its tables with another node's before you allow writes.", w.name())
	}
	return out
}
