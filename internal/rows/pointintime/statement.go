package pointintime

import (
	"cmp"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/internal/rows/replay"
	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
	"github.com/lastwrite/lastwrite/parse/mysql/sqltext"
)

// A logged is a statement in the logs.
type logged struct {
	*rowlog.Statement
	parsed  *ddl.Statement // nil unless it is a schema change
	text    string
	session rowlog.Session
	charset sqltext.Charset

	hasUnclearQuotes, isThreadSpecific bool
	// unsafe says why it cannot be run again on any table, as a predicate; "" if it can.
	unsafe string
}

const (
	notUnderstood = "is not understood"
	unclearQuotes = "has backslashes that cannot be told from escapes"
	usesTemporary = "may concern a temporary table"
	otherCharset  = "has a name in another character set than UTF-8"
)

func hasNonASCII(p ddl.Place) bool { return !isASCII(p.Database + p.Object) }

func (s *schema) statement(st *rowlog.Statement, e *binlog.Event) {
	session, err := st.Session(s.format.IsMariaDB())
	if errors.Is(err, rowlog.ErrNotCommitted) {
		return
	}
	l := &logged{Statement: st, text: string(st.Text), session: session, charset: sqltext.CharsetOf(session.ClientCollation)}
	l.isThreadSpecific = e.Flags&threadSpecific != 0
	mayLackEscapes := err != nil || session.LacksEscapes || l.charset == sqltext.Opaque
	l.hasUnclearQuotes = mayLackEscapes && strings.Contains(l.text, `\`) || session.HasANSIQuotes && ddl.HasEscapeInDoubleQuotes(l.text)
	if l.parsed = ddl.SchemaChange(st.Text, st.Database); l.parsed != nil {
		l.Statement = st.Clone()
	}

	p := l.parsed
	switch err := replay.CheckForServer(st, s.format); {
	case err != nil:
		l.unsafe = "cannot be replayed (" + err.Error() + ")"
	case l.hasUnclearQuotes:
		l.unsafe = unclearQuotes
	case l.isThreadSpecific && p != nil && mayConcernTemporary(p, l.text):
		l.unsafe = usesTemporary
	}
	if p == nil {
		s.write(l)
		return
	}
	if l.charset != sqltext.Unicode && slices.ContainsFunc(p.Places, hasNonASCII) {
		s.breakNonASCII()
		l.unsafe = otherCharset
	}
	s.noteDefinitionBehind(p)
	if p.IsTemporary && len(p.Targets) > 0 {
		s.temporary[p.Targets[0]] = true
	}

	switch {
	case p.IsTemporary && ddl.CopiesRows(l.text):
		s.runFunctions(l)
		return
	case p.IsTemporary, p.IsMaintenance(), p.IsAboutAccounts(), p.IsAdministration():
		return
	case p.Kind == "" && !p.OnTables.IsAnywhere():
		// Such as ALTER INSTANCE, or the comment that a server logs in place of an event. It changes no table that it does not name.
		l.unsafe = notUnderstood
		s.followWrites(l)
	case p.Kind == "":
		l.unsafe = notUnderstood
		s.write(l)
	case p.Kind == "DATABASE":
		s.changeDatabase(l)
	case p.Kind == "TABLE" || p.Kind == "SEQUENCE" || p.Kind == "INDEX":
		s.changeTables(l)
	case p.Kind == "VIEW" || p.IsStoredProgram():
		s.changeObjects(l)
	}
	s.version++
}

// mayConcernTemporary is false for a whole definition: that is how a server logs the copy of a temporary table.
func mayConcernTemporary(p *ddl.Statement, text string) bool {
	copies := slices.ContainsFunc(p.Places, func(p ddl.Place) bool { return p.Role == ddl.Template }) || ddl.CopiesRows(text)
	return !p.OnTargets.HasOnly(ddl.Dropped) && (!p.Defines() || p.Kind != "TABLE" || copies)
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

// runFunctions is for CREATE TABLE ... SELECT as a statement, which changes other tables only through the functions that it calls.
func (s *schema) runFunctions(l *logged) {
	query := *l
	query.text, query.unsafe = ddl.Query(l.text), "is a CREATE TABLE ... SELECT"
	s.followWrites(&query)
}

func (s *schema) changeDatabase(l *logged) {
	p := l.parsed
	name := p.Places[0].Database
	d := s.database(name)
	if p.OnTables.Has(ddl.Dropped) {
		s.dropDatabase(d)
	}
	isKnownToBeAbsent := d.isDropped || !d.exists && s.backup.IsComplete
	switch {
	case p.OnTables.Has(ddl.Created) && (!p.IsConditional || isKnownToBeAbsent):
		s.count++
		d = &database{number: s.count, name: name, hasCollation: l.unsafe == "", isLogged: l.unsafe == "", exists: true}
		s.databases[name] = d
	case p.OnTables.Has(ddl.Altered) && (ddl.Collation(l.text) != "" || ddl.NewPhrase(l.text).Has("DEFAULT")):
		d.hasCollation, d.isAltered = l.unsafe == "", true
	default:
		d.exists = d.exists || p.OnTables.Has(ddl.Created)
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
	case p.Kind == "INDEX", p.OnTargets.HasOnly(ddl.Unknown):
		s.breakAll("it may have been changed by a statement that is not understood")
	case p.OnTargets.Has(ddl.Altered, ddl.Emptied):
		s.alter(l, p.Places[0])
	case p.Defines():
		s.create(l)
	default:
		s.dropAndRename(l)
	}
}

func (s *schema) dropAndRename(l *logged) {
	for _, e := range l.parsed.OnTables {
		if e.Kind == ddl.Renamed {
			s.renamePair(l, nameAt(e.Table), nameAt(e.Other))
		} else if t := s.find(nameAt(e.Table), !e.IsConditional); t != nil {
			s.drop(t)
		}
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
	c := &change{event: s.event, group: s.groups, order: s.count, from: t.location, to: s.locate(to)}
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
		s.runFunctions(l)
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
	s.noteRedefined(t, "was created")
	t.isSequence = p.Kind == "SEQUENCE"
	t.columns = ddl.Columns(l.text)
	t.hasDefaultEngine = p.Kind == "TABLE"
	s.addChange(l, t, location{})
	switch {
	case mayExist && !s.backup.IsComplete && !t.database.isLogged:
		s.breakDefinition(t, "it is not in "+s.backup.Name+", and may have existed before its CREATE TABLE IF NOT EXISTS")
	case template != nil && template.definitionFault != nil:
		s.breakDefinition(t, "the definition of "+template.name().String()+" is not known, which it copied")
	case template != nil:
		s.depend(t, template, false, func() string { return "it copied the definition of " + template.name().String() })
		t.counter, t.features = template.counter, slices.Clone(template.features)
		t.hasDefaultEngine, t.hasVolatileDefault = template.hasDefaultEngine, template.hasVolatileDefault
		t.hasLoggedGeneration, t.mentionsTimestamps = template.hasZoneColumns(), template.mentionsTimestamps
		t.columns, t.template, t.assumedCollation = template.columns, template, template.assumedCollation
		t.isSequence = template.isSequence
	case p.Kind == "TABLE" && !t.database.hasCollation && ddl.Collation(l.text) == "":
		s.takeUnstatedCollation(t)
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
		case ddl.Successor:
			if nameAt(other) != t.name() {
				s.replace(nameAt(other))
				s.rename(t, s.locate(nameAt(other)))
			}
		case ddl.Partner:
			s.breakDefinition(s.require(nameAt(other)), "an ALTER TABLE moves rows between it and "+t.name().String())
		}
	}
	defer s.noteAltered(t, l, slices.Clone(t.columns))
	if s.addChange(l, t, from); !p.OnTargets.Has(ddl.Altered) || p.Kind != "TABLE" {
		return
	}
	t.fits = nil
	var renamed []string
	t.columns, renamed = ddl.ColumnsAfter(l.text, t.columns)
	if slices.Contains(renamed, t.counter) {
		t.counter = cmp.Or(ddl.CounterColumn(l.text), "?")
	}
	for _, k := range t.keys {
		if shareColumn(k.Columns, renamed) {
			k.Columns = nil
		}
	}
	for _, k := range s.children[t.name().folded()] {
		if shareColumn(k.ParentColumns, renamed) {
			k.ParentColumns = nil
			s.depend(k.child, t, false, func() string { return "its foreign key followed the rename of a column of " + t.name().String() })
		}
	}
}

func (s *schema) addChange(l *logged, t *table, from location) {
	if why := cmp.Or(l.unsafe, l.parsed.WhyNotRepeatable(l.text)); why != "" {
		s.breakDefinition(t, "its "+l.parsed.Words()+" "+why)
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
	t.noteDefinition(l.text, true)
}

func (s *schema) newChange(l *logged, from, to location) *change {
	s.count++
	l.parsed.Mentions = nil // they take the most memory
	return &change{
		event: s.event, group: s.groups, order: s.count, statement: l.Statement, parsed: l.parsed, from: from, to: to,
		isInSystemZone: l.session.TimeZone == replay.SystemZone,
	}
}
