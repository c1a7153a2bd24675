package dump

import (
	"cmp"
	"slices"

	"github.com/lastwrite/lastwrite/internal/logs"
	"github.com/lastwrite/lastwrite/internal/rows/pointintime"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
)

// SetPosition states the place in the logs as of which the source has its tables. It precedes Join.
func (s *Source) SetPosition(position logs.Offset) {
	for i := range s.Tables {
		s.Tables[i].position = position
	}
}

// Copy returns a source that can get another position, header and tables. It shares the file.
func (s *Source) Copy() *Source {
	c := *s
	c.Tables, c.objects, c.Header.Warnings = slices.Clone(s.Tables), slices.Clone(s.objects), slices.Clone(s.Header.Warnings)
	return &c
}

// OfDatabase returns a copy with the tables and objects of one database.
func (s *Source) OfDatabase(name string) *Source {
	c := s.Copy()
	c.Tables = slices.DeleteFunc(c.Tables, func(e Entry) bool { return e.Database != name })
	c.objects = slices.DeleteFunc(c.objects, func(o object) bool { return o.described == nil || o.described.Name.Database != name })
	return c
}

// HasDatabase reports whether its input has a database, with or without tables.
func (s *Source) HasDatabase(name string) bool {
	return slices.Contains(s.databases, name) || slices.ContainsFunc(s.Tables, func(e Entry) bool { return e.Database == name })
}

// MayRunCode is false only for one of its tables that has no trigger.
func (s *Source) MayRunCode(name pointintime.Name) bool {
	table := Entry{Database: name.Database, Table: name.Object}.Name()
	isTable := slices.ContainsFunc(s.Tables, func(e Entry) bool { return e.Name() == table })
	return !isTable || slices.ContainsFunc(s.objects, func(o object) bool { return o.described != nil && o.table == table })
}

// MentionedDatabases returns, in lower case, every word of its definitions that may name a database.
func (s *Source) MentionedDatabases() map[string]bool {
	b := s.Backup()
	texts := lists.Map(b.Objects, func(o *pointintime.Object) string { return o.Create })
	for _, t := range b.Tables {
		texts = append(texts, t.Statements...)
	}

	mentioned := map[string]bool{}
	for _, text := range texts {
		for _, name := range ddl.Mentions(text, "") {
			mentioned[name.Database] = true
		}
	}
	return mentioned
}

// Join adds what only another SQL dump of the same server defines, so that a stage can have tables of both.
func (s *Source) Join(other *Source) {
	hasTable, hasDatabase := map[pointintime.Name]bool{}, map[string]bool{}
	for _, e := range s.Tables {
		hasTable[pointintime.Name{Database: e.Database, Object: e.Table}], hasDatabase[e.Database] = true, true
	}

	for _, e := range other.Tables {
		if !hasTable[pointintime.Name{Database: e.Database, Object: e.Table}] {
			e.joinedFrom = cmp.Or(e.joinedFrom, other.Header.Title)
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
