// Package ddl finds what a statement of MariaDB or MySQL does, and the objects that it refers to. Start at Effects.
// It is not a full parser: a statement that it does not recognize has no targets, and an unknown effect.
package ddl

import (
	"slices"
	"strings"
)

// A Name identifies an object. It is in lower case, because lower_case_table_names is not known.
type Name struct{ Database, Object string }

// NewName returns the name of an object, or that of the database if object is "".
func NewName(database, object string) Name {
	return Name{strings.ToLower(database), strings.ToLower(object)}
}

// String returns database.object.
func (n Name) String() string { return strings.TrimSuffix(n.Database+"."+n.Object, ".") }

// An Action is what a foreign key does to child rows.
type Action uint8

// The actions.
const (
	Restrict Action = iota
	Cascade
	SetNull
)

// A ForeignKey is a constraint between two tables.
type ForeignKey struct {
	Child, Parent          Name
	Columns, ParentColumns []string
	OnDelete, OnUpdate     Action
}

// A Statement describes a schema change.
type Statement struct {
	Verb        string // CREATE, ALTER, DROP, RENAME, TRUNCATE, GRANT, ... Outside of parse, the effects decide
	Kind        string // TABLE, INDEX, TRIGGER, DATABASE, ...; "" if it is not recognized
	Targets     []Name // the objects that it creates, changes or drops, with the new names of renamed ones
	Tables      []Name // the tables, views and sequences whose definitions or rows it changes
	Mentions    []Name // every word that may be the name of an object
	ForeignKeys []ForeignKey
	Places      []Place // in the order of the text; those with the role Parent are in the order of ForeignKeys

	OnTables  EffectList // the result of Effects
	OnTargets EffectList // also on the objects that are no tables, and on temporary tables

	IsOfRows      bool // it is a query or changes rows, and so is no schema change
	Replaces      bool // OR REPLACE
	IsTemporary   bool
	IsConditional bool // IF EXISTS, IF NOT EXISTS or OR REPLACE
	OnlyCreates   bool // it leaves an existing table or database as it is
	KeepsRows     bool // it changes no row of an existing table
	HasComments   bool
}

// IsMaintenance reports whether the statement changes neither rows nor definitions.
func (s *Statement) IsMaintenance() bool {
	return s.Verb == "ANALYZE" && !s.IsOfRows || s.Verb == "OPTIMIZE" || s.Verb == "FLUSH"
}

// IsAdministration reports whether a logged statement is one of the others that change no InnoDB table of an application.
// SET is SET PASSWORD or SET DEFAULT ROLE.
func (s *Statement) IsAdministration() bool {
	return slices.Contains([]string{"REPAIR", "SET", "INSTALL", "UNINSTALL", "RELEASE"}, s.Verb)
}

// Defines reports whether the text is the definition of a new object, and not a change of one that exists.
func (s *Statement) Defines() bool { return s.OnTargets.Has(Created) && !s.OnTargets.Has(Altered) }

// Words names a statement of a known kind for people, such as DROP TABLE.
func (s *Statement) Words() string { return s.Verb + " " + s.Kind }

// IsStoredProgram reports whether the statement concerns an object whose source text the server keeps.
func (s *Statement) IsStoredProgram() bool { return slices.Contains(programKinds, s.Kind) }

// IsAboutAccounts reports whether the statement changes accounts or privileges.
func (s *Statement) IsAboutAccounts() bool {
	return s.Kind == "USER" || s.Kind == "ROLE" || s.Verb == "GRANT" || s.Verb == "REVOKE"
}

// IsAboutTables reports whether the targets are tables, views or sequences, which share a namespace.
func (s *Statement) IsAboutTables() bool { return slices.Contains(tableKinds, s.Kind) }

var (
	tableKinds   = []string{"TABLE", "VIEW", "SEQUENCE"}
	programKinds = []string{"TRIGGER", "PROCEDURE", "FUNCTION", "EVENT", "PACKAGE"}
	kinds        = slices.Concat(tableKinds, programKinds, []string{"INDEX", "DATABASE", "USER", "ROLE", "SERVER", "TABLESPACE"})
	synonyms     = map[string]string{"TABLES": "TABLE", "SCHEMA": "DATABASE"}
)

type parser struct {
	tokens   []token // those that are left
	database string
}

