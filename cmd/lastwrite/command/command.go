package command

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"slices"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/rows"
	"github.com/lastwrite/lastwrite/internal/input/source"
)

// Main runs a command line and returns the exit status.
func Main(args []string, env invocation.Env) int {
	env = env.WithMeter()
	defer env.Meter.Stop()
	// A signal that the caller has switched off, as nohup does, stays off.
	endings := slices.DeleteFunc([]os.Signal{os.Interrupt, syscall.SIGTERM, syscall.SIGHUP}, signal.Ignored)
	interrupted, stop := signal.NotifyContext(context.Background(), endings...)
	defer stop()
	done := context.AfterFunc(interrupted, func() {
		stop() // a second signal ends what the first one doesn't
		if !slices.Contains(invocation.Writing, invocation.FirstWord(args)) {
			time.Sleep(invocation.Patience)
			fmt.Fprintln(env.Stderr, "lastwrite: interrupted")
			os.Exit(invocation.ExitInterrupted)
		}
	})
	defer done() // before stop, which looks like a signal
	if env.Stdin != nil {
		env.Stdin = invocation.NewInterruptible(interrupted, env.Stdin)
	}
	ctx, cancel := context.WithCancel(interrupted)
	defer cancel()
	out := &invocation.Stdout{Gone: cancel}
	if f, ok := env.Stdout.(*os.File); ok {
		signal.Ignore(syscall.SIGPIPE) // so that a write to a closed pipe is an error, and not the end
		out.File = f
		out.Writer = env.Meter.Writer(f, env.IsTerminal(f))
		env.Stdout = out
	}
	env.Args = args
	root := Root(env)
	args = invocation.Implied(root, args)
	root.SetArgs(args)
	root.SetOut(env.Stdout)
	root.SetErr(env.Stderr)
	root.InitDefaultCompletionCmd(args...)
	strictCompletion(root)
	err := root.ExecuteContext(ctx)
	closed, failed := out.Status()
	switch {
	case err != nil && interrupted.Err() != nil && !isOnlyStatus(err):
		return invocation.Complain(env, interruption(err))
	case err != nil && closed && errors.Is(err, context.Canceled):
		return invocation.ExitOK
	case failed != nil: // commands need not look
		err = withRemainsOf(err, invocation.Usage("standard output: %w", failed))
	}
	return invocation.Complain(env, inputMistake(err))
}

// Root returns the command tree.
func Root(env invocation.Env) *cobra.Command {
	env.Processes = new(source.ProcessScan)
	if env.Now == nil {
		env.Now = time.Now
	}
	root := &cobra.Command{
		Use:   "lastwrite",
		Short: "Offline recovery tool for failed database clusters",
		Long: `lastwrite reads the files of a failed database cluster. It reports which node
wrote last, why a node does not start, how much data each recovery plan loses,
and which commands to run. It starts no server and never changes its input.

Supported databases:

    galera     MariaDB Galera Cluster, Percona XtraDB Cluster
    cowsql     dqlite and cowsql: Incus, LXD, MicroK8s, Canonical Kubernetes,
               MicroCloud, MicroCeph, MicroOVN, Juju, k3s
    manticore  Manticore Search
    wesql      WeSQL`,
		Example: `  # On the host itself
  sudo lastwrite analyze              # prints the diagnosis
  sudo lastwrite plan -o recover.sh
  sudo sh recover.sh                  # checks the host, asks, and recovers

  # A cluster over ssh or in Kubernetes, or copies of its data directories
  lastwrite collect --ssh db1,db2,db3 --out incident
  lastwrite collect --kubernetes shop/galera --out incident
  lastwrite plan incident -o recover.sh
  lastwrite analyze n1 n2 n3

  # Backups and mistakes
  lastwrite verify /backup/db1
  lastwrite restore /backup --ssh db1,db2,db3 -o recover.sh
  lastwrite undo /var/lib/mysql       # shows the likeliest mistakes`,
		PersistentPreRun: env.StartMeter,
		SilenceErrors:    true,
		SilenceUsage:     true,
		Version:          invocation.Version(),
		Args: func(cmd *cobra.Command, args []string) error {
			if len(args) > 0 {
				return commandMistake(cmd, args[0])
			}
			return nil
		},
		RunE: func(cmd *cobra.Command, _ []string) error {
			defer hintAtPipedInput(env)
			return cmd.Help()
		},
	}
	root.SetVersionTemplate("{{.Name}} {{.Version}}\n")
	root.Flags().Bool("version", false, "print the version") // and not -v, which is --verbose elsewhere
	root.SetHelpCommand(newHelp(env))
	jobs := []invocation.Job{
		{Title: "Recover a cluster", Commands: []*cobra.Command{newCollect(env), newAnalyze(env), newPlan(env), newRepair(env)}},
		{Title: "Get lost data back", Commands: []*cobra.Command{newRestore(env), rows.NewUndo(env), rows.NewTransactions(env), rows.NewDump(env), rows.NewExtract(env), rows.NewDiff(env)}},
		{Title: "Check a backup", Commands: []*cobra.Command{newVerify(env)}},
		{Title: "Investigate", Commands: []*cobra.Command{newBundle(env), newExplain(env), newInspect(env), newRank(env)}},
	}
	for _, j := range jobs {
		root.AddCommand(j.Commands...)
	}
	root.AddCommand(invocation.NewVersion(env), newMan(env))
	for _, cmd := range root.Commands() {
		invocation.AcceptOutputAliases(cmd)
		if !invocation.ShellExpandsWildcards {
			invocation.ExpandPathArguments(cmd)
		}
	}
	root.SetUsageFunc(invocation.UsageText(env, jobs))
	root.SetHelpFunc(invocation.PagedHelp(env, root.HelpFunc()))
	complete(env, root)
	root.SetFlagErrorFunc(flagMistake)
	return root
}
