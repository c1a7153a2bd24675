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
		if clause.Has("AUTO_INCREMENT") || clause.Has("SERIAL") {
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
