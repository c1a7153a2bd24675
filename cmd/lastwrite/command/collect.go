package command

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/internal/input/collect"
	"github.com/lastwrite/lastwrite/kit/escape"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

type collectOptions struct {
	Out, Context                    string
	SSH, Kubernetes, Docker, Podman []string
	Paths, Programs                 []string
	Data, AllData, Agent            bool
	CheckPages                      time.Duration
}

// defaultPageCheck is what the check of tables may add to an outage. It covers a few GiB.
const defaultPageCheck = 10 * time.Second

// allContainers is the value of --docker and --podman without names.
const allContainers = "all"

func newCollect(env invocation.Env) *cobra.Command {
	o := &collectOptions{}
	cmd := &cobra.Command{
		Use:   "collect --ssh HOST,... --out DIR",
		Short: "Fetch evidence from hosts, pods or containers, and analyze it",
		Long: `collect runs your own ssh, kubectl, docker or podman to reach each target. It
finds the data directories, creates a bundle of each, and removes its temporary
files. It stops no server and changes no data. On a host it uses sudo if that
needs no password. No other command uses the network.

On a stopped Galera node, it also checks the pages of the tables for a limited
time. A plan reads what remains before that node can send an SST.

The program is sent to each host, unless the same file is installed there and
only root can write it. Rows stay on the hosts. If a repair of a Raft cluster
needs them, collect asks on a terminal whether to fetch them.

A target that fails does not stop the others; collect it later into the same
DIR. analyze and plan accept DIR as their input.

Exit status: that of analyze, or 4 if a target was not collected.`,
		Example: `  lastwrite collect --ssh db1,db2,ops@db3 --out incident
  lastwrite collect --kubernetes shop/galera --out incident
  lastwrite collect --docker --out incident
  lastwrite plan incident -o recover.sh`,
		Args: func(_ *cobra.Command, args []string) error {
			if len(args) > 0 {
				return invocation.Usage("unexpected argument %q; write lists as --ssh db1,db2 or --docker=db1,db2", args[0])
			}
			return nil
		},
		RunE: func(cmd *cobra.Command, _ []string) error {
			switch {
			case o.Agent && env.Stdin != nil:
				return collect.Serve(cmd.Context(), env.Stdin, env.Stdout, env.Root, func(ctx context.Context, name string, dir string, container *collect.Container, pages analyze.PageBudget) (*collect.Evidence, error) {
					return readOnHost(env, ctx, name, dir, container, pages)
				})
			case len(o.SSH)+len(o.Kubernetes)+len(o.Docker)+len(o.Podman) == 0:
				return invocation.Usage("name the targets with --ssh, --kubernetes, --docker or --podman\nusage: %s\n"+
					"for this host alone, run: sudo lastwrite analyze", cmd.UseLine())
			case o.Context != "" && len(o.Kubernetes) == 0:
				return invocation.Usage("--context applies only to --kubernetes")
			case o.CheckPages < 0:
				return invocation.Usage("--check-pages needs a duration such as 10s or 5m, or 0")
			case o.Out == "":
				return invocation.Usage("--out DIR is missing\nusage: %s", cmd.UseLine())
			}
			return runCollect(cmd.Context(), env, o)
		},
	}
	f := cmd.Flags()
	f.StringVar(&o.Out, "out", "", "write the collection to this new `DIR`, or add to an existing collection")
	f.StringSliceVar(&o.SSH, "ssh", nil, "collect from these `HOSTS`: [NAME=][USER@]HOST, separated by commas")
	f.StringSliceVar(&o.Kubernetes, "kubernetes", nil, "collect from the volumes of this `NAMESPACE/STATEFULSET` (repeatable)")
	f.StringVar(&o.Context, "context", "", "use the kubectl context with this `NAME`, here and in the recovery script (default: the current one)")
	f.StringSliceVar(&o.Docker, "docker", nil, "collect from Docker's database containers, or only from these `NAMES`")
	f.StringSliceVar(&o.Podman, "podman", nil, "collect from Podman's database containers, or only from these `NAMES`")
	f.Lookup("docker").NoOptDefVal, f.Lookup("podman").NoOptDefVal = allContainers, allContainers
	f.StringArrayVar(&o.Paths, "path", nil, "the data directory is this `DIR` on the hosts or in the containers (repeatable; default: search the usual places)")
	f.BoolVar(&o.Data, "data", false, "also copy the files that a script with repaired files and extract need")
	f.BoolVar(&o.AllData, "all-data", false, "also copy the entire data directories")
	f.DurationVar(&o.CheckPages, "check-pages", defaultPageCheck, "check the tables of each stopped Galera node for at most this `TIME`; the plan reads the rest")
	f.StringArrayVar(&o.Programs, "program", nil, "send this `FILE`, a lastwrite for Linux, to targets of its architecture "+
		"(repeatable; default: this program; on macOS and Windows, lastwrite-linux-ARCH beside it)")
	f.BoolVar(&o.Agent, "agent", false, "the part that runs on a target")
	f.Lookup("agent").Hidden = true
	return cmd
}

