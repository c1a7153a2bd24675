package tabledef

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
)

// A Schema has the CREATE TABLE statements of a script, each with the ALTER TABLE statements that complete it.
type Schema struct {
	byName map[string][]*scriptedTable
	count  int
	last   *scriptedTable
}

type scriptedTable struct {
	database string // "" if the script does not name it
	body     ddl.Phrase
	changes  []ddl.Phrase
}

// What the client prints around the result of SHOW CREATE TABLE: with --batch, with \G, and as a table.
var (
	batchRow     = regexp.MustCompile(`(?m)^[^\t\n]+\t(CREATE TABLE .*\\n.*)$`)
	batchEscapes = strings.NewReplacer(`\\`, `\`, `\n`, "\n", `\t`, "\t", `\0`, "\x00")
	frame        = regexp.MustCompile(`(?m)^(Create Table: |\| .*? \| |[^\t\n]+\t)(CREATE TABLE )`)
	decoration   = regexp.MustCompile(`(?m) *\|\r?\n\+-[-+]+|^(\d+ rows? in set|\*{5,} \d+\. row| +Table: |MariaDB \[.*\]> *(?i:show)|mysql> *(?i:show)|Table\tCreate Table).*`)
)

// ParseSchema reads the output of mariadb-dump, mysqldump, phpMyAdmin or SHOW CREATE TABLE.
func ParseSchema(script string) *Schema {
	script = batchRow.ReplaceAllStringFunc(script, batchEscapes.Replace)
	script = decoration.ReplaceAllString(frame.ReplaceAllString(script, ";$2"), ";")
	if ansiQuotes.MatchString(script) {
		script = ddl.WithBackticks(script)
	}
	s := &Schema{byName: map[string][]*scriptedTable{}}
	current := ""
	for st := range ddl.NewPhrase(script).Split(";") {
		switch {
		case st.Accept("USE"):
			current = st.Next()
		case st.Accept("CREATE", "TABLE"), st.Accept("CREATE", "OR", "REPLACE", "TABLE"):
			st.Accept("IF", "NOT", "EXISTS")
			database, name := qualifiedName(st, current)
			s.last = &scriptedTable{database: database, body: *st}
			s.byName[name] = append(s.byName[name], s.last)
			s.count++
		case st.Accept("ALTER", "TABLE"):
			for _, t := range s.named(qualifiedName(st, current)) {
				t.changes = append(t.changes, *st)
			}
		}
	}
	return s
}

var ansiQuotes = regexp.MustCompile(`(?i)CREATE TABLE (IF NOT EXISTS )?"`)

func qualifiedName(st *ddl.Phrase, current string) (database, name string) {
	name = st.Next()
	if st.Accept(".") {
		return name, st.Next()
	}
	return current, name
}

// named prefers the tables of that database. The folder of copied files may have any name.
func (s *Schema) named(database, name string) []*scriptedTable {
	exact := slices.DeleteFunc(slices.Clone(s.byName[name]), func(t *scriptedTable) bool { return t.database != database })
	if len(exact) > 0 {
		return exact
	}
	return s.byName[name]
}

// Has reports whether the script defines a table of that name.
func (s *Schema) Has(database, name string) bool { return len(s.named(database, name)) > 0 }

// Table returns the table of that name, or else the only one of the script.
// Its CreateStatement returns the script's text, and ignores ForeignKeys and AutoIncrement.
func (s *Schema) Table(database, name string, isMySQL bool) (*Table, error) {
	found := s.named(database, name)
	if s.count == 1 {
		found = []*scriptedTable{s.last}
	}
	switch {
	case s.count == 0:
		return nil, errors.New("the definition file has no CREATE TABLE statement")
	case len(found) != 1:
		return nil, fmt.Errorf("%d of the %d CREATE TABLE statements in the definition file are for %q", len(found), s.count, name)
	}
	body, err := found[0].merged()
	if err != nil {
		return nil, err
	}
	return fromBody(&Table{Database: found[0].database, Name: name, IsMySQL: isMySQL}, body, false)
}

// merged applies the clauses with which phpMyAdmin adds keys, constraints and AUTO_INCREMENT to an empty table.
func (t *scriptedTable) merged() (*ddl.Phrase, error) {
	options := t.body
	var names, items []string
	for item := range options.Group().Split(",") {
		items = append(items, item.SQL())
		names = append(names, strings.ToLower(item.Next()))
	}
	counter := ""
	isChanged := false
	for _, change := range t.changes {
		for clause := range change.Split(",") {
			ahead := *clause
			switch {
			case clause.Accept("DISABLE", "KEYS"), clause.Accept("ENABLE", "KEYS"):
				continue
			case ahead.Accept("AUTO_INCREMENT"):
				counter = clause.SQL() + " "
			case clause.Accept("ADD") && clause.StartsWithAny("PRIMARY", "UNIQUE", "KEY", "INDEX", "FULLTEXT", "SPATIAL", "CONSTRAINT", "FOREIGN"):
				items = append(items, clause.SQL())
			case clause.Accept("MODIFY") && slices.Contains(names, firstWord(*clause)):
				items[slices.Index(names, firstWord(*clause))] = clause.SQL()
			default:
				return nil, errors.New("an ALTER TABLE in the definition file changes its columns; pass the output of SHOW CREATE TABLE")
			}
			isChanged = true
		}
	}
	if !isChanged {
		return new(t.body), nil
	}
	return ddl.NewPhrase("(\n  " + strings.Join(items, ",\n  ") + "\n) " + counter + options.SQL()), nil
}

func firstWord(p ddl.Phrase) string { return strings.ToLower(p.Next()) }
