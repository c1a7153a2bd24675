package binlog

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"strconv"
	"strings"

	"github.com/lastwrite/lastwrite/parse"
)

// maxName is how many bytes are kept of a file name.
const maxName = 512

// A FormatDescription is the first event of a log.
type FormatDescription struct {
	Header
	BinlogVersion uint16
	ServerVersion string
	HeaderLength  uint8
	PostHeaders   []uint8 // length of the fixed part of each type from 1 on
	HasChecksum   bool    // the server knows checksums
	Checksum      Checksum
	InUse         bool // the log was not closed
}

// parseFormat reads the body, with the checksum. ok is false if it is not
// version 4.
func parseFormat(h Header, b []byte) (f FormatDescription, ok bool) {
	f.Header, f.InUse = h, h.Flags&FlagInUse != 0
	if len(b) < 57 {
		return f, false
	}
	f.BinlogVersion = binary.LittleEndian.Uint16(b)
	version, _, _ := bytes.Cut(b[2:52], []byte{0})
	f.ServerVersion = strings.ToValidUTF8(string(version), "\uFFFD")
	f.HeaderLength = b[56]
	rest := b[57:]
	if f.HasChecksum = len(rest) >= manyTypes; f.HasChecksum {
		f.Checksum = Checksum(rest[len(rest)-checksumSize-1])
		rest = rest[:len(rest)-checksumSize-1]
	}
	f.PostHeaders = bytes.Clone(rest)
	return f, f.BinlogVersion == 4 && f.HeaderLength == HeaderSize
}

// manyTypes is more types than any server without checksums knows: MySQL 5.5 has
// 27. Servers with checksums have 35 and more.
const manyTypes = 36

// A GTID is the global transaction id of MariaDB.
type GTID struct {
	Domain, Server uint32
	Sequence       uint64
}

func (g GTID) String() string {
	text := strconv.AppendUint(make([]byte, 0, 48), uint64(g.Domain), 10)
	text = strconv.AppendUint(append(text, '-'), uint64(g.Server), 10)
	return string(strconv.AppendUint(append(text, '-'), g.Sequence, 10))
}

// GTIDStandalone is a flag of a MariaDB GTID event: the next event is the whole
// transaction (log_event.h Gtid_log_event::FL_STANDALONE).
const GTIDStandalone uint8 = 0x01

// ParseGTID reads a MariaDB GTID event (type 162).
func ParseGTID(e *Event) (g GTID, flags uint8, ok bool) {
	if e.Type != GTIDType || len(e.Body) < 13 {
		return g, 0, false
	}
	return GTID{
		Sequence: binary.LittleEndian.Uint64(e.Body), Domain: binary.LittleEndian.Uint32(e.Body[8:]), Server: e.ServerID,
	}, e.Body[12], true
}

// A SourceGTID is the global transaction id of MySQL.
type SourceGTID struct {
	UUID   string // of the server that committed first
	Number int64
}

func (g SourceGTID) String() string { return fmt.Sprintf("%s:%d", g.UUID, g.Number) }

// ParseSourceGTID reads a MySQL GTID event (type 33).
func ParseSourceGTID(e *Event) (g SourceGTID, ok bool) {
	if e.Type != MySQLGTIDType || len(e.Body) < 25 {
		return g, false
	}
	return SourceGTID{parse.UUID([16]byte(e.Body[1:17])), int64(binary.LittleEndian.Uint64(e.Body[17:]))}, true
}

// ParseXID reads the number that ends a transaction (type 16). On Galera nodes
// it is the wsrep seqno (MariaDB/server sql/handler.cc ha_commit_trans).
func ParseXID(e *Event) (xid uint64, ok bool) {
	if e.Type != XIDType || len(e.Body) < 8 {
		return 0, false
	}
	return binary.LittleEndian.Uint64(e.Body), true
}

// ParseRotate reads the name of the next log (type 4).
func ParseRotate(e *Event) (name string, ok bool) {
	if e.Type != RotateType || len(e.Body) < 8 {
		return "", false
	}
	return logName(e.Body[8:]), true
}

// ParseBinlogCheckpoint reads the name of the oldest log that a recovery
// needs (type 161).
func ParseBinlogCheckpoint(e *Event) (name string, ok bool) {
	if e.Type != BinlogCheckpointType || len(e.Body) < 4 {
		return "", false
	}
	n := int64(binary.LittleEndian.Uint32(e.Body))
	b := e.Body[4:]
	if n > int64(len(b)) || n > maxName {
		return "", false
	}
	return logName(b[:n]), true
}

func logName(b []byte) string {
	return strings.ToValidUTF8(string(b[:min(len(b), maxName)]), "\uFFFD")
}

// A Query is what may be known of a statement.
type Query struct {
	Database string
	Class    Class
}

// ParseQuery reads a statement event (type 2, and 165 without the class). The
// text of the statement is not kept.
func ParseQuery(e *Event) (q Query, ok bool) {
	database, text, ok := splitQuery(e)
	if !ok {
		return q, false
	}

	q.Database = strings.ToValidUTF8(string(database), "\uFFFD")
	if q.Class = Compressed; e.Type == QueryType {
		q.Class = Classify(text)
	}
	return q, true
}

func splitQuery(e *Event) (database, text []byte, ok bool) {
	if e.Type != QueryType && e.Type != QueryCompressedType && e.Type != ExecuteLoadQueryType || len(e.Body) < 13 {
		return nil, nil, false
	}

	b := e.Body
	name, status := int(b[8]), int(binary.LittleEndian.Uint16(b[11:]))
	b = b[13:]
	if e.Type == ExecuteLoadQueryType {
		b = b[min(len(b), 13):]
	}
	if len(b) < status+name+1 {
		return nil, nil, false
	}
	return b[status : status+name], b[status+name+1:], true
}

// A TableMap names the table that the rows events after it are about.
type TableMap struct{ Database, Table string }

// ParseTableMap reads a table map (type 19).
func ParseTableMap(e *Event) (m TableMap, ok bool) {
	if e.Type != TableMapType || len(e.Body) < 9 {
		return m, false
	}
	b := e.Body[8:]
	for _, text := range []*string{&m.Database, &m.Table} {
		if len(b) == 0 || len(b) < int(b[0])+2 {
			return m, false
		}
		*text = strings.ToValidUTF8(string(b[1:1+int(b[0])]), "\uFFFD")
		b = b[int(b[0])+2:]
	}
	return m, true
}
