package rows

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"path/filepath"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/internal/repair"
	"github.com/lastwrite/lastwrite/internal/rows/handback"
	"github.com/lastwrite/lastwrite/internal/rows/pointintime"
	"github.com/lastwrite/lastwrite/internal/rows/shapes"
	"github.com/lastwrite/lastwrite/internal/rows/sqlout"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/report"
)

// An undoManifest is the content of MANIFEST.json for an undo.
type undoManifest struct {
	Schema string      `json:"schema"`
	Tool   report.Tool `json:"tool"`
	*handback.UndoSummary
}

// undoTransactions writes the directory of --out. open may keep a temporary file in it. stager is nil for the cache of a Galera node;
// unusedBackup then says why a backup among the paths is not used, and is nil if there is none.
func undoTransactions(ctx context.Context, p invocation.Printer, o *invocation.ExtractOptions, open func(dir string) (*handback.Search, error), stager *undoStager,
	unusedBackup error,
) error {
	out := filepath.Clean(o.Out)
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

		if stager != nil && stager.mayBeNeeded(s) {
			if s, err = stager.replace(ctx, dir, s); err != nil {
				return err
			}
		}

		if unusedBackup != nil {
			s.Notes = append(s.Notes, "The backup was not used: "+strings.ReplaceAll(unusedBackup.Error(), "\n", "; ")+".")
		} else if stager == nil && len(s.Irreversible) > 0 {
			s.Notes = append(s.Notes, "With a backup and the binary logs, an undo also reverses TRUNCATE and cascades: see lastwrite help get-rows-back.")
		}

		var summary bytes.Buffer
		printUndo(invocation.Printer{Writer: &summary}, s, o, ".", 0)
		return writeSummary(dir, &undoManifest{"lastwrite.undo/1", invocation.ReportTool(), report.Complete(s)}, summary.Bytes())
	})
	if unmatched != nil {
		return &invocation.Exit{Status: invocation.ExitUsage, Err: unmatched}
	} else if err != nil {
		return &invocation.Exit{Status: invocation.ExitIncomplete, Err: fmt.Errorf("%s was not written: %w", out, err)}
	}

	printUndo(p, s, o, out, shownLines)
	if !s.Complete() {
		return &invocation.Exit{Status: invocation.ExitFindings, Err: nil}
	}
	return nil
}

// printUndo prints the summary of the files in dir, with at most limit shapes, all if it is 0.
func printUndo(p invocation.Printer, s *handback.UndoSummary, o *invocation.ExtractOptions, dir string, limit int) {
	file := func(name string) string { return recovery.Words([]string{filepath.Join(dir, name)}) }
	load := func() { p.Line("%s < %s", prose.Either(s.MySQL, "mysql", "mariadb"), file(handback.UndoFile)) }
	para(p, 0, "%s", s.Title())
	printShapes(p, s, o, limit)
	printLines(p, s.SourceLines())
	p.Line("")
	if s.Staged != nil {
		printGaps(p, s)
		printStagedUndo(p, s, file, limit)
		load()
		if s.Staged.MayFire {
			para(p, 0, "If it stops at a trigger, %s, and load again. To fire triggers that only add rows, such as audit rows, a second time, run:",
				pointintime.SkipTriggers)
			p.Line("%s --init-command='%s' < %s", prose.Either(s.MySQL, "mysql", "mariadb"), pointintime.FireTriggers, file(handback.UndoFile))
		}
		return
	}

	if s.Rows > 0 {
		p.Line("  %9s %9s %9s  %s", "to insert", "to update", "to delete", "table")
		for _, t := range s.Tables {
			p.Line("  %9d %9d %9d  %s", t.Inserted, t.Updated, t.Deleted, t.Name)
		}
		p.Line("")
	}
	printGaps(p, s)
	for _, entry := range s.Irreversible {
		para(p, 0, "CANNOT BE UNDONE: %s: %s.", s.Places(entry.Seqnos), entry.Reason)
	}
	if s.WithheldRows > 0 {
		para(p, 0, "WITHHELD: %s that later changes may affect. Review %s.", prose.Count(s.WithheldRows, "row"), file(handback.ConflictFiles+".txt"))
		printTotals(p, s.Withheld, 0)
		para(p, 0, "To query them, load %s, which creates the database %s.", file(handback.WithheldRowsFile), handback.WithheldDatabase)
	}
	for _, note := range s.Notes {
		para(p, 0, "%s", note)
	}
	if s.Advice != "" {
		printLines(p, strings.Split(s.Advice, "\n"))
	}
	if s.Rows == 0 {
		p.Line("There is nothing to run.")
		return
	}

	para(p, 0, "Row events do not show a later write that set the same value as the mistake, or that missed a row because of it. Repeat such writes afterwards.")
	para(p, 0, "%s", s.InLogs.Origin.Describe())
	if s.EndsWithError() {
		printPartialLoad(p, "undo")
	}
	para(p, 0, "To undo the changes of %s, run this once, on %s. After %s error it has changed nothing in InnoDB tables: run lastwrite undo again.",
		prose.Count(s.Rows, "row"), prose.Either(s.IsOfLogs(), "the server", "one running node"), prose.Either(s.EndsWithError(), "any other", "an"))
	load()
	if s.HasRowByRow {
		para(p, 0, "If applications keep it from committing, run this instead. It commits each row by itself, and prints and skips those that have changed since.")
		p.Line("mariadb < %s", file(handback.RowByRowFile))
	}
}

