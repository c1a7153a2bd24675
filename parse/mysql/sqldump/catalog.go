package sqldump

import (
	"bytes"
	"cmp"
	"hash/crc32"
	"regexp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
)

// A Catalog is what a dump defines in the databases of the application.
type Catalog struct {
	Objects []Object // sorted and unique
	// Shapes has a checksum of each table's column names and types, in order. A table keeps it when it is renamed.
	Shapes map[TableName]uint32
	// Parents has the tables to which the foreign keys of each table refer, sorted and unique.
	Parents map[TableName][]TableName

	Inexact []Inexactness // sorted and unique

	Definers ddl.Definers
}

// An Object is a stored object that a dump creates. The rows of mysql.proc and mysql.event do not count.
type Object struct {
	Kind ObjectKind
	TableName
	On string // the table of a trigger
}

// An ObjectKind names a kind of stored objects for people.
type ObjectKind string

// The kinds of objects.
const (
	View    ObjectKind = "view"
	Trigger ObjectKind = "trigger"
	Routine ObjectKind = "routine" // a procedure, a function or a package
	Event   ObjectKind = "event"

	Sequence ObjectKind = "sequence"
)

var (
	objectKinds = map[string]ObjectKind{
		"VIEW": View, "SEQUENCE": Sequence, "TRIGGER": Trigger, "PROCEDURE": Routine, "FUNCTION": Routine, "PACKAGE": Routine, "EVENT": Event,
	}

	definitionStart = regexp.MustCompile(`^(?i)(?:/\*M?!\d*\s*)?(CREATE|ALTER)\b`)
	sequenceDefault = regexp.MustCompile("\\b(nextval|lastval|setval)\\([`\"]")
	// keyWords start the clauses of CREATE TABLE that define no column.
	keyWords = []string{"PRIMARY", "UNIQUE", "KEY", "INDEX", "FULLTEXT", "SPATIAL", "VECTOR", "CONSTRAINT", "FOREIGN", "CHECK", "PERIOD"}
)

func newCatalog() Catalog {
	return Catalog{Shapes: map[TableName]uint32{}, Parents: map[TableName][]TableName{}}
}

// noteDefinition adds a statement other than INSERT to the catalog. created is the table that it creates, or nil.
func (p *parser) noteDefinition(text []byte, created *table) {
	verb := strings.ToUpper(submatch(definitionStart, text))
	if verb == "" {
		return
	}

	if created != nil && created.name.Table != "" && !IsSystemDatabase(created.name.Database) {
		p.Shapes[created.name] = shapeOf(string(text))
		delete(p.Parents, created.name)
		created.drawsNumbers = sequenceDefault.Match(text)
	}

	if created == nil && verb == "CREATE" {
		object := p.objectOf(text)
		p.noteObject(object)
		if object.Kind != "" && !IsSystemDatabase(object.Database) {
			p.Definers.Add(p.decoded(string(text)))
		}
		if object.Kind == Trigger {
			p.checkTrigger(object, text)
		} else if object.Kind == Event {
			p.noteEventName(object, text)
		}
	} else if bytes.Contains(bytes.ToUpper(text), []byte("REFERENCES")) { // phpMyAdmin adds foreign keys with ALTER TABLE
		p.noteParents(ddl.Parse(string(text), p.database))
	}
}

// noteLock looks for a table whose default needs a sequence. mariadb-dump locks only the table, and MariaDB 10.11.19 then refuses
// its rows with error 1100, although they have all values (measured).
func (p *parser) noteLock(name []byte) {
	table, _ := cutName(p.withWholeName(name))
	if t := p.tables[TableName{p.database, table}]; t != nil && t.drawsNumbers && p.LockedAlone.Table == "" {
		p.LockedAlone = t.name
	}
}

