package pointintime

import (
	"bufio"
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/internal/rows/replay"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
	"github.com/lastwrite/lastwrite/parse/mysql/tabledef"
)

// An object is a view, a trigger, a routine or an event.
type object struct {
	Object
	mentions  []ddl.Name
	table     *table // of a trigger
	isDropped bool

	// expanded has the columns that * stood for when a logged view was created, by their tables.
	expanded map[*table][]string

	parsed *ddl.Access // see access
	flaw   string      // why the stage cannot create it, as a predicate
}

const triggerKind = "trigger"

func (s *schema) addObject(stored *Object) *object {
	o := &object{Object: *stored, mentions: ddl.Mentions(stored.Create, cmp.Or(stored.Home, stored.Name.Database))}
	if stored.Skipped != "" || stored.Script == nil || stored.Home != "" {
		o.flaw = "has no definition that can be run again"
	}
	s.objects = append(s.objects, o)
	if o.Kind != triggerKind {
		s.named[o.Name.folded()] = append(s.named[o.Name.folded()], o)
		return o
	}
	if o.table = s.find(Name{o.Name.Database, o.Table}, true); o.table != nil {
		o.table.triggers = append(o.table.triggers, o)
	}
	return o
}

// existing returns the objects that a statement names. A package has a body too.
func (s *schema) existing(kind string, name Name) (found []*object) {
	candidates := s.named[name.folded()]
	if kind == triggerKind {
		candidates = s.objects
	}
	for _, o := range candidates {
		if !o.isDropped && strings.HasPrefix(o.Kind, kind) && strings.EqualFold(o.Name.Object, name.Object) && strings.EqualFold(o.Name.Database, name.Database) {
			found = append(found, o)
		}
	}
	return found
}

const changedInLogs = "its change after the backup cannot be repeated; lastwrite transactions shows the statement"

func (s *schema) changeObjects(l *logged) {
	p := l.parsed
	kind := strings.ToLower(p.Kind)
	if p.OnTargets.HasOnly(ddl.Dropped) {
		for _, place := range p.Places {
			for _, o := range s.existing(kind, nameAt(place)) {
				o.isDropped = true
			}
		}
		return
	}

	earlier := s.existing(kind, nameAt(p.Places[0]))
	switch {
	case p.OnTargets.HasOnly(ddl.Created) && len(earlier) > 0 && p.Kind != "PACKAGE": // IF NOT EXISTS
	case !p.Defines() && kind != "view" && len(earlier) == 1:
		s.alterProgram(l, earlier[0])
	default:
		s.defineObject(l, kind, earlier)
	}
}

// defineObject follows a statement that takes the place of the earlier objects of its name.
func (s *schema) defineObject(l *logged, kind string, earlier []*object) {
	p := l.parsed
	o := &Object{Kind: kind, Name: nameAt(p.Places[0]), Create: l.text}
	switch {
	case l.unsafe != "":
		o.Skipped = "its " + p.Words() + " " + l.unsafe
	case !p.Defines() && kind != "view", p.Kind == "PACKAGE": // the text is only a part of the object
		o.Skipped = changedInLogs
	default:
		o.Create, o.Script = ddl.AsCreation(l.text), s.loggedScript(l)
	}

	if kind == triggerKind && len(p.Places) > 1 {
		o.Table = s.require(nameAt(p.Places[1])).table
	}
	if kind == "view" && l.Database != o.Name.Database && hasUnqualifiedNames(l.text) {
		o.Home = l.Database
	}

	added := s.addObject(o)
	if kind == "view" && ddl.SelectsAllColumns(l.text) {
		s.noteExpansion(added)
	}
	for _, old := range earlier {
		old.isDropped = true
		if p.Kind == "PACKAGE" { // it has two parts
			added.mentions = slices.Concat(added.mentions, old.mentions)
			added.Create += ";\n" + old.Create
		}
	}
}

