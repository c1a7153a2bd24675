package pointintime

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/internal/logs"
	"github.com/lastwrite/lastwrite/internal/rows/tables"
	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
)

// A schema is the state of a server after the events so far.
type schema struct {
	backup    *Backup
	selection *tables.Selection
	databases map[string]*database
	tables    map[ddl.Name][]*table // by the name in lower case
	original  map[Name]*table       // by the name in the backup
	children  map[ddl.Name][]*foreignKey
	objects   []*object
	named     map[ddl.Name][]*object

	absent      map[Name]*table   // stand for the tables that only a statement names
	temporary   map[ddl.Name]bool // the names that temporary tables have had
	effects     map[string]*effect
	occurrences []occurrence
	drops       dropTracker
	foreign     []string      // the databases outside of the backup in which statements ran
	unseen      map[Name]bool // what they have written or called there

	mistake *mistakeTracer // nil unless transactions are undone

	lastPosition logs.Offset // the latest of the tables, zero if they are of one backup
	writes       writesOfEvent
	dumped       map[int]bool // the events whose changes the tables have already

	context         rowlog.Context // of the next statement
	ofDefaultEngine []*table       // that the current group has changed

	hasFaults   bool
	selected    []*table
	departed    []*fault   // selected tables that were dropped or renamed
	isChanged   bool       // whyInexact may have another result
	undescribed []ddl.Name // parents whose own foreign keys are not known

	count       int    // numbers the tables, databases and changes
	version     int    // counts the schema changes, from 1
	allBrokenAt int    // the version in which breakAll last ran
	event       int    // counts the events, from 1
	groups      int    // counts the groups, from 1
	earliest    uint32 // the least time of the events
	group       logs.EventGroup
	format      rowlog.Format
	uncommitted map[logs.Offset]bool // groups, by their start
	savepoints  map[logs.Offset]bool // groups that roll back to one
}

// A database is one from its creation to its end. Another one may get its name later.
type database struct {
	number    int
	name      string
	collation string // in the backup, or else assumed
	changes   []*change
	// hasCollation is false if neither the backup nor the logs show its default collation.
	hasCollation bool
	isAltered    bool // the logs have changed that default
	isInBackup   bool
	isLogged     bool // its first change creates it
	exists       bool // false if that is not known
	isDropped    bool
}

type location struct {
	database *database
	table    string
}

func (l location) name() Name { return Name{l.database.name, l.table} }

// A table is one from its creation to its end, under any names.
type table struct {
	location
	number  int
	origin  *BackupTable // nil unless it is in the backup
	first   location
	changes []*change

	columns  []string // nil if they are not known
	keys     []*foreignKey
	triggers []*object
	fits     func(*rowlog.TableMap) bool // nil until it is known what the table maps look like

	fault           *fault // why its rows cannot be reproduced
	definitionFault *fault
	dependencies    []dependency
	deletedIn       int // the last group in which a row event of it started cascades

	counter      string   // its AUTO_INCREMENT column, "" if it has never had one
	laterCounter uint64   // the number after those in the logs after the point
	features     []string // the keywords in its definitions that decide how it is copied

	assumedCollation string // that it took from its database, "" if it took none or a known one

	template *table // that CREATE TABLE ... LIKE has copied

	assigned assignedColumns // by the mistake of an undo
	rewrites *rewrites       // nil until that mistake writes the table

	hasDefaultEngine, hasVolatileDefault, hasUnknownTriggers bool
	hasLoggedGeneration, mentionsTimestamps                  bool // see hasZoneColumns

	isSelected, isSequence bool
	isWritten              bool // the logs may have changed its rows
	isMissing              bool // neither the backup nor the logs define it
}

type foreignKey struct {
	ddl.ForeignKey // its columns are nil once one of them is renamed
	child          *table
	parent         *table // that had the name when the key was made, or nil
}

// A change is a schema change of one table or database.
type change struct {
	event, order int
	group        int
	statement    *rowlog.Statement // nil for one pair of RENAME TABLE
	parsed       *ddl.Statement
	places       []reference // one for each place of parsed
	from, to     location    // from is zero if it creates the table

	isInSystemZone bool
}

