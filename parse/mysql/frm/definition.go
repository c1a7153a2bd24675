package frm

import "github.com/lastwrite/lastwrite/parse/mysql/rowlog"

// A Definition is all that a .frm file, or the dictionary of MySQL 8, says about a table. Its SQL fragments are untrusted.
type Definition struct {
	ServerVersion int    // of the server that wrote it: 101106
	Engine        string // of the partitions, if there are any
	Collation     uint16
	Comment       string
	Fields        []Field
	Indexes       []Index
	Checks        []Check
	Options       []string // SQL: MAX_ROWS=9
	Partitioning  string   // SQL: PARTITION BY ...
	IsSequence    bool

	SystemTime, ApplicationTime *Period

	Unsupported string // names a part that was not understood; "" if there is none
}

// A Field is the definition of a column.
type Field struct {
	Name, Comment string
	Type          rowlog.ColumnType
	Plugin        string // the name of a data type that a plugin provides: inet6, uuid
	DeclaredType  string // SQL; "" if it follows from the other fields
	Length        int    // bytes of a string, bits of a BIT, else the display width
	Scale         int    // digits after the point of a number
	Collation     uint16
	Labels        []string // of an ENUM or SET, in the column's character set

	IsUnsigned, IsZerofill, IsNullable, IsAutoIncrement, IsCompressed, HasExplicitCollation bool

	IsInvisible bool // declared INVISIBLE
	IsHidden    bool // added by the server
	IsVirtual   bool

	Generation, DefaultExpression, Check      string // SQL
	HasNoDefault, DefaultsToNow, UpdatesToNow bool
	Default                                   []byte   // starts with the constant default in the server's record format; nil if it is NULL or absent
	Options                                   []string // SQL
}

// IsBlob reports whether the field has one of the BLOB or TEXT types.
func (f *Field) IsBlob() bool { return f.Type >= rowlog.TinyBlob && f.Type <= rowlog.Blob }

// An IndexKind is the SQL that introduces an index.
type IndexKind string

// The kinds of indexes.
const (
	PrimaryIndex  IndexKind = "PRIMARY KEY"
	UniqueIndex   IndexKind = "UNIQUE KEY"
	PlainIndex    IndexKind = "KEY"
	FulltextIndex IndexKind = "FULLTEXT KEY"
	SpatialIndex  IndexKind = "SPATIAL KEY"
	VectorIndex   IndexKind = "VECTOR KEY"
)

// An Index is the definition of a key.
type Index struct {
	Name, Comment, Parser string
	Kind                  IndexKind
	Parts                 []IndexPart
	IsHashed              bool     // a hidden column has the hash of the parts
	HasPeriod             bool     // WITHOUT OVERLAPS: the last two parts are the application time
	Options               []string // SQL
}

// IsUnique reports whether the index is a primary or unique key.
func (x *Index) IsUnique() bool { return x.Kind == PrimaryIndex || x.Kind == UniqueIndex }

// A KeyPart is a column of a key.
type KeyPart struct {
	Column int
	Length int // the indexed bytes of a string, 0 for all
}

// An IndexPart is a column of an index.
type IndexPart struct {
	KeyPart
	IsDescending bool
}

// A Check is a CHECK constraint of the table.
type Check struct {
	Name, Expression string
	IsNotEnforced    bool
}

// A Period is a pair of columns.
type Period struct {
	Name       string
	Constraint string // the name of the check that it implies
	Start, End int
}

// RowFormats has the values of enum row_type, which both servers share (sql/handler.h).
var RowFormats = map[int]string{1: "FIXED", 2: "DYNAMIC", 3: "COMPRESSED", 4: "REDUNDANT", 5: "COMPACT", 6: "PAGE"}
