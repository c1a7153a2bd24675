package command

import (
	"cmp"
	"context"
	"path"
	"time"

	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/internal/feature/backups"
	"github.com/lastwrite/lastwrite/internal/feature/choice"
	"github.com/lastwrite/lastwrite/internal/feature/handback"
	"github.com/lastwrite/lastwrite/internal/feature/pointintime"
	"github.com/lastwrite/lastwrite/internal/feature/tables"
)

// screenLines is the length of a list from which its marked lines are repeated at its end.
const screenLines = 30

// listLogs prints the transactions in binary logs, each with the value of --until that leaves it out.
func listLogs(ctx context.Context, p printer, logs *choice.Logs, from, to handback.Bound, args []string, o *extractOptions) error {
	if from.Seqno+to.Seqno > 0 || from.Position.Log+to.Position.Log != "" {
		return usage("in a list of binary logs, --from and --to take a time such as '2026-03-01 21:14:00' (UTC)")
	}
	filter := pointintime.Filter{From: from.Time, To: to.Time, MinRows: o.MinRows}
	if len(o.Tables) > 0 {
		filter.Tables = tables.NewSelection(o.Tables)
	}
	l, err := pointintime.List(ctx, logs.Found, filter, func(line string) { p.line("%s", line) })
	if err != nil {
		return &exit{ExitIncomplete, err}
	}
	if l.Matches > screenLines && l.MarkedCount > 0 {
		p.line("")
		p.line("Marked above%s:", prose.If(l.MarkedCount > len(l.Marked), ", the last %d of %d", len(l.Marked), l.MarkedCount))
		printLines(p, l.Marked)
	}
	p.line("")
	if !l.First.IsZero() {
		p.line("The logs reach from %s to %s.", l.First.Format(time.DateTime), backups.Clock(l.Last))
	}
	if l.Matches == 0 {
		p.line("No transaction matches.")
	} else {
		printRestoreCommands(p, logs, l.HasReversibleRows, args, o)
	}
	if filter.Tables != nil && filter.Tables.Unmatched() != nil {
		p.line("%s that the logs change.", filter.Tables.Unmatched())
	}
	if l.HasGaps {
		return &exit{ExitFindings, nil}
	}
	return nil
}

func printRestoreCommands(p printer, logs *choice.Logs, offersUndo bool, args []string, o *extractOptions) {
	input := recovery.Words(args)
	if last := logs.Found[len(logs.Found)-1]; logs.AreOfCopy && last.In.Archive == nil { // MariaDB 11.8 has a file LOG.idx beside each log
		input = "BACKUP " + recovery.Words([]string{path.Join(last.Directory(), backups.SeriesOf(last.Name)+".")}) + "*[0-9]"
	} else if !logs.HasBackups {
		input = "BACKUP " + input
	}
	input += o.inputFlags()

	table := ""
	for _, pattern := range o.Tables {
		table += recovery.Line(" --table %s", pattern)
	}
	if offersUndo {
		p.line("To reverse a wrong UPDATE or DELETE in place, and keep the later writes:")
		p.line("lastwrite extract %s%s --undo --from LOG:OFFSET --to LOG:OFFSET --out undo", recovery.Words(args)+o.inputFlags(), table)
	}
	p.line("The --until of a line stops just before its transaction; its time or GTID would")
	p.line("include it. For a table (add --replace if it still exists), or for everything:")
	p.line("lastwrite dump %s%s --until LOG:OFFSET | mariadb", input, cmp.Or(table, " --table DB.TABLE"))
	p.line("lastwrite analyze %s --until LOG:OFFSET", input)
}
