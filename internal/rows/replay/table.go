package replay

import (
	"bytes"
	"fmt"
	"regexp"
	"slices"
	"strconv"

	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
	"github.com/lastwrite/lastwrite/parse/mysql/sqltext"
	"github.com/lastwrite/lastwrite/parse/mysql/tabledef"
)

// A Table renders the rows of one table under one definition.
type Table struct {
	Map *rowlog.TableMap

	name    string // quoted, with the database
	columns []column
	key     []int
	inexact string // why no row of it can be replayed by plain SQL, "" if it can

	hasNames              bool // the names of the columns are known, and all names can be quoted
	hasChecks, isSequence bool
	hasTriggers           bool
	hasZoneColumns        bool // a stored generated column may depend on the time zone
	hasPrimaryKey         bool // key is that index, and no other unique one
	allowsColumns         bool // an update can be reversed by column

	scratch []byte // in which ByColumn builds its strings
}

type column struct {
	*rowlog.Column
	definition tabledef.Column
	name       string // quoted; @1 if it is unknown
	charset    sqltext.Charset
}

// NewTable combines a table map with the definition at its time. If d is nil, reason says
// why; otherwise a reason says why plain SQL must not be used all the same.
func NewTable(m *rowlog.TableMap, d *tabledef.Table, reason string) *Table {
	t := &Table{Map: m, inexact: reason, hasNames: d != nil && d.Fits(m)}
	fallBack := func(why string) {
		if t.inexact == "" {
			t.inexact = why
		}
	}
	quote := func(name string) string {
		quoted, ok := sqltext.Identifier(name)
		if !ok {
			t.hasNames = false
			fallBack("a name contains a backslash or a control character")
		}
		return quoted
	}
	if d != nil && !d.Fits(m) {
		d = nil
		fallBack("its definition does not match the row events")
	}
	if m.HasTriggers {
		fallBack(HasTriggers)
	}
	t.name = quote(m.Database) + "." + quote(m.Table)
	for i := range m.Columns {
		c := column{Column: &m.Columns[i], name: "@" + strconv.Itoa(i+1), charset: sqltext.Unicode}
		if d != nil {
			c.definition = d.Logged[i]
			c.name, c.charset = quote(c.definition.Name), sqltext.CharsetOf(c.definition.CollationID)
		}
		if c.definition.Plugin != "" || c.Type == rowlog.Geometry {
			c.charset = sqltext.Opaque // a quoted string would be parsed as text
		}
		if !slices.Contains([]string{"", "json", "inet4", "inet6", "uuid"}, c.definition.Plugin) && c.Type != rowlog.Geometry {
			fallBack("a column has the type " + c.definition.Plugin)
		}
		t.columns = append(t.columns, c)
	}
	if d == nil {
		fallBack("its definition is unknown")
	} else {
		t.key, t.hasChecks, t.isSequence = d.Key, d.HasChecks, d.IsSequence && t.hasNames
		t.hasPrimaryKey = d.Key != nil && len(d.Unique) > 0 && d.Unique[0].Name == "PRIMARY"
		fallBack(d.Special)
		t.hasTriggers = reason == HasTriggers || m.HasTriggers
		isOrdinary := t.inexact == "" || t.inexact == HasTriggers || t.inexact == tabledef.HasGeneratedColumns
		t.hasZoneColumns = !d.RecomputesExactly()
		isSpecial := d.IsVersioned || d.IsSequence || t.hasZoneColumns
		t.allowsColumns = t.hasNames && t.key != nil && isOrdinary && !isSpecial
	}
	return t
}

// HasTriggers is the reason for a table whose triggers have already had their effect:
// that is in the row events of other tables.
const HasTriggers = "plain SQL would fire its triggers a second time"

var plainLabel = regexp.MustCompile(`^[A-Za-z0-9_ -]+$`)

// appendValue appends the literal of a value. ok is false if storing the literal would
// not give the same value; the text is then still fit for a comment.
func (c *column) appendValue(out []byte, v rowlog.Value) (_ []byte, ok bool) {
	if v.Null {
		return append(out, "NULL"...), true
	}
	switch c.Type {
	case rowlog.Date, rowlog.Time, rowlog.DateTime, rowlog.Timestamp:
		out, ok = c.AppendTime(append(out, '\''), v)
		return append(out, '\''), ok
	case rowlog.Char:
		if c.isPadded() && len(v.Bytes) < c.Length { // row events omit the padding
			v.Bytes = append(bytes.Clone(v.Bytes), make([]byte, c.Length-len(v.Bytes))...)
		}
		return sqltext.AppendString(out, v.Bytes, c.charset), true
	case rowlog.VarChar, rowlog.Blob:
		return sqltext.AppendString(out, v.Bytes, c.charset), true
	case rowlog.Geometry, rowlog.Vector:
		return sqltext.AppendString(out, v.Bytes, sqltext.Opaque), len(v.Bytes) > 0
	case rowlog.Enum: // by number: a label may look like a number, or like another label
		out, ok = c.AppendNumber(out, v, true)
		if n, labels := v.Unsigned(), c.definition.Labels; ok && n <= uint64(len(labels)) && plainLabel.MatchString(labels[n-1]) {
			out = fmt.Appendf(out, " /* %s */", labels[n-1])
		}
		return out, ok
	}
	number, ok := c.AppendNumber(out, v, c.definition.IsUnsigned)
	if len(number) == len(out) {
		return sqltext.AppendString(out, v.Bytes, sqltext.Opaque), false
	}
	return number, ok
}

