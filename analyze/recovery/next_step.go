package recovery

import (
	"cmp"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/catalog"
	"github.com/lastwrite/lastwrite/analyze/lists"
)

// stepsForErrors returns what to do about the errors of a running cluster whose plan has no step.
func stepsForErrors(c *analyze.Cluster) (steps []analyze.Command) {
	if c.Plans[0].Kind == analyze.Wait || len(c.StartFailures) > 0 || !slices.ContainsFunc(c.Nodes, isRunning) {
		return nil
	}

	errors := lists.Where(c.Findings, isError)
	for _, id := range lists.Distinct(errors, func(f analyze.Finding) string { return f.ID }) {
		if f := lists.First(errors, func(f analyze.Finding) bool { return f.ID == id }); f.Advice != "" {
			steps = append(steps, analyze.Command{Node: f.Node, Run: analyze.Task(f.Advice)})
		}
		steps = append(steps, analyze.Command{Run: Line("lastwrite explain %s", id), Why: "print the steps for error " + id + ", and follow them"})
	}
	return steps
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
	return []analyze.Command{{Run: "lastwrite analyze BACKUP", Why: "for the steps of a restore, pass a backup, or the folder of your backups"}}
}
