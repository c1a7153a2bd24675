package command

import (
	"context"
	"fmt"
	"io"
	"os"
	"path"
	"slices"
	"strings"
	"unicode"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/answer"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/internal/analysis/incident"
	"github.com/lastwrite/lastwrite/internal/input/collect"
	"github.com/lastwrite/lastwrite/kit/escape"
	"github.com/lastwrite/lastwrite/kit/private"
	"github.com/lastwrite/lastwrite/report"
	"github.com/lastwrite/lastwrite/report/script"
)

// wantsScript tells by the name of a file what plan is to write.
func wantsScript(file string) bool { return path.Ext(file) == ".sh" }

// writeScript writes a plan as one script for all hosts, and says how to run it.
func writeScript(a *invocation.Analysis, ctx context.Context, env invocation.Env, c *analyze.Cluster, p *analyze.Plan, o *planOptions) error {
	r, err := scriptOf(a, ctx, env, c, p, o)
	if err != nil {
		return err
	}
	if err := saveScript(o.Output, r); err != nil {
		return err
	}

	printScriptSummary(env, c, r)
	where, run := scriptUse(a, r, o.Output)
	fmt.Fprintf(env.Stdout, "\nwritten to %s; nothing has changed yet. Read its header, %s:\n  %s\n", escape.Text(o.Output), escape.Text(where), escape.Text(run))
	return a.Status("never")
}

func saveScript(file string, r *script.Recovery) error {
	return invocation.WriteNewWith(file, private.FileMode, func(w io.Writer) error { return script.Write(w, r) })
}

// scriptOf gathers the content of a plan's script, or says why there is none and what to do instead.
func scriptOf(a *invocation.Analysis, ctx context.Context, env invocation.Env, c *analyze.Cluster, p *analyze.Plan, o *planOptions) (*script.Recovery, error) {
	if c.Verdict.Provisional && !p.NeedsOnlyMajority {
		return nil, &invocation.Exit{Status: invocation.ExitIncomplete, Err: fmt.Errorf("no script was written: %s\nsee the options: %s", strings.Join(c.Verdict.Missing, ", ")+
			" may be ahead, and was not provided", a.AnalyzeLine())}
	}
	if a.Choice.LoneArchive != "" && len(c.Nodes) == 1 && c.Answer.Kind == analyze.Wait && len(p.Commands) > 0 {
		return nil, invocation.Usage("no script was written: %s may be a backup\n"+
			"to restore it, pass it with --backup; if its server has not run since, add --backup=false", a.Choice.LoneArchive)
	}
	if len(p.Commands) == 0 {
		return nil, &invocation.Exit{Status: invocation.ExitFindings, Err: fmt.Errorf("no script was written: the plan has no commands (%s)", p.Title)}
	}
	if p.Kind == analyze.Wait && p.Sought && !a.Incomplete && !slices.ContainsFunc(p.Commands, func(x analyze.Command) bool { return x.Work != nil }) {
		return nil, &invocation.Exit{Status: invocation.ExitFindings, Err: fmt.Errorf("no script was written. %s\nsee the manual steps: %s", p.Title, p.See)}
	}
	if why := answer.NoScriptFor(c, p); why != "" {
		status := invocation.ExitFindings
		if a.Incomplete {
			status = invocation.ExitIncomplete
		}
		return nil, &invocation.Exit{Status: status, Err: fmt.Errorf("no script was written: %s\nsee the manual steps: %s", why, p.See)}
	}
	if err := requireStoppedFirst(a, c, p); err != nil {
		return nil, err
	}
	known, err := tellHosts(a, p)
	if err != nil {
		return nil, &invocation.Exit{Status: invocation.ExitIncomplete, Err: err}
	}
	r := &script.Recovery{Tool: "lastwrite " + invocation.Version(), Cluster: &a.Document.Clusters[0], Plan: p, Files: func(s analyze.Site) []script.File { return known[s.Node] }}
	for _, s := range script.Sites(p) {
		if n := a.Node(s.Node); n != nil && !isRestoredBackup(p, s) && needsFiles(n, s) && len(known[s.Node]) == 0 {
			return nil, &invocation.Exit{Status: invocation.ExitFindings, Err: fmt.Errorf("no script was written: the copy of %s has nothing that identifies its host\n"+
				"see the manual steps: %s", s.Node, p.See)}
		}
	}
	inPods := script.Sites(p)[0].Volume != nil
	if inPods {
		r.Labels = report.LabelsOf(a.Document)
	}
	if r.SSH, err = sshTargets(a, o.SSH, p, inPods); err != nil {
		return nil, err
	}
	r.Bystanders, r.Incident = bystanders(c, p, o.Lost), incident.ForPlan(c, p, o.Lost)
	r.FallbackIncidents = map[string]*analyze.Incident{}
	for _, fallback := range p.Procedure.Fallbacks {
		r.FallbackIncidents[fallback.Base] = incident.ForPlan(c, &fallback, o.Lost)
	}
	r.Lost = o.Lost
	r.Problems = a.Problems()
	if p.Restore != nil { // it has a step for every host
		r.Bystanders = nil
		if r.Directory, err = os.Getwd(); err != nil {
			return nil, err
		}
	}
	r.Replan = replan(a, r, o)
	if err := requireNotServing(a, env, c, r); err != nil {
		return nil, err
	}
	if rule := a.Subject().LostHostRule(c, o.Lost); rule != "" {
		r.LostWarning = "NEVER " + rule + "."
	}
	if p.Replay != nil {
		if r.Repaired, err = packedReplay(a, ctx, env, p); err != nil {
			return nil, err
		}
	} else if answer.TakesCopies(p) {
		if r.Repaired, err = repairedFiles(a, ctx, env, c, p, o); err != nil {
			return nil, err
		}
	}
	return r, nil
}

