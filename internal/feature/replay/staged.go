package replay

import (
	"bufio"
	"bytes"

	"github.com/lastwrite/lastwrite/internal/format/rowlog"
)

const foreignKeyChecks = "foreign_key_checks"

// NewStagedSQL continues a script whose tables no client sees yet. Their parents may be missing, or in a later state,
// so its statements run without foreign key checks.
func NewStagedSQL(w *bufio.Writer, f rowlog.Format) *SQL {
	return &SQL{w: w, format: f, isStaged: true}
}

// StagedRows writes a rows event as a BINLOG statement, without a check of the old rows. Foreign keys are only checked,
// and only cascade, if cascades is set.
func (s *SQL) StagedRows(tableMap, e *rowlog.Event, cascades bool) {
	if !s.described {
		s.Commit()
		if s.describe(); !s.format.IsMariaDB() { // see NewSQL
			s.w.WriteString("SET SESSION gtid_next = 'AUTOMATIC';\n")
		}
	}
	s.begin()
	last := *e
	last.Body = bytes.Clone(e.Body)
	last.Body[6] |= rowlog.EndOfStatement
	last.Body[6] &^= rowlog.NoUniqueChecks // with both checks off, InnoDB would take it for a bulk load, which has no undo log
	if !cascades {
		last.Body[6] |= rowlog.NoForeignKeyChecks
	}
	s.binlog(tableMap, &last)
}

// EndStaged commits, and restores what row events have set in the session.
func (s *SQL) EndStaged() {
	s.Commit()
	s.w.WriteString(afterRowEvent)
}
