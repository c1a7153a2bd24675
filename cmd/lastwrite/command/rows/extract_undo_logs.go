package rows

import (
	"context"
	"errors"
	"fmt"

	"github.com/lastwrite/lastwrite/analyze/galera"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/internal/backups/choice"
	"github.com/lastwrite/lastwrite/internal/rows/handback"
)

// undoFromLogs reverses transactions in the binary logs of one server.
func undoFromLogs(a *invocation.Analysis, ctx context.Context, env invocation.Env, logs *choice.Logs, from, to handback.Bound, args []string, o *invocation.ExtractOptions) error {
	if logs.HasSeqnos {
		return errSeqnoInLogs
	}
	r := handback.LogRequest{Logs: logs.Sequence, From: from, To: to}
	var err error
	if r.Server, err = definitionsOf(a, ctx, logs); err != nil {
		return &invocation.Exit{Status: invocation.ExitIncomplete, Err: err}
	}

	a.AcceptPartialInput()
	open := func(dir string) (*handback.Search, error) { return handback.OpenLogSearch(ctx, r, criteria(o), dir) }
	return undoTransactions(ctx, invocation.Printer{Writer: env.Stdout}, o, open, &undoStager{env: env, args: args, options: o, logs: logs}, nil)
}

// definitionsOf returns the data directory that came with the logs, nil if there is none. MySQL's tablespaces need no analysis.
func definitionsOf(a *invocation.Analysis, ctx context.Context, logs *choice.Logs) (*galera.Sources, error) {
	if nodes := a.Nodes(); len(nodes) == 1 {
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

var errSeqnoInLogs = invocation.Usage("binary logs have no seqnos: use the position at which a transaction starts (LOG:OFFSET), its GTID, or a time\n" +
	"lastwrite transactions shows them")

var errNoTransactions = errors.New("the paths have no galera.cache and no binary log\n" +
	"pass the archived logs, or the directory of log_bin; on a server, SELECT @@log_bin_basename shows it")

var errNoLogsNorBackup = fmt.Errorf("%w\nwithout logs, a backup can put back the rows that it has; run: lastwrite undo BACKUP --table 'DB.*'",
	errNoTransactions)
