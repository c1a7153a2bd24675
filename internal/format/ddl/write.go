package ddl

import (
	"slices"
	"strings"
)

// A Write describes a statement that changes rows, as binlog_format=STATEMENT and MIXED log it.
type Write struct {
	Targets  []Name // it changes no other table, except through triggers, views, routines and foreign keys
	Mentions []Name // every word that may be the name of an object, once
}

// headOf returns a parser for the first tokens of a statement of any size.
func headOf(text, database string) *parser {
	const headTokens = 16
	p := &parser{database: database}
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

// StartsAsWrite recognizes most statements that change rows, by their first seven bytes.
func StartsAsWrite(text string) bool {
	start := text[:min(len(text), len("INSERT "))]
	return strings.EqualFold(start, "INSERT ") || strings.EqualFold(start, "UPDATE ") || strings.EqualFold(start, "DELETE ")
}

// IsSchemaChange reports whether Parse describes a statement. Otherwise ParseWrite does, in less memory.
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

// ParseWrite describes a statement that ran with a default database.
func ParseWrite(text, database string) Write {
	var w Write
	isMentioned := map[Name]bool{}
	mention := func(name Name) {
		if !isMentioned[name] {
			isMentioned[name] = true
			w.Mentions = append(w.Mentions, name)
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
	w.Targets = w.Mentions
	if table, verb := WrittenTable(text, database); verb != "" {
		w.Targets = []Name{table.Name()}
	}
	return w
}

// largeChange is the number of rows from which a delete or an update is marked.
const largeChange = 100

// Mark returns the text that follows a transaction in a list if it destroys data, and otherwise "".
func Mark(statement []byte, updated, deleted int64) string {
	mark := destruction(string(statement))
	switch {
	case deleted >= largeChange:
		mark = "LARGE DELETE"
	case updated >= largeChange:
		mark = "LARGE UPDATE"
	case mark == "":
		return ""
	}
	return "  <== " + mark
}

func destruction(text string) string {
	if _, verb := WrittenTable(text, ""); verb == "DELETE" || verb == "UPDATE" {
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
		return verb + " ALL"
	}
	if !IsSchemaChange(text) {
		return ""
	}
	s := Parse(text, "")
	switch {
	case s.IsTemporary || !slices.Contains([]string{"TABLE", "DATABASE", "SEQUENCE"}, s.Kind):
		return ""
	case s.Verb == "DROP" || s.Replaces:
		return "DROP"
	case s.Verb == "TRUNCATE":
		return "TRUNCATE"
	case s.Verb != "ALTER":
		return ""
	}
	for clause := range afterTableName(text).Split(",") {
		switch {
		case clause.Accept("TRUNCATE"):
			return "TRUNCATE"
		case clause.Accept("DROP") && (clause.StartsWithAny("PARTITION") || isColumn(*clause)):
			return "DROP"
		}
	}
	return ""
}
