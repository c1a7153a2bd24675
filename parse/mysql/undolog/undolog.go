// Package undolog decodes the undo records of MariaDB's InnoDB (MariaDB/server
// storage/innobase/trx/trx0rec.cc trx_undo_rec_get_pars and trx_undo_update_rec_get_update).
package undolog

import (
	"errors"
	"slices"
)

// Record types (include/trx0rec.h).
const (
	updateExisting = 12
	deleteMark     = 14
	emptyTable     = 15
)

// ErrMalformed means that no undo record of an update is at an offset.
var ErrMalformed = errors.New("its undo record is malformed")

// A Pointer is the DB_ROLL_PTR of a row: where the undo record of its last change is.
type Pointer uint64

// IsInsert reports whether the row did not exist before.
func (p Pointer) IsInsert() bool { return p>>55&1 != 0 }

// Place returns the rollback segment, the page and the offset of the record.
func (p Pointer) Place() (segment int, page uint32, offset int) {
	return int(p >> 48 & 0x7f), uint32(p >> 16), int(p & 0xffff)
}

// A Version is a row as it was before one change.
type Version struct {
	Number      uint64 // of the change in its transaction
	IsDeleted   bool
	Transaction uint64 // that wrote this version
	Previous    Pointer
	Fields      []Field // those that the change replaced
}

// A Field is an old value.
type Field struct {
	Position  int    // in the clustered index
	Bytes     []byte // nil for NULL
	IsOffPage bool   // Bytes ends with a reference to the rest
}

// Parse reads the record of an update or a delete. keyFields is the number of fields that identify a row.
func Parse(page []byte, offset, keyFields int) (Version, error) {
	const deletedFlag = 0x20
	c := &cursor{rest: page}
	c.take(offset + 2)
	kind := c.fixed(1) & 0x0f
	v := Version{Number: c.large()}
	c.large() // the table
	v.IsDeleted = c.fixed(1)&deletedFlag != 0
	v.Transaction = c.small()<<32 | c.fixed(4)
	v.Previous = Pointer(c.small()<<32 | c.fixed(4))
	for range keyFields {
		c.value()
	}
	if kind != deleteMark {
		v.Fields = c.fields()
	}
	if c.failed || kind < updateExisting || kind > deleteMark {
		return v, ErrMalformed
	}
	return v, nil
}

// EmptiedTables returns the IDs of the tables that the records between two offsets of a page empty.
func EmptiedTables(page []byte, offset, end int) (tables []uint64) {
	for offset < min(end, len(page)) {
		c := &cursor{rest: page[offset:]}
		next := int(c.fixed(2))
		if c.fixed(1) == emptyTable {
			c.large() // the number of the change
			tables = append(tables, c.large())
		}
		if next <= offset {
			break
		}
		offset = next
	}
	return tables
}

type cursor struct {
	rest   []byte
	failed bool
}

func (c *cursor) take(n int) []byte {
	if n < 0 || n > len(c.rest) {
		c.rest, c.failed = nil, true
		return nil
	}
	b := c.rest[:n]
	c.rest = c.rest[n:]
	return b
}

func (c *cursor) skipIf(marker byte) bool {
	return len(c.rest) > 0 && c.rest[0] == marker && c.take(1) != nil
}

func (c *cursor) fixed(n int) (v uint64) {
	for _, b := range c.take(n) {
		v = v<<8 | uint64(b)
	}
	return v
}

// small reads up to 32 bits. The leading one bits count the bytes that follow (include/mach0data.inl).
func (c *cursor) small() uint64 {
	first := c.fixed(1)
	for more := range 4 {
		if bit := uint64(0x80) >> more; first&bit == 0 {
			return first&(bit-1)<<(8*more) | c.fixed(more)
		}
	}
	return c.fixed(4)
}

func (c *cursor) large() uint64 {
	if c.skipIf(0xff) {
		return c.small()<<32 | c.small()
	}
	return c.small()
}

// fields reads the old values, without those of virtual columns.
func (c *cursor) fields() (fields []Field) {
	const firstVirtual, indexListMarker = 1023, 0xf1
	isFirstVirtual, hasIndexLists := true, false
	for count := c.small(); count > 0 && !c.failed; count-- {
		position := c.small()
		if position < firstVirtual {
			f := c.value()
			f.Position = int(position)
			fields = append(fields, f)
			continue
		}
		if isFirstVirtual {
			isFirstVirtual, hasIndexLists = false, c.skipIf(indexListMarker)
		}
		if hasIndexLists {
			c.take(int(c.fixed(2)) - 2)
		}
		c.value() // old
		c.value() // new
	}
	return fields
}

// value reads a length and that many bytes (trx_undo_rec_get_col_val).
func (c *cursor) value() Field {
	const null, offPage, spatialBits, reference = 0xffffffff, 0xffffffff - 16384, 3 << 12, 20
	switch length := c.small(); {
	case length == null:
		return Field{}
	case length < offPage:
		return Field{Bytes: c.take(int(length))}
	case length > offPage:
		return Field{Bytes: c.take(int((length - offPage) &^ spatialBits)), IsOffPage: true}
	}
	// For a prefix index, more of the value is logged than the record had.
	local := int(c.small())
	logged := c.take(int(c.small() &^ spatialBits))
	if local < reference || local > len(logged) {
		c.failed = true
		return Field{}
	}
	return Field{Bytes: slices.Concat(logged[:local-reference], logged[len(logged)-reference:]), IsOffPage: true}
}
