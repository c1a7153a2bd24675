package sqlite

import (
	"bytes"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"strings"

	"modernc.org/sqlite"
	sqlite3 "modernc.org/sqlite/lib"

	"github.com/lastwrite/lastwrite/parse"
)

// What is read of a table at most: the pages of a hostile database may lead to
// each other again and again.
const (
	MaxRows  = 4096
	maxValue = 64 << 10 // bytes
	maxImage = 64 << 20 // bytes of one value of a whole database
)

// A Row has the values of a row by the names of their columns: nil, int64,
// float64, string or []byte.
type Row map[string]any

// ReadTables reads ordinary tables of a small database, such as the local.db of
// LXD and Incus, which lists the members of a cluster. Committed frames of its
// WAL count, as for SQLite; a rollback journal does not. Name is that of the
// database in damage. A table that is not there is not in the result; without
// names all are.
//
// The SQLite library reads a copy in memory. Of what the schema names it
// evaluates nothing: no views, no virtual tables, no generated columns.
func ReadTables(name string, main, wal []byte, tables ...string) (map[string][]Row, []parse.Damage) {
	image, damage := withWAL(name, main, wal)
	if len(image) < HeaderSize {
		return nil, append(damage, parse.Damage{Span: parse.Span{File: name}, Kind: parse.Truncated, Want: "a database", Got: fmt.Sprintf("%d bytes", len(image))})
	}
	image[18], image[19] = 1, 1 // a copy in memory has no WAL of its own
	out := map[string][]Row{}
	err := inMemory(image, func(c *sql.Conn) error {
		if len(tables) == 0 {
			all, err := query(c, "SELECT +name AS name FROM sqlite_master WHERE type = 'table' AND rootpage > 1")
			if err != nil {
				return err
			}
			for _, row := range all {
				name, _ := row["name"].(string)
				tables = append(tables, name)
			}
		}
		for _, table := range tables {
			if err := readTable(c, table, out); err != nil {
				return err
			}
		}
		return nil
	})
	if err != nil {
		damage = append(damage, parse.Damage{Span: parse.Span{File: name}, Kind: parse.BadValue, Want: "a database that SQLite can read", Got: err.Error()})
	}
	return out, damage
}

// withWAL returns a copy of a database with the committed pages of its WAL.
func withWAL(name string, main, wal []byte) ([]byte, []parse.Damage) {
	image := bytes.Clone(main)
	damage := eachCommit(name, wal, func(pages map[uint32][]byte, count uint32, pageSize int) {
		size := int64(count) * int64(pageSize)
		if size > MaxSize {
			return
		}
		image = append(image, make([]byte, max(0, size-int64(len(image))))...)[:size]
		for number, page := range pages {
			if at := int64(number-1) * int64(pageSize); number > 0 && at < size {
				copy(image[at:], page)
			}
		}
	})
	return image, damage
}

// eachCommit calls commit for each transaction of a WAL, with its pages and the number of pages that the database then has.
func eachCommit(name string, wal []byte, commit func(pages map[uint32][]byte, count uint32, pageSize int)) []parse.Damage {
	if len(wal) == 0 {
		return nil
	}

	pending := map[uint32][]byte{}
	w, _ := ReadWAL(bytes.NewReader(wal), name+"-wal", 0, int64(len(wal)), func(f Frame, page []byte) error { // reading memory does not fail
		if pending[f.Page] = bytes.Clone(page); f.Commit > 0 {
			commit(pending, f.Commit, len(page))
			clear(pending)
		}
		return nil
	})
	return w.Damage
}

// untrustedOptions are those of every connection to a database from the evidence.
const untrustedOptions = "_defensive=1&_pragma=trusted_schema(0)&_pragma=cell_size_check(1)&_pragma=query_only(1)"

// inMemory hands over a connection to a database that is open in memory.
func inMemory(image []byte, use func(*sql.Conn) error) error {
	db, err := sql.Open("sqlite", "file::memory:?"+untrustedOptions)
	if err != nil {
		return err
	}
	defer db.Close()
	c, err := db.Conn(context.Background())
	if err != nil {
		return err
	}
	defer c.Close()
	_, err = sqlite.Limit(c, sqlite3.SQLITE_LIMIT_LENGTH, maxValue)
	load := func(driver any) error { return driver.(interface{ Deserialize([]byte) error }).Deserialize(image) }
	if err = errors.Join(err, c.Raw(load)); err != nil {
		return err
	}
	return use(c)
}

// readTable adds the rows of a table to out, in the order of its key. Those in
// front of damage are kept.
func readTable(c *sql.Conn, table string, out map[string][]Row) error {
	// By its oldest name: the schema could define a view called sqlite_schema.
	found, err := query(c, "SELECT +name AS name FROM sqlite_master WHERE type = 'table' AND rootpage > 1 AND name = ?", table)
	if err != nil || len(found) == 0 {
		return err
	}
	columns, err := storedColumns(c, table)
	if err != nil {
		return err
	}
	out[table], err = query(c, fmt.Sprintf("SELECT %s FROM %s NOT INDEXED LIMIT %d", columns, quoteName(table), MaxRows))
	return err
}

func quoteName(name string) string { return `"` + strings.ReplaceAll(name, `"`, `""`) + `"` }

// storedColumns returns the select list for the columns of a table that are not generated.
func storedColumns(c *sql.Conn, table string) (string, error) {
	columns, err := query(c, "PRAGMA table_info("+quoteName(table)+")")
	var list []string
	for _, column := range columns {
		name, _ := column["name"].(string)
		list = append(list, "+"+quoteName(name)+" AS "+quoteName(name)) // the plus keeps the driver from converting values
	}
	return strings.Join(list, ", "), err
}

func query(c *sql.Conn, text string, args ...any) (out []Row, err error) {
	err = eachRow(context.Background(), c, text, args, func(row Row) { out = append(out, row) })
	return out, err
}

func eachRow(ctx context.Context, c *sql.Conn, text string, args []any, visit func(Row)) error {
	rows, err := c.QueryContext(ctx, text, args...)
	if err != nil {
		return err
	}
	defer rows.Close()
	columns, err := rows.Columns()
	if err != nil {
		return err
	}
	values, into := make([]any, len(columns)), make([]any, len(columns))
	for i := range values {
		into[i] = &values[i]
	}
	for rows.Next() {
		if err := rows.Scan(into...); err != nil {
			return err
		}
		row := Row{}
		for i, name := range columns {
			row[name] = values[i]
		}
		visit(row)
	}
	return rows.Err()
}
