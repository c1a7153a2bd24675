package innodb

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"
)

// maxTablespaces is how many tablespaces of a log are kept apart.
const maxTablespaces = 1 << 16

// fileRecords follows what the log says about the files of tablespaces other
// than those of the system and of undo logs (MariaDB
// storage/innobase/log/log0recv.cc recv_spaces).
type fileRecords struct {
	undo        map[uint32]bool // ids of the undo tablespaces that a server would open
	exists      func(name string, space uint32) bool
	confirmedAt uint64 // end of the FILE_CHECKPOINT of the checkpoint
	named       map[uint32]*named
	full        bool   // not all are kept
	unnamed     bool   // the log may change a file that it does not name
	changed     int    // how many of them have records for their pages
	lastChanged uint32 // the one that modified saw last
	// needsCreated tells that recovery does not make a file again that the log creates. MariaDB 10.5
	// refuses to start without it (measured with 10.5.23); 10.6 added deferred_spaces to log0recv.cc.
	needsCreated bool
	// message is what a server would refuse to start with.
	message string

	stat     func(name string) TablespaceFile // Options.Stat
	deferred map[string]*named                // by file name, see openDeferred
	holders  map[string]*named                // the last tablespace of each table name
	// operations counts the records that create, rename or delete a file.
	operations int
}

// A named is a tablespace of the log.
type named struct {
	name     string // the first one, which a server prints
	last     string // the one that was looked for last
	renamed  string // what the log renamed its table to last, without "./" and ".ibd"
	former   string // and from what
	found    bool   // there was a file under one of its names
	opened   bool   // a record other than its deletion names it
	deleted  bool
	created  bool // by the log, so that the file may be missing
	headed   bool // the log makes its first page
	indexed  bool // and one that can hold rows
	modified bool // there are records for its pages
	order    int  // of the first of them, among the tablespaces

	tableName     string // the last name that is not a temporary one
	identified    bool   // a file with its ID was found
	deferredAs    string // the file without an ID that recovery takes for it
	displacedFrom string // that file, once another tablespace has taken it
	wasDisplaced  bool   // recovery has forgotten its creation, and needs a file under a later name
}

// isMissing reports whether a file that the log names has to be there, and is not.
func (t *fileRecords) isMissing(n *named) bool {
	isRecreated := n.created && !t.needsCreated && !n.wasDisplaced
	isNamed := n.name != "" && n.displacedFrom == ""
	return isNamed && !n.deleted && !n.found && !isRecreated
}

// checkpointAt returns the LSN of a FILE_CHECKPOINT record.
func checkpointAt(r record) (lsn uint64, ok bool) {
	if r.kind != fileCheckpoint || r.id != (pageID{}) || len(r.body) != 8 {
		return 0, false
	}
	return binary.BigEndian.Uint64(r.body), true
}

// operation notes a file operation (log0recv.cc fil_name_process).
func (t *fileRecords) operation(r record) {
	if r.kind == fileCheckpoint {
		return
	}
	name, second, two := bytes.Cut(r.body, []byte{0})
	n := t.get(r.id.space)
	if n == nil {
		return
	}
	n.opened = n.opened || r.kind != fileDelete
	if r.kind != fileModify {
		t.operations++
	}
	switch r.kind {
	case fileDelete:
		n.deleted, n.created, n.found, n.last = true, false, false, ""
	case fileCreate:
		n.deleted, n.created = false, true
	}
	t.look(n, r.id.space, name)
	if r.kind == fileRename && two {
		t.look(n, r.id.space, second)
		n.former, n.renamed = tableOfFile(string(name)), tableOfFile(string(second))
	}
}

// tableOfFile turns the name of a file in the log into that of the dictionary.
func tableOfFile(name string) string {
	return strings.TrimSuffix(strings.TrimPrefix(name, "./"), ".ibd")
}

// inits notes that the log makes a page.
func (t *fileRecords) inits(id pageID) {
	const firstRoot = 3 // the pages before it describe the tablespace
	if n := t.named[id.space]; n != nil {
		n.headed = n.headed || id.number == 0
		n.indexed = n.indexed || id.number >= firstRoot
	}
}