// A reference is what a name meant when its statement ran.
type reference struct {
	location
	target *table // nil if there was none
}

func newSchema(backup *Backup, selection *tables.Selection) *schema {
	s := &schema{
		backup: backup, selection: selection, version: 1, groups: 1, isChanged: true, databases: map[string]*database{}, tables: map[ddl.Name][]*table{},
		original: map[Name]*table{}, children: map[ddl.Name][]*foreignKey{}, named: map[ddl.Name][]*object{},
		absent: map[Name]*table{}, temporary: map[ddl.Name]bool{}, effects: map[string]*effect{}, drops: dropTracker{},
		uncommitted: map[logs.Offset]bool{}, savepoints: map[logs.Offset]bool{}, dumped: map[int]bool{}, unseen: map[Name]bool{},
	}
	for _, stored := range backup.Tables {
		t := s.newTable(stored.Name)
		t.origin = stored
		t.database.isInBackup = true
		t.isSequence = stored.IsSequence
		t.fits = stored.Fits
		if stored.Fault != "" {
			t.fault = &fault{text: stored.Fault}
			t.definitionFault = t.fault
			s.hasFaults = true
		}
		if s.lastPosition.Log == "" || stored.Position.Log != "" && s.lastPosition.IsBefore(stored.Position) {
			s.lastPosition = stored.Position
		}
		s.original[stored.Name] = t
	}
	for _, stored := range backup.Tables {
		t := s.original[stored.Name]
		for i, text := range stored.Statements {
			t.noteDefinition(text, false)
			if s.addKeys(t, ddl.Parse(text, stored.Name.Database)); i == 0 {
				t.columns = ddl.Columns(text)
			}
		}
	}
	for _, o := range backup.Objects {
		s.addObject(o)
	}
	s.assumeCollations()
	return s
}

// database also finds a name that lower_case_table_names has folded.
func (s *schema) database(name string) *database {
	if d := cmp.Or(s.databases[name], s.databases[strings.ToLower(name)]); d != nil {
		return d
	}
	s.count++
	collation := s.backup.CollationOf(name)
	s.databases[name] = &database{number: s.count, name: name, collation: collation, hasCollation: collation != "", exists: collation != ""}
	return s.databases[name]
}

func (s *schema) locate(name Name) location { return location{s.database(name.Database), name.Object} }

func (s *schema) exactly(name Name) *table {
	for _, t := range s.tables[name.folded()] {
		if t.name() == name {
			return t
		}
	}
	return nil
}

func (s *schema) byFoldedName(name ddl.Name) *table {
	if twins := s.tables[name]; len(twins) == 1 {
		return twins[0]
	}
	return nil
}

// find returns the table that an event names, nil if there is none. If the event shows that a table exists, that
// may be the one with the name in lower case. Otherwise only lower_case_table_names would tell.
func (s *schema) find(name Name, exists bool) *table {
	folded := name.folded()
	if t := s.exactly(name); t != nil {
		return t
	}
	if t := s.exactly(Name(folded)); t != nil && exists {
		return t
	}
	for _, twin := range s.tables[folded] {
		s.breakDefinition(twin, "the logs spell its name as "+name.String()+", which may be another table")
	}
	return nil
}

// require returns a table that an event shows to exist.
func (s *schema) require(name Name) *table {
	t := s.find(name, true)
	if t == nil {
		t = s.newTable(name)
		s.markMissing(t)
	}
	return t
}

func (s *schema) markMissing(t *table) {
	t.isMissing, s.hasFaults = true, true
	t.fault = &fault{text: "it is not in " + s.backup.Name + ", and the logs do not create it"}
	t.definitionFault = t.fault
}

// findOrAbsent returns the table that a statement names. Unlike require it enters none: the name may be that of a temporary table.
func (s *schema) findOrAbsent(name Name) *table {
	if t := s.find(name, true); t != nil {
		return t
	}
	return s.absentTable(name)
}

