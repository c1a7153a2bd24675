package command

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/cobra/doc"
	"github.com/spf13/pflag"

	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/kit/crash"
)

// manPage returns the help of one command in man(7) format.
func manPage(cmd *cobra.Command) ([]byte, error) {
	cmd.InitDefaultHelpFlag()

	// cobra/doc would omit the arguments and the groups of flags. So it gets a copy without flags, whose description lists them.
	page := *cmd
	page.ResetFlags()
	page.InitDefaultHelpFlag()
	page.Flags().Lookup("help").Hidden = true
	page.Use = manUse(cmd)
	page.Long = helpAsMarkdown(cmp.Or(cmd.Long, cmd.Short)) + optionsSection(cmd)
	if !cmd.HasParent() {
		page.Long += commandsSection(cmd) + exitStatusSection()
	}
	page.DisableAutoGenTag, page.DisableFlagsInUseLine = true, true

	// The date is that of the commit, so that equal sources give equal pages.
	build := invocation.ThisBuild()
	date := build.Time.UTC()
	var roff strings.Builder
	err := doc.GenMan(&page, &doc.GenManHeader{Date: &date, Source: "lastwrite " + build.Version, Manual: "lastwrite"}, &roff)
	return []byte(unhyphenated + roffCorrections.Replace(roff.String()) + manualReference), err
}

func manName(cmd *cobra.Command) string { return strings.ReplaceAll(cmd.CommandPath(), " ", "-") }

// manUse returns the forms of a command line as Markdown, without the parent's path, which cobra adds.
func manUse(cmd *cobra.Command) string {
	forms := strings.TrimPrefix(strings.TrimSpace(invocation.Synopsis(cmd)), strings.TrimSuffix(cmd.CommandPath(), cmd.Name()))
	return strings.ReplaceAll(escapeMarkdown(forms), "\n  ", "**\n\n**")
}

const (
	// unhyphenated keeps flags and file names in one piece. At each paragraph, groff resets hyphenation to HY, and the alignment to AD.
	unhyphenated    = ".nr HY 0\n.ds AD l\n"
	manualReference = ".PP\nFor the guides and the reference, run \\fBlastwrite help manual\\fP.\n"
)

var roffCorrections = strings.NewReplacer(
	// Commands can only be pasted if roff does not replace these characters with typographic ones.
	`\\`, `\e`, `\-`, `\-`, "-", `\-`, "'", `\(aq`, "`", `\(ga`, "~", `\(ti`, "^", `\(ha`,
	// Examples start at the left edge, because they have up to 80 columns.
	".EX\n", ".in 0\n.EX\n", ".EE\n", ".EE\n.in\n",
	".SH NAME\n", ".nh\n.ad l\n.SH NAME\n", // older versions of groff know neither HY nor AD
	`"Jan 0001"`, `""`, // a build without a commit has no date
)

var markup = regexp.MustCompile("[\\\\`*_<\\[]")

func escapeMarkdown(text string) string { return markup.ReplaceAllString(text, `\$0`) }

// helpAsMarkdown converts help text. An indented paragraph is a table or a command, and keeps its layout.
func helpAsMarkdown(text string) (markdown string) {
	for paragraph := range strings.SplitSeq(strings.TrimSpace(text), "\n\n") {
		if strings.HasPrefix(paragraph, " ") || strings.HasPrefix(paragraph, "\t") {
			markdown += "```\n" + paragraph + "\n```\n\n"
		} else {
			markdown += escapeMarkdown(strings.ReplaceAll(paragraph, "\n", " ")) + "\n\n"
		}
	}
	return markdown
}

func optionsSection(cmd *cobra.Command) string {
	section := "# OPTIONS\n\n"
	common, others := invocation.VisibleFlags(cmd)
	for _, f := range slices.Concat(common, others) {
		section += manOption(f)
	}
	return section
}

func manOption(f *pflag.Flag) string {
	tag, text := invocation.FlagTag(f), invocation.FlagUsage(f)
	return manItem(tag, text)
}

func commandsSection(root *cobra.Command) string {
	section := "# COMMANDS\n\n"
	for _, c := range root.Commands() {
		if c.IsAvailableCommand() || c.Name() == "help" {
			section += manItem(c.Use, c.Short)
		}
	}
	return section
}

func exitStatusSection() string {
	return "# EXIT STATUS\n\n" +
		manItem(strconv.Itoa(invocation.ExitOK), "The command completed. For analyze and collect: no finding reaches --fail-on. The cluster may still be down.") +
		manItem(strconv.Itoa(invocation.ExitFindings), "There are findings at or above --fail-on, a backup cannot be restored (verify), or the nodes differ (diff).") +
		manItem(strconv.Itoa(crash.Status), "An internal error. Do not use the output.") +
		manItem(strconv.Itoa(invocation.ExitUsage), "The command line is wrong, or an input is missing or cannot be opened.") +
		manItem(strconv.Itoa(invocation.ExitIncomplete), "Incomplete: a file could not be read, or there is no copy of a member that may be ahead.") +
		manItem(strconv.Itoa(invocation.ExitInterrupted), "Interrupted. Nothing is left behind.")
}

// manItem returns an item of a definition list.
func manItem(tag, text string) string {
	return "**" + escapeMarkdown(tag) + "**\n: " + escapeMarkdown(strings.ReplaceAll(text, "\n", " ")) + "\n\n"
}
