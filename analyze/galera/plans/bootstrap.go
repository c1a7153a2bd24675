package plans

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/rank"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// draftBootstrap lets one node form the cluster, and the others join it.
func draftBootstrap(g *state.Group, base *state.Model) (plan.Draft, bool) {
	return draftBootstrapWith(g, base, actionsWithoutLost(g, base))
}

func resyncAllID(base *state.Model) string { return "continue-from-" + base.Name() + "-others-empty" }

// draftResyncAll is draftBootstrap with empty directories for all others. After a schema change
// that may have taken effect on only some nodes, or with other values, nothing else makes them equal without a comparison.
func draftResyncAll(g *state.Group, base *state.Model) (plan.Draft, bool) {
	actions := actionsWithoutLost(g, base)
	isInterrupted := len(inSchemaChange(actions)) > 0 && othersKept(base, actions)
	if !isInterrupted && !keepsBackfill(g, base, actions) {
		return plan.Draft{}, false
	}

	for i, a := range actions {
		if a.Kept && a.Model != base {
			actions[i] = a.discarded(prose.Either(isInterrupted, "LWG008", "LWG202"))
		}
	}
	d, ok := draftBootstrapWith(g, base, actions)
	d.Strategy = "resync-all"
	d.ID, d.Title = resyncAllID(base), plan.Title{After: []string{"bootstrap " + base.Name(), "give all other nodes a full state transfer"}}
	return d, ok
}

func draftBootstrapWith(g *state.Group, base *state.Model, actions []nodeAction) (plan.Draft, bool) {
	findsPosition := base.Span.Known || base.Engine.NeedsServer() || only(g, base)
	if !base.Condition.Usable() || !findsPosition {
		return plan.Draft{}, false
	}

	// The position of an unable joiner is tested only after the bootstrap, so the base has to show that the cluster has not run since.
	actions = withRetests(g, base, actions, func(m *state.Model) bool {
		if m == base && m.Host().Kind.HasPods() { // this step restores the seqno after a failed start
			return true
		}
		return mayRewriteStateFiles(m) || m == base && needsRecovery(m) && slices.ContainsFunc(g.Nodes, g.IsUnable)
	})
	d := draftBootstrapFates(g, base, actions)
	if externalPathsCondition(actions) == "" && !base.Engine.NeedsTables { // else no copy would be complete
		d.Steps, d.Promise = repairSteps(g, base, actions)
	}

	edits, copies, emptying := prepareNodes(g, base, actions)
	d.Joiners = lateJoiners(g, base, actions, edits)
	if len(edits) > 0 || base.Aside() != "" || len(base.Lost) > 0 {
		d.Kind = analyze.Edit
	}
	d.Title = bootstrapTitle(g, base, actions, edits, d.Joiners)
	if h := base.Host(); h.Bare() && !h.Managed() {
		edits, copies = withSingleNodeView(g, base, edits, copies)
	}
	hold, release := holds(base, actions)
	stop := slices.Concat(withDefinitionChanges(stopping(g, actions), base, actions), stopArbitrators(g, arbitratorNodes(g)),
		hold, broughtBack(g, actions), mounted(actions), putBackFirst(base, actions))
	start := withAbandonedReplay(base, withHandover(g, &d, base, actions, starting(g, base, actions, release)))
	d.Actions, d.Placement = slices.Concat(stop, edits, emptying, start), slices.Concat(stop, copies, emptying, start)
	completeRestore(g, &d, base)
	return d, d.IsFeasible()
}

