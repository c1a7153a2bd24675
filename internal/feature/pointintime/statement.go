package pointintime

import (
	"bytes"
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/internal/feature/replay"
	"github.com/lastwrite/lastwrite/internal/format/ddl"
	"github.com/lastwrite/lastwrite/internal/format/rowlog"
	"github.com/lastwrite/lastwrite/internal/format/sqltext"
)

// A logged is a statement in the logs.
type logged struct {
	*rowlog.Statement
	parsed *ddl.Statement
	text   string
	// unsafe says why it cannot be run again on any table, as a predicate; "" if it can.
	unsafe string
}

// rowlessVerbs start the other logged statements that change no InnoDB table of an application. SET is SET PASSWORD or SET DEFAULT ROLE.
var rowlessVerbs = []string{"REPAIR", "SET", "INSTALL", "UNINSTALL"}

func (s *schema) statement(st *rowlog.Statement, e *rowlog.Event) {
	text := string(st.Text)
	session, err := st.Session(s.format.IsMariaDB())
	charset := sqltext.CharsetOf(session.ClientCollation)
	hasUnclearQuotes := bytes.ContainsRune(st.Text, '\\') && (err != nil || session.LacksEscapes || charset == sqltext.Opaque)
	if !ddl.IsSchemaChange(text) {
		s.write(ddl.ParseWrite(text, st.Database), hasUnclearQuotes, charset)
		return
	}
	l := &logged{Statement: st.Clone(), parsed: ddl.Parse(text, st.Database), text: text}
	p := l.parsed
	if charset != sqltext.Unicode && slices.ContainsFunc(p.Places, func(p ddl.Place) bool { return !isASCII(p.Database + p.Object) }) {
		s.breakNonASCII()
		l.unsafe = "has a name in another character set than UTF-8"
	}
	switch err := replay.CheckStatement(st); {
	case err != nil:
		l.unsafe = "cannot be replayed (" + err.Error() + ")"
	case hasUnclearQuotes:
		l.unsafe = "has backslashes that cannot be told from escapes"
	case e.Flags&threadSpecific != 0 && p.Verb != "DROP":
		l.unsafe = "may concern a temporary table of the same name"
	}
	switch {
	case p.IsTemporary && !ddl.CopiesRows(text), p.IsMaintenance(), p.IsAboutAccounts(), slices.Contains(rowlessVerbs, p.Verb):
		return
	case p.Kind == "" || p.IsTemporary:
		s.write(ddl.ParseWrite(text, st.Database), hasUnclearQuotes, charset)
	case p.Kind == "DATABASE":
		s.changeDatabase(l)
	case p.Kind == "TABLE" || p.Kind == "SEQUENCE" || p.Kind == "INDEX":
		s.changeTables(l)
	case p.Kind == "VIEW" || p.IsStoredProgram():
		s.changeObjects(l)
	}
	s.version++
}

func isASCII(text string) bool {
	return !strings.ContainsFunc(text, func(r rune) bool { return r > 0x7f })
}

func (s *schema) breakNonASCII() {
	for name, twins := range s.tables {
		for i := 0; i < len(twins) && !isASCII(name.String()); i++ {
			s.breakDefinition(twins[i], "a statement in another character set than UTF-8 may name it")
		}
	}
}

