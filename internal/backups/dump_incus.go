package backups

import (
	"io"

	"github.com/lastwrite/lastwrite/parse/cowsql/sqlitedump"
	"github.com/lastwrite/lastwrite/parse/mysql/sqldump"
)

// readIncusDump sums up a dump of Incus or LXD as one of a single database, so that its runs are compared like any others.
func readIncusDump(content io.Reader) (*sqldump.Summary, error) {
	dump, err := sqlitedump.Read(content)
	s := &sqldump.Summary{IsComplete: dump.IsComplete, Lines: dump.Lines, DatabaseNames: []string{dump.Database()}, Rows: map[sqldump.TableName]int64{}}
	if dump.BrokenLine > 0 {
		s.Flaw = sqldump.Flaw{Kind: sqldump.BrokenStatement, Line: dump.BrokenLine}
	}

	for table, rows := range dump.Rows {
		if table == "operations" || table == "warnings" { // the daemon fills and empties them by itself
			continue
		}
		s.Rows[sqldump.TableName{Database: dump.Database(), Table: table}] = rows
		s.Application.Tables++
		s.Application.Rows += rows
	}
	if s.Application.Rows > 0 { // only .schema leaves rows out
		s.Application.Dumped = s.Application.Tables
	}
	return s, err
}
