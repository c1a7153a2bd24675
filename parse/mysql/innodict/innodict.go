// Package innodict reads InnoDB's own data dictionary, as of the last commit: the SYS_ tables of
// MariaDB (storage/innobase/include/dict0boot.h), and the SDI of MySQL 8.
package innodict

import (
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"strings"

	"github.com/lastwrite/lastwrite/parse/mysql/btree"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
)

// A Table is a table, or one partition of it.
type Table struct {
	Name        string // as file names have it: "shop/orders#P#p0"
	ID          uint64
	Space, Root uint32
	IndexID     uint64 // of the clustered index
	IsDiscarded bool
	Columns     []Column // the stored ones
	Key         []KeyPart
	ForeignKeys []*ForeignKey
}

// A Column is a stored column.
type Column struct {
	Name       string
	Length     int
	IsNullable bool
}

// A KeyPart is a field of the clustered key.
type KeyPart struct {
	Column      string
	PrefixBytes int
}

// A ForeignKey is a constraint of its child table.
type ForeignKey struct {
	Name                   string
	Child, Parent          string // as in Table.Name
	Columns, ParentColumns []string
	OnDelete, OnUpdate     string // as in SQL; "" for RESTRICT
}

// A row has the fields of a record without the two system fields.
type row []btree.Value

func (r row) text(i int) string { return string(r[i].Bytes) }

// eachRow reads a whole index, or fails.
func eachRow(ctx context.Context, space btree.Tablespace, s *innodb.Snapshot, layout btree.Layout, visit func(row)) error {
	index, err := btree.Open(ctx, space, s, layout)
	if err != nil {
		return err
	}
	r := index.NewReader()
	walkErr := index.Leaves(func(number uint32) bool {
		var rows []btree.Row
		rows, err = r.Leaf(number)
		for i := 0; i < len(rows) && err == nil; i++ {
			if err = r.Complete(&rows[i]); err == nil {
				visit(append(rows[i].Values[:len(layout.Key)], rows[i].Values[len(layout.Key)+2:]...))
			}
		}
		return err == nil
	})
	return cmp.Or(err, walkErr)
}

type reader struct {
	ctx      context.Context
	snapshot *innodb.Snapshot
	system   btree.Tablespace
	header   []byte // of the dictionary
	tables   map[string]*Table
	byID     map[uint64]*Table
	byIndex  map[uint64]*Table
	err      error
}

// read visits the rows of a SYS_ table. They are all ROW_FORMAT=REDUNDANT, which needs no field sizes.
func (r *reader) read(name string, root uint32, id uint64, keyFields, otherFields int, visit func(row)) {
	layout := btree.Layout{Root: root, ID: id, Key: make([]btree.Field, keyFields)}
	for range otherFields { // old records of SYS_INDEXES lack the last
		layout.Rest = append(layout.Rest, btree.Field{HasDefault: true})
	}
	if err := eachRow(r.ctx, r.system, r.snapshot, layout, visit); err != nil && r.err == nil {
		r.err = fmt.Errorf("%s: %w", name, err)
	}
}

// The header of the dictionary, and the offsets of the numbers of root pages in it.
const (
	headerPage  = 7
	tablesRoot  = 70
	columnsRoot = 78
	indexesRoot = 82
	fieldsRoot  = 86
)

func (r *reader) root(at int) uint32 { return binary.BigEndian.Uint32(r.header[at:]) }

// readTables returns a reader that knows the tables and their clustered indexes.
func readTables(ctx context.Context, s *innodb.Snapshot, system btree.Tablespace) (*reader, error) {
	r := &reader{ctx: ctx, snapshot: s, system: system, tables: map[string]*Table{}, byID: map[uint64]*Table{}, byIndex: map[uint64]*Table{}}
	r.header = make([]byte, system.Format().Physical)
	if err := system.Read(headerPage, r.header); err != nil {
		return nil, &btree.PageError{Number: headerPage, Cause: err}
	}
	r.read("SYS_TABLES", r.root(tablesRoot), 1, 1, 7, r.addTable)
	r.read("SYS_INDEXES", r.root(indexesRoot), 3, 2, 6, r.addIndex)
	return r, r.err
}

