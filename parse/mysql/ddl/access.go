package ddl

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
)

// An Access says what a statement that changes rows refers to, or the definition of a view, a trigger or a routine.
type Access struct {
	Tables   []Place // the names that stand where a table must, without aliases
	Inserted []Place // the targets of INSERT and REPLACE
	Calls    []Place // the names before a parenthesis or after CALL that are not known to be the server's own
	// Columns are the other names of two parts. The first part is a table or an alias of the statement.
	Columns  []Place
	Assigned []string // in lower case: the columns that it may update

	Rows int // after VALUES

	Inserts, Updates, Deletes bool
	Selects                   bool
	IgnoresErrors             bool // IGNORE, or a handler
	UsesRand                  bool
	// Unrepeatable names what may have another value or effect in a replay, "" if there is nothing.
	Unrepeatable string

	databases []token // the first parts of the names that have a database
}

// A scope is the text within one pair of parentheses.
type scope struct{ isQuery, listsTables, listsRows, assigns bool }

type accessScanner struct {
	*Access
	database string
	scopes   []scope

	previous      string // the last keyword or symbol, "" after other tokens
	expectsTable  bool
	expectsTarget bool
	otherWords    []string // aliases are among them
}

// ParseAccess describes a text that ran with a default database.
func ParseAccess(text, database string) *Access {
	s := accessScanner{Access: &Access{}, database: database, scopes: []scope{{}}, otherWords: make([]string, 0, 16)}
	parts := make([]token, 0, 3) // of a name with dots
	expectsPart := false
	for t := range eachStatementToken(text) {
		switch {
		case t.kind == comment:
		case t.kind == settings:
			s.Unrepeatable = cmp.Or(s.Unrepeatable, ParseAccess(t.text, database).Unrepeatable)
		case len(parts) > 0 && t.kind == symbol && t.text == ".":
			expectsPart = true
		case expectsPart:
			parts, expectsPart = append(parts, t), false
		default:
			if len(parts) > 0 {
				s.name(parts, t)
				parts = parts[:0]
			}
			if t.isName() && !t.isNumber() {
				parts = append(parts, t)
			} else {
				s.symbol(t)
			}
		}
	}
	if len(parts) > 0 {
		s.name(parts, token{kind: literal})
	}

	s.checkQualifiers()
	return s.Access
}

func (t token) isNumber() bool { return t.kind == bareWord && strings.Trim(t.text, "0123456789") == "" }

func (s *accessScanner) scope() *scope { return &s.scopes[len(s.scopes)-1] }

func (s *accessScanner) symbol(t token) {
	word := t.keyword()
	switch word {
	case "(":
		if s.scope().listsRows {
			s.Rows++
		}
		s.scopes = append(s.scopes, scope{listsTables: s.expectsTable})
	case ")":
		s.scopes = s.scopes[:max(1, len(s.scopes)-1)]
		s.expectsTable = false
	case ",":
		s.expectsTable = s.scope().listsTables
	case ";":
		s.scopes, s.expectsTable, s.expectsTarget = []scope{{}}, false, false
	case "@":
		if s.previous == "@" {
			s.Unrepeatable = "a system variable"
		}
	}
	s.previous = word
}

var (
	modifiers = wordSet("LOW_PRIORITY DELAYED HIGH_PRIORITY QUICK IGNORE INTO LATERAL TABLE")
	// noTables can stand where a table is expected. ON is that of a trigger.
	noTables = wordSet("SELECT WITH VALUES DUAL JSON_TABLE ON OR")
	listEnds = wordSet("WHERE GROUP ORDER HAVING UNION EXCEPT INTERSECT INTO RETURNING")
)

func (s *accessScanner) name(parts []token, next token) {
	word := ""
	if len(parts) == 1 {
		word = parts[0].keyword()
	}
	place := Place{Database: s.database, Object: parts[len(parts)-1].text}
	if len(parts) > 1 {
		place.Database = parts[0].text
	}

	isCall := next.keyword() == "("
	hasDatabase := len(parts) > 1
	switch {
	case s.previous == "@":
		word, hasDatabase = "", false
	case word == "IGNORE":
		s.IgnoresErrors = s.IgnoresErrors || !slices.Contains([]string{"INDEX", "KEY"}, next.keyword())
	case s.expectsTable && modifiers[word], len(parts) > 2:
	case s.expectsTable && !noTables[word]:
		if s.Tables = append(s.Tables, place); s.expectsTarget {
			s.Inserted = append(s.Inserted, place)
		}
		s.expectsTable, s.expectsTarget, word = false, false, ""
	case (isCall || s.previous == "CALL") && !isBuiltIn(word):
		s.Calls = append(s.Calls, place)
	case len(parts) == 2:
		s.Columns, hasDatabase = append(s.Columns, place), false
	default:
		s.expectsTable, s.expectsTarget = false, false
		s.keyword(word, isCall, next)
		if len(s.otherWords) < mostWords && !slices.Contains(s.otherWords, place.Object) {
			s.otherWords = append(s.otherWords, place.Object)
		}
	}

	if hasDatabase {
		s.databases = append(s.databases, parts[0])
	}
	if s.scope().assigns && (next.keyword() == "=" || next.keyword() == ":") {
		s.Assigned = append(s.Assigned, strings.ToLower(place.Object))
	}
	s.previous = word
}

// mostWords bounds the time for a statement with many values in double quotes. An alias that is missed can only cause a refusal.
const mostWords = 256

