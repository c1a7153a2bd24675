package command

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/agnivade/levenshtein"
	"github.com/spf13/cobra"

	"github.com/lastwrite/lastwrite/analyze/catalog"
	"github.com/lastwrite/lastwrite/analyze/findings"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/kit/lists"
)

type explainOptions struct{ Color string }

func newExplain(env invocation.Env) *cobra.Command {
	o := &explainOptions{}
	cmd := &cobra.Command{
		Use:   "explain [ID...|MESSAGE|LOGFILE]",
		Short: "Explain a finding, a server message or an error log",
		Long: `explain takes a line of a server's log, pasted unchanged, and reports its
meaning, whether data is at risk, and the next step. For an entire log (a file,
or - for standard input) it prints the same answer as analyze. With an ID it
prints the page of that finding. Without arguments it lists all findings.

Pages are formatted on a terminal, and printed as Markdown otherwise.`,
		Example: `  lastwrite explain
  lastwrite explain LWC013
  lastwrite explain "WSREP: It may not be safe to bootstrap the cluster"
  journalctl -u mariadb -b | lastwrite explain -`,
		ValidArgsFunction: func(_ *cobra.Command, given []string, _ string) ([]string, cobra.ShellCompDirective) {
			return completeIDs(given), cobra.ShellCompDirectiveNoFileComp
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := invocation.CheckColor(o.Color); err != nil {
				return err
			}
			if len(args) == 1 && isLog(env, args[0]) {
				return explainLog(cmd.Context(), env, args[0], o.Color)
			}
			text, err := explain(env, args, o.page(env))
			return cmp.Or(err, invocation.PagedText(env, text))
		},
	}
	cmd.Flags().StringVar(&o.Color, "color", "auto", invocation.ColorUsage)
	return cmd
}

// page returns how a page is shown.
func (o *explainOptions) page(env invocation.Env) func(markdown string) string {
	width, terminal := env.Terminal(env.Stdout)
	color := invocation.Colored(env, env.Stdout, o.Color)
	if !terminal && !color {
		return func(markdown string) string { return markdown }
	}
	return func(markdown string) string {
		return renderPage(markdown, min(cmp.Or(width, invocation.PageWidth), 100), color)
	}
}

// explain returns what is printed for the arguments.
func explain(env invocation.Env, args []string, page func(string) string) (string, error) {
	if len(args) == 0 {
		return catalogTable(env, findings.IDs()), nil
	}
	if !slices.ContainsFunc(args, anID.MatchString) {
		message := strings.Join(args, " ")
		markdown, ok := explainMessage(message)
		if !ok {
			return "", invocation.Usage("no page explains %q; pass the complete line, or the entire log: lastwrite explain FILE\nto list all findings: "+
				"lastwrite explain", message)
		}
		return page(markdown), nil
	}
	var pages []string
	for _, arg := range args {
		id := strings.ToUpper(arg)
		markdown, ok := findings.Page(id)
		if !ok {
			return "", invocation.Usage("unknown finding %s; the closest are %s\nto list all findings: lastwrite explain", arg, strings.Join(nearestIDs(id), ", "))
		}
		pages = append(pages, page(linksAsCommands(findings.ForOperators(markdown), "findings")))
	}
	return strings.Join(pages, "\n"), nil
}

// anID tells an ID, right or wrong, from the words of a message.
var anID = regexp.MustCompile(`(?i)^LW[A-Z]?-?[0-9]+$`)

// catalogTable lists findings with severity and title.
func catalogTable(env invocation.Env, ids []string) string {
	var b strings.Builder
	fmt.Fprintf(&b, "%-6s  %-8s  %s\n", "ID", "SEVERITY", "TITLE")
	for _, id := range ids {
		e, _ := catalog.Get(id) // every page has an entry
		b.WriteString(invocation.FoldedFor(env, fmt.Sprintf("%-6s  %-8s  ", id, e.Severity), e.Title))
	}
	return b.String()
}

// completeIDs returns the IDs that are not given yet, with their titles.
func completeIDs(given []string) []string {
	rest := slices.DeleteFunc(findings.IDs(), func(id string) bool {
		return slices.ContainsFunc(given, func(g string) bool { return strings.EqualFold(g, id) })
	})
	return lists.Map(rest, func(id string) string { e, _ := catalog.Get(id); return id + "\t" + e.Title })
}

// nearestIDs returns the three IDs that are least different.
func nearestIDs(id string) []string {
	ids := findings.IDs()
	slices.SortStableFunc(ids, func(a, b string) int {
		return cmp.Compare(levenshtein.ComputeDistance(a, id), levenshtein.ComputeDistance(b, id))
	})
	return ids[:min(3, len(ids))]
}
