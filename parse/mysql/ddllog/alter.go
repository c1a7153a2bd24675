package ddllog

import (
	"encoding/binary"
	"path"
)

// More of an entry (MariaDB/server sql/ddl_log.cc DDL_LOG_ACTION_TYPE_POS and so on, sql/ddl_log.h).
const (
	offAction = 1
	offFlags  = 8  // u16
	offXID    = 10 // u64; a statement sets it once it has succeeded
	xidEnd    = 18

	alterAction = 16
	queryAction = 17
)

// An Alter is an ALTER TABLE that has succeeded. It builds the table under a temporary
// name, and renames those files before it ends.
type Alter struct {
	Table     string // its name before the statement, in UTF-8
	Temporary string // such as "shop/#sql-alter-4b-2"
	// IsPlain tells that the table keeps its name and its engine, and that no entry of an
	// earlier statement could be confused with this one.
	IsPlain bool
}

// CompletedAlters returns the statements whose entries have not been reused yet. Every start of
// the server begins a new log.
func CompletedAlters(log []byte) (alters []Alter) {
	e := readEntries(log)
	if e.namesAt < xidEnd {
		return nil
	}
	uses := map[string]int{} // of each temporary name, which a connection reuses
	for first := 1; first < e.count; first++ {
		head := e.block(first)
		n := e.alterOf(first)
		if n == 0 {
			continue
		}
		fields := e.fields(n)
		temporary := path.Clean(fields[fieldTemporary])
		uses[temporary]++
		if head[0] == ignoredEntry && binary.LittleEndian.Uint64(head[offXID:]) != 0 {
			keepsName := fields[fieldName] == path.Base(temporary) && fields[fieldDatabase] == fields[fieldFromDatabase]
			isPlain := keepsName && binary.LittleEndian.Uint16(e.block(n)[offFlags:]) == 0
			alters = append(alters, Alter{Table: fields[fieldFromName], Temporary: temporary, IsPlain: isPlain})
		}
	}
	for i := range alters {
		alters[i].IsPlain = alters[i].IsPlain && uses[alters[i].Temporary] == 1
	}
	return alters
}

// alterOf returns the entry of the ALTER TABLE whose chain begins at first, 0 if there is none. The text of the statement comes before it.
func (e entries) alterOf(first int) int {
	if head := e.block(first); head[0] == actionEntry || head[offAction] != 0 {
		return 0
	}
	const maxQueryBlocks = 64
	n := e.next(first)
	for i := 0; i < maxQueryBlocks && n > 0 && e.block(n)[offAction] == queryAction; i++ {
		n = e.next(n)
	}
	if n == 0 || e.block(n)[offAction] != alterAction {
		return 0
	}
	return n
}
