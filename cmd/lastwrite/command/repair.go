package command

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/planaudit"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/internal/analysis/conclude"
	"github.com/lastwrite/lastwrite/internal/backups/choice"
	"github.com/lastwrite/lastwrite/internal/input/pathlist"
	"github.com/lastwrite/lastwrite/internal/input/source"
	"github.com/lastwrite/lastwrite/internal/repair"
	"github.com/lastwrite/lastwrite/internal/repair/repaired"
	"github.com/lastwrite/lastwrite/kit/escape"
	"github.com/lastwrite/lastwrite/kit/lists"
)

type repairOptions struct {
	planOptions
	Out  string
	Node string
}

func newRepair(env invocation.Env) *cobra.Command {
	o := &repairOptions{}
	o.Pages.Bytes = analyze.AllPages // it reads each file anyway, and its copies replace the originals
	cmd := &cobra.Command{
		Use:   "repair [PLAN.json] [NAME=]PATH... --out DIR",
		Short: "Write repaired copies, and the script that installs them",
		Long: `repair writes a repaired directory for each node, and recover.sh, which installs
them. It analyzes its result, and keeps nothing unless that matches the plan.
After a split brain it needs --plan or --choose.

Next, follow restore-notes.txt in the new directory.`,
		Example: `  lastwrite repair n1 n2 n3 --out repaired
  lastwrite repair PLAN.json n1 n2 n3 --out repaired
  lastwrite repair PLAN.json --node n2 /var/lib/mysql --out /var/lib/mysql.new
  lastwrite verify repaired --manifest repaired/MANIFEST.txt`,
		Args: invocation.AtLeast(1, "a path"),
		RunE: func(cmd *cobra.Command, args []string) error {
			if o.Out == "" {
				return invocation.Usage("--out DIR is missing\nusage: %s", cmd.UseLine())
			}
			if !isPlanFile(args[0]) {
				return repairRecommended(cmd.Context(), env, args, o)
			}
			if len(args) == 1 {
				return invocation.Usage("a path is missing after the plan file\nusage: %s", cmd.UseLine())
			}
			if len(o.SSH) > 0 {
				return invocation.Usage("--ssh applies only to recover.sh, which is not written from a plan file: omit %s", args[0])
			}
			isGiven := func(r invocation.FlagRule) bool { return cmd.Flags().Changed(r.Name) }
			if flag := lists.First(o.FlagRules(invocation.InPlanFile), isGiven).Name; flag != "" {
				return invocation.Usage("--%s cannot change the plan in %s: omit one of them", flag, args[0])
			}
			return repairByFile(cmd.Context(), env, args[0], args[1:], o)
		},
	}
	addPlanFlags(&o.planOptions.InputOptions, cmd)
	o.addSSHFlag(cmd)
	cmd.Flags().StringVar(&o.Out, "out", "", "write the directories below this new `DIR`")
	cmd.Flags().StringVar(&o.Node, "node", "", "write only the directory of the node with this `NAME`")
	invocation.ListFirst(cmd, "out", "ssh", "plan", "choose", "lost", "node")
	return cmd
}

// isPlanFile reports whether the first argument is meant as a plan, even a missing or damaged one.
func isPlanFile(name string) bool {
	if strings.EqualFold(filepath.Ext(name), ".json") && !strings.HasSuffix(name, "manticore.json") {
		return true
	}
	file, err := invocation.OpenRegular(name)
	if err != nil {
		return false
	}
	defer file.Close()
	return repair.IsPlan(file)
}

// part returns the part of a plan that --node asks for.
func (o *repairOptions) part(f *repair.File) (*repair.File, error) {
	if o.Node == "" {
		return f, nil
	}
	part := f.Only(o.Node)
	if len(part.Plan.Steps) == 0 {
		return nil, invocation.Usage("--node %s: the plan has no directory for it, only for %s", o.Node, invocation.OneOf(conclude.RepairedNodes(&f.Plan)))
	}
	return part, nil
}

