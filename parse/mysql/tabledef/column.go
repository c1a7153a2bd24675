package tabledef

import (
	"bytes"
	"errors"
	"fmt"

	"github.com/lastwrite/lastwrite/parse/mysql/charset"
	"github.com/lastwrite/lastwrite/parse/mysql/frm"
	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
	"github.com/lastwrite/lastwrite/parse/mysql/sdi"
	"github.com/lastwrite/lastwrite/parse/mysql/sqltext"
)

// A Column is a column, and the way in which InnoDB stores it. Its methods are safe for concurrent use.
type Column struct {
	Name            string
	IsNullable      bool
	IsVirtual       bool // not in the record
	IsData          bool // stored and not internal: the inserted and the stored generated columns
	IsInserted      bool // belongs in the column list of INSERT
	IsAutoIncrement bool
	FixedSize       int  // dtype_get_fixed_size_low for ROW_FORMAT=COMPACT; 0 if the size varies
	IsLong          bool // DATA_BIG_COL: its length can take two bytes
	sdi.Placement        // MySQL only

	Type         rowlog.ColumnType // as a table map has it
	Plugin       string            // the name of a data type that a plugin provides: inet6, uuid
	CollationID  uint16
	Labels       []string // of an ENUM or SET, in the column's character set
	IsUnsigned   bool
	IsGenerated  bool // the server computes it
	UpdatesToNow bool // ON UPDATE CURRENT_TIMESTAMP
	IsRowEnd     bool // the end of system time

	field      *frm.Field
	encoding   encoding
	size       int // of every value; 0 for strings
	maxSize    int // of a string
	logged     rowlog.Column
	collation  charset.Collation
	quoting    sqltext.Charset
	padding    []byte // the space of a CHAR
	usesLabels bool   // the labels of an ENUM or SET identify its values
	systemTime string // rowStart, rowEnd or ""
}

const rowStart, rowEnd = "ROW START", "ROW END"

// An encoding is a way to store values (storage/innobase/handler/ha_innodb.cc get_innobase_type_from_mysql_type).
type encoding uint8

const (
	signedInteger   encoding = iota // big-endian, with the sign bit inverted
	unsignedInteger                 // big-endian
	year
	fraction // FLOAT, DOUBLE and DECIMAL, as in the binary log
	date     // a signedInteger
	temporal // as in the binary log
	oldTemporal
	labelled // ENUM and SET: an unsignedInteger
	text     // also byte strings, geometries and vectors
	binaryJSON
	address
	uuid
	oldUUID
)

// maxValueSize is the limit of max_allowed_packet.
const maxValueSize = 1 << 30

func (t *Table) newColumn(f *frm.Field) (Column, error) {
	c := Column{
		Name: f.Name, IsNullable: f.IsNullable, IsVirtual: f.IsVirtual, IsAutoIncrement: f.IsAutoIncrement, IsData: !f.IsVirtual && !f.IsHidden,
		Placement: sdi.Placement{PhysicalPosition: -1}, field: f, logged: rowlog.Column{Type: f.Type},
		Type: loggedType(f), Plugin: f.Plugin, CollationID: f.Collation, Labels: f.Labels, IsUnsigned: f.IsUnsigned,
		IsGenerated: f.Generation != "" || f.IsHidden, UpdatesToNow: f.UpdatesToNow,
	}
	c.IsInserted = c.IsData && f.Generation == ""
	c.collation, _ = charset.ByID(sqltext.BinaryCollation, t.IsMySQL)
	if c.hasCollation() {
		var isKnown bool
		if c.collation, isKnown = charset.ByID(f.Collation, t.IsMySQL); !isKnown {
			return c, fmt.Errorf("has the unknown collation %d", f.Collation)
		}
		c.quoting = sqltext.CharsetOf(f.Collation)
	}
	var err error
	switch {
	case f.IsVirtual && f.IsHidden: // its type does not matter
		c.encoding = text
	case c.isPlugin():
		err = c.setPluginType(t.definition.ServerVersion)
	default:
		err = c.setType()
	}
	if f.Type == rowlog.Char && f.Length > 255*c.collation.MaxBytes && c.FixedSize > 0 {
		err = errors.New("is too long for CHAR")
	}
	if err == nil && c.size <= 0 && c.encoding != text && c.encoding != binaryJSON {
		err = errors.New("has an impossible size")
	}
	c.FixedSize, c.IsLong = max(c.FixedSize, c.size), c.maxSize > 255
	return c, err
}