func hasUnqualifiedNames(text string) bool {
	a := ddl.ParseAccess(text, "")
	return slices.ContainsFunc(slices.Concat(a.Tables, a.Calls), func(p ddl.Place) bool { return p.Database == "" })
}

func (s *schema) noteExpansion(view *object) {
	view.expanded = map[*table][]string{}
	for _, name := range view.mentions {
		if t := s.byFoldedName(name); t != nil {
			view.expanded[t] = slices.Clone(t.columns)
		}
	}
}

func (o *object) mayHaveOtherColumns() bool {
	for t, columns := range o.expanded {
		if !slices.Equal(columns, t.columns) {
			return true
		}
	}
	return false
}

// alterProgram follows an ALTER of a routine or an event. That keeps the body of a routine, and no replayed statement runs an event.
func (s *schema) alterProgram(l *logged, o *object) {
	text, isRepeatable := l.text, l.unsafe == ""
	if o.Kind == "event" {
		account := prose.If(l.session.User != "", "%s@%s", tabledef.QuoteName(l.session.User), tabledef.QuoteName(l.session.Host))
		withDefiner, hasDefiner := ddl.WithDefiner(text, account)
		text, isRepeatable = withDefiner, isRepeatable && hasDefiner

		if to, isRenamed := ddl.NewEventName(text, l.Database); isRenamed {
			isRepeatable = isRepeatable && to.Database == o.Name.Database // it is created in the database that has it at the point
			s.renameObject(o, nameAt(to))
		}
	}

	if !isRepeatable {
		o.Skipped = changedInLogs
		return
	}
	o.Alterations += s.loggedScript(l)(text)
}

func (s *schema) renameObject(o *object, to Name) {
	from := o.Name.folded()
	s.named[from] = lists.Where(s.named[from], func(other *object) bool { return other != o })
	o.Name = to
	s.named[to.folded()] = append(s.named[to.folded()], o)
}

func (s *schema) loggedScript(l *logged) func(create string) string {
	return func(create string) string {
		st := *l.Statement
		st.Database = ""
		st.Text = []byte(create)
		st.Text = replay.ForClient(&st, s.format.IsMariaDB(), false)
		var script strings.Builder
		w := bufio.NewWriter(&script)
		replay.NewStagedSQL(w, s.format).Statement(&st)
		_ = w.Flush() // a strings.Builder does not fail

		// An event keeps the name SYSTEM for its zone, as in a dump. A fixed offset would not follow daylight saving time.
		if l.parsed.Kind == "EVENT" {
			return fmt.Sprintf("SET @lastwrite_given_zone = %[1]s, %[1]s = NULL;\n%[2]sSET %[1]s = @lastwrite_given_zone;\n%[3]s",
				replay.TimeZoneVariable, script.String(), tabledef.Session)
		}
		return script.String() + tabledef.Session
	}
}

// renameView reports false if there is no such view.
func (s *schema) renameView(from, to Name) bool {
	views := s.existing("view", from)
	for _, view := range views {
		s.renameObject(view, to)
		view.Create = ddl.Parse(view.Create, "").Rewrite(view.Create, func(i int, _ ddl.Place) string { return prose.If(i == 0, "%s", quoted(to)) })
	}
	return len(views) > 0
}

// selectedObjects returns the objects that exist now. A trigger names its table as that is called now.
func (s *schema) selectedObjects() (selected []*Object) {
	for _, o := range s.objects {
		switch {
		case o.isDropped:
		case o.Kind != triggerKind && s.selection.Has(o.Name.Database, o.Name.Object):
			selected = append(selected, &o.Object)
		case o.table != nil && o.table.isSelected:
			if o.Table != o.table.table {
				o.Table = o.table.table
				o.Create = ddl.Parse(o.Create, "").Rewrite(o.Create, func(_ int, p ddl.Place) string {
					if p.Role != ddl.Owner {
						return ""
					}
					return tabledef.QuoteName(o.Table)
				})
			}
			selected = append(selected, &o.Object)
		}
	}
	return selected
}
