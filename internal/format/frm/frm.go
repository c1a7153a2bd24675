// Package frm reads table definitions from the .frm files of MariaDB and MySQL 5.7
// (MariaDB/server sql/table.cc TABLE_SHARE::init_from_binary_frm_image).
package frm

import (
	"bytes"
	"cmp"

	"github.com/lastwrite/lastwrite/internal/format/ddl"
	"github.com/lastwrite/lastwrite/internal/format/rowlog"
)

// MaxSize is more than any .frm file has.
const MaxSize = 4 << 20

// A Table is the part of a definition that SQL for its rows depends on.
type Table struct {
	Columns []Column
	Key     []int // columns of the primary key, or of a unique key without NULL; nil if there is none
	// Special names a property because of which INSERT, UPDATE and DELETE do not
	// reproduce a row change exactly; "" if there is none.
	Special string

	Unique           []UniqueKey
	ForeignKeys      []ddl.ForeignKey
	ListsForeignKeys bool     // only MySQL 8 stores them with the table
	Defaults         []string // the expressions of default values
	HasChecks        bool
	IsSequence       bool
	IsVersioned      bool
}

// HasGeneratedColumns is a value of Special. An expression can depend on the time zone, sql_mode and other settings.
const HasGeneratedColumns = "plain SQL would compute its generated columns again"

// A Column is one column, hidden ones included.
type Column struct {
	Name      string
	Type      rowlog.ColumnType
	Plugin    string // the name of a data type that a plugin provides: inet6, uuid
	Collation uint16
	Unsigned  bool
	Generated bool     // the server computes it
	Labels    []string // of an ENUM or SET, in the column's character set

	IsAutoIncrement bool
	IsRowEnd        bool // the end of system time

	nullable bool
}

// Parse reads a .frm file.
func Parse(file []byte) (*Table, error) {
	d, err := ParseDefinition(file)
	if err != nil {
		return nil, err
	}
	t := &Table{IsSequence: d.IsSequence, IsVersioned: d.SystemTime != nil, HasChecks: len(d.Checks) > 0}
	for _, f := range d.Fields {
		t.Columns = append(t.Columns, Column{
			Name: f.Name, Type: f.loggedType(), Plugin: f.Plugin, Collation: f.Collation, Unsigned: f.IsUnsigned, Labels: f.Labels,
			Generated: f.Generation != "" || f.IsHidden, IsAutoIncrement: f.IsAutoIncrement, nullable: f.IsNullable,
		})
		t.HasChecks = t.HasChecks || f.Check != ""
		if f.DefaultExpression != "" {
			t.Defaults = append(t.Defaults, f.DefaultExpression)
		}
		if f.Generation != "" {
			t.Special = HasGeneratedColumns
		}
	}
	if p := d.SystemTime; p != nil {
		t.Special = "it is system-versioned"
		t.Columns[p.Start].Generated, t.Columns[p.End].Generated, t.Columns[p.End].IsRowEnd = true, true, true
	}
	if d.IsSequence {
		t.Special = "it is a sequence"
	}
	t.Special = cmp.Or(d.Unsupported, t.Special)
	t.addUniqueKeys(d.Indexes)
	return t, nil
}

// loggedType returns the type as a table map has it.
func (f *Field) loggedType() rowlog.ColumnType {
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
	if len(t.Columns) != len(m.Columns) {
		return false
	}
	for i, c := range t.Columns {
		if c.Type != m.Columns[i].Type {
			return false
		}
	}
	return true
}

// WithoutVersion returns a file of MariaDB without the UUID that each rewrite of it changes.
func WithoutVersion(file []byte) []byte {
	const start, end = headerSize + 2, headerSize + 2 + 16
	if len(file) < end || string(file[headerSize:start]) != "\x00\x10" {
		return file
	}
	return append(bytes.Clone(file[:start]), file[end:]...)
}
