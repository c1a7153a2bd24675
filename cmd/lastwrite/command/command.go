// Package command is the command line: one file a command, each of which
// parses flags and wires packages together. Exit statuses are decided here and
// nowhere else.
package command

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"github.com/lastwrite/lastwrite/internal/input/source"
	"github.com/lastwrite/lastwrite/internal/kit/progress"
	"github.com/lastwrite/lastwrite/report/escape"
)

// The exit statuses. 2 is crash.Status.
const (
	ExitOK          = 0
	ExitFindings    = 1
	ExitUsage       = 3
	ExitIncomplete  = 4
	ExitInterrupted = 130
)

// An Env is what a command sees of the world.
type Env struct {
	Stdin          io.Reader // nil for none
	Stdout, Stderr io.Writer
	Getenv         func(string) string
	// Terminal tells whether a stream is a terminal, and its width.
	Terminal func(w io.Writer) (width int, ok bool)
	TempDir  string           // "" for the system's
	Root     string           // of the machine, whose servers may have parts outside of their data directories; "" for none
	Now      func() time.Time // for --custody and verify; nil means time.Now

	args        []string        // of the command line
	meter       *progress.Meter // nil without a terminal
	hasKeyboard bool            // Stdin is a terminal
	processes   *source.ProcessScan
}

// System returns the environment of the process.
func System() Env {
	return Env{Stdin: os.Stdin, Stdout: os.Stdout, Stderr: os.Stderr, Getenv: os.Getenv, Terminal: terminal, Root: "/", Now: time.Now}
}

func terminal(w io.Writer) (int, bool) {
	f, ok := w.(interface{ Fd() uintptr })
	if !ok || !term.IsTerminal(int(f.Fd())) {
		return 0, false
	}
	width, _, err := term.GetSize(int(f.Fd()))
	return width, err == nil
}

// An exit is an error with a status of its own. A nil err is silent.
type exit struct {
	status int
	err    error
}

func (e *exit) Error() string {
	if e.err == nil {
		return fmt.Sprintf("exit status %d", e.status)
	}
	return e.err.Error()
}

func (e *exit) Unwrap() error { return e.err }

func usage(format string, args ...any) error {
	return &exit{ExitUsage, fmt.Errorf(format, args...)}
}

// patience is how long a command may go on after a signal. Those that write
// directories take the time to remove what isn't finished.
const patience = 2 * time.Second

var writing = []string{"repair", "extract", "undo", "dump", "bundle", "collect"}

func firstWord(args []string) string {
	if len(args) == 0 {
		return ""
	}
	return args[0]
}

// Main runs a command line and returns the exit status.
func Main(args []string, env Env) int {
	env = env.withMeter()
	defer env.meter.Stop()
	// A signal that the caller has switched off, as nohup does, stays off.
	endings := slices.DeleteFunc([]os.Signal{os.Interrupt, syscall.SIGTERM, syscall.SIGHUP}, signal.Ignored)
	interrupted, stop := signal.NotifyContext(context.Background(), endings...)
	defer stop()
	done := context.AfterFunc(interrupted, func() {
		stop() // a second signal ends what the first one doesn't
		if !slices.Contains(writing, firstWord(args)) {
			time.Sleep(patience)
			fmt.Fprintln(env.Stderr, "lastwrite: interrupted")
			os.Exit(ExitInterrupted)
		}
	})
	defer done() // before stop, which looks like a signal
	if env.Stdin != nil {
		env.Stdin = newInterruptible(interrupted, env.Stdin)
	}
	ctx, cancel := context.WithCancel(interrupted)
	defer cancel()
	out := &stdout{gone: cancel}
	if f, ok := env.Stdout.(*os.File); ok {
		signal.Ignore(syscall.SIGPIPE) // so that a write to a closed pipe is an error, and not the end
		out.file = f
		out.writer = env.meter.Writer(f, env.isTerminal(f))
		env.Stdout = out
	}
	env.args = args
	root := Root(env)
	args = implied(root, args)
	root.SetArgs(args)
	root.SetOut(env.Stdout)
	root.SetErr(env.Stderr)
	root.InitDefaultCompletionCmd(args...)
	strictCompletion(root)
	err := root.ExecuteContext(ctx)
	closed, failed := out.status()
	switch {
	case err != nil && interrupted.Err() != nil && !isOnlyStatus(err):
		return complain(env, interruption(err))
	case err != nil && closed && errors.Is(err, context.Canceled):
		return ExitOK
	case failed != nil: // commands need not look
		err = withRemainsOf(err, usage("standard output: %w", failed))
	}
	return complain(env, inputMistake(err))
}

