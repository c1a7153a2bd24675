package replay

import (
	"fmt"
	"strings"
)

// RequireDefinition stops the script unless the server has the columns of t under their names, and no trigger on it.
// The tablespace of a running MySQL may lack the last schema changes, which are in its redo log alone.
func (s *SQL) RequireDefinition(t *Table) {
	if !t.hasNames || t.hasTriggers { // its row events depend on neither
		return
	}

	var columns []string
	for i, c := range t.columns {
		if !c.definition.IsGenerated {
			columns = append(columns, fmt.Sprintf("(%d, %s)", i+1, quoteText(c.definition.Name)))
		}
	}
	database, table := quoteText(t.Map.Database), quoteText(t.Map.Table)
	fmt.Fprintf(s.w, "SET @found = (SELECT COUNT(*) = %d FROM information_schema.COLUMNS WHERE TABLE_SCHEMA = %s AND TABLE_NAME = %s\n"+
		"    AND (ORDINAL_POSITION, COLUMN_NAME) IN (%s))\n", len(columns), database, table, strings.Join(columns, ", "))
	fmt.Fprintf(s.w, "  AND NOT EXISTS (SELECT 1 FROM information_schema.TRIGGERS WHERE EVENT_OBJECT_SCHEMA = %s AND EVENT_OBJECT_TABLE = %s);\n", database, table)
	s.w.WriteString("SET @before_commit = IF(@found, @before_commit, 'ROLLBACK');\nSET SESSION sql_mode = IF(@found, @@SESSION.sql_mode,\n" +
		"  'lastwrite: the files had an outdated definition of the table; extract again in a minute or from the logs alone');\n")
}
