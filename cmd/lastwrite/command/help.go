package command

import (
	"cmp"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/internal/manual"
)

// The topics of help that are not commands.
const (
	recoveryTopic = "recovery"
	manualTopic   = "manual"
)

// newHelp is the command that cobra would make, with topics beside commands.
func newHelp(env invocation.Env) *cobra.Command {
	return &cobra.Command{
		Use:   "help [COMMAND | recovery [FAMILY] | manual [PAGE]]",
		Short: "Show help for a command, the recovery guide, or the manual",
		Long: `help describes a command and its flags.

help recovery shows the procedure from the outage to a running cluster, or the
guide for a family or a product. help manual lists the other pages.`,
		Example: `  lastwrite help analyze
  lastwrite help recovery
  lastwrite help recovery mariadb
  lastwrite help manual limits`,
		ValidArgsFunction: completeHelp,
		RunE: func(cmd *cobra.Command, args []string) error {
			switch invocation.FirstWord(args) {
			case recoveryTopic:
				return showRecovery(env, args[1:])
			case manualTopic:
				return showManual(env, strings.Join(args[1:], " "))
			}
			about, rest, err := cmd.Root().Find(args)
			if err != nil || about == nil || len(rest) > 0 {
				return showTopic(env, strings.Join(args, " "))
			}
			about.InitDefaultHelpFlag() // so that it is listed
			return about.Help()
		},
	}
}

// pagesByTopic are the pages of the manual for words that are not their names.
var pagesByTopic = map[string]string{
	"kubernetes": "containers", "k8s": "containers", "pods": "containers", "docker": "containers", "podman": "containers",
	"backup": "verify", "backups": "verify",
}

// showTopic prints the page of the manual, or the guide of the family, that a word names.
func showTopic(env invocation.Env, word string) error {
	for _, name := range []string{word, pagesByTopic[word], word + "s", strings.TrimSuffix(word, "s")} {
		if slices.Contains(manual.Names(), name) {
			return showManual(env, name)
		}
	}
	if slices.Contains(manual.Families(), invocation.FamilyOf(word)) {
		return showRecovery(env, []string{word})
	}
	if commandsByIntent[word] == "help "+recoveryTopic {
		return showRecovery(env, nil)
	}
	return invocation.Usage("unknown command or topic %q; see: lastwrite help", word)
}

// showRecovery prints the walk-through of a family.
func showRecovery(env invocation.Env, args []string) error {
	if len(args) > 1 {
		return invocation.Usage("choose one family: lastwrite help recovery %s", args[0])
	}
	if page := pagesByTopic[invocation.FirstWord(args)]; page == "containers" {
		return showManual(env, page)
	}
	family := invocation.FamilyOf(invocation.FirstWord(args))
	page, ok := manual.Guide(family)
	if !ok {
		return invocation.Usage("no recovery guide for %q; available: %s. Run: lastwrite help recovery FAMILY", args[0], strings.Join(manual.Families(), ", "))
	}
	return showPage(env, linksAsCommands(page, "recovery"))
}

// showManual prints a page of the manual, or its table of contents for "".
func showManual(env invocation.Env, name string) error {
	page, ok := manual.Page(cmp.Or(name, manual.Contents))
	if !ok {
		return invocation.Usage("the manual has no page %q; available: %s", name, invocation.OneOf(manual.Names()))
	}
	return showPage(env, linksAsCommands(page, "."))
}

func showPage(env invocation.Env, markdown string) error {
	width, _ := env.Terminal(env.Stdout)
	return invocation.PagedText(env, renderPage(markdown, min(cmp.Or(width, invocation.PageWidth), invocation.PageWidth), invocation.Colored(env, env.Stdout, "auto")))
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
		out = append(out, cobra.CompletionWithDesc(recoveryTopic, "A step-by-step guide from the outage to a running cluster"),
			cobra.CompletionWithDesc(manualTopic, "The pages of the manual"))
		out = append(out, "tutorial", "kubernetes", "restore-backup", "get-rows-back", "verify-nightly")
	case len(args) == 1 && args[0] == recoveryTopic:
		out = invocation.FamilyCompletions()
	case len(args) == 1 && args[0] == manualTopic:
		out = manual.Names()
	}
	return out, cobra.ShellCompDirectiveNoFileComp
}
