package innodb

import (
	"fmt"
	"maps"
	"slices"
)

// A TablespaceFile is what Options.Stat finds under a name of the log.
type TablespaceFile struct {
	Exists bool
	Size   int64
	Space  Space // zero if the file has no valid header
}

// A Conflict is a file that has a name of the redo log, does not hold that tablespace,
// and ends MariaDB's crash recovery.
type Conflict struct {
	File  string // as the log names it, such as "./shop/orders.ibd"
	Error string // the server's message
	// Discarded tells that the log deletes the tablespace of this name, so the file was
	// put there afterwards, as for IMPORT TABLESPACE.
	Discarded bool
	// Unrenamed tells that the file has no ID, and still has the name that the log has
	// passed on to another tablespace. The log has all changes of both.
	Unrenamed bool
}

// currentName returns the file name of a tablespace at the end of the log.
func (n *named) currentName() string {
	if n.renamed != "" {
		return "./" + n.renamed + ".ibd"
	}
	return n.name
}

// conflicts returns Recovery.Conflicts, in the order of their tablespaces.
func (t *fileRecords) conflicts(stat func(name string) TablespaceFile) (found []Conflict) {
	for _, id := range slices.Sorted(maps.Keys(t.named)) {
		n := t.named[id]
		if c, ok := n.displacement(id); ok {
			found = append(found, c)
		} else if message := t.conflict(id, n, stat); message != "" {
			found = append(found, Conflict{File: n.currentName(), Error: message, Discarded: n.deleted})
		}
	}
	return found
}

// conflict returns the error for the file that has the name of a tablespace, "" if recovery accepts
// or ignores it. Recovery opens the file even if a later record deletes the tablespace (MariaDB
// storage/innobase/log/log0recv.cc fil_name_process, fsp/fsp0file.cc Datafile::validate_first_page;
// each case was measured with 10.11.19).
func (t *fileRecords) conflict(id uint32, n *named, stat func(name string) TablespaceFile) string {
	const initialPages = 4
	name := n.currentName()
	file := stat(name)
	if !file.Exists || !n.opened {
		return ""
	}
	if page := int64(file.Space.Physical); file.Space.ID == id {
		if n.deleted && page <= file.Size && file.Size < initialPages*page {
			return fmt.Sprintf("InnoDB: The size of tablespace file '%s' is only %d, should be at least %d!", name, file.Size, initialPages*page)
		}
		return ""
	}
	if owner := t.named[file.Space.ID]; owner != nil && owner.opened { // if the log deletes it, an import may have brought it back
		original := owner.currentName()
		if original == name || stat(original).Space.ID != file.Space.ID {
			return "" // it is the only file of that tablespace
		}
		return fmt.Sprintf("InnoDB: Attempted to open a previously opened tablespace. Previous tablespace: %s uses space ID: %d. "+
			"Cannot open filepath: %s which uses the same space ID.", original, file.Space.ID, name)
	}
	if former := "./" + n.former + ".ibd"; n.renamed != "" && !n.deleted && stat(former).Space.ID == id {
		return fmt.Sprintf("InnoDB: Cannot replay rename of tablespace %d from '%s' to '%s' because the target file exists", id, former, name)
	}
	return ""
}