// write is for a statement that has changed rows without row events.
func (s *schema) write(w ddl.Write, hasUnclearQuotes bool, charset sqltext.Charset) {
	const advice = "a statement without row events (binlog_format is not ROW)"
	if hasUnclearQuotes || !s.backup.IsComplete { // then its triggers and functions are not known
		s.breakAll("it may have been changed by " + advice)
		return
	}
	if charset != sqltext.Unicode && slices.ContainsFunc(w.Mentions, func(n ddl.Name) bool { return !isASCII(n.String()) }) {
		s.breakNonASCII()
	}
	isWritten := map[ddl.Name]bool{}
	isFollowed := map[*object]bool{}
	var add func(names []ddl.Name, onlyInserts bool)
	follow := func(objects []*object) {
		for _, o := range objects {
			if !o.isDropped && !isFollowed[o] {
				isFollowed[o] = true
				add(o.mentions, false)
			}
		}
	}
	add = func(names []ddl.Name, onlyInserts bool) {
		for _, name := range names {
			if follow(s.named[name]); isWritten[name] {
				continue
			}
			isWritten[name] = !onlyInserts
			for _, t := range s.tables[name] {
				s.breakRows(t, "it may have been changed by "+advice)
				if !onlyInserts && len(s.children[name]) > 0 {
					s.cascade(t, s.children[name], rowlog.Delete)
					s.cascade(t, s.children[name], rowlog.Update)
				}
				follow(t.triggers)
			}
		}
	}
	add(w.Targets, w.OnlyInserts)
	for _, name := range w.Mentions {
		follow(s.named[name])
		for _, t := range s.tables[name] {
			if t.isSequence {
				add([]ddl.Name{name}, true)
			}
		}
	}
}

func (s *schema) changeDatabase(l *logged) {
	p := l.parsed
	name := p.Places[0].Database
	d := s.database(name)
	if p.Verb == "DROP" || p.Replaces {
		s.dropDatabase(d)
	}
	isKnownToBeAbsent := d.isDropped || !d.exists && s.backup.IsComplete
	switch {
	case p.Verb == "CREATE" && (!p.IsConditional || isKnownToBeAbsent):
		s.count++
		d = &database{number: s.count, name: name, hasCollation: l.unsafe == "", isLogged: l.unsafe == "", exists: true}
		s.databases[name] = d
	case p.Verb == "ALTER" && (ddl.Collation(l.text) != "" || ddl.NewPhrase(l.text).Has("DEFAULT")):
		d.hasCollation = l.unsafe == ""
	default:
		return
	}
	if l.unsafe == "" {
		d.changes = append(d.changes, s.newChange(l, location{}, location{database: d}))
	}
}

func (s *schema) dropDatabase(d *database) {
	var dropped []*table
	for twins := range maps.Values(s.tables) {
		for _, t := range twins {
			if t.database == d {
				dropped = append(dropped, t)
			}
		}
	}
	slices.SortFunc(dropped, func(a, b *table) int { return cmp.Compare(a.number, b.number) })
	for _, t := range dropped {
		s.drop(t)
	}
	for _, o := range s.objects {
		o.isDropped = o.isDropped || o.Name.Database == d.name
	}
	d.isDropped = true
}

func (s *schema) changeTables(l *logged) {
	p := l.parsed
	switch {
	case p.Kind == "INDEX" && len(p.Places) == 2:
		s.alter(l, p.Places[1])
	case p.Kind == "INDEX":
		s.breakAll("it may have been changed by a statement that is not understood")
	case p.Verb == "CREATE":
		s.create(l)
	case p.Verb == "DROP":
		for _, place := range p.Places {
			if t := s.find(nameAt(place), !p.IsConditional); t != nil {
				s.drop(t)
			}
		}
	case p.Verb == "RENAME":
		for i := 0; i+1 < len(p.Places); i += 2 {
			s.renamePair(l, nameAt(p.Places[i]), nameAt(p.Places[i+1]))
		}
	default:
		s.alter(l, p.Places[0])
	}
}

// subject returns the table that a statement changes, nil if that has done nothing.
func (s *schema) subject(l *logged, name Name) *table {
	if !l.parsed.IsConditional || l.parsed.Kind == "INDEX" {
		return s.require(name)
	}
	return s.find(name, false)
}

func (s *schema) renamePair(l *logged, from, to Name) {
	if s.exactly(from) == nil && s.renameView(from, to) {
		return
	}
	t := s.subject(l, from)
	if t == nil {
		return
	}
	if l.unsafe != "" {
		s.breakDefinition(t, "its RENAME TABLE "+l.unsafe)
	}
	s.count++
	c := &change{event: s.event, order: s.count, from: t.location, to: s.locate(to)}
	t.changes = append(t.changes, c)
	s.replace(to)
	s.rename(t, c.to)
}

