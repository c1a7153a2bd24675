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

// Pending returns the targets of the unfinished statements. A file of another
// format has none: the server ignores it too.
func Pending(log []byte) (targets []Target) {
	if len(log) < headerSize || !bytes.HasPrefix(log, []byte(magic)) {
		return nil
	}
	blockSize, namesAt := int(binary.LittleEndian.Uint16(log[4:])), int(binary.LittleEndian.Uint16(log[6:]))
	if namesAt < headerSize || blockSize <= namesAt {
		return nil
	}
	blocks := len(log) / blockSize
	block := func(n int) []byte { return log[n*blockSize : (n+1)*blockSize] }
	next := func(n int) int { return int(min(binary.LittleEndian.Uint32(block(n)[offNext:]), uint32(blocks))) }
	visited := make([]bool, blocks)
	for first := 1; first < blocks; first++ {
		if block(first)[0] != executeEntry {
			continue
		}
		for n := next(first); n > 0 && n < blocks && !visited[n]; n = next(n) {
			visited[n] = true
			if block(n)[0] == actionEntry {
				targets = append(targets, targetsOf(block(n)[namesAt:])...)
			}
		}
	}
	return targets
}

// targetsOf decodes the strings of an entry: each has a u16 length and ends with a zero byte.
func targetsOf(b []byte) (targets []Target) {
	var fields [fieldCount]string
	for i := range fields {
		if len(b) < 2 {
			break
		}
		end := 2 + int(binary.LittleEndian.Uint16(b))
		if end >= len(b) {
			break
		}
		fields[i], b = string(b[2:end]), b[end+1:]
	}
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
