package sqldump

import (
	"bytes"
	"cmp"
	"io"
	"regexp"
	"slices"
	"strings"
)

var firstTable = regexp.MustCompile("(?m)^(?:-- Table structure for table |CREATE TABLE )`([^`]+)`")

// FirstTable returns the first table that the head of a dump defines, "" if there is none. With --tab, each file is named after it.
func FirstTable(head []byte) string { return submatch(firstTable, head) }

// CountTextRows counts the rows in a file of SELECT INTO OUTFILE with the default separators, and reports whether its last row is complete.
func CountTextRows(r io.Reader) (rows int64, isComplete bool, err error) {
	var split tabRows
	_, err = io.Copy(&split, r)
	return split.rows, !split.isTruncated(), err
}

// An Obstacle keeps an intact directory of --tab from being loaded exactly.
type Obstacle struct {
	Kind  ObstacleKind // "" if there is none
	Table TableName
	Line  int64 // in its file of rows, 0 if none is the cause
}

// An ObstacleKind is the predicate of a sentence about a table, and the remedy.
type ObstacleKind string

// The kinds of obstacles.
const (
	MisfitRows ObstacleKind = "has rows that do not fit its columns; make the dump with the default separators, and without --dump-history"
	WideText   ObstacleKind = "has rows that cannot be split into values, because --tab escapes nothing in UCS-2, UTF-16 and UTF-32; make an SQL dump"

	EnclosedValues  ObstacleKind = "has quotes around its strings; make the dump with the default separators"
	OtherLineEnds   ObstacleKind = "has CR at the end of each row; make the dump with the default separators"
	BareNames       ObstacleKind = "has names without quotes; make the dump without --skip-quote-names"
	PastRows        ObstacleKind = "has past rows, which would become current ones; make an SQL dump"
	MissingSequence ObstacleKind = "needs a sequence, which the job printed; save its output in the directory, as job-output.sql"
)

// A TabReader reads the files of one directory: each definition, and then its rows.
type TabReader struct {
	definition *parser
	defined    *table // nil if the last definition has none
	charset    string // of SET NAMES

	encoding    encodingCheck
	hasRawBytes bool // a value shows that the job has converted none
	columns     []*tabColumn

	obstacle     Obstacle
	quotes, crs  habit
	drawing      TableName // the first table whose default needs a sequence
	hasSequences bool
	hasPastRows  bool
	inexact      []Inexactness
}

// A habit is a sign of other separators if it has no exception in the whole directory.
type habit struct {
	table        TableName // the first with that sign
	hasException bool
}

func (h *habit) note(table TableName, isShown bool) {
	if !isShown {
		h.hasException = true
	} else if h.table.Table == "" {
		h.table = table
	}
}

func (h *habit) obstacle(kind ObstacleKind) Obstacle {
	if h.hasException || h.table.Table == "" {
		return Obstacle{}
	}
	return Obstacle{Kind: kind, Table: h.table}
}

// ReadDefinition reads a file with SQL. isPrinted says that it is the saved standard output of the job, which has no closing line.
func (t *TabReader) ReadDefinition(r io.Reader) (_ *Summary, isPrinted bool, err error) {
	p, err := readWith(r, nil)
	t.definition, t.defined = p, p.onlyTable()
	if t.defined != nil {
		t.charset = cmp.Or(p.charset, "utf8mb4")
	}
	t.hasSequences = t.hasSequences || len(p.Sequences) > 0

	// The file of a killed job can be empty or end early, so it takes something that only that output has.
	isView := func(o Object) bool { return o.Kind == View }
	isOfTable := p.Server != "" || p.isInDump || t.defined != nil || slices.ContainsFunc(p.Objects, isView)
	hasOutput := p.hasRoutines || p.HasObjects || p.LogFile+p.GTIDSet != ""
	return p.Summary, !isOfTable && hasOutput && !p.IsTruncated, err
}

// ReadRows is CountTextRows for the table of the last definition.
func (t *TabReader) ReadRows(name TableName, r io.Reader) (rows int64, isComplete bool, err error) {
	if t.defined == nil || IsSystemDatabase(name.Database) {
		return CountTextRows(r)
	}

	split := &tabRows{line: 1}
	var columns []*tabColumn
	escapesBits := t.definition.Server != "" && !strings.Contains(t.definition.Server, "MariaDB")
	for _, c := range t.defined.columns {
		syntax := t.defined.syntaxOf(c, escapesBits)
		split.columns, columns = append(split.columns, syntax), append(columns, t.newColumn(name, c, syntax))
	}
	split.visit = func(number int, v *tabValue) {
		t.noteValue(columns[number], v, split.line)
		if number == len(columns)-1 {
			t.crs.note(name, v.last == '\r')
		}
	}

	_, err = io.Copy(split, io.TeeReader(r, surrogateFilter{&t.encoding}))
	t.columns = append(t.columns, columns...)

	t.defined.name, t.defined.rows = name, split.rows
	t.inexact = append(t.inexact, t.definition.inexactnessOf(t.defined)...)
	t.noteObstacle(split)
	return split.rows, !split.isTruncated(), err
}

// A surrogateFilter lets surrogates pass as UTF-8, as the server does. With the first byte before theirs, they are valid here too.
type surrogateFilter struct{ check *encodingCheck }

func (f surrogateFilter) Write(text []byte) (int, error) {
	if !f.check.isInvalid {
		f.check.add(bytes.ReplaceAll(text, []byte{0xed}, []byte{0xec}))
	}
	return len(text), nil
}

func (t *TabReader) noteObstacle(split *tabRows) {
	found := Obstacle{Table: t.defined.name, Line: split.misfitLine}
	if t.defined.drawsNumbers {
		t.drawing = cmp.Or(t.drawing, found.Table)
	}

	switch {
	case found.Line > 0 && split.hasWideText():
		found.Kind = WideText
	case found.Line > 0:
		found.Kind = MisfitRows
	case t.defined.hasBareNames:
		found.Kind = BareNames
	case t.hasPastRows:
		found.Kind = PastRows
	default:
		return
	}
	t.obstacle = cmp.Or(t.obstacle, found)
}

// Summarize adds what the values of all tables show.
func (t *TabReader) Summarize(s *Summary) {
	s.Obstacle = cmp.Or(t.quotes.obstacle(EnclosedValues), t.crs.obstacle(OtherLineEnds), t.obstacle)
	if t.drawing.Table != "" && !t.hasSequences {
		s.Obstacle = cmp.Or(s.Obstacle, Obstacle{Kind: MissingSequence, Table: t.drawing})
	}

	s.Inexact = append(s.Inexact, t.inexact...)
	for _, c := range t.columns {
		t.summarizeColumn(c, s)
	}
}