// draftBootstrapFates returns the draft of a bootstrap without its title and its actions.
func draftBootstrapFates(g *state.Group, base *state.Model, actions []nodeAction) plan.Draft {
	d := draftFates(g, base, actions)
	d.Strategy = "bootstrap"
	d.ID, d.Restored = "continue-from-"+base.Name(), base.Backup != nil
	d.Losses = g.Confirmed(base)
	d.Warnings = warnings(g, base, actions)
	d.Conditions = []string{externalPathsCondition(actions)}
	d.Guards, d.Never = guardsAfterStarts(g, actions), traps(g, base)

	isContained := func(m *state.Model) bool {
		return base.Continues(m) || g.Containment(m, base).Result == state.Contained
	}
	isLeftOpen := func(m *state.Model) bool { return m != base && !isContained(m) }
	if slices.ContainsFunc(g.Usable(), (*state.Model).StoppedUnnamed) && (!slices.ContainsFunc(g.Nodes, isContained) || slices.ContainsFunc(g.Usable(), isLeftOpen)) {
		d.AskFirst = state.UnnamedMayDiffer + prose.If(g.DescribeBeforeZero(g.Usable()) != "", " %s.", g.DescribeBeforeZero(g.Usable()))
	} else if base.MayBeVotedOut() {
		d.AskFirst = "Provide the error log of " + base.Name() + " first: it shows whether the node aborted because it was ahead, or was voted out."
	} else if g.HasOtherRows(base) { // the nodes may never have been apart
		d.AskFirst = "First find out which node has the right rows."
	}
	return d
}

// repairSteps write a copy of each directory that is kept.
func repairSteps(g *state.Group, base *state.Model, actions []nodeAction) (steps []analyze.Step, promises []analyze.Promise) {
	for _, a := range actions {
		if a.Kept {
			steps = append(steps, directorySteps(a.Model, a.State, because(g, a.Model, base))...)
			promises = append(promises, promise(a.Model, a.Model == base))
		} else {
			steps = append(steps, analyze.Step{Op: analyze.LeaveOut, Node: a.Name(), File: ".", Because: a.Reason})
		}
	}
	for _, n := range arbitratorFates(g) {
		steps = append(steps, analyze.Step{Op: analyze.LeaveOut, Node: n.Name, File: ".", Because: "LWG034"})
	}
	for _, m := range g.NonMembers {
		steps = append(steps, analyze.Step{Op: analyze.LeaveOut, Node: m.Name(), File: ".", Because: "LWG181"})
	}
	return steps, promises
}

