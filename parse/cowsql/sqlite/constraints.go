package sqlite

import (
	"context"
	"database/sql"
	"strings"
)

// A Violation is the rows of a table that refer to rows which another table does not have.
type Violation struct {
	Table, Parent string
	RowIDs        []int64
}

// ForeignKeyViolations returns the violations in a database, sorted by table; nil if it cannot be read.
func ForeignKeyViolations(m *Image) (found []Violation) {
	const check = `SELECT DISTINCT "table", parent, rowid FROM pragma_foreign_key_check ORDER BY 1, 2, 3 LIMIT ?`
	for _, row := range m.selectRows(check, MaxRows) {
		table, _ := row["table"].(string)
		parent, _ := row["parent"].(string)
		id, _ := row["rowid"].(int64)
		if n := len(found); n == 0 || found[n-1].Table != table || found[n-1].Parent != parent {
			found = append(found, Violation{Table: table, Parent: parent})
		}
		last := &found[len(found)-1]
		last.RowIDs = append(last.RowIDs, id)
	}
	return found
}

// IsTextColumn reports whether a column is declared as TEXT or VARCHAR.
func IsTextColumn(image []byte, table, column string) bool {
	for _, row := range ImageOf(image).selectRows("SELECT upper(type) AS type FROM pragma_table_info(?) WHERE name = ?", table, column) {
		declared, _ := row["type"].(string)
		return strings.Contains(declared, "TEXT") || strings.Contains(declared, "CHAR")
	}
	return false
}

// HasRows reports whether a database has a table with rows. Like ReadTables, it evaluates no view of that name.
func HasRows(m *Image, table string) bool {
	isTable := len(m.selectRows("SELECT 1 FROM sqlite_master WHERE type = 'table' AND rootpage > 1 AND name = ?", table)) > 0
	return isTable && len(m.selectRows("SELECT 1 FROM "+quoteName(table)+" NOT INDEXED LIMIT 1")) > 0
}

// selectRows returns the result of a query, nil if it fails.
func (m *Image) selectRows(text string, args ...any) (rows []Row) {
	err := m.query(context.Background(), func(_ context.Context, c *sql.Conn) (err error) {
		rows, err = query(c, text, args...)
		return err
	})
	if err != nil {
		return nil
	}
	return rows
}
