package replay

import (
	"fmt"

	"github.com/lastwrite/lastwrite/internal/rows/sqlout"
	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
)

// leaveZone follows row events whose generated columns the server has computed. The script fails unless it got the logged values.
func (s *SQL) leaveZone(t *Table, events []*binlog.Event) {
	s.w.WriteString("SET SESSION time_zone = '+00:00';\n")
	if !t.hasZoneColumns || !t.hasNames {
		return
	}

	var c rowlog.Change
	for _, e := range events {
		rows, _ := rowlog.ParseRows(e)
		_ = rows.Each(t.Map, &c, func() { // rows that cannot be decoded have nothing to compare
			if len(c.After) > 0 {
				s.requireGeneratedValues(t, c.After)
			}
		})
	}
}

func (s *SQL) requireGeneratedValues(t *Table, row []rowlog.Value) {
	areLogged := []byte("TRUE")
	for i, c := range t.columns {
		if !c.definition.IsGenerated || !c.definition.IsData || row[i].Absent {
			continue
		}
		if longer, ok := c.appendComparison(append(areLogged, " AND "...), c.name, row[i]); ok {
			areLogged = longer
		}
	}

	// The row may be missing by now: a later one of the same events may have changed it.
	fmt.Fprintf(s.w, "SELECT IFNULL(MAX((%s) IS TRUE), TRUE) OR %s INTO @found FROM %s WHERE %s;\n", areLogged, sqlout.IsPartialAllowed, t.name, t.oldRow(row))
	s.w.WriteString("SET @before_commit = IF(@found, @before_commit, 'ROLLBACK');\n" +
		"SET SESSION sql_mode = IF(@found, @@SESSION.sql_mode,\n" +
		"  CONCAT('lastwrite: a generated column needs the time zone of its writer; first " + SetTimeZone + "; stopped at ', @seqno));\n")
}