// prepareNodes returns the changes before the first start: edits in place, the same with the
// copies that repair writes, and the emptying of the discarded nodes.
func prepareNodes(g *state.Group, base *state.Model, actions []nodeAction) (edits, copies, emptying []recovery.Action) {
	var views []recovery.Action // last, so that several nodes share one command
	for _, a := range lists.Where(actions, func(a nodeAction) bool { return !a.Idle }) {
		if !a.Kept {
			setup, empty := a.beforeSST()
			edits, copies, emptying = append(edits, setup...), append(copies, setup...), append(emptying, empty...)
			continue
		}
		view := newIdentity(a.Model, base, actions)
		if len(view) == 0 && a.Model != base {
			view = withoutOutdatedView(&g.Comparison, a.Model)
		}
		setup, _ := a.fixes(a.Model == base) // no copy replaces the option files
		edits, views = append(edits, a.edits(a.Model == base)...), append(views, a.toleratingStarts(view)...)
		copies = append(append(copies, setup...), a.installCopy(a.Model == base)...)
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
func withSingleNodeView(g *state.Group, w *state.Model, edits, copies []recovery.Action) (_, _ []recovery.Action) {
	h := w.Host()
	slices.SortStableFunc(edits, func(a, b recovery.Action) int { // the first node last
		return cmp.Compare(rank.Int(a.Host.Node == h.Node), rank.Int(b.Host.Node == h.Node))
	})
	alone := do.Write{Path: w.On(h, w.Layout.StateFile("gvwstate.dat")), Lines: aloneView(g, w),
		Why: "with a single-node view, a normal container start forms the Primary Component"}
	copies = append(copies, alone.On(h))
	if !sawLast(g, w) || mayRewriteStateFiles(w) {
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
func only(g *state.Group, w *state.Model) bool {
	return g.Options.Choose == w.Name() || len(g.Usable()) == 1
}

// promise is what the analysis of the copy has to say.
func promise(m *state.Model, base bool) analyze.Promise {
	p := analyze.Promise{Node: m.Name(), Index: m.Span.Floor.LastProven()}
	if m.Engine.IsEncrypted() && m.Span.Because == "cache" {
		p.Index = 0 // the bound needs the node's own identity, and the copy has no gvwstate.dat
	}
	if !base {
		p.Error = state.NotSafe
	}
	return p
}

func because(g *state.Group, m, w *state.Model) string {
	switch {
	case m.State == nil:
		return "LWG010"
	case m.Problems.Has(check.NeedsStateFile):
		return m.Problems.With(check.NeedsStateFile)[0].ID
	case m == w && !m.Safe():
		return "LWG003"
	case m != w && m.Safe():
		return "only one node may be bootstrapped"
	case m.State.Seqno < 0:
		return "LWG001"
	}
	return "the state after a clean shutdown"
}

// warnings are what an operator has to know before the first command.
func warnings(g *state.Group, w *state.Model, actions []nodeAction) []string {
	var out []string
	add := func(format string, args ...any) { out = append(out, fmt.Sprintf(format, args...)) }
	if !g.Verdict.Decided && len(g.Usable()) > 1 {
		add("The files do not show which side to keep: you must choose. Inspect the tables of both sides, and save the writes that only one side has " +
			"(lastwrite diff --tables, lastwrite extract) before you discard its directory.")
	} else if !slices.Contains(g.Verdict.MostRecent, w.Name()) {
		add("%s is not the most advanced node. %s.", w.Name(), strings.TrimSuffix(g.Verdict.Reason, "."))
	}
	if g.Verdict.Provisional {
		add("%s %s not provided. A member that is ahead loses its extra writes with this plan, and aborts "+
			"when it joins.", prose.Join(g.Verdict.Missing), prose.Verb(len(g.Verdict.Missing), "was", "were"))
	}
	out = append(out, unsavedWarnings(g, w)...)
	out = append(out, environmentWarnings(g, w, actions)...)

	_, bootstraps := forbidden(g, w)
	isBehind := func(x nodeAction) bool {
		hasNever := slices.ContainsFunc(bootstraps, func(c analyze.Command) bool { return c.On(x.Name()) })
		return x.Kept && w.Span.Floor.IsAbove(x.Span.Ceiling) && !hasNever && !g.Lead(w, x.Model).IsZero()
	}
	behind := lists.Map(lists.Where(actions, isBehind), nodeAction.Name)
	if len(behind) > 0 {
		add("Start %s first. If %s %s bootstrapped instead, %s would fail to join with \"Reversing history\", and an SST would then destroy "+
			"its newer data.", w.Name(), prose.Join(behind), prose.Verb(len(behind), "was", "were"), w.Name())
	}
	switch changed := inSchemaChange(actions); {
	case len(changed) == 0:
	case othersKept(w, actions):
		add("A schema change was running on %s. It may have taken effect on only some nodes, and an IST does not repair that. "+
			"Before you allow writes, compare the table definitions of all nodes with the command below, SHOW CREATE TABLE or "+
			"information_schema.COLUMNS. If a node differs from %s, stop it, empty its directory and start it again to force an SST. "+
			"Then run the statement again if it did not take effect on %s. "+
			"The plan %s needs no comparison, because all other nodes start empty.", prose.Join(changed), w.Name(), w.Name(), resyncAllID(w))
	default:
		add("A schema change was running on %s, and the files do not show whether it took effect. "+
			"Check the table (SHOW CREATE TABLE), and run the statement again if necessary.%s", prose.Join(changed),
			prose.If(len(actions) > 1, " The others receive an SST from %s, so they will be identical.", w.Name()))
	}
	if w.Condition == state.StateLost && w.State != nil && !w.AbortedAhead() {
		add("It is unknown why grastate.dat of %s lost its cluster UUID. Compare its tables with another node's before you allow writes.", w.Name())
	}
	return out
}
