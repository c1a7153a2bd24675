package command

import (
	"cmp"
	"fmt"
	"iter"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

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
  lastwrite help kubernetes         pods, operators and containers
  lastwrite help restore-backup     also get-rows-back and verify-nightly
  lastwrite help manual             all pages, such as limits and scripting
`

// usageText prints the part of help that cobra makes from a command: how to
// call it, examples, commands, flags. It fits the terminal, and a page where
// there is none.
func usageText(env Env, jobs []job) func(*cobra.Command) error {
	return func(cmd *cobra.Command) error {
		width, _ := env.Terminal(env.Stdout)
		var b strings.Builder
		fmt.Fprintf(&b, "Usage:\n%s\n", synopsis(cmd))
		if cmd.HasExample() {
			fmt.Fprintf(&b, "\nExamples:\n%s\n", cmd.Example)
		}
		for _, group := range groupCommands(cmd, jobs) {
			fmt.Fprintf(&b, "\n%s:\n", group.title)
			for _, c := range group.commands {
				fmt.Fprintf(&b, "  %-*s %s\n", c.NamePadding(), c.Name(), c.Short)
			}
		}
		for line := range strings.Lines(groupedFlags(cmd, min(cmp.Or(width, pageWidth), pageWidth))) {
			b.WriteString(strings.TrimRight(line, " \n") + "\n")
		}
		if !cmd.HasParent() {
			b.WriteString(learnMore)
		}
		_, err := fmt.Fprint(cmd.OutOrStdout(), b.String())
		return err
	}
}

// synopsis returns the indented forms of a command line.
func synopsis(cmd *cobra.Command) string {
	switch {
	case !cmd.HasParent():
		return "  lastwrite COMMAND\n  lastwrite [NAME=]PATH...    the same as lastwrite analyze"
	case cmd.HasAvailableSubCommands():
		return "  " + cmd.CommandPath() + " COMMAND"
	}
	return "  " + cmd.UseLine()
}

// groupedFlags describes the flags of a command.
func groupedFlags(cmd *cobra.Command, width int) (text string) {
	for group, flags := range flagsByGroup(cmd) {
		text += "\n" + string(group) + ":\n" + flags.FlagUsagesWrapped(width)
	}
	return text
}

// flagsByGroup yields the visible flags of a command, by task if there are many.
func flagsByGroup(cmd *cobra.Command) iter.Seq2[flagGroup, *pflag.FlagSet] {
	const mostUngrouped = 12
	var flags []*pflag.Flag
	cmd.LocalFlags().VisitAll(func(f *pflag.Flag) {
		if !f.Hidden {
			flags = append(flags, f)
		}
	})

	return func(yield func(flagGroup, *pflag.FlagSet) bool) {
		for _, group := range flagGroups {
			set := pflag.NewFlagSet("", pflag.ContinueOnError)
			for _, f := range flags {
				if len(flags) > mostUngrouped && groupOfFlag(f.Name) == group || len(flags) <= mostUngrouped && group == ownGroup {
					set.AddFlag(f)
				}
			}
			if set.HasFlags() && !yield(group, set) {
				return
			}
		}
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

// listOnly leaves all other flags of a command out of its help. They still work.
func listOnly(cmd *cobra.Command, names ...string) {
	cmd.Flags().VisitAll(func(f *pflag.Flag) { f.Hidden = !slices.Contains(names, f.Name) })
}
