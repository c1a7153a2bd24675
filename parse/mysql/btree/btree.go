// Package btree reads the rows of a clustered index of InnoDB: its pages, its records in all row
// formats, off-page values, and the committed versions of rows. It trusts no link and no length.
//
// File names in comments are below storage/innobase of MariaDB/server, unless they name MySQL.
package btree

import (
	"context"
	"encoding/binary"
	"errors"
	"iter"

	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
)

// A Tablespace provides verified pages, as innodb.Tablespace does.
type Tablespace interface {
	Format() innodb.Space
	Read(number uint32, page []byte) error
	Numbers() iter.Seq[uint32]
	Allocation() func(number uint32) (isFree, isKnown bool)
}

// Transactions tells which changes are uncommitted, as innodb.Snapshot does.
type Transactions interface {
	IsUncommitted(transaction uint64) bool
	UndoPage(segment int, number uint32) ([]byte, error)
}

// NoColumn is the Column of a system field, a key prefix and a dropped column.
const NoColumn = -1

// A Field describes one field of the records.
type Field struct {
	Column     int // its number among the stored columns
	FixedSize  int // 0 if the record has its length
	IsNullable bool
	IsLong     bool // its length may take two bytes, and its value may be off-page

	HasDefault bool   // for records that are older than the field
	Default    []byte // nil for NULL

	VersionAdded, VersionDropped int // row versions of MySQL 8.0.29 and later
}

// A Layout describes an index.
type Layout struct {
	Root    uint32
	ID      uint64  // 0: that of the root, or else the lowest in the tablespace
	Key     []Field // DB_TRX_ID and DB_ROLL_PTR follow them
	Rest    []Field
	IsMySQL bool
	// Appended is how many of the fields MySQL before 8.0.29 added instantly.
	Appended int
}

// An Index is an open clustered index. It is safe for concurrent use.
type Index struct {
	// Fields are those of each Row: the key, two system fields, and the rest in their stored order.
	Fields []Field
	// AutoIncrement is the highest value that MariaDB has used, 0 if it is not known.
	AutoIncrement uint64
	// Damage is why the leaves were found by a scan of the tablespace, nil if the tree is whole above them.
	Damage error
	// Doubts say why rows may be wrong.
	Doubts []string

	layout       Layout
	space        Tablespace
	transactions Transactions
	coreFields   int      // that a record has unless it says otherwise
	nullBytes    int      // of such a record, and of a node pointer
	scanned      []uint32 // the leaves, with Damage
	leafCount    int64
}

// Offsets in a page (include/fil0fil.h, page0page.h).
const (
	offPrevious      = 8
	offNext          = 12
	offLSN           = 16
	offType          = 24
	offData          = 38
	offHeapTop       = 40
	offHeapCount     = 42
	offGarbage       = 46
	offInstant       = 50
	offRecordCount   = 54
	offAutoIncrement = 56
	offLevel         = 64
	offIndexID       = 66
	offRecords       = 94

	noPage      = 0xffffffff
	compactFlag = 0x8000 // in the heap count

	typeIndex       = 17855
	typeInstantRoot = 18    // MariaDB
	typeSDI         = 17853 // MySQL
)

// Sizes of the fields that InnoDB adds.
const (
	transactionSize = 6
	pointerSize     = 7
	childSize       = 4
	referenceSize   = 20 // of an off-page value
	maxFields       = 1023
)

// ErrLayout means that a page is intact, but its records are not those of the layout.
var ErrLayout = errors.New("its records do not fit the table definition")

var errForeignPage = errors.New("it is not a page of this table")

func u16(b []byte, at int) int    { return int(binary.BigEndian.Uint16(b[at:])) }
func u32(b []byte, at int) uint32 { return binary.BigEndian.Uint32(b[at:]) }
func u64(b []byte, at int) uint64 { return binary.BigEndian.Uint64(b[at:]) }

// Open reads the levels above the leaves. The error means that no row can be read.
func Open(ctx context.Context, space Tablespace, transactions Transactions, layout Layout) (*Index, error) {
	x := &Index{layout: layout, space: space, transactions: transactions}
	x.Fields = append(x.Fields, layout.Key...)
	x.Fields = append(x.Fields, Field{Column: NoColumn, FixedSize: transactionSize}, Field{Column: NoColumn, FixedSize: pointerSize})
	x.Fields = append(x.Fields, layout.Rest...)
	x.setCoreFields(len(x.fieldsOf(0)) - layout.Appended)

	buffer := pageBuffers.Get().(*[innodb.MaxPageSize]byte)
	defer pageBuffers.Put(buffer)

	root := x.pageIn(buffer)
	if x.Damage = x.readPage(layout.Root, root); errors.Is(x.Damage, innodb.ErrEncrypted) {
		return nil, innodb.ErrEncrypted
	}
	alteration := unknownAlteration
	if x.Damage == nil {
		x.layout.ID, alteration = u64(root, offIndexID), x.readRoot(root)
		x.Damage = x.descend(func(uint32) bool {
			x.leafCount++
			return ctx.Err() == nil
		})
	} else {
		x.Damage = &PageError{layout.Root, x.Damage}
	}
	if x.Damage != nil {
		x.scanned = x.scan(ctx)
		x.leafCount = int64(len(x.scanned))
	}
	if ctx.Err() != nil {
		return nil, ctx.Err()
	}
	if layout.IsMySQL || space.Format().Compressed || alteration == notAltered {
		return x, nil
	}
	return x, x.readMetadata(ctx, alteration)
}

// In returns the same index with another source of its pages.
func (x *Index) In(space Tablespace) *Index {
	other := *x
	other.space = space
	return &other
}

// Bytes returns the size of the leaves.
func (x *Index) Bytes() int64 { return x.leafCount * int64(x.space.Format().Physical) }

// readPage reads a page of this index, as it is stored.
func (x *Index) readPage(number uint32, page []byte) error {
	if err := x.space.Read(number, page); err != nil {
		return err
	}
	kind := u16(page, offType)
	isIndex := kind == typeIndex || kind == typeInstantRoot && !x.layout.IsMySQL
	if !isIndex && kind != typeSDI || x.layout.ID != 0 && u64(page, offIndexID) != x.layout.ID {
		return errForeignPage
	}
	return nil
}
