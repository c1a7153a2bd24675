package rows

import (
	"cmp"
	"context"
	"path"
	"slices"
	"time"

	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/internal/backups/choice"
	"github.com/lastwrite/lastwrite/internal/logs"
	"github.com/lastwrite/lastwrite/internal/rows/handback"
	"github.com/lastwrite/lastwrite/internal/rows/pointintime"
	"github.com/lastwrite/lastwrite/internal/rows/shapes"
	"github.com/lastwrite/lastwrite/internal/rows/tables"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// listLogs prints the transactions in binary logs, each with the value of --until that leaves it out.
func listLogs(ctx context.Context, p invocation.Printer, binlogs *choice.Logs, from, to handback.Bound, args []string, o *invocation.ExtractOptions) error {
	if from.Seqno+to.Seqno > 0 {
		return errSeqnoInLogs
	}

	// Servers name their logs alike, so a common list would not show whose position a line has.
	servers := logs.Sequences(ctx, binlogs.Found)
	if in := cmp.Or(from.In, to.In); in != nil { // the positions of a GTID mean nothing in the logs of another server
		servers = lists.Where(servers, func(own *logs.Sequence) bool { return slices.Contains(own.Files(), in) })
	}

	var failure error
	for i, own := range servers {
		if last := own.Last(); len(servers) > 1 {
			if i > 0 {
				p.Line("")
			}
			p.Line("Server %d of %d: %s, in %s", i+1, len(servers), last.DescribeServer(), last.Directory())
		}
		ofServer := *binlogs
		ofServer.Sequence, ofServer.Found = own, own.Files()
		failure = cmp.Or(failure, listLogsOfServer(ctx, p, &ofServer, from, to, args, o))
	}
	return failure
}

func listLogsOfServer(
	ctx context.Context, p invocation.Printer, binlogs *choice.Logs, from, to handback.Bound, args []string, o *invocation.ExtractOptions,
) error {
	filter := pointintime.Filter{Filter: criteria(o).Filter, From: from.Time, To: to.Time, InOrder: o.InOrder}
	filter.Start, filter.End = pointintime.Place{Offset: from.Position, In: from.In}, pointintime.Place{Offset: to.Position, In: to.In}
	if len(o.Tables) > 0 {
		filter.Tables = tables.NewSelection(o.Tables)
	}
	l, err := pointintime.List(ctx, binlogs.Sequence, filter, listPrinter(o, p))
	if err != nil {
		return &invocation.Exit{Status: invocation.ExitIncomplete, Err: err}
	}

	if o.Suggests && l.Matches > 0 {
		named := prose.If(binlogs.Backup != "", "%s", recovery.Line(" --choose %s", binlogs.Backup))
		printMistakes(p, l.List, mistakeInputs{recovery.Words(args) + o.InputFlags() + named, pathsWithBackup(o, binlogs, args) + named}, o)
	}

	p.Line("")
	if !l.First.IsZero() {
		p.Line("The logs reach from %s to %s.", l.First.Format(time.DateTime), logs.Clock(l.Last))
	}
	if l.Matches == 0 {
		p.Line("No transaction matches.")
	} else if !o.Suggests {
		printGroupHint(p, l.List)
		printRestoreCommands(p, binlogs, l, args, o)
	}
	if filter.Tables != nil && filter.Tables.Unmatched() != nil {
		p.Line("%s that the logs change%s.", filter.Tables.Unmatched(), prose.If(l.IsPartial, " after --from"))
	}
	if l.HasGaps {
		return &invocation.Exit{Status: invocation.ExitFindings, Err: nil}
	}
	return nil
}

func printGroupHint(p invocation.Printer, list *shapes.List) {
	if list.IsGrouped {
		p.Line("--in-order lists every transaction, and --shape ID those of one shape.")
	}
}

// pathsWithBackup returns the paths for a command that needs a backup, with the word BACKUP if they have none.
func pathsWithBackup(o *invocation.ExtractOptions, binlogs *choice.Logs, args []string) string {
	input := recovery.Words(args)
	if last := binlogs.Found[len(binlogs.Found)-1]; binlogs.AreOfCopy && last.In.Archive == nil {
		prefix, pattern := last.Glob()
		input = "BACKUP " + recovery.Words([]string{path.Join(last.Directory(), prefix) + prose.If(prefix == "", "/")}) + pattern
	} else if !binlogs.HasBackups {
		input = "BACKUP " + input
	}
	return input + o.InputFlags()
}

func printRestoreCommands(p invocation.Printer, binlogs *choice.Logs, list *pointintime.Listing, args []string, o *invocation.ExtractOptions) {
	input, table := pathsWithBackup(o, binlogs, args), invocation.RepeatFlag("--table", o.Tables)
	if list.HasWrites {
		paths := prose.Either(list.HasStatements, input, recovery.Words(args)+o.InputFlags())
		p.Line("To reverse a wrong UPDATE, DELETE or TRUNCATE, and keep the later writes:")
		p.Line("lastwrite undo %s%s%s %s --out %s", paths, table, invocation.RepeatFlag("--shape", o.Shapes),
			prose.Either(o.Shapes != nil, "--from LOG:OFFSET --to LOG:OFFSET", "--at LOG:OFFSET"), unusedName("undo"))
	}
	p.Line("The --until of a line stops just before its transaction; its time or GTID would")
	p.Line("include it. For a dropped table, or for everything:")
	p.Line("lastwrite dump %s%s --until LOG:OFFSET | %s", input, cmp.Or(table, " --table DB.TABLE"), prose.Either(list.IsMySQL, "mysql", "mariadb"))
	p.Line("lastwrite restore %s --until LOG:OFFSET", input)
}
