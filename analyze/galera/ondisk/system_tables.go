package ondisk

import (
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
)

// objectTables are the Aria tables with accounts, privileges, routines, events, plugins and federated servers. Every MariaDB
// that has global_priv creates them (MariaDB/server scripts/mariadb_system_tables.sql), and no dictionary lists them.
var objectTables = []string{"columns_priv", "event", "func", "plugin", "proc", "procs_priv", "proxies_priv", "roles_mapping", "servers", "tables_priv"}

// missingSystemFiles returns the absent or empty tablespaces and definitions of the InnoDB tables in the database mysql.
func (m *Reader) missingSystemFiles(r *innodb.Recovery) (files []string) {
	if !m.HasSystemFile(".ibd") || m.KilledInDDL() {
		return nil
	}
	for _, t := range r.Tables {
		isTable := path.Dir(t.Name) == "mysql" && isTableFile(t.Name+".ibd") && !fullText.MatchString(path.Base(t.Name))
		if !isTable || t.Remote || t.New || m.beingRenamed(t) {
			continue
		}
		for _, file := range []string{t.Name + ".ibd", DefinitionOf(t.Name)} {
			if m.isStillMissing(file) {
				files = append(files, file)
			}
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(files)))
}

// missingSystemTables returns the definitions that a complete backup lacks of objectTables.
func (m *Directory) missingSystemTables() (files []string) {
	if m.Backup == nil || m.Backup.Partial || !m.Has(m.Layout.DataFile("mysql/global_priv.frm")) {
		return nil
	}
	for _, table := range objectTables {
		if file := "mysql/" + table + ".frm"; !m.Has(m.Layout.DataFile(file)) {
			files = append(files, file)
		}
	}
	return files
}

// headlessSystemTablespaces returns the tablespaces of the database mysql in a backup whose first page is zero or of another table.
func (m *Reader) headlessSystemTablespaces(r *innodb.Recovery) (files []string) {
	for _, t := range r.Tables {
		if m.Backup == nil || path.Dir(t.Name) != "mysql" || m.isReplacedByPrepare(t.Name) {
			continue
		}
		if s, ok, err := m.spaceIn(m.Layout.DataFile(t.Name + ".ibd")); err == nil && ok && !isOfTable(s, t) {
			files = append(files, t.Name+".ibd")
		}
	}
	return files
}
