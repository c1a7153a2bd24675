package backups

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/rank"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/mysql/sqldump"
)

// lacksRows reports whether the backup is a dump without any row of the application.
func (b *Backup) lacksRows() bool {
	return b.Summary != nil && b.Summary.Application.Rows == 0
}

// IsSchemaOnly reports whether the backup is a dump that was made without rows, as by --no-data.
func (b *Backup) IsSchemaOnly() bool {
	return b.lacksRows() && b.Summary.Application.Tables > 0 && b.Summary.Application.Dumped == 0
}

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

// rejectEmptyDumps decides about the dumps without rows, or with only some. Only the other backups show whether one is a failure, a deliberate
// dump of the schema, or the dump of an empty database.
func (f *Folder) rejectEmptyDumps() {
	withData := lists.Where(f.Backups, func(b *Backup) bool { return b.IsGood() && !b.lacksRows() && !b.IsFiltered() })
	for _, s := range f.Series {
		var withRows *Backup
		for _, b := range slices.Backward(s.Backups) {
			switch {
			case !b.IsGood(), b.IsFiltered() && f.IsNamed(b):
			case !b.lacksRows() && !b.IsFiltered():
				withRows = b
			case s.IsExtra(): // it is no run of a job
			default:
				b.reject(b.whyUseless(withRows, withData))
			}
		}
	}
}

// whyUseless returns "" for a dump that lacks rows for a good reason. earlier is one of its series that has some, or nil.
func (b *Backup) whyUseless(earlier *Backup, withData []*Backup) string {
	s := b.Summary
	hasItsRows := func(other *Backup) bool {
		isShared := func(name string) bool {
			return !sqldump.IsSystemDatabase(name) && slices.Contains(s.DatabaseNames, name)
		}
		return other.IsPhysical() || other.Summary != nil && slices.ContainsFunc(other.Summary.DatabaseNames, isShared)
	}
	isBlank := s.Application.Tables+s.System.Tables == 0 && !s.HasObjects
	switch {
	case b.IsFiltered() && (earlier != nil || !slices.ContainsFunc(withData, hasItsRows)):
		return "the SQL dump was made with --where, so it has only some rows of its tables"
	case s.Application.Tables == 0 && s.System.Tables > 0 && b.head.Database == "" && len(withData) == 0:
		return "the SQL dump has no tables besides those of a new server; check which server the job connects to"
	case b.IsSchemaOnly() && (earlier != nil || !slices.ContainsFunc(withData, hasItsRows)):
		return "the SQL dump has the definitions of the tables but no rows, as with --no-data"
	case isBlank && (earlier != nil || len(s.DatabaseNames) == 0 || len(withData) == 0):
		return "the SQL dump has no table; check the privileges of the account that makes it"
	}
	return ""
}

func (b *Backup) reject(reason string) {
	if reason != "" {
		b.Verdict.Basis = append(b.Verdict.Basis, analyze.DataPresent.Of("").Contradicted(reason))
		b.Verdict.Reason = reason
	}
}

// SeveralPositions is the clause for sqldump.Summary.HasSeveralPositions.
const SeveralPositions = "the file holds several dumps with different positions, so no binary log continues it; split it at their headers"
