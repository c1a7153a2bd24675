package command

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/lastwrite/lastwrite/analyze/lists"
)

// A job is a group of commands in the help, in the order in which they are used.
type job struct {
	title    string
	commands []*cobra.Command
}

const learnMore = `
Learn more:
  lastwrite COMMAND --help
  lastwrite help tutorial           a first tour, on the shipped examples
  lastwrite help recovery           the procedure, step by step
  lastwrite help recovery galera    the guide for a family or a product
  lastwrite help verify-nightly     checking backups; also restore-backup
  lastwrite help manual             all pages, such as limits and scripting
`

// usageText prints the part of help that cobra makes from a command: how to
// call it, examples, commands, flags. It fits the terminal, and a page where
// there is none.
func usageText(env Env, jobs []job) func(*cobra.Command) error {
	return func(cmd *cobra.Command) error {
		width, _ := env.Terminal(env.Stdout)
		var b strings.Builder
		b.WriteString("Usage:\n")
		switch {
		case !cmd.HasParent():
			b.WriteString("  lastwrite COMMAND\n  lastwrite [NAME=]PATH...    the same as lastwrite analyze\n")
		case cmd.HasAvailableSubCommands():
			fmt.Fprintf(&b, "  %s COMMAND\n", cmd.CommandPath())
		default:
			fmt.Fprintf(&b, "  %s\n", cmd.UseLine())
		}
		if cmd.HasExample() {
			fmt.Fprintf(&b, "\nExamples:\n%s\n", cmd.Example)
		}
		for _, group := range groupCommands(cmd, jobs) {
			fmt.Fprintf(&b, "\n%s:\n", group.title)
			for _, c := range group.commands {
				fmt.Fprintf(&b, "  %-*s %s\n", c.NamePadding(), c.Name(), c.Short)
			}
		}
		if cmd.HasAvailableLocalFlags() {
			flags := cmd.LocalFlags().FlagUsagesWrapped(min(cmp.Or(width, pageWidth), pageWidth))
			for line := range strings.Lines("\nFlags:\n" + flags) {
				b.WriteString(strings.TrimRight(line, " \n") + "\n")
			}
		}
		if !cmd.HasParent() {
			b.WriteString(learnMore)
		}
		_, err := fmt.Fprint(cmd.OutOrStdout(), b.String())
		return err
	}
}

// groupCommands returns the subcommands of cmd under their headings.
func groupCommands(cmd *cobra.Command, jobs []job) []job {
	rest := lists.Where(cmd.Commands(), func(c *cobra.Command) bool {
		hasJob := slices.ContainsFunc(jobs, func(j job) bool { return slices.Contains(j.commands, c) })
		return !hasJob && (c.IsAvailableCommand() || c.Name() == "help")
	})
	switch {
	case !cmd.HasParent():
		return append(slices.Clone(jobs), job{"Other commands", rest})
	case len(rest) > 0:
		return []job{{"Commands", rest}}
	}
	return nil
}

// unlisted keeps flags that every command with nodes takes out of the help of
// one for which they change nothing.
func unlisted(cmd *cobra.Command, names ...string) {
	for _, name := range names {
		cmd.Flags().Lookup(name).Hidden = true
	}
}

// acceptQuick takes --quick, which scripts of earlier releases give.
func acceptQuick(cmd *cobra.Command) {
	cmd.Flags().Bool("quick", false, "has no effect")
	unlisted(cmd, "quick")
}
