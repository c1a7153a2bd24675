package dump

import (
	"cmp"
	"slices"

	"github.com/lastwrite/lastwrite/internal/logs"
	"github.com/lastwrite/lastwrite/internal/rows/pointintime"
)

// SetPosition states the place in the logs as of which the source has its tables. It precedes Join.
func (s *Source) SetPosition(position logs.Offset) {
	for i := range s.Tables {
		s.Tables[i].position = position
	}
}

// Join adds what only another SQL dump of the same server defines, so that a stage can have tables of both.
func (s *Source) Join(other *Source) {
	hasTable, hasDatabase := map[pointintime.Name]bool{}, map[string]bool{}
	for _, e := range s.Tables {
		hasTable[pointintime.Name{Database: e.Database, Object: e.Table}], hasDatabase[e.Database] = true, true
	}

	for _, e := range other.Tables {
		if !hasTable[pointintime.Name{Database: e.Database, Object: e.Table}] {
			s.Tables = append(s.Tables, e)
		}
	}

	// A trigger belongs to the dump of its table, and a view or a routine to that of its database.
	for _, o := range other.objects {
		d := o.described
		switch {
		case d == nil:
		case d.Table != "" && !hasTable[pointintime.Name{Database: d.Name.Database, Object: d.Table}], !hasDatabase[d.Name.Database]:
			s.objects = append(s.objects, o)
		}
	}

	own := s.collationOf
	s.collationOf = func(database string) string {
		return cmp.Or(own(database), other.collationOf(database))
	}
	s.sandbox = cmp.Or(s.sandbox, other.sandbox)
	s.Header.Warnings = slices.Concat(s.Header.Warnings, other.Header.Warnings)
}
