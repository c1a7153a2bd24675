package ddl

import "strings"

// RowStart returns the column with the start of the rows of a system-versioned table, "" for another table.
// isID means that it has transaction IDs, and no times.
func RowStart(create string) (column string, isID bool) {
	if !NewPhrase(create).Has("WITH", "SYSTEM", "VERSIONING") {
		return "", false
	}

	p := NewPhrase(create)
	for !p.IsEmpty() && !p.StartsWithAny("(") {
		p.Next()
	}
	for definition := range p.Group().Split(",") {
		if definition.Has("AS", "ROW", "START") {
			column = definition.Next()
			return column, definition.Accept("BIGINT")
		}
	}
	return "row_start", false
}

// AsCreation turns a logged definition of a view or a stored program into a CREATE that stops at an existing object.
func AsCreation(text string) string {
	p := NewPhrase(text)
	if (p.Accept("ALTER") || p.Accept("CREATE", "OR", "REPLACE")) && !p.IsEmpty() {
		return "CREATE " + text[p.tokens[0].start:]
	}
	return text
}

// WithDefiner returns an ALTER EVENT that names its definer: without that clause, the event goes to the account that runs the statement.
// account is SQL. ok is false if it is needed, and "".
func WithDefiner(alter, account string) (_ string, ok bool) {
	p := NewPhrase(alter)
	if !p.Accept("ALTER") || p.IsEmpty() {
		return alter, false
	}

	if p.Accept("DEFINER", "=") {
		if !p.Accept("CURRENT_USER") {
			return alter, !p.StartsWithAny("CURRENT_ROLE")
		}
		p.Group()
	}
	if p.IsEmpty() || account == "" {
		return alter, false
	}
	return "ALTER DEFINER=" + account + " " + alter[p.tokens[0].start:], true
}

// NewEventName returns the name that an ALTER EVENT gives its event. ok is false if it keeps its name.
func NewEventName(alter, database string) (_ Place, ok bool) {
	for p := NewPhrase(alter); !p.IsEmpty() && !p.StartsWithAny("DO"); p.Next() {
		if p.Accept("RENAME", "TO") {
			name := parser{p.tokens, database}
			return name.place(Successor), true
		}
	}
	return Place{}, false
}

// SelectsAllColumns reports whether a query has * or TABLE.* for its columns.
func SelectsAllColumns(text string) bool {
	previous := ""
	for p := NewPhrase(text); !p.IsEmpty(); {
		word := strings.ToUpper(p.Next())
		if word == "*" && (previous == "SELECT" || previous == "DISTINCT" || previous == ".") {
			return true
		}
		previous = word
	}
	return false
}
