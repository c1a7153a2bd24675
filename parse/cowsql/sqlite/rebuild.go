package sqlite

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"maps"
	"math"
	"slices"
	"strings"
)

// ErrNotRebuilt says that the rows of two states cannot be joined. It omits SQLite's message, which can quote the schema.
var ErrNotRebuilt = errors.New("the schema has changed since the gap, or has a table without rowids")

// A Rebuilt is a database with the rows of a mixture of pages. It has not been checked yet.
type Rebuilt struct {
	Image    *Image
	TornRows int // whose later value is incomplete, so that they have the earlier one or are absent
}

// Rebuild gives an intact database the rows of its later pages. latest is that database with those pages. Later rows win a conflict
// about a unique key, and rows that have lost their parents are dropped.
func Rebuild(earlier, latest *Image, ages Ages) (r Rebuilt, err error) {
	const utf8 = 1
	first := earlier.Page(1)
	header, damage := ReadHeader(first, "", 0)
	isOfOneKind := header.Usable() == latest.PageSize() && latest.Pages() >= earlier.Pages()
	if len(damage) > 0 || !isOfOneKind || linkIn(first[encodingOffset:]) != utf8 {
		return r, ErrNotRebuilt
	}

	r.Image = earlier.Clone()
	err = r.Image.edit(func(ctx context.Context, c *sql.Conn) (err error) {
		r.TornRows, err = (&rowWriter{ctx, c}).write(&mixture{earlier: earlier, latest: latest, ages: ages})
		return err
	})
	if err != nil {
		return Rebuilt{}, ErrNotRebuilt
	}
	return r, nil
}

const encodingOffset = 56

// A schemaObject is a row of sqlite_master.
type schemaObject struct {
	kind, name, table, definition string
	root                          int64
}

// schema returns the objects of a database in the order of their creation.
func (m *Image) schema() (objects []schemaObject) {
	const columns = 5
	rows := m.rowsOf(1, spans{{math.MinInt64, math.MaxInt64}})
	for _, id := range slices.Sorted(maps.Keys(rows)) {
		if values := decodeRecord(m.recordOf(rows[id])); len(values) == columns {
			var o schemaObject
			o.kind, _ = values[0].(string)
			o.name, _ = values[1].(string)
			o.table, _ = values[2].(string)
			o.root, _ = values[3].(int64)
			o.definition, _ = values[4].(string)
			objects = append(objects, o)
		}
	}
	return objects
}

// A rowWriter changes a copy of the earlier database.
type rowWriter struct {
	ctx  context.Context
	conn *sql.Conn
}

func (w *rowWriter) exec(statement string, args ...any) error {
	_, err := w.conn.ExecContext(w.ctx, statement, args...)
	return err
}

func (w *rowWriter) write(m *mixture) (torn int, err error) {
	if err := w.exec("PRAGMA query_only(0); PRAGMA ignore_check_constraints(1); PRAGMA foreign_keys(0); BEGIN"); err != nil {
		return 0, err
	}

	known, err := w.orphans()
	if err != nil {
		return 0, err
	}
	schema := m.latest.schema()
	tables, err := w.prepareTables(m.earlier.schema(), schema)
	if err != nil {
		return 0, err
	}

	m.assignLeaves(tables)
	for _, t := range tables {
		changes := m.changesOf(t)
		refused, err := w.apply(t, changes, m.latest)
		if err := cmp.Or(err, w.keepLastRevisions(t, changes.gone, m)); err != nil {
			return 0, err
		}
		torn += changes.torn + refused
	}
	if err := w.dropOrphans(known); err != nil {
		return 0, err
	}

	for _, o := range schema {
		if o.kind == "trigger" {
			err = cmp.Or(err, w.exec(o.definition))
		}
	}
	return torn, cmp.Or(err, w.exec("COMMIT"))
}

// prepareTables creates the objects that are new, and drops the triggers: the rows have their effects already.
func (w *rowWriter) prepareTables(before, now []schemaObject) (tables []*mixedTable, err error) {
	old, later := byName(before), byName(now)
	for _, o := range before {
		if o.kind == "trigger" {
			err = cmp.Or(err, w.exec("DROP TRIGGER "+quoteName(o.name)))
		} else if later[o.name].definition != o.definition { // its rows may have other columns
			return nil, ErrNotRebuilt
		}
	}

	indexes := map[string][]int64{}
	for _, o := range now {
		if _, existed := old[o.name]; !existed && o.kind != "trigger" && !isOfSQLite(o.name) {
			err = cmp.Or(err, w.exec(o.definition))
		}
		if o.kind == "index" {
			indexes[o.table] = append(indexes[o.table], o.root)
		}
	}

	for _, o := range now {
		if o.kind != "table" || err != nil {
			continue
		}
		t := &mixedTable{name: o.name, root: o.root, oldRoot: old[o.name].root, indexes: indexes[o.name]}
		t.columns, err = w.columnsOf(o.name)
		tables = append(tables, t)

		// Each INSERT raises its counter, or adds one.
		if o.name == "sqlite_sequence" {
			tables[0], tables[len(tables)-1] = t, tables[0]
		}
	}
	return tables, err
}

