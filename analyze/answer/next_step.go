package answer

import (
	"cmp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/catalog"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/health"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// stepsForErrors returns what to do about the errors of a running cluster whose plan has no step.
func stepsForErrors(c *analyze.Cluster) (steps []analyze.Command) {
	if c.Plans[0].Kind == analyze.Wait || !slices.ContainsFunc(c.Nodes, recovery.IsRunning) {
		return nil
	}

	steps = lists.Map(lists.Where(c.Findings, isAboutHealth), func(f analyze.Finding) analyze.Command { return healthFix(recovery.NodeNamed(c, f.Node)) })
	steps = append(steps, restartFixes(c)...)
	if len(c.StartFailures) > 0 {
		return steps
	}

	errors := lists.Where(c.Findings, func(f analyze.Finding) bool { return isError(f) && !isAboutHealth(f) && !f.IsRestartFault })
	for _, id := range lists.Distinct(errors, func(f analyze.Finding) string { return f.ID }) {
		if f := lists.First(errors, func(f analyze.Finding) bool { return f.ID == id }); f.Advice != "" {
			steps = append(steps, analyze.Command{Node: f.Node, Run: analyze.Task(f.Advice)})
		}
		steps = append(steps, analyze.Command{Run: recovery.Line("lastwrite explain %s", id), Why: "print the steps for error " + id + ", and follow them"})
	}
	return steps
}

// restartFixes returns one task for each fault that the next restart would meet, with all nodes that have it.
func restartFixes(c *analyze.Cluster) []analyze.Command {
	faults := lists.Where(c.Findings, isRestartFault)
	return lists.Map(lists.Distinct(faults, func(f analyze.Finding) string { return f.RestartFix }), func(fix string) analyze.Command {
		same := lists.Where(faults, func(f analyze.Finding) bool { return f.RestartFix == fix })
		nodes := lists.Distinct(same, func(f analyze.Finding) string { return f.Node })
		return analyze.Command{Node: strings.Join(nodes, ", "), Run: analyze.Task(fix)}
	})
}

func isRestartFault(f analyze.Finding) bool { return f.IsRestartFault }

// offerRebuilds returns the command line of each plan that ends a difference between serving members.
func offerRebuilds(c *analyze.Cluster) []analyze.Command {
	rebuilds := lists.Where(c.Plans, func(p analyze.Plan) bool { return p.Proof.Strategy == "rebuild" && p.See != "" })
	return lists.Map(rebuilds, func(p analyze.Plan) analyze.Command {
		replaced := names(c, func(n *analyze.Node) bool { return p.FateOf(n.Name).IsReplaced() })
		return analyze.Command{Run: p.See, Why: "for the steps that rebuild " + prose.Join(replaced) + " from " + p.Base + ", run"}
	})
}

func isAboutHealth(f analyze.Finding) bool { return f.IsOfHealth }

// healthFix returns the task that lets a server take writes again.
func healthFix(n *analyze.Node) analyze.Command {
	gap := lists.First(analyze.HealthEvidence(n)[0].Check(), func(g health.Gap) bool { return g.Fix != "" })
	restart := prose.If(gap.RestartIf != "", " If %s, restart only this server%s.", gap.RestartIf, recovery.StopAdvice(n))
	does := prose.Either(gap.Condition == health.HasRoom, "free disk space", "bring the server back")
	if gap.Condition == health.TakesQueries || gap.Condition == health.IsInService {
		does = "open the server to clients"
	}
	return recovery.WithTask(analyze.Command{Node: n.Name, Does: does, Preliminary: true}, step.Edits, gap.Fix+restart)
}

func isError(f analyze.Finding) bool {
	page, _ := catalog.Get(f.ID)
	return cmp.Or(f.Severity, analyze.Severity(page.Severity)) == analyze.Error
}

// askForBackup is the step of an answer whose nodes are all beyond repair.
func askForBackup(c *analyze.Cluster) []analyze.Command {
	if !slices.ContainsFunc(c.Findings, isError) {
		return nil
	}
	return []analyze.Command{{Run: "lastwrite restore BACKUP", Why: "for the steps of a restore, pass a backup, or the folder of your backups"}}
}
