package replay

import "github.com/lastwrite/lastwrite/parse/mysql/rowlog"

// A minimal row image (binlog_row_image) has no old values to compare, so its replay would overwrite a later write unnoticed.
// The script stops before it, unless the session has set a variable.

// ConfirmNoWrites is the statement with which the operator confirms that no application has written since the copies were made.
const ConfirmNoWrites = "SET @nothing_written_since = 1"

const requireNoWrites = "SET @before_commit = IF(@nothing_written_since, @before_commit, 'ROLLBACK');\n" +
	"SET SESSION sql_mode = IF(@nothing_written_since, @@SESSION.sql_mode,\n" +
	"  CONCAT('lastwrite: a row has no old values to compare; see summary.txt; stopped at seqno ', @seqno));\n"

// lacksOldValues reports whether a change replaces or deletes a value whose predecessor is not logged.
func (t *Table) lacksOldValues(operation rowlog.Operation, c *rowlog.Change) bool {
	for i, old := range c.Before {
		isReplaced := operation == rowlog.Delete || operation == rowlog.Update && !c.After[i].Absent
		if old.Absent && isReplaced && !t.columns[i].definition.IsGenerated {
			return true
		}
	}
	return false
}

// NeedsConfirmation reports whether the script stops without ConfirmNoWrites.
func (s *SQL) NeedsConfirmation() bool { return s.needsConfirmation }

// requireNoWritesFor stops the script before a rows event that cannot be checked. A resumable script runs while clients are kept out.
func (s *SQL) requireNoWritesFor(t *Table, rows *rowlog.Rows) {
	if s.isResumable || rows.Operation == rowlog.Insert || !t.lacksOldValues(rows.Operation, &s.change) {
		return
	}
	s.needsConfirmation = true
	s.w.WriteString(requireNoWrites)
}
