// Package sqldump reads SQL dumps of MariaDB and MySQL: what was dumped, when, at which position of the binary log, and whether
// it consists of whole statements up to the program's closing line (MariaDB/server client/mysqldump.c write_header,
// write_footer, dump_table, do_show_master_status; programs.go describes each program). Read keeps no statement and no row.
package sqldump

import (
	"bufio"
	"bytes"
	"errors"
	"io"
	"slices"

	"github.com/lastwrite/lastwrite/kit/wallclock"
	"github.com/lastwrite/lastwrite/parse/text/plain"
)

// A Summary describes a dump.
type Summary struct {
	Head
	Server    string         // its version, "" if it is not stated
	Completed wallclock.Time // of the closing line of mysqldump, which states no zone. Zero if there is none
	LogFile   string         // "" without --master-data
	LogOffset int64
	GTIDs     string
	GTIDSet   string // MySQL's, from before the first table

	CompletedOn       string // the date of that closing line, as it is written there
	SetsStartPosition bool   // it assigns to wsrep_start_position, as --galera-info does

	// HasSeveralPositions means that dumps of different states were appended to one file. It then states no position.
	HasSeveralPositions bool

	Replication Replication

	Databases     int      // that it selects; with 0, the client has to name one
	DatabaseNames []string // those that it selects, or else the one in its header; sorted
	HasUsers      bool     // the database mysql is one of them, and a new server can take its accounts
	IsGalera      bool     // it has the table mysql.wsrep_cluster

	Application, System Contents // System is the server's own databases
	HasObjects          bool     // it creates views, routines, sequences or accounts
	// LacksRoutines means that mysqldump ran without --routines, and that the dump has no table mysql.proc either.
	LacksRoutines bool
	LoadsFiles    bool // it has LOAD DATA, so its rows are in other files

	Rows map[TableName]int64 // of each table of the application
	// Samples has the checksums of the first rows of those tables, to tell whether two dumps are of the same data.
	Samples map[TableName][]uint32
	// Omissions has the tables of the application whose rows the program was told to leave out.
	Omissions   map[TableName]Omission
	Sequences   []TableName
	LockedAlone TableName // the first table that it locks without the sequence of a default; zero if there is none
	Catalog

	IsComplete   bool
	LacksEndMark bool // the program writes no closing line, or none is known, as with --compact
	IsTruncated  bool // it ends inside a statement
	IsUTF16      bool
	IsSandboxed  bool  // its first line turns the commands of the client off
	Size         int64 // of the text
	Lines        int64

	Flaw          Flaw   // the first one
	UndefinedLine int64  // of the first rows for a table that the dump does not create, 0 if there are none
	LossyCharset  string // the dump's character set, if a table has a larger one and its rows have question marks

	HasOtherCharset bool // it sets another one than UTF-8

	// UnreadCharset is the dump's character set if that, and no damage, may be the cause of Flaw or UndefinedLine.
	UnreadCharset string

	HasInvalidDates bool // a string looks like a date that its own SQL mode would replace with zeros

	Obstacle   Obstacle   // of --tab, the first one
	Alteration Alteration // the first one
	// MaskedMembers has the columns whose values a load would empty, because their definition lacks a member. It is sorted by line.
	MaskedMembers []Alteration
	// PossibleAlteration has values of --tab that look altered, although a server can hold them.
	PossibleAlteration Alteration
	MayBeConverted     bool // the rows of --tab have question marks in ordinary text, where a conversion would put them too

	Refusal       Refusal // the first one
	NeedsComments Object  // the first one that only a client with --comments loads as it is; zero if there is none
	RefusedValues map[TableName]RefusedValues
	WideTable     TableName // the first one that InnoDB's strict mode refuses by default; zero if there is none
}

// A TableName names a table. Database is "" if the dump does not state it.
type TableName struct{ Database, Table string }

// An Omission says which rows of a table a dump lacks.
type Omission int

// The omissions. The zero value is none.
const (
	FilteredRows Omission = iota + 1 // --where
	AllRows                          // --no-data or --ignore-table-data
)

// Contents counts what a dump restores.
type Contents struct {
	Tables int
	Dumped int // tables whose rows the program has read, even if there were none
	Rows   int64
}

// A Flaw keeps a dump from being loaded with all its rows.
type Flaw struct {
	Kind FlawKind // "" if there is none
	Line int64
}

// A FlawKind is the predicate of a sentence about a line.
type FlawKind string

// The kinds of flaws.
const (
	ZeroBytes       FlawKind = "has zero bytes, which the dump program never writes"
	ErrorMessage    FlawKind = "is an error message of the dump program"
	ErrorComment    FlawKind = "is a comment in which the dump program reports an error"
	StrayText       FlawKind = "is not SQL, so the client stops there"
	BrokenStatement FlawKind = "has an unfinished or damaged statement"
	SkippedRows     FlawKind = "starts a table whose rows were not dumped to their end"
	SecondDump      FlawKind = "starts another dump, although the one before it did not finish"
)

// IsSystemDatabase reports whether a database is the server's own.
func IsSystemDatabase(name string) bool {
	return name == "mysql" || name == "sys" || name == "information_schema" || name == "performance_schema"
}

// Read reads a dump to its end. With an error, the summary is of the part before it.
func Read(r io.Reader) (*Summary, error) {
	p, err := readWith(r, nil)
	return p.Summary, err
}

// Columns are those of a table whose rows are in other files. The zero value has none.
type Columns struct {
	list    []column
	charset string
}

// ReadColumns is Read for a file that defines one table.
func ReadColumns(r io.Reader) (*Summary, Columns, error) {
	p, err := readWith(r, nil)
	if t := p.onlyTable(); t != nil && slices.ContainsFunc(t.columns, column.isChecked) {
		return p.Summary, Columns{t.columns, t.defaultCharset}, err
	}
	return p.Summary, Columns{}, err
}

// ReadRows is Read for a file with rows of their table.
func (c Columns) ReadRows(r io.Reader) (*Summary, error) {
	p, err := readAfter(c, r, nil)
	return p.Summary, err
}

func readWith(r io.Reader, splitter *splitter) (*parser, error) {
	return readAfter(Columns{}, r, splitter)
}

func readAfter(defined Columns, r io.Reader, splitter *splitter) (*parser, error) {
	raw := bufio.NewReaderSize(r, HeadSize)
	head, headErr := raw.Peek(HeadSize)
	mark := head[:min(len(head), 4)]
	s := &Summary{Head: ReadHead(head), LacksEndMark: true, IsUTF16: bytes.HasPrefix(mark, []byte("\xff\xfe")) || bytes.HasPrefix(mark, []byte("\xfe\xff"))}
	s.IsUTF16 = s.IsUTF16 || bytes.Count(mark, []byte{0}) == 2
	p := newParser(s, syntax{delimiter: ";"}, splitter)
	p.defined = defined
	if p.isOtherProgram() {
		s.LacksEndMark = s.ending == nil || s.isEndingOptional
		p.enterDatabase(s.Database, false)
	}
	p.readAll(plain.Decoded(raw))
	if headErr != nil && !errors.Is(headErr, io.EOF) { // Peek has consumed it
		p.in.err = headErr
	}
	if p.in.zeroLine > 0 {
		s.Flaw = Flaw{ZeroBytes, p.in.zeroLine}
	}
	s.HasUsers = slices.Contains(s.DatabaseNames, "mysql") && !p.accountsStopLoad()
	if !errors.Is(p.in.err, io.EOF) {
		s.IsComplete = false
		return p, p.in.err
	}
	return p, nil
}
