package command

import (
	"cmp"
	"context"
	"errors"
	"io/fs"
	"path"
	"time"

	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/internal/feature/backups"
	"github.com/lastwrite/lastwrite/internal/feature/choice"
	"github.com/lastwrite/lastwrite/internal/feature/handback"
	"github.com/lastwrite/lastwrite/internal/feature/shapes"
)

// checkSearch checks the flags of transactions and undo.
func (o *extractOptions) checkSearch() error {
	if o.Undo && (o.From == "" || o.To == "" || o.Out == "") {
		return usage("an undo needs --out, and either --at or both --from and --to\nto find the transaction, run: lastwrite undo PATH")
	}

	for _, id := range o.Shapes {
		if !shapes.IsID(id) {
			return usage("--shape %s: not an ID such as 3fa2c1d0; lastwrite transactions shows them", id)
		}
	}
	return nil
}

func (o *extractOptions) criteria() handback.Criteria {
	return handback.Criteria{Tables: o.Tables, Filter: shapes.Filter{IDs: o.Shapes, MinRows: o.MinRows}}
}

// searchTransactions lists or reverses transactions. Their server may be running, so its files may change.
func searchTransactions(ctx context.Context, env Env, args []string, o *extractOptions) error {
	from, to, err := o.searchBounds(time.Time{})
	err = cmp.Or(o.checkSearch(), err)
	if err == nil && o.Undo {
		err = checkOutput(o.Out, args)
	}
	if err != nil {
		return err
	}

	o.LiveOK, o.noDigests = true, true
	o.rows = noRows
	o.skipsPages = func(string) bool { return o.List }
	logs := choice.Logs{ForUndo: o.Undo, HasSeqnos: from.Seqno+to.Seqno > 0, HasPlaces: needsLogs(from) || needsLogs(to), From: from.Position}
	isPlainSeqno := func(b handback.Bound) bool { return b.Seqno > 0 && b.GTID == "" }
	logs.MayBeGTIDs = !isPlainSeqno(from) && !isPlainSeqno(to)
	o.choose = logs.Choose
	a, err := analyseForSearch(ctx, env, args, o)
	if err != nil {
		return err
	}
	defer a.close()
	defer a.logProblems(env)

	if len(logs.Found) > 0 && o.hasTimeOfDay() {
		from, to, err = o.boundsOnLastDay(env, func() (time.Time, error) { return backups.NewestTime(ctx, logs.Found), nil })
	}
	if err == nil && len(logs.Found) > 0 {
		var errTo error
		from, err = locateGTID(ctx, &logs, "--from", from)
		to, errTo = locateGTID(ctx, &logs, "--to", to)
		err = cmp.Or(err, errTo)
	}
	switch {
	case err != nil:
		return err
	case len(logs.Found) > 0 && o.Undo:
		return a.undoFromLogs(ctx, env, &logs, from, to, args, o)
	case len(logs.Found) > 0:
		return listLogs(ctx, printer{env.Stdout}, &logs, from, to, args, o)
	case logs.HasPlaces:
		return usage("a position or a GTID needs the binary logs: pass their files too. For the cache of a Galera node, --from and --to take seqnos")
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

	if o.hasTimeOfDay() {
		from, to, err = o.boundsOnLastDay(env, func() (time.Time, error) { return newestTimeOfCache(ctx, request) })
	}
	if err != nil {
		return err
	}

	request.From, request.To = from, to
	open := func(string) (*handback.Search, error) { return handback.OpenSearch(ctx, request, o.criteria()) }
	if o.Undo {
		return undoTransactions(ctx, printer{env.Stdout}, o, open, nil)
	}
	s, err := open("")
	if err != nil {
		return &exit{ExitIncomplete, err}
	}
	defer s.Close()
	return listTransactions(ctx, printer{env.Stdout}, s, args, o)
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
			return r, usage("transactions and undo are for Galera and binary logs; %s", describeProduct(node))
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

// listPrinter returns what takes the lines of a list.
func (o *extractOptions) listPrinter(p printer) func(string) {
	if o.Suggests {
		return func(string) {}
	}
	return func(line string) { p.line("%s", line) }
}

func listTransactions(ctx context.Context, p printer, s *handback.Search, args []string, o *extractOptions) error {
	list, hasGaps, err := s.List(ctx, o.InOrder, o.listPrinter(p))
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
	switch {
	case list.Matches == 0:
		p.line("No transaction matches.")
	case o.Suggests:
		printMistakes(p, list, mistakeInputs{direct: input}, o)
	default:
		printGroupHint(p, list)
		p.line("To write the SQL that reverses a transaction:")
		p.line("lastwrite undo %s --at SEQNO --out undo", input)
		p.line("For the --until of a restore, list the binary logs instead: pass their files or their folder.")
	}
	if hasGaps {
		return &exit{ExitFindings, nil}
	}
	return nil
}
