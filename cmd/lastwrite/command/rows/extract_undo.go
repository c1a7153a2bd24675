package rows

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"io/fs"
	"path"
	"time"

	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/internal/backups/choice"
	"github.com/lastwrite/lastwrite/internal/logs"
	"github.com/lastwrite/lastwrite/internal/rows/handback"
	"github.com/lastwrite/lastwrite/internal/rows/shapes"
)

// checkSearch checks the flags of transactions and undo.
func checkSearch(o *invocation.ExtractOptions) error {
	if o.Undo && (o.From == "" || o.To == "" || o.Out == "") {
		return invocation.Usage("an undo needs --out, and either --at or both --from and --to\nto find the transaction, run: lastwrite undo PATH")
	}

	for _, id := range o.Shapes {
		if !shapes.IsID(id) {
			return invocation.Usage("--shape %s: not an ID such as 3fa2c1d0; lastwrite transactions shows them", id)
		}
	}
	return nil
}

func criteria(o *invocation.ExtractOptions) handback.Criteria {
	return handback.Criteria{Tables: o.Tables, Filter: shapes.Filter{IDs: o.Shapes, MinRows: o.MinRows}}
}

// searchTransactions lists or reverses transactions. Their server may be running, so its files may change.
func searchTransactions(ctx context.Context, env invocation.Env, args []string, o *invocation.ExtractOptions) error {
	from, to, err := o.SearchBounds(time.Time{})
	err = cmp.Or(checkSearch(o), err)
	if err == nil && o.Undo {
		err = invocation.CheckOutputDirectory(o.Out, args)
	}
	if err != nil {
		return err
	}

	o.LiveOK, o.NoDigests = true, true
	o.RowUse = invocation.NoRows
	o.SkipsPages = func(string) bool { return o.List }
	binlogs := choice.Logs{ForUndo: o.Undo, HasSeqnos: from.Seqno+to.Seqno > 0, HasPlaces: needsLogs(from) || needsLogs(to), From: from.Position}
	isPlainSeqno := func(b handback.Bound) bool { return b.Seqno > 0 && b.GTID == "" }
	binlogs.MayBeGTIDs = !isPlainSeqno(from) && !isPlainSeqno(to)
	o.Chooser = binlogs.Choose
	a, err := analyseForSearch(ctx, env, args, o)
	if err != nil {
		return err
	}
	defer a.Close()
	isRepeated := false // with positions; that search reports on the inputs
	defer func() {
		if !isRepeated {
			a.LogProblems(env)
		}
	}()

	if len(binlogs.Found) > 0 && hasTimeOfDay(o) {
		from, to, err = boundsOnLastDay(o, env, func() (time.Time, error) { return logs.NewestTime(ctx, binlogs.Found), nil })
	}
	if err == nil && len(binlogs.Found) > 0 {
		from, to, err = locateGTIDs(ctx, &binlogs, from, to)
	}
	switch {
	case err != nil:
		return err
	case len(binlogs.Found) > 0 && o.Undo:
		return undoFromLogs(a, ctx, env, &binlogs, from, to, args, o)
	case len(binlogs.Found) > 0:
		p, flush := listOutput(env)
		defer flush()
		return listLogs(ctx, p, &binlogs, from, to, args, o)
	case binlogs.HasPlaces:
		return invocation.Usage("a position or a GTID needs the binary logs: pass their files too. For the cache of a Galera node, --from and --to take seqnos")
	}

	ofCache := *o
	if o.Undo && binlogs.Backup != "" { // --choose names no node
		ofCache.Node = ""
	}
	request, err := searchRequest(a, &ofCache)
	isLoneNodeWithoutCache := err == nil && request.Node.Cache == "" && len(a.Nodes()) == 1
	isLoneMySQL := len(a.Nodes()) == 1 && a.Nodes()[0].Product == "mysql"
	hasNoNode := err != nil && len(a.Nodes()) == 0
	isStandalone := isLoneMySQL || isLoneNodeWithoutCache && a.Nodes()[0].Standalone
	hasNoTransactions := isStandalone || isLoneNodeWithoutCache && o.List || hasNoNode
	switch {
	case o.Undo && isStandalone && binlogs.HasSeqnos:
		return errSeqnoInLogs
	case hasNoTransactions && binlogs.HasBackups && (o.Undo || o.Suggests):
		a.Choice.WithdrawUnread() // the advice reads them
		return refuseUndoWithoutLogs(ctx, env, args, o, from)
	case isStandalone && o.Undo, hasNoTransactions && o.Suggests:
		return &invocation.Exit{Status: invocation.ExitIncomplete, Err: errNoLogsNorBackup}
	case isStandalone, o.List && (isLoneNodeWithoutCache || hasNoNode):
		return &invocation.Exit{Status: invocation.ExitIncomplete, Err: errNoTransactions}
	case err != nil:
		return err
	}
	a.AcceptPartialInput()
	if err := checkBounds(o, env, request.Node); err != nil {
		return err
	}

	if hasTimeOfDay(o) {
		from, to, err = boundsOnLastDay(o, env, func() (time.Time, error) { return newestTimeOfCache(ctx, request) })
	}
	if err != nil {
		return err
	}

	request.From, request.To = from, to
	if o.Undo {
		isRepeated, err = undoFromCache(ctx, env, request, binlogs.HasBackups && !binlogs.AreOfCopy, args, o)
		return err
	}
	s, err := handback.OpenSearch(ctx, request, criteria(o))
	if err != nil {
		return &invocation.Exit{Status: invocation.ExitIncomplete, Err: err}
	}
	defer s.Close()

	p, flush := listOutput(env)
	defer flush()
	return listTransactions(ctx, p, s, args, o)
}

