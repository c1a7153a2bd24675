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
	"github.com/lastwrite/lastwrite/analyze/phrase"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/rows"
	"github.com/lastwrite/lastwrite/internal/analysis/conclude"
	"github.com/lastwrite/lastwrite/internal/input/pathlist"
	"github.com/lastwrite/lastwrite/internal/input/source"
	"github.com/lastwrite/lastwrite/internal/repair"
	"github.com/lastwrite/lastwrite/kit/escape"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/private"
	"github.com/lastwrite/lastwrite/kit/prose"
)

type planOptions struct {
	invocation.InputOptions
	Output string
	SSH    []string // NODE=TARGET, for a script

	Compare bool
}

func newPlan(env invocation.Env) *cobra.Command {
	o := &planOptions{}
	cmd := &cobra.Command{
		Use:   "plan [[NAME=]PATH...] -o recover.sh|PLAN.json",
		Short: "Write the script that recovers a cluster, or a plan for repair",
		Long: `plan writes the recommended recovery as a shell script, which checks each host,
asks, and runs the steps. Read its header before you run it. Without a path,
plan examines this host.

With a file name that does not end in .sh, it writes a plan file for repair.`,
		Example: `  sudo lastwrite plan -o recover.sh
  lastwrite plan n1 n2 n3 -o recover.sh
  lastwrite plan n1 n2 n3 -o PLAN.json
  lastwrite plan n1 n2 n3 --plan continue-from-n2 -o PLAN.json
  lastwrite plan incident --compare -o compare.sh`,
		RunE: func(cmd *cobra.Command, args []string) error {
			args, err := o.PathsOrThisHost(env, cmd, args)
			if err != nil {
				return err
			}
			if o.Output == "" {
				return invocation.Usage("-o FILE is missing: add -o recover.sh for a script, or -o PLAN.json for repair\nusage: %s", cmd.UseLine())
			}
			if len(o.SSH) > 0 && !wantsScript(o.Output) {
				return invocation.Usage("--ssh applies only to a script: use -o recover.sh")
			}
			if o.Compare && (!wantsScript(o.Output) || o.Plan+o.Choose != "") {
				return invocation.Usage("--compare writes a script without a plan: use -o compare.sh, and omit --plan and --choose")
			}
			return runPlan(cmd.Context(), env, args, o)
		},
	}
	addPlanFlags(&o.InputOptions, cmd)
	cmd.Flags().StringVarP(&o.Output, "output", "o", "", "write the plan to this new `FILE`")
	cmd.Flags().BoolVar(&o.Compare, "compare", false, "write a script that only compares the rows of the running Galera members")
	o.addSSHFlag(cmd)
	invocation.ListFirst(cmd, "output", "ssh", "plan", "choose", "lost", "compare")
	return cmd
}

func (o *planOptions) addSSHFlag(cmd *cobra.Command) {
	cmd.Flags().StringArrayVar(&o.SSH, "ssh", nil, "in the script, reach these `HOSTS` with ssh: [NODE=][USER@]HOST, separated by commas")
}

// addPlanFlags adds the flags of the commands that choose a plan.
func addPlanFlags(o *invocation.InputOptions, cmd *cobra.Command) {
	o.Texts = true // analyze prints these commands with its own paths
	o.AddFlags(cmd.Flags())
	o.AddMemberFlags(cmd.Flags())
	cmd.Flags().StringVar(&o.Choose, "choose", "", "continue from this `NODE`, even if the report does not offer it")
}

func isMoreThanAText(in *pathlist.Input) bool {
	return in.Kind() != source.File || in.BackupSet != nil
}

