package pointintime

import (
	"maps"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
)

// A dump without CREATE DATABASE does not state the default collation of its database, and neither do the logs: an event has
// collation_database only if the session has changed it (measured with MariaDB 10.11). A logged CREATE TABLE without a character set
// shows an application that relies on the default, so the tables of the dump are the best evidence.

// assumeCollations gives such a database the most frequent collation of its tables, if all have one character set.
// A wrong collation changes how texts compare, but a wrong character set would change the texts.
func (s *schema) assumeCollations() {
	counts := map[*database]map[string]int{}
	for _, stored := range s.backup.Tables {
		d := s.database(stored.Name.Database)
		if d.hasCollation || stored.IsSequence || len(stored.Statements) == 0 {
			continue
		}
		if counts[d] == nil {
			counts[d] = map[string]int{}
		}
		counts[d][ddl.Collation(stored.Statements[0])]++
	}

	for d, count := range counts {
		collations := slices.Sorted(maps.Keys(count))
		if charsetIn(collations[0]) == charsetIn(collations[len(collations)-1]) {
			d.collation = slices.MaxFunc(collations, func(a, b string) int { return count[a] - count[b] })
		}
	}
}

func charsetIn(clauses string) string {
	charset, _, _ := strings.Cut(clauses, " COLLATE ")
	return charset
}

// takeUnstatedCollation is for a new table that gets such a default. An undo compares with live rows, and takes no assumption.
func (s *schema) takeUnstatedCollation(t *table) {
	if d := t.database; d.collation != "" && !d.isAltered && s.mistake == nil {
		t.assumedCollation = d.collation
		return
	}
	s.breakDefinition(t, "the backup does not state the collation of its database (dump --definition takes a file with its CREATE DATABASE), which it took")
}
