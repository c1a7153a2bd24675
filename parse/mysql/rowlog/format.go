package rowlog

import (
	"bytes"
	"encoding/binary"
	"strings"

	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
)

// A Format is the content of a format description: which server wrote the events.
type Format struct {
	Version     string
	postHeaders []byte // the length of the fixed part of each event type from 1 on
}

const (
	versionSize = 50
	formatFixed = 2 + versionSize + 4 + 1
)

// ParseFormat reads a format description whose Body still ends with its checksum,
// which is there whether or not the events after it have one.
func ParseFormat(e *binlog.Event) (f Format, checksums bool, err error) {
	b := e.Body
	if len(b) < formatFixed+int(binlog.DeleteRowsV1Type)+5 || len(b) > formatFixed+255+5 {
		return f, false, malformed("size of the format description")
	}
	if binary.LittleEndian.Uint16(b) != 4 || b[formatFixed-1] != binlog.HeaderSize {
		return f, false, malformed("binary log version")
	}
	version, _, _ := bytes.Cut(b[2:2+versionSize], []byte{0})
	return Format{string(version), bytes.Clone(b[formatFixed : len(b)-5])}, binlog.Checksum(b[len(b)-5]) == binlog.CRC32, nil
}

// DefaultFormat returns a format for write sets that come without a description:
// only those of schema changes have one. The lengths are those that MariaDB 10.11
// and MySQL 8.0 write.
func DefaultFormat(mysql bool) Format {
	lengths := []byte{56, 13, 0, 8, 0, 18, 0, 4, 4, 4, 4, 18, 0, 0, 0, 0, 4, 26, 8, 0, 0, 0, 8, 8, 8, 2, 0, 0, 0, 10, 10, 10}
	f := Format{"8.0.0", append(lengths, 42, 42, 0, 18, 52, 0, 10, 40, 0)}
	if !mysql {
		f = Format{"10.4.0-MariaDB", make([]byte, binlog.LastCompressedRowsType)}
		copy(f.postHeaders, lengths)
		copy(f.postHeaders[binlog.AnnotateType:], []byte{4, 19, 4, 0, 13, 8, 8, 8, 10, 10, 10})
	}
	f.postHeaders[binlog.FormatDescriptionType-1] = byte(formatFixed + len(f.postHeaders))
	return f
}

// IsMariaDB reports whether MariaDB wrote the events.
func (f Format) IsMariaDB() bool { return strings.Contains(f.Version, "MariaDB") }

// Event returns the description of a log with CRC-32 checksums. Its time of creation
// is 0: any other tells the server that applies it to roll back and to drop temporary tables.
func (f Format) Event() binlog.Event {
	b := make([]byte, formatFixed, formatFixed+len(f.postHeaders)+1)
	b[0], b[formatFixed-1] = 4, binlog.HeaderSize
	copy(b[2:2+versionSize-1], f.Version)
	return binlog.Event{Type: binlog.FormatDescriptionType, ServerID: 1, Body: append(append(b, f.postHeaders...), byte(binlog.CRC32))}
}
