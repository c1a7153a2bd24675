package rows

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/internal/rows/dump"
	"github.com/lastwrite/lastwrite/internal/rows/handback"
	"github.com/lastwrite/lastwrite/internal/rows/pointintime"
	"github.com/lastwrite/lastwrite/internal/rows/tables"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// shownLosses is how many lost key ranges of a table the terminal shows.
const shownLosses = 20

type dumpOptions struct {
	invocation.InputOptions
	Node        string
	Tables      []string
	Format      string
	Out         string
	Into        string
	PutBack     string
	Where       string
	Definition  string
	KeyFile     string
	List        bool
	Replace     bool
	OrEarlier   bool
	Accounts    bool
	Unrecovered bool

	mayBeEmpty    bool            // Tables is one of all databases, which exists at the point
	otherPatterns func() []string // select the other databases of such a run

	mistake    *handback.LogSelection // what undo stages; Tables then has the tables that its events name
	undone     []string               // the patterns of that command
	needsWhole bool                   // it takes only a backup of the whole server
}

func NewDump(env invocation.Env) *cobra.Command {
	o := &dumpOptions{InputOptions: invocation.InputOptions{StopsAtBackup: true}}
	cmd := &cobra.Command{
		Use:   "dump [NAME=]PATH [OTHER_NODE...]",
		Short: "Write tables as SQL, from a backup or a node that does not start",
		Long: `dump writes tables as SQL, without a server. PATH is a data directory, a backup,
an SQL dump or an .ibd file of MariaDB or MySQL, or a cowsql or dqlite node.
With --until, it adds the changes from the binary logs, up to that point.
With --put-back, the SQL gives live tables the rows that they lack.

A damaged page does not end the dump. The summary on standard error lists the
lost rows, and how many of them each OTHER_NODE has. The exit status is then 1,
and the SQL ends with an error. mysql and sys are dumped only with --table.`,
		Example: `  lastwrite dump db1 --list
  lastwrite dump backup.tar.zst --table shop.orders | mariadb
  lastwrite dump /backup --table shop.orders --until binlog.000002:536 | mariadb
  lastwrite dump all.sql.gz --table 'shop.*' --into shop_copy | mariadb
  lastwrite dump db1 db2 --table 'shop.*' --out tables
  lastwrite dump shop/orders.ibd --format jsonl`,
		Args: func(cmd *cobra.Command, args []string) error {
			o.guardOutput(env.Stdout)
			return invocation.AtLeast(1, "a path")(cmd, args)
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := cmp.Or(tableMistake(args), o.check(args), o.checkStaged()); err != nil {
				return err
			}
			return dumpTables(cmd.Context(), env, args, o)
		},
	}
	cmd.SetFlagErrorFunc(func(cmd *cobra.Command, err error) error {
		o.guardOutput(env.Stdout)
		return cmd.Parent().FlagErrorFunc()(cmd, err)
	})
	o.AddFlags(cmd.Flags())
	invocation.Unlisted(cmd, "lost", "server", "host", "running")
	cmd.Flags().StringVar(&o.Node, "node", "", "dump the node with this `NAME`, if PATH contains several")
	cmd.Flags().StringVar(&o.Node, "choose", "", "dump the backup with this `NAME` (default: the newest good one)")
	cmd.Flags().StringArrayVar(&o.Tables, "table", nil, "dump only this `DB.TABLE`; * and ? are wildcards (repeatable)")
	o.AddUntilFlag(cmd.Flags())
	cmd.Flags().BoolVar(&o.OrEarlier, "or-earlier", false, "stop each dumped database where its replay has to end")
	cmd.Flags().StringVar(&o.Into, "into", "", "put the tables into this `DATABASE`, without triggers, beside the live ones")
	cmd.Flags().BoolVar(&o.Replace, "replace", false, "give the live tables these rows, and save theirs beside them")
	cmd.Flags().StringVar(&o.PutBack, "put-back", "", "`ROWS` for the live tables: count, missing, linked or all")
	cmd.Flags().StringVar(&o.Where, "where", "", "put back only the rows that meet this SQL `CONDITION`")
	cmd.Flags().StringVar(&o.Format, "format", string(dump.SQL), "write the rows as `KIND`: sql or jsonl")
	cmd.Flags().StringVar(&o.Out, "out", "", "write one file for each table into this new `DIR` (default: standard output)")
	cmd.Flags().StringVar(&o.Definition, "definition", "", "take missing definitions from this schema or .frm `FILE`")
	addKeyFileFlag(cmd.Flags(), &o.KeyFile)
	cmd.Flags().BoolVar(&o.Accounts, "accounts", false, "also write MariaDB's accounts, with their password hashes")
	cmd.Flags().BoolVar(&o.List, "list", false, "print the tables and their sizes, and no rows")
	cmd.Flags().BoolVar(&o.Unrecovered, "unrecovered", false, "read the pages as they are if the log cannot be applied")
	invocation.ListFirst(cmd, "table", "list", "until", "into", "replace", "put-back", "where", "out")
	return cmd
}

