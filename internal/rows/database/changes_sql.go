package database

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"
)

// expectOneRow fails unless the statement before it changed one row. Outside of triggers only an
// invalid JSON path raises an error with our text.
const expectOneRow = "SELECT json_extract('{}', 'lastwrite: a row is missing or was changed since; found ' || changes()) WHERE changes() <> 1;"

// where requires the entire old row.
func (t *constraints) where(row []any) string {
	var parts []string
	for i, c := range t.columns {
		if !slices.Contains(t.ignored, c) {
			parts = append(parts, quote(c)+" IS "+literal(row[i])+" COLLATE BINARY")
		}
	}
	condition := strings.Join(parts, " AND ")
	if t.key == nil {
		return fmt.Sprintf("_rowid_ = (SELECT _rowid_ FROM %s WHERE %s LIMIT 1)", quote(t.name), condition)
	}
	return condition
}

// statement returns the SQL of a change, "" for an update of ignored columns.
func (t *constraints) statement(r RowDiff) string {
	if r.Kind == OnlyA {
		return fmt.Sprintf("DELETE FROM %s WHERE %s;", quote(t.name), t.where(r.A))
	}
	var names, values, changed []string
	for i, c := range t.columns {
		if slices.Contains(t.generated, c) {
			continue
		}
		names, values = append(names, quote(c)), append(values, literal(r.B[i]))
		if r.Kind == Changed && !same(r.A[i], r.B[i]) && !slices.Contains(t.ignored, c) {
			changed = append(changed, quote(c)+" = "+literal(r.B[i]))
		}
	}
	switch { // OR ABORT overrides an ON CONFLICT REPLACE of the table
	case r.Kind == OnlyB:
		return fmt.Sprintf("INSERT OR ABORT INTO %s (%s) VALUES (%s);", quote(t.name), strings.Join(names, ", "), strings.Join(values, ", "))
	case changed == nil:
		return ""
	}
	return fmt.Sprintf("UPDATE OR ABORT %s SET %s WHERE %s;", quote(t.name), strings.Join(changed, ", "), t.where(r.A))
}

func isPlain(s string) bool {
	return utf8.ValidString(s) && !strings.ContainsFunc(s, func(r rune) bool { return !unicode.IsPrint(r) })
}

// literal returns a value on one line, in its storage class.
func literal(value any) string {
	switch v := value.(type) {
	case int64:
		return strconv.FormatInt(v, 10)
	case float64:
		if math.IsInf(v, 0) {
			return strings.Replace(fmt.Sprint(v), "Inf", "9e999", 1)
		}
		return strconv.FormatFloat(v, 'e', -1, 64)
	case string:
		if !isPlain(v) {
			return fmt.Sprintf("CAST(X'%x' AS TEXT)", v)
		}
		return "'" + strings.ReplaceAll(v, "'", "''") + "'"
	case []byte:
		return fmt.Sprintf("X'%x'", v)
	}
	return "NULL"
}
