package pointintime

import (
	"cmp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
)

// An effect is all that a statement without row events can reach. It errs towards more tables.
type effect struct {
	written, read []*table
	objects       []*object // the triggers, routines and views, each after those that it uses
	cascades      []cascadeStart
	assigned      []string // the columns that any part of it may update

	inserts, updates, deletes bool // any part of it

	// checkedFor are the tables that are only exact if foreign keys are checked. The checks read parents.
	checkedFor, parents []*table

	databases map[string]*database // by their names in the text
	home      *database            // of the names without a database
	version   int

	flaw string // why it cannot be replayed, as a predicate; "" if it can
	// unseen are the tables and routines that it runs and that the backup does not define. They may do anything.
	unseen []Name
}

// A cascadeStart is an operation on a table with the foreign keys that may pass it on.
type cascadeStart struct {
	parent    *table
	keys      []*foreignKey
	operation rowlog.Operation
}

// An effectFinder follows a statement through the schema.
type effectFinder struct {
	*effect
	schema     *schema
	isFollowed map[visit]bool
	changes    map[*table]*ddl.Access // what happens to each written table

	ignoresErrors, setsValues bool
}

type visit struct {
	object *object
	writer *ddl.Access // of a view
}

func (s *schema) newEffectFinder() *effectFinder {
	return &effectFinder{effect: &effect{version: s.version}, schema: s, isFollowed: map[visit]bool{}, changes: map[*table]*ddl.Access{}}
}

// effectOf returns the effect of a statement. Those that name one target share it with all that refer to the same things.
func (s *schema) effectOf(text, database string, a *ddl.Access) *effect {
	key := database + "\x00" + a.Key()
	known := s.effects[key]
	if known != nil && known.version == s.version && len(a.Tables) == 1 { // that one is the target
		return known
	}
	target, isSole := ddl.Effects(text, database).Sole()
	if known != nil && known.version == s.version && isSole {
		return known
	}

	f := s.newEffectFinder()
	switch {
	case isSole:
		f.write(nameAt(target.Table), a)
	case a.Inserts || a.Updates || a.Deletes:
		f.writeAny(ddl.Mentions(text, database), a, nil)
		if len(f.written) == 0 { // all its names were taken for aliases, but one is a table that the backup lacks
			for _, p := range a.Tables {
				f.write(nameAt(p), a)
			}
		}
	case !a.Selects: // it is not understood; a query only writes through its functions
		f.inserts, f.updates, f.deletes = true, true, true
		f.writeAny(ddl.Mentions(text, database), &ddl.Access{Inserts: true, Updates: true, Deletes: true}, nil)
	}
	f.refer(a, database)
	f.addForeignKeys()
	if len(f.written) > 0 {
		f.home = cmp.Or(f.home, f.written[0].database)
	}

	const remembered = 10000
	if len(s.effects) > remembered {
		clear(s.effects)
	}
	if isSole {
		s.effects[key] = f.effect
	}
	return f.effect
}

func (f *effectFinder) refuse(flaw string) { f.flaw = cmp.Or(f.flaw, flaw) }

func (f *effectFinder) useDatabase(name string) *database {
	if f.databases == nil {
		f.databases = map[string]*database{}
	}
	f.databases[name] = f.schema.database(name)
	return f.databases[name]
}

// refer adds what a statement, or the definition of an object, reads and calls.
func (f *effectFinder) refer(a *ddl.Access, database string) {
	s := f.schema
	f.assigned = append(f.assigned, a.Assigned...)
	f.inserts, f.updates, f.deletes = f.inserts || a.Inserts, f.updates || a.Updates, f.deletes || a.Deletes
	f.ignoresErrors = f.ignoresErrors || a.IgnoresErrors
	f.setsValues = f.setsValues || a.Inserts || a.Updates
	if a.Unrepeatable != "" {
		f.refuse("uses " + a.Unrepeatable)
	}
	for _, name := range a.Databases() {
		f.useDatabase(name)
	}

	for _, p := range a.Tables {
		name := nameAt(p)
		switch views := s.existing("view", name); {
		case len(views) > 0:
			f.follow(views[0], nil)
		case s.find(name, true) == nil && (p.MayBeAlias || numberSeries.MatchString(name.Object)):
		default:
			f.read = appendNew(f.read, s.findOrAbsent(name))
		}
	}
	for _, p := range a.Calls {
		f.call(nameAt(p), database)
	}

	// Left as it is, a name that only looked like a column would reach a table of the server.
	for _, p := range a.Columns {
		if len(s.tables[p.Name()]) > 0 || len(s.named[p.Name()]) > 0 {
			f.refuse("has the name " + nameAt(p).String() + ", which may be a table or a column")
		}
	}
	if database != "" && slices.ContainsFunc(slices.Concat(a.Tables, a.Calls), func(p ddl.Place) bool { return p.Database == database }) {
		f.home = f.useDatabase(database) // the statement itself is the last to get here
	}
}

func (f *effectFinder) call(name Name, database string) {
	s := f.schema
	packages := slices.Concat(s.existing("package", Name{database, name.Database}), s.existing("package", name))
	routines := slices.Concat(s.existing("function", name), s.existing("procedure", name), packages)
	if len(packages) > 0 {
		f.refuse("calls a package")
	}
	for _, o := range routines {
		f.follow(o, nil)
	}
	if len(routines) == 0 && !s.backup.IsComplete {
		f.unseen = append(f.unseen, name)
		f.refuse("calls " + name.String() + ", which " + s.backup.Name + " does not define")
	}
}

