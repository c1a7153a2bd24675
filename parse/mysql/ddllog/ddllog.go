// Package ddllog reads ddl_recovery.log of MariaDB 10.6 and later. The server
// records each schema change there before it touches a file, and the next start
// completes or reverts the changes that a crash interrupted.
//
// The layout is that of MariaDB/server sql/ddl_log.cc (write_ddl_log_header,
// set_global_from_ddl_log_entry): a header block, then one entry per block.
package ddllog

import (
	"bytes"
	"encoding/binary"
	"path"
	"strings"
)

// File is the name of the log in the data directory.
const File = "ddl_recovery.log"

const (
	magic      = "\xfe\xfe\x0b\x02"
	headerSize = 8
	offNext    = 4 // in an entry: u32, the block of the next entry of the statement

	executeEntry = 1 // starts the chain of an unfinished statement
	actionEntry  = 2
	ignoredEntry = 3 // what an executeEntry becomes at the end of its statement
)

// The strings of an entry, in their order.
const (
	fieldDatabase     = 1
	fieldName         = 2
	fieldFromDatabase = 4
	fieldFromName     = 5
	fieldTemporary    = 6
	fieldCount        = 7
)

// A Target is a table that an unfinished statement creates, renames or drops.
// Table is empty if the statement drops the entire database.
type Target struct {
	Database, Table string
	// Encoded is set if the names are spelled as file names. Otherwise they are in UTF-8.
	Encoded bool
}

// entries are the blocks of a log. The first is the header.
type entries struct {
	log       []byte
	blockSize int
	namesAt   int
	count     int
}

// readEntries returns no entries for a file of another format: the server ignores it too.
func readEntries(log []byte) entries {
	if len(log) < headerSize || !bytes.HasPrefix(log, []byte(magic)) {
		return entries{}
	}
	blockSize := int(binary.LittleEndian.Uint16(log[4:]))
	namesAt := int(binary.LittleEndian.Uint16(log[6:]))
	if namesAt < headerSize || blockSize <= namesAt {
		return entries{}
	}
	return entries{log: log, blockSize: blockSize, namesAt: namesAt, count: len(log) / blockSize}
}

func (e entries) block(n int) []byte { return e.log[n*e.blockSize : (n+1)*e.blockSize] }

// next returns the entry that follows in a statement's chain, 0 if there is none.
func (e entries) next(n int) int {
	if next := binary.LittleEndian.Uint32(e.block(n)[offNext:]); int64(next) < int64(e.count) {
		return int(next)
	}
	return 0
}

// fields decodes the strings of an entry: each has a u16 length and ends with a zero byte.
func (e entries) fields(n int) (fields [fieldCount]string) {
	b := e.block(n)[e.namesAt:]
	for i := range fields {
		if len(b) < 2 {
			break
		}
		end := 2 + int(binary.LittleEndian.Uint16(b))
		if end >= len(b) {
			break
		}
		fields[i] = string(b[2:end])
		b = b[end+1:]
	}
	return fields
}

// HasPending reports whether a statement is unfinished. It may not have named a target yet.
func HasPending(log []byte) bool {
	e := readEntries(log)
	for n := 1; n < e.count; n++ {
		if e.block(n)[0] == executeEntry {
			return true
		}
	}
	return false
}

// Pending returns the targets of the unfinished statements.
func Pending(log []byte) (targets []Target) {
	e := readEntries(log)
	visited := make([]bool, e.count)
	for first := 1; first < e.count; first++ {
		if e.block(first)[0] != executeEntry {
			continue
		}
		for n := e.next(first); n > 0 && !visited[n]; n = e.next(n) {
			visited[n] = true
			if e.block(n)[0] == actionEntry {
				targets = append(targets, targetsOf(e.fields(n))...)
			}
		}
	}
	return targets
}

func targetsOf(fields [fieldCount]string) (targets []Target) {
	add := func(database, name string) {
		switch {
		case database != "" && name != "":
			targets = append(targets, Target{Database: database, Table: name})
		case strings.HasPrefix(name, "./"): // a path without an extension
			targets = append(targets, Target{Database: path.Base(path.Dir(name)), Table: path.Base(name), Encoded: true})
		}
	}
	add(fields[fieldDatabase], fields[fieldName])
	add(fields[fieldFromDatabase], fields[fieldFromName])
	if temporary := fields[fieldTemporary]; strings.HasSuffix(temporary, "/") {
		targets = append(targets, Target{Database: path.Base(temporary), Encoded: true})
	} else {
		add("", temporary)
	}
	return targets
}
