package plan

import (
	"cmp"
	"fmt"
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/escape"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// Fixes returns the fixes of a node's problems, for a strategy that needs them at a certain place
// among its own actions. All changes to one file are one action, and a file is renamed once.
func Fixes(problems check.Problems, host *recovery.Host) (actions []recovery.Action) {
	for _, p := range problems {
		for _, fix := range onHost(p, host).Fix {
			switch at := slices.IndexFunc(actions, func(a recovery.Action) bool { return hasSameTarget(a, fix) }); {
			case at < 0:
				actions = append(actions, fix)
			case !includes(actions, fix):
				actions[at].Lines = slices.Concat(actions[at].Lines, fix.Lines)
			}
		}
	}
	return actions
}

// withFixes inserts the fixes that the actions lack before the first start.
func withFixes(actions []recovery.Action, problems check.Problems) []recovery.Action {
	start := slices.IndexFunc(actions, startsServer)
	if start < 0 {
		start = len(actions)
	}
	before, after := slices.Clone(actions[:start]), actions[start:]
	isMissing := func(fix recovery.Action) bool { return !includes(before, fix) && !includes(after, fix) }
	for _, p := range problems {
		for _, fix := range lists.Where(p.Fix, isMissing) {
			isStop := func(a recovery.Action) bool {
				return (a.Op == recovery.Stop || a.Op == recovery.Disable) && a.Host.Node == fix.Host.Node
			}
			if fix.Path != "" && fix.Op != recovery.Append && !p.Has(check.OutsideData) && !slices.ContainsFunc(before, isStop) {
				before = append(before, do.Stop{Why: "the next steps change the data files"}.On(fix.Host))
			}
			before = append(before, fix)
		}
	}
	return append(before, after...)
}

func includes(actions []recovery.Action, fix recovery.Action) bool {
	return slices.ContainsFunc(actions, func(a recovery.Action) bool {
		return hasSameTarget(a, fix) && !slices.ContainsFunc(fix.Lines, func(line string) bool { return !slices.Contains(a.Lines, line) })
	})
}

func hasSameTarget(a, b recovery.Action) bool {
	isSameCommand := a.Text == b.Text && a.Code.Line() == b.Code.Line()
	isSameOperation := a.Op == b.Op || a.SetsAside() && b.SetsAside() // a file that is replaced needs no rename
	return isSameOperation && a.Host.Node == b.Host.Node && a.Path == b.Path && isSameCommand
}

func startsServer(a recovery.Action) bool {
	return a.Op == recovery.Start || a.Op == recovery.Bootstrap || a.Op == recovery.Restart
}

// onHost completes the actions of a fix that name no host.
func onHost(p check.Problem, host *recovery.Host) check.Problem {
	p.Fix = lists.Map(p.Fix, func(a recovery.Action) recovery.Action {
		a.Host = cmp.Or(a.Host, host)
		return a
	})
	return p
}

// editsFiles reports whether a fix changes the database, as opposed to the setup of its host.
func editsFiles(p check.Problem) bool {
	return !p.Has(check.OutsideData) || slices.ContainsFunc(p.Fix, func(a recovery.Action) bool { return a.Edits != "" })
}

// manualFix returns the task for an error that prevents a start and has no fix.
func manualFix(p check.Problem, host *recovery.Host) recovery.Action {
	file := ""
	if len(p.Evidence) > 0 && path.Base(p.Evidence[0].File) != "." {
		file = " (" + path.Base(p.Evidence[0].File) + ")"
	}
	return do.Run{
		Why:  "the node does not start with this error, and lastwrite cannot repair it",
		Text: analyze.Task(fmt.Sprintf("Fix the error %s%s. %s", p.ID, file, escape.Text(p.Detail))),
	}.With(step.Edits).On(host)
}

// fixTitles returns what the title says about the fixes: the first that has a title, and the manual ones.
func (a *account) fixTitles() []string {
	titled := lists.First(a.fixes, func(p check.Problem) bool { return p.FixTitle != "" })
	ids := lists.Distinct(a.manualFixes, func(p check.Problem) string { return p.ID })
	nodes := lists.Distinct(a.manualFixes, func(p check.Problem) string { return p.Fix[0].Host.Node })
	return distinct([]string{titled.FixTitle, prose.If(len(ids) > 0, "Fix %s on %s by hand", prose.Join(ids), NodeLabel(nodes...))})
}
