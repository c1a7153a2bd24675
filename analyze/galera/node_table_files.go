package galera

import (
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/galera/internal/ondisk"
	"github.com/lastwrite/lastwrite/analyze/lists"
)

// hasUserTables reports whether the directory holds a table of an application.
func (m *model) hasUserTables() bool {
	for file := range m.DataFiles() {
		extension := path.Ext(file)
		if (extension == ".frm" || extension == ".ibd") && strings.Count(file, "/") == 1 && ondisk.HoldsRows(file) {
			return true
		}
	}
	return false
}

// isStandalone reports whether the directory has tables of applications, and has never been in a cluster.
// A table counts also if only the dictionary still lists it.
func (m *model) isStandalone() bool {
	return m.Condition == fresh && (m.hasUserTables() || len(m.Engine.Gone)+len(m.Tables.Definitions) > 0)
}

// hasDatabase reports whether the tables of the directory are expected to be complete, with or without Galera.
func (m *model) hasDatabase() bool { return m.Condition.usable() || m.isStandalone() }

// mayFailAriaRecovery reports whether the next start may replay the Aria log on a table
// that lacks a file. The server aborted at an empty one (measured with MariaDB 10.11).
func (m *model) mayFailAriaRecovery() bool {
	return !m.Engine.Clean && slices.ContainsFunc(m.Tables.Parts, func(file string) bool { return strings.HasPrefix(path.Ext(file), ".MA") })
}

// mayBeRenamed reports whether an interrupted schema change has left a tablespace under a
// temporary name next to a file. TRUNCATE does so without an entry in ddl_recovery.log.
func (m *model) mayBeRenamed(file string) bool {
	return m.Condition == schemaChange && slices.ContainsFunc(m.FilesIn(path.Dir(m.Layout.DataFile(file))), func(name string) bool {
		return strings.HasPrefix(name, "#sql") && path.Ext(name) == ".ibd"
	})
}

// cutTables returns the tables of applications whose files end too early, and that
// show nothing else.
func (m *model) cutTables() []string {
	return lists.Where(m.Engine.Cut, func(name string) bool {
		known := slices.Contains(m.Engine.Older, name) || slices.Contains(m.Engine.Swapped, name)
		return !known && strings.Contains(name, "/") && ondisk.HoldsRows(strings.TrimSuffix(name, ".ibd"))
	})
}

// hasTruncatedPrivileges reports whether a privilege table is damaged. The server then
// aborts, or repairs the table and may drop accounts.
func (m *model) hasTruncatedPrivileges() bool {
	return slices.ContainsFunc(slices.Concat(m.Tables.Parts, m.Tables.Crashed), func(file string) bool { return !ondisk.HoldsRows(file) })
}
