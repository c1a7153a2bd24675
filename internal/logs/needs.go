package logs

import (
	"cmp"
	"maps"
	"slices"

	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
)

// A Need is a table or a database that has to exist before a replay, because the replay writes it and has not created it.
type Need struct {
	Database, Table string // Table is "" for a database
	// IsOfRows says that a row event changes or deletes a row, which fails unless that exists too (error 1032).
	IsOfRows bool
}

// Place returns the name as messages take it.
func (n Need) Place() ddl.Place { return ddl.Place{Database: n.Database, Object: n.Table} }

// A Sighting shows that a table exists from a place in the logs to their end.
type Sighting struct {
	Need
	Since Offset
}

// A needFinder reads the events of a replay, and finds each need that its backup does not meet, once.
type needFinder struct {
	lacks     func(Need) bool
	maps      map[uint64]binlog.TableMap // of the current transaction
	isCreated map[ddl.Name]bool
	isKnown   map[Need]bool
	unmet     []Need // since the last transaction that was added

	at      Offset // of the current event
	present map[ddl.Name]Sighting
}

func newNeedFinder(lacks func(Need) bool) *needFinder {
	return &needFinder{
		lacks: lacks, maps: map[uint64]binlog.TableMap{}, isCreated: map[ddl.Name]bool{}, isKnown: map[Need]bool{},
		present: map[ddl.Name]Sighting{},
	}
}

func (f *needFinder) add(l *Log, e *binlog.Event) {
	f.at = Offset{l.Name, e.Offset}
	switch verb := rowVerbs[e.Type]; {
	case e.IsGTID():
		clear(f.maps)
	case e.Type == binlog.TableMapType: // tables that a trigger or a foreign key only opens have a map too
		if m, ok := binlog.ParseTableMap(e); ok {
			f.maps[rowlog.TableID(e)] = m
		}
	case verb != "":
		if m, ok := f.maps[rowlog.TableID(e)]; ok {
			f.note(Need{m.Database, m.Table, verb != insertInto})
			f.sight(ddl.Place{Database: m.Database, Object: m.Table})
		}
	default:
		if s, ok := statementIn(e); ok {
			f.addStatement(string(s.Text), s.Database)
		}
	}
}

func (f *needFinder) addStatement(text, database string) {
	if !ddl.IsSchemaChange(text) {
		f.addEffects(ddl.Effects(text, database))
		return
	}

	s := ddl.Parse(text, database)
	f.addEffects(s.OnTables)
	for _, e := range s.OnTargets { // these include temporary tables
		if s.IsAboutTables() && e.Kind == ddl.Created && s.IsTemporary {
			f.isCreated[e.Table.Name()] = true
		}
	}
}

// addEffects takes only what is proven, because a need can end a replay.
func (f *needFinder) addEffects(effects ddl.EffectList) {
	for _, e := range effects {
		switch {
		case e.Kind == ddl.Created:
			if !e.IsOfDatabase() {
				f.note(Need{Database: e.Table.Database})
			}
			f.isCreated[e.Table.Name()] = true
		case e.Kind != ddl.Unknown && !e.IsConditional && !e.Table.MayBeAlias:
			f.note(Need{Database: e.Table.Database, Table: e.Table.Object})
		}

		if e.Kind == ddl.Renamed {
			f.isCreated[e.Other.Name()] = true
		}
		f.followPresence(e)
	}
}

func (f *needFinder) followPresence(e ddl.Effect) {
	switch {
	case e.Kind == ddl.Dropped && e.IsOfDatabase():
		maps.DeleteFunc(f.present, func(name ddl.Name, _ Sighting) bool { return name.Database == e.Table.Name().Database })
	case e.Kind == ddl.Dropped:
		delete(f.present, e.Table.Name())
	case e.Kind == ddl.Renamed:
		delete(f.present, e.Table.Name())
		if !e.IsConditional {
			f.sight(e.Other)
		}
	case e.Kind == ddl.Created && !e.IsOfDatabase():
		f.sight(e.Table)
	case e.Kind == ddl.Written || e.Kind == ddl.RowsRemoved || e.Kind == ddl.Emptied:
		// Only the backup shows that the table of a statement is no temporary one.
		if _, isSighted := f.present[e.Table.Name()]; !isSighted && !f.lacks(Need{Database: e.Table.Database, Table: e.Table.Object}) {
			f.sight(e.Table)
		}
	}
}

func (f *needFinder) sight(table ddl.Place) {
	if name := table.Name(); f.present[name].Table == "" {
		f.present[name] = Sighting{Need{Database: table.Database, Table: table.Object}, f.at}
	}
}

// sightings returns nothing for a nil finder.
func (f *needFinder) sightings() []Sighting {
	if f == nil {
		return nil
	}
	return slices.SortedFunc(maps.Values(f.present), func(a, b Sighting) int {
		return cmp.Or(cmp.Compare(a.Database, b.Database), cmp.Compare(a.Table, b.Table))
	})
}

func (f *needFinder) note(n Need) {
	if f.isKnown[n] {
		return
	}

	f.isKnown[n] = true
	if !f.isCreated[n.Place().Name()] && f.lacks(n) {
		f.unmet = append(f.unmet, n)
	}
}

// gapBefore returns the gap at which the server would stop for an unmet need.
func (n Need) gapBefore(x Transaction, backup, advice string) *Gap {
	object := DescribeObject(n.Place())
	text := "the logs write " + object + ", which " + backup + " lacks"
	if n.IsOfRows {
		text = "the logs change rows of " + object + " that " + backup + " lacks"
	}
	text += ", so a replay fails at " + x.StartOffset().String() + "; " + advice
	return &Gap{Log: x.Log.Name, Text: text, IsOmission: true, IsUnsupported: true, Names: NamesOf(n.Place())}
}
