package sqldump

import (
	"cmp"
	"slices"
	"strings"
	"unicode/utf8"
)

// With --tab and --dir, the server writes the bytes of each value as they are. But if the job names a character set, even the default
// and even in an option file, the server converts all values to it, and a binary one gets a question mark for each byte that does not
// fit (client/mysqldump.c dump_table; measured with MariaDB 10.11). The definitions are the same in both cases, so only the rows tell.

// A tabColumn sums up the values of a column.
type tabColumn struct {
	binaryColumn
	table    TableName
	isString bool
	isWide   bool
	isRowEnd bool

	isConvertible bool   // a conversion can change its values
	charset       string // "" for a binary column
	isNeverText   bool

	converted       sign
	hasQuestionMark bool

	sharesNull bool // one of its values is written as NULL is
	hasNull    bool
}

func (t *TabReader) newColumn(table TableName, c column, syntax valueSyntax) *tabColumn {
	checked := &tabColumn{name: c.name, table: table, isString: c.isText() || c.isBinary() && c.dataType != "bit", isWide: syntax.unit > 0}
	checked.lostFrom = t.defined.lostFrom(c, t.charset)
	checked.isRowEnd = c.isRowEnd

	const bitsOfNull = 15 // of \N as a number
	checked.sharesNull = syntax.isRaw && syntax.size == 2 && c.length >= bitsOfNull && !c.isGenerated

	switch charset := cmp.Or(c.charset, t.defined.defaultCharset, t.charset); {
	case c.isGenerated, c.dataType == "bit" && c.length < 8:
	case c.isBinary() && t.charset != "latin1": // in which each byte is a character
		checked.isConvertible, checked.isNeverText = true, c.dataType == "bit" || slices.Contains(spatialTypes, c.dataType)
	case c.isText() && charset != t.charset && charset != "binary":
		checked.isConvertible, checked.charset = true, charset
	}
	return checked
}

func isUTF8(charset string) bool { return strings.HasPrefix(charset, "utf8") }

// isUnconverted reports whether the files so far prove that.
func (t *TabReader) isUnconverted() bool {
	return t.charset == "binary" || t.hasRawBytes || isUTF8(t.charset) && t.encoding.isInvalid
}

// endsOfCurrentRows are the beginnings of the largest TIMESTAMP, before and since MariaDB 11.5, and of the largest ID of a transaction.
var endsOfCurrentRows = []string{"2038", "2106", "1844"}

func (t *TabReader) noteValue(c *tabColumn, v *tabValue, line int64) {
	if v.isNull {
		c.hasNull = true
		return
	}

	isQuoted := v.length > 1 && v.head[0] == v.last && (v.last == '"' || v.last == '\'')
	if isQuoted || c.isString {
		t.quotes.note(c.table, isQuoted)
	}
	c.noteMember(v.highest, line)
	if c.isRowEnd && !slices.Contains(endsOfCurrentRows, string(v.head[:])) {
		t.hasPastRows = true
	}

	// In converted text, the server would have escaped a NUL.
	t.hasRawBytes = t.hasRawBytes || c.isWide && v.characters < v.length
	if c.isConvertible {
		c.noteConversion(v, line, t.charset)
	}
}

func (c *tabColumn) noteConversion(v *tabValue, line int64, dumpCharset string) {
	c.hasQuestionMark = c.hasQuestionMark || v.questionMarks > 0

	switch {
	case c.charset == "":
		if v.questionMarks > 0 && (c.isNeverText || v.controls != 0 && isMasked(v.characters, v.questionMarks)) {
			c.masked.add(line, v.questionMarks, v.controls)
		}
	case isUTF8(c.charset) && isUTF8(dumpCharset): // their characters have the same bytes
	case isUTF8(c.charset) && v.questionMarks > 0: // only a job that converts has such a character set
		c.masked.add(line, v.questionMarks, 0)
	case c.isWide && v.characters > 0 && v.controls == 0, !c.isWide && v.highest >= utf8.RuneSelf:
		c.converted.add(line, 1, 0)
	}
}

func (t *TabReader) summarizeColumn(c *tabColumn, s *Summary) {
	at := func(kind AlterationKind, evidence sign) Alteration {
		return Alteration{kind, evidence.line, c.table, c.name}
	}
	if c.lost.count > 0 {
		s.MaskedMembers = append(s.MaskedMembers, at(LostMembers, c.lost))
	}
	if c.sharesNull && c.hasNull {
		s.Inexact = append(s.Inexact, Inexactness{AmbiguousNull, c.table, c.name})
	}

	switch kind, evidence := c.alteration(true); {
	case t.isUnconverted():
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