// isPadded reports whether a Char column is filled with NUL bytes.
func (c *column) isPadded() bool {
	return c.definition.CollationID == sqltext.BinaryCollation || c.definition.Plugin != ""
}

// A builder collects the SQL of one rows event.
type builder struct {
	*Table
	text    []byte
	inexact string
}

func (b *builder) add(s string) { b.text = append(b.text, s...) }

func (b *builder) value(i int, v rowlog.Value) {
	var ok bool
	if b.text, ok = b.columns[i].appendValue(b.text, v); !ok && b.inexact == "" {
		b.inexact = "no SQL literal reproduces a value of " + b.columns[i].name
	}
}

// list calls item for the columns that want selects, and writes separator between them.
func (b *builder) list(row []rowlog.Value, separator string, want func(i int) bool, item func(i int)) (n int) {
	for i, v := range row {
		switch {
		case b.columns[i].definition.IsGenerated:
		case v.Absent:
			if b.inexact == "" {
				b.inexact = "the row image is partial (binlog_row_image)"
			}
		case want(i):
			if n++; n > 1 {
				b.add(separator)
			}
			item(i)
		}
	}
	return n
}

func all(int) bool { return true }

// insert adds a row to the INSERT statement of the event, and starts it for the first row.
func (b *builder) insert(row []rowlog.Value) {
	if len(b.text) == 0 {
		b.add("INSERT INTO ")
		b.add(b.name)
		b.add(" (")
		b.list(row, ", ", all, func(i int) { b.add(b.columns[i].name) })
		b.add(") VALUES\n  (")
	} else {
		b.text = append(b.text[:len(b.text)-len(";\n")], ",\n  ("...)
	}
	b.list(row, ", ", all, func(i int) { b.value(i, row[i]) })
	b.add(");\n")
}

func (b *builder) update(c *rowlog.Change) {
	changed := func(i int) bool { return !c.Before[i].Equal(c.After[i]) }
	anyChanged := false
	// An assignment keeps ON UPDATE CURRENT_TIMESTAMP from firing.
	assigned := func(i int) bool {
		anyChanged = anyChanged || changed(i)
		return changed(i) || b.columns[i].Type == rowlog.Timestamp || b.columns[i].Type == rowlog.DateTime
	}
	b.add("UPDATE ")
	b.add(b.name)
	b.add(" SET ")
	b.list(c.After, ", ", assigned, func(i int) {
		b.add(b.columns[i].name)
		b.add(" = ")
		b.value(i, c.After[i])
	})
	if !anyChanged && b.inexact == "" {
		b.inexact = "the update changes no column that SQL can assign"
	}
	b.where(c.Before)
}

func (b *builder) delete(row []rowlog.Value) {
	b.add("DELETE FROM ")
	b.add(b.name)
	b.where(row)
}

// where requires the old row.
func (b *builder) where(row []rowlog.Value) {
	b.add("\n  WHERE ")
	var isComplete bool
	if b.text, isComplete = b.appendOldRow(b.text, row); !isComplete && b.inexact == "" {
		b.inexact = "some old values are not logged or cannot be compared"
	}
	if b.key == nil {
		b.add(" LIMIT 1")
	}
	b.add(";\n")
	if b.inexact == "" {
		b.add("EXECUTE " + expectOneRow + ";\n")
	}
}

// maxShown is how many bytes of a value Describe shows.
const maxShown = 200

// Describe returns a row for people: `id` = 7, `name` = 'x'. The caller escapes it for its output.
// It has only the listed columns, if there are any.
func (t *Table) Describe(row []rowlog.Value, columns ...int) string {
	return string(t.appendDescription(nil, row, columns))
}

func (t *Table) appendDescription(out []byte, row []rowlog.Value, columns []int) []byte {
	b := builder{Table: t, text: out}
	b.list(row, ", ", func(i int) bool { return len(columns) == 0 || slices.Contains(columns, i) }, func(i int) {
		b.add(t.columns[i].name)
		b.add(" = ")
		v := row[i]
		v.Bytes = v.Bytes[:min(len(v.Bytes), maxShown)]
		if b.value(i, v); len(v.Bytes) < len(row[i].Bytes) {
			b.add(fmt.Sprintf("... (%d bytes)", len(row[i].Bytes)))
		}
	})
	return b.text
}

// AppendValues appends the literals of a row for people, each after a comma. A value that the image lacks is NULL.
func (t *Table) AppendValues(out []byte, row []rowlog.Value) []byte {
	for i, v := range row {
		v.Null = v.Null || v.Absent
		out, _ = t.columns[i].appendValue(append(out, ", "...), v)
	}
	return out
}

// Identity returns a string that is the same for the versions of one row: the table
// and the bytes of its key, or of all its columns.
func (t *Table) Identity(row []rowlog.Value) string {
	out := []byte(t.name)
	for i, v := range row {
		if t.key == nil || slices.Contains(t.key, i) {
			out = append(strconv.AppendInt(append(out, 0), int64(len(v.Bytes)), 10), v.Bytes...)
		}
	}
	return string(out)
}
