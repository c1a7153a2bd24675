package command

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"path/filepath"

	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/internal/feature/choice"
	"github.com/lastwrite/lastwrite/internal/feature/handback"
	"github.com/lastwrite/lastwrite/repair"
	"github.com/lastwrite/lastwrite/report"
)

// An undoManifest is the content of MANIFEST.json for an undo.
type undoManifest struct {
	Schema string      `json:"schema"`
	Tool   report.Tool `json:"tool"`
	*handback.UndoSummary
}

// checkSearch checks the flags of --list and --undo.
func (o *extractOptions) checkSearch() error {
	switch {
	case o.List && (o.Undo || o.Out != ""):
		return usage("--list writes no files and cannot be combined with --undo or --out")
	case o.NotIn+o.Format != "" || o.At > 0 || o.Salvage:
		return usage("--list and --undo cannot be combined with --not-in, --format, --at or --salvage")
	case o.Undo && (o.From == "" || o.To == "" || o.Out == ""):
		return usage("--undo needs --from, --to and --out\nto find a transaction, use --list instead of --undo")
	}
	return nil
}

// searchTransactions lists or reverses transactions. Their server may be running, so its files may change.
func searchTransactions(ctx context.Context, env Env, args []string, o *extractOptions) error {
	from, errFrom := parseSearchBound("--from", o.From)
	to, errTo := parseSearchBound("--to", o.To)
	err := cmp.Or(o.checkSearch(), errFrom, errTo)
	if err == nil && o.Undo {
		err = checkOutput(o.Out, args)
	}
	switch {
	case err != nil:
		return err
	case to.Seqno > 0 && from.Seqno > to.Seqno, !to.Time.IsZero() && from.Time.After(to.Time):
		return usage("--from %s is after --to %s", o.From, o.To)
	}
	o.LiveOK, o.noDigests = true, true
	o.rows = noRows
	o.skipsPages = func(string) bool { return o.List }
	logs := choice.Logs{ForUndo: o.Undo, HasSeqnos: from.Seqno+to.Seqno > 0}
	o.choose = logs.Choose
	a, err := analyseForSearch(ctx, env, args, o)
	if err != nil {
		return err
	}
	defer a.close()
	defer a.logProblems(env)
	switch {
	case len(logs.Found) > 0 && o.Undo:
		return a.undoFromLogs(ctx, env, &logs, from, to, o)
	case len(logs.Found) > 0:
		return listLogs(ctx, printer{env.Stdout}, &logs, from, to, args, o)
	case from.Position.Log+to.Position.Log != "":
		return usage("a position needs the binary logs: pass their files too. For the cache of a Galera node, --from and --to take seqnos")
	}

	request, err := a.searchRequest(o)
	isLoneNodeWithoutCache := err == nil && request.Node.Cache == "" && len(a.nodes()) == 1
	isLoneMySQL := len(a.nodes()) == 1 && a.nodes()[0].Product == "mysql"
	hasNoNode := err != nil && len(a.nodes()) == 0
	isStandalone := isLoneMySQL || isLoneNodeWithoutCache && a.nodes()[0].Standalone
	switch {
	case o.Undo && isStandalone && logs.HasSeqnos:
		return errSeqnoInLogs
	case isStandalone, o.List && (isLoneNodeWithoutCache || hasNoNode):
		return &exit{ExitIncomplete, errNoTransactions}
	case err != nil:
		return err
	}
	a.acceptPartialInput()
	if err := o.checkBounds(env, request.Node); err != nil {
		return err
	}
	request.From, request.To = from, to
	open := func(string) (*handback.Search, error) { return handback.OpenSearch(ctx, request, o.Tables) }
	if o.Undo {
		return undoTransactions(ctx, printer{env.Stdout}, o.Out, open)
	}
	s, err := open("")
	if err != nil {
		return &exit{ExitIncomplete, err}
	}
	defer s.Close()
	return listTransactions(ctx, printer{env.Stdout}, s, args, o)
}

// analyseForSearch reads the inputs. Of a collection it reads the copied files: if the server was running,
// they are newer than the evidence in the bundle.
func analyseForSearch(ctx context.Context, env Env, args []string, o *extractOptions) (*analysis, error) {
	o.names = []string{o.Node, o.NotIn}
	a, err := analyse(ctx, env, arguments(args), &o.inputOptions)
	if err != nil {
		return nil, err
	}
	if a.subject().BundleWithoutData(nil) != nil {
		defer a.close()
		return nil, a.openFiles(ctx, env, "extract", nil)
	}
	node, _, err := a.extractSides(o)
	if err != nil || a.inputs[node.Input].Origin() == nil {
		return a, nil // searchRequest reports the error
	}
	defer a.close()
	return analyse(ctx, env, []argument{{node.Name, a.inputs[node.Input].Origin().DataFile()}}, &o.inputOptions)
}