func printGaps(p invocation.Printer, s *handback.UndoSummary) {
	for _, g := range s.Gaps {
		para(p, 0, "GAP: %s: %s.", s.Range(g.First, g.Last), g.Reason)
	}
	if len(s.Gaps) > 0 && s.IsOfLogs() {
		para(p, 0, "Transactions of the selection may be in that gap, and are not reversed. Pass the complete logs, as in the data directory.")
	}
}

func printShapes(p invocation.Printer, s *handback.UndoSummary, o *invocation.ExtractOptions, limit int) {
	for i, shape := range s.Shapes {
		if i == limit && limit > 0 {
			p.Line("  %s has %s.", summaryFile, prose.Count(len(s.Shapes)-i, "more shape"))
			break
		}
		p.Line("  %s", prose.If(s.Transactions > 1, "--shape %s  %d of them  ", shape.ID, shape.Transactions)+shape.Statement)
	}

	if s.IsMixed() && o.Shapes == nil {
		para(p, 0, "WARNING: these transactions differ in their statements, so some may be good writes of other clients. This undo reverses them all. "+
			"To narrow it, run lastwrite undo again with the --shape of the mistake.")
	}
}

func printStagedUndo(p invocation.Printer, s *handback.UndoSummary, file func(name string) string, limit int) {
	para(p, 0, "The SQL builds %s from %s, as of just before and just after the selection, and reverses the difference in one transaction. "+
		"It withholds the rows of which the logs or the live values show a later write. It prints them and its counts, and keeps both in the database %s. "+
		"If it withholds any, it commits the rest, and ends with an error.",
		prose.JoinFirst(s.Staged.Tables, shownLines), prose.JoinFirst(append([]string{s.Staged.Backup}, s.Staged.OtherBackups...), shownLines), s.Staged.Results)
	printCost(p, s.Staged)
	if n := s.Staged.Rewritten; n > 0 {
		para(p, 0, "WITHHELD: at least %s, which the row events show to be written again.", prose.Count(n, "row"))
	}
	if n := s.Staged.Conflicts; n > 0 {
		para(p, 0, "The row events show later changes that concern %s. Review %s.", prose.Count(n, "row"), file(handback.ConflictFiles+".txt"))
	}
	printLaterWrites(p, s.Staged.Later, limit)
	for _, note := range s.Notes {
		para(p, 0, "%s", note)
	}
	for _, warning := range s.Staged.Warnings {
		para(p, 0, "WARNING: %s.", warning)
	}
	para(p, 0, "%s", s.InLogs.Origin.Describe())
	if gap := s.Staged.Later.Damage; gap != "" {
		para(p, 0, "GAP: %s. The undo could bring back a row that was deleted there, so the client loads nothing. "+
			"Pass the complete logs, or accept that with this option:", gap)
		p.Line("  %s", sqlout.MySQL.PartialOption())
	} else if s.EndsWithError() {
		printPartialLoad(p, "undo")
	}
	if s.Staged.IsGalera {
		para(p, 0, "On Galera, if the load ends with ERROR 1213, continue with %s.", file(handback.RetryFile))
	}
	p.Line("Run this once, as an account with all privileges. Applications may keep writing.")
}

func printCost(p invocation.Printer, staged *handback.StagedUndo) {
	para(p, 0, "Cost: the server inserts %s of the backup into staging tables, however few rows the mistake changed, and replays the logs on them. "+
		"Its binary log gets all that, and so do its replicas%s.", prose.Count(staged.Rows, "row"), prose.If(staged.IsGalera, " and the other Galera nodes"))
	if staged.Spare != "" {
		para(p, 0, "To spare it that, load the output of this command on another server, and copy only the damaged rows back. "+
			"You then have to check for later writes yourself:")
		p.Line("%s", staged.Spare)
	}
}

// printLaterWrites prints at most limit shapes, all if it is 0.
func printLaterWrites(p invocation.Printer, later shapes.Later, limit int) {
	p.Line("")
	found := "No later update or delete of these tables was found" + prose.Either(later.Damage == "", ".", " up to there.")
	if len(later.Writes) > 0 {
		found = "Check these later statements, which may have written the same rows:"
	}
	para(p, 0, "The load cannot see a write that copied a wrong value, or that missed a row because of the mistake. The logs were read %s %s%s. %s",
		prose.Either(later.Damage == "", "up to", "without a gap only up to"), later.ReadUpTo, prose.If(later.Damage != "", " (%s)", later.Damage), found)
	for i, w := range later.Writes {
		if i == limit && limit > 0 {
			p.Line("  %s has %s.", summaryFile, prose.Count(len(later.Writes)-i, "more shape"))
			break
		}
		p.Line("  %s%s  %s", w.First, prose.If(w.Transactions > 1, " and %d more of --shape %s", w.Transactions-1, w.ID), w.Statement)
	}
	p.Line("With binlog_format=ROW, a statement that changed nothing is not logged.")
	p.Line("")
}

// printTotals prints at most limit lines, all if it is 0.
func printTotals(p invocation.Printer, totals []handback.Total, limit int) {
	for i, total := range totals {
		if i == limit && limit > 0 {
			p.Line("  %s has %s.", summaryFile, prose.Count(len(totals)-i, "more line"))
			return
		}
		p.Line("  %s", total)
	}
}
