package cowsql

import (
	"cmp"
	"fmt"
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/catalog"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/parse/hostlayout"
)

// A draft is a plan that is being built from a base, with the problems that the
// cluster has if it continues from there.
type draft struct {
	analyze.Plan
	base     *member
	problems check.Problems
	ofBase   check.Problems            // those of problems that the base checks found
	byNode   map[string]check.Problems // problems by the nodes that their effects apply to
	started  map[string]treatment      // the members that the plan starts

	replacesDatabase bool // with an SQLite file
}

// A treatment is what a plan does to a member before it starts it.
type treatment struct {
	*member
	Rebuilt       bool     // its raft directory is repaired, or needs no change
	Replaced      bool     // only the files that the steps write remain in its raft directory
	NewMembership bool     // it gets a new configuration entry
	Rewritten     []string // files of the application that it rewrites or makes acceptable, relative to the node's root
}

func (g *group) newDraft(id string, base *member) *draft {
	d := &draft{base: base, byNode: map[string]check.Problems{}, started: map[string]treatment{}}
	d.Plan = analyze.Plan{ID: id, Base: base.name(), Server: g.server(base), Unproven: g.unseen(), Warnings: []string{}, Loses: []analyze.Loss{}}
	d.Provided = g.rollbackCondition(base)
	d.problems, d.ofBase = g.problemsWith(base)
	for _, p := range d.problems {
		for _, node := range affectedNodes(p) {
			d.byNode[node] = append(d.byNode[node], p)
		}
	}
	return d
}

func affectedNodes(p check.Problem) []string {
	if p.Nodes == nil && p.Node != "" {
		return []string{p.Node}
	}
	return p.Nodes
}

// preparations returns the fixes that precede the start: those of the base checks that the
// started members need, and a task for each error that would still prevent a start.
func (d *draft) preparations() check.Problems {
	fixed := lists.Where(d.ofBase, func(p check.Problem) bool {
		_, started := d.started[p.Node]
		return len(p.Fix) > 0 && (started || p.Node == "")
	})
	return append(fixed, d.manualRepairs()...)
}

// preventsStart reports whether a problem is an error with which its node must not be started.
func preventsStart(p check.Problem) bool {
	return isError(p) && p.Has(check.NeedsFix|check.BlocksStart)
}

// manualRepairs returns the errors that prevent the start of a started member and that
// no step repairs, each with a task for the operator as its fix.
func (d *draft) manualRepairs() check.Problems {
	open := lists.Where(d.problems, func(p check.Problem) bool {
		_, started := d.started[p.Node]
		return started && preventsStart(p) && len(p.Fix) == 0 && !d.repairs(p, p.Node)
	})
	ids := lists.Distinct(open, func(p check.Problem) string { return p.ID })
	nodes := lists.Distinct(open, func(p check.Problem) string { return p.Node })
	return lists.Map(open, func(p check.Problem) check.Problem {
		m := d.started[p.Node]
		file := ""
		if len(p.Evidence) > 0 && p.Evidence[0].File != "." && m.has(p.Evidence[0].File) {
			file = " (" + path.Base(p.Evidence[0].File) + ")"
		}
		task := m.manualFix(fmt.Sprintf("Fix the error %s%s. Run lastwrite explain %s for instructions.", p.ID, file, p.ID))
		task.Why = "the node does not start with this error, and lastwrite cannot repair it"
		return p.FixedBy(task).Titled(fmt.Sprintf("Fix %s on %s by hand", prose.Join(ids), nodeLabel(nodes...)))
	})
}

// fixActions returns the fixes of problems in order. A file is set aside only once.
func fixActions(problems check.Problems) (out []recovery.Action) {
	for _, a := range analyze.Gather(problems, func(p check.Problem) []recovery.Action { return p.Fix }) {
		if a.Op != recovery.SetAside || !slices.ContainsFunc(out, func(b recovery.Action) bool { return setsAside(b, a.Host, a.Path) }) {
			out = append(out, a)
		}
	}
	return out
}

func setsAside(a recovery.Action, h *recovery.Host, file string) bool {
	return a.Op == recovery.SetAside && a.Host.Node == h.Node && a.Path == file
}

