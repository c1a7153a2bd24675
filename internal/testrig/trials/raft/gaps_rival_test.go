//go:build trials

package raft

import (
	"database/sql"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// The repair in this file is what an operator can do with SQLite alone. It reads rows through SQL, and knows nothing of the ages of pages.

// lostByRowRepair copies what SQLite can read of all pages into the last state that passes its check, on each base and from each of the first
// segments on. It returns the least loss.
func lostByRowRepair(t *testing.T, bases, segments []pageSet, starts int, query string, acknowledged ledger) int {
	good, mixed := filepath.Join(t.TempDir(), "good.db"), filepath.Join(t.TempDir(), "mixed.db")
	write := func(file string, layers ...pageSet) { require.NoError(t, os.WriteFile(file, flatten(layers), 0o600)) }

	least := len(acknowledged)
	for _, base := range bases {
		for start := range starts {
			end := start
			for ; end <= len(segments); end++ {
				if write(good, append([]pageSet{base}, segments[start:end]...)...); !passesCheck(good) {
					break
				}
			}
			if end == start { // no state is intact
				continue
			}
			if end > len(segments) { // all are
				if values, err := readValues(good, query); err == nil {
					least = min(least, acknowledged.lostIn(values))
				}
				continue
			}

			write(good, append([]pageSet{base}, segments[start:end-1]...)...)
			write(mixed, append([]pageSet{base}, segments[start:]...)...)
			if values, err := repairByRows(good, mixed, query); err == nil {
				least = min(least, acknowledged.lostIn(values))
			}
		}
	}
	return least
}

func passesCheck(file string) bool {
	rows, err := readValues(file, "SELECT *, '' FROM pragma_integrity_check WHERE (SELECT count(*) FROM sqlite_master) > 0")
	_, isOK := rows["ok"]
	return err == nil && isOK
}

func repairByRows(good, mixed, query string) (map[string]string, error) {
	into, err := sql.Open("sqlite", good+"?_pragma=synchronous(0)&_pragma=journal_mode(memory)")
	if err != nil {
		return nil, err
	}
	defer into.Close()
	into.SetMaxOpenConns(1)
	if _, err := into.Exec("BEGIN"); err != nil {
		return nil, err
	}
	from, err := sql.Open("sqlite", mixed)
	if err != nil {
		return nil, err
	}
	defer from.Close()

	tables, err := queryPairs(into, "SELECT name, '' FROM sqlite_master WHERE type = 'table'")
	if err != nil {
		return nil, err
	}
	for table := range tables {
		copyTable(from, into, table)
	}

	for range 4 { // the depth of the foreign keys
		orphans, _ := selectAll(into, "SELECT \"table\", rowid FROM pragma_foreign_key_check")
		for _, row := range orphans {
			_, _ = into.Exec(fmt.Sprintf("DELETE FROM %q WHERE rowid = ?", row[0]), row[1]) // a trigger may refuse
		}
	}
	return queryPairs(into, query)
}

// copyTable replaces a table that can be scanned. Of any other, it adds the rows that can be looked up.
func copyTable(from, into *sql.DB, table string) {
	rows, err := selectAll(from, fmt.Sprintf("SELECT * FROM %q NOT INDEXED", table))
	if err == nil {
		_, _ = into.Exec(fmt.Sprintf("DELETE FROM %q", table)) // the old rows are then replaced
	} else {
		var last int
		_ = from.QueryRow("SELECT seq FROM sqlite_sequence WHERE name = ?", table).Scan(&last) // without it, the scan has to do
		for id := 1; id <= last; id++ {
			found, _ := selectAll(from, fmt.Sprintf("SELECT * FROM %q WHERE rowid = %d", table, id)) // its page may be damaged
			rows = append(rows, found...)
		}
	}

	slices.SortStableFunc(rows, func(a, b []any) int { return strings.Compare(fmt.Sprintf("%09v", a[0]), fmt.Sprintf("%09v", b[0])) })
	for _, row := range rows {
		_, _ = into.Exec(fmt.Sprintf("INSERT OR REPLACE INTO %q VALUES (?%s)", table, strings.Repeat(", ?", len(row)-1)), row...) // it may be of another table
	}
}

// selectAll returns the rows before an error too.
func selectAll(db *sql.DB, query string) (all [][]any, err error) {
	rows, err := db.Query(query)
	if err != nil {
		return nil, err
	}
	defer rows.Close()

	columns, err := rows.Columns()
	for err == nil && rows.Next() {
		row, targets := make([]any, len(columns)), make([]any, len(columns))
		for i := range row {
			targets[i] = &row[i]
		}
		all, err = append(all, row), rows.Scan(targets...)
	}
	if err != nil {
		return all, err
	}
	return all, rows.Err()
}
