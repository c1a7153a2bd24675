package state

import (
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// HasUserTables reports whether the directory holds a table of an application.
func (m *Model) HasUserTables() bool {
	for file := range m.DataFiles() {
		extension := path.Ext(file)
		if (extension == ".frm" || extension == ".ibd") && strings.Count(file, "/") == 1 && ondisk.HoldsRows(file) {
			return true
		}
	}
	return false
}

// IsStandalone reports whether the directory has tables of applications, and has never been in a cluster.
// A table counts also if only the dictionary still lists it.
func (m *Model) IsStandalone() bool {
	return m.Condition == Fresh && (m.HasUserTables() || len(m.Engine.Gone)+len(m.Tables.Definitions) > 0)
}

// HasDatabase reports whether the tables of the directory are expected to be complete, with or without Galera.
func (m *Model) HasDatabase() bool { return m.Condition.Usable() || m.IsStandalone() }

// mayFailAriaRecovery reports whether the next start may replay the Aria log on a table
// that lacks a file. The server aborted at an empty one (measured with MariaDB 10.11).
func (m *Model) mayFailAriaRecovery() bool {
	return !m.Engine.Clean && slices.ContainsFunc(m.Tables.Parts, func(file string) bool { return strings.HasPrefix(path.Ext(file), ".MA") })
}

// mayBeRenamed reports whether an interrupted schema change has left a tablespace under a
// temporary name next to a file. TRUNCATE does so without an entry in ddl_recovery.log.
func (m *Model) mayBeRenamed(file string) bool {
	return m.Condition == SchemaChange && slices.ContainsFunc(m.FilesIn(path.Dir(m.Layout.DataFile(file))), func(name string) bool {
		return strings.HasPrefix(name, "#sql") && path.Ext(name) == ".ibd"
	})
}

// CutTables returns the tables of applications whose files end too early, and that
// show nothing else.
func (m *Model) CutTables() []string {
	return lists.Where(m.Engine.Cut, func(name string) bool {
		known := slices.Contains(m.Engine.Older, name) || slices.Contains(m.Engine.Swapped, name)
		return !known && strings.Contains(name, "/") && ondisk.HoldsRows(strings.TrimSuffix(name, ".ibd"))
	})
}

// hasTruncatedPrivileges reports whether a privilege table is damaged. The server then
// aborts, or repairs the table and may drop accounts.
func (m *Model) hasTruncatedPrivileges() bool {
	return slices.ContainsFunc(slices.Concat(m.Tables.Parts, m.Tables.Crashed), func(file string) bool { return !ondisk.HoldsRows(file) })
}

// CompletedName returns the path of a file once the schema changes of Tables.Stale are complete, "" if it is set aside.
func (m *Model) CompletedName(name string) string {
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

// IsOfStaleTable reports whether a temporary file holds the result of a completed ALTER TABLE.
func (m *Model) IsOfStaleTable(name string) bool {
	definition := func(file string) string { return ondisk.DefinitionOf(strings.TrimSuffix(file, path.Ext(file))) }
	return slices.ContainsFunc(m.Tables.Stale, func(s ondisk.StaleTable) bool { return definition(m.Layout.DataFile(s.File)) == definition(name) })
}

// NeededSubdirs are the directories that a new data directory of the node must have: those
// that options name, and one for temporary files whose name no database has. An option may
// name that one in a file that was not copied, or on the command line. OpenStack-Ansible makes
// #tmp (openstack/openstack-ansible-galera_server defaults/main.yml galera_tmp_dir).
func (m *Model) NeededSubdirs() []string {
	dirs := slices.Clone(m.Layout.Subdirs)
	for _, name := range []string{"#tmp", ".tmp"} {
		if m.Dirs[m.Layout.DataFile(name)] && !slices.Contains(dirs, name) {
			dirs = append(dirs, name)
		}
	}
	return dirs
}

// forgets reports whether a start goes on without a redo log that somebody moved,
// and loses what only that one holds.
func (m *Model) forgets() bool {
	return slices.ContainsFunc(m.Obstacles, func(o ondisk.Obstacle) bool { return o.From != "" && o.Error == "" })
}

// PutBack returns the name by which the server looks for a file.
func (m *Model) PutBack(name string) string {
	for _, o := range m.Obstacles {
		if rest, ok := strings.CutPrefix(name, o.From); o.From != "" && ok && (rest == "" || rest[0] == '/') {
			return o.At.File + rest
		}
	}
	return name
}
