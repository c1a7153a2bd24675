package innodb

import (
	"maps"
	"path"
	"slices"
	"strings"
)

// An Unreplaced is a rebuilt table whose name still has the file that the redo log deletes. The log has that record
// only after both renames, so the directory has lost them. Crash recovery leaves the new tablespace under its
// temporary name, and the table is unreadable from the second start on (measured with MariaDB 11.8).
type Unreplaced struct {
	Name      string // such as "shop/orders"
	Temporary string // the name of the new tablespace's file, in the same form
	// InPlace tells that InnoDB rebuilt the table, and not the server by a copy, which renames definitions too
	// (storage/innobase/handler/handler0alter.cc commit_try_rebuild).
	InPlace bool
}

// unreplaced returns Recovery.Unreplaced, in the order of the new tablespaces.
func (t *fileRecords) unreplaced() (found []Unreplaced) {
	if t.stat == nil {
		return nil
	}
	for _, id := range slices.Sorted(maps.Keys(t.named)) {
		n := t.named[id]
		if n.deleted || !isTemporaryName(n.former) || isTemporaryName(n.renamed) {
			continue
		}
		old := t.named[t.stat(n.currentName()).Space.ID]
		if old == nil || !old.deleted {
			continue
		}
		file := t.stat("./" + n.former + ".ibd")
		if file.Exists && (file.Space.ID == 0 || file.Space.ID == id) {
			isInPlace := strings.HasPrefix(path.Base(old.renamed), "#sql-ib") && old.former == n.renamed
			found = append(found, Unreplaced{Name: n.renamed, Temporary: n.former, InPlace: isInPlace})
		}
	}
	return found
}