func repairByFile(ctx context.Context, env invocation.Env, planFile string, args []string, o *repairOptions) error {
	f, err := readPlan(planFile)
	if err != nil {
		return err
	}
	if err := invocation.CheckOutput(o.Out, args); err != nil {
		return err
	}
	paths := invocation.Arguments(args)
	whole := f.Plan // the part of one node does not show where the base ends
	if f, err = o.part(f); err != nil {
		return err
	}
	if from := f.Sources(); o.Node != "" && len(paths) == 1 && paths[0].Name == "" && len(from) == 1 {
		paths[0].Name = from[0] // on its host a directory is not called after the node
	}
	o.PrintsSteps = false // they are in the file
	o.Chooser = choice.Newest
	o.Names = f.Sources()
	a, err := invocation.Analyse(ctx, env, paths, &o.InputOptions)
	if err != nil {
		return err
	}
	defer a.Close()
	a.PrintProblems(env)

	if err := a.OpenFiles(ctx, env, "repair", f.Plan.Steps); err != nil {
		return err
	}
	if err := sameInputs(a, f); err != nil {
		return err
	}
	if vetoes := planaudit.Stored(a.Result.Clusters, f.Cluster, &whole); len(vetoes) > 0 {
		return &invocation.Exit{Status: invocation.ExitIncomplete, Err: fmt.Errorf("no copies were written: the audit has vetoed the plan in %s, because %s (LWX021)\n"+
			"create a new plan from all nodes with lastwrite plan", planFile, vetoes[0].Reason)}
	}
	return writeCopies(a, ctx, env, f, &installer{}, o, escape.Text(f.Plan.Title)+"\n")
}

// writeCopies executes a plan into --out. heading precedes the report of its success.
func writeCopies(a *invocation.Analysis, ctx context.Context, env invocation.Env, f *repair.File, script *installer, o *repairOptions, heading string) error {
	in, err := nodeFiles(a)
	if err != nil {
		return err
	}
	size := copiedBytes(f)
	announceCopies(a, env, &f.Plan, size, o.Out)

	work := env.Meter.Expect(2 * size) // the manifest reads the copies
	count := func(n int64) { env.Meter.Read(n, work) }
	p := env.Meter.Phase("writing")
	p.Start(0)
	var unforeseen []string
	var malformed error
	err = repair.Execute(ctx, f, in, o.Out, count, func(dir string) (err error) {
		p.Done()
		if err := script.addFiles(ctx, dir); err != nil {
			return err
		}
		if err := writeNotes(ctx, dir, o.Out, f, script, a, invocation.CountedProgress{Phase: env.Meter.Phase("hashing"), Count: count}); err != nil {
			return err
		}
		work.Done()
		unforeseen, err = keepsPromise(ctx, env, dir, f, &o.InputOptions)
		if errors.Is(err, repaired.ErrMalformed) { // the copies stay, because no better ones may exist
			malformed, err = &invocation.Exit{Status: invocation.ExitFindings, Err: err}, nil
		}
		return err
	})
	p.Done()
	if err != nil {
		err = withSpaceAdvice(err, "choose another disk for --out, or write one node with --node")
		return &invocation.Exit{Status: invocation.ExitUsage, Err: fmt.Errorf("%w\nnothing was kept", err)}
	}
	result := "every node matches the plan"
	if malformed != nil {
		result = "NOT every database is intact"
	}
	if len(unforeseen) > 0 {
		result = "NOT every server starts"
		for _, refusal := range unforeseen {
			fmt.Fprintf(env.Stderr, "warning: %s\n", escape.Text(refusal))
		}
		fmt.Fprintln(env.Stderr, "This plan was created by a version of lastwrite that did not detect that. Create a new plan before you use these copies.")
	}
	if slices.ContainsFunc(f.Plan.Steps, func(s analyze.Step) bool { return source.NativeName(s.Node+s.File) != s.Node+s.File }) {
		fmt.Fprintln(env.Stderr, "warning: Windows allows no colon in a name, so the copies have U+F03A in its place.\n"+
			"Transfer them with the scp or tar of Git Bash, which restore it. On the hosts, check the names with verify --manifest.")
	}
	written := fmt.Sprintf("written to %s and analyzed: %s", escape.Text(o.Out), result)
	if len(f.Plan.Steps) == 0 {
		written = fmt.Sprintf("written to %s: only notes, because this plan creates no directories", escape.Text(o.Out))
	}

	fmt.Fprintf(env.Stdout, "%s%s\n", heading, written)
	printInstallation(a, env, &f.Plan, script, o.Out)

	for _, in := range a.Document.Inputs {
		if !in.Unchanged {
			return &invocation.Exit{Status: invocation.ExitIncomplete, Err: fmt.Errorf("%s changed while it was read: %s\ntake a copy that nothing writes to, and start again with "+
				"lastwrite plan", in.Path, invocation.ShortList(in.Changed))}
		}
	}
	return cmp.Or(malformed, script.failure(o.Out))
}

