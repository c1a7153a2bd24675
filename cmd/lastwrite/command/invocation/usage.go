package invocation

import (
	"cmp"
	"fmt"
	"iter"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/lastwrite/lastwrite/kit/lists"
)

// A Job is a group of commands in the help, in the order in which they are used.
type Job struct {
	Title    string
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
		for line := range strings.Lines(groupedFlags(cmd, min(cmp.Or(width, PageWidth), PageWidth))) {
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

// groupedFlags describes the flags of a command.
func groupedFlags(cmd *cobra.Command, width int) (text string) {
	for group, flags := range FlagsByGroup(cmd) {
		text += "\n" + string(group) + ":\n" + flags.FlagUsagesWrapped(width)
	}
	return text
}

// FlagsByGroup yields the visible flags of a command, by task if there are many.
func FlagsByGroup(cmd *cobra.Command) iter.Seq2[flagGroup, *pflag.FlagSet] {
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
				if len(flags) > mostUngrouped && groupOfFlag(f.Name) == group || len(flags) <= mostUngrouped && group == OwnGroup {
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

// Unlisted keeps flags that every command with nodes takes out of the help of
// one for which they change nothing.
func Unlisted(cmd *cobra.Command, names ...string) {
	for _, name := range names {
		cmd.Flags().Lookup(name).Hidden = true
	}
}

// ListOnly leaves all other flags of a command out of its help. They still work.
func ListOnly(cmd *cobra.Command, names ...string) {
	cmd.Flags().VisitAll(func(f *pflag.Flag) { f.Hidden = !slices.Contains(names, f.Name) })
}

// PageWidth is the width of pages where no terminal tells another.
const PageWidth = 80
