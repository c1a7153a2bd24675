package ddl

import (
	"slices"
	"strings"
)

// afterTableName returns what follows the name in CREATE TABLE or ALTER TABLE.
func afterTableName(text string) *Phrase {
	p := NewPhrase(text)
	for !p.IsEmpty() && !p.Accept("TABLE") {
		p.Next()
	}
	p.skipTableName()
	if p.Accept("WAIT") {
		p.Next()
	}
	p.Accept("NOWAIT")
	return p
}

func (p *Phrase) skipCondition() { _ = p.Accept("IF", "EXISTS") || p.Accept("IF", "NOT", "EXISTS") }

func (p *Phrase) skipTableName() {
	p.skipCondition()
	p.Next()
	if p.Accept(".") {
		p.Next()
	}
}

// isColumn reports whether an item of CREATE TABLE, or what ADD or DROP names, is a column.
func isColumn(p Phrase) bool {
	isOther := p.StartsWithAny("INDEX", "KEY", "PRIMARY", "UNIQUE", "FULLTEXT", "SPATIAL", "CONSTRAINT", "FOREIGN", "CHECK", "PARTITION")
	isVectorIndex := p.Accept("VECTOR", "INDEX") || p.Accept("VECTOR", "KEY")
	return !isOther && !isVectorIndex && !p.Accept("PERIOD", "FOR") && !p.Accept("SYSTEM", "VERSIONING")
}

func (p *Phrase) column() string { return strings.ToLower(p.Next()) }

// Columns returns the columns that CREATE TABLE defines, in lower case.
func Columns(create string) (columns []string) {
	for item := range afterTableName(create).Group().Split(",") {
		if isColumn(*item) {
			columns = append(columns, item.column())
		}
	}
	return columns
}

// ColumnsAfter returns the columns of a table after ALTER TABLE, nil if their order is not certain, and the old names of the renamed ones.
func ColumnsAfter(alter string, before []string) (after, renamed []string) {
	after = slices.Clone(before)
	isKnown := before != nil
	clauses := 0
	moves := 0 // the server evaluates all clauses against the old definition, so their order does not tell the result of a move
	insert := func(name string, definition *Phrase, at int) {
		for ; !definition.IsEmpty(); definition.Skip() {
			if ahead := *definition; ahead.Accept("FIRST") && ahead.IsEmpty() {
				at = 0
			} else if ahead = *definition; ahead.Accept("AFTER") {
				at = slices.Index(after, ahead.column()) + 1
				isKnown = isKnown && at > 0
			}
		}
		after = slices.Insert(after, at, name)
	}
	for clause := range afterTableName(alter).Split(",") {
		verb := strings.ToUpper(clause.Next())
		hasKeyword := clause.Accept("COLUMN")
		clause.skipCondition()
		if !slices.Contains([]string{"ADD", "DROP", "MODIFY", "CHANGE", "RENAME"}, verb) || !isColumn(*clause) || verb == "RENAME" && !hasKeyword {
			continue
		}
		clauses++
		if verb == "ADD" && clause.StartsWithAny("(") {
			for item := range clause.Group().Split(",") {
				if isColumn(*item) {
					after = append(after, item.column())
				}
			}
			continue
		}
		name := clause.column()
		newName := name
		if verb == "CHANGE" || clause.Accept("TO") {
			newName = clause.column()
		}
		if newName != name {
			renamed = append(renamed, name)
		}
		at := slices.Index(after, name)
		switch {
		case verb == "ADD" && at < 0:
			insert(name, clause, len(after))
		case verb == "ADD": // IF NOT EXISTS, or a later clause removes the old one
			moves++
		case at < 0: // IF EXISTS
		case verb == "DROP":
			after = slices.Delete(after, at, at+1)
		default:
			after = slices.Delete(after, at, at+1)
			if insert(newName, clause, at); newName != name || after[at] != name {
				moves++
			}
		}
	}
	if !isKnown || moves > 0 && clauses > 1 {
		return nil, renamed
	}
	return after, renamed
}

// AddedColumns returns the columns that ALTER TABLE adds, in lower case.
func AddedColumns(alter string) (columns []string) {
	for clause := range afterTableName(alter).Split(",") {
		if !clause.Accept("ADD") {
			continue
		}
		clause.Accept("COLUMN")
		clause.skipCondition()
		if clause.StartsWithAny("(") {
			clause = clause.Group()
		}

		for item := range clause.Split(",") {
			if isColumn(*item) {
				columns = append(columns, item.column())
			}
		}
	}
	return columns
}
