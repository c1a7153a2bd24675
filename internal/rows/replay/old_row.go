package replay

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
	"github.com/lastwrite/lastwrite/parse/mysql/sqltext"
)

// Every update and delete requires the entire old row, so that it never overwrites a newer write.
// The server finds the row of a BINLOG statement by its key alone, so a locking read precedes it.

// maxCompared is the longest old value that is compared directly. Longer ones are compared by digest.
const maxCompared = 256

// appendComparison appends the condition that the column, called name, has exactly the value v.
// ok is false if SQL cannot express it.
func (c *column) appendComparison(out []byte, name string, v rowlog.Value) (_ []byte, ok bool) {
	const byDigest = "SHA2(CAST(%s AS BINARY), 256) = '%x'"
	switch {
	case v.Null:
		return append(append(out, name...), " IS NULL"...), true
	case c.Type == rowlog.CompressedBlob || c.Type == rowlog.CompressedVarChar:
		digest := sha256.New()
		err := v.Uncompress(digest)
		return fmt.Appendf(out, byDigest, name, digest.Sum(nil)), err == nil
	case len(v.Bytes) > maxCompared && c.Type != rowlog.JSON:
		return fmt.Appendf(out, byDigest, name, sha256.Sum256(v.Bytes)), true
	case c.Type == rowlog.Set:
		return fmt.Appendf(out, "CAST(%s AS UNSIGNED) = %d", name, v.Unsigned()), true
	case c.IsString() && (c.Type != rowlog.Char || !c.isPadded()), c.Type == rowlog.Geometry, c.Type == rowlog.Vector:
		out = append(append(append(out, "CAST("...), name...), " AS BINARY)"...)
	default:
		out = append(out, name...)
	}
	out, ok = c.appendValue(append(out, " = "...), v)
	// The invalid value of an ENUM and a negative zero cannot be assigned, but they can be compared.
	return out, ok || c.Type == rowlog.Enum || bytes.HasSuffix(out, []byte(" -0e+00"))
}

// appendOldRow appends the condition that a row has all comparable values of an image.
func (t *Table) appendOldRow(out []byte, row []rowlog.Value) (_ []byte, isComplete bool) {
	start, isComplete := len(out), true
	for i, v := range row {
		if !t.columns[i].definition.IsGenerated {
			var ok bool
			out, ok = t.appendTerm(out, i, v)
			isComplete = isComplete && ok
		}
	}
	return endTerms(out, start), isComplete && len(out) > start
}

const afterTerm = " AND "

// appendTerm appends the condition that the column i has the value v, and afterTerm. ok is false if the value cannot be compared exactly.
func (t *Table) appendTerm(out []byte, i int, v rowlog.Value) (_ []byte, ok bool) {
	c := &t.columns[i]
	if v.Absent {
		return out, false
	}

	if c.IsString() && slices.Contains(t.key, i) { // the exact comparison cannot use the index
		out, _ = c.appendValue(append(append(out, c.name...), " = "...), v)
		if out = append(out, afterTerm...); c.isPadded() {
			return out, true
		}
	}

	if longer, ok := c.appendComparison(out, c.name, v); ok {
		return append(longer, afterTerm...), true
	}
	return out, false
}

// endTerms makes one condition of the terms that follow the offset start.
func endTerms(out []byte, start int) []byte {
	if len(out) == start {
		return append(out, "TRUE"...)
	}
	return out[:len(out)-len(afterTerm)]
}

func (t *Table) oldRow(row []rowlog.Value) string {
	condition, _ := t.appendOldRow(nil, row)
	return string(condition)
}

// requireOldRow is requireOldRows for a replay, which can also have history rows.
func (s *SQL) requireOldRow(t *Table, row []rowlog.Value) {
	for i, v := range row {
		if t.hasNames && t.columns[i].definition.IsRowEnd && !v.IsEndOfTime() { // no write changes a history row
			return
		}
	}
	s.requireOldRows(t, row)
}

// requireOldRows makes the script fail unless the table has each of some rows, and locks them.
func (s *SQL) requireOldRows(t *Table, rows ...[]rowlog.Value) {
	s.countCopies(t, rows...)
	s.w.WriteString("EXECUTE " + expectFound + ";\n")
}

// RequireNoOtherCopy makes the script fail if a table has more copies of a row than the script has inserted. No key rejects them in a second load.
func (s *SQL) RequireNoOtherCopy(t *Table, row []rowlog.Value, inserted int) {
	s.countCopies(t, row)

	fmt.Fprintf(s.w, "SET @found = @found <= %d OR @lastwrite_is_first_load <=> 1;\nSET @before_commit = IF(@found, @before_commit, 'ROLLBACK');\n", inserted)
	s.w.WriteString("SET SESSION sql_mode = IF(@found, @@SESSION.sql_mode,\n" +
		"  'lastwrite: a restored row was there already; if this file has not been loaded before then SET @lastwrite_is_first_load = 1');\n")
}

// HasKey reports whether the table is known to have a primary key.
func (t *Table) HasKey() bool { return t.key != nil }