// searchRequest selects a Galera node, or else the only galera.cache of the inputs.
func (a *analysis) searchRequest(o *extractOptions) (r handback.Request, err error) {
	node, _, err := a.extractSides(o)
	if err == nil {
		if r, ok := handback.NewRequest(node, nil, a.nodes()); ok {
			return r, nil
		}
		if node.System != "galera" {
			return r, usage("--list and --undo are for Galera and binary logs; %s", describeProduct(node))
		}
	}
	if (len(a.nodes()) > 1 || len(a.inputs) == 0) && err != nil {
		return r, err
	}
	in := a.inputs[0]
	for _, pattern := range []string{"galera.cache", "*/galera.cache"} {
		if caches, _ := fs.Glob(in.FS(), pattern); len(caches) == 1 && len(a.inputs) == 1 && (o.Node == "" || err == nil) {
			if r.Node, err = handback.CacheSources(cmp.Or(in.Name(), in.Base()), in.FS(), path.Dir(caches[0])); err != nil {
				return r, &exit{ExitIncomplete, err}
			}
			return r, nil
		}
	}
	return r, cmp.Or(err, error(&exit{ExitIncomplete, errors.New("pass a data directory, or one directory with galera.cache and the table definitions")}))
}

func listTransactions(ctx context.Context, p printer, s *handback.Search, args []string, o *extractOptions) error {
	matches, hasGaps, err := s.List(ctx, o.MinRows, func(line string) { p.line("%s", line) })
	if err != nil {
		return &exit{ExitIncomplete, err}
	}
	if err := s.Unmatched(); err != nil {
		return &exit{ExitUsage, err}
	}
	input := recovery.Words(args) + o.inputFlags()
	if o.Node != "" {
		input += recovery.Line(" --node %s", o.Node)
	}
	if matches == 0 {
		p.line("No transaction matches.")
	} else {
		p.line("To write the SQL that reverses a transaction:")
		p.line("lastwrite extract %s --undo --from SEQNO --to SEQNO --out undo", input)
		p.line("For the --until of a restore, list the binary logs instead: pass their files or their folder.")
	}
	if hasGaps {
		return &exit{ExitFindings, nil}
	}
	return nil
}

// undoTransactions writes the directory out. open may keep a temporary file in it.
func undoTransactions(ctx context.Context, p printer, out string, open func(dir string) (*handback.Search, error)) error {
	out = filepath.Clean(out)
	var s *handback.UndoSummary
	var unmatched error
	err := repair.NewDir(out, func(dir string) (err error) {
		search, err := open(dir)
		if err != nil {
			return err
		}
		if s, err = search.Undo(ctx, dir); err == nil {
			unmatched = search.Unmatched()
		}
		if search.Close(); err != nil || unmatched != nil {
			return cmp.Or(err, unmatched)
		}

		var summary bytes.Buffer
		printUndo(printer{&summary}, s, ".")
		return writeSummary(dir, &undoManifest{"lastwrite.undo/1", reportTool(), report.Complete(s)}, summary.Bytes())
	})
	if unmatched != nil {
		return &exit{ExitUsage, unmatched}
	} else if err != nil {
		return &exit{ExitIncomplete, fmt.Errorf("%s was not written: %w", out, err)}
	}
	if printUndo(p, s, out); !s.Complete() {
		return &exit{ExitFindings, nil}
	}
	return nil
}

func printUndo(p printer, s *handback.UndoSummary, dir string) {
	file := func(name string) string { return recovery.Words([]string{filepath.Join(dir, name)}) }
	p.para(0, "%s", s.Title())
	p.line("")
	if s.Rows > 0 {
		p.line("  %9s %9s %9s  %s", "to insert", "to update", "to delete", "table")
		for _, t := range s.Tables {
			p.line("  %9d %9d %9d  %s", t.Inserted, t.Updated, t.Deleted, t.Name)
		}
		p.line("")
	}
	for _, g := range s.Gaps {
		p.para(0, "GAP: %s: %s.", s.Range(g.First, g.Last), g.Reason)
	}
	for _, entry := range s.Irreversible {
		p.para(0, "CANNOT BE UNDONE: %s: %s.", s.Places(entry.Seqnos), entry.Reason)
	}
	if s.WithheldRows > 0 {
		p.para(0, "WITHHELD: %s that later changes may affect. Review %s.", prose.Count(s.WithheldRows, "row"), file(handback.ConflictFiles+".txt"))
		printTotals(p, s.Withheld, 0)
		p.para(0, "To query them, load %s, which creates the database %s.", file(handback.WithheldRowsFile), handback.WithheldDatabase)
	}
	for _, note := range s.Notes {
		p.para(0, "%s", note)
	}
	if s.IsOfLogs() && len(s.Irreversible) > 0 {
		p.para(0, "With a backup, dump --until %s has the tables as they were before.", s.Range(s.First, s.First))
	}
	if s.Rows == 0 {
		p.line("There is nothing to run.")
		return
	}
	p.para(0, "To undo the changes of %s, run this once, on %s. After an error it has changed nothing in InnoDB tables: extract again.",
		prose.Count(s.Rows, "row"), prose.Either(s.IsOfLogs(), "the server", "one running node"))
	p.line("%s < %s", prose.Either(s.MySQL, "mysql", "mariadb"), file(handback.UndoFile))
	if s.HasRowByRow {
		p.para(0, "If applications keep it from committing, run this instead. It commits each row by itself, and prints and skips those that have changed since.")
		p.line("mariadb < %s", file(handback.RowByRowFile))
	}
}

// printTotals prints at most limit lines, all if it is 0.
func printTotals(p printer, totals []handback.Total, limit int) {
	for i, total := range totals {
		if i == limit && limit > 0 {
			p.line("  %s has %s.", summaryFile, prose.Count(len(totals)-i, "more line"))
			return
		}
		p.line("  %s", total)
	}
}