// Parse describes a statement that ran with a default database.
func Parse(text, database string) *Statement {
	plain, isClear := withClearQuotes(text)
	s := parse(plain, database)
	s.IsOfRows = !IsSchemaChange(text)
	if s.Kind != "" {
		s.OnTargets = s.effectsOnTargets(plain)
	}

	switch {
	case s.IsOfRows:
		s.OnTables = rowEffects(text, database)
	case !isClear && s.Verb == "ALTER" && s.Kind == "TABLE": // only there can a string hide a clause with an effect
		s.OnTables = slices.Concat(s.OnTargets[:1], unknownEffects())
	default:
		s.OnTables = s.effectsOnTables(plain)
	}
	return s
}

func parse(text, database string) *Statement {
	all := slices.Collect(eachStatementToken(text))
	s := &Statement{HasComments: slices.ContainsFunc(all, func(t token) bool { return t.kind == comment })}
	p := parser{slices.DeleteFunc(all, token.isSkipped), database}
	for words := p; len(words.tokens) > 0; {
		if words.tokens[0].isName() {
			s.Mentions = append(s.Mentions, words.place(Subject).Name())
		} else {
			words.next()
		}
	}
	switch s.Verb = p.next().keyword(); s.Verb {
	case "TRUNCATE":
		p.accept("TABLE")
		s.Kind = "TABLE"
	case "CREATE", "ALTER", "DROP", "RENAME":
		s.Replaces = p.accept("OR", "REPLACE")
		s.IsConditional = s.Replaces
		s.IsTemporary = p.accept("TEMPORARY")
		s.Kind = p.kind()
		s.OnlyCreates = s.Verb == "CREATE" && !s.IsConditional && (s.IsAboutTables() || s.Kind == "DATABASE")
	}
	if s.Kind != "" {
		p.targets(s)
	}
	s.KeepsRows = s.OnlyCreates || s.Kind == "INDEX" || s.Kind == "TRIGGER"
	if s.Verb == "ALTER" {
		s.KeepsRows = altersNoRow(NewPhrase(text))
	}
	return s
}

// rowlessClauses start the clauses of ALTER TABLE that leave every row as it is, unless the statement has IGNORE.
var rowlessClauses = []string{
	"ADD INDEX", "ADD KEY", "ADD UNIQUE", "ADD FULLTEXT", "ADD SPATIAL", "ADD CONSTRAINT", "ADD FOREIGN", "ADD CHECK", "DROP INDEX", "DROP KEY",
	"DROP FOREIGN", "DROP CONSTRAINT", "RENAME INDEX", "RENAME KEY", "ALTER", "COMMENT", "AUTO_INCREMENT", "ALGORITHM", "LOCK", "FORCE", "ROW_FORMAT",
	"ENGINE = INNODB", "ENGINE INNODB", "DISABLE KEYS", "ENABLE KEYS",
}

func altersNoRow(p *Phrase) bool {
	if !p.Accept("ALTER", "TABLE") && !p.Accept("ALTER", "ONLINE", "TABLE") {
		return false
	}
	p.skipTableName()
	for clause := range p.Split(",") {
		if !slices.ContainsFunc(rowlessClauses, func(start string) bool { return clause.Accept(strings.Fields(start)...) }) {
			return false
		}
	}
	return true
}

func (p *parser) next() (t token) {
	if len(p.tokens) > 0 {
		t, p.tokens = p.tokens[0], p.tokens[1:]
	}
	return t
}

// accept consumes a sequence of keywords if it is next.
func (p *parser) accept(keywords ...string) bool {
	if len(p.tokens) < len(keywords) {
		return false
	}
	for i, k := range keywords {
		if t := &p.tokens[i]; t.kind > bareWord || !strings.EqualFold(t.text, k) {
			return false
		}
	}
	p.tokens = p.tokens[len(keywords):]
	return true
}

func (p *parser) acceptAny(keywords ...string) bool {
	return slices.ContainsFunc(keywords, func(k string) bool { return p.accept(k) })
}

func (p *parser) skipPast(keywords ...string) bool {
	for len(p.tokens) > 0 {
		if slices.Contains(keywords, p.next().keyword()) {
			return true
		}
	}
	return false
}