func (c *Column) setSystemTime(end string) {
	c.systemTime = end
	c.IsRowEnd = end == rowEnd
	c.IsInserted = true
	c.IsData = true
	c.IsGenerated = true
}

// Fold returns bytes that are equal for all strings that a key of the column may consider equal.
// prefix is the number of indexed bytes, 0 for all.
func (c *Column) Fold(value []byte, prefix int) []byte {
	if !c.collation.IsBinary() {
		return c.collation.Fold(value, prefix/c.collation.MaxBytes)
	}
	if prefix > 0 {
		value = value[:min(prefix, len(value))]
	}
	return bytes.TrimRight(value, "\x00")
}

// HasPlaceholder reports whether NULL or an empty value can stand for a lost one. A spatial index takes neither.
func (c *Column) HasPlaceholder() bool {
	return c.IsNullable || c.size == 0 && c.field.Type != rowlog.Geometry
}

// isPlugin ignores the plugins that only restrict a built-in type.
func (c *Column) isPlugin() bool {
	return c.field.Plugin != "" && c.field.Plugin != "json" && !c.isXML() && c.field.Type != rowlog.Geometry
}

func (c *Column) hasCollation() bool {
	isLabelled := c.field.Type == rowlog.Enum || c.field.Type == rowlog.Set
	return !c.isPlugin() && (c.logged.IsString() || c.field.IsBlob() || isLabelled)
}

// isLOB reports whether the server keeps the value outside of its record.
func (c *Column) isLOB() bool { return c.maxSize == maxValueSize }

func (c *Column) setType() error {
	switch f := c.field; f.Type {
	case rowlog.Tiny, rowlog.Short, rowlog.Int24, rowlog.Long, rowlog.LongLong:
		if c.size = c.logged.FixedSize(); f.IsUnsigned {
			c.encoding = unsignedInteger
		}
	case rowlog.Bit:
		c.encoding, c.size = unsignedInteger, (min(f.Length, 64)+7)/8
	case rowlog.Year:
		c.encoding, c.size = year, 1
	case rowlog.Float:
		c.encoding, c.size = fraction, 4
	case rowlog.Double:
		c.encoding, c.size = fraction, 8
	case rowlog.Decimal: // the display width includes the point and the sign
		if c.logged.Length, c.logged.Scale = f.Length-min(f.Scale, 1), f.Scale; !f.IsUnsigned {
			c.logged.Length--
		}
		c.encoding, c.size = fraction, c.logged.FixedSize()
	case rowlog.NewDate:
		c.encoding, c.size, c.logged.Type = date, 3, rowlog.Date
	case rowlog.Time, rowlog.DateTime, rowlog.Timestamp, rowlog.OldTime, rowlog.OldDateTime, rowlog.OldTimestamp:
		c.setTemporalType()
	case rowlog.Enum, rowlog.Set:
		c.setLabelledType()
	case rowlog.Char:
		if c.encoding, c.maxSize = text, f.Length; c.collation.MinBytes == c.collation.MaxBytes {
			c.FixedSize = f.Length
		}
		if !c.collation.IsBinary() {
			c.padding = c.collation.ASCII(' ')
		}
	case rowlog.VarChar:
		c.encoding, c.maxSize = text, f.Length
	case rowlog.TinyBlob, rowlog.Blob, rowlog.MediumBlob, rowlog.LongBlob, rowlog.Geometry, rowlog.Vector:
		c.encoding, c.maxSize = text, maxValueSize
	case rowlog.JSON:
		c.encoding, c.maxSize = binaryJSON, maxValueSize
	default:
		return fmt.Errorf("has the unsupported type %d", f.Type)
	}
	return nil
}

// prefixBytes returns how much of the column an index has, 0 for all.
func (c *Column) prefixBytes(p frm.IndexPart) int {
	if p.Length < c.maxSize {
		return p.Length
	}
	return 0
}

// ComputedDefault returns the SQL of a default value that is no constant, "" if the column has none.
func (c *Column) ComputedDefault() string {
	if c.field.DefaultsToNow {
		return "CURRENT_TIMESTAMP" + c.typeArguments()
	}
	return c.field.DefaultExpression
}