// fixTitle returns the title of the first problem that has one.
func fixTitle(problems check.Problems) string {
	return lists.First(problems, func(p check.Problem) bool { return p.FixTitle != "" }).FixTitle
}

// finish returns the plan with the findings that it handles: those of which it repairs
// every problem, and those that do not arise with its base.
func (g *group) finish(d *draft) analyze.Plan {
	unrepaired := map[analyze.FindingRef]bool{}
	for _, p := range d.problems {
		nodes := affectedNodes(p)
		repaired := len(p.Fix) > 0 || len(nodes) > 0 && !slices.ContainsFunc(nodes, func(node string) bool { return !d.repairs(p, node) })
		if len(p.Fix) > 0 { // a fix lets the node start, and proves nothing about its data
			d.Unproven = cmp.Or(d.Unproven, p.Impact.LossUnknown)
		}
		if !repaired {
			unrepaired[analyze.FindingRef{ID: p.ID, Node: p.Node}] = true
		}
	}
	for _, f := range g.findings {
		if !unrepaired[analyze.FindingRef{ID: f.ID, Node: f.Node}] {
			d.Proof.Handle(f.Node, f.ID)
		}
	}
	return d.Plan
}

// repairs reports whether the plan removes a problem without a fix of its own from a node.
func (d *draft) repairs(p check.Problem, node string) bool {
	t, started := d.started[node]
	isKept := func(node string) bool { return slices.Contains(d.Proof.Kept, node) }
	switch {
	case !started:
		return !isKept(node)
	case p.Has(divergent):
		return len(lists.Where(p.Nodes, isKept)) <= 1
	case p.Has(needsRebuild):
		return t.Rebuilt
	case p.Has(check.NeedsResync):
		return !isKept(node)
	case p.Has(needsDump):
		return d.replacesDatabase
	case p.Has(needsMembership):
		return t.NewMembership
	case p.Has(needsRewrite):
		return d.replacesFile(t, p.Evidence[0].File)
	}
	return t.Replaced && len(p.Evidence) > 0 && d.replacesFile(t, p.Evidence[0].File)
}

// replacesFile reports whether a file of a member is rewritten or removed before the start.
func (d *draft) replacesFile(t treatment, file string) bool {
	fixed := slices.ContainsFunc(d.byNode[t.name()], func(p check.Problem) bool {
		return len(p.Fix) > 0 && slices.ContainsFunc(p.Evidence, func(e analyze.Evidence) bool { return e.File == file })
	})
	if fixed || slices.Contains(t.Rewritten, file) {
		return true
	}
	if !t.Replaced {
		return false
	}
	isArchive := slices.ContainsFunc(t.Layout.Tarballs, func(x hostlayout.Tarball) bool { return x.File == file })
	isCopy := func(s analyze.Step) bool {
		return s.Op == analyze.Copy && s.Node == t.name() && s.File == file
	}
	copied := slices.Contains(t.hostFiles(), file) || slices.Contains(t.keys(), file) || slices.ContainsFunc(d.Steps, isCopy)
	return isArchive || path.Dir(file) == path.Clean(t.Data) && t.has(file) && !copied
}

// warnOfUnhandled adds a warning for each error that the plan does not repair, so that
// the operator does not follow it into a failure that the report predicts.
func (g *group) warnOfUnhandled(p *analyze.Plan) {
	if p.Kind == analyze.Wait || p.Kind == analyze.Restore { // nothing starts yet
		return
	}
	all, _ := g.problemsWith(g.member(p.Base))
	for _, x := range all {
		if !isError(x) || slices.Contains(p.Proof.Handled, analyze.FindingRef{ID: x.ID, Node: x.Node}) {
			continue
		}
		why := "no step of this plan handles it, so read that page before you start"
		switch {
		case x.Effects == 0:
			why = cmp.Or(x.Impact.Harmless, why)
		case preventsStart(x):
			why = "this plan cannot repair it, so fix it by hand before you start"
		}
		page, _ := catalog.Get(x.ID)
		warning := fmt.Sprintf("%s%s (%s): %s.", prose.If(x.Node != "", "%s: ", x.Node), page.Title, x.ID, why)
		if !slices.Contains(p.Warnings, warning) {
			p.Warnings = append(p.Warnings, warning)
		}
	}
}

func isError(p check.Problem) bool { return p.Severity == analyze.Error }
