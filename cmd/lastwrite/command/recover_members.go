package command

import (
	"fmt"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/answer"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/kit/escape"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/report/script"
)

// bystanders returns the sites of the members for which a plan has no step.
func bystanders(c *analyze.Cluster, p *analyze.Plan, lost []string) (out []analyze.Site) {
	sites := script.Sites(p)
	for _, n := range c.Nodes {
		hasSteps := slices.ContainsFunc(sites, func(s analyze.Site) bool { return s.Node == n.Name })
		hasNoHost := c.IsSourceOnly(n) || c.IsSingleServer() && n.BackupSet != nil
		if hasSteps || n.Member == "no" || hasNoHost || slices.Contains(lost, n.Name) {
			continue
		}
		if s, ok := answer.SiteLike(n, sites[0]); ok {
			out = append(out, s)
		}
	}
	return out
}

// replanSuffix is what a script or a hint has added to the name of a collection.
var replanSuffix = regexp.MustCompile(`(-[2-9]|-data|-stopped)+$`)

// replan returns how to collect the members of a script again.
func replan(a *invocation.Analysis, r *script.Recovery, o *planOptions) script.Replan {
	decisions := o.GivenFlags(invocation.InReplan)
	isSideChosen := o.Plan != "" && !r.Cluster.Verdict.Decided && r.Plan.Replay == nil // the ID of its plan can change with a stop
	if o.Choose != "" || isSideChosen {
		decisions = append(decisions, invocation.GivenFlag{Name: "choose", Value: r.Plan.Base})
	}
	out := script.Replan{Decisions: strings.TrimSpace(invocation.FlagText(decisions))}
	members := slices.Concat(script.Sites(r.Plan), r.Bystanders)
	switch origins := a.Subject().Origins(); {
	case len(origins) > 0:
		out.Collect, out.Source = origins[0].Manifest.CollectLine(), filepath.Base(origins[0].Dir)
		out.Directory = replanSuffix.ReplaceAllString(out.Source, "")
	case isForThisHost(a, r) && len(r.SSH) == 0:
		out.IsOfThisHost = true
	case len(r.SSH) > 0:
		targets := lists.Map(slices.Sorted(maps.Keys(r.SSH)), func(node string) string { return node + "=" + r.SSH[node] })
		out.Collect = recovery.Line("lastwrite collect --ssh %s", strings.Join(targets, ","))
	case members[0].Volume != nil:
		out.Collect = "lastwrite collect --kubernetes NAMESPACE/STATEFULSET"
	case recovery.MayShareHost(members):
		out.Collect = recovery.Line("lastwrite collect --%s", members[0].Kind)
	}
	return out
}

// requireStoppedFirst refuses a script that its own stop would make outdated.
func requireStoppedFirst(a *invocation.Analysis, c *analyze.Cluster, p *analyze.Plan) error {
	outdated := lists.Map(a.Subject().OutdatedByStop(c, p), invocation.NodeName)
	nodes, lines := stopLines(a, p, func(n *analyze.Node) bool { return slices.Contains(outdated, n.Name) })
	if len(nodes) == 0 {
		return nil
	}
	again := planAgain(a, p)
	if origins := a.Subject().Origins(); len(origins) > 0 {
		again = "then collect again, and plan from the new collection:\n" + origins[0].RecollectLine(p.Steps)
	}
	return &invocation.Exit{Status: invocation.ExitFindings, Err: fmt.Errorf("no script was written: the plan needs the files of %s as a shutdown leaves them. Stop the server first, %s\n%s",
		prose.Join(nodes), strings.Join(lines, "\n"), again)}
}

// planAgain says how to get a script once the servers have stopped, if the inputs are no collection.
func planAgain(a *invocation.Analysis, p *analyze.Plan) string {
	if a.Options.IsOfThisHost && p.Script != "" {
		return "then plan again:\n" + p.Script
	}
	return "then make new copies, and plan again"
}

// stopLines returns a plan's commands that stop selected servers which are up, each after a line that says where to run it.
func stopLines(a *invocation.Analysis, p *analyze.Plan, applies func(*analyze.Node) bool) (nodes, lines []string) {
	for _, command := range p.Commands {
		if command.Server() != analyze.Stops {
			continue
		}
		up := lists.Where(command.Work.Sites, func(s analyze.Site) bool {
			return a.Node(s.Node) != nil && a.Node(s.Node).Observed.IsUp() && applies(a.Node(s.Node))
		})
		if names := lists.Map(up, func(s analyze.Site) string { return s.Node }); len(names) > 0 {
			nodes = append(nodes, names...)
			lines = append(lines, prose.Either(command.Remote, "with kubectl:", "as root on "+prose.Join(names)+":"), command.Run)
		}
	}
	return nodes, lines
}

// requireNotServing refuses a script that would end at its first check.
func requireNotServing(a *invocation.Analysis, env invocation.Env, c *analyze.Cluster, r *script.Recovery) error {
	serving := lists.Map(a.Subject().StoppedWhileServing(c, r.Plan), invocation.NodeName)
	nodes, lines := stopLines(a, r.Plan, func(n *analyze.Node) bool { return slices.Contains(serving, n.Name) })
	if len(nodes) == 0 {
		return nil
	}
	if r.Replan.Source == "" {
		lines = append(lines, planAgain(a, r.Plan))
	} else {
		next := r.Replan.Source + "-stopped"
		lines = append(lines, "then analyze again:", r.Replan.Collect+recovery.Line(" --out %s", next),
			strings.TrimSpace(recovery.Line("lastwrite plan %s -o %s ", next, next+".sh")+r.Replan.Decisions), recovery.Line("sh %s", next+".sh"))
	}
	invocation.PrintFolded(env, "", escape.Text(r.Plan.Title))
	fmt.Fprintln(env.Stdout, "\nTo follow this plan, move the clients away and stop the service yourself,")
	fmt.Fprintf(env.Stdout, "%s\n\n", strings.Join(lists.Map(lines, escape.Text), "\n"))
	return &invocation.Exit{Status: invocation.ExitFindings, Err: fmt.Errorf("no script was written: a script never stops a server that accepts writes (%s)", prose.Join(nodes))}
}
