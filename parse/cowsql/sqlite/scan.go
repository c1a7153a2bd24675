package sqlite

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"
)

// RowID is the key under which Scan gives the rowid of a row. It is absent for a table without one.
const RowID = "_rowid_"

// minCellSize is the least space that a row takes in a page, with its pointer.
const minCellSize = 4

// Scan calls visit for every row of the ordinary tables of a database. It continues with the next table after damage,
// and returns all errors. Like ReadTables it evaluates nothing of the schema.
func Scan(m *Image, visit func(table string, row Row), skipped ...string) error {
	if m.Pages() == 0 {
		return errors.New("there is no database")
	}
	return m.query(context.Background(), func(ctx context.Context, c *sql.Conn) error {
		tables, err := query(c, "SELECT +name AS name FROM sqlite_master WHERE type = 'table' AND rootpage > 1")
		errs := []error{err}
		rowsLeft := m.Size() / minCellSize // damaged pages can form a cycle
		for _, t := range tables {
			table, _ := t["name"].(string)
			if slices.Contains(skipped, table) {
				continue
			}

			columns, err := storedColumns(c, table)
			if err != nil {
				errs = append(errs, err)
				continue
			}
			if _, err := query(c, "SELECT "+RowID+" FROM "+quoteName(table)+" LIMIT 0"); err == nil {
				columns += ", " + RowID + " AS " + RowID
			}
			text := fmt.Sprintf("SELECT %s FROM %s NOT INDEXED LIMIT %d", columns, quoteName(table), rowsLeft)
			errs = append(errs, eachRow(ctx, c, text, nil, func(row Row) {
				rowsLeft--
				visit(table, row)
			}))
		}
		return errors.Join(errs...)
	})
}