// follow adds a trigger, a routine or a view. writer is the statement that changes rows through that view, or nil.
func (f *effectFinder) follow(o *object, writer *ddl.Access) {
	if f.isFollowed[visit{o, writer}] {
		return
	}
	f.isFollowed[visit{o, writer}] = true
	f.useDatabase(o.Name.Database)
	a := o.access()
	if flaw := o.whyNotRepeatable(); flaw != "" {
		f.refuse("runs the " + o.Kind + " " + o.Name.String() + ", which " + flaw)
	}

	if o.Kind != "view" && (a.Inserts || a.Updates || a.Deletes) {
		writer = a
	}
	if writer != nil {
		f.writeAny(o.mentions, writer, o.table)
	}
	for _, p := range a.Inserted { // the log has the first number of the statement's own table only
		if t := f.schema.find(nameAt(p), true); t == nil && len(f.schema.existing("view", nameAt(p))) == 0 {
			f.write(nameAt(p), a)
		} else if t != nil && t.counter != "" {
			f.refuse("numbers rows of " + t.name().String() + " in the " + o.Kind + " " + o.Name.String())
		}
	}

	home := f.home
	f.refer(a, o.Name.Database)
	f.home = home
	f.objects = appendNew(f.objects, o)
}

// writeAny is for a text that may change any table that it names. A trigger cannot change its own.
func (f *effectFinder) writeAny(names []ddl.Name, a *ddl.Access, own *table) {
	for _, name := range names {
		for _, t := range f.schema.tables[name] {
			if t != own {
				f.writeTable(t, a)
			}
		}
		for _, view := range f.schema.existing("view", Name(name)) {
			f.follow(view, a)
		}
	}
	for _, p := range a.Tables {
		if !p.MayBeAlias && len(f.schema.tables[p.Name()]) == 0 && !numberSeries.MatchString(p.Object) {
			f.write(nameAt(p), a)
		}
	}
}

func (f *effectFinder) write(name Name, a *ddl.Access) {
	if views := f.schema.existing("view", name); len(views) > 0 {
		f.follow(views[0], a)
	} else {
		f.writeTable(f.schema.findOrAbsent(name), a)
	}
}

func (f *effectFinder) writeTable(t *table, a *ddl.Access) {
	if f.changes[t] == nil {
		f.changes[t] = &ddl.Access{}
		f.written = append(f.written, t)
	}
	c := f.changes[t]
	c.Updates, c.Deletes = c.Updates || a.Updates, c.Deletes || a.Deletes

	switch {
	case t.isMissing && !f.schema.backup.IsComplete, t.hasUnknownTriggers:
		f.unseen = append(f.unseen, t.name())
	case t.isSequence:
		f.refuse("uses a sequence")
	case t.hasVolatileDefault && a.Inserts:
		f.refuse("may use a default of " + t.name().String() + " whose value is not logged")
	}
	for _, trigger := range t.triggers {
		if trigger.isFiredBy(a) {
			f.follow(trigger, nil)
		}
	}
}

// addForeignKeys finds where the checks of foreign keys change the result. Elsewhere the statement runs without them.
func (f *effectFinder) addForeignKeys() {
	s := f.schema
	for _, t := range f.written {
		c, children := f.changes[t], s.children[t.name().folded()]
		if c.Deletes {
			f.cascades = append(f.cascades, cascadeStart{t, children, rowlog.Delete})
		}
		if c.Updates {
			keys := lists.Where(children, func(k *foreignKey) bool { return k.ParentColumns == nil || shareColumn(k.ParentColumns, f.assigned) })
			f.cascades = append(f.cascades, cascadeStart{t, keys, rowlog.Update})
		}
	}

	for _, c := range f.cascades {
		f.checkedFor = appendNew(f.checkedFor, s.reach(c)...)
		if f.ignoresErrors && len(c.keys) > 0 {
			f.refuse("ignores errors, so its result depends on all children of " + c.parent.name().String())
		}
	}
	if f.ignoresErrors { // it skips the rows without a parent
		f.checkedFor = appendNew(f.checkedFor, f.written...)
	}
	if f.setsValues && len(f.checkedFor) > 0 {
		f.parents = s.parentsOf(slices.Concat(f.written, f.checkedFor))
	}
}

func (s *schema) parentsOf(children []*table) (parents []*table) {
	for _, t := range children {
		for _, k := range t.keys {
			parent := s.byFoldedName(k.Parent)
			if parent == nil {
				parent = s.absentTable(Name(k.Parent))
			}
			parents = appendNew(parents, parent)
		}
	}
	return parents
}

func appendNew[T comparable](list []T, more ...T) []T {
	for _, x := range more {
		if !slices.Contains(list, x) {
			list = append(list, x)
		}
	}
	return list
}

// access describes the definition of an object, as the stage creates it.
func (o *object) access() *ddl.Access {
	if o.parsed == nil {
		o.parsed = ddl.ParseAccess(ddl.Unbound(o.Create, "t"), cmp.Or(o.Home, o.Name.Database))
	}
	return o.parsed
}

func (o *object) whyNotRepeatable() string {
	switch a := o.access(); {
	case o.flaw != "":
		return o.flaw
	case strings.Contains(o.Create, `\'`) || strings.Contains(o.Create, `\"`): // its sql_mode decides where that string ends
		return unclearQuotes
	case a.Unrepeatable != "":
		return "uses " + a.Unrepeatable
	case a.UsesRand:
		return "uses RAND"
	}
	return ""
}
