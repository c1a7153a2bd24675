package command

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/answer"
	"github.com/lastwrite/lastwrite/analyze/phrase"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/kit/escape"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/report/script"
)

// printScriptSummary says what a script does and loses.
func printScriptSummary(env invocation.Env, c *analyze.Cluster, r *script.Recovery) {
	p := r.Plan
	invocation.PrintFolded(env, "", escape.Text(r.Labels.In(p.Title)))
	for _, row := range phrase.RestoreRows(p) {
		if row.Kind != phrase.OntoRow {
			invocation.PrintFolded(env, fmt.Sprintf("  %-10s", row.Kind), escape.Text(row.Text))
		}
	}
	losses := lists.Map(p.StatedLosses(), lossText)
	if len(p.Loses) == 0 && p.Restore.Explains(p.Unproven) {
		losses = []string{answer.LossesOf(c, p).Amount}
	}
	if len(losses) == 0 {
		invocation.PrintFolded(env, "", escape.Text(r.Labels.In(lossSentence(c, p))))
	}
	for _, text := range losses {
		invocation.PrintFolded(env, "  loses  ", escape.Text(r.Labels.In(text)))
	}
	printObjectCounts(env, c, p)
	for _, rule := range phrase.Rules(p.Never) {
		invocation.PrintFolded(env, "  NEVER  ", escape.Text(r.Labels.In(rule)))
	}
	for _, t := range planNotes(p.Followed()) {
		invocation.PrintFolded(env, "  note   ", escape.Text(r.Labels.In(t)))
	}
	if r.LostWarning != "" {
		invocation.PrintFolded(env, "  note   ", escape.Text(r.LostWarning))
	}
	if len(r.Repaired) > 0 {
		invocation.PrintFolded(env, "  note   ", script.ContentNotice)
	}
	if len(p.Save) > 0 {
		fmt.Fprintf(env.Stdout, "\nBefore the script, save the data that would be lost:\n  %s\n", strings.Join(lists.Map(p.Save, escape.Text), "\n  "))
	}
}

// scriptUse says where a script runs, and returns the command line for there.
func scriptUse(a *invocation.Analysis, r *script.Recovery, file string) (where, run string) {
	sites := script.Sites(r.Plan)
	nodes := scriptNodes(r)
	inPlace, copied := recovery.Line("sh %s", file), recovery.Line("sh %s", path.Base(file))
	onEach := "copy it to " + strings.Join(nodes, ", ") + ", and run it on each as "

	switch {
	case sites[0].Volume != nil:
		return "and run it once, on a machine with kubectl", inPlace
	case len(r.SSH) > 0:
		return "and run it here; it reaches the hosts with ssh", prose.If(a.Options.NeedsSudo, "sudo ") + inPlace
	case isForThisHost(a, r):
		return "and run it here", prose.If(a.Options.NeedsSudo, "sudo ") + inPlace
	case sites[0].RunsAsLogin:
		return onEach + "the user that runs the server", copied
	case r.Plan.Restore != nil && (len(nodes) == 1 || recovery.MayShareHost(sites)):
		return "and run it as root on the database host, which needs the backup under the same path. For another host, add --ssh", copied
	case r.Plan.Restore != nil:
		return "copy it to every node, and run it on each as root. The node that receives the backup" +
			" needs it under the same path. To run all steps from here, add --ssh HOST,HOST,...", copied
	case recovery.MayShareHost(sites):
		return "copy it to the host of the containers (to each, if there are several), and run it there as root", copied
	}
	return onEach + "root", copied
}

func scriptNodes(r *script.Recovery) []string {
	return lists.Map(script.Sites(r.Plan), func(s analyze.Site) string { return s.Node })
}

// isForThisHost reports whether all steps of a script are for directories that were found on this machine.
func isForThisHost(a *invocation.Analysis, r *script.Recovery) bool {
	return a.Options.IsOfThisHost && !slices.ContainsFunc(scriptNodes(r), func(name string) bool { return a.Node(name) == nil })
}
