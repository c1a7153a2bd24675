package invocation

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// A Job is a group of commands in the help, in the order in which they are used.
type Job struct {
	Title    prose.Text
	Commands []*cobra.Command
}

const learnMore = `
Learn more:
  lastwrite COMMAND --help
  lastwrite help tutorial           a first tour, on the shipped examples
  lastwrite help recovery           the procedure, step by step
  lastwrite help recovery galera    the guide for a family or a product
  lastwrite help kubernetes         pods, operators and containers
  lastwrite help restore-backup     also get-rows-back and verify-nightly
  lastwrite help manual             all pages, such as limits and scripting
`

// UsageText prints the part of help that cobra makes from a command: how to
// call it, examples, commands, flags. It fits the terminal, and a page where
// there is none.
func UsageText(env Env, jobs []Job) func(*cobra.Command) error {
	return func(cmd *cobra.Command) error {
		width, _ := env.Terminal(env.Stdout)
		var b strings.Builder
		fmt.Fprintf(&b, "Usage:\n%s\n", Synopsis(cmd))
		if cmd.HasExample() {
			fmt.Fprintf(&b, "\nExamples:\n%s\n", cmd.Example)
		}
		for _, group := range groupCommands(cmd, jobs) {
			fmt.Fprintf(&b, "\n%s:\n", group.Title)
			for _, c := range group.Commands {
				fmt.Fprintf(&b, "  %-*s %s\n", c.NamePadding(), c.Name(), c.Short)
			}
		}
		for line := range strings.Lines(describeFlags(cmd, min(cmp.Or(width, PageWidth), PageWidth))) {
			b.WriteString(strings.TrimRight(line, " \n") + "\n")
		}
		if !cmd.HasParent() {
			b.WriteString(learnMore)
		}
		_, err := fmt.Fprint(cmd.OutOrStdout(), b.String())
		return err
	}
}

// Synopsis returns the indented forms of a command line.
func Synopsis(cmd *cobra.Command) string {
	switch {
	case !cmd.HasParent():
		return "  lastwrite COMMAND\n  lastwrite [NAME=]PATH...    the same as lastwrite analyze"
	case cmd.HasAvailableSubCommands():
		return "  " + cmd.CommandPath() + " COMMAND"
	}
	return "  " + cmd.UseLine()
}

// groupCommands returns the subcommands of cmd under their headings.
func groupCommands(cmd *cobra.Command, jobs []Job) []Job {
	rest := lists.Where(cmd.Commands(), func(c *cobra.Command) bool {
		hasJob := slices.ContainsFunc(jobs, func(j Job) bool { return slices.Contains(j.Commands, c) })
		return !hasJob && (c.IsAvailableCommand() || c.Name() == "help")
	})
	switch {
	case !cmd.HasParent():
		return append(slices.Clone(jobs), Job{"Other commands", rest})
	case len(rest) > 0:
		return []Job{{"Commands", rest}}
	}
	return nil
}

// PageWidth is the width of pages where no terminal tells another.
const PageWidth = 80
