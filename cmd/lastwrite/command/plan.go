package command

import (
	"context"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/answer"
	"github.com/lastwrite/lastwrite/analyze/catalog"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/internal/feature/conclude"
	"github.com/lastwrite/lastwrite/internal/input/pathlist"
	"github.com/lastwrite/lastwrite/internal/input/source"
	"github.com/lastwrite/lastwrite/internal/kit/private"
	"github.com/lastwrite/lastwrite/repair"
	"github.com/lastwrite/lastwrite/report/escape"
	"github.com/lastwrite/lastwrite/report/phrase"
)

type planOptions struct {
	inputOptions
	Output string
	SSH    []string // NODE=TARGET, for a script
}

func newPlan(env Env) *cobra.Command {
	o := &planOptions{}
	cmd := &cobra.Command{
		Use:   "plan [[NAME=]PATH...] -o recover.sh|PLAN.json",
		Short: "Write the script that recovers a cluster, or a plan for repair",
		Long: `plan analyzes the nodes and writes one of the recovery plans to a new file: the
first, unless you choose another. The file lists every step and the digest of
every input file that it uses; repair refuses to work on different files.
Without a path, plan examines this host, as analyze does.

If the file name ends with .sh, plan writes a shell script instead. Run it on
each host: it identifies the node, executes that node's steps, verifies them,
and stops at the first failed check. Its undo command reverts the changes. The
hosts need nothing else.

Next: review the file, then execute it with repair, or run the script.`,
		Example: `  sudo lastwrite plan -o recover.sh
  lastwrite plan n1 n2 n3 -o recover.sh
  lastwrite plan n1 n2 n3 -o PLAN.json
  lastwrite plan n1 n2 n3 --plan continue-from-n2 -o PLAN.json`,
		RunE: func(cmd *cobra.Command, args []string) error {
			args, err := o.pathsOrThisHost(env, cmd, args)
			if err != nil {
				return err
			}
			if o.Output == "" {
				return usage("-o FILE is missing: add -o recover.sh for a script, or -o PLAN.json for repair\nusage: %s", cmd.UseLine())
			}
			if len(o.SSH) > 0 && !wantsScript(o.Output) {
				return usage("--ssh applies only to a script: use -o recover.sh")
			}
			return runPlan(cmd.Context(), env, args, o)
		},
	}
	o.addPlanFlags(cmd)
	cmd.Flags().StringVarP(&o.Output, "output", "o", "", "write the plan to this new `FILE`")
	o.addSSHFlag(cmd)
	return cmd
}

func (o *planOptions) addSSHFlag(cmd *cobra.Command) {
	cmd.Flags().StringArrayVar(&o.SSH, "ssh", nil, "in the script, reach these `HOSTS` with ssh: [NODE=][USER@]HOST, separated by commas")
}

// addPlanFlags adds the flags of the commands that choose a plan.
func (o *inputOptions) addPlanFlags(cmd *cobra.Command) {
	o.Texts = true // analyze prints these commands with its own paths
	o.addFlags(cmd.Flags())
	o.addMemberFlags(cmd.Flags())
	cmd.Flags().StringVar(&o.Choose, "choose", "", "continue from this `NODE`, even if the report does not offer it")
}

func isMoreThanAText(in *pathlist.Input) bool {
	return in.Kind() != source.File || in.BackupSet != nil
}

