package pointintime

import (
	"bufio"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/internal/rows/replay"
	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
	"github.com/lastwrite/lastwrite/parse/mysql/tabledef"
)

// An object is a view, a trigger, a routine or an event. Of those in the logs, only triggers are written.
type object struct {
	Object
	mentions  []ddl.Name
	table     *table // of a trigger
	isDropped bool

	parsed *ddl.Access // see access
	flaw   string      // why the stage cannot create it, as a predicate
}

const triggerKind = "trigger"

func (s *schema) addObject(stored *Object) *object {
	o := &object{Object: *stored, mentions: ddl.Mentions(stored.Create, stored.Name.Database)}
	if stored.Skipped != "" && stored.Skipped != changedInLogs || stored.Script == nil {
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

const changedInLogs = "it was created or changed after the backup; lastwrite transactions shows the statement"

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
	o := &Object{Kind: kind, Name: nameAt(p.Places[0]), Create: l.text, Skipped: changedInLogs}
	earlier := s.existing(kind, o.Name)
	if p.OnTargets.HasOnly(ddl.Created) && len(earlier) > 0 && p.Kind != "PACKAGE" {
		return // IF NOT EXISTS
	}
	if p.Defines() && l.unsafe == "" {
		o.Script = s.loggedScript(l)
	}
	if kind == triggerKind && len(p.Places) > 1 {
		o.Table = s.require(nameAt(p.Places[1])).table
		if o.Skipped = ""; l.unsafe != "" {
			o.Skipped = "its CREATE TRIGGER " + l.unsafe
		}
	}
	added := s.addObject(o)
	for _, old := range earlier {
		old.isDropped = true
		if !p.Defines() && kind != "view" || p.Kind == "PACKAGE" { // ALTER keeps the body
			added.mentions = slices.Concat(added.mentions, old.mentions)
			added.Create += ";\n" + old.Create
		}
	}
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
		return script.String() + tabledef.Session
	}
}

// renameView reports false if there is no such view.
func (s *schema) renameView(from, to Name) bool {
	views := s.existing("view", from)
	for _, old := range views {
		old.isDropped = true
		s.addObject(&Object{Kind: old.Kind, Name: to, Create: old.Create, Skipped: changedInLogs}).mentions = old.mentions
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
