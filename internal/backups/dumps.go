package backups

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/rank"
	"github.com/lastwrite/lastwrite/internal/backups/accepted"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/mysql/sqldump"
	"github.com/lastwrite/lastwrite/report"
)

// lacksRows reports whether the backup is a dump without any row of the application.
func (b *Backup) lacksRows() bool {
	return b.Summary != nil && b.Summary.Application.Rows == 0
}

func (b *Backup) isBlank() bool {
	return b.Summary.Application.Tables+b.Summary.System.Tables == 0 && !b.Summary.HasObjects
}

// HoldsNothing reports whether a dump that was read has not even an empty database. No server looks like that.
func (b *Backup) HoldsNothing() bool {
	return b.isBlank() && len(b.Summary.DatabaseNames) == 0 && !b.isListOfGrants()
}

// IsOfAccounts reports whether the backup is a dump of the database mysql alone.
func (b *Backup) IsOfAccounts() bool {
	return b.Summary != nil && b.Summary.System.Rows > 0 && slices.Equal(b.Summary.DatabaseNames, []string{"mysql"})
}

// IsSchemaOnly reports whether the backup is a dump that was made without rows, as by --no-data.
func (b *Backup) IsSchemaOnly() bool {
	return b.lacksRows() && b.Summary.Application.Tables > 0 && b.Summary.Application.Dumped == 0
}

// IsRowsOnly reports whether the backup is a dump that creates none of its tables, as with --no-create-info.
func (b *Backup) IsRowsOnly() bool {
	return b.Summary != nil && !b.IsDir && b.Summary.UndefinedLine > 0 && b.Summary.Application.Tables == 0
}

// IsHalf reports whether the backup is a dump of only definitions or only rows. It loads, but is no restorable point.
func (b *Backup) IsHalf() bool { return b.IsSchemaOnly() || b.IsRowsOnly() }

// hasWholeTables is false for a dump without rows of the application, with only some, or without definitions.
func (b *Backup) hasWholeTables() bool { return !b.lacksRows() && !b.isPartial() }

// IsFiltered reports whether the backup is a dump that --where has limited in every table.
func (b *Backup) IsFiltered() bool {
	n := b.FilteredTables()
	return n > 0 && n >= b.Summary.Application.Dumped
}

// FilteredTables counts the tables that were dumped with --where.
func (b *Backup) FilteredTables() (n int) {
	if b.Summary == nil {
		return 0
	}
	for _, omission := range b.Summary.Omissions {
		n += rank.Int(omission == sqldump.FilteredRows)
	}
	return n
}

// findHollowDumps finds the dumps without whole tables that stand in the place of a backup. They load, so they keep their verdict.
// Only the other backups show whether one is a failure of its job, a deliberate dump of the schema, or the dump of an empty database.
func (f *Folder) findHollowDumps() {
	withData := lists.Where(f.Backups, func(b *Backup) bool { return b.IsGood() && b.hasWholeTables() })
	for _, s := range f.Series {
		var withRows *Backup
		for _, b := range slices.Backward(s.Backups) {
			switch {
			case !b.IsGood(), b.IsFiltered() && f.IsNamed(b), b.isListOfGrants():
			case b.hasWholeTables():
				withRows = b
			case s.IsExtra(): // it is no run of a job
			default:
				b.hollow = f.lackOfRows(b, withRows, withData)
			}
		}
	}
}

// lackOfRows returns nil for a dump that lacks rows for a good reason. earlier is one of its series that has some, or nil.
func (f *Folder) lackOfRows(b, earlier *Backup, withData []*Backup) *Lack {
	predicate, advice := b.whyHollow(earlier, withData)
	facts := lists.Map(b.databases(), func(name string) accepted.Fact { return accepted.Fact{Verb: accepted.LeftOut, Name: name} })
	isAccepted := len(facts) > 0 && len(lists.Where(facts, f.Accepted(b).Has)) == len(facts)
	if predicate == "" || isAccepted {
		return nil
	}

	for _, name := range b.databases() {
		b.Series.Changes.Names.Add(analyze.DatabaseName, name)
	}
	if slices.ContainsFunc(f.Backups, func(other *Backup) bool {
		return other.hasFailed() && other.sharesDatabaseWith(b) && !other.lacksRows()
	}) {
		facts = nil // the rows are meant to have a backup
	}
	lack := &Lack{Text: b.Name + " " + predicate, Earlier: earlier, advice: "; " + advice, facts: facts}
	if earlier != nil {
		lack.Text += ", unlike " + earlier.Name
	}
	return lack
}

// sharesDatabaseWith is false unless the backup is a dump that was read.
func (b *Backup) sharesDatabaseWith(other *Backup) bool {
	return b.Summary != nil && slices.ContainsFunc(b.databases(), func(name string) bool { return slices.Contains(other.databases(), name) })
}

func (b *Backup) whyHollow(earlier *Backup, withData []*Backup) (predicate, advice string) {
	s := b.Summary
	hasItsRows := func(other *Backup) bool { return other.IsPhysical() || other.sharesDatabaseWith(b) }
	isNeeded := earlier != nil || !slices.ContainsFunc(withData, hasItsRows)
	switch {
	case b.IsRowsOnly():
		return prose.If(isNeeded, "has the rows of the tables but no definitions"), "let the job write both into one file, without --no-create-info"
	case b.IsFiltered() && isNeeded:
		return "has only some rows of its tables", "make a backup without --where"
	case s.Application.Tables == 0 && s.System.Tables > 0 && b.head.Database == "" && len(withData) == 0:
		return "has no tables besides those of a new server", "check which server the job connects to"
	case b.IsSchemaOnly() && isNeeded:
		return "has the definitions of the tables but no rows", "make a backup without --no-data"
	case b.isBlank() && (earlier != nil || len(withData) == 0):
		return "has no table", "check the privileges of the account that makes it"
	}
	return "", ""
}

// reportHollowRun raises an alarm until the job has its rows again.
func (s *Series) reportHollowRun() {
	if b := lists.First(s.Backups, (*Backup).Loads); b != nil && b.hollow != nil {
		s.Changes.raise(prose.Either(b.hollow.Earlier != nil, report.Changed, report.Gap), b.hollow.Text+b.hollow.advice, b.hollow.facts...)
	}
}

// SeveralPositions is the clause for sqldump.Summary.HasSeveralPositions.
const SeveralPositions = "the file holds several dumps with different positions, so no binary log continues it; split it at their headers"
