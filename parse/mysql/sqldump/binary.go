package sqldump

import (
	"cmp"
	"math/bits"
	"slices"
	"strings"
	"unicode/utf8"
)

// Without --hex-blob, mysqldump writes the bytes of binary values as they are. A program that takes the dump for text replaces, drops or
// converts those that are no characters. The result still loads, because the dump's sql_mode lets the server truncate and pad values.

// An Alteration is the proof that the binary values of a dump are not those of its server.
type Alteration struct {
	Kind   AlterationKind // "" if there is none
	Line   int64          // of the first such value
	Table  TableName
	Column string
}

// An AlterationKind is the predicate of a sentence about the values of a column.
type AlterationKind string

// The kinds of alterations.
const (
	LongValues    AlterationKind = "are longer than that column"
	ShortValues   AlterationKind = "are shorter than that column, which the server always fills"
	ReplacedBytes AlterationKind = "have the replacement character U+FFFD instead of each byte that is not UTF-8"
	MaskedBytes   AlterationKind = "have a question mark instead of each byte that is not ASCII"

	MaskedByServer AlterationKind = "have a question mark instead of each byte that the job's character set lacks"
	ConvertedText  AlterationKind = "are in the job's character set instead of their own"

	LostMembers AlterationKind = "have an emoji or a byte that the server has printed as a question mark in the ENUM or SET"
)

// A binaryColumn sums up the values of a column whose bytes no server converts, or whose members may be masked.
type binaryColumn struct {
	name    string
	size    int  // the most bytes of a value, 0 if they are not checked
	isFixed bool // each value has that many

	lostFrom byte // see table.lostFrom
	lost     sign

	long, short      sign
	replaced, masked sign
}

// A sign is the evidence for one kind of alteration.
type sign struct {
	line     int64
	count    int
	controls uint32 // a bit for each control character in those values
}

func (s *sign) add(line int64, count int, controls uint32) {
	if s.line == 0 {
		s.line = line
	}
	s.count += count
	s.controls |= controls
}

var spatialTypes = []string{
	"geometry", "point", "linestring", "polygon", "multipoint", "multilinestring", "multipolygon", "geometrycollection", "geomcollection",
}

func (c column) isBinary() bool {
	return strings.HasSuffix(c.dataType, "binary") || strings.HasSuffix(c.dataType, "blob") || c.dataType == "bit" || slices.Contains(spatialTypes, c.dataType)
}

// findColumns looks at the first INSERT of a table, which begins here. The later ones have the same columns.
func (p *parser) findColumns(t *table) {
	const lookahead = 32 << 10
	if !t.isCreated {
		t.columns, t.defaultCharset = p.defined.list, p.defined.charset
	}
	if IsSystemDatabase(t.name.Database) || !slices.ContainsFunc(t.columns, column.isChecked) {
		return
	}

	columns := t.columnsOf(p.in.peek(lookahead))
	t.noteOmitted(columns)
	t.binary = make([]*binaryColumn, len(columns))
	for i, c := range columns {
		if lostFrom := t.lostFrom(c, p.charset); lostFrom > 0 {
			t.binary[i] = &binaryColumn{name: c.name, lostFrom: lostFrom}
		}
		if !c.isBinary() || p.Program != Mysqldump {
			continue
		}

		t.binary[i] = &binaryColumn{name: c.name, isFixed: c.dataType == "binary"}
		if c.dataType == "bit" {
			t.binary[i].size = (c.length + 7) / 8
		} else if strings.HasSuffix(c.dataType, "binary") {
			t.binary[i].size = c.length
		}
	}
}

var binaryStops = func() *byteSet {
	stops := setOf("'\\?\xef")
	for c := range byte(' ') {
		stops[c] = true
	}
	return stops
}()

// textControls are the control characters that texts have too: NUL as in PHP's serialized objects, white space, and ESC.
const textControls = 1<<0 | 1<<'\t' | 1<<'\n' | 1<<'\v' | 1<<'\f' | 1<<'\r' | 1<<0x1b