func runPlan(ctx context.Context, env Env, args []string, o *planOptions) error {
	if err := checkOutput(o.Output, args); err != nil {
		return err
	}
	o.skipsPages = allTablespaces
	o.skipsUsage = true
	o.sshNodes = nodesOfSSH(o.SSH)
	o.isLastReading = true
	a, err := analyse(ctx, env, arguments(args), &o.inputOptions)
	if err != nil {
		return err
	}
	defer a.close()
	a.printProblems(env)

	if len(a.inputs) > 0 && !slices.ContainsFunc(a.inputs, isMoreThanAText) {
		return usage("plan needs data directories or bundles, not only texts\nfor what these show: %s", a.analyzeLine())
	}
	if strict := lists.First(a.inputs, conclude.IsStrictBundle); strict != nil {
		return usage("%s was created with --redact strict: its node and file names are pseudonyms, so no plan can be made from it\n"+
			"for a line that selects the plan on the real files, run: %s", strict.Stored.From.Path, a.analyzeLine())
	}
	c, p, err := o.pick(a)
	if err != nil {
		return err
	}
	if wantsScript(o.Output) {
		if c.Answer.Kind == analyze.Choose { // writeScript explains an answer that waits
			printSubstitute(env, c, p, o.Choose)
		}
		return a.writeScript(ctx, env, c, p, o)
	}
	if shortfall := shortfallOf(c, p); shortfall != "" && !a.incomplete {
		return &exit{ExitFindings, fmt.Errorf("no plan was written: %s", shortfall)}
	}

	f, err := repair.New("lastwrite "+Version(), *c, *p, a.identify)
	if err != nil {
		return &exit{ExitIncomplete, err}
	}
	if err := writeNewWith(o.Output, private.FileMode, f.Write); err != nil {
		return err
	}
	printSubstitute(env, c, p, o.Choose)
	from := a.subject().BundleWithoutData(p.Steps)
	printPlan(env, c, p)
	if sources := a.subject().ChangingSources(c, p); len(sources) > 0 {
		printNeedOfNewCopy(env, p, o.Output, sources)
	} else {
		printRepairs(env, p, o.Output, a.subject().Repairs(p, o.request(args), a.directories(), o.Output, "NEW"))
	}
	if p.EmbedsDatabase {
		printFolded(env, "", escape.Text(o.Output)+" contains the entire database, including any secrets. Do not attach it to tickets.")
	}
	if from != nil {
		printFolded(env, "", escape.Text(from.Path)+" is a bundle: it is enough for the plan, but repair needs the data directories")
	}
	return a.status("never")
}

// isPlannedElsewhere reports whether a cluster has no commands, and another cluster of the same servers has. One searchd starts all its clusters.
func isPlannedElsewhere(c *analyze.Cluster, all []analyze.Cluster) bool {
	if !c.Verdict.Decided || c.Plans[0].Kind == analyze.Wait || len(c.Plans[0].Commands) > 0 {
		return false
	}

	isShared := func(n *analyze.Node) bool {
		return slices.ContainsFunc(c.Nodes, func(own *analyze.Node) bool { return own.Input == n.Input && own.Path == n.Path })
	}
	return slices.ContainsFunc(all, func(other analyze.Cluster) bool {
		return other.System == c.System && len(other.Plans[0].Commands) > 0 && slices.ContainsFunc(other.Nodes, isShared)
	})
}

