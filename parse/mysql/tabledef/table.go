// Package tabledef is the model of a table: its columns, keys and partitions, the layout of its records in InnoDB
// and in row events, its CREATE TABLE statement, and SQL or JSON for its values.
package tabledef

import (
	"errors"
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
	"github.com/lastwrite/lastwrite/parse/mysql/frm"
	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
	"github.com/lastwrite/lastwrite/parse/mysql/sdi"
)

const innoDB = "InnoDB"

// A Table is a table of MariaDB or MySQL 8.
type Table struct {
	Database, Name string    // a .frm file has neither: the caller sets them
	Engine         string    // of the partitions, if there are any
	Columns        []Column  // in the order of the definition, with hidden and virtual ones
	ClusteredKey   []KeyPart // nil if InnoDB clusters by DB_ROW_ID

	HasFulltext, IsPartitioned, IsSequence, IsVersioned, IsMySQL bool

	ForeignKeys   []ForeignKey // a .frm file has none: the caller sets them
	AutoIncrement uint64       // the next value, 0 for none; MySQL records a lower bound, otherwise the caller sets it
	Storage       []Storage    // MySQL only: one for each partition

	// Unsupported says why stored values cannot be read, nil if they can. Row events can be written all the same.
	Unsupported error

	Logged []Column // those of a row event: without the ones that MySQL adds after them
	Key    []int    // columns of the primary key, or of a unique key without NULL; nil if there is none
	Unique []UniqueKey
	// Special names a property because of which INSERT, UPDATE and DELETE do not
	// reproduce a row change exactly; "" if there is none.
	Special   string
	Defaults  []string // the expressions of default values
	HasChecks bool

	definition *frm.Definition
	givenSQL   string // what follows the name in the statement of a Schema
}

// A KeyPart is a column of the clustered key.
type KeyPart struct {
	Column      int
	PrefixBytes int // 0 for the whole value
}

// A ForeignKey is a constraint.
type ForeignKey = sdi.ForeignKey

// Storage locates the clustered index of a table or partition.
type Storage = sdi.Storage

// FromFRM reads a .frm file. The result refers to file.
func FromFRM(file []byte) (*Table, error) {
	d, err := frm.ParseDefinition(file)
	if err != nil {
		return nil, err
	}
	t := &Table{}
	t.define(d)
	if t.Engine == innoDB && len(d.Indexes) > 0 && t.canCluster(&d.Indexes[0]) {
		t.clusterBy(&d.Indexes[0])
	}
	return t, nil
}

// FromSDI reads the JSON of a MySQL 8 table.
func FromSDI(document []byte) (*Table, error) {
	d, err := sdi.ParseDefinition(document)
	if err != nil {
		return nil, err
	}
	t := &Table{Database: d.Database, Name: d.Name, IsMySQL: true, ForeignKeys: d.ForeignKeys, Storage: d.Storage}
	t.define(&d.Definition)
	for i := range t.Columns {
		c := &t.Columns[i]
		if c.IsAutoIncrement {
			t.AutoIncrement = d.UsedAutoIncrement + 1
		}
		if c.Placement = d.Placements[i]; c.IsSystem {
			c.FixedSize, c.encoding = min(c.field.Length, 8), unsignedInteger
			c.size = c.FixedSize
		}
	}
	if t.Engine == innoDB && d.HasClusteredKey && len(d.Indexes) > 0 {
		t.clusterBy(&d.Indexes[0])
	}
	return t, nil
}

func (t *Table) define(d *frm.Definition) {
	t.definition, t.Engine = d, d.Engine
	t.IsPartitioned, t.IsSequence, t.IsVersioned = d.Partitioning != "", d.IsSequence, d.SystemTime != nil
	t.HasFulltext = slices.ContainsFunc(d.Indexes, func(x frm.Index) bool { return x.Kind == frm.FulltextIndex })
	if d.Unsupported != "" {
		t.Unsupported = errors.New(d.Unsupported)
	}
	t.Columns = slices.Grow(t.Columns, len(d.Fields))
	for i := range d.Fields {
		c, err := t.newColumn(&d.Fields[i])
		if err != nil && t.Unsupported == nil {
			t.Unsupported = fmt.Errorf("column %q %w", d.Fields[i].Name, err)
		}
		t.Columns = append(t.Columns, c)
	}
	if p := d.SystemTime; p != nil {
		t.Columns[p.Start].setSystemTime(rowStart)
		t.Columns[p.End].setSystemTime(rowEnd)
	}
	t.describeRows()
}

// Constraints returns the foreign keys of a table with the names in lower case, as statements are compared.
func Constraints(database, table string, keys []ForeignKey) (constraints []ddl.ForeignKey) {
	actions := map[string]ddl.Action{"CASCADE": ddl.Cascade, "SET NULL": ddl.SetNull}
	for _, k := range keys {
		constraints = append(constraints, ddl.ForeignKey{
			Child: ddl.NewName(database, table), Parent: ddl.NewName(k.ParentDatabase, k.ParentTable), Columns: k.Columns, ParentColumns: k.ParentColumns,
			OnDelete: actions[k.OnDelete], OnUpdate: actions[k.OnUpdate],
		})
	}
	return constraints
}

// canCluster reports whether the server takes an index for the primary key (sql/table.cc init_from_binary_frm_image).
func (t *Table) canCluster(x *frm.Index) bool {
	if x.Kind != frm.UniqueIndex || x.IsHashed {
		return x.Kind == frm.PrimaryIndex
	}
	return !slices.ContainsFunc(x.Parts, func(p frm.IndexPart) bool {
		c := &t.Columns[p.Column]
		isWhole := c.prefixBytes(p) == 0 || c.field.Type == rowlog.TinyBlob && p.Length == 255
		return c.IsNullable || !isWhole
	})
}

func (t *Table) clusterBy(x *frm.Index) {
	for _, p := range x.Parts {
		t.ClusteredKey = append(t.ClusteredKey, KeyPart{p.Column, t.Columns[p.Column].prefixBytes(p)})
	}
}
