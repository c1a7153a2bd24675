package rows

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/dustin/go-humanize"
	"github.com/spf13/cobra"

	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/internal/repair"
	"github.com/lastwrite/lastwrite/internal/rows/handback"
	"github.com/lastwrite/lastwrite/internal/rows/rebuild"
	"github.com/lastwrite/lastwrite/kit/escape"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/report/json"
)

func NewExtract(env invocation.Env) *cobra.Command {
	o := &invocation.ExtractOptions{}
	cmd := &cobra.Command{
		Use:   "extract [NAME=]PATH... --out DIR",
		Short: "Save the transactions that a recovery would lose",
		Long: `With --node A --not-in B, extract writes SQL for what A has committed and B
lacks. Writes that may conflict with B's are withheld, and the exit status is
then 1. DIR/summary.txt says what to do with the files.

Without these flags, it writes the SQLite databases of a cowsql or dqlite node,
as of its last log entry, committed or not.

For a table use dump, and to reverse a wrong statement, undo.`,
		Example: `  lastwrite extract db1 db2 db3 --node db3 --not-in db1 --out lost
  lastwrite extract db3 --from '2026-03-01 21:14:00Z' --to 700 --out since
  lastwrite extract n1 --out n1.databases
  lastwrite extract n1 --at 60 --out before-the-accident`,
		Args: invocation.AtLeast(1, "a path"),
		RunE: func(cmd *cobra.Command, args []string) error {
			if o.Out == "" {
				return invocation.Usage("--out is missing\nusage: %s", cmd.UseLine())
			}
			if cmd.Flags().Changed("at") && o.At == 0 {
				return invocation.Usage("--at 0: a log starts at index 1")
			}
			if selectsTransactions(o) && (o.At > 0 || o.Salvage) {
				return invocation.Usage("--at and --salvage rebuild databases and cannot be combined with --not-in, --from or --to")
			}
			return extract(cmd.Context(), env, args, o)
		},
	}
	o.InputOptions.AddFlags(cmd.Flags())
	invocation.Unlisted(cmd, "lost", "server", "host")
	cmd.Flags().StringVar(&o.Out, "out", "", "write the files into this new `DIR`")
	cmd.Flags().StringVar(&o.Node, "node", "", "use the node with this `NAME`, if the paths contain several")
	cmd.Flags().StringVar(&o.Node, "choose", "", "use the backup with this `NAME`")
	cmd.Flags().StringVar(&o.NotIn, "not-in", "", "extract only the writes that the node with this `NAME` does not have")
	cmd.Flags().StringVar(&o.From, "from", "", "Galera: start at this `SEQNO` or time")
	cmd.Flags().StringVar(&o.To, "to", "", "Galera: end with this `SEQNO` or time")
	cmd.Flags().Int64SliceVar(&o.Skip, "skip", nil, "Galera: continue a replay that has stopped at this `SEQNO`, without that transaction (repeatable)")
	cmd.Flags().StringVar(&o.Format, "format", "", "Galera: write the replay as `KIND`: sql (the default), a resumable script, or a binlog, which checks no row")
	cmd.Flags().Uint64Var(&o.At, "at", 0, "as of this log `INDEX` (default: the last one)")
	cmd.Flags().BoolVar(&o.Salvage, "salvage", false, "continue despite missing entries, and mark the result unsafe")
	invocation.ListFirst(cmd, "out", "node", "not-in", "from", "to", "skip", "format", "at", "salvage")
	return cmd
}

func extract(ctx context.Context, env invocation.Env, args []string, o *invocation.ExtractOptions) error {
	if err := cmp.Or(checkFormat(o), invocation.CheckOutputDirectory(o.Out, args)); err != nil {
		return err
	}
	o.Names = []string{o.Node, o.NotIn}
	a, err := invocation.Analyse(ctx, env, invocation.Arguments(args), &o.InputOptions)
	if err != nil {
		return err
	}
	defer a.Close()
	defer a.LogProblems(env)
	if err := a.OpenFiles(ctx, env, "extract", nil); err != nil {
		return err
	}
	for _, n := range a.Nodes() {
		if handback.ChecksLaterCopies(n) {
			a.Inputs[n.Input].AllowLaterCopies()
		}
	}

	if selectsTransactions(o) {
		return extractTransactions(a, ctx, env, o)
	}
	if n, _, err := extractSides(a, o); err == nil && o.Salvage && o.At == 0 && n.System == "manticore" {
		return extractListing(a, ctx, env, o, n, nil)
	}
	if nodes := a.Nodes(); len(nodes) > 0 && !slices.ContainsFunc(nodes, isRaftNode) {
		return &invocation.Exit{Status: invocation.ExitIncomplete, Err: errors.New("no cowsql or dqlite node was recognized\nto extract transactions, select them: --node A --not-in B")}
	}
	n, err := findRaftNode(a, o.Node)
	if err != nil {
		return err
	}
	var m *extractManifest
	err = repair.NewDir(o.Out, func(dir string) (err error) {
		m, err = n.extract(ctx, env, dir, o)
		return err
	})
	var known *invocation.Exit
	switch {
	case errors.As(err, &known):
		return err
	case err != nil:
		return fmt.Errorf("%s was not written: %w", o.Out, err)
	}
	m.print(invocation.Printer{Writer: env.Stdout}, filepath.Clean(o.Out))
	for _, f := range wrongWith(a, n.Node) {
		fmt.Fprintf(env.Stdout, "The directory of %s has an error, which may affect the extracted data: %s (%s)\n", escape.Text(n.Name), f.Title, f.ID)
	}
	switch {
	case a.Incomplete:
		return &invocation.Exit{Status: invocation.ExitIncomplete, Err: nil}
	case !m.sound():
		return &invocation.Exit{Status: invocation.ExitFindings, Err: nil}
	}
	return nil
}