// pick finds the plan that the options name.
func (o *planOptions) pick(a *analysis) (*analyze.Cluster, *analyze.Plan, error) {
	found := lists.Where(a.result.Clusters, func(c analyze.Cluster) bool { return len(c.Plans) > 0 })
	isFineAlone := func(c analyze.Cluster) bool { return c.Nodes[0].Standalone && c.Answer.Kind == analyze.Fine }
	if others := slices.DeleteFunc(slices.Clone(found), isFineAlone); len(others) > 0 {
		found = others
	}
	found = lists.Where(found, func(c analyze.Cluster) bool { return !isPlannedElsewhere(&c, found) })

	unread := lists.First(a.result.Clusters, func(c analyze.Cluster) bool { return c.Unread != nil })
	switch {
	case unread.Unread != nil:
		return nil, nil, &exit{ExitIncomplete, fmt.Errorf("no plan was written. %s", unread.Answer.Headline)}
	case len(found) == 0 && len(a.result.Clusters) == 0:
		return nil, nil, a.nothing()
	case len(found) == 0:
		return nil, nil, &exit{ExitFindings, fmt.Errorf("no recovery plan applies\nto see the findings: %s\nfor advice on each: "+
			"lastwrite explain ID", a.analyzeLine())}
	case len(found) > 1:
		ids := lists.Map(found, func(c analyze.Cluster) string { return c.ID })
		return nil, nil, usage("there are plans for several clusters (%s): choose one with --cluster", strings.Join(ids, ", "))
	}
	c := &found[0]
	if p := c.Plans[0]; p.Kind == analyze.Wait && len(p.Steps)+len(p.Commands) == 0 { // no choice of a node helps
		return nil, nil, &exit{ExitIncomplete, errors.New(p.Title)}
	}
	repaired := !wantsScript(o.Output) // a script does what the screen says
	writes := func(p analyze.Plan) bool { return len(p.Steps) > 0 }
	var ids []string
	for i := range c.Plans {
		p := &c.Plans[i]
		ids = append(ids, p.ID)
		switch {
		case repaired && o.Plan+o.Choose == "" && !writes(*p) && slices.ContainsFunc(c.Plans, writes): // repair has something to do
			continue
		case o.Choose != "" && i != conclude.PlanFrom(c.Plans, o.Choose):
			continue
		case o.Plan+o.Choose == "" && !c.Verdict.Decided && !c.IsLoneRestore() && p.Replay == nil: // a roll-forward keeps what each choice would lose
			return nil, nil, a.undecidedPlan(c)
		case p.IsVetoed() && !p.Chosen:
			return nil, nil, &exit{ExitIncomplete, fmt.Errorf("nothing was written: %s\nto use it all the same, add --plan %s", p.Unproven, p.ID)}
		}
		return c, p, nil
	}
	return nil, nil, a.noPlanFrom(o.Choose, ids)
}

// undecidedPlan refuses to choose among the plans of a cluster. It offers only those that recover something.
func (a *analysis) undecidedPlan(c *analyze.Cluster) error {
	reason := "the files do not show which node to continue from: " + c.Verdict.Reason
	offered := lists.Where(c.Plans, func(p analyze.Plan) bool { return p.Kind != analyze.Wait || p.Script != "" || len(p.Steps) > 0 })
	if len(offered) > 0 {
		return usage("%s\nselect a plan with --plan: %s", reason, oneOf(lists.Map(offered, func(p analyze.Plan) string { return p.ID })))
	}

	lines := []string{reason}
	for _, command := range c.Plans[0].Commands {
		if command.Task() == "" && command.Why != "" {
			lines = append(lines, prose.If(command.Node != "", "on %s, ", command.Node)+command.Why+":", command.Run)
		}
	}
	return usage("%s\nfor the whole answer: %s", strings.Join(lines, "\n"), a.analyzeLine())
}

// noPlanFrom refuses --choose, with the gravest finding about that node as the reason.
func (a *analysis) noPlanFrom(node string, available []string) error {
	findings := analyze.Gather(a.result.Clusters, func(c analyze.Cluster) []analyze.Finding { return c.Findings })
	gravest := lists.First(findings, func(f analyze.Finding) bool { return f.Node == node && f.Severity != analyze.Info })
	page, isKnown := catalog.Get(gravest.ID)
	reason := prose.If(isKnown, "\n%s: %s (lastwrite explain %s)", node, page.Title, gravest.ID)
	return usage("no plan continues from %q; available: %s%s", node, oneOf(available), reason)
}

// identify describes a node's file from the manifest of the input that holds
// it.
func (a *analysis) identify(node, file string) (repair.Digest, error) {
	if n := a.node(node); n != nil {
		if f := a.inputs[n.Input].Manifest.Find(path.Join(n.Dir, file)); f != nil {
			return repair.Digest{Node: node, File: file, Size: f.Size, SHA256: f.Digest(), Modified: f.ModTime.UTC().Format(time.RFC3339)}, nil
		}
	}
	return repair.Digest{}, fmt.Errorf("%s:%s could not be read", node, file)
}