// readBinary skips the string of a binary column, and reports whether it is closed.
func (p *parser) readBinary(column *binaryColumn) bool {
	if column.size == 0 && p.in.encoding.isInvalid { // nothing has decoded this file, and no length can be wrong
		return p.in.skipQuoted('\'', false, true)
	}

	var escapes, zeros, replacements, questionMarks int
	var controls uint32
	p.in.at++
	for start := p.in.offset(); ; {
		switch c, ok := p.in.skipTo(binaryStops); {
		case !ok, c == '\n':
			return false
		case c == '\\' && len(p.in.peek(2)) == 2, c == '\'' && p.in.startsWith("''"):
			if escaped := p.in.peek(2)[1]; escaped == '0' {
				zeros++
			} else if escaped == 'Z' {
				controls |= 1 << 0x1a
			}
			escapes++
			p.in.at++
		case c == '\'':
			length := int(p.in.offset()-start) - escapes
			column.noteLength(p.in, length)
			column.noteContent(p.in, length-zeros-2*replacements, replacements, questionMarks, controls&^textControls)
			p.in.at++
			return true
		case c == '?':
			questionMarks++
		case c < ' ':
			controls |= 1 << c
		case p.in.startsWith(string(utf8.RuneError)):
			replacements++
		}
		p.in.at++
	}
}

func (c *binaryColumn) noteLength(in *scanner, length int) {
	if c.size > 0 && length > c.size {
		c.long.add(in.line(), 1, 0)
	} else if c.isFixed && length < c.size {
		c.short.add(in.line(), 1, 0)
	}
}

// noteContent counts a value that is no text, and that is full of substitutes. In random bytes, four of ten become one.
func (c *binaryColumn) noteContent(in *scanner, characters, replacements, questionMarks int, controls uint32) {
	switch {
	case controls == 0: // a text may have any number of either
	case replacements*8 >= characters:
		c.replaced.add(in.line(), replacements, controls)
	case isMasked(characters, questionMarks):
		c.masked.add(in.line(), questionMarks, controls)
	}
}

func isMasked(characters, questionMarks int) bool { return questionMarks*4 >= characters }

// alteration returns what the values prove. isText says that the whole dump is valid UTF-8.
func (c *binaryColumn) alteration(isText bool) (AlterationKind, sign) {
	// Structured data may have a few of these by chance. The question mark is an ordinary byte, so it takes more of them.
	const fewShort, fewReplaced, fewMasked, fewControls, manyControls = 3, 8, 32, 3, 12

	switch {
	case isText && c.replaced.count >= fewReplaced && bits.OnesCount32(c.replaced.controls) >= fewControls:
		return ReplacedBytes, c.replaced
	case c.long.count > 0:
		return LongValues, c.long
	case !isText: // a byte has survived that a decoder would have replaced
	case c.short.count >= fewShort:
		return ShortValues, c.short
	case c.masked.count >= fewMasked && bits.OnesCount32(c.masked.controls) >= manyControls:
		return MaskedBytes, c.masked
	}
	return "", sign{}
}

// summarizeAlteration finds the first column whose values were altered, and all whose members were.
func (p *parser) summarizeAlteration() {
	for _, t := range p.tables {
		for _, column := range t.binary {
			if column == nil {
				continue
			}

			if column.lost.count > 0 {
				p.MaskedMembers = append(p.MaskedMembers, Alteration{LostMembers, column.lost.line, t.name, column.name})
			}

			kind, evidence := column.alteration(!p.in.encoding.isInvalid)
			if kind != "" && (p.Alteration.Kind == "" || evidence.line < p.Alteration.Line) {
				p.Alteration = Alteration{kind, evidence.line, t.name, column.name}
			}
		}
	}
	slices.SortStableFunc(p.MaskedMembers, func(a, b Alteration) int { return cmp.Compare(a.Line, b.Line) })
}

// An encodingCheck finds out whether a text that comes in parts is UTF-8.
type encodingCheck struct {
	isInvalid bool
	partial   []byte // the beginning of a character at the end of the last part
}

func (e *encodingCheck) add(text []byte) {
	for len(e.partial) > 0 && len(text) > 0 {
		e.partial, text = append(e.partial, text[0]), text[1:]
		if utf8.FullRune(e.partial) {
			e.isInvalid = e.isInvalid || !utf8.Valid(e.partial)
			e.partial = e.partial[:0]
		}
	}

	for at := max(0, len(text)-utf8.UTFMax+1); at < len(text); at++ {
		if !utf8.FullRune(text[at:]) {
			e.partial, text = append(e.partial, text[at:]...), text[:at]
		}
	}
	e.isInvalid = e.isInvalid || !utf8.Valid(text)
}