// countCopies locks the copies of some rows. It sets @found to their number for one row, and for several to whether each has one.
// Each row has its own subquery: no index may be known, and for one long condition the server might choose none.
func (s *SQL) countCopies(t *Table, rows ...[]rowlog.Value) {
	if t.hasNames {
		counts := lists.Map(rows, func(row []rowlog.Value) string { return lockedCount(t.name, t.oldRow(row)) })
		fmt.Fprintf(s.w, "SELECT %s INTO @found;\n", strings.Join(counts, "\n  AND "))
		return
	}

	s.lookUpColumns(t)
	counts := lists.Map(rows, func(row []rowlog.Value) string {
		return "CONCAT_WS(' AND ', @search" + t.untypedComparisons(row) + "), ' LOCK IN SHARE MODE)'"
	})
	s.w.WriteString("SET @statement = CONCAT('SELECT ', " + strings.Join(counts, ",\n  ' AND ', ") + ", ' INTO @found');\n" + executeStatement)
}

func lockedCount(table, condition string) string {
	return "(SELECT COUNT(*) FROM " + table + " WHERE " + condition + " FOR UPDATE)"
}

// untypedComparisons returns expressions that give the conditions on a row the names from lookUpColumns, each after a comma.
func (t *Table) untypedComparisons(row []rowlog.Value) string {
	var out []byte
	for i, v := range row {
		if condition := t.columns[i].untypedComparison(v); condition != "" {
			out = fmt.Appendf(out, ", REPLACE(%s, '?', @column%d)", sqltext.AppendString(nil, []byte(condition), sqltext.ASCIIOnly), i+1)
		}
	}
	return string(out)
}

// lookUpColumns makes the server supply the names that no file has. The variable of a generated
// or hidden column is NULL, which removes its comparison.
func (s *SQL) lookUpColumns(t *Table) {
	if s.lookedUp == t {
		return
	}
	s.lookedUp = t

	text := func(name string) string {
		return "_utf8mb4 " + string(sqltext.AppendString(nil, []byte(name), sqltext.Unicode))
	}
	where := "WHERE table_schema = " + text(t.Map.Database) + " AND table_name = " + text(t.Map.Table)
	var names, variables []string
	for i := range t.columns {
		names = append(names, fmt.Sprintf("MAX(IF(ordinal_position = %d, CONCAT('`', REPLACE(column_name, '`', '``'), '`'), NULL))", i+1))
		variables = append(variables, fmt.Sprintf("@column%d", i+1))
	}
	fmt.Fprintf(s.w, "SELECT %s INTO %s FROM information_schema.columns %s AND COALESCE(generation_expression, '') = '';\n",
		strings.Join(names, ", "), strings.Join(variables, ", "), where)
	fmt.Fprintf(s.w, "SELECT CONCAT(%s, IF(MAX(table_type) = 'SYSTEM VERSIONED', ' FOR SYSTEM_TIME ALL', ''), ' WHERE TRUE') INTO @search "+
		"FROM information_schema.tables %s;\n", text("(SELECT COUNT(*) FROM "+t.name), where)
}

// untypedComparison returns a condition on the column "?" that holds whatever its sign and its
// character set are, "" if there is none.
func (c column) untypedComparison(v rowlog.Value) string {
	if v.Absent {
		return ""
	}
	c.charset = sqltext.Opaque
	condition, ok := c.appendComparison(nil, "?", v)
	switch {
	case !ok:
		return ""
	case v.Null || len(v.Bytes) > maxCompared:
	case c.IsInteger():
		return fmt.Sprintf("(%s OR ? = %d)", condition, v.Unsigned())
	case c.Type == rowlog.VarChar:
		return fmt.Sprintf("? = X'%x' AND %s", v.Bytes, condition)
	case c.Type == rowlog.Char:
		padded := fmt.Sprintf("X'%x%s'", v.Bytes, strings.Repeat("00", max(0, c.Length-len(v.Bytes))))
		return fmt.Sprintf("(? = X'%x' OR ? = %s) AND CAST(? AS BINARY) IN (X'%[1]x', %[2]s)", v.Bytes, padded)
	}
	return string(condition)
}

// A Child is a table whose rows a foreign key deletes or changes with their parent.
type Child struct {
	Database, Table string
	Columns         []string
	ParentColumns   []int
}

// requireNoChildren makes the script fail if a row of child refers to one of some rows of t.
func (s *SQL) requireNoChildren(t *Table, rows [][]rowlog.Value, child Child) {
	isQuoted := true
	quote := func(name string) string {
		quoted, ok := sqltext.Identifier(name)
		isQuoted = isQuoted && ok
		return quoted
	}
	table := quote(child.Database) + "." + quote(child.Table)
	references := lists.Map(rows, func(row []rowlog.Value) string {
		var conditions []string
		for i, column := range child.ParentColumns {
			value, _ := t.columns[column].appendValue(nil, row[column])
			conditions = append(conditions, quote(child.Columns[i])+" = "+string(value))
		}
		if table == t.name && t.hasNames { // a row may refer to itself
			conditions = append(conditions, "("+t.oldRow(row)+") IS NOT TRUE")
		}
		return lockedCount(table, strings.Join(conditions, " AND "))
	})

	if !isQuoted {
		s.NotRendered("a name in a child table of " + t.name + " cannot be quoted for the client")
		return
	}
	fmt.Fprintf(s.w, "SELECT NOT (%s) INTO @found;\nEXECUTE %s;\n", anyOf(references), expectFound)
}