func (o *dumpOptions) check(args []string) error {
	switch {
	case o.Format != string(dump.SQL) && o.Format != string(dump.JSONL):
		return invocation.Usage("--format %s: must be sql or jsonl", o.Format)
	case o.List && o.Out != "":
		return invocation.Usage("--list writes no files and cannot be combined with --out")
	case o.Out != "":
		return invocation.CheckOutputDirectory(o.Out, args)
	}
	return nil
}

func dumpTables(ctx context.Context, env invocation.Env, args []string, o *dumpOptions) error {
	keys, err := readKeyFile(o.KeyFile)
	if err != nil {
		return err
	}
	if o.OrEarlier {
		return dumpEachDatabase(ctx, env, args, o, invocation.Usage("--or-earlier is for the SQL dumps of single databases; select them with --table 'NAME.*'"))
	}

	in := &dumpInput{env: env, options: o, keys: keys}
	defer func() {
		if in.analysis != nil {
			in.analysis.LogProblems(env)
		}
		in.close()
	}()

	source, plan, err := in.prepareWithPages(ctx, args)
	if _, isUndecided := errors.AsType[*invocation.UndecidedError](err); isUndecided {
		return dumpEachDatabase(ctx, env, args, o, err)
	}

	if in.mayNeedOtherDumps(plan, err) {
		if result := dumpEachDatabase(ctx, env, args, o, errNoJob); !errors.Is(result, errNoJob) {
			in.analysis = nil // that run has logged the same problems
			return result
		}
	}
	if err != nil {
		return err
	}

	// Without a selection, the output would pass for all databases.
	if failed := in.choice.Failed; len(failed) > 0 && len(o.Tables) == 0 && !o.List {
		text := "no dump of " + invocation.ShortList(failed) + " can be used; lastwrite verify says why\nto go on, select databases with --table 'NAME.*'"
		return &invocation.Exit{Status: invocation.ExitIncomplete, Err: errors.New(text)}
	}

	isComplete, err := in.writeOrList(ctx, source, plan)
	switch {
	case err != nil:
		return err
	case in.isIncomplete():
		return &invocation.Exit{Status: invocation.ExitIncomplete, Err: nil}
	case !isComplete:
		return &invocation.Exit{Status: invocation.ExitFindings, Err: nil}
	}
	return nil
}

func (in *dumpInput) writeOrList(ctx context.Context, source *dump.Source, plan *pointintime.Plan) (isComplete bool, err error) {
	if in.options.List {
		return true, listTables(ctx, invocation.Printer{Writer: in.env.Stdout}, source)
	}
	return in.write(ctx, source, plan)
}

// openChosen opens the source, which it chooses unless the caller has.
func (in *dumpInput) openChosen(ctx context.Context, args []string) (*dump.Source, error) {
	if in.choice.Dump != nil {
		return in.openSQLDump(ctx)
	}
	return in.open(ctx, invocation.Arguments(args))
}

