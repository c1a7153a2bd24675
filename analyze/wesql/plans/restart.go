package plans

import (
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/wesql/checks"
	"github.com/lastwrite/lastwrite/analyze/wesql/ondisk"
	"github.com/lastwrite/lastwrite/analyze/wesql/state"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// draftRestart brings the cluster up with the log of base.
func draftRestart(g *state.Group, base *ondisk.Model) (plan.Draft, bool) {
	first := &directory{group: g, model: base, base: base}
	if first.make() != "" {
		return plan.Draft{}, false
	}
	d := plan.Draft{
		Strategy: "restart", ID: "continue-from-" + base.Name, Base: base.Name, Problems: checks.AllProblems(g), Guards: guards(g),
		Restores: ondisk.LacksQuorum | ondisk.HasRivals, // a majority starts, or one member starts and the others are fenced
		SameSide: func(a, b string) bool { return g.Fork(g.Named(a), g.Named(b)) == nil },
		Premises: premises(g, base),
	}
	w := &restart{group: g}
	for _, m := range g.Nodes {
		if m.Layout != ondisk.LayoutServer {
			d.Steps = append(d.Steps, analyze.Step{Op: analyze.LeaveOut, Node: m.Name, File: ".", Because: "the object store is used in place"})
			continue
		}
		dir := first
		if m != base {
			dir = followerDirectory(m, first)
		}
		d.Steps, d.Promise, d.Warnings = append(d.Steps, dir.steps...), append(d.Promise, dir.promise...), append(d.Warnings, dir.warnings...)
		w.dirs = append(w.dirs, dir)
	}
	w.base = first.lead()
	first.model = w.base
	w.addNodes(&d, base)
	if missing := g.Verdict.Missing; g.Verdict.Provisional {
		d.Warnings = append(d.Warnings, fmt.Sprintf("%s %s not provided. A member that is ahead loses its extra entries with this plan.",
			prose.Join(missing), prose.Verb(len(missing), "was", "were")))
	}
	if w.alone() {
		d.Strategy = "single-member"
		d.Warnings = append(d.Warnings, fmt.Sprintf("%d of %d members can start, which is not a quorum. "+
			"%s becomes the only member, and the others are added back.", w.usable(), len(g.Addr), base.Name))
		if read := len(lists.Where(g.Servers(), g.Votes)); read < g.Need() {
			why := fmt.Sprintf("only %d of %d members %s read", read, len(g.Addr), prose.Verb(read, "was", "were"))
			d.Premises = append(d.Premises, analyze.MembersPresent.Of("").Unknown(why))
		}
	}
	d.Actions, d.Never = w.actions(false), recovery.Commands(w.never())
	if slices.ContainsFunc(w.dirs, func(dir *directory) bool { return !dir.lost && dir.isInstalled() }) {
		d.Placement = w.actions(true)
	}
	d.Kind, d.Title = w.title()
	w.leaveMajorityRunning(&d)
	w.reconnect(&d)
	w.finishRebuild(&d)
	warnOfLeadingLoggers(g, &d)
	configure(g, &d, "IP:PORT")
	return d, d.IsFeasible()
}

// followerDirectory returns the directory with which m follows the base: its own, a copy, or none.
func followerDirectory(m *ondisk.Model, ofBase *directory) *directory {
	g, base := ofBase.group, ofBase.base
	dir := &directory{group: g, model: m, base: base}
	why := dir.make()
	if why == "" && m.Log.Index+1 < base.Log.First {
		why = fmt.Sprintf("LWW024: it needs entry %s next, but the log of %s starts at %s", prose.Number(m.Log.Index+1), base.Name, prose.Number(base.Log.First))
	}
	switch {
	case why == "":
	case g.Copies(m, base):
		dir.copyOf(ofBase, why)
	default:
		dir.lost, dir.steps = true, []analyze.Step{{Op: analyze.LeaveOut, Node: m.Name, File: ".", Because: why}}
		dir.warnings = slices.Insert(dir.warnings, 0, fmt.Sprintf("No directory is written for %s (%s): it is added back as a new node.", m.Name, why))
	}
	return dir
}

// addNodes gives each server and object store its fate. base has its own log, not a borrowed one.
func (w *restart) addNodes(d *plan.Draft, base *ondisk.Model) {
	g := w.group
	for _, dir := range w.dirs {
		m, remaining := dir.model, slices.Concat(dir.remaining, g.Problems) // the cluster checks do not run again
		n := plan.Node{Name: m.Name, Fate: w.fate(dir), Remaining: &remaining, Source: prose.If(dir.lost && w.usesStore(), objectStore)}
		n.Comparison = plan.Ancestor(sharedHistory(g, m, base))
		if m != w.base {
			n.Comparison = compareLogs(g, m, base, w.base.Log.Index)
			if f := g.Fork(m, base); f != nil && g.Loser(m, base, f) == m {
				d.Warnings = append(d.Warnings, fmt.Sprintf("%s has entries %s to %s, which were never committed or acknowledged. "+
					"It deletes them when it follows %s.", m.Name, prose.Number(f.Index), prose.Number(m.Log.Index), base.Name))
			}
			// The last commits of InnoDB account for a truncated log, but not for a whole missing file.
			if base.Recovers(m) {
				n.Restores = ondisk.UnusableLog
			} else {
				d.Doubts = append(d.Doubts, missingLog(m))
			}
		}
		d.Nodes = append(d.Nodes, n)
	}
	for _, m := range lists.Where(g.Nodes, func(m *ondisk.Model) bool { return m.Layout == ondisk.LayoutStore }) {
		d.Nodes = append(d.Nodes, plan.Node{Name: m.Name, Fate: analyze.FateKept, Comparison: compareArchive(g, m, base, w.base.Log.Index)})
	}
}

func (w *restart) fate(dir *directory) analyze.Fate {
	switch m := dir.model; {
	case m == w.base:
		return analyze.FateKept
	case dir.copied, w.alone():
		return analyze.FateRebuilt
	case !dir.lost:
		return analyze.FateKept
	case m.Own() != "" && len(w.replace(m.Own(), m.Host(), nil)) > 0:
		return analyze.FateRebuilt
	}
	return analyze.FateUnused
}

const objectStore = "the object store"

// usesStore reports whether lost nodes get their tables from the object store, because the base has none.
func (w *restart) usesStore() bool { return !w.base.Serves() && w.group.Source() != nil }

func (w *restart) title() (analyze.AnswerKind, plan.Title) {
	var repaired, edited []string
	kind := analyze.Begin
	for _, dir := range w.dirs {
		switch {
		case dir.copied, dir.lost && w.usesStore():
			kind = analyze.Repair
		case dir.lost:
		case slices.ContainsFunc(dir.edits, recovery.Action.Installs):
			kind, repaired = analyze.Repair, append(repaired, dir.model.Name)
		case len(dir.edits) > 0:
			edited = append(edited, dir.model.Name)
		}
	}
	nodes, changed := state.Names(w.starting()), slices.Concat(repaired, edited)
	start := []string{"start " + prose.Join(nodes)}
	switch {
	case w.alone():
		kind, start = analyze.Repair, []string{"make " + w.base.Name + " the only member"}
	case w.short():
		start = []string{"start " + prose.Join(nodes) + " with it"}
	case w.first() < len(nodes):
		start = []string{"start " + prose.Join(nodes[:w.first()]) + " first, then " + prose.Join(nodes[w.first():])}
	case len(changed) == len(nodes) && len(nodes) > 1: // the title names them already
		start = []string{"start them"}
	}
	var t plan.Title
	switch borrower := lists.First(w.dirs, func(dir *directory) bool { return dir.lender != nil }); {
	case borrower != nil:
		t.Tell(borrower.lender.Name + " has the newest log, but its tables are unusable")
		t.Before = []string{fmt.Sprintf("copy the consensus log of %s to %s", borrower.lender.Name, w.base.Name)}
		if !w.short() && !w.alone() {
			start = []string{"start " + w.base.Name + " first"}
		}
	case len(repaired) > 0 && len(edited) > 0:
		t.Before = []string{"repair files on " + prose.Join(slices.Sorted(slices.Values(changed)))}
	case len(repaired) > 0:
		t.Before = []string{"replace a file on " + prose.Join(repaired)}
	case len(edited) > 0:
		t.Before = []string{"edit " + w.editedFiles() + " on " + prose.Join(edited)}
	}
	if kind == analyze.Begin && len(edited) > 0 {
		kind = analyze.Edit
	}
	if w.short() { // the rebuilt nodes are needed for the quorum
		t.After = start
	} else {
		t.Before = append(t.Before, start...)
	}
	if replaced := w.replacedMembers(); len(replaced) > 0 {
		t.After = append(t.After, "replace "+prose.Join(replaced))
	}
	return kind, t
}

// replacedMembers returns the addresses of the lost members whose slots the plan fills with new nodes.
func (w *restart) replacedMembers() []string {
	return lists.Where(w.gone(), func(address string) bool {
		return !w.alone() && len(w.replace(address, newHost(w.group, address), nil)) > 0
	})
}

// isInstalled reports whether the steps for repaired copies replace the directory. They leave a running server alone if it needs no change.
func (d *directory) isInstalled() bool { return len(d.edits) > 0 || !d.model.Node.Running }