// targets resolves the flags. It asks kubectl and the engines, and connects to no host.
func (o *collectOptions) targets(ctx context.Context) (targets []collect.Target, err error) {
	for _, spec := range o.SSH {
		t, err := collect.SSHTarget(spec, o.Paths)
		if err != nil {
			return nil, err
		}
		targets = append(targets, t)
	}
	for _, spec := range o.Kubernetes {
		pods, err := collect.KubernetesTargets(ctx, spec, o.Context)
		if err != nil {
			return nil, err
		}
		targets = append(targets, pods...)
	}
	for _, engine := range []struct {
		transport collect.Transport
		names     []string
	}{{collect.Docker, o.Docker}, {collect.Podman, o.Podman}} {
		if len(engine.names) == 0 {
			continue
		}
		names := lists.Where(engine.names, func(name string) bool { return name != allContainers })
		containers, err := collect.ContainerTargets(ctx, engine.transport, names, o.Paths)
		if err != nil {
			return nil, err
		}
		targets = append(targets, containers...)
	}
	return targets, nil
}

func runCollect(ctx context.Context, env invocation.Env, o *collectOptions) error {
	self, err := os.Executable()
	if err != nil {
		return err
	}
	resume := env.Meter.Pause() // kubectl and the engines may ask for credentials
	targets, err := o.targets(ctx)
	resume()
	if err != nil {
		return err
	}
	_, onTerminal := env.Terminal(env.Stderr)
	release := collect.HoldSignals(func() {
		fmt.Fprintln(env.Stderr, "lastwrite: still cleaning up on the targets; this takes at most a minute")
	})
	offer := &dataOffer{env: env, dir: o.Out}
	defer offer.close()
	manifest, err := collect.Run(ctx, o.Out, targets, collect.Options{
		Outdated: func() []string { return outdatedNodes(ctx, offer) },
		Rereading: func(names []string) {
			offer.close()
			fmt.Fprintf(env.Stderr, "the cluster has changed meanwhile; reading %s again\n", escape.Text(invocation.Listed(names)))
		},
		Reread:    func(r collect.Record) { printReread(env.Stderr, r) },
		WantsData: offer.question(ctx), Fetched: offer.printFetched,
		Data: o.Data, AllData: o.AllData, Paths: o.Paths, CheckPages: o.CheckPages, Prompts: onTerminal, Meter: env.Meter,
		Programs: slices.Concat(o.Programs, collect.InstalledPrograms(self)), Named: o.Programs,
		Done: func(r collect.Record) { printCollected(env.Stderr, r) },
		Waiting: func(names []string) {
			fmt.Fprintf(env.Stderr, "waiting for %s\n", escape.Text(invocation.Listed(names)))
		},
	})
	release()
	if err != nil {
		return err
	}
	if len(manifest.Nodes()) == 0 {
		return &invocation.Exit{Status: invocation.ExitIncomplete, Err: errors.New("no node was collected, and nothing was written")}
	}
	fmt.Fprintf(env.Stderr, "%s has %s\n\n", escape.Text(o.Out), prose.Count(len(manifest.Nodes()), "node"))
	a, err := offer.analysis(ctx)
	if err != nil {
		return err
	}
	hidden := lists.Where(manifest.Nodes(), func(n collect.Node) bool {
		return n.Running && a.Node(n.Name) != nil && !a.Node(n.Name).Observed.Running
	})
	if len(hidden) > 0 { // a helper container does not see the processes of another one
		names := lists.Map(hidden, func(n collect.Node) string { return n.Name })
		invocation.PrintFolded(env, "", "These containers are running: "+invocation.Listed(names)+". Check whether the cluster serves clients before you stop any.")
		fmt.Fprintln(env.Stdout)
	}
	screen := &invocation.ReportOptions{Color: "auto", NoPager: true, Rerun: recovery.Line("lastwrite analyze %s", o.Out)}
	if err := screen.Render(env, env.Stdout, "text", a.Document.Redacted(screen.Redaction("text", env.IsTerminal(env.Stdout)))); err != nil {
		return err
	}
	if len(o.Docker) > 0 && !slices.ContainsFunc(a.Nodes(), func(n *analyze.Node) bool { return n.Position.History != "" || n.System != "galera" }) {
		fmt.Fprintln(env.Stdout)
		invocation.PrintFolded(env, "", "None of these containers has been in a cluster. "+collect.AfterComposeDown+".")
	}
	var missing []string
	for _, c := range a.Result.Clusters {
		missing = append(missing, lists.Where(c.Verdict.Missing, func(name string) bool { return a.Node(name) == nil })...)
	}
	if names, flags := manifest.Uncollected(missing); len(names) > 0 {
		fmt.Fprintln(env.Stdout)
		invocation.PrintFolded(env, "", escape.Text("Not collected: "+prose.Join(names)+". Add "+prose.Verb(len(names), "it", "them")+" with:"))
		fmt.Fprintln(env.Stdout, escape.Text(recovery.Line("lastwrite collect --out %s ", o.Out)+strings.Join(append(flags, o.sharedFlags()...), " ")))
	}
	if len(manifest.Failed()) > 0 {
		return &invocation.Exit{Status: invocation.ExitIncomplete, Err: nil}
	}
	return a.Answered("error")
}

