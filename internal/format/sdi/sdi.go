// Package sdi reads table definitions from the serialized dictionary information of MySQL 8:
// JSON that InnoDB keeps in each tablespace, and other engines in a .sdi file.
package sdi

import (
	"encoding/json"
	"errors"
	"slices"

	"github.com/lastwrite/lastwrite/internal/format/ddl"
	"github.com/lastwrite/lastwrite/internal/format/frm"
	"github.com/lastwrite/lastwrite/internal/format/rowlog"
)

// MaxSize is more than the definition of any table has.
const MaxSize = 16 << 20

// ErrMalformed means that a file has no readable definition of the table.
var ErrMalformed = errors.New("no table definition")

// actions maps the rules of a foreign key that change child rows.
var actions = map[int]ddl.Action{3: ddl.Cascade, 4: ddl.SetNull}

// Values of mysql/mysql-server sql/dd/types/column.h and index.h.
const (
	hiddenByEngine          = 2 // DB_ROW_ID, DB_TRX_ID, and columns that were dropped instantly
	hiddenBySQL             = 3 // the values of a functional index
	hiddenByUser            = 4
	primaryKey, uniqueIndex = 1, 2
)

// columnTypes maps enum_column_types to the types of a table map.
var columnTypes = map[int]rowlog.ColumnType{
	2: rowlog.Tiny, 3: rowlog.Short, 4: rowlog.Long, 5: rowlog.Float, 6: rowlog.Double, 9: rowlog.LongLong, 10: rowlog.Int24, 14: rowlog.Year,
	15: rowlog.Date, 16: rowlog.VarChar, 17: rowlog.Bit, 18: rowlog.Timestamp, 19: rowlog.DateTime, 20: rowlog.Time, 21: rowlog.Decimal,
	22: rowlog.Enum, 23: rowlog.Set, 24: rowlog.Blob, 25: rowlog.Blob, 26: rowlog.Blob, 27: rowlog.Blob, 29: rowlog.Char, 30: rowlog.Geometry,
	31: rowlog.JSON,
}

// Parse reads the JSON of the table of that name. It does not show whether the table has triggers.
func Parse(text []byte, name string) (*frm.Table, error) {
	var d document
	if err := json.Unmarshal(text, &d); err != nil || d.Type != "Table" || d.Table.Name != name {
		return nil, ErrMalformed
	}
	t := &frm.Table{}
	keyColumns := map[int]int{} // positions in t by those in d, for columns that can identify a row
	for i, c := range d.Table.Columns {
		if c.Hidden == hiddenByEngine || c.Hidden == hiddenBySQL { // no row event has these
			continue
		}
		if !c.Nullable && c.Expression == "" {
			keyColumns[i] = len(t.Columns)
		}
		out := frm.Column{Name: c.Name, Type: columnTypes[c.Type], Collation: c.Collation, Unsigned: c.Unsigned, Generated: c.Expression != ""}
		out.IsAutoIncrement = c.IsAutoIncrement
		for _, label := range c.Elements {
			out.Labels = append(out.Labels, string(label.Name))
		}
		t.Columns = append(t.Columns, out)
	}
	if len(t.Columns) == 0 {
		return nil, ErrMalformed
	}
	if slices.ContainsFunc(d.Table.Columns, func(c column) bool { return c.Expression != "" && c.Hidden != hiddenBySQL }) {
		t.Special = frm.HasGeneratedColumns
	}
	d.addConstraints(t)
	if len(d.Table.Indexes) > 0 { // the server sorts the keys that identify a row first
		t.Key = d.Table.Indexes[0].key(keyColumns)
	}
	return t, nil
}

// key returns the columns of an index that identifies a row, nil for any other.
func (x *index) key(keyColumns map[int]int) (key []int) {
	if x.Hidden || x.Type != primaryKey && x.Type != uniqueIndex {
		return nil
	}
	for _, e := range x.Elements {
		if e.Hidden { // InnoDB appends the other columns of the row
			continue
		}
		position, ok := keyColumns[e.Column]
		if !ok {
			return nil
		}
		key = append(key, position)
	}
	return key
}

func (d *document) columnName(position int) string {
	if position < 0 || position >= len(d.Table.Columns) {
		return ""
	}
	return d.Table.Columns[position].Name
}

// addConstraints adds the checks, unique keys and foreign keys. A key loses its functional parts, which no row event has.
func (d *document) addConstraints(t *frm.Table) {
	t.HasChecks, t.ListsForeignKeys = len(d.Table.Checks) > 0, true
	for _, x := range d.Table.Indexes {
		if x.Hidden || x.Type != primaryKey && x.Type != uniqueIndex {
			continue
		}
		key := frm.UniqueKey{Name: x.Name}
		for _, e := range x.Elements {
			if column := t.ColumnIndex(d.columnName(e.Column)); !e.Hidden && column >= 0 {
				key.Parts = append(key.Parts, frm.KeyPart{Column: column, Length: int(uint16(e.Length))})
			} else if !e.Hidden {
				key.HasUnlistedParts = true
			}
		}
		t.Unique = append(t.Unique, key)
	}
	for _, k := range d.Table.ForeignKeys {
		key := ddl.ForeignKey{
			Child: ddl.NewName(d.Table.Database, d.Table.Name), Parent: ddl.NewName(k.Database, k.Table),
			OnDelete: actions[k.OnDelete], OnUpdate: actions[k.OnUpdate],
		}
		key.Columns, key.ParentColumns = d.keyColumns(&k)
		t.ForeignKeys = append(t.ForeignKeys, key)
	}
}
