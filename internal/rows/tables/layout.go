package tables

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/parse/mysql/btree"
	"github.com/lastwrite/lastwrite/parse/mysql/innodict"
	"github.com/lastwrite/lastwrite/parse/mysql/tabledef"
)

const (
	// documentID is the column that InnoDB adds for a full-text index. It stays when the index is dropped.
	documentID     = "FTS_DOC_ID"
	documentIDSize = 8
	rowIDSize      = 6
	maxFixedSize   = 768 // DICT_MAX_FIXED_COL_LEN
	firstRoot      = 3   // of the clustered index in a file-per-table tablespace of MariaDB
)

var errDictionaryDiffers = errors.New("its .frm file does not fit InnoDB's dictionary, as after an interrupted ALTER TABLE")

// A Column is a stored column of a table.
type Column struct {
	*tabledef.Column
	Ordinal int // among all columns of the definition, as in row events
	Stored  int // among the stored ones
}

// StoredColumns returns the columns that the records of a table have, without InnoDB's own.
func StoredColumns(d *tabledef.Table) (columns []Column) {
	for i := range d.Columns {
		if c := &d.Columns[i]; !c.IsVirtual && !c.IsSystem {
			columns = append(columns, Column{c, i, len(columns)})
		}
	}
	return columns
}

func columnNamed(columns []Column, name string) int {
	return slices.IndexFunc(columns, func(c Column) bool { return strings.EqualFold(c.Name, name) })
}

func fitsDictionary(columns []Column, t *innodict.Table) bool {
	listed := t.Columns
	if len(listed) == len(columns)+1 && listed[len(columns)].Name == documentID {
		listed = listed[:len(columns)]
	}
	return slices.EqualFunc(columns, listed, func(c Column, l innodict.Column) bool {
		return strings.EqualFold(c.Name, l.Name) && (c.FixedSize == 0 || c.FixedSize == l.Length)
	})
}

// A keyPart is a field of the clustered key.
type keyPart struct {
	Column
	prefixBytes int
}

// clusteredKey prefers the dictionary: after ALTER TABLE, InnoDB may cluster by another key than a new table would.
func clusteredKey(d *tabledef.Table, columns []Column, listed *innodict.Table) (key []keyPart, err error) {
	var parts []innodict.KeyPart
	for _, p := range d.ClusteredKey {
		parts = append(parts, innodict.KeyPart{Column: d.Columns[p.Column].Name, PrefixBytes: p.PrefixBytes})
	}
	if listed != nil {
		parts = listed.Key
	}
	for _, p := range parts {
		at := columnNamed(columns, p.Column)
		if at < 0 {
			return nil, errDictionaryDiffers
		}
		key = append(key, keyPart{columns[at], p.PrefixBytes})
	}
	return key, nil
}

// layout arranges the fields as MariaDB's dict/dict0dict.cc does in dict_index_build_internal_clust and dict_index_add_col.
func (t *Table) layout(p place, hasDocumentID bool) btree.Layout {
	layout := btree.Layout{Root: firstRoot}
	rest := slices.Clone(t.stored)
	for _, part := range t.key {
		layout.Key = append(layout.Key, p.field(part.Column, part.prefixBytes))
		rest = slices.DeleteFunc(rest, func(c Column) bool { return c == part.Column && part.prefixBytes == 0 })
	}
	if len(t.key) == 0 {
		layout.Key = []btree.Field{{Column: btree.NoColumn, FixedSize: rowIDSize}}
	}
	slices.SortStableFunc(rest, func(a, b Column) int { return cmp.Compare(a.PhysicalPosition, b.PhysicalPosition) })
	for _, c := range rest {
		layout.Rest = append(layout.Rest, p.field(c, 0))
	}
	if hasDocumentID {
		layout.Rest = append(layout.Rest, btree.Field{Column: len(t.stored), FixedSize: documentIDSize})
	}
	if t.Definition.IsMySQL { // the definitions come first
		layout.Root = firstRoot + 1
		layout.IsMySQL = true
	}
	if p.listed != nil {
		layout.Root, layout.ID = p.listed.Root, p.listed.IndexID
	}
	if s := p.mysql; s != nil {
		layout.Root, layout.ID, layout.IsMySQL = s.RootPage, s.IndexID, true
		if s.InstantColumns > 0 {
			layout.Appended = len(slices.DeleteFunc(slices.Clone(t.stored), func(c Column) bool { return c.VersionAdded > 0 })) - s.InstantColumns
		}
	}
	return layout
}

func (p place) field(c Column, prefixBytes int) btree.Field {
	f := btree.Field{
		Column: c.Stored, FixedSize: c.FixedSize, IsNullable: c.IsNullable, IsLong: c.IsLong,
		HasDefault: c.HasInstantDefault, Default: c.InstantDefault, VersionAdded: c.VersionAdded, VersionDropped: c.VersionDropped,
	}
	if p.listed != nil {
		f.IsNullable = p.listed.Columns[c.Stored].IsNullable
	}
	if prefixBytes > 0 {
		f.Column, f.FixedSize = btree.NoColumn, min(f.FixedSize, prefixBytes)
	}
	if c.VersionDropped > 0 {
		f.Column = btree.NoColumn
	}
	if f.FixedSize > maxFixedSize {
		f.FixedSize = 0
	}
	return f
}
