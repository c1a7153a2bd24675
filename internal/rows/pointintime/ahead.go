package pointintime

import (
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
)

// The tables of a stage can come from several dumps, each with its own position. The replay then starts at the earliest one.
// Until it reaches the position of another dump, the tables of that dump are ahead: they have those changes already.

// writesOfEvent has the tables that the current event may change, also through triggers and cascades.
type writesOfEvent struct {
	ahead     []*table
	hasOthers bool

	isDefinitionBehind bool // it is a schema change that no dump has yet
}

func (s *schema) isAhead(t *table) bool {
	return t.origin != nil && t.origin.Position.Log != "" && s.group.Start.IsBefore(t.origin.Position)
}

// isCatchingUp reports whether any table is ahead of the current group.
func (s *schema) isCatchingUp() bool {
	return s.lastPosition.Log != "" && s.group.Start.IsBefore(s.lastPosition)
}

func (s *schema) noteAhead(t *table) {
	switch {
	case !s.isCatchingUp():
	case s.isAhead(t):
		s.writes.ahead = appendNew(s.writes.ahead, t)
	case !t.isMissing: // a table that no dump has is not staged
		s.writes.hasOthers = true
	}
}

// noteDefinitionBehind precedes a schema change. It can be applied as usual if it concerns nothing of a later dump.
func (s *schema) noteDefinitionBehind(p *ddl.Statement) {
	if !s.isCatchingUp() || p.Kind == "" || len(p.Places) == 0 {
		return
	}

	hasChildAhead := func(place ddl.Place) bool { // that has followed a rename already
		return slices.ContainsFunc(s.children[place.Name()], func(k *foreignKey) bool { return s.isAhead(k.child) })
	}
	mayBeAhead := func(place ddl.Place) bool { return s.mayBeAhead(place.Database) || hasChildAhead(place) }
	s.writes.isDefinitionBehind = !slices.ContainsFunc(p.Places, mayBeAhead)
}

// mayBeAhead reports whether the dump of a database may have the current group. Only tables have the position of their dump.
func (s *schema) mayBeAhead(database string) bool {
	hasTables := false
	for name, t := range s.original {
		if isOwn := strings.EqualFold(name.Database, database); isOwn && s.isAhead(t) {
			return true
		} else if isOwn {
			hasTables = true
		}
	}
	return !hasTables && slices.ContainsFunc(s.backup.Objects, func(o *Object) bool { return strings.EqualFold(o.Name.Database, database) })
}

// settleAhead follows each event while a table is ahead. The event is left out if the dumps have all of its changes.
func (s *schema) settleAhead(isSchemaChange, isPrepare bool) {
	const when = " between the positions of the dumps"
	writes := s.writes
	s.writes = writesOfEvent{}

	switch {
	case isSchemaChange && !writes.isDefinitionBehind: // one dump has the earlier definitions, and another the later ones
		s.breakAll("the schema was changed" + when)
	case isPrepare: // a dump has its changes only if it was committed by then
		s.breakAll("an XA transaction was prepared" + when)
	case len(writes.ahead) > 0 && !writes.hasOthers:
		s.dumped[s.event] = true
		return
	}
	for _, t := range writes.ahead {
		s.breakRows(t, "it was changed together with a table of an earlier dump"+when)
	}

	// A replayed statement would read rows that are later than itself.
	if n := len(s.occurrences); n > 0 && s.occurrences[n-1].event == s.event {
		e := s.occurrences[n-1].effect
		var misled []*table
		if slices.ContainsFunc(e.read, s.isAhead) {
			misled = e.written
		}
		if slices.ContainsFunc(e.parents, s.isAhead) {
			misled = slices.Concat(misled, e.checkedFor)
		}
		for _, t := range misled {
			s.breakRows(t, "a change of it read a table of a later dump"+when)
		}
	}
}