// printInstallation says how the copies get onto the hosts.
func printInstallation(a *invocation.Analysis, env invocation.Env, p *analyze.Plan, script *installer, out string) {
	notes := escape.Text(filepath.Join(out, repaired.NotesName))
	if script.recovery == nil {
		if script.refusal != nil && !script.isPromised {
			invocation.PrintFolded(env, "", escape.Text(script.reason()))
		}
		if hasStepsInPlace(a, p) {
			printStepsInPlace(env, p)
		}
		fmt.Fprintf(env.Stdout, "next: read %s\n", notes)
		return
	}

	fmt.Fprintf(env.Stdout, "to type the steps yourself, read %s\n\n", notes)
	instruction, commands := script.instructions(a, filepath.Join(out, repaired.ScriptName))
	invocation.PrintFolded(env, "", escape.Text("Next: "+instruction))
	for _, command := range commands {
		fmt.Fprintf(env.Stdout, "  %s\n", escape.Text(command))
	}
}

func readPlan(name string) (*repair.File, error) {
	const first = "the first argument must be a file written by lastwrite plan"
	in, err := invocation.OpenRegular(name)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, invocation.Usage("%s: no such file; %s", name, first)
	}
	if err != nil {
		return nil, invocation.Usage("%w; %s", err, first)
	}
	defer in.Close()
	f, err := repair.Read(in)
	if err != nil {
		return nil, invocation.Usage("%s: %w; %s", name, err, first)
	}
	return f, nil
}

// sameInputs refuses inputs that are not what the plan was made from.
func sameInputs(a *invocation.Analysis, f *repair.File) error {
	files, err := nodeFiles(a)
	if err != nil {
		return err
	}
	for _, d := range f.Inputs {
		now, err := identify(a, d.Node, d.File)
		if err != nil {
			return invocation.Usage("the plan needs %s:%s, which is not in the inputs; pass the same paths and names as for the plan", d.Node, d.File)
		}
		if d.Modified == "" && now.SHA256 == "" { // plans of version 1 have the digests of all files
			if now.SHA256, err = digestOf(files[d.Node], d.File); err != nil {
				return err
			}
		}
		if !d.Same(now) {
			return invocation.Usage("%s:%s has changed since the plan was created: its size, content or time differs\ncreate a new plan; "+
				"copy with cp -a or rsync -a to preserve times", d.Node, d.File)
		}
	}
	return nil
}

// digestOf returns the SHA-256 of a file of a node.
func digestOf(dir fs.FS, name string) (string, error) {
	file, err := dir.Open(name)
	if err != nil {
		return "", err
	}
	defer file.Close()
	return pathlist.Digest(file)
}

// nodeFiles returns the files of each node by its name.
func nodeFiles(a *invocation.Analysis) (repair.Inputs, error) {
	in := repair.Inputs{}
	for _, c := range slices.Concat(a.Others, a.Result.Clusters) {
		for _, n := range c.Nodes {
			if n.Dir == "" { // known from a text
				continue
			}
			dir, err := fs.Sub(a.Inputs[n.Input].FS(), n.Dir)
			if err != nil {
				return nil, err
			}
			in[n.Name] = dir
		}
	}
	return in, nil
}

// keepsPromise analyses what was written and compares it with the plan. It returns
// what keeps a server from starting that an early plan could not know.
func keepsPromise(ctx context.Context, env invocation.Env, dir string, f *repair.File, o *invocation.InputOptions) (unforeseen []string, err error) {
	var args []invocation.Argument
	for _, p := range f.Plan.Promise {
		if a := (invocation.Argument{Name: p.Node, Path: filepath.Join(dir, source.NativeName(p.Node))}); !slices.Contains(args, a) {
			args = append(args, a)
		}
	}
	if len(args) == 0 {
		return nil, nil
	}
	options := invocation.InputOptions{System: f.System, Server: cmp.Or(o.Server, f.Plan.Server), Quiet: o.Quiet, LiveOK: true}
	if f.System == "cowsql" { // its databases are checked whatever their size, and the self-check prints no list of their objects
		options.Deep, options.RowUse = true, invocation.MemberRows
	}
	options.Pages = o.Pages
	a, err := invocation.Analyse(ctx, env, args, &options)
	if err != nil {
		return nil, fmt.Errorf("the result could not be analyzed: %w", err)
	}
	defer a.Close()
	return repaired.CheckPostconditions(f, a.Result.Clusters)
}