// extract writes the databases and their manifest into dir.
func (n *raftNode) extract(ctx context.Context, env invocation.Env, dir string, o *invocation.ExtractOptions) (*extractManifest, error) {
	index := o.At
	if index == 0 {
		if index = rebuild.End(n.view); index == 0 {
			return nil, &invocation.Exit{Status: invocation.ExitIncomplete, Err: fmt.Errorf("%s has neither a log entry nor a snapshot, so there is no database to extract", n.Name)}
		}
	}
	progress := env.Meter.Phase("rebuilding")
	progress.Start(0)
	defer progress.Done()
	state, err := rebuild.At(ctx, n.view, index, dir, rebuild.Options{Salvage: o.Salvage, Read: progress.Add})
	if err != nil {
		return nil, rebuildError(n.Name, o.Out, err)
	}
	m, err := newExtractManifest(ctx, n, state, dir)
	if err != nil {
		return nil, err
	}
	if err := invocation.RequireUnchanged(ctx, n.input); err != nil {
		return nil, err
	}
	var text bytes.Buffer
	_ = json.Render(&text, m) // strings and numbers always encode
	if err := invocation.WriteNew(filepath.Join(dir, rebuild.ManifestFile), text.Bytes()); err != nil {
		return nil, err
	}
	if state.Unsafe != nil {
		if err := invocation.WriteNew(filepath.Join(dir, rebuild.ReadmeFile), m.readme()); err != nil {
			return nil, err
		}
	}
	return m, nil
}

// rebuildError says what to do about databases that cannot be rebuilt.
func rebuildError(node, out string, err error) error {
	var output *rebuild.OutputError
	if errors.As(err, &output) {
		return &invocation.Exit{Status: invocation.ExitUsage, Err: fmt.Errorf("%s was not written: %w", out, err)}
	}
	var missing *rebuild.MissingError
	if !errors.As(err, &missing) {
		return &invocation.Exit{Status: invocation.ExitIncomplete, Err: fmt.Errorf("%s: %w", node, err)}
	}
	text := fmt.Sprintf("%s: %s", node, missing)
	text += prose.If(len(missing.Ranges) > 0, "\nindexes available with --at: %s", strings.Join(lists.Map(missing.Ranges, rebuild.Range.String), ", "))
	return &invocation.Exit{Status: invocation.ExitIncomplete, Err: errors.New(text + "\n--salvage writes the remaining data, marked as unsafe")}
}

// print says what was written. Names come from the evidence.
func (m *extractManifest) print(p invocation.Printer, dir string) {
	p.Line("%s as of index %s, term %d: %s", m.Node, prose.Number(m.Index), m.Term, m.origin())
	for _, d := range m.Databases {
		verdict := prose.Either(d.Integrity.OK, "integrity check ok", "INTEGRITY CHECK FAILED")
		p.Line("  %s: %s pages, %s bytes, %s", d.File, humanize.Comma(d.Pages), humanize.Comma(d.Size), verdict)
		messages(p, d.Integrity.Messages)
		for _, t := range d.Tables {
			if t.Problem != "" {
				p.Line("    %s: %s", t.Name, t.Problem)
				continue
			}
			p.Line("    %s: %s", t.Name, counted(t.Rows, "row"))
		}
	}
	if len(m.Databases) == 0 {
		p.Line("  no database existed at that index")
	}
	for _, why := range m.Unsafe {
		p.Line("  UNSAFE: %s", why)
	}
	p.Line("written to %s", dir)
}

func (m *extractManifest) origin() string {
	if m.Snapshot == nil {
		return counted(int64(m.Entries), "log entry")
	}
	return fmt.Sprintf("%s and %s", m.Snapshot.File, counted(int64(m.Entries), "later log entry"))
}

// shownMessages is how many lines of SQLite's complaints are printed.
const shownMessages = 5

// messages prints the first lines of what SQLite says, whose messages may have
// several.
func messages(p invocation.Printer, list []string) {
	lines := strings.Split(strings.Join(list, "\n"), "\n")
	for i, line := range lines {
		if i == shownMessages {
			p.Line("      and %s, see %s", counted(int64(len(lines)-i), "more line"), rebuild.ManifestFile)
			return
		}
		if line != "" {
			p.Line("      %s", line)
		}
	}
}

func counted(n int64, noun string) string {
	return humanize.Comma(n) + " " + prose.Verb(n, noun, prose.Plural(noun))
}