// kind skips modifiers such as DEFINER = user@host.
func (p *parser) kind() string {
	for len(p.tokens) > 0 {
		switch word := p.next().keyword(); {
		case word == "=" || word == "@":
			p.next()
		case synonyms[word] != "":
			return synonyms[word]
		case slices.Contains(kinds, word):
			return word
		}
	}
	return ""
}

func (p *parser) condition() bool { return p.accept("IF", "EXISTS") || p.accept("IF", "NOT", "EXISTS") }

func (p *parser) targets(s *Statement) {
	isBody := s.Kind == "PACKAGE" && p.accept("BODY")
	s.IsConditional = p.condition() || s.IsConditional || isBody
	if s.Kind == "DATABASE" {
		s.Places = []Place{p.databasePlace()}
		s.Targets = []Name{s.Places[0].Name()}
		return
	}
	s.Targets = []Name{p.locate(s, Subject)}
	switch {
	case s.Kind == "INDEX" || s.Kind == "TRIGGER":
		if p.database = s.Places[0].Database; p.skipPast("ON") {
			s.Tables = []Name{p.locate(s, Owner)}
		}
	case s.Verb == "DROP" || s.Verb == "RENAME":
		for p.skipPast(",", "TO") {
			role := Subject
			if s.Verb == "RENAME" && len(s.Targets)%2 == 1 {
				role = Successor
			}
			s.Targets = append(s.Targets, p.locate(s, role))
		}
	case s.Kind == "TABLE":
		p.tableClauses(s)
	}
	if s.IsAboutTables() {
		s.Tables = s.Targets
	}
}

// tableClauses reads the foreign keys of CREATE TABLE and ALTER TABLE, and the other tables that ALTER TABLE changes.
func (p *parser) tableClauses(s *Statement) {
	var columns []string // of the current clause
	depth, startsClause := 0, true
	if s.Verb == "CREATE" {
		if p.accept("("); p.accept("LIKE") {
			p.locate(s, Template)
		}
	}
	for len(p.tokens) > 0 {
		switch {
		case p.accept("FOREIGN", "KEY"):
			columns, startsClause = p.columns(), false
		case p.accept("REFERENCES"):
			s.ForeignKeys = append(s.ForeignKeys, p.reference(s, columns))
		case p.accept("RENAME"):
			if !p.acceptAny("COLUMN", "INDEX", "KEY") {
				p.acceptAny("TO", "AS", "=")
				s.Targets = append(s.Targets, p.locate(s, Successor))
			}
		case p.accept("TABLE"): // EXCHANGE PARTITION, CONVERT
			s.Targets = append(s.Targets, p.locate(s, Partner))
		case p.acceptAny("ADD", "COLUMN", "MODIFY") || p.condition():
		case p.accept("("):
			depth++
		case p.accept(")"):
			depth--
		case p.accept(","):
			startsClause = depth == 0
		case startsClause:
			columns, startsClause = []string{strings.ToLower(p.next().text)}, false
		default:
			p.next()
		}
	}
}

// columns reads the next list in parentheses, unless the clause ends first.
func (p *parser) columns() (names []string) {
	for !p.accept("(") {
		if len(p.tokens) == 0 || !p.tokens[0].isName() {
			return nil
		}
		p.next()
	}
	for len(p.tokens) > 0 && !p.accept(")") {
		if t := p.next(); t.isName() {
			names = append(names, strings.ToLower(t.text))
		}
	}
	return names
}

func (p *parser) reference(s *Statement, columns []string) ForeignKey {
	inChild := parser{p.tokens, s.Places[0].Database}
	k := ForeignKey{Child: s.Targets[0], Parent: inChild.locate(s, Parent), Columns: columns, ParentColumns: columns}
	if p.tokens = inChild.tokens; inChild.accept("(") {
		k.ParentColumns = p.columns()
	}
	for {
		switch {
		case p.accept("MATCH"):
			p.next()
		case p.accept("ON", "DELETE"):
			k.OnDelete = p.action()
		case p.accept("ON", "UPDATE"):
			k.OnUpdate = p.action()
		default:
			return k
		}
	}
}

func (p *parser) action() Action {
	switch {
	case p.accept("CASCADE"):
		return Cascade
	case p.accept("SET", "NULL"):
		return SetNull
	}
	p.acceptAny("NO", "SET")
	p.next()
	return Restrict
}
