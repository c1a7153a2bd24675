package invocation

import (
	"cmp"
	"fmt"
	"io"
	"os"

	"github.com/spf13/cobra"

	"github.com/lastwrite/lastwrite/internal/input/source"
	"github.com/lastwrite/lastwrite/kit/progress"
)

// WithMeter gives the command its progress line, if standard error is a terminal.
func (env Env) WithMeter() Env {
	in, readsFile := env.Stdin.(*os.File)
	env.HasKeyboard = readsFile && env.IsTerminal(in)

	file, isFile := env.Stderr.(*os.File)
	if !isFile || !env.IsTerminal(file) || env.Getenv("TERM") == "dumb" {
		return env
	}
	env.Meter = progress.New(file, func() int {
		width, _ := terminal(file)
		return cmp.Or(width, 80)
	})
	env.Stderr = meteredFile{env.Meter.Writer(file, true), file}
	if readsFile {
		env.Stdin = env.Meter.Reader(in, env.HasKeyboard)
	}
	return env
}

func (env Env) IsTerminal(w io.Writer) bool {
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

// StartMeter starts the progress line, unless a flag hides it.
func (env Env) StartMeter(cmd *cobra.Command, _ []string) {
	isQuiet, _ := cmd.Flags().GetBool("quiet") // not every command has these flags
	isHidden, _ := cmd.Flags().GetBool("no-progress")
	if !isQuiet && !isHidden && !cmd.Hidden {
		env.Meter.Start(cmd.Name() + " is running")
	}
}

// nth says which of several inputs is at work.
func nth(what string, n, of int) string {
	if of < 2 {
		return what
	}
	return fmt.Sprintf("%s %d of %d", what, min(n, of), of)
}

// A CountedProgress is a phase whose bytes go to a function.
type CountedProgress struct {
	*progress.Phase
	Count func(bytes int64)
}

func (p CountedProgress) Add(bytes int64) { p.Count(bytes) }

// An announcedProgress reports the size of a pass over an input before it starts.
type announcedProgress struct {
	source.Progress
	announce func(bytes int64)
}

func (p announcedProgress) Start(bytes int64) {
	p.announce(bytes)
	p.Progress.Start(bytes)
}

// readingProgress returns the display for the pass over one of so many inputs.
func (o *InputOptions) readingProgress(env Env, number, inputs int) source.Progress {
	activity := nth("reading", number+1, inputs)
	phase := env.Meter.Phase(activity)
	if o.BeforeReading == nil {
		return phase
	}
	return announcedProgress{phase, func(bytes int64) { o.BeforeReading(activity, bytes) }}
}
