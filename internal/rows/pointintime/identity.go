package pointintime

import (
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
	"github.com/lastwrite/lastwrite/parse/mysql/tabledef"
)

// A rowIdentity is the columns by which a later write is matched with a row of the mistake: the key, or else all that SQL compares exactly.
// With fewer columns, more rows match, and none is missed.
type rowIdentity struct {
	definition *tabledef.Table
	columns    []*tabledef.Column
	names      []string // in lower case
	isModified []bool   // a schema change may have made the column signed or unsigned
	isKey      bool     // the columns are unique
	hasText    bool
}

// identityOf returns nil if no such column is known.
func identityOf(t *table, isMySQL bool) *rowIdentity {
	d := tabledef.Outline(t.firstDefinition(), isMySQL)
	if d == nil {
		return nil
	}

	id := &rowIdentity{definition: d}
	for _, part := range d.ClusteredKey {
		id.add(t, &d.Columns[part.Column])
	}
	if id.isKey = len(id.columns) == len(d.ClusteredKey) && len(id.columns) > 0; !id.isKey {
		*id = rowIdentity{definition: d}
		for i := range d.Columns {
			id.add(t, &d.Columns[i])
		}
	}

	if len(id.columns) == 0 {
		return nil
	}
	return id
}

// firstDefinition returns the statements that created a table, or the one that it is a copy of.
func (t *table) firstDefinition() string {
	if t.origin != nil {
		return strings.Join(t.origin.Statements, ";\n")
	}
	if len(t.changes) == 0 || t.changes[0].statement == nil {
		return ""
	}
	if t.template != nil {
		return t.template.firstDefinition()
	}
	return string(t.changes[0].statement.Text)
}

// add leaves out a column whose values a dump may have rounded, or SQL cannot compare, or whose type may have changed.
func (id *rowIdentity) add(t *table, c *tabledef.Column) {
	name := strings.ToLower(c.Name)
	isInexact := slices.Contains([]rowlog.ColumnType{rowlog.Float, rowlog.JSON, rowlog.Geometry, rowlog.Vector, rowlog.CompressedBlob, rowlog.CompressedVarChar}, c.Type)
	if isInexact || c.IsGenerated || !slices.Contains(t.columns, name) || t.mayHaveRetyped(c) {
		return
	}
	id.columns, id.names = append(id.columns, c), append(id.names, name)
	id.isModified = append(id.isModified, t.modifies(c))
	id.hasText = id.hasText || isString(c)
}

func isString(c *tabledef.Column) bool {
	return c.Plugin == "" && (c.Type == rowlog.Char || c.Type == rowlog.VarChar || c.Type == rowlog.Blob)
}

// mayHaveRetyped is about what a table map does not show: the labels of a column, and its plugin. Strings are passed as their bytes.
func (t *table) mayHaveRetyped(c *tabledef.Column) bool {
	return (c.Plugin != "" || c.Labels != nil) && t.modifies(c)
}

// modifies reports whether a logged schema change may have defined a column again.
func (t *table) modifies(c *tabledef.Column) bool {
	return t.template != nil && t.template.modifies(c) || slices.ContainsFunc(t.changes, func(change *change) bool {
		if change.statement == nil {
			return false
		}
		text := string(change.statement.Text)
		words := ddl.Keywords(text)
		return (words["MODIFY"] || words["CHANGE"]) && strings.Contains(strings.ToLower(text), strings.ToLower(c.Name))
	})
}

// positions returns where the rows of a table map have the columns, nil if that is not known. It accepts nil.
func (id *rowIdentity) positions(columns []string, m *tableMap) (all []int) {
	if id == nil || len(m.Columns) < len(columns) {
		return nil
	}
	for _, name := range id.names {
		i := slices.Index(columns, name)
		if i < 0 {
			return nil
		}
		all = append(all, i)
	}
	return all
}

// automatic returns the columns that the server may set in any update.
func (id *rowIdentity) automatic(columns []string, m *tableMap) (names []string) {
	for i, name := range columns {
		at := slices.IndexFunc(id.definition.Columns, func(c tabledef.Column) bool { return strings.EqualFold(c.Name, name) })
		isAutomatic := m.Columns[i].Type == rowlog.Timestamp || m.Columns[i].Type == rowlog.DateTime // for a column that was added since
		if at >= 0 {
			isAutomatic = id.definition.Columns[at].UpdatesToNow || id.definition.Columns[at].IsGenerated
		}
		if isAutomatic {
			names = append(names, name)
		}
	}
	return names
}

// literals returns the values of an image, for an INSERT in UTC into columns of the types that the table has.
func (id *rowIdentity) literals(m *tableMap, image []rowlog.Value, positions []int) (_ string, ok bool) {
	var out []byte
	for n, i := range positions {
		if n > 0 {
			out = append(out, ',')
		}
		if id.isModified[n] && m.Columns[i].IsInteger() && len(image[i].Bytes) > 0 && image[i].Signed() < 0 {
			return "", false
		}
		if out, ok = appendLiteral(out, id.columns[n], &m.Columns[i], image[i]); !ok {
			return "", false
		}
	}
	return string(out), ok
}

// appendLiteral takes the type from the table map, since a schema change may have widened it.
func appendLiteral(out []byte, defined *tabledef.Column, logged *rowlog.Column, v rowlog.Value) (_ []byte, ok bool) {
	switch {
	case v.Absent:
		return nil, false
	case v.Null:
		return append(out, "NULL"...), true
	case defined.Plugin != "":
		out, err := defined.AppendSQL(out, defined.AppendStored([]byte{}, v.Bytes))
		return out, err == nil && logged.Type == defined.Type
	}

	switch logged.Type {
	case rowlog.Char, rowlog.VarChar, rowlog.Blob:
		return fmt.Appendf(out, "X'%x'", v.Bytes), isString(defined)
	case rowlog.Date, rowlog.Time, rowlog.DateTime, rowlog.Timestamp:
		out, ok = logged.AppendTime(append(out, '\''), v)
		return append(out, '\''), ok
	}
	return logged.AppendNumber(out, v, defined.IsUnsigned || logged.Type == rowlog.Enum)
}

// quoted returns the columns, each after a prefix.
func (id *rowIdentity) quoted(prefix string) []string {
	return lists.Map(id.columns, func(c *tabledef.Column) string { return prefix + tabledef.QuoteName(c.Name) })
}

// index returns the parts of an index that fits any limit on its length.
func (id *rowIdentity) index() string {
	const parts, prefix = 3, "(32)"
	names := id.quoted("")[:min(parts, len(id.columns))]
	for i := range names {
		if c := id.columns[i]; isString(c) && (c.IsLong || c.Type == rowlog.Blob) {
			names[i] += prefix
		}
	}
	return strings.Join(names, ", ")
}
