package independence

import (
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
	"github.com/lastwrite/lastwrite/parse/mysql/tabledef"
)

// A Catalog has the definitions of tables.
type Catalog interface {
	// Definition returns nil for a table that is not known.
	Definition(ddl.Name) *tabledef.Table
	// HasAllForeignKeys reports whether all foreign keys of which a table is the child are known.
	HasAllForeignKeys(ddl.Name) bool
}

// A Schema has the foreign keys that existed at any time during the compared transactions.
type Schema struct {
	catalog           Catalog
	byChild, byParent map[ddl.Name][]*ddl.ForeignKey
}

// NewSchema returns a schema. A foreign key may be listed more than once.
func NewSchema(c Catalog, keys []ddl.ForeignKey) *Schema {
	s := &Schema{c, map[ddl.Name][]*ddl.ForeignKey{}, map[ddl.Name][]*ddl.ForeignKey{}}
	seen := map[string]bool{}
	for _, k := range keys {
		if text := strings.ToLower(fmt.Sprint(k)); !seen[text] {
			seen[text] = true
			s.byChild[k.Child], s.byParent[k.Parent] = append(s.byChild[k.Child], &k), append(s.byParent[k.Parent], &k)
		}
	}
	return s
}

// AddRelated adds a table to related, with all tables that foreign keys connect with it.
func (s *Schema) AddRelated(related map[ddl.Name]bool, name ddl.Name) {
	if related[name] {
		return
	}
	related[name] = true
	for _, k := range slices.Concat(s.byChild[name], s.byParent[name]) {
		s.AddRelated(related, k.Child)
		s.AddRelated(related, k.Parent)
	}
}

// A step is a foreign key that the server follows when it deletes or changes a parent row.
type step struct {
	key        *ddl.ForeignKey
	isDelete   bool
	isIndirect bool // the parent row is itself changed by a cascade, so no event has its values
	hasRivals  bool // the child has other foreign keys
}

func (s step) action() ddl.Action {
	if s.isDelete {
		return s.key.OnDelete
	}
	return s.key.OnUpdate
}

// follow returns the steps that start at one foreign key.
func (s *Schema) follow(k *ddl.ForeignKey, isDelete bool) []step {
	steps := []step{{k, isDelete, false, len(s.byChild[k.Child]) > 1}}
	for i := 0; i < len(steps); i++ {
		from := steps[i]
		if from.action() == ddl.Restrict {
			continue
		}
		isChanged := func(column string) bool {
			return slices.ContainsFunc(from.key.Columns, func(c string) bool { return strings.EqualFold(c, column) })
		}
		for _, key := range s.byParent[from.key.Child] {
			next := step{key, from.isDelete && from.action() == ddl.Cascade, true, len(s.byChild[key.Child]) > 1}
			if (next.isDelete || slices.ContainsFunc(key.ParentColumns, isChanged)) && !slices.Contains(steps, next) {
				steps = append(steps, next)
			}
		}
	}
	return steps
}

// A key is a list of columns whose values are claimed.
type key struct {
	name    string
	subject uint64
	Columns []int // nil if the definition lacks one of them
	lengths []int // of prefixes in bytes, nil if there are none
}

// A Link is a foreign key from the view of one of its tables.
type Link struct {
	key
	Constraint *ddl.ForeignKey

	onDelete, onUpdate []step // from the view of the parent
}

// A Table makes the claims for the rows of one table under one definition.
type Table struct {
	Name       ddl.Name
	Definition *tabledef.Table // nil if it is not known
	Children   []Link

	columns  []rowlog.Column
	identity key
	unique   []key
	parents  []Link
	always   []Claim // of every row

	HasAllForeignKeys bool // see Catalog
	// isCertified means that the certification keys show every conflict between a row and a cascade. They
	// do for integers; for UUIDs and strings, the server hashes the two in different forms.
	isCertified bool
	scratch     []byte
}

// Table prepares the claims for a table map. d is the definition at its time, nil if that is not known.
func (s *Schema) Table(m *rowlog.TableMap, d *tabledef.Table) *Table {
	t := &Table{Name: ddl.NewName(m.Database, m.Table), columns: m.Columns}
	t.HasAllForeignKeys = s.catalog.HasAllForeignKeys(t.Name)
	t.always = []Claim{
		{Cause: SchemaChange, subject: subjectOf(definition, t.Name), role: reliesOn},
		{Cause: SchemaChange, subject: subjectOf(definition, ddl.Name{Database: t.Name.Database}), role: reliesOn},
		{Cause: UnknownKeys, subject: subjectOf(content, t.Name), role: reliesOn},
	}
	if d != nil && d.Fits(m) {
		t.setDefinition(d)
	}
	for _, k := range s.byChild[t.Name] {
		link, parent := t.link(k, k.Columns, k.Parent), s.catalog.Definition(k.Parent)
		isToPrimaryKey := parent != nil && slices.Equal(parent.Key, positions(parent, k.ParentColumns))
		t.parents, t.isCertified = append(t.parents, link), t.isCertified && isToPrimaryKey && t.areIntegers(link.Columns)
	}
	for _, k := range s.byParent[t.Name] {
		link := t.link(k, k.ParentColumns, k.Child)
		link.onDelete, link.onUpdate = s.follow(k, true), s.follow(k, false)
		t.Children = append(t.Children, link)
	}
	return t
}

func (t *Table) setDefinition(d *tabledef.Table) {
	t.Definition, t.identity = d, key{subject: subjectOf("row", t.Name), Columns: d.Key}
	t.isCertified = t.HasAllForeignKeys && !d.IsVersioned && t.areIntegers(d.Key)
	for i, c := range d.Logged {
		if d.Key == nil && !c.IsGenerated {
			t.identity.Columns = append(t.identity.Columns, i)
		}
	}
	for _, u := range d.Unique {
		k := key{name: u.Name, subject: subjectOf("key "+u.Name, t.Name)}
		for _, p := range u.Parts {
			k.Columns, k.lengths = append(k.Columns, p.Column), append(k.lengths, p.Length)
		}
		if len(t.unique) == 0 && d.Key != nil {
			t.identity = k
		}
		t.unique = append(t.unique, k)
	}
	for _, expression := range d.Defaults {
		for _, name := range ddl.Parse(expression, t.Name.Database).Mentions {
			t.always = append(t.always, DrawClaim(name))
		}
	}
}

func (t *Table) link(k *ddl.ForeignKey, columns []string, other ddl.Name) Link {
	subject := subjectOf("parent "+strings.ToLower(strings.Join(k.ParentColumns, ",")), k.Parent)
	return Link{key: key{name: other.String(), subject: subject, Columns: positions(t.Definition, columns)}, Constraint: k}
}

// positions returns nil unless d has all columns.
func positions(d *tabledef.Table, names []string) (columns []int) {
	for _, name := range names {
		if d == nil || d.ColumnIndex(name) < 0 {
			return nil
		}
		columns = append(columns, d.ColumnIndex(name))
	}
	return columns
}

func (t *Table) areIntegers(columns []int) bool {
	return len(columns) > 0 && !slices.ContainsFunc(columns, func(i int) bool { return !t.columns[i].IsInteger() })
}

func (t *Table) isReference(column int) bool {
	return slices.ContainsFunc(t.parents, func(l Link) bool { return slices.Contains(l.Columns, column) })
}