func (s *schema) absentTable(name Name) *table {
	if s.absent[name] == nil {
		s.count++
		s.absent[name] = &table{location: s.locate(name), number: s.count}
		s.markMissing(s.absent[name])
	}
	return s.absent[name]
}

func (s *schema) newTable(name Name) *table {
	t := &table{first: s.locate(name)}
	s.count++
	t.number = s.count
	s.enter(t, t.first)
	return t
}

func (s *schema) enter(t *table, l location) {
	t.location = l
	l.database.exists = true
	s.tables[l.name().folded()] = append(s.tables[l.name().folded()], t)
	if t.isSelected = s.selection.Has(l.database.name, l.table); t.isSelected {
		s.selected = append(s.selected, t)
		s.isChanged = true
	}
}

// leave frees the name of a table. how completes "it was".
func (s *schema) leave(t *table, how string) {
	s.noteRedefined(t, "was "+how)
	isIt := func(other *table) bool { return other == t }
	name := t.name().folded()
	if s.tables[name] = slices.DeleteFunc(s.tables[name], isIt); len(s.tables[name]) == 0 {
		delete(s.tables, name)
	}
	if t.isSelected {
		s.selected = slices.DeleteFunc(s.selected, isIt)
		s.departed = append(s.departed, s.faultHere(t.name().String()+" was "+how))
		s.isChanged = true
	}
	t.isSelected = false
}

func (s *schema) drop(t *table) {
	s.leave(t, "dropped")
	for _, k := range t.keys {
		s.children[k.Parent] = slices.DeleteFunc(s.children[k.Parent], func(other *foreignKey) bool { return other == k })
	}
	for _, trigger := range t.triggers {
		trigger.isDropped = true
	}
}

// rename moves a table. The foreign keys of its children follow it.
func (s *schema) rename(t *table, to location) {
	old := t.name()
	s.leave(t, "renamed to "+to.name().String())
	s.enter(t, to)
	keys := s.children[old.folded()]
	delete(s.children, old.folded())
	for _, k := range keys {
		k.Parent = to.name().folded()
		s.children[k.Parent] = append(s.children[k.Parent], k)
		text := "its foreign key followed the rename of " + old.String()
		if s.depend(k.child, t, false, func() string { return text }); k.parent != t {
			s.breakRows(k.child, text)
		}
	}
}

// addKeys never removes a key: one that was dropped only makes more events suspect.
func (s *schema) addKeys(t *table, st *ddl.Statement) {
	for _, key := range st.ForeignKeys {
		k := &foreignKey{key, t, s.byFoldedName(key.Parent)}
		t.keys = append(t.keys, k)
		s.children[k.Parent] = append(s.children[k.Parent], k)
		if !s.backup.IsComplete && !s.isDescribed(k.Parent) && !slices.Contains(s.undescribed, k.Parent) {
			s.undescribed = append(s.undescribed, k.Parent)
		}
	}
}

func (s *schema) isDescribed(name ddl.Name) bool {
	t := s.byFoldedName(name)
	return t != nil && !t.isMissing && (t.origin == nil || t.origin.Statements != nil)
}

func (s *schema) faultHere(text string) *fault {
	return &fault{s.groups, fmt.Sprintf("%s at %s (%s)", text, s.group.Start, logs.Clock(s.group.Time))}
}

func (s *schema) breakRows(t *table, text string) {
	if t.fault == nil {
		t.fault, s.hasFaults = s.faultHere(text), true
		s.isChanged = s.isChanged || t.isSelected
	}
}

func (s *schema) breakDefinition(t *table, text string) {
	if s.breakRows(t, text); t.definitionFault == nil {
		t.definitionFault = s.faultHere(text)
	}
}

// breakAll is for an event that may have changed any table.
func (s *schema) breakAll(text string) {
	s.noteUnknownWrite(text)
	if s.allBrokenAt == s.version {
		return
	}
	s.allBrokenAt = s.version
	for _, twins := range s.tables {
		for _, t := range twins {
			s.breakRows(t, text)
		}
	}
}
