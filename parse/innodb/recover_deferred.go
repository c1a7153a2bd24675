package innodb

import "fmt"

// MariaDB 10.6 and later write the first page of a new tablespace with its other pages, so until then the
// file has no ID. Recovery defers such a file, and gives it to the last tablespace that the log knows under its
// name. An earlier one loses its name, and ends the recovery unless a later record names or deletes it
// (storage/innobase/log/log0recv.cc deferred_spaces.add, fil_name_process, recv_init_crash_recovery_spaces).
// That takes a rename which is in the log and not in the directory, as after a power failure. If the later name has no
// file either, the tablespace is missing although the log creates it (create_lsn; measured with 11.8 after a TRUNCATE).

// openDeferred follows what recovery does with the file of a name in the log.
func (t *fileRecords) openDeferred(n *named, space uint32, name string) {
	isSettled := n.deleted || n.identified || n.deferredAs == name
	if t.stat == nil || t.needsCreated || isSettled {
		return
	}
	n.displacedFrom = ""
	file := t.stat(name)
	if !file.Exists || file.Space.ID != 0 && file.Space.ID != space {
		return
	}
	delete(t.deferred, n.deferredAs)
	n.deferredAs = ""
	if file.Space.ID == space {
		n.identified = true
		return
	}
	if earlier := t.deferred[name]; earlier != nil {
		earlier.deferredAs = ""
		earlier.displacedFrom = name
		earlier.wasDisplaced = true
		earlier.found = false
	}
	t.deferred[name] = n
	n.deferredAs = name
}

// displacement returns the conflict of a new tablespace whose file went to another one.
func (n *named) displacement(space uint32) (Conflict, bool) {
	isDisplaced := n.displacedFrom != "" && n.created && !n.deleted
	return Conflict{File: n.displacedFrom, Error: unnamedTablespace(space), Unrenamed: true}, isDisplaced
}

func unnamedTablespace(space uint32) string {
	return fmt.Sprintf("InnoDB: Missing FILE_CREATE, FILE_DELETE or FILE_MODIFY before FILE_CHECKPOINT for tablespace %d", space)
}
