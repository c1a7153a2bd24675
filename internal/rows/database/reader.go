package database

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"strings"
)

// A Reader reads whole tables of one file.
type Reader struct{ file *file }

// OpenReader opens the database at path. The caller closes the result.
func OpenReader(ctx context.Context, path string) (*Reader, error) {
	f, err := open(ctx, path)
	return &Reader{f}, err
}

// Close closes the file.
func (r *Reader) Close() error { return r.file.close() }

// Tables returns the names of the tables that do not belong to SQLite, sorted.
func (r *Reader) Tables() (names []string) {
	for _, o := range r.file.objects {
		if o.kind == "table" && !o.internal() {
			names = append(names, o.name)
		}
	}
	slices.Sort(names)
	return names
}

// Views returns the statements that create the views and their triggers.
func (r *Reader) Views() (statements []string) {
	for _, o := range r.file.objects {
		if o.kind == "view" {
			statements = append(append(statements, o.sql), r.attachedTo(o.name)...)
		}
	}
	return statements
}

// attachedTo returns the statements that create the indexes and triggers of a table or view.
func (r *Reader) attachedTo(name string) (statements []string) {
	for _, o := range r.file.objects {
		if (o.kind == "index" || o.kind == "trigger") && strings.EqualFold(o.table, name) && o.sql != "" {
			statements = append(statements, o.sql)
		}
	}
	return statements
}

// A TableReader reads one table. Its statements have no semicolon.
type TableReader struct {
	Create  string
	Finish  []string // the statements after the rows: AUTOINCREMENT, indexes and triggers
	Columns []string // without generated ones
	Bytes   int64    // of its pages, 0 if that is not known

	file  *file
	table table
}

// Table opens a table that Tables lists.
func (r *Reader) Table(ctx context.Context, name string) (*TableReader, error) {
	f := r.file
	at := slices.IndexFunc(f.objects, func(o object) bool { return o.name == name && o.ordinary() })
	if at < 0 {
		return nil, errors.New("it is a virtual table")
	}
	described, err := f.table(ctx, f.objects[at])
	if err != nil {
		return nil, err
	}
	t := &TableReader{Create: f.objects[at].sql, file: f, table: described}
	t.Columns = slices.DeleteFunc(slices.Clone(described.columns), func(c string) bool { return slices.Contains(described.generated, c) })
	if !slices.ContainsFunc(f.objects, func(o object) bool { return strings.EqualFold(o.name, "dbstat") }) {
		_ = f.db.QueryRowContext(ctx, "SELECT pgsize FROM dbstat WHERE name = ? AND aggregate = 1", name).Scan(&t.Bytes) // Rows reports damage
	}
	if slices.ContainsFunc(f.objects, func(o object) bool { return o.name == "sqlite_sequence" && o.kind == "table" }) {
		var last int64
		switch err := f.db.QueryRowContext(ctx, "SELECT seq FROM sqlite_sequence WHERE name = ?", name).Scan(&last); {
		case err == nil:
			t.Finish = []string{
				"DELETE FROM sqlite_sequence WHERE name = " + literal(name),
				fmt.Sprintf("INSERT INTO sqlite_sequence VALUES (%s, %d)", literal(name), last),
			}
		case !errors.Is(err, sql.ErrNoRows) && !isContent(err): // without it, SQLite continues after the highest row
			return nil, err
		}
	}
	t.Finish = append(t.Finish, r.attachedTo(name)...)
	return t, nil
}

// Rows visits the rows in their stored order. damage is SQLite's message if it cannot read all of them.
func (t *TableReader) Rows(ctx context.Context, visit func(row []any)) (damage string, err error) {
	if err = t.eachRow(ctx, visit); isContent(err) {
		return reason(err), nil
	}
	return "", err
}

func (t *TableReader) eachRow(ctx context.Context, visit func(row []any)) error {
	rows, err := t.file.db.QueryContext(ctx, t.table.query(t.Columns, nil))
	if err != nil {
		return err
	}
	defer rows.Close()
	row, targets := make([]any, len(t.Columns)), make([]any, len(t.Columns))
	for i := range row {
		targets[i] = &row[i]
	}
	for rows.Next() {
		if err := rows.Scan(targets...); err != nil {
			return err
		}
		visit(row)
	}
	return rows.Err()
}

// Insert returns the statement that inserts a row.
func (t *TableReader) Insert(row []any) string {
	values := make([]string, len(row))
	for i, v := range row {
		values[i] = literal(v)
	}
	return fmt.Sprintf("INSERT INTO %s VALUES (%s)", quote(t.table.name), strings.Join(values, ","))
}

// Key returns the primary key of a row, such as "id=7"; "" if the table has none.
func (t *TableReader) Key(row []any) string {
	var parts []string
	for i, v := range row {
		if slices.Contains(t.table.key, t.Columns[i]) {
			parts = append(parts, t.Columns[i]+"="+literal(v))
		}
	}
	return strings.Join(parts, ",")
}
