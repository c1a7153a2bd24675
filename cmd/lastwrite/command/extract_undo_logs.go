package command

import (
	"context"
	"errors"

	"github.com/lastwrite/lastwrite/analyze/galera"
	"github.com/lastwrite/lastwrite/internal/feature/choice"
	"github.com/lastwrite/lastwrite/internal/feature/handback"
)

// undoFromLogs reverses transactions in the binary logs of one server.
func (a *analysis) undoFromLogs(ctx context.Context, env Env, logs *choice.Logs, from, to handback.Bound, args []string, o *extractOptions) error {
	if logs.HasSeqnos {
		return errSeqnoInLogs
	}
	r := handback.LogRequest{Logs: logs.Sequence, From: from, To: to}
	var err error
	if r.Server, err = a.definitionsOf(ctx, logs); err != nil {
		return &exit{ExitIncomplete, err}
	}

	a.acceptPartialInput()
	open := func(dir string) (*handback.Search, error) { return handback.OpenLogSearch(ctx, r, o.criteria(), dir) }
	return undoTransactions(ctx, printer{env.Stdout}, o, open, &undoStager{env: env, args: args, options: o, logs: logs})
}

// definitionsOf returns the data directory that came with the logs, nil if there is none. MySQL's tablespaces need no analysis.
func (a *analysis) definitionsOf(ctx context.Context, logs *choice.Logs) (*galera.Sources, error) {
	if nodes := a.nodes(); len(nodes) == 1 {
		if sources, ok := galera.SourcesOf(nodes[0]); ok {
			return sources, nil
		}
	}
	if logs.Server == nil {
		return nil, nil
	}
	files, err := logs.Server.In.Files(ctx)
	return &galera.Sources{Name: logs.Server.Path, FS: files, Data: logs.Server.DataDir()}, err
}

var errSeqnoInLogs = usage("binary logs have no seqnos: use the position at which a transaction starts (LOG:OFFSET), its GTID, or a time\n" +
	"lastwrite transactions shows them")

var errNoTransactions = errors.New("the paths have no galera.cache and no binary log\n" +
	"pass the archived logs, or the directory of log_bin; on a server, SELECT @@log_bin_basename shows it")
