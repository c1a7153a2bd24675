package command

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/lastwrite/lastwrite/docs/recovery"
)

// recoveryTopic is the topic of help that is no command.
const recoveryTopic = "recovery"

// newHelp is the command that cobra would make, with topics beside commands.
func newHelp(env Env) *cobra.Command {
	return &cobra.Command{
		Use:   "help [COMMAND | recovery [FAMILY]]",
		Short: "Show help for a command, or a guide: help recovery [FAMILY]",
		Long: "help describes a command and its flags.\n\nhelp recovery is a step-by-step guide: stopping the servers, copying the data,\n" +
			"reading the report, and restarting the cluster. Each family has a page with an\nexample: " + strings.Join(recovery.Families(), ", ") + ".",
		Example: `  lastwrite help analyze
  lastwrite help recovery
  lastwrite help recovery galera`,
		ValidArgsFunction: completeHelp,
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) > 0 && args[0] == recoveryTopic {
				return showRecovery(env, args[1:])
			}
			about, rest, err := cmd.Root().Find(args)
			if err != nil || about == nil || len(rest) > 0 {
				return usage("unknown command or topic %q; see: lastwrite help", strings.Join(args, " "))
			}
			about.InitDefaultHelpFlag() // so that it is listed
			return about.Help()
		},
	}
}

// showRecovery prints the walk-through of a family.
func showRecovery(env Env, args []string) error {
	if len(args) > 1 {
		return usage("choose one family: lastwrite help recovery %s", args[0])
	}
	family := strings.ToLower(strings.Join(args, ""))
	page, ok := recovery.Page(family)
	if !ok {
		return usage("no recovery guide for %q; available: %s. Run: lastwrite help recovery FAMILY", args[0], strings.Join(recovery.Families(), ", "))
	}
	width, _ := env.Terminal(env.Stdout)
	fmt.Fprint(env.Stdout, renderPage(page, min(cmp.Or(width, pageWidth), pageWidth), colored(env, env.Stdout, "auto")))
	return nil
}

// completeHelp offers commands, then topics, then families.
func completeHelp(cmd *cobra.Command, args []string, _ string) ([]cobra.Completion, cobra.ShellCompDirective) {
	var out []cobra.Completion
	switch {
	case len(args) == 0:
		for _, c := range cmd.Root().Commands() {
			if c.IsAvailableCommand() {
				out = append(out, cobra.CompletionWithDesc(c.Name(), c.Short))
			}
		}
		out = append(out, cobra.CompletionWithDesc(recoveryTopic, "A step-by-step guide from the outage to a running cluster"))
	case len(args) == 1 && args[0] == recoveryTopic:
		out = append(out, recovery.Families()...)
	}
	return out, cobra.ShellCompDirectiveNoFileComp
}
