package ddl

import (
	"regexp"
	"slices"
	"strings"
)

var (
	otherEngines = []string{
		"MYISAM", "ARIA", "MEMORY", "HEAP", "CSV", "ARCHIVE", "BLACKHOLE", "MERGE", "MRG_MYISAM", "FEDERATED", "SPIDER", "CONNECT", "S3", "ROCKSDB",
		"COLUMNSTORE", "SPHINX", "OQGRAPH", "MROONGA", "TOKUDB", "NDB", "NDBCLUSTER",
	}
	// volatileWords give a default that depends on more than the session variables in a binary log.
	volatileWords = []string{
		"RAND", "UUID", "UUID_SHORT", "UUID_V4", "UUID_V7", "SYS_GUID", "SYSDATE", "RANDOM_BYTES", "ENCRYPT", "CONNECTION_ID", "LAST_INSERT_ID", "VERSION",
		"USER", "SESSION_USER", "SYSTEM_USER", "CURRENT_USER", "CURRENT_ROLE", "DATABASE", "SCHEMA", "@",
	}
	plainWord = regexp.MustCompile(`^\w+$`)
)

// Has reports whether the rest of the phrase has a sequence of keywords or symbols.
func (p Phrase) Has(words ...string) bool {
	for ; !p.IsEmpty(); p.Next() {
		if p.Accept(words...) {
			return true
		}
	}
	return false
}

// Keywords returns the words of a text that are not in quotes, in upper case.
func Keywords(text string) map[string]bool {
	words := map[string]bool{}
	for t := range eachToken(text) {
		words[t.keyword()] = true
	}
	return words
}

// OtherEngine returns the engine that a statement gives a table, "" if that is InnoDB or not stated.
func OtherEngine(text string) string {
	for p := NewPhrase(text); !p.IsEmpty(); p.Next() {
		ahead := *p
		if !ahead.Accept("ENGINE") {
			continue
		}
		isOption := ahead.Accept("=") && !ahead.IsEmpty() && ahead.tokens[0].kind == bareWord // else it may be a column
		if name := ahead.Next(); slices.Contains(otherEngines, strings.ToUpper(name)) || isOption && !strings.EqualFold(name, "InnoDB") {
			return name
		}
	}
	return ""
}

// Query returns the SELECT of CREATE TABLE ... SELECT.
func Query(create string) string {
	p := NewPhrase(create)
	for !p.IsEmpty() && !p.StartsWithAny("SELECT") {
		p.Next()
	}
	return p.Source()
}

// CopiesRows reports whether CREATE TABLE fills its table.
func CopiesRows(create string) bool {
	p := NewPhrase(create)
	return p.Has("SELECT") || p.Has("VALUES", "(") || p.Has("VALUES", "ROW")
}

// WhyNotRepeatable returns a predicate for a CREATE or ALTER that may give an equal table other rows than it did at first,
// or that reaches outside of that table. It is "" for all others.
func (s *Statement) WhyNotRepeatable(text string) string {
	p := NewPhrase(text)
	switch engine := OtherEngine(text); {
	case engine != "":
		return "gives it the engine " + engine
	case slices.ContainsFunc(s.Places, func(p Place) bool { return p.Role == Partner }):
		return "moves rows between two tables"
	case p.Has("NEXTVAL"), p.Has("NEXT", "VALUE"), p.Has("LASTVAL"), p.Has("CURRVAL"), p.Has("PREVIOUS", "VALUE"), p.Has("SETVAL"):
		return "uses a sequence"
	case s.Kind != "TABLE":
		return ""
	case s.Verb == "CREATE" && CopiesRows(text):
		return "fills it without row events"
	case s.Verb != "ALTER":
		return ""
	case p.Has("IGNORE", "TABLE") || p.Has("IGNORE", "ONLINE"):
		return "may have removed rows (IGNORE)"
	}
	for clause := range afterTableName(text).Split(",") {
		if clause.StartsWithAny("DISCARD", "IMPORT") {
			return "replaces its tablespace"
		}
		if !clause.Accept("ADD") {
			continue
		}
		if counterIn(*clause) != "" {
			return "numbers its rows"
		}
		for !clause.IsEmpty() && !clause.Accept("DEFAULT") {
			clause.Next()
		}
		for ; !clause.IsEmpty() && !clause.Accept("AFTER"); clause.Next() {
			if clause.StartsWithAny(volatileWords...) {
				return "fills a column with values that are not logged"
			}
		}
	}
	return ""
}

// CounterColumn returns the AUTO_INCREMENT column that CREATE TABLE or ALTER TABLE defines, in lower case; "" if there is none.
func CounterColumn(text string) string {
	p := afterTableName(text)
	if p.StartsWithAny("(") {
		return counterIn(*p)
	}
	for clause := range p.Split(",") {
		isChange := clause.Accept("CHANGE")
		if !isChange && !clause.Accept("ADD") && !clause.Accept("MODIFY") {
			continue
		}
		if clause.Accept("COLUMN"); isChange {
			clause.skipCondition()
			clause.Next()
		}
		if name := counterIn(*clause); name != "" {
			return name
		}
	}
	return ""
}

// counterIn takes the definition of a column, or a list of those. A column can itself be called serial.
func counterIn(p Phrase) string {
	p.Accept("COLUMN")
	if p.skipCondition(); p.StartsWithAny("(") {
		p = *p.Group()
	}
	for item := range p.Split(",") {
		if !isColumn(*item) {
			continue
		}
		if name := item.column(); item.StartsWithAny("SERIAL") || item.Has("AUTO_INCREMENT") || item.Has("SERIAL", "DEFAULT", "VALUE") {
			return name
		}
	}
	return ""
}

// HasVolatileDefault reports whether a definition calls a function whose value a binary log does not have.
func HasVolatileDefault(text string) bool {
	previous := ""
	for p := NewPhrase(text); !p.IsEmpty(); p.Next() {
		word := p.tokens[0].keyword()
		isCall := len(p.tokens) > 1 && p.tokens[1].keyword() == "(" && (unrepeatableCalls[word] || word == "RAND")
		isName := slices.Contains([]string{"TABLE", "EXISTS", "REFERENCES", "KEY", "INDEX", "UNIQUE", "ON", "."}, previous)
		if isCall && !isName || slices.Contains([]string{"@", "CURRENT_USER", "CURRENT_ROLE"}, word) {
			return true
		}
		previous = word
	}
	return false
}

// HasEscapeInDoubleQuotes reports whether ANSI_QUOTES may end a token of the text elsewhere.
func HasEscapeInDoubleQuotes(text string) bool {
	for t := range eachToken(text) {
		if t.kind == doubleQuoted && strings.Contains(t.text, `\`) {
			return true
		}
	}
	return false
}

// Collation returns the clauses with the default character set and collation of a table or database, "" if the statement has none.
func Collation(text string) (clauses string) {
	for p := NewPhrase(text); !p.IsEmpty(); {
		keyword := " COLLATE "
		if p.Accept("CHARACTER", "SET") || p.Accept("CHARSET") {
			keyword = " CHARACTER SET "
		} else if !p.Accept("COLLATE") {
			p.Skip()
			continue
		}
		p.Accept("=")
		if name := p.Next(); plainWord.MatchString(name) && !strings.EqualFold(name, "DEFAULT") {
			clauses += keyword + "'" + name + "'"
		}
	}
	return clauses
}
