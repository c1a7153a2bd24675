package invocation

import (
	"bytes"
	"cmp"
	"io"
	"os"
	"os/exec"

	"github.com/spf13/cobra"
)

// paged writes to standard output, through a pager if that is a terminal: what
// does not fit on it would scroll away with its first lines, which count most.
func paged(env Env, write func(io.Writer) error) error {
	out, ours := env.Stdout.(*Stdout)
	pager := pagerOf(env)
	if _, terminal := env.Terminal(env.Stdout); !ours || !terminal || pager == "" {
		return write(env.Stdout)
	}
	var text bytes.Buffer
	if err := write(&text); err != nil || text.Len() == 0 {
		return err
	}
	cmd := exec.Command("sh", "-c", pager)
	cmd.Stdin, cmd.Stdout, cmd.Stderr = bytes.NewReader(text.Bytes()), out.File, env.Stderr
	if terminal, isMetered := env.Stderr.(meteredFile); isMetered {
		cmd.Stderr = terminal.file // more(1) reads keys from it
	}
	defer env.Meter.Pause()()
	if env.Getenv("LESS") == "" { // as git does: no pager for what fits, and colors
		cmd.Env = append(os.Environ(), "LESS=FRX")
	}
	if err := cmd.Run(); err == nil {
		return nil
	}
	_, err := env.Stdout.Write(text.Bytes()) // there is none
	return err
}

func PagedText(env Env, text string) error {
	return paged(env, func(w io.Writer) error {
		_, err := io.WriteString(w, text)
		return err
	})
}

// PagedHelp sends the output of cobra's help function through the pager.
func PagedHelp(env Env, help func(*cobra.Command, []string)) func(*cobra.Command, []string) {
	return func(cmd *cobra.Command, args []string) {
		_ = paged(env, func(w io.Writer) error { // standard output remembers a failed write
			defer cmd.SetOut(cmd.OutOrStdout())
			cmd.SetOut(w)
			help(cmd, args)
			return nil
		})
	}
}

// pagerOf returns the command of the pager, "" if the environment wants none.
func pagerOf(env Env) string {
	pager := cmp.Or(env.Getenv("PAGER"), "less")
	if pager == "cat" || env.Getenv("TERM") == "dumb" {
		return ""
	}
	return pager
}
