package ddl

import "strings"

// A Role is what a name stands for in its statement.
type Role uint8

// The roles.
const (
	Subject   Role = iota // it is created, changed, renamed or dropped
	Successor             // the new name of the subject before it
	Owner                 // the table of an index or a trigger
	Parent                // of a foreign key
	Template              // of CREATE TABLE ... LIKE
	Partner               // it gives or takes the rows of a partition
)

// A Place is a name in the text of a statement, in its own case.
type Place struct {
	Database, Object string // Object is "" for a database
	Role             Role
	MayBeAlias       bool // the text also has this word where no table stands

	start, objectStart, end int // end is 0 if the statement ends before the name
}

// Name returns the name in lower case.
func (p Place) Name() Name { return NewName(p.Database, p.Object) }

func (p *parser) place(role Role) Place {
	start := 0
	if len(p.tokens) > 0 {
		start = p.tokens[0].start
	}
	p.accept(".")
	database := p.database
	object := p.next()
	if p.accept(".") {
		database = object.text
		object = p.next()
	}
	return Place{Database: database, Object: object.text, Role: role, start: start, objectStart: object.start, end: object.end}
}

// locate adds the next name to the places of a statement.
func (p *parser) locate(s *Statement, role Role) Name {
	s.Places = append(s.Places, p.place(role))
	return s.Places[len(s.Places)-1].Name()
}

// databasePlace reads the name of a database. ALTER DATABASE without one means the default database.
func (p *parser) databasePlace() Place {
	ahead := *p
	name := p.next()
	if ahead.acceptAny("DEFAULT", "CHARACTER", "CHARSET", "COLLATE") {
		return Place{Database: p.database, start: name.start, objectStart: name.start, end: name.start}
	}
	return Place{Database: name.text, start: name.start, objectStart: name.start, end: name.end}
}

// Rewrite replaces the names in the text that s was parsed from. name returns the SQL for one of Places, "" to keep it.
func (s *Statement) Rewrite(text string, name func(i int, p Place) string) string {
	var out strings.Builder
	copied := 0
	for i, p := range s.Places {
		sql := name(i, p)
		if sql == "" || p.end == 0 {
			continue
		}
		out.WriteString(text[copied:p.start] + sql)
		if p.start == p.end {
			out.WriteByte(' ')
		}
		copied = p.end
	}
	return out.String() + text[copied:]
}

// Unqualified returns the text in which p was found, without the database before that name.
func (p Place) Unqualified(text string) string {
	if p.end == 0 || p.start == p.objectStart {
		return text
	}
	return text[:p.start] + text[p.objectStart:]
}

// InOrderOfUse puts each object after those that it mentions.
func InOrderOfUse[T any](all []T, describe func(T) (name Name, mentions []Name)) (ordered []T) {
	byName := map[Name][]int{}
	mentions := make([][]Name, len(all))
	for i, object := range all {
		var name Name
		name, mentions[i] = describe(object)
		byName[name] = append(byName[name], i)
	}
	isVisited := make([]bool, len(all))
	var visit func(i int)
	visit = func(i int) {
		if isVisited[i] {
			return
		}
		isVisited[i] = true
		for _, name := range mentions[i] {
			for _, used := range byName[name] {
				visit(used)
			}
		}
		ordered = append(ordered, all[i])
	}
	for i := range all {
		visit(i)
	}
	return ordered
}

// From returns the text in which p was found, from the name on and without its database.
func (p Place) From(text string) string { return text[p.objectStart:] }
