package sqldump

import (
	"bytes"
	"cmp"
	"io"
	"slices"
	"strings"
	"unicode/utf8"
)

// With --tab and --dir, the server writes the bytes of each value as they are. But if the job names a character set, even the default
// and even in an option file, the server converts all values to it, and a binary one gets a question mark for each byte that does not
// fit (client/mysqldump.c dump_table; measured with MariaDB 10.11). The definitions are the same in both cases, so only the rows tell.

// A TabReader reads the files of one directory: each definition, and then its rows.
type TabReader struct {
	charset  string // of SET NAMES
	defined  *table // nil if the last definition has none
	encoding encodingCheck
	columns  []*tabColumn
}

// A tabColumn sums up the values of a column that a conversion can change.
type tabColumn struct {
	binaryColumn
	table       TableName
	charset     string // "" for a binary column
	isNeverText bool

	converted       sign
	hasQuestionMark bool
}

// ReadDefinition reads a file with SQL. isPrinted says that it is the saved standard output of the job, which has no closing line.
func (t *TabReader) ReadDefinition(r io.Reader) (_ *Summary, isPrinted bool, err error) {
	p, err := readWith(r, nil)
	t.defined = nil
	for _, defined := range p.tables {
		t.defined, t.charset = defined, cmp.Or(p.charset, "utf8mb4")
	}

	// The file of a killed job can be empty or end early, so it takes something that only that output has.
	isView := func(o Object) bool { return o.Kind == View }
	isOfTable := p.Server != "" || p.isInDump || t.defined != nil || slices.ContainsFunc(p.Objects, isView)
	hasOutput := p.hasRoutines || p.HasObjects || p.LogFile+p.GTIDSet != ""
	return p.Summary, !isOfTable && hasOutput && !p.IsTruncated, err
}

// ReadRows is CountTextRows for the table of the last definition.
func (t *TabReader) ReadRows(name TableName, r io.Reader) (rows int64, isComplete bool, err error) {
	values := &tabValues{reader: t, line: 1}
	if t.defined != nil && !IsSystemDatabase(name.Database) {
		for i, c := range t.defined.columns {
			if checked := t.newColumn(name, c); checked != nil {
				values.columns = append(append(values.columns, make([]*tabColumn, i-len(values.columns))...), checked)
				t.columns = append(t.columns, checked)
			}
		}
	}
	return CountTextRows(io.TeeReader(r, values))
}

// newColumn returns nil if a conversion keeps all values.
func (t *TabReader) newColumn(table TableName, c column) *tabColumn {
	checked := &tabColumn{name: c.name, table: table}
	isText := strings.HasSuffix(c.dataType, "char") || strings.HasSuffix(c.dataType, "text") || c.dataType == "enum" || c.dataType == "set"
	charset := cmp.Or(c.charset, t.defined.defaultCharset, t.charset)

	switch {
	case c.isGenerated, c.dataType == "bit" && c.length < 8:
		return nil
	case c.isBinary() && t.charset != "latin1": // in which each byte is a character
		checked.isNeverText = c.dataType == "bit" || slices.Contains(spatialTypes, c.dataType)
	case isText && charset != t.charset && charset != "binary":
		checked.charset = charset
	default:
		return nil
	}
	return checked
}

func isUTF8(charset string) bool { return strings.HasPrefix(charset, "utf8") }

// isUnconverted reports whether the files so far prove that.
func (t *TabReader) isUnconverted() bool {
	return t.charset == "binary" || isUTF8(t.charset) && t.encoding.isInvalid
}

// Summarize adds what the values of all tables show.
func (t *TabReader) Summarize(s *Summary) {
	if t.isUnconverted() {
		return
	}

	for _, c := range t.columns {
		at := func(kind AlterationKind, evidence sign) Alteration {
			return Alteration{kind, evidence.line, c.table, c.name}
		}
		switch kind, evidence := c.alteration(true); {
		case kind != "":
			s.Alteration = cmp.Or(s.Alteration, at(MaskedByServer, evidence))
		case c.masked.count > 0:
			s.PossibleAlteration = cmp.Or(s.PossibleAlteration, at(MaskedByServer, c.masked))
		case c.converted.count > 0:
			s.PossibleAlteration = cmp.Or(s.PossibleAlteration, at(ConvertedText, c.converted))
		case c.hasQuestionMark && (c.charset == "" || isNarrower(t.charset, c.charset)):
			s.MayBeConverted = true
		}
	}
}

// tabValues splits a file of rows into its values.
type tabValues struct {
	reader  *TabReader
	columns []*tabColumn // by the number of the value in a row, with nil for the others

	line      int64
	number    int
	isEscaped bool
	value     tabValue
}

type tabValue struct {
	characters, questionMarks int // without NUL
	controls                  uint32
	hasHighByte               bool
}

func (v *tabValues) Write(text []byte) (int, error) {
	if v.reader.isUnconverted() {
		return len(text), nil
	}

	// The server takes a surrogate for a character. With the first byte before theirs, they are valid here too.
	v.reader.encoding.add(bytes.ReplaceAll(text, []byte{0xed}, []byte{0xec}))
	for i := 0; i < len(text) && len(v.columns) > 0; i++ {
		v.addByte(text[i])
	}
	return len(text), nil
}

func (v *tabValues) addByte(c byte) {
	isEscaped := v.isEscaped
	v.isEscaped = c == '\\' && !isEscaped

	switch {
	case v.isEscaped, isEscaped && c == 'N':
	case isEscaped && c == '0':
		v.value.controls |= 1
	case !isEscaped && (c == '\t' || c == '\n'):
		v.endValue()
		if c == '\n' {
			v.number = 0
		}
	default:
		v.value.add(c)
	}
	if c == '\n' {
		v.line++
	}
}

func (v *tabValue) add(c byte) {
	v.characters++
	switch {
	case c == '?':
		v.questionMarks++
	case c >= utf8.RuneSelf:
		v.hasHighByte = true
	case c < ' ':
		v.controls |= 1 << c &^ textControls
	}
}

func (v *tabValues) endValue() {
	if v.number < len(v.columns) && v.columns[v.number] != nil {
		v.columns[v.number].note(v.value, v.line, v.reader.charset)
	}
	v.number++
	v.value = tabValue{}
}

func (c *tabColumn) note(v tabValue, line int64, dumpCharset string) {
	c.hasQuestionMark = c.hasQuestionMark || v.questionMarks > 0
	isWide := slices.Contains([]string{"ucs2", "utf16", "utf16le", "utf32"}, c.charset)

	switch {
	case c.charset == "":
		if v.questionMarks > 0 && (c.isNeverText || v.controls != 0 && isMasked(v.characters, v.questionMarks)) {
			c.masked.add(line, v.questionMarks, v.controls)
		}
	case isUTF8(c.charset) && isUTF8(dumpCharset): // their characters have the same bytes
	case isUTF8(c.charset) && v.questionMarks > 0: // only a job that converts has such a character set
		c.masked.add(line, v.questionMarks, 0)
	case isWide && v.characters > 0 && v.controls == 0, !isWide && v.hasHighByte:
		c.converted.add(line, 1, 0)
	}
}