// isOfSQLite reports whether SQLite has made an object for itself.
func isOfSQLite(name string) bool { return strings.HasPrefix(name, "sqlite_") }

func byName(objects []schemaObject) map[string]schemaObject {
	named := map[string]schemaObject{}
	for _, o := range objects {
		if o.kind != "trigger" { // it may have the name of a table
			named[o.name] = o
		}
	}
	return named
}

// columnsOf fails for a table without rowids.
func (w *rowWriter) columnsOf(table string) (columns []storedColumn, err error) {
	const virtual = 2
	if err := w.exec("SELECT " + RowID + " FROM " + quoteName(table) + " LIMIT 0"); err != nil {
		return nil, err
	}

	// A primary key without an index of its own is the rowid.
	const text = `SELECT name, hidden, pk > 0 AND NOT EXISTS (SELECT 1 FROM pragma_index_list(?1) WHERE origin = 'pk') AS is_rowid FROM pragma_table_xinfo(?1)`
	rows, err := query(w.conn, text, table)
	for _, row := range rows {
		if name, _ := row["name"].(string); row["hidden"] != int64(virtual) {
			columns = append(columns, storedColumn{name: name, isRowID: row["is_rowid"] == int64(1), isGenerated: row["hidden"] != int64(0)})
		}
	}
	return columns, err
}

// apply removes all rows first, so that two of them can exchange a unique key. It counts those that the table refuses.
func (w *rowWriter) apply(t *mixedTable, changes tableChanges, latest *Image) (refused int, err error) {
	for _, id := range changes.removed {
		if err := w.remove(t.name, id); err != nil {
			return 0, err
		}
	}

	for _, c := range changes.written {
		if values := decodeRecord(latest.recordOf(c)); values == nil || w.insert(t, c.RowID, values) != nil {
			refused++
		}
	}
	return refused, w.ctx.Err()
}

// insert replaces each row that has one of the new one's unique keys.
func (w *rowWriter) insert(t *mixedTable, id int64, values []any) error {
	names, args := []string{RowID}, []any{id}
	for i, value := range values[:min(len(values), len(t.columns))] {
		if column := t.columns[i]; !column.isRowID && !column.isGenerated {
			names, args = append(names, quoteName(column.name)), append(args, value)
		}
	}
	return w.exec("INSERT OR REPLACE INTO "+quoteName(t.name)+" ("+strings.Join(names, ", ")+") VALUES (?"+strings.Repeat(", ?", len(args)-1)+")", args...)
}

func (w *rowWriter) remove(table string, id int64) error {
	return w.exec("DELETE FROM "+quoteName(table)+" WHERE "+RowID+" = ?", id)
}

// An orphan is a row without its parent.
type orphan struct {
	table string
	id    int64
}

func (w *rowWriter) orphans() (map[orphan]bool, error) {
	found := map[orphan]bool{}
	return found, eachRow(w.ctx, w.conn, `SELECT "table", rowid FROM pragma_foreign_key_check`, nil, func(row Row) {
		table, _ := row["table"].(string)
		id, _ := row["rowid"].(int64)
		found[orphan{table, id}] = true
	})
}

// dropOrphans keeps those that the application has made itself. A dropped row can have children too.
func (w *rowWriter) dropOrphans(known map[orphan]bool) error {
	for {
		found, err := w.orphans()
		maps.DeleteFunc(found, func(o orphan, _ bool) bool { return known[o] })
		if err != nil || len(found) == 0 {
			return err
		}

		for _, o := range slices.SortedFunc(maps.Keys(found), compareOrphans) { // the order decides the pages
			if err := w.remove(o.table, o.id); err != nil {
				return err
			}
		}
	}
}

func compareOrphans(a, b orphan) int {
	return cmp.Or(cmp.Compare(a.table, b.table), cmp.Compare(a.id, b.id))
}
