package sqldump

import (
	"cmp"
	"slices"

	"github.com/lastwrite/lastwrite/parse/mysql/sqltext"
)

// A file of --tab has no single syntax. The server puts a backslash before a tab, a line break or a backslash, but not within a character
// of several bytes, and MariaDB not in a BIT value (MariaDB/server sql/sql_class.cc select_export::send_data; measured with MariaDB 10.11
// and MySQL 9.6). So only its column shows where a value ends. escape_rows in report/rehearsal/directories.sh has the same rules.

// A valueSyntax says how the values of a column are written.
type valueSyntax struct {
	size       int  // of each BIT value, otherwise 0
	unit       int  // of the characters in UCS-2, UTF-16 and UTF-32, otherwise 0
	isRaw      bool // no byte is escaped
	isNullable bool
	isPair     func(first, second byte) bool // nil unless a character can end with the byte of a backslash
}

var characterUnits = map[string]int{"ucs2": 2, "utf16": 2, "utf16le": 2, "utf32": 4}

func (t *table) syntaxOf(c column, escapesBits bool) valueSyntax {
	const bitsOfTab = 4 // a shorter value is no separator and no backslash

	s := valueSyntax{isNullable: c.isNullable}
	if c.dataType == "bit" {
		s.size, s.isRaw = (c.length+7)/8, c.length >= bitsOfTab && !escapesBits
	} else if charset := cmp.Or(c.charset, t.defaultCharset); c.isText() {
		s.unit, s.isPair = characterUnits[charset], sqltext.DoubleByteTest(charset)
		s.isRaw = s.unit > 0
	}
	return s
}

// A tabValue sums up the bytes of one value.
type tabValue struct {
	length int
	head   [4]byte
	last   byte
	isNull bool

	characters, questionMarks int // without NUL
	controls                  uint32
	highest                   byte
}

func (v *tabValue) add(c byte) {
	if v.length < len(v.head) {
		v.head[v.length] = c
	}
	v.length++
	v.last, v.highest = c, max(v.highest, c)

	if c != 0 {
		v.characters++
	}
	if c == '?' {
		v.questionMarks++
	} else if c < ' ' {
		v.controls |= 1 << c &^ textControls
	}
}

func (v *tabValue) addEscaped(c byte) {
	switch c {
	case 'N':
		v.isNull = true
	case '0':
		v.add(0)
		v.controls |= 1
	default:
		v.add(c)
	}
}

func (s *valueSyntax) isRawNull(v *tabValue) bool {
	isMark := v.length == 2 && v.head[0] == '\\' && v.last == 'N'
	return isMark && s.isRaw && s.isNullable
}

func (s *valueSyntax) fits(v *tabValue) bool {
	switch {
	case v.isNull:
		return true
	case s.size > 0:
		return v.length == s.size
	}
	return s.unit == 0 || v.length%s.unit == 0
}

// tabRows splits a file of rows into its values.
type tabRows struct {
	columns []valueSyntax // nil if they are not known
	visit   func(number int, v *tabValue)

	rows       int64
	line       int64
	misfitLine int64 // of the first row that the columns cannot have, 0 if there is none

	number    int
	value     tabValue
	isEscaped bool
	lead      byte // may begin a character of two bytes
}

func (r *tabRows) Write(text []byte) (int, error) {
	unknown := new(valueSyntax)
	for _, c := range text {
		if r.number < len(r.columns) {
			r.addByte(&r.columns[r.number], c)
		} else {
			r.addByte(unknown, c)
		}
		if c == '\n' {
			r.line++
		}
	}
	return len(text), nil
}

func (r *tabRows) addByte(s *valueSyntax, c byte) {
	lead := r.lead
	r.lead = 0

	switch {
	case r.isEscaped:
		r.value.addEscaped(c)
		r.isEscaped = false
	case c == '\t' || c == '\n':
		r.value.isNull = r.value.isNull || s.isRawNull(&r.value)
		if s.isRaw && r.value.length < s.size && !r.value.isNull {
			r.value.add(c)
		} else {
			r.endValue(s, c == '\n')
		}
	case s.isPair != nil && s.isPair(lead, c):
		r.value.add(c)
	case c == '\\' && !s.isRaw:
		r.isEscaped = true
	default:
		r.value.add(c)
		r.lead = c
	}
}

func (r *tabRows) endValue(s *valueSyntax, endsRow bool) {
	if r.number < len(r.columns) {
		if isLast := r.number == len(r.columns)-1; endsRow != isLast || !s.fits(&r.value) {
			r.misfitLine = cmp.Or(r.misfitLine, r.line)
		}
		r.visit(r.number, &r.value)
	}

	r.value = tabValue{}
	if r.number++; endsRow {
		r.number = 0
		r.rows++
	}
}

// isTruncated reports whether the file ends inside a row. After a misfit, nothing shows where rows end.
func (r *tabRows) isTruncated() bool {
	return r.misfitLine == 0 && (r.number > 0 || r.value != tabValue{} || r.isEscaped)
}

func (r *tabRows) hasWideText() bool {
	return slices.ContainsFunc(r.columns, func(s valueSyntax) bool { return s.unit > 0 })
}
