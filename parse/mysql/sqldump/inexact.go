package sqldump

import (
	"cmp"
	"slices"
	"time"
	"unicode/utf8"

	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
)

// An Inexactness is something that the server or the dump program did not write exactly, so that no load brings it back.
type Inexactness struct {
	Kind   InexactKind
	Table  TableName // or the event
	Column string    // "" if it is about no column
}

// An InexactKind says what is lost.
type InexactKind int

// The kinds of inexactness (measured with MariaDB 10.11 and mydumper 0.10).
const (
	OmittedValues    InexactKind = iota // of an invisible column
	OmittedHistory                      // of a system-versioned table
	RoundedFloats                       // to six digits
	MaskedDefinition                    // a question mark in a member or a default may be another character
	AmbiguousNull                       // --tab writes a BIT value of 0x5C4E as it writes NULL
	MisspelledName                      // of an event: the server prints it in UTF-8, and the rest in the character set of its client
)

func compareInexactness(a, b Inexactness) int {
	return cmp.Or(cmp.Compare(a.Kind, b.Kind), compareNames(a.Table, b.Table), cmp.Compare(a.Column, b.Column))
}

// inexactnessOf needs the number of rows.
func (p *parser) inexactnessOf(t *table) (found []Inexactness) {
	if t.isVersioned && !p.hasHistory {
		found = append(found, Inexactness{Kind: OmittedHistory, Table: t.name})
	}

	for _, c := range t.columns {
		add := func(kind InexactKind, applies bool) {
			if applies && !c.isGenerated {
				found = append(found, Inexactness{kind, t.name, c.name})
			}
		}
		add(OmittedValues, slices.Contains(t.omitted, c.name))
		add(RoundedFloats, c.isRounded() && t.rows > 0)

		// MySQL prints such a default in hexadecimal.
		mayBeMasked := c.hasQuestionInMember || c.hasQuestionInDefault && !p.isOfMySQL(8)
		add(MaskedDefinition, mayBeMasked && slices.Contains(beyondDefinitions, cmp.Or(c.charset, t.defaultCharset)))
	}
	return found
}

// isRounded is false for FLOAT(M,D), which the server prints with all the decimals that it keeps.
func (c column) isRounded() bool { return c.dataType == "float" && c.length == 0 }

// beyondDefinitions are the character sets with characters that a server prints as "?" in a definition, which is in utf8mb3.
var beyondDefinitions = []string{"utf8mb4", "utf16", "utf16le", "utf32", "gb18030", "binary"}

// lostFrom returns the lowest byte that no member of an ENUM or SET has in its definition, and that proves a masked member
// if a value has it. It returns 0 if no value can prove that.
func (t *table) lostFrom(c column, dumpCharset string) (lowest byte) {
	const beginsFourBytes = 0xf0

	switch charset := cmp.Or(c.charset, t.defaultCharset); {
	case charset == "utf8mb4" && slices.Contains([]string{"", "binary", "utf8mb4"}, dumpCharset):
		lowest = beginsFourBytes
	case charset == "binary":
		lowest = utf8.RuneSelf
	}

	if !c.hasQuestionInMember || c.isGenerated || c.highestInMember >= lowest {
		return 0
	}
	return lowest
}

func (c *binaryColumn) noteMember(highest byte, line int64) {
	if c.lostFrom > 0 && highest >= c.lostFrom {
		c.lost.add(line, 1, 0)
	}
}

// readMember skips the string of an ENUM or SET, and reports whether it is closed.
func (p *parser) readMember(column *binaryColumn, quote byte) bool {
	const longestMember = 4 * 255

	var highest byte
	for text, at := p.in.peek(longestMember), 1; at < len(text) && text[at] != quote; at++ {
		if highest = max(highest, text[at]); text[at] == '\\' {
			at++
		}
	}

	column.noteMember(highest, p.in.line())
	return p.in.skipQuoted(quote, p.Program != Mysqldump, true)
}

// noteOmitted takes the columns of a table's first INSERT.
func (t *table) noteOmitted(inserted []column) {
	for _, c := range t.columns {
		if c.isInvisible && !c.isPeriod && len(inserted) > 0 && !slices.Contains(inserted, c) {
			t.omitted = append(t.omitted, c.name)
		}
	}
}

// noteEventName takes an event whose name was decoded like the rest of its statement.
func (p *parser) noteEventName(event Object, create []byte) {
	statement := ddl.Parse(string(create[:min(len(create), HeadSize)]), p.database)
	if len(statement.Places) == 0 || IsSystemDatabase(event.Database) {
		return
	}

	if name := nameAt(statement.Places[0]); name.Table != event.Table && utf8.ValidString(name.Table) {
		p.Inexact = append(p.Inexact, Inexactness{Kind: MisspelledName, Table: name})
	}
}

// noteDate looks at the string that begins here. Only with ALLOW_INVALID_DATES does a server store a day that its month lacks.
func (p *parser) noteDate() {
	text := p.in.peek(len("'" + time.DateOnly))[1:]
	if len(text) < len(time.DateOnly) || text[4] != '-' || text[7] != '-' || string(text[8:]) < "29" {
		return
	}

	_, monthErr := time.Parse("2006-01", string(text[:7]))
	_, err := time.Parse(time.DateOnly, string(text))
	p.HasInvalidDates = p.HasInvalidDates || monthErr == nil && err != nil
}
