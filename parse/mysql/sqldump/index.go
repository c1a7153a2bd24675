package sqldump

import (
	"io"
	"slices"

	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
)

// An Index has all that a dump defines, without the rows. Its statements for tables name no database.
type Index struct {
	*Summary
	Tables      []*Table
	Definitions []*Definition     // the views last, each after those that it uses
	Collations  map[string]string // of the databases that it creates, as clauses

	tables  map[TableName]*Table
	objects map[objectName]*Definition
}

// A Table is a table or a sequence in a dump.
type Table struct {
	TableName
	Create      Statement
	Finish      []Statement // follow its rows: the keys that phpMyAdmin adds, and the value of a sequence
	Constraints []Statement // add foreign keys, and need the keys of all tables

	Rows, Bytes int64
	HasHistory  bool // its rows come with their periods of system time
	IsRewritten bool // another statement than INSERT changes it after its rows

	batches []batch
}

// A Definition creates a view, a trigger, a routine or an event.
type Definition struct {
	Kind   string // as ddl.Statement has it
	Name   TableName
	Table  string // of a trigger
	Create Statement
}

type objectName struct {
	kind string
	TableName
}

func nameAt(p ddl.Place) TableName { return TableName{p.Database, p.Object} }

// ReadIndex reads a dump to its end. With an error, the index is of the part before it.
func ReadIndex(r io.Reader) (_ *Index, err error) {
	x := &Index{Collations: map[string]string{}, tables: map[TableName]*Table{}, objects: map[objectName]*Definition{}}
	p, err := readWith(r, newSplitter(x.add))
	x.Summary = p.Summary
	x.Tables = slices.DeleteFunc(x.Tables, func(t *Table) bool { return x.tables[t.TableName] != t })
	var views, others []*Definition
	for _, o := range x.Definitions {
		switch {
		case x.objects[objectName{o.Kind, o.Name}] != o:
		case o.Kind == "VIEW":
			views = append(views, o)
		default:
			others = append(others, o)
		}
	}
	x.Definitions = slices.Concat(others, ddl.InOrderOfUse(views, func(o *Definition) (ddl.Name, []ddl.Name) {
		return ddl.NewName(o.Name.Database, o.Name.Table), ddl.Parse(o.Create.decoded(o.Create.Text), o.Name.Database).Mentions
	}))
	return x, err
}

func (x *Index) add(s *Statement) {
	if s.Rows > 0 {
		if t := x.tables[s.Table]; t != nil { // Summary.UndefinedLine reports the others
			t.addRows(s)
			t.HasHistory = s.Session.insertsHistory == "1"
		}
		return
	}
	if !ddl.IsSchemaChange(s.Text) {
		x.addWrite(s)
		return
	}
	st := ddl.Parse(s.Text, s.Database)
	switch {
	case st.Kind == "DATABASE" && st.Verb == "CREATE":
		x.Collations[st.Places[0].Database] = ddl.Collation(s.Text)
	case st.Kind == "TABLE" || st.Kind == "SEQUENCE" || st.Kind == "INDEX":
		x.addSchemaChange(s, st)
	case st.Verb == "CREATE" && (st.Kind == "VIEW" || st.IsStoredProgram()):
		if decoded := ddl.Parse(s.decoded(s.Text), s.Database); decoded.Kind == st.Kind {
			st = decoded
		}
		o := &Definition{Kind: st.Kind, Name: nameAt(st.Places[0]), Create: *s}
		if st.Kind == "TRIGGER" && len(st.Places) > 1 {
			o.Table = st.Places[1].Object
		}
		if st.Kind == "PACKAGE" && ddl.NewPhrase(s.Text).Has("PACKAGE", "BODY") {
			o.Kind = "PACKAGE BODY"
		}
		if st.Kind == "VIEW" { // a table or another view has stood in for it
			delete(x.tables, o.Name)
		}
		x.objects[objectName{o.Kind, o.Name}] = o
		x.Definitions = append(x.Definitions, o)
	}
}

// addWrite takes SETVAL. Some programs also empty a table before its rows.
func (x *Index) addWrite(s *Statement) {
	p := ddl.NewPhrase(s.Text[:min(len(s.Text), HeadSize)])
	if p.Accept("SELECT", "SETVAL", "(") || p.Accept("DO", "SETVAL", "(") {
		if t := x.tables[TableName{s.Database, p.Next()}]; t != nil && p.Accept(",") {
			t.Finish = append(t.Finish, *s)
		}
		return
	}
	for _, e := range ddl.Effects(s.Text, s.Database) {
		if t := x.tables[nameAt(e.Table)]; t != nil && (t.Rows > 0 || e.Kind == ddl.Written) {
			t.IsRewritten = true
		}
	}
}

func (x *Index) addSchemaChange(s *Statement, st *ddl.Statement) {
	place := st.Places[0]
	if st.Kind == "INDEX" {
		place = st.Places[len(st.Places)-1]
	}
	name := nameAt(place)
	t := x.tables[name]
	text := s.Text
	s.Text = place.Unqualified(text)
	reachesOthers := slices.ContainsFunc(st.Places, func(p ddl.Place) bool { return p.Role == ddl.Successor || p.Role == ddl.Partner })
	switch {
	case st.IsTemporary:
	case st.Verb == "CREATE" && st.Kind != "INDEX":
		s.Text = "CREATE " + st.Kind + " " + place.From(text) // without OR REPLACE and IF NOT EXISTS, so that loading stops at a table that exists
		x.tables[name] = &Table{TableName: name, Create: *s}
		x.Tables = append(x.Tables, x.tables[name])
	case st.Verb == "DROP" && st.Kind != "INDEX":
		for _, p := range st.Places {
			delete(x.tables, nameAt(p))
		}
	case t == nil || ddl.NewPhrase(text).Has("DISABLE", "KEYS") || ddl.NewPhrase(text).Has("ENABLE", "KEYS"):
	case st.Verb == "TRUNCATE":
		t.IsRewritten = t.IsRewritten || t.Rows > 0
	case reachesOthers:
		t.IsRewritten = true
	case len(st.ForeignKeys) > 0:
		t.Constraints = append(t.Constraints, *s)
	default:
		t.Finish = append(t.Finish, *s)
	}
}