// objectOf returns the object that a statement creates. Its kind is "" if that is none.
func (p *parser) objectOf(create []byte) Object {
	text := p.decoded(string(create))
	statement := ddl.Parse(text[:min(len(text), HeadSize)], p.database)
	object := Object{Kind: objectKinds[statement.Kind]}
	if object.Kind != "" {
		object.TableName = nameAt(statement.Places[0])
	}
	if object.Kind == Trigger && len(statement.Places) > 1 {
		object.On = statement.Places[1].Object
	}
	return object
}

func (p *parser) noteObject(object Object) {
	if object.Kind == "" || IsSystemDatabase(object.Database) || len(p.Objects) == maxNames {
		return
	}
	p.Objects = append(p.Objects, object)

	// Several programs first create an empty table that stands in for the view.
	if t := p.tables[object.TableName]; object.Kind == View && t != nil && t.rows == 0 {
		delete(p.tables, object.TableName)
		delete(p.Shapes, object.TableName)
	}
}

func (p *parser) noteParents(statement *ddl.Statement) {
	if statement.Kind != "TABLE" {
		return
	}
	child := nameAt(statement.Places[0])
	if p.tables[child] == nil || IsSystemDatabase(child.Database) {
		return
	}

	for _, place := range statement.Places {
		if place.Role == ddl.Parent {
			p.Parents[child] = append(p.Parents[child], nameAt(place))
		}
	}
}

// shapeOf returns the checksum of the columns in CREATE TABLE.
func shapeOf(create string) uint32 {
	phrase := ddl.NewPhrase(create)
	for !phrase.IsEmpty() && !phrase.StartsWithAny("(") {
		phrase.Next()
	}

	var words []string
	for clause := range phrase.Group().Split(",") {
		if clause.StartsWithAny(keyWords...) {
			continue
		}

		words = append(words, clause.Next(), clause.Next())
		for arguments := clause.Group(); !arguments.IsEmpty(); {
			words = append(words, arguments.Next())
		}
		if clause.Accept("UNSIGNED") {
			words = append(words, "unsigned")
		}
	}
	return crc32.ChecksumIEEE([]byte(strings.ToLower(strings.Join(words, "\x00"))))
}

// Include adds the catalog of one file in a directory of dumps. The name of that file may be the only place that states its database, and
// Rows is keyed by it: so filed is the name of the file's table, and its database that of all names without one. Sort must follow.
func (c *Catalog) Include(file Catalog, filed TableName) {
	if c.Shapes == nil {
		*c = newCatalog()
	}
	if IsSystemDatabase(filed.Database) {
		return
	}

	c.Definers.Merge(file.Definers)
	for _, object := range file.Objects {
		object.Database = cmp.Or(object.Database, filed.Database)
		c.Objects = append(c.Objects, object)
	}
	for _, inexact := range file.Inexact {
		if inexact.Table.Database = filed.Database; inexact.Kind != MisspelledName {
			inexact.Table = filed
		}
		c.Inexact = append(c.Inexact, inexact)
	}
	for _, shape := range file.Shapes {
		c.Shapes[filed] = shape
	}
	for _, parents := range file.Parents {
		for _, parent := range parents {
			c.Parents[filed] = append(c.Parents[filed], TableName{cmp.Or(parent.Database, filed.Database), parent.Table})
		}
	}
}

// Sort puts the lists in order, and removes repetitions.
func (c *Catalog) Sort() {
	slices.SortFunc(c.Objects, func(a, b Object) int {
		return cmp.Or(cmp.Compare(a.Kind, b.Kind), compareNames(a.TableName, b.TableName), cmp.Compare(a.On, b.On))
	})
	c.Objects = slices.Compact(c.Objects)

	slices.SortFunc(c.Inexact, compareInexactness)
	c.Inexact = slices.Compact(c.Inexact)

	for child, parents := range c.Parents {
		slices.SortFunc(parents, compareNames)
		c.Parents[child] = slices.Compact(parents)
	}
}

func compareNames(a, b TableName) int {
	return cmp.Or(cmp.Compare(a.Database, b.Database), cmp.Compare(a.Table, b.Table))
}