// Read returns the tables of MariaDB by name.
func Read(ctx context.Context, s *innodb.Snapshot) (map[string]*Table, error) {
	if s.System() == nil {
		return nil, errors.New("the system tablespace is missing")
	}
	r, err := readTables(ctx, s, s.System())
	if err != nil {
		return nil, err
	}
	r.read("SYS_COLUMNS", r.root(columnsRoot), 2, 2, 5, r.addColumn)
	r.read("SYS_FIELDS", r.root(fieldsRoot), 4, 2, 1, r.addField)
	keys, _ := r.readForeignKeys()
	if r.err != nil {
		return nil, r.err
	}
	for _, k := range keys {
		if t := r.tables[k.Child]; t != nil {
			t.ForeignKeys = append(t.ForeignKeys, k)
		}
	}
	return r.tables, nil
}

func (r *reader) addTable(v row) {
	const name, id, flags, space, discarded = 0, 1, 5, 7, 1 << 5
	t := &Table{Name: v.text(name), ID: v[id].Number(), Space: uint32(v[space].Number()), IsDiscarded: v[flags].Number()&discarded != 0}
	r.tables[t.Name], r.byID[t.ID] = t, t
}

func (r *reader) addColumn(v row) {
	const table, name, flags, length = 0, 2, 4, 5
	const notNull, virtual = 256, 8192 // include/data0type.h
	if t := r.byID[v[table].Number()]; t != nil && v[flags].Number()&virtual == 0 {
		t.Columns = append(t.Columns, Column{v.text(name), int(v[length].Number()), v[flags].Number()&notNull == 0})
	}
}

func (r *reader) addIndex(v row) {
	const table, id, flags, root, clustered = 0, 1, 4, 6, 1
	if t := r.byID[v[table].Number()]; t != nil && v[flags].Number()&clustered != 0 {
		t.IndexID, t.Root = v[id].Number(), uint32(v[root].Number())
		r.byIndex[t.IndexID] = t
	}
}

// addField reads a position, which moves to the upper half if any field of the index has a prefix
// or is descending (dict/dict0load.cc dict_load_field_low).
func (r *reader) addField(v row) {
	const index, position, column, prefixBits = 0, 1, 2, 0x7fff
	if t := r.byIndex[v[index].Number()]; t != nil {
		part := KeyPart{Column: v.text(column)}
		if n := v[position].Number(); len(t.Key) == 0 || n > 0xffff {
			part.PrefixBytes = int(n & prefixBits)
		}
		t.Key = append(t.Key, part)
	}
}

func (r *reader) readForeignKeys() (all []*ForeignKey, hasTables bool) {
	keys, columns := r.tables["SYS_FOREIGN"], r.tables["SYS_FOREIGN_COLS"]
	if keys == nil || columns == nil {
		return nil, false
	}
	byName := map[string]*ForeignKey{}
	r.read(keys.Name, keys.Root, keys.IndexID, 1, 3, func(v row) {
		const id, child, parent, flags = 0, 1, 2, 3
		actions := v[flags].Number() >> 24 // include/dict0mem.h dict_foreign_t
		name := constraintName(v.text(id))
		k := &ForeignKey{Name: name, Child: v.text(child), Parent: v.text(parent), OnDelete: action(actions, 1, 2, 16), OnUpdate: action(actions, 4, 8, 32)}
		all = append(all, k)
		byName[v.text(id)] = k
	})
	r.read(columns.Name, columns.Root, columns.IndexID, 2, 2, func(v row) {
		const id, child, parent = 0, 2, 3
		if k := byName[v.text(id)]; k != nil {
			k.Columns, k.ParentColumns = append(k.Columns, v.text(child)), append(k.ParentColumns, v.text(parent))
		}
	})
	return all, true
}

func action(flags, cascade, setNull, noAction uint64) string {
	switch {
	case flags&cascade != 0:
		return "CASCADE"
	case flags&setNull != 0:
		return "SET NULL"
	case flags&noAction != 0:
		return "NO ACTION"
	}
	return ""
}

// constraintName returns the name in the ID of a foreign key: database/name, or since MariaDB 12 database/table,
// the byte 0xff, and the name (MDEV-28933).
func constraintName(id string) string {
	if _, name, ok := strings.Cut(id, "\xff"); ok {
		return name
	}
	_, name, _ := strings.Cut(id, "/")
	return name
}
