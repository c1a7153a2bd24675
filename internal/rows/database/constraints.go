package database

import (
	"context"
	"database/sql"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"
)

// constraints are the keys of a table.
type constraints struct {
	name      string
	columns   []string // as in its RowDiff values
	key       []string // nil without a primary key
	generated []string
	ignored   []string // columns that record only liveness
	unique    []uniqueKey

	parents, children []*foreignKey
}

// A uniqueKey lacks the expressions of its index, so rows that differ in it do not collide.
type uniqueKey struct {
	name    string
	columns []string
	isExact bool // it has neither expressions nor a condition
}

type foreignKey struct {
	child, parent          string
	columns, parentColumns []string
}

// texts returns the result of a query as text.
func (f *file) texts(ctx context.Context, query string) (result []map[string]string, err error) {
	rows, err := f.db.QueryContext(ctx, query)
	if err != nil {
		return nil, err
	}
	defer rows.Close()
	names, err := rows.Columns()
	if err != nil {
		return nil, err
	}
	values, targets := make([]sql.NullString, len(names)), make([]any, len(names))
	for i := range values {
		targets[i] = &values[i]
	}
	for rows.Next() {
		if err := rows.Scan(targets...); err != nil {
			return nil, err
		}
		row := map[string]string{}
		for i, name := range names {
			row[name] = values[i].String
		}
		result = append(result, row)
	}
	return result, rows.Err()
}

// constraints reads the keys of all ordinary tables, by their names in lower case.
func (f *file) constraints(ctx context.Context) (map[string]*constraints, error) {
	tables := map[string]*constraints{}
	var keys []*foreignKey
	for _, o := range f.objects {
		if !o.ordinary() {
			continue
		}
		described, err := f.table(ctx, o)
		if err != nil {
			return nil, err
		}
		t := &constraints{name: o.name, columns: described.columns, key: described.key, generated: described.generated}
		if t.unique, err = f.uniqueKeys(ctx, t); err != nil {
			return nil, err
		}
		if t.parents, err = f.foreignKeys(ctx, o.name); err != nil {
			return nil, err
		}
		tables[strings.ToLower(o.name)], keys = t, append(keys, t.parents...)
	}
	for _, k := range keys {
		if parent := tables[k.parent]; parent != nil {
			if parent.children = append(parent.children, k); k.parentColumns[0] == "" {
				k.parentColumns = parent.key
			}
		}
	}
	return tables, nil
}

func (f *file) uniqueKeys(ctx context.Context, t *constraints) (keys []uniqueKey, err error) {
	indexes, err := f.texts(ctx, "PRAGMA index_list("+quote(t.name)+")")
	for _, index := range indexes {
		if index["unique"] != "1" {
			continue
		}
		parts, err := f.texts(ctx, "PRAGMA index_info("+quote(index["name"])+")")
		if err != nil {
			return nil, err
		}
		k := uniqueKey{name: index["name"]}
		for _, part := range parts {
			if t.position(part["name"]) >= 0 {
				k.columns = append(k.columns, part["name"])
			}
		}
		k.isExact = len(k.columns) == len(parts) && index["partial"] == "0"
		keys = append(keys, k)
	}
	return keys, err
}

func (f *file) foreignKeys(ctx context.Context, table string) (keys []*foreignKey, err error) {
	parts, err := f.texts(ctx, "PRAGMA foreign_key_list("+quote(table)+")")
	for _, part := range parts {
		if part["seq"] == "0" || keys == nil {
			keys = append(keys, &foreignKey{child: table, parent: strings.ToLower(part["table"])})
		}
		k := keys[len(keys)-1]
		k.columns, k.parentColumns = append(k.columns, part["from"]), append(k.parentColumns, part["to"])
	}
	return keys, err
}

func (t *constraints) position(column string) int {
	return slices.IndexFunc(t.columns, func(c string) bool { return strings.EqualFold(c, column) })
}

// references returns the columns of all foreign keys.
func (t *constraints) references() (columns []string) {
	for _, k := range t.parents {
		columns = append(columns, k.columns...)
	}
	return columns
}

// definitions returns the statements that made a table, its indexes and its triggers.
func (f *file) definitions(table string) (statements []string) {
	for _, o := range f.objects {
		if strings.EqualFold(o.table, table) {
			statements = append(statements, o.sql)
		}
	}
	slices.Sort(statements)
	return statements
}

var writingVerb = regexp.MustCompile(`(?i)\b(INSERT|UPDATE|DELETE|REPLACE|IGNORE)\b`)

// hasUnsafeTrigger reports whether a kind of change fires a trigger that writes, or one that reads a changed table.
func (f *file) hasUnsafeTrigger(table string, kind RowKind, changedTables []string) bool {
	event := map[RowKind]string{OnlyA: "DELETE", OnlyB: "INSERT", Changed: "UPDATE"}[kind]
	return slices.ContainsFunc(f.objects, func(o object) bool {
		if o.kind != "trigger" || !strings.EqualFold(o.table, table) || !mentions(o.sql, event) {
			return false
		}
		isRead := func(other string) bool { return other != table && mentions(o.sql, other) }
		return len(writingVerb.FindAllString(o.sql, 2)) > 1 || slices.ContainsFunc(changedTables, isRead) // the first verb is its event
	})
}

// mentions reports whether a statement may name a table.
func mentions(statement, table string) bool {
	if strings.ContainsAny(table, "\"'`") || !utf8.ValidString(table) { // it may be spelled otherwise
		return true
	}
	return regexp.MustCompile(`(?i)(^|\W)` + regexp.QuoteMeta(table) + `($|\W)`).MatchString(statement)
}
