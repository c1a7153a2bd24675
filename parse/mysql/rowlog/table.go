package rowlog

import "github.com/lastwrite/lastwrite/parse/mysql/binlog"

// A ColumnType is a field type of the server (MariaDB/server include/mysql_com.h
// enum_field_types).
type ColumnType uint8

// The column types.
const (
	Tiny              ColumnType = 1
	Short             ColumnType = 2
	Long              ColumnType = 3
	Float             ColumnType = 4
	Double            ColumnType = 5
	OldTimestamp      ColumnType = 7
	LongLong          ColumnType = 8
	Int24             ColumnType = 9
	Date              ColumnType = 10
	OldTime           ColumnType = 11
	OldDateTime       ColumnType = 12
	Year              ColumnType = 13
	NewDate           ColumnType = 14 // Date, as table definitions have it
	VarChar           ColumnType = 15
	Bit               ColumnType = 16
	Timestamp         ColumnType = 17
	DateTime          ColumnType = 18
	Time              ColumnType = 19
	CompressedBlob    ColumnType = 140
	CompressedVarChar ColumnType = 141
	Vector            ColumnType = 242 // MySQL
	JSON              ColumnType = 245 // MySQL; that of MariaDB is a Blob
	Decimal           ColumnType = 246
	Enum              ColumnType = 247
	Set               ColumnType = 248
	TinyBlob          ColumnType = 249 // this and the next two only in table definitions
	MediumBlob        ColumnType = 250
	LongBlob          ColumnType = 251
	Blob              ColumnType = 252
	Char              ColumnType = 254
	Geometry          ColumnType = 255
)

// A Column is what a table map records of a column.
type Column struct {
	Type   ColumnType
	Length int // bytes of a Char or VarChar at most; digits of a Decimal
	Scale  int // digits after the point

	size   int // of a value, or of its length if prefixed; -1 if the type is unknown
	prefix bool
}

// A TableMap describes the table of the rows events after it. It has no column names.
type TableMap struct {
	Database, Table string
	Columns         []Column
	HasTriggers     bool // only MariaDB records it

	name string
}

// Name returns database.table.
func (m *TableMap) Name() string { return m.name }

// TableID returns the number that connects a rows event with its table map.
func TableID(e *binlog.Event) uint64 { return littleEndian(e.Body[:min(6, len(e.Body))]) }

// ParseTableMap reads a table map.
func ParseTableMap(e *binlog.Event) (*TableMap, error) {
	const hasTriggers = 1 << 14 // TM_BIT_HAS_TRIGGERS_F
	c := cursor{b: e.Body}
	c.take(6)
	m := &TableMap{HasTriggers: c.u16()&hasTriggers != 0}
	for _, name := range []*string{&m.Database, &m.Table} {
		*name = string(c.text())
		c.take(1)
	}
	m.name = m.Database + "." + m.Table

	types := c.take(c.count())
	meta := cursor{b: c.take(c.count())}
	for _, t := range types {
		m.Columns = append(m.Columns, parseColumn(ColumnType(t), &meta))
	}
	if c.short || meta.short || len(types) == 0 {
		return nil, malformed("table map")
	}
	return m, nil
}

// fixedSizes are the sizes of the types that have no metadata. The three old temporal
// types have these sizes only without fractions, and the table map does not tell.
var fixedSizes = map[ColumnType]int{Tiny: 1, Short: 2, Int24: 3, Long: 4, LongLong: 8, Year: 1, Date: 3, OldTimestamp: 4, OldTime: 3, OldDateTime: 8}

func parseColumn(t ColumnType, meta *cursor) Column {
	c := Column{Type: t, size: -1}
	switch t {
	case Float, Double:
		if size := int(meta.u8()); size == 4*int(t-Float+1) {
			c.size = size
		}
	case Timestamp, DateTime, Time:
		c.Scale = int(meta.u8())
		c.size = c.FixedSize()
	case Decimal:
		c.Length, c.Scale = int(meta.u8()), int(meta.u8())
		c.size = c.FixedSize()
	case Bit:
		if bits := int(meta.u8()) + 8*int(meta.u8()); bits <= 64 {
			c.size = (bits + 7) / 8
		}
	case Blob, CompressedBlob, Geometry, JSON, Vector:
		if size := int(meta.u8()); size >= 1 && size <= 4 {
			c.size, c.prefix = size, true
		}
	case VarChar, CompressedVarChar:
		c.setLength(int(meta.u16()))
	case Char: // the real type, with two bits of the length folded into it
		first, length := meta.u8(), int(meta.u8())
		switch c.Type = ColumnType(first | 0x30); {
		case c.Type == Char:
			c.setLength(length | int(^first&0x30)<<4)
		case (c.Type == Enum || c.Type == Set) && length <= 8:
			c.size = length
		}
	default:
		c.size = c.FixedSize()
	}
	return c
}

// FixedSize returns the bytes of an integer, decimal or temporal value; -1 for other types and for an impossible scale.
func (c *Column) FixedSize() int {
	switch c.Type {
	case Timestamp, DateTime, Time:
		if c.Scale <= 6 {
			return [...]int{4, 5, 3}[c.Type-Timestamp] + (c.Scale+1)/2
		}
	case Decimal:
		if c.Length > 0 && c.Scale <= c.Length {
			return decimalSize(c.Length-c.Scale) + decimalSize(c.Scale)
		}
	}
	if size, ok := fixedSizes[c.Type]; ok {
		return size
	}
	return -1
}

func (c *Column) setLength(n int) {
	c.Length, c.size, c.prefix = n, 1, true
	if n > 255 {
		c.size = 2
	}
}