// isRestoredBackup reports whether a site only has the name of the backup that it receives.
func isRestoredBackup(p *analyze.Plan, s analyze.Site) bool {
	return p.Restore != nil && s.Node == p.Base
}

// needsFiles reports whether a script must recognize a node by its files. The others are named with --node.
func needsFiles(n *analyze.Node, s analyze.Site) bool {
	return !n.Empty && !n.Observed.Leftovers.HasData() && (n.Role != "arbitrator" || s.Volume != nil)
}

// sshTargets parses the values of --ssh into targets by node. They override those of a collection.
func sshTargets(a *invocation.Analysis, values []string, p *analyze.Plan, inPods bool) (map[string]string, error) {
	if inPods && len(values) > 0 {
		return nil, invocation.Usage("--ssh does not apply to pods: the script reaches them with kubectl")
	}
	targets := map[string]string{}
	if !inPods {
		targets = a.CollectedSSHTargets()
	}
	for _, value := range analyze.Gather(values, func(list string) []string { return strings.Split(list, ",") }) {
		node, target := collect.SplitSSH(value)
		if target == "" || target[0] == '-' || strings.ContainsFunc(target, func(r rune) bool { return unicode.IsSpace(r) || unicode.IsControl(r) }) {
			return nil, invocation.Usage("--ssh %q is not [NODE=][USER@]HOST", value)
		}
		if collect.HasPort(target) {
			return nil, invocation.Usage("--ssh %q has a port, which belongs in ~/.ssh/config", value)
		}
		if a.Node(node) == nil && !slices.ContainsFunc(script.Sites(p), func(s analyze.Site) bool { return s.Node == node }) {
			return nil, invocation.Usage("--ssh: unknown node %q; write NODE=HOST if a host is not named like its node", node)
		}
		targets[node] = target
	}
	return targets, nil
}

// tellHosts returns the files by which each host knows that it is a node: those of
// the data directory, or those around it where nothing is in that, because somebody
// deleted its content.
func tellHosts(a *invocation.Analysis, p *analyze.Plan) (map[string][]script.File, error) {
	known := map[string][]script.File{}
	for _, s := range script.Sites(p) {
		if isRestoredBackup(p, s) {
			continue
		}
		files, err := filesOf(a, s)
		around := s
		for err == nil && len(files) == 0 && around.Below != "." {
			around.Data, around.Below = path.Dir(around.Data), path.Dir(around.Below)
			files, err = filesOf(a, around)
		}
		if err != nil {
			return nil, err
		}
		if n := a.Node(s.Node); n != nil && mayRewriteCache(n) {
			files = script.UnchangedByStop(files)
		}
		known[s.Node] = files
		for _, c := range p.Commands {
			if i := slices.IndexFunc(c.Work.Sites, func(o analyze.Site) bool { return o.Node == s.Node }); i >= 0 && len(files) > 0 {
				c.Work.Sites[i].Data, c.Work.Sites[i].Below = around.Data, around.Below
			}
		}
	}
	return known, nil
}

// mayRewriteCache reports whether a server may have galera.cache open. The copy of a crashed node can be that of a
// server that waits for its cluster, and such a server writes to the cache whenever a peer leaves.
func mayRewriteCache(n *analyze.Node) bool {
	return n.Observed.Running || n.System == "galera" && n.Observed.LooksRunning && !n.Observed.Stopped
}

// filesOf describes the files of a node's data directory that every start of a
// server writes to, by which its host knows it. A node that was not given has none.
func filesOf(a *invocation.Analysis, s analyze.Site) ([]script.File, error) {
	n := a.Node(s.Node)
	if n == nil || n.Observed.Leftovers.HasData() {
		return nil, nil
	}
	in := a.Inputs[n.Input]
	dir := path.Join(n.Dir, s.Below)
	if in.Stored == nil {
		return invocation.HeadsOfInput(in, dir)
	}
	var out []script.File
	for _, f := range in.Stored.From.Manifest.Inputs[in.Stored.Number].Files {
		sum := f.Head
		if sum == "" && f.Size <= script.HeadBytes && invocation.Tells(f.Path) { // older bundles have no others
			sum = f.SHA256
		}
		if path.Dir(f.Path) == dir && sum != "" && !recovery.IsLeftover(f.Path) {
			out = append(out, script.File{Name: path.Base(f.Path), SHA256: sum})
		}
	}
	return out, nil
}
