package command

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/lastwrite/lastwrite/internal/kit/crash"
)

// manPage returns the help of one command in man(7) format. It does not use cobra/doc, which
// reads the plain help text as Markdown, and omits the arguments of flags.
func manPage(cmd *cobra.Command) []byte {
	cmd.InitDefaultHelpFlag()

	page := manHeader(cmd)
	page += ".SH NAME\n" + roffLine(manName(cmd)+" - "+cmd.Short)
	page += ".SH SYNOPSIS\n" + manVerbatim(synopsis(cmd))
	page += ".SH DESCRIPTION\n" + manParagraphs(cmp.Or(cmd.Long, cmd.Short))
	page += optionsSection(cmd)
	if cmd.HasExample() {
		page += ".SH EXAMPLES\n" + manVerbatim(cmd.Example)
	}
	if !cmd.HasParent() {
		page += commandsSection(cmd) + exitStatusSection()
	}
	return []byte(page + seeAlsoSection(cmd))
}

func manName(cmd *cobra.Command) string { return strings.ReplaceAll(cmd.CommandPath(), " ", "-") }

// manHeader dates a page by the commit, so that equal sources give equal pages.
func manHeader(cmd *cobra.Command) string {
	b, date := thisBuild(), ""
	if !b.time.IsZero() {
		date = b.time.UTC().Format("Jan 2006")
	}
	title := fmt.Sprintf(".TH %q \"1\" %q %q \"lastwrite\"\n", strings.ToUpper(manName(cmd)), date, "lastwrite "+b.version)

	// Hyphenation would split flags and file names. At each paragraph, groff resets it to HY, and the alignment to AD.
	return ".nr HY 0\n.ds AD l\n" + title + ".nh\n.ad l\n"
}

// manParagraphs converts help text. An indented paragraph is a table or a command, and keeps its layout.
func manParagraphs(text string) (roff string) {
	for paragraph := range strings.SplitSeq(strings.TrimSpace(text), "\n\n") {
		heading, isHeading := strings.CutPrefix(paragraph, "#### ") // in cobra's help for completion
		switch {
		case isHeading:
			roff += ".SS " + roffLine(heading)
		case strings.HasPrefix(paragraph, " "), strings.HasPrefix(paragraph, "\t"):
			roff += ".PP\n" + manVerbatim(paragraph)
		default:
			roff += ".PP\n" + roffLine(paragraph)
		}
	}
	return roff
}

// manVerbatim keeps lines as they are. They start at the left edge of the page, because they have their own indentation, and up to 80 columns.
func manVerbatim(text string) string {
	roff := ".in 0\n.nf\n"
	for line := range strings.Lines(text) {
		roff += roffLine(strings.TrimSuffix(line, "\n"))
	}
	return roff + ".fi\n.in\n"
}

func optionsSection(cmd *cobra.Command) string {
	section := ".SH OPTIONS\n"
	for group, flags := range flagsByGroup(cmd) {
		if group != ownGroup {
			section += ".SS " + roffLine(string(group))
		}
		flags.VisitAll(func(f *pflag.Flag) { section += manOption(f) })
	}
	return section
}

func manOption(f *pflag.Flag) string {
	argument, text := pflag.UnquoteUsage(f)
	tag := strings.TrimSpace("--" + f.Name + " " + argument)
	if f.Shorthand != "" {
		tag = "-" + f.Shorthand + ", " + tag
	}
	if !slices.Contains([]string{"", "false", "0", "0s", "[]"}, f.DefValue) {
		text += " (default " + f.DefValue + ")"
	}
	return manItem(tag, text)
}

func commandsSection(root *cobra.Command) string {
	section := ".SH COMMANDS\n"
	for _, c := range root.Commands() {
		if c.IsAvailableCommand() || c.Name() == "help" {
			section += manItem(c.Use, c.Short)
		}
	}
	return section
}

func exitStatusSection() string {
	return ".SH EXIT STATUS\n" +
		manItem(strconv.Itoa(ExitOK), "The command completed. For analyze and collect: no finding reaches --fail-on. The cluster may still be down.") +
		manItem(strconv.Itoa(ExitFindings), "There are findings at or above --fail-on, a backup cannot be restored (verify), or the nodes differ (diff).") +
		manItem(strconv.Itoa(crash.Status), "An internal error. Do not use the output.") +
		manItem(strconv.Itoa(ExitUsage), "The command line is wrong, or an input is missing or cannot be opened.") +
		manItem(strconv.Itoa(ExitIncomplete), "Incomplete: a file could not be read, or there is no copy of a member that may be ahead.") +
		manItem(strconv.Itoa(ExitInterrupted), "Interrupted. Nothing is left behind.")
}

func seeAlsoSection(cmd *cobra.Command) string {
	var pages []string
	if cmd.HasParent() {
		pages = append(pages, manName(cmd.Parent())+"(1)")
	}
	for _, c := range cmd.Commands() {
		if c.IsAvailableCommand() {
			pages = append(pages, manName(c)+"(1)")
		}
	}
	return ".SH SEE ALSO\n" + roffLine(strings.Join(pages, ", ")) + ".PP\nFor the guides and the reference, run \\fBlastwrite help manual\\fP.\n"
}

// manItem returns a tagged paragraph.
func manItem(tag, text string) string {
	return ".TP\n\\fB" + roffEscapes.Replace(tag) + "\\fP\n" + roffLine(text)
}

// roffEscapes keeps the characters that roff would replace with typographic ones, so that commands can be pasted.
var roffEscapes = strings.NewReplacer(`\`, `\e`, "-", `\-`, "'", `\(aq`, "`", `\(ga`, "~", `\(ti`, "^", `\(ha`, "\n", " ")

// roffLine returns text as one input line that roff does not take for a request.
func roffLine(text string) string {
	if strings.HasPrefix(text, ".") {
		return `\&` + roffEscapes.Replace(text) + "\n"
	}
	return roffEscapes.Replace(text) + "\n"
}