func (s *accessScanner) keyword(word string, isCall bool, next token) {
	current := s.scope()
	isInsert := word == "INSERT" || word == "REPLACE"
	isStatement := next.keyword() != "ON" // else it is the event of a trigger
	switch {
	case word == "SELECT":
		*current, s.Selects = scope{isQuery: true}, true
	case isInsert && isStatement && !isCall && s.previous != "OR":
		s.Inserts, s.Deletes = true, s.Deletes || word == "REPLACE"
		s.expectsTable, s.expectsTarget = true, true
	case word == "UPDATE" && s.previous == "KEY":
		*current, s.Updates = scope{assigns: true}, true
	case word == "UPDATE" && isStatement && s.previous != "FOR":
		*current, s.Updates, s.expectsTable = scope{listsTables: true}, true, true
	case word == "DELETE" && isStatement:
		*current, s.Deletes = scope{isQuery: true}, true
	case word == "SET" && s.previous != "CHARACTER":
		*current = scope{assigns: true}
	case word == "FROM" && current.isQuery && s.previous != "DISTINCT":
		current.listsTables, s.expectsTable = true, true
	case word == "JOIN" && s.previous != "FOR", word == "STRAIGHT_JOIN", word == "USING" && !isCall:
		s.expectsTable = current.listsTables
	case listEnds[word] && s.previous != "FOR":
		current.listsTables, current.assigns = false, false
	case (word == "VALUES" || word == "VALUE") && len(s.scopes) == 1 && !current.assigns:
		current.listsRows = true
	case word == "HANDLER" && next.keyword() == "FOR":
		s.IgnoresErrors = true
	case word == "INFILE":
		s.Inserts, s.Unrepeatable = true, "a file"
	case word == "RAND" && isCall:
		s.UsesRand = true
	case unrepeatableWords[word], isCall && unrepeatableCalls[word]:
		s.Unrepeatable = word
	case s.previous == "VALUE" && word == "FOR":
		s.Unrepeatable = "a sequence"
	case s.previous == "SET" && (word == "GLOBAL" || word == "SESSION") && next.isName():
		s.Unrepeatable = "a system variable"
	}
}

func (s *accessScanner) hasWord(word string) bool {
	return slices.ContainsFunc(s.otherWords, func(other string) bool { return strings.EqualFold(other, word) })
}

// checkQualifiers makes sure that no name has a database which Relocate would miss.
func (s *accessScanner) checkQualifiers() {
	for i, p := range s.Tables {
		s.Tables[i].MayBeAlias = p.Database == s.database && s.hasWord(p.Object)
	}
	s.otherWords = append(s.otherWords, "new", "old")
	for _, p := range s.Tables {
		s.otherWords = append(s.otherWords, p.Object)
	}
	for _, p := range s.Columns {
		if !s.hasWord(p.Database) {
			s.Unrepeatable = "a qualified name that is not understood"
		}
	}
}

// Key is equal for two texts that refer to the same things in the same way.
func (a *Access) Key() string {
	var key strings.Builder
	key.Grow(128)
	for _, places := range [][]Place{a.Tables, a.Calls, a.Columns} {
		for _, p := range places {
			key.WriteString(p.Database + "\x00" + p.Object + "\x00" + strconv.FormatBool(p.MayBeAlias))
		}
		key.WriteByte(1)
	}
	for _, is := range []bool{a.Inserts, a.Updates, a.Deletes, a.IgnoresErrors} {
		key.WriteString(strconv.FormatBool(is))
	}
	return key.String() + strings.Join(slices.Concat(a.Assigned, []string{"", a.Unrepeatable}, a.Databases()), "\x00")
}

// Databases returns the databases that qualify a name.
func (a *Access) Databases() (names []string) {
	for _, t := range a.databases {
		if !slices.Contains(names, t.text) {
			names = append(names, t.text)
		}
	}
	return names
}

// Relocate replaces each database in the text that a was parsed from by the SQL that name returns.
func (a *Access) Relocate(text string, name func(database string) string) string {
	var out strings.Builder
	copied := 0
	for _, t := range a.databases {
		out.WriteString(text[copied:t.start] + name(t.text))
		copied = t.end
	}
	return out.String() + text[copied:]
}

// Unbound returns the CREATE statement of a view, a trigger or a routine for the current database and the current account.
// table is the SQL for the table of a trigger.
func Unbound(create, table string) string {
	st := Parse(create, "")
	create = st.Rewrite(create, func(_ int, p Place) string {
		if p.Role == Owner {
			return table
		}
		return create[p.objectStart:max(p.objectStart, p.end)]
	})
	for p := NewPhrase(create); !p.IsEmpty() && !p.StartsWithAny(kinds...); p.Next() {
		start := p.tokens[0].start
		if !p.Accept("DEFINER", "=") || p.IsEmpty() {
			continue
		}
		account := p.tokens[:1]
		if len(p.tokens) > 2 && p.tokens[1].keyword() == "@" {
			account = p.tokens[:3]
		}
		return create[:start] + create[account[len(account)-1].end:]
	}
	return create
}

// TriggerEvent returns INSERT, UPDATE or DELETE, and "" for a trigger with several events.
func TriggerEvent(create string) string {
	p := NewPhrase(create)
	for !p.IsEmpty() && !p.Accept("BEFORE") && !p.Accept("AFTER") {
		p.Next()
	}
	if event := strings.ToUpper(p.Next()); p.Accept("ON") {
		return event
	}
	return ""
}
