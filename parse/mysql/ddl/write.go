package ddl

import (
	"slices"
	"strings"
)

// A Write says which tables a logged statement changes.
type Write struct {
	// Tables has all that it may change, except through triggers, views, routines and foreign keys. It errs towards more names.
	Tables []Name

	// Verb is INSERT, REPLACE, UPDATE or DELETE if the statement changes the rows of Target alone, and otherwise "".
	Verb   string
	Target Place

	Schema *Statement // nil for a query, or a statement that changes rows
}

// Classify describes a statement that ran with a default database. It is the one place that decides what a logged statement writes.
func Classify(text, database string) Write {
	if target, verb := WrittenTable(text, database); verb != "" {
		return Write{Tables: []Name{target.Name()}, Verb: verb, Target: target}
	}
	if !IsSchemaChange(text) {
		return Write{Tables: Mentions(text, database)}
	}

	st := Parse(text, database)
	if st.Kind == "" && !st.IsMaintenance() && !st.IsAboutAccounts() { // it is not understood
		return Write{Tables: st.Mentions, Schema: st}
	}
	return Write{Tables: st.Tables, Schema: st}
}

// headOf returns a parser for the first tokens of a statement of any size.
func headOf(text, database string) *parser {
	const headTokens = 16
	p := &parser{database: database, tokens: make([]token, 0, headTokens)}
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

// WrittenTable returns the table of an INSERT or REPLACE, or of an UPDATE or DELETE of one table. verb is "" for other statements.
func WrittenTable(text, database string) (table Place, verb string) {
	p := headOf(text, database)
	verb = p.next().keyword()
	for _, modifier := range []string{"LOW_PRIORITY", "DELAYED", "HIGH_PRIORITY", "QUICK", "IGNORE", "INTO", "FROM"} {
		p.accept(modifier)
	}
	table = p.place(Subject)
	switch {
	case verb == "INSERT", verb == "REPLACE":
	case verb == "UPDATE" && p.accept("SET"):
	case verb == "DELETE" && (len(p.tokens) == 0 || p.acceptAny("WHERE", "ORDER", "LIMIT", ";")):
	default:
		return Place{}, ""
	}
	return table, verb
}

// An InsertReader finds the tables of statements that follow each other. A dump repeats the same start up to millions of times.
type InsertReader struct {
	start, database string // of the last INSERT, up to the first byte that cannot belong to its name
	table           Place
}

// Table is WrittenTable for a statement with rows. ok is false for any other than INSERT and REPLACE.
func (r *InsertReader) Table(text, database string) (table Place, ok bool) {
	if r.start != "" && database == r.database && strings.HasPrefix(text, r.start) {
		return r.table, true
	}

	table, verb := WrittenTable(text, database)
	if verb != "INSERT" && verb != "REPLACE" {
		return table, false
	}

	// Only a dot continues a name, after any white space or comment.
	r.start = ""
	if rest := strings.TrimLeft(text[table.end:], " "); table.end > 0 && (strings.HasPrefix(rest, "(") || strings.HasPrefix(rest, "V")) {
		r.start, r.database, r.table = strings.Clone(text[:len(text)-len(rest)+1]), database, table
	}
	return table, true
}

// StartsAsWrite recognizes most statements that change rows, by their first seven bytes.
func StartsAsWrite(text string) bool {
	start := text[:min(len(text), len("INSERT "))]
	return strings.EqualFold(start, "INSERT ") || strings.EqualFold(start, "UPDATE ") || strings.EqualFold(start, "DELETE ")
}

// IsSchemaChange reports whether Parse describes a statement. Otherwise it changes rows, and may be too large for Parse.
func IsSchemaChange(text string) bool {
	if StartsAsWrite(text) {
		return false
	}
	p := headOf(text, "")
	if p.accept("ANALYZE") && p.accept("FORMAT", "=") { // MariaDB runs the statement that follows
		p.next()
	}
	return !p.acceptAny("INSERT", "REPLACE", "UPDATE", "DELETE", "LOAD", "SELECT", "DO", "CALL", "WITH")
}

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
	w := Classify(text, "")
	if w.Verb == "DELETE" || w.Verb == "UPDATE" {
		depth := 0 // the WHERE of a subquery limits nothing
		for t := range eachToken(text) {
			switch word := t.keyword(); {
			case t.kind == symbol && t.text == "(":
				depth++
			case t.kind == symbol && t.text == ")":
				depth--
			case depth == 0 && (word == "WHERE" || word == "LIMIT"):
				return ""
			}
		}
		return w.Verb + " ALL"
	}

	s := w.Schema
	switch {
	case s == nil || s.IsTemporary || !slices.Contains([]string{"TABLE", "DATABASE", "SEQUENCE"}, s.Kind):
		return ""
	case s.Verb == "DROP" || s.Replaces:
		return Drops
	case s.Verb == "TRUNCATE":
		return Truncates
	case s.Verb != "ALTER":
		return ""
	}
	for clause := range afterTableName(text).Split(",") {
		switch {
		case clause.Accept("TRUNCATE"):
			return Truncates
		case clause.Accept("DROP") && (clause.StartsWithAny("PARTITION") || isColumn(*clause)):
			return Drops
		}
	}
	return ""
}
