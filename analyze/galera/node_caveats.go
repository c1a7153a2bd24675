package galera

import (
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/lists"
)

// rowFileExtensions are the data files of MyISAM, Aria, CSV and Archive tables.
var rowFileExtensions = []string{".MYD", ".MAD", ".CSV", ".ARZ"}

// caveats returns analyze.Node.Caveats.
func (m *model) caveats() (out []string) {
	add := func(clause string, names []string) {
		if len(names) > 0 {
			out = append(out, clause+": "+fileList(names))
		}
	}
	add("tables without data, because their tablespace is discarded", tablesOf(m.Tables.Discarded))
	switch {
	case m.Backup != nil && m.Backup.UsesKeys:
		out = append(out, "the server has encryption keys, which the backup tool does not copy: a restore needs its key file or key service")
	case m.Engine != nil && m.Engine.encrypted(), slices.ContainsFunc(m.Pages, func(t tablespace) bool { return t.Space.Encrypted }):
		out = append(out, "encryption is configured: restoring encrypted tables needs the server's key file or key service")
	}
	if m.hasCopiedLog() {
		out = append(out, "the redo log was not applied to the tables; only xtrabackup --prepare can do that")
	}
	if len(m.Pages) == 0 {
		return out
	}
	add("files that no table uses were ignored", lists.Where(m.Tables.Unused, holdsRows))
	add("the rows of tables outside InnoDB were not checked", tablesOf(lists.Where(slices.Sorted(maps.Keys(m.sizes())), func(file string) bool {
		return slices.Contains(rowFileExtensions, path.Ext(file)) && strings.Count(file, "/") == 1 && holdsRows(file)
	})))
	add("the redo log could not be read, so used pages that contain only zeros may be lost", m.undecidedBlank())
	if !m.Engine.Listed {
		out = append(out, "InnoDB's dictionary could not be read, so a missing table file may go unnoticed")
	}
	return out
}