func runPlan(ctx context.Context, env invocation.Env, args []string, o *planOptions) error {
	if err := invocation.CheckOutput(o.Output, args); err != nil {
		return err
	}
	o.SkipsPages = invocation.AllTablespaces
	o.SkipsUsage = true
	o.SSHNodes = invocation.NodesOfSSH(o.SSH)
	o.IsLastReading = true
	a, err := invocation.Analyse(ctx, env, invocation.Arguments(args), &o.InputOptions)
	if err != nil {
		return err
	}
	defer a.Close()
	if a.Choice.Directories != nil && wantsScript(o.Output) {
		return writeLoad(ctx, env, a.Choice, o)
	}
	a.PrintProblems(env)

	if len(a.Inputs) > 0 && !slices.ContainsFunc(a.Inputs, isMoreThanAText) {
		return invocation.Usage("plan needs data directories or bundles, not only texts\nfor what these show: %s", a.AnalyzeLine())
	}
	if strict := lists.First(a.Inputs, conclude.IsStrictBundle); strict != nil {
		return invocation.Usage("%s was created with --redact strict: its node and file names are pseudonyms, so no plan can be made from it\n"+
			"for a line that selects the plan on the real files, run: %s", strict.Stored.From.Path, a.AnalyzeLine())
	}
	if o.Compare {
		return writeComparison(a, env, o)
	}
	c, p, err := o.pick(a)
	if err != nil {
		return err
	}
	if wantsScript(o.Output) {
		if c.Answer.Kind == analyze.Choose { // writeScript explains an answer that waits
			printSubstitute(env, c, p, o.Choose)
		}
		return writeScript(a, ctx, env, c, p, o)
	}
	if shortfall := invocation.ShortfallOf(c, p); shortfall != "" && !a.Incomplete {
		return &invocation.Exit{Status: invocation.ExitFindings, Err: fmt.Errorf("no plan was written: %s", shortfall)}
	}

	f, err := repair.New("lastwrite "+invocation.Version(), *c, *p, func(node string, file string) (repair.Digest, error) { return identify(a, node, file) })
	if err != nil {
		return &invocation.Exit{Status: invocation.ExitIncomplete, Err: err}
	}
	if err := invocation.WriteNewWith(o.Output, private.FileMode, f.Write); err != nil {
		return err
	}
	printSubstitute(env, c, p, o.Choose)
	from := a.Subject().BundleWithoutData(p.Steps)
	printPlan(env, c, p)
	if sources := a.Subject().ChangingSources(c, p); len(sources) > 0 {
		printNeedOfNewCopy(env, p, o.Output, sources)
	} else {
		printRepairs(env, p, o.Output, a.Subject().Repairs(p, o.Request(args), a.Directories(), o.Output, "NEW"))
	}
	if p.EmbedsDatabase {
		invocation.PrintFolded(env, "", escape.Text(o.Output)+" contains the entire database, including any secrets. Do not attach it to tickets.")
	}
	if from != nil {
		invocation.PrintFolded(env, "", escape.Text(from.Path)+" is a bundle: it is enough for the plan, but repair needs the data directories")
	}
	return a.Status("never")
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
func (o *planOptions) pick(a *invocation.Analysis) (*analyze.Cluster, *analyze.Plan, error) {
	found := lists.Where(a.Result.Clusters, func(c analyze.Cluster) bool { return len(c.Plans) > 0 })
	isFineAlone := func(c analyze.Cluster) bool { return c.Nodes[0].Standalone && c.Answer.Kind == analyze.Fine }
	if others := slices.DeleteFunc(slices.Clone(found), isFineAlone); len(others) > 0 {
		found = others
	}
	found = lists.Where(found, func(c analyze.Cluster) bool { return !isPlannedElsewhere(&c, found) })

	unread := lists.First(a.Result.Clusters, func(c analyze.Cluster) bool { return c.Unread != nil })
	switch {
	case unread.Unread != nil:
		return nil, nil, &invocation.Exit{Status: invocation.ExitIncomplete, Err: fmt.Errorf("no plan was written. %s", unread.Answer.Headline)}
	case len(found) == 0 && len(a.Result.Clusters) == 0:
		return nil, nil, rows.Nothing(a)
	case len(found) == 0:
		return nil, nil, &invocation.Exit{Status: invocation.ExitFindings, Err: fmt.Errorf("no recovery plan applies\nto see the findings: %s\nfor advice on each: "+
			"lastwrite explain ID", a.AnalyzeLine())}
	case len(found) > 1:
		ids := lists.Map(found, func(c analyze.Cluster) string { return c.ID })
		return nil, nil, invocation.Usage("there are plans for several clusters (%s): choose one with --cluster", strings.Join(ids, ", "))
	}
	c := &found[0]
	if p := c.Plans[0]; p.Kind == analyze.Wait && len(p.Steps)+len(p.Commands) == 0 { // no choice of a node helps
		return nil, nil, &invocation.Exit{Status: invocation.ExitIncomplete, Err: errors.New(p.Title)}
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
			return nil, nil, undecidedPlan(a, c)
		case p.IsVetoed() && !p.Chosen:
			return nil, nil, &invocation.Exit{Status: invocation.ExitIncomplete, Err: fmt.Errorf("nothing was written: %s\nto use it all the same, add --plan %s", p.Unproven, p.ID)}
		}
		return c, p, nil
	}
	return nil, nil, a.NoPlanFrom(o.Choose, ids)
}

// undecidedPlan refuses to choose among the plans of a cluster. It offers only those that recover something.
func undecidedPlan(a *invocation.Analysis, c *analyze.Cluster) error {
	reason := "the files do not show which node to continue from: " + c.Verdict.Reason
	offered := lists.Where(c.Plans, func(p analyze.Plan) bool { return p.Kind != analyze.Wait || p.Script != "" || len(p.Steps) > 0 })
	if len(offered) > 0 {
		return invocation.Usage("%s\nselect a plan with --plan: %s", reason, invocation.OneOf(lists.Map(offered, func(p analyze.Plan) string { return p.ID })))
	}

	lines := []string{reason}
	for _, command := range c.Plans[0].Commands {
		if command.Task() == "" && command.Why != "" {
			lines = append(lines, prose.If(command.Node != "", "on %s, ", command.Node)+command.Why+":", command.Run)
		}
	}
	return invocation.Usage("%s\nfor the whole answer: %s", strings.Join(lines, "\n"), a.AnalyzeLine())
}