// listOutput buffers a list, which can have millions of lines. A terminal gets each line when it is found.
func listOutput(env invocation.Env) (_ invocation.Printer, flush func()) {
	if env.IsTerminal(env.Stdout) {
		return invocation.Printer{Writer: env.Stdout}, func() {}
	}

	w := bufio.NewWriter(env.Stdout)
	return invocation.Printer{Writer: w}, func() { _ = w.Flush() } // the standard output remembers its errors
}

func newestTimeOfCache(ctx context.Context, request handback.Request) (time.Time, error) {
	s, err := handback.OpenSearch(ctx, request, handback.Criteria{})
	if err != nil {
		return time.Time{}, err
	}
	defer s.Close()
	return s.NewestTime(ctx)
}

// analyseForSearch reads the inputs. Of a collection it reads the copied files: if the server was running,
// they are newer than the evidence in the bundle.
func analyseForSearch(ctx context.Context, env invocation.Env, args []string, o *invocation.ExtractOptions) (*invocation.Analysis, error) {
	o.Names = []string{o.Node, o.NotIn}
	a, err := invocation.Analyse(ctx, env, invocation.Arguments(args), &o.InputOptions)
	if err != nil {
		return nil, err
	}
	if a.Subject().BundleWithoutData(nil) != nil {
		defer a.Close()
		return nil, a.OpenFiles(ctx, env, "extract", nil)
	}
	node, _, err := extractSides(a, o)
	if err != nil || a.Inputs[node.Input].Origin() == nil {
		return a, nil // searchRequest reports the error
	}
	defer a.Close()
	return invocation.Analyse(ctx, env, []invocation.Argument{{Name: node.Name, Path: a.Inputs[node.Input].Origin().DataFile()}}, &o.InputOptions)
}

// searchRequest selects a Galera node, or else the only galera.cache of the inputs.
func searchRequest(a *invocation.Analysis, o *invocation.ExtractOptions) (r handback.Request, err error) {
	node, _, err := extractSides(a, o)
	if err == nil {
		if r, ok := handback.NewRequest(node, nil, a.Nodes()); ok {
			return r, nil
		}
		if node.System != "galera" {
			return r, invocation.Usage("transactions and undo are for Galera and binary logs; %s", invocation.DescribeProduct(node))
		}
	}
	if (len(a.Nodes()) > 1 || len(a.Inputs) == 0) && err != nil {
		return r, err
	}
	in := a.Inputs[0]
	for _, pattern := range []string{"galera.cache", "*/galera.cache"} {
		if caches, _ := fs.Glob(in.FS(), pattern); len(caches) == 1 && len(a.Inputs) == 1 && (o.Node == "" || err == nil) {
			if r.Node, err = handback.CacheSources(cmp.Or(in.Name(), in.Base()), in.FS(), path.Dir(caches[0])); err != nil {
				return r, &invocation.Exit{Status: invocation.ExitIncomplete, Err: err}
			}
			return r, nil
		}
	}
	return r, cmp.Or(err, error(&invocation.Exit{Status: invocation.ExitIncomplete, Err: errors.New("pass a data directory, or one directory with galera.cache and the table definitions")}))
}

// listPrinter returns what takes the lines of a list.
func listPrinter(o *invocation.ExtractOptions, p invocation.Printer) func(string) {
	if o.Suggests {
		return func(string) {}
	}
	return func(line string) { p.Line("%s", line) }
}

func listTransactions(ctx context.Context, p invocation.Printer, s *handback.Search, args []string, o *invocation.ExtractOptions) error {
	list, hasGaps, err := s.List(ctx, o.InOrder, listPrinter(o, p))
	if err != nil {
		return &invocation.Exit{Status: invocation.ExitIncomplete, Err: err}
	}
	if err := s.Unmatched(); err != nil {
		return &invocation.Exit{Status: invocation.ExitUsage, Err: err}
	}
	input := recovery.Words(args) + o.InputFlags()
	if o.Node != "" {
		input += recovery.Line(" --node %s", o.Node)
	}
	switch {
	case list.Matches == 0:
		p.Line("No transaction matches.")
	case o.Suggests:
		printMistakes(p, list, mistakeInputs{direct: input}, o)
	default:
		printGroupHint(p, list)
		p.Line("To write the SQL that reverses a transaction:")
		p.Line("lastwrite undo %s --at SEQNO --out %s", input, unusedName("undo"))
		p.Line("For the --until of a restore, list the binary logs instead: pass their files or their folder.")
	}
	if hasGaps {
		return &invocation.Exit{Status: invocation.ExitFindings, Err: nil}
	}
	return nil
}
