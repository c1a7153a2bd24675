package ondisk

import (
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/kit/lists"
)

// RowFileExtensions are the data files of MyISAM, Aria, CSV and Archive tables.
var RowFileExtensions = []string{".MYD", ".MAD", ".CSV", ".ARZ"}

// Caveats returns analyze.Node.Caveats.
func (m *Directory) Caveats() (out []string) {
	add := func(clause string, names []string) {
		if len(names) > 0 {
			out = append(out, clause+": "+FileList(names))
		}
	}
	add("tables without data, because their tablespace is discarded", TablesOf(m.Tables.Discarded))
	switch {
	case m.Backup != nil && m.Backup.UsesKeys:
		out = append(out, "the server has encryption keys, which the backup tool does not copy: a restore needs its key file or key service")
	case m.Engine != nil && m.Engine.IsEncrypted(), slices.ContainsFunc(m.Pages, func(t Tablespace) bool { return t.Space.Encrypted }):
		out = append(out, "encryption is configured: restoring encrypted tables needs the server's key file or key service")
	}
	if m.hasCopiedLog() {
		out = append(out, "the redo log was not applied to the tables; only xtrabackup --prepare can do that")
	}
	if len(m.Pages) == 0 {
		return out
	}
	add("files that no table uses were ignored", lists.Where(m.Tables.Unused, HoldsRows))
	add("the rows of tables outside InnoDB were not checked", TablesOf(m.rowFilesOutsideInnoDB()))
	add("the redo log could not be read, so used pages that contain only zeros may be lost", m.undecidedBlank())
	if !m.Engine.Listed {
		out = append(out, "InnoDB's dictionary could not be read, so a missing table file may go unnoticed")
	}
	return out
}

// rowFilesOutsideInnoDB returns the data files of the applications' tables whose rows have no checksums that lastwrite tests.
func (m *Directory) rowFilesOutsideInnoDB() []string {
	return lists.Where(slices.Sorted(maps.Keys(m.DataSizes())), func(file string) bool {
		return slices.Contains(RowFileExtensions, path.Ext(file)) && strings.Count(file, "/") == 1 && HoldsRows(file)
	})
}