// replace removes a table whose name another one takes. Unless the statement says so, its drop is missing in the logs.
func (s *schema) replace(name Name) {
	if old := s.exactly(name); old != nil {
		s.drop(old)
	}
}

func (s *schema) create(l *logged) {
	p := l.parsed
	name := nameAt(p.Places[0])
	mayExist := p.IsConditional && !p.Replaces
	if ddl.CopiesRows(l.text) {
		s.write(ddl.Write{Mentions: p.Mentions}, false, sqltext.Unicode)
	}
	if p.IsConditional && s.find(name, false) != nil && mayExist {
		return
	}
	var template *table
	if len(p.Places) > 1 && p.Places[1].Role == ddl.Template {
		template = s.require(nameAt(p.Places[1]))
	}
	s.replace(name)
	t := s.newTable(name)
	t.isSequence = p.Kind == "SEQUENCE"
	t.columns = ddl.Columns(l.text)
	c := s.addChange(l, t, location{})
	switch {
	case mayExist && !s.backup.IsComplete && !t.database.isLogged:
		s.breakDefinition(t, "it is not in "+s.backup.Name+", and may have existed before its CREATE TABLE IF NOT EXISTS")
	case template != nil && template.definitionFault != nil:
		s.breakDefinition(t, "the definition of "+template.name().String()+" is not known, which it copied")
	case template != nil:
		c.template = template
		t.columns = template.columns
		t.isSequence = template.isSequence
	case p.Kind == "TABLE" && !t.database.hasCollation && ddl.Collation(l.text) == "":
		s.breakDefinition(t, "the backup does not state the collation of its database, which it took")
	}
}

func (s *schema) alter(l *logged, place ddl.Place) {
	p := l.parsed
	t := s.subject(l, nameAt(place))
	if t == nil {
		return
	}
	from := t.location
	for _, other := range p.Places {
		switch other.Role {
		case ddl.Renamed:
			if nameAt(other) != t.name() {
				s.replace(nameAt(other))
				s.rename(t, s.locate(nameAt(other)))
			}
		case ddl.Partner:
			s.breakDefinition(s.require(nameAt(other)), "an ALTER TABLE moves rows between it and "+t.name().String())
		}
	}
	if s.addChange(l, t, from); p.Verb != "ALTER" || p.Kind != "TABLE" {
		return
	}
	t.fits = nil
	var renamed []string
	t.columns, renamed = ddl.ColumnsAfter(l.text, t.columns)
	for _, k := range t.keys {
		if shareColumn(k.Columns, renamed) {
			k.Columns = nil
		}
	}
	for _, k := range s.children[t.name().folded()] {
		if shareColumn(k.ParentColumns, renamed) {
			k.ParentColumns = nil
			s.depend(k.child, t, "its foreign key followed the rename of a column of "+t.name().String())
		}
	}
}

func (s *schema) addChange(l *logged, t *table, from location) *change {
	if why := cmp.Or(l.unsafe, l.parsed.WhyNotRepeatable(l.text)); why != "" {
		s.breakDefinition(t, "its "+l.parsed.Verb+" "+l.parsed.Kind+" "+why)
	}
	c := s.newChange(l, from, t.location)
	for _, place := range l.parsed.Places {
		r := reference{location: s.locate(nameAt(place))}
		if place.Role == ddl.Parent || place.Role == ddl.Template {
			r.target = cmp.Or(s.exactly(nameAt(place)), s.exactly(Name(place.Name())))
		}
		if r.target != nil {
			r.location = r.target.location
		} else if place.Role == ddl.Parent && from.database != nil && nameAt(place) == from.name() {
			r.target = t
		}
		c.places = append(c.places, r)
	}
	t.changes = append(t.changes, c)
	s.addKeys(t, l.parsed)
	return c
}

func (s *schema) newChange(l *logged, from, to location) *change {
	s.count++
	l.parsed.Mentions = nil // they take the most memory
	return &change{event: s.event, order: s.count, statement: l.Statement, parsed: l.parsed, from: from, to: to}
}