// printPlan sums up what the plan does.
func printPlan(env Env, c *analyze.Cluster, p *analyze.Plan) {
	printFolded(env, "", escape.Text(p.Title))
	if len(p.StatedLosses()) == 0 {
		printFolded(env, "", escape.Text(lossSentence(c, p)))
	}
	printCosts(env, p)
}

// printNeedOfNewCopy takes the place of commands that repair would refuse.
func printNeedOfNewCopy(env Env, p *analyze.Plan, file string, sources []string) {
	fmt.Fprintf(env.Stdout, "\nwritten to %s; nothing has changed yet.\n", escape.Text(file))
	printFolded(env, "", escape.Text("The files of "+prose.Join(sources)+" keep changing, so repair cannot execute this file on the hosts. "+
		"To see the steps that repair from a new copy:"))
	fmt.Fprintf(env.Stdout, "  %s\n", escape.Text(p.See))
}

// printRepairs says how to execute a plan file.
func printRepairs(env Env, p *analyze.Plan, file string, repairs []analyze.Command) {
	w := env.Stdout
	if len(p.Steps) == 0 {
		fmt.Fprintf(w, "\nwritten to %s; it creates no directories. To see the steps for the hosts:\n  %s\n", escape.Text(file), escape.Text(p.See))
		return
	}
	fmt.Fprintf(w, "\nwritten to %s; nothing has changed yet. Next:\n", escape.Text(file))
	for _, c := range repairs {
		if c.Node != "" {
			printFolded(env, "", escape.Text("on "+c.Node+": "+c.Why))
		}
		fmt.Fprintf(w, "  %s\n", escape.Text(c.Run))
	}
}

func lossSentence(c *analyze.Cluster, p *analyze.Plan) string {
	return phrase.Losses(&analyze.Answer{Loses: answer.LossesOf(c, p)})
}

func lossText(l analyze.Loss) string {
	text := phrase.Loss(&l)
	if l.Node == "" {
		return text
	}
	return l.Node + ": " + text
}

// printCosts lists the losses and warnings of a plan.
func printCosts(env Env, p *analyze.Plan) {
	for _, l := range p.StatedLosses() {
		printFolded(env, "  loses  ", escape.Text(lossText(l)))
	}
	for _, rule := range phrase.Rules(p.Procedure.Never) {
		printFolded(env, "  NEVER  ", escape.Text(rule))
	}
	for _, t := range planNotes(p.Installed()) {
		printFolded(env, "  note   ", escape.Text(t))
	}
}

// planNotes returns what has to be known about a procedure whose steps are in a file.
func planNotes(p *analyze.Procedure) []string {
	return slices.Concat(phrase.Notices(p), phrase.BackupNotices(p.Commands))
}

// printSubstitute says so if a plan is neither the recommended one nor that of a chosen node.
func printSubstitute(env Env, c *analyze.Cluster, p *analyze.Plan, chosen string) {
	if phrase.IsUndecided(&c.Answer) && p.Kind != analyze.Wait && !p.Chosen && chosen == "" {
		printFolded(env, "", escape.Text(c.Answer.Headline))
		printFolded(env, "", escape.Text("The plan "+p.ID+" is not recommended until that is settled."))
		fmt.Fprintln(env.Stdout)
		return
	}

	if first := &c.Plans[0]; first.ID != p.ID && chosen == "" {
		printFolded(env, "", escape.Text(fmt.Sprintf("The recommended plan is %s, but repair cannot write its result. This is the plan %s instead.",
			first.ID, p.ID)))
		if first.See != "" {
			fmt.Fprintf(env.Stdout, "To see the recommended steps:\n  %s\n\n", escape.Text(first.See))
		}
	}
}
