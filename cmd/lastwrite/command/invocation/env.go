package invocation

import (
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"github.com/lastwrite/lastwrite/internal/input/source"
	"github.com/lastwrite/lastwrite/kit/escape"
	"github.com/lastwrite/lastwrite/kit/progress"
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

	Args        []string        // of the command line
	Meter       *progress.Meter // nil without a terminal
	HasKeyboard bool            // Stdin is a terminal
	Processes   *source.ProcessScan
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

// An Exit is an error with a status of its own. A nil err is silent.
type Exit struct {
	Status int
	Err    error
}

func (e *Exit) Error() string {
	if e.Err == nil {
		return fmt.Sprintf("exit status %d", e.Status)
	}
	return e.Err.Error()
}

func (e *Exit) Unwrap() error { return e.Err }

func Usage(format string, args ...any) error {
	return &Exit{ExitUsage, fmt.Errorf(format, args...)}
}

// Patience is how long a command may go on after a signal. Those that write
// directories take the time to remove what isn't finished.
const Patience = 2 * time.Second

var Writing = []string{"repair", "extract", "undo", "dump", "bundle", "collect"}

func FirstWord(args []string) string {
	if len(args) == 0 {
		return ""
	}
	return args[0]
}

// Implied puts analyze in front of a command line that names paths and no
// command.
func Implied(root *cobra.Command, args []string) []string {
	addedLater := []string{"help", "completion", cobra.ShellCompRequestCmd, cobra.ShellCompNoDescRequestCmd} // by cobra
	if cmd, _, err := root.Find(args); err == nil && cmd != root || slices.Contains(addedLater, FirstWord(args)) {
		return args
	}
	first := slices.IndexFunc(args, func(arg string) bool {
		_, file := SplitName(arg)
		_, err := os.Stat(file)
		return err == nil || !ShellExpandsWildcards && hasWildcard(file)
	})
	if first == 0 || first > 0 && strings.HasPrefix(args[0], "-") {
		return append([]string{"analyze"}, args...)
	}
	return args
}

// Complain prints an error and returns its exit status.
func Complain(env Env, err error) int {
	if err == nil {
		return ExitOK
	}
	status := ExitUsage // what is left are the flag parser's complaints
	var e *Exit
	if errors.As(err, &e) {
		status = e.Status
		if e.Err == nil {
			return status
		}
	}
	for line := range strings.SplitSeq(err.Error(), "\n") {
		fmt.Fprintf(env.Stderr, "lastwrite: %s\n", escape.Text(line))
	}
	return status
}

// Colors are the values of --color.
func Colors() []string { return []string{"auto", "always", "never"} }

const ColorUsage = "`WHEN` to use color: auto (on a terminal, unless NO_COLOR is set), always, never"

func CheckColor(choice string) error {
	if !slices.Contains(Colors(), choice) {
		return Usage("--color %s: must be one of %s", choice, strings.Join(Colors(), ", "))
	}
	return nil
}

// Colored tells whether output to w has colors.
func Colored(env Env, w io.Writer, choice string) bool {
	if choice != "auto" {
		return choice == "always"
	}
	_, terminal := env.Terminal(w)
	return terminal && env.Getenv("NO_COLOR") == "" && env.Getenv("TERM") != "dumb"
}

// AtLeast is the argument check of commands that take paths.
func AtLeast(n int, what string) cobra.PositionalArgs {
	return func(cmd *cobra.Command, args []string) error {
		if len(args) < n {
			return Usage("%s is missing\nusage: %s", what, cmd.UseLine())
		}
		return nil
	}
}

func Exactly(n int, what string) cobra.PositionalArgs {
	return func(cmd *cobra.Command, args []string) error {
		if len(args) != n {
			return Usage("expected %s, got %d\nusage: %s", what, len(args), cmd.UseLine())
		}
		return nil
	}
}
