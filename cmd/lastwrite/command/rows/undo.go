package rows

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/internal/rows/shapes"
	"github.com/lastwrite/lastwrite/kit/prose"
)

func NewUndo(env invocation.Env) *cobra.Command {
	o := &invocation.ExtractOptions{}
	var at string
	cmd := &cobra.Command{
		Use:   "undo [NAME=]PATH... [--at POINT --out DIR]",
		Short: "Reverse a wrong UPDATE, DELETE or TRUNCATE; keep later writes",
		Long: `Without a point, undo shows the likeliest mistakes, each with its command.
lastwrite transactions lists all.

With --at, or with --from and --to, it writes DIR/undo.sql, which reverses these
transactions. You review and run it. Rows that show a conflict with a later
write are withheld (exit status 1).

PATH is a data directory, whose server may be running, or has binary logs. Row
events are reversed directly. With a backup among the paths, statements,
TRUNCATE and cascades are too: the SQL then builds the tables as of just before
and after. Rows are written to DIR only, never to the terminal.`,
		Example: `  lastwrite undo /var/lib/mysql
  lastwrite undo /var/lib/mysql --at 443 --out undo
  lastwrite undo /backup --from bin.000002:373 --to 13:06Z --out undo`,
		Args: invocation.AtLeast(1, "a path"),
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := selectForUndo(o, at); err != nil {
				return err
			}
			return searchTransactions(cmd.Context(), env, args, o)
		},
	}
	addSearchFlags(o, cmd, "undo")
	cmd.Flags().StringVar(&at, "at", "", "undo the transaction at this `POINT`: the same as --from POINT --to POINT")
	cmd.Flags().StringVar(&o.Out, "out", "", "write the files into this new `DIR`")
	return cmd
}

// selectForUndo decides between an undo and the list of suggestions.
func selectForUndo(o *invocation.ExtractOptions, at string) error {
	switch {
	case at != "" && o.From+o.To != "":
		return invocation.Usage("--at cannot be combined with --from or --to")
	case at != "":
		o.From, o.To = at, at
	}

	o.Undo = o.Out != ""
	o.List, o.Suggests = !o.Undo, !o.Undo
	if o.Suggests && (at != "" || o.Shapes != nil) {
		return invocation.Usage("--out DIR is missing")
	}
	return nil
}

// undoBounds returns the flags of undo for a range of transactions, each after a space.
func undoBounds(first, last string) string {
	if first == last {
		return recovery.Line(" --at %s", first)
	}
	return recovery.Line(" --from %s --to %s", first, last)
}

// mistakeInputs are the beginnings of the command lines that take a mistake back, after the command's name.
type mistakeInputs struct {
	direct     string // for row events
	withBackup string // for statements; "" for the cache of a Galera node, whose positions no restore takes
}

// printMistakes prints the likeliest mistakes of a list, each with the command that takes it back.
func printMistakes(p invocation.Printer, list *shapes.List, in mistakeInputs, o *invocation.ExtractOptions) {
	const shown = 5
	for _, remark := range list.Gaps() {
		p.Line("%s", remark)
	}

	mistakes := list.Mistakes()
	if len(mistakes) == 0 {
		p.Line("None of %s looks like a mistake.", prose.Count(list.Matches, "transaction"))
	} else {
		p.Line("The likeliest mistakes among %s:", prose.Count(list.Matches, "transaction"))
	}
	for _, m := range shapes.Likeliest(mistakes, shown) {
		p.Line("")
		p.Line("%s", m.Text)
		p.Line("  %s", remedy(o, m, in))
	}

	p.Line("")
	if list.Reversed > 0 {
		p.Line("Not shown: %s that an undo has reversed.", prose.Count(list.Reversed, "statement"))
	}
	p.Line("To list all transactions%s:", prose.If(len(mistakes) > shown, ", with %d more of this kind", len(mistakes)-shown))
	p.Line("  lastwrite transactions %s%s", in.direct, invocation.RepeatFlag("--table", o.Tables))
}

// remedy returns the command line that takes a mistake back.
func remedy(o *invocation.ExtractOptions, m shapes.Mistake, in mistakeInputs) string {
	switch {
	case m.IsStatement && in.withBackup == "":
		return "The cache lacks the earlier rows. With a backup and the binary logs, run: lastwrite undo BACKUP LOGS"
	case m.IsDrop:
		tables := prose.Either(len(m.Tables) > 0, invocation.RepeatFlag("--table", m.Tables), " --table DB.TABLE")
		into := prose.If(m.AlteredIn != "", "%s", recovery.Line(" --into %s", m.AlteredIn+"_earlier")) // the load refuses a table that exists
		return "lastwrite dump " + in.withBackup + tables + recovery.Line(" --until %s", m.First) + into + " --out " + unusedName("dropped")
	}

	line := "lastwrite undo " + prose.Either(m.IsStatement, in.withBackup, in.direct) + invocation.RepeatFlag("--table", o.Tables)
	return line + prose.If(m.Selection != "", " %s", m.Selection) + undoBounds(m.First, m.Last) + " --out " + unusedName("undo")
}

// unusedName returns a value for --out that does not exist, and is not among those that are about to.
func unusedName(name string, taken ...string) string {
	stem := strings.TrimRight(name, "0123456789")
	for n := 2; ; n++ {
		if _, err := os.Lstat(name); err != nil && !slices.ContainsFunc(taken, func(t string) bool { return filepath.Clean(t) == name }) {
			return name
		}
		name = fmt.Sprint(stem, n)
	}
}
