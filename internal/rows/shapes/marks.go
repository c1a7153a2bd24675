package shapes

import (
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
)

// Mark returns the label of a statement that destroys data, and otherwise "".
func (s *Statement) Mark() string { return s.mark }

// Targets returns the database that a statement drops, or the tables in which it changes or deletes something.
func (s *Statement) Targets() []ddl.Place {
	if s.DroppedDatabase != "" {
		return []ddl.Place{{Database: s.DroppedDatabase}}
	}

	targets := slices.Clone(s.Tables)
	for _, t := range s.rows {
		if t.total() > t.byOperation[rowlog.Insert] {
			database, table, _ := strings.Cut(t.table, ".")
			targets = append(targets, ddl.Place{Database: database, Object: table})
		}
	}
	return targets
}
