package galera

import (
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/galera/internal/ondisk"
)

// completedName returns the path of a file once the schema changes of Tables.Stale are complete, "" if it is set aside.
func (m *model) completedName(name string) string {
	for _, s := range m.Tables.Stale {
		if slices.ContainsFunc(s.SetAside, func(file string) bool { return m.Layout.DataFile(file) == name }) {
			return ""
		}
		for _, rename := range s.Renames {
			if m.Layout.DataFile(rename.From) == name {
				return m.Layout.DataFile(rename.To)
			}
		}
	}
	return name
}

// isOfStaleTable reports whether a temporary file holds the result of a completed ALTER TABLE.
func (m *model) isOfStaleTable(name string) bool {
	definition := func(file string) string { return ondisk.DefinitionOf(strings.TrimSuffix(file, path.Ext(file))) }
	return slices.ContainsFunc(m.Tables.Stale, func(s ondisk.StaleTable) bool { return definition(m.Layout.DataFile(s.File)) == definition(name) })
}
