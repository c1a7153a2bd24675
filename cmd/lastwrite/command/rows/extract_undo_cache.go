package rows

import (
	"context"
	"errors"
	"io"

	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/internal/backups/choice"
	"github.com/lastwrite/lastwrite/internal/rows/handback"
	"github.com/lastwrite/lastwrite/internal/rows/pointintime"
	"github.com/lastwrite/lastwrite/internal/rows/tables"
)

// undoFromCache reverses a selection in the cache of a Galera node. A backup leads only to positions in the logs, so it goes that way if it can.
func undoFromCache(ctx context.Context, env invocation.Env, request handback.Request, hasBackup bool, args []string, o *invocation.ExtractOptions) (usesLogs bool, _ error) {
	p := invocation.Printer{Writer: env.Stdout}
	open := func(string) (*handback.Search, error) { return handback.OpenSearch(ctx, request, criteria(o)) }
	if !hasBackup {
		return false, undoTransactions(ctx, p, o, open, nil, nil)
	}

	inLogs, err := selectionInLogs(ctx, env, request, args, *o)
	if err != nil {
		return false, undoTransactions(ctx, p, o, open, nil, err)
	}
	p.Line("In the binary logs, the selection is%s.", undoBounds(inLogs.From, inLogs.To))
	return true, searchTransactions(ctx, env, args, inLogs)
}

// selectionInLogs returns options that select the same transactions by their positions, or else why there are none.
func selectionInLogs(ctx context.Context, env invocation.Env, request handback.Request, args []string, o invocation.ExtractOptions) (*invocation.ExtractOptions, error) {
	s, err := handback.OpenSearch(ctx, request, criteria(&o))
	if err != nil {
		return nil, err
	}
	defer s.Close()
	cached, err := s.Cached(ctx)
	if err != nil {
		return nil, err
	}
	if len(cached.Selected) == 0 {
		return nil, errors.New("the cache has no such transaction")
	}

	logs := choice.Logs{ForUndo: true, HasPlaces: true}
	o.Chooser = logs.Choose
	env.Stderr = io.Discard // the caller prints the same remarks on the inputs
	a, err := analyseForSearch(ctx, env, args, &o)
	if err != nil {
		return nil, err
	}
	defer a.Close()
	if logs.Sequence == nil || len(logs.Found) == 0 {
		return nil, errors.New("it needs the binary logs of one node, and the paths have none, or several nodes")
	}

	filter := pointintime.Filter{Filter: criteria(&o).Filter}
	if len(o.Tables) > 0 {
		filter.Tables = tables.NewSelection(o.Tables)
	}
	first, last, err := pointintime.LocateCached(ctx, logs.Sequence, cached, filter)
	o.From, o.To = first.String(), last.String()
	return &o, err
}