// prepareWithPages opens the source a second time if the plan needs other tables than the selected ones: an archive was unpacked without their pages.
func (in *dumpInput) prepareWithPages(ctx context.Context, args []string) (*dump.Source, *pointintime.Plan, error) {
	source, plan, err := in.prepare(ctx, args, nil)
	if plan == nil || in.choice.Dump != nil || len(in.options.formerNames(plan)) == 0 {
		return source, plan, err
	}

	in.close()
	*in = dumpInput{env: in.env, options: in.options, keys: in.keys}
	return in.prepare(ctx, args, in.options.formerNames(plan))
}

// prepare opens the source, with the pages of the selected tables and of others. The plan is nil unless the tables are staged.
func (in *dumpInput) prepare(ctx context.Context, args, others []string) (*dump.Source, *pointintime.Plan, error) {
	o := in.options
	selected := tables.NewSelection(o.Tables) // in.selection records what its patterns have matched
	if len(o.Tables) > 0 {
		selected = tables.NewSelection(slices.Concat(o.Tables, others))
		o.SkipsTable = func(file string) bool { return !selected.HasFile(file) }
	}
	o.RowUse = invocation.NoRows
	o.SkipsWriteSets = !o.isStaged() && o.mistake == nil
	o.SkipsPages = func(tablespace string) bool { return o.List || !selected.HasFile(tablespace) }
	in.choice.Matches = tables.NewSelection(o.Tables).Has
	if o.mistake != nil {
		in.choice.Through, in.choice.NeedsWhole = o.mistake.End, o.needsWhole
	}
	if in.selection = tables.NewSelection(o.Tables); o.isStaged() { // any table may get a selected name, or cascade into one
		in.selection = tables.NewSelection(nil)
	}
	source, err := in.openChosen(ctx, args)
	if err != nil {
		return nil, nil, err
	}
	if in.analysis != nil {
		in.analysis.AcceptPartialInput()
	}
	if err := in.selection.Unmatched(); err != nil {
		for _, warning := range source.Header.Warnings {
			err = fmt.Errorf("%w\n%s", err, warning)
		}
		return nil, nil, unmatchedTable(err)
	}
	var defects []string
	if in.node != nil {
		defects = in.analysis.Inputs[in.node.Input].Defects
	} else if in.analysis != nil && len(in.analysis.Inputs) > 0 {
		defects = in.analysis.Inputs[0].Defects
	}
	for _, defect := range defects {
		if !slices.Contains(source.Header.Warnings, defect) { // the analysis knows those of the backup's own record
			source.Header.Warnings = append(source.Header.Warnings, defect)
		}
	}
	if p := in.choice.Source; p != nil {
		source.Header.Source, _ = p.Provenance(ctx)
	}
	if !o.isStaged() {
		names := lists.Map(source.Tables, func(e dump.Entry) pointintime.Name { return pointintime.Name{Database: e.Database, Object: e.Table} })
		return source, nil, in.checkOmissions(source, names)
	}
	plan, err := in.trace(ctx, source, args)
	return source, plan, err
}

func printLines(p invocation.Printer, lines []string) {
	for _, line := range lines {
		p.Line("%s", line)
	}
}

func listTables(ctx context.Context, p invocation.Printer, source *dump.Source) error {
	shown := func(bytes int64) string { return prose.Either(bytes > 0, prose.Size(bytes), "-") }
	p.Line("%s of %s", prose.Count(len(source.Tables), "table"), source.Header.Title)
	p.Line("%9s %9s  %s", "row data", "files", "table")
	for _, e := range source.Tables {
		size, err := e.Size(ctx)
		if ctx.Err() != nil {
			return ctx.Err()
		}
		p.Line("%9s %9s  %s%s", shown(size.Rows), shown(size.Files), e.Name(), prose.If(err != nil, "  (cannot be dumped: %v)", err))
	}
	for _, warning := range source.Header.Warnings {
		para(p, 0, "WARNING: %s", warning)
	}
	return nil
}