// implied puts analyze in front of a command line that names paths and no
// command.
func implied(root *cobra.Command, args []string) []string {
	addedLater := []string{"help", "completion", cobra.ShellCompRequestCmd, cobra.ShellCompNoDescRequestCmd} // by cobra
	if cmd, _, err := root.Find(args); err == nil && cmd != root || slices.Contains(addedLater, firstWord(args)) {
		return args
	}
	first := slices.IndexFunc(args, func(arg string) bool {
		_, file := splitName(arg)
		_, err := os.Stat(file)
		return err == nil || !shellExpandsWildcards && hasWildcard(file)
	})
	if first == 0 || first > 0 && strings.HasPrefix(args[0], "-") {
		return append([]string{"analyze"}, args...)
	}
	return args
}

// complain prints an error and returns its exit status.
func complain(env Env, err error) int {
	if err == nil {
		return ExitOK
	}
	status := ExitUsage // what is left are the flag parser's complaints
	var e *exit
	if errors.As(err, &e) {
		status = e.status
		if e.err == nil {
			return status
		}
	}
	for line := range strings.SplitSeq(err.Error(), "\n") {
		fmt.Fprintf(env.Stderr, "lastwrite: %s\n", escape.Text(line))
	}
	return status
}

// Root returns the command tree.
func Root(env Env) *cobra.Command {
	env.processes = new(source.ProcessScan)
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
		PersistentPreRun: env.startMeter,
		SilenceErrors:    true,
		SilenceUsage:     true,
		Version:          Version(),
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
	jobs := []job{
		{"Recover a cluster", []*cobra.Command{newCollect(env), newAnalyze(env), newPlan(env), newRepair(env)}},
		{"Get lost data back", []*cobra.Command{newRestore(env), newUndo(env), newTransactions(env), newDump(env), newExtract(env), newDiff(env)}},
		{"Check a backup", []*cobra.Command{newVerify(env)}},
		{"Investigate", []*cobra.Command{newBundle(env), newExplain(env), newInspect(env), newRank(env)}},
	}
	for _, j := range jobs {
		root.AddCommand(j.commands...)
	}
	root.AddCommand(newVersion(env), newMan(env))
	for _, cmd := range root.Commands() {
		acceptOutputAliases(cmd)
		if !shellExpandsWildcards {
			expandPathArguments(cmd)
		}
	}
	root.SetUsageFunc(usageText(env, jobs))
	root.SetHelpFunc(pagedHelp(env, root.HelpFunc()))
	complete(env, root)
	root.SetFlagErrorFunc(flagMistake)
	return root
}

// colors are the values of --color.
func colors() []string { return []string{"auto", "always", "never"} }

const colorUsage = "`WHEN` to use color: auto (on a terminal, unless NO_COLOR is set), always, never"

func checkColor(choice string) error {
	if !slices.Contains(colors(), choice) {
		return usage("--color %s: must be one of %s", choice, strings.Join(colors(), ", "))
	}
	return nil
}

// colored tells whether output to w has colors.
func colored(env Env, w io.Writer, choice string) bool {
	if choice != "auto" {
		return choice == "always"
	}
	_, terminal := env.Terminal(w)
	return terminal && env.Getenv("NO_COLOR") == "" && env.Getenv("TERM") != "dumb"
}

// atLeast is the argument check of commands that take paths.
func atLeast(n int, what string) cobra.PositionalArgs {
	return func(cmd *cobra.Command, args []string) error {
		if len(args) < n {
			return usage("%s is missing\nusage: %s", what, cmd.UseLine())
		}
		return nil
	}
}

func exactly(n int, what string) cobra.PositionalArgs {
	return func(cmd *cobra.Command, args []string) error {
		if len(args) != n {
			return usage("expected %s, got %d\nusage: %s", what, len(args), cmd.UseLine())
		}
		return nil
	}
}