// begun returns Recovery.Begun. The header of a tablespace can be in the log before its
// file has a byte (measured with MariaDB 10.11).
func (t *fileRecords) begun() (out []string) {
	for _, n := range t.named {
		withoutRows := !n.modified || n.headed && !n.indexed
		if n.created && withoutRows {
			out = append(out, strings.TrimPrefix(n.name, "./"))
		}
	}
	slices.Sort(out)
	return out
}

// logicalFiles has the file operations of the logical language, by the names that
// the physical one gave them (MySQL storage/innobase/include/mtr0types.h
// MLOG_FILE_CREATE, RENAME and DELETE; 5.7 and MariaDB before 10.5 also
// MLOG_FILE_CREATE2, RENAME2 and NAME).
var logicalFiles = [logSingle]byte{33: fileCreate, 47: fileCreate, 34: fileRename, 54: fileRename, logDelete: fileDelete, 55: fileModify}

// fileOperation turns a record of the logical language that names files into one
// of the physical. ok is false for any other record.
func (r record) fileOperation() (op record, ok bool) {
	op = record{kind: logicalFiles[r.kind], id: r.id}
	if op.kind == 0 {
		return op, false
	}
	f := fields{b: r.body}
	if op.kind == fileCreate {
		f.skip(4) // flags of the tablespace
	}
	var names [][]byte // each with a zero byte at its end
	for f.at < len(r.body) {
		from := f.at + 2
		f.field('s')
		names = append(names, bytes.TrimRight(r.body[from:f.at], "\x00"))
	}
	op.body = bytes.Join(names, []byte{0})
	return op, true
}

// look takes note of a name. A server looks for a file under every name when
// it comes to the record, and stays with the one that it found: a rename that
// was logged and not done is no loss, because the server does it at the end
// of its recovery (log0recv.cc recv_rename_files), unless there is a conflict.
func (t *fileRecords) look(n *named, space uint32, name []byte) {
	if n.name == "" {
		n.name = string(name)
	}
	t.noteName(n, string(name))
	t.openDeferred(n, space, string(name))
	if n.deleted || n.found || n.last == string(name) {
		return
	}
	n.last = string(name)
	n.found = t.exists != nil && t.exists(n.last, space)
}

func (t *fileRecords) get(space uint32) *named {
	if n := t.named[space]; n != nil {
		return n
	}
	if len(t.named) >= maxTablespaces {
		t.full = true
		return nil
	}
	n := new(named)
	t.named[space] = n
	return n
}

// modified notes that the log changes a page (log0recv.cc log_page_modify).
func (t *fileRecords) modified(id pageID, end uint64) {
	if id.space == 0 || id.space == t.lastChanged || t.undo[id.space] {
		return
	}
	t.lastChanged = id.space
	n := t.named[id.space]
	if n == nil {
		if end >= t.confirmedAt && t.confirmedAt != 0 && !t.full {
			t.refuse(fmt.Sprintf("InnoDB: Missing FILE_DELETE or FILE_MODIFY for [page id: space=%d, page number=%d] at %d;"+
				" set innodb_force_recovery=1 to ignore the record.", id.space, id.number, end))
		}
		if n = t.get(id.space); n == nil {
			return
		}
	}
	if !n.modified {
		t.changed++
		n.modified, n.order = true, t.changed
	}
}

func (t *fileRecords) refuse(message string) {
	if t.message == "" {
		t.message = message
	}
}

// missing says what a server prints when files are missing that the log is
// about (recv_init_crash_recovery_spaces, recv_validate_tablespace). table tells
// that it is the file of a table: a start is possible once that is back.
func (t *fileRecords) missing() (message string, table bool) {
	if t.message != "" || t.full {
		return t.message, false
	}
	ids := slices.Sorted(maps.Keys(t.named))
	for _, id := range ids {
		if n := t.named[id]; n.name == "" && !t.unnamed {
			return unnamedTablespace(id), false
		}
	}
	if t.exists == nil {
		return "", false
	}
	for _, id := range ids {
		if n := t.named[id]; n.modified && t.isMissing(n) {
			return fmt.Sprintf("InnoDB: Tablespace %d was not found at %s.", id, n.name), true
		}
	}
	return "", false
}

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
