package ddl

import (
	"bytes"
	"regexp"
	"strings"
)

const headTokens = 16

// headOf returns the first tokens of a statement of any size.
func headOf(text string) *Phrase {
	p := &Phrase{text, make([]token, 0, headTokens)}
	for t := range eachStatementToken(text) {
		if !t.isSkipped() {
			p.tokens = append(p.tokens, t)
		}
		if len(p.tokens) == headTokens {
			break
		}
	}
	return p
}

// skipAnalyze consumes the prefix with which MariaDB runs a statement and shows its plan.
func (p *Phrase) skipAnalyze() {
	if p.Accept("ANALYZE") && p.Accept("FORMAT", "=") {
		p.Next()
	}
}

// skipAll consumes some keywords in any order.
func (p *Phrase) skipAll(words ...string) {
	for p.StartsWithAny(words...) {
		p.Next()
	}
}

// table consumes the name of a table. It is zero if something else follows.
func (p *Phrase) table(database string) Place {
	if p.IsEmpty() || !p.tokens[0].isName() && !p.StartsWithAny(".") {
		return Place{}
	}

	names := parser{p.tokens, database}
	place := names.place(Subject)
	p.tokens = names.tokens
	return place
}

// An InsertReader finds the tables of statements that follow each other. A dump repeats the same start up to millions of times.
type InsertReader struct {
	start, database string // of the last INSERT, up to the first byte that cannot belong to its name
	table           Place
}

// Table returns the table of a statement with rows. ok is false for any other than INSERT and REPLACE.
func (r *InsertReader) Table(text, database string) (table Place, ok bool) {
	if r.start != "" && database == r.database && strings.HasPrefix(text, r.start) {
		return r.table, true
	}

	e, ok := insertEffect(text, database)
	if !ok {
		return Place{}, false
	}
	table = e.Table

	// Only a dot continues a name, after any white space or comment.
	r.start = ""
	if rest := strings.TrimLeft(text[table.end:], " "); table.end > 0 && (strings.HasPrefix(rest, "(") || strings.HasPrefix(rest, "V")) {
		r.start, r.database, r.table = strings.Clone(text[:len(text)-len(rest)+1]), database, table
	}
	return table, true
}

// startsAsWrite recognizes most statements that change rows, by their first seven bytes.
func startsAsWrite(text string) bool {
	start := text[:min(len(text), len("INSERT "))]
	return strings.EqualFold(start, "INSERT ") || strings.EqualFold(start, "UPDATE ") || strings.EqualFold(start, "DELETE ")
}

// IsSchemaChange is false for a query or a statement that changes rows, which may be too large for Parse.
func IsSchemaChange(text string) bool {
	if startsAsWrite(text) {
		return false
	}
	p := headOf(text)
	p.skipAnalyze()
	return !p.StartsWithAny("INSERT", "REPLACE", "UPDATE", "DELETE", "LOAD", "SELECT", "DO", "CALL", "WITH")
}

// SchemaChange is Parse for a statement of any size. It returns nil unless that is a schema change.
func SchemaChange(text []byte, database string) *Statement {
	if startsAsWrite(headText(text)) || !IsSchemaChange(string(text)) { // the first test spares a copy
		return nil
	}
	return Parse(string(text), database)
}

// StartsRowsOfDump reports whether a line of a dump is the first of a statement with rows.
func StartsRowsOfDump(line []byte) bool {
	return bytes.HasPrefix(line, []byte("INSERT ")) || bytes.HasPrefix(line, []byte("REPLACE "))
}

var ownAccount = regexp.MustCompile(`(?is)^\W*(GRANT|REVOKE|SET|(ALTER|CREATE|DROP|RENAME)\s+(USER|ROLE))\b.*\b(CURRENT_USER\b|CURRENT_ROLE\b|USER\s*\(\s*\))`)

// ChangesOwnAccount reports whether a statement about accounts may refer to the one that runs it.
func ChangesOwnAccount(text []byte) bool {
	return !startsAsWrite(headText(text)) && ownAccount.Match(text)
}

func headText(text []byte) string { return string(text[:min(len(text), len("INSERT "))]) }

// Mentions returns, once, every word that may be the name of an object.
func Mentions(text, database string) (names []Name) {
	isMentioned := map[Name]bool{}
	mention := func(name Name) {
		if !isMentioned[name] {
			isMentioned[name] = true
			names = append(names, name)
		}
	}
	var previous, qualifier token
	for t := range eachStatementToken(text) {
		switch {
		case t.isSkipped():
			continue
		case t.kind == symbol && t.text == ".":
			qualifier = previous
		case t.isName() && strings.Trim(t.text, "0123456789") != "" || t.kind == quotedName:
			if mention(NewName(database, t.text)); previous.kind == symbol && previous.text == "." && qualifier.isName() {
				mention(NewName(qualifier.text, t.text))
			}
		}
		previous = t
	}
	return names
}

// LargeChange is the number of rows from which a delete or an update is marked.
const LargeChange = 100

// The marks of schema changes that destroy data.
const (
	Truncates = "TRUNCATE" // empties a table or a partition
	Drops     = "DROP"     // removes a database, a table, a partition or a column
)

// SizeMark returns the label of a change of many rows, and otherwise "".
func SizeMark(updated, deleted int64) string {
	switch {
	case deleted >= LargeChange:
		return "LARGE DELETE"
	case updated >= LargeChange:
		return "LARGE UPDATE"
	}
	return ""
}

// Mark returns the label of a statement that destroys data, and otherwise "".
func Mark(text string) string {
	for _, e := range Effects(text, "") {
		if e.mark != "" {
			return e.mark
		}
	}
	return ""
}
