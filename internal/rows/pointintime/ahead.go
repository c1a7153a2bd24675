package pointintime

import "slices"

// The tables of a stage can come from several dumps, each with its own position. The replay then starts at the earliest one.
// Until it reaches the position of another dump, the tables of that dump are ahead: they have those changes already.

// writesOfEvent has the tables that the current event may change, also through triggers and cascades.
type writesOfEvent struct {
	ahead     []*table
	hasOthers bool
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

// settleAhead follows each event while a table is ahead. The event is left out if the dumps have all of its changes.
func (s *schema) settleAhead(isSchemaChange, isPrepare bool) {
	const when = " between the positions of the dumps"
	writes := s.writes
	s.writes = writesOfEvent{}

	switch {
	case isSchemaChange: // one dump has the earlier definitions, and another the later ones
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
