package pointintime

import (
	"cmp"
	"maps"
	"slices"

	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
)

// emptyDatabases returns the selected databases that exist now, and have none of the selected tables and objects.
func (s *schema) emptyDatabases(objects []*Object) (names []string) {
	for _, name := range s.backup.Databases {
		s.database(name).exists = true
	}

	isUsed := map[string]bool{}
	for _, t := range s.selected {
		isUsed[t.database.name] = true
	}
	for _, o := range objects {
		isUsed[o.Name.Database] = true
	}

	for _, name := range slices.Sorted(maps.Keys(s.databases)) {
		if d := s.databases[name]; d.exists && !d.isDropped && !isUsed[name] && s.selection.HasDatabase(name) {
			names = append(names, name)
		}
	}
	return names
}

// CollationOf returns the default of a database at the point as clauses, "" if none is stated.
func (p *Plan) CollationOf(database string) string {
	d := p.schema.database(database)
	collation := d.collation
	for _, c := range d.changes {
		collation = cmp.Or(ddl.Collation(string(c.statement.Text)), collation)
	}
	return collation
}