// sharedFlags returns the flags that apply to every target, for a shell.
func (o *collectOptions) sharedFlags() (flags []string) {
	for _, dir := range o.Paths {
		flags = append(flags, recovery.Line("--path %s", dir))
	}
	for _, file := range o.Programs {
		flags = append(flags, recovery.Line("--program %s", file))
	}
	if o.CheckPages != defaultPageCheck {
		flags = append(flags, "--check-pages "+o.CheckPages.String())
	}
	if o.AllData {
		flags = append(flags, "--all-data")
	} else if o.Data {
		flags = append(flags, "--data")
	}
	return flags
}

func printCollected(w io.Writer, r collect.Record) {
	if r.Error != "" {
		fmt.Fprintf(w, "%s: FAILED: %s\n", escape.Text(r.Name), escape.Text(r.Error))
	}
	for _, n := range r.Nodes {
		fmt.Fprintf(w, "%s: collected %s%s\n", escape.Text(n.Name), escape.Text(n.Path), prose.If(n.Running, " (its server is running)"))
	}
}

// outdatedNodes names the nodes that were read before their cluster changed.
func outdatedNodes(ctx context.Context, offer *dataOffer) []string {
	a, err := offer.analysis(ctx)
	if err != nil { // runCollect meets that error again
		return nil
	}

	outdated := analyze.Gather(a.Result.Clusters, func(c analyze.Cluster) []*analyze.Node { return analyze.ReadBeforeChange(c.Nodes) })
	return lists.Map(outdated, func(n *analyze.Node) string { return n.Name })
}

func printReread(w io.Writer, r collect.Record) {
	if r.Error != "" {
		fmt.Fprintf(w, "%s: NOT read again, so its first reading stays: %s\n", escape.Text(r.Name), escape.Text(r.Error))
		return
	}
	printCollected(w, r)
}

// readOnHost is a collect.Reader. It does what "bundle --live-ok NAME=DIR" does, and checks pages.
func readOnHost(env invocation.Env, ctx context.Context, name, dir string, container *collect.Container, pages analyze.PageBudget) (*collect.Evidence, error) {
	options := &invocation.InputOptions{LiveOK: true, Quiet: true, OnHost: true, AdmitsMissingData: true, Container: container, RowUse: invocation.BundledRows, Pages: pages}
	a, err := invocation.Analyse(ctx, env, []invocation.Argument{{Name: name, Path: dir}}, options)
	if err != nil {
		return nil, err
	}
	data, err := collectedBundle(a, ctx, env)
	if err != nil {
		a.Close()
		return nil, err
	}
	running := slices.ContainsFunc(a.Result.Read, func(n analyze.ReadNode) bool { return n.Node.Observed.Running })
	isUp := slices.ContainsFunc(a.Nodes(), func(n *analyze.Node) bool { return n.Observed.IsUp() || n.Observed.NodeState() == nodestate.Receiving })
	unsettled := !a.Described[0].Unchanged && (a.Incomplete || !isUp) || slices.ContainsFunc(a.Result.Read, analyze.ReadNode.HasLostFiles)
	return &collect.Evidence{Bundle: data, Running: running, Unsettled: unsettled, Clusters: a.Result.Clusters, Files: a.Inputs[0].FS(), Close: a.Close}, nil
}
