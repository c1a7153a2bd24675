package tabledef

import (
	"cmp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/parse/mysql/frm"
	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
	"github.com/lastwrite/lastwrite/parse/mysql/sqltext"
)

// HasGeneratedColumns is a value of Table.Special. An expression can depend on the time zone, sql_mode and other settings.
const HasGeneratedColumns = "plain SQL would compute its generated columns again"

// A UniqueKey is a primary or unique key. Rows that differ in its parts do not collide in it.
type UniqueKey struct {
	Name  string
	Parts []frm.KeyPart // without the end of system time, and without a period of WITHOUT OVERLAPS
	// HasUnlistedParts means that a period or an expression also belongs to the key.
	HasUnlistedParts bool
	IsHashed         bool // it is too long for an index
}

// describeRows fills the fields that SQL for row events depends on.
func (t *Table) describeRows() {
	d := t.definition
	t.Logged = t.Columns
	for t.IsMySQL && len(t.Logged) > 0 && t.Logged[len(t.Logged)-1].field.IsHidden {
		t.Logged = t.Logged[:len(t.Logged)-1]
	}
	t.HasChecks = len(d.Checks) > 0
	for _, c := range t.Logged {
		t.HasChecks = t.HasChecks || c.field.Check != ""
		if c.field.DefaultExpression != "" && !t.IsMySQL { // MySQL has no sequences
			t.Defaults = append(t.Defaults, c.field.DefaultExpression)
		}
		if c.field.Generation != "" {
			t.Special = HasGeneratedColumns
		}
	}
	switch {
	case t.IsSequence:
		t.Special = "it is a sequence"
	case t.IsVersioned:
		t.Special = "it is system-versioned"
	}
	t.Special = cmp.Or(d.Unsupported, t.Special)
	for number := range d.Indexes {
		t.addUniqueKey(&d.Indexes[number], number == 0)
	}
}

// addUniqueKey relies on the server, which sorts the keys that identify a row first.
func (t *Table) addUniqueKey(x *frm.Index, isFirst bool) {
	if !x.IsUnique() {
		return
	}
	key := UniqueKey{Name: x.Name, HasUnlistedParts: x.HasPeriod, IsHashed: x.IsHashed}
	for _, p := range x.Parts {
		switch {
		case p.Column >= len(t.Logged): // of a functional index
			key.HasUnlistedParts = true
			isFirst = false
		case !t.Logged[p.Column].IsRowEnd:
			key.Parts = append(key.Parts, p.KeyPart)
		}
	}
	canBeAmbiguous := func(p frm.KeyPart) bool { return t.Logged[p.Column].IsNullable || t.Logged[p.Column].IsGenerated }
	if isFirst && !x.IsHashed && !slices.ContainsFunc(key.Parts, canBeAmbiguous) {
		for _, p := range key.Parts {
			t.Key = append(t.Key, p.Column)
		}
	}
	if x.HasPeriod {
		key.Parts = key.Parts[:max(0, len(key.Parts)-2)]
	}
	t.Unique = append(t.Unique, key)
}

// loggedType returns the type as a table map has it.
func loggedType(f *frm.Field) rowlog.ColumnType {
	switch {
	case f.Type == rowlog.NewDate:
		return rowlog.Date
	case f.IsBlob() && f.IsCompressed:
		return rowlog.CompressedBlob
	case f.IsBlob():
		return rowlog.Blob
	case f.IsCompressed:
		return rowlog.CompressedVarChar
	}
	return f.Type
}

// Fits reports whether t has the columns that a table map records.
func (t *Table) Fits(m *rowlog.TableMap) bool {
	return slices.EqualFunc(t.Logged, m.Columns, func(c Column, logged rowlog.Column) bool { return c.Type == logged.Type })
}

// IsComplete reports whether a row image has all values that an INSERT needs. Generated columns follow from
// the others, and MariaDB 11.8 omits them from the images of updates and deletes.
func (t *Table) IsComplete(image []rowlog.Value) bool {
	for i, c := range t.Logged {
		if c.IsInserted && (i >= len(image) || image[i].Absent) {
			return false
		}
	}
	return true
}

// ColumnIndex returns the position of a column in a row image, -1 if there is none of that name.
func (t *Table) ColumnIndex(name string) int {
	return slices.IndexFunc(t.Logged, func(c Column) bool { return strings.EqualFold(c.Name, name) })
}

// PlainColumns defines the visible columns by their types alone, each after a comma. It is "" if that is not possible.
func (t *Table) PlainColumns() (sql string) {
	if t.Unsupported != nil {
		return ""
	}
	for _, c := range t.Logged {
		if c.field.IsHidden {
			continue
		}
		sql += ",\n  " + QuoteName(c.Name) + " " + c.typeSQL()
		if !c.collation.IsBinary() {
			sql += " CHARACTER SET " + c.collation.Charset + " COLLATE " + c.collation.Name
		}
		sql += " NULL"
	}
	if sqltext.CheckClause(sql) != nil {
		return ""
	}
	return sql
}

// AppendPlainValues appends the values of PlainColumns in a row image, each after a comma. One that the image lacks is NULL.
func (t *Table) AppendPlainValues(out []byte, image []rowlog.Value) []byte {
	for i, c := range t.Logged {
		if c.field.IsHidden {
			continue
		}
		out = append(out, ", "...)
		if v := image[i]; v.Null || v.Absent {
			out = append(out, "NULL"...)
		} else if longer, err := c.AppendSQL(out, c.AppendStored([]byte{}, v.Bytes)); err == nil {
			out = longer
		} else {
			out = sqltext.AppendString(out, v.Bytes, sqltext.Opaque)
		}
	}
	return out
}