// identify describes a node's file from the manifest of the input that holds
// it.
func identify(a *invocation.Analysis, node, file string) (repair.Digest, error) {
	if n := a.Node(node); n != nil {
		if f := a.Inputs[n.Input].Manifest.Find(path.Join(n.Dir, file)); f != nil {
			return repair.Digest{Node: node, File: file, Size: f.Size, SHA256: f.Digest(), Modified: f.ModTime.UTC().Format(time.RFC3339)}, nil
		}
	}
	return repair.Digest{}, fmt.Errorf("%s:%s could not be read", node, file)
}

// printPlan sums up what the plan does.
func printPlan(env invocation.Env, c *analyze.Cluster, p *analyze.Plan) {
	invocation.PrintFolded(env, "", escape.Text(p.Title))
	if len(p.StatedLosses()) == 0 {
		invocation.PrintFolded(env, "", escape.Text(lossSentence(c, p)))
	}
	printCosts(env, c, p)
}

// printNeedOfNewCopy takes the place of commands that repair would refuse.
func printNeedOfNewCopy(env invocation.Env, p *analyze.Plan, file string, sources []string) {
	fmt.Fprintf(env.Stdout, "\nwritten to %s; nothing has changed yet.\n", escape.Text(file))
	invocation.PrintFolded(env, "", escape.Text("The files of "+prose.Join(sources)+" keep changing, so repair cannot execute this file on the hosts. "+
		"To see the steps that repair from a new copy:"))
	fmt.Fprintf(env.Stdout, "  %s\n", escape.Text(p.See))
}

// printRepairs says how to execute a plan file.
func printRepairs(env invocation.Env, p *analyze.Plan, file string, repairs []analyze.Command) {
	w := env.Stdout
	if len(p.Steps) == 0 {
		fmt.Fprintf(w, "\nwritten to %s; it creates no directories. To see the steps for the hosts:\n  %s\n", escape.Text(file), escape.Text(p.See))
		return
	}
	fmt.Fprintf(w, "\nwritten to %s; nothing has changed yet. Next:\n", escape.Text(file))
	for _, c := range repairs {
		if c.Node != "" {
			invocation.PrintFolded(env, "", escape.Text("on "+c.Node+": "+c.Why))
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
func printCosts(env invocation.Env, c *analyze.Cluster, p *analyze.Plan) {
	for _, l := range p.StatedLosses() {
		invocation.PrintFolded(env, "  loses  ", escape.Text(lossText(l)))
	}
	printObjectCounts(env, c, p)
	for _, rule := range phrase.Rules(p.Procedure.Never) {
		invocation.PrintFolded(env, "  NEVER  ", escape.Text(rule))
	}
	for _, t := range planNotes(p.Installed()) {
		invocation.PrintFolded(env, "  note   ", escape.Text(t))
	}
}

// printObjectCounts continues the list of losses.
func printObjectCounts(env invocation.Env, c *analyze.Cluster, p *analyze.Plan) {
	for _, count := range phrase.ObjectCounts(c, p) {
		invocation.PrintFolded(env, "         ", escape.Text(count))
	}
}

// planNotes returns what has to be known about a procedure whose steps are in a file.
func planNotes(p *analyze.Procedure) []string {
	return slices.Concat(phrase.Notices(p), phrase.BackupNotices(p.Commands))
}

// printSubstitute says so if a plan is neither the recommended one nor that of a chosen node.
func printSubstitute(env invocation.Env, c *analyze.Cluster, p *analyze.Plan, chosen string) {
	if phrase.IsUndecided(&c.Answer) && p.Kind != analyze.Wait && !p.Chosen && chosen == "" {
		invocation.PrintFolded(env, "", escape.Text(c.Answer.Headline))
		invocation.PrintFolded(env, "", escape.Text("The plan "+p.ID+" is not recommended until that is settled."))
		fmt.Fprintln(env.Stdout)
		return
	}

	if first := &c.Plans[0]; first.ID != p.ID && chosen == "" {
		invocation.PrintFolded(env, "", escape.Text(fmt.Sprintf("The recommended plan is %s, but repair cannot write its result. This is the plan %s instead.",
			first.ID, p.ID)))
		if first.See != "" {
			fmt.Fprintf(env.Stdout, "To see the recommended steps:\n  %s\n\n", escape.Text(first.See))
		}
	}
}
