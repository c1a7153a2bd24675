package command

import (
	"cmp"
	"fmt"
	"io"
	"os"

	"github.com/spf13/cobra"

	"github.com/lastwrite/lastwrite/internal/kit/progress"
)

// withMeter gives the command its progress line, if standard error is a terminal.
func (env Env) withMeter() Env {
	in, readsFile := env.Stdin.(*os.File)
	env.hasKeyboard = readsFile && env.isTerminal(in)

	file, isFile := env.Stderr.(*os.File)
	if !isFile || !env.isTerminal(file) || env.Getenv("TERM") == "dumb" {
		return env
	}
	env.meter = progress.New(file, func() int {
		width, _ := terminal(file)
		return cmp.Or(width, 80)
	})
	env.Stderr = meteredFile{env.meter.Writer(file, true), file}
	if readsFile {
		env.Stdin = env.meter.Reader(in, env.hasKeyboard)
	}
	return env
}

func (env Env) isTerminal(w io.Writer) bool {
	_, isTerminal := env.Terminal(w)
	return isTerminal
}

// A meteredFile is the terminal on which the meter is drawn.
type meteredFile struct {
	io.Writer
	file *os.File
}

// Fd lets Env.Terminal recognize it.
func (f meteredFile) Fd() uintptr { return f.file.Fd() }

// startMeter starts the progress line, unless a flag hides it.
func (env Env) startMeter(cmd *cobra.Command, _ []string) {
	isQuiet, _ := cmd.Flags().GetBool("quiet") // not every command has these flags
	isHidden, _ := cmd.Flags().GetBool("no-progress")
	if !isQuiet && !isHidden && !cmd.Hidden {
		env.meter.Start(cmd.Name() + " is running")
	}
}

// nth says which of several inputs is at work.
func nth(what string, n, of int) string {
	if of < 2 {
		return what
	}
	return fmt.Sprintf("%s %d of %d", what, min(n, of), of)
}

// A countedProgress is a phase whose bytes go to a function.
type countedProgress struct {
	*progress.Phase
	count func(bytes int64)
}

func (p countedProgress) Add(bytes int64) { p.count(bytes) }
