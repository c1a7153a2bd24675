// Package rowlog decodes the content of binary log events: table maps, row images
// and statements, as MariaDB and MySQL write them into binary logs and Galera
// write sets.
//
// It is the only package that returns rows and the text of statements, which are
// secrets; parse/mysql/binlog reads the framing for reports. Layouts are those of
// MariaDB/server sql/log_event.h, and of mysql/mysql-server libbinlogevents/src:
// rows_event.cpp (table maps and rows), binary_log_funcs.cpp calc_field_size (values)
// and statement_events.cpp (statements).
package rowlog

import (
	"bytes"
	"compress/zlib"
	"encoding/binary"
	"errors"
	"fmt"
	"io"

	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
)

// Event types besides those of package binlog.
const (
	IntvarType        binlog.Type = 5
	RowsQueryType     binlog.Type = 29 // MySQL: the original statement
	PartialUpdateType binlog.Type = 39 // MySQL: an update with JSON differences
	AnnotateType      binlog.Type = 160

	writeRowsV1, deleteRowsV1       binlog.Type = 23, 25
	writeRowsV2, deleteRowsV2       binlog.Type = 30, 32
	firstCompressed, lastCompressed binlog.Type = 166, 171
)

// ErrMalformed means that an event is not what its type requires.
var ErrMalformed = errors.New("malformed event")

func malformed(what string) error { return fmt.Errorf("%w: %s", ErrMalformed, what) }

// An Event is one event without its checksum.
type Event struct {
	Time     uint32 // seconds since 1970
	Type     binlog.Type
	ServerID uint32
	Flags    uint16
	Body     []byte
}

// Length returns the length of the event whose header starts b.
func Length(header []byte) int64 { return int64(binary.LittleEndian.Uint32(header[9:])) }

// AppendHeader appends the header of e, for a log in which it has a length and ends at a position.
func (e *Event) AppendHeader(out []byte, length, end uint32) []byte {
	out = append(binary.LittleEndian.AppendUint32(out, e.Time), byte(e.Type))
	for _, n := range [...]uint32{e.ServerID, length, end} {
		out = binary.LittleEndian.AppendUint32(out, n)
	}
	return binary.LittleEndian.AppendUint16(out, e.Flags)
}

// Parse splits the event b into header and body. It expands the compressed events
// of MariaDB (log_bin_compress) into their plain types.
func Parse(b []byte, hasChecksum bool) (Event, error) {
	if hasChecksum {
		b = b[:max(0, len(b)-4)]
	}
	if len(b) < binlog.HeaderSize {
		return Event{}, malformed("shorter than its header")
	}
	e := Event{
		Time: binary.LittleEndian.Uint32(b), Type: binlog.Type(b[4]), ServerID: binary.LittleEndian.Uint32(b[5:]),
		Flags: binary.LittleEndian.Uint16(b[17:]), Body: b[binlog.HeaderSize:],
	}
	err := e.Uncompress()
	return e, err
}

// Uncompress expands a compressed event of MariaDB into its plain type.
func (e *Event) Uncompress() error {
	switch {
	case e.Type == binlog.QueryCompressedType:
		e.Type = binlog.QueryType
		s, err := ParseStatement(e)
		if err != nil {
			return err
		}
		return e.expand(s.Text)
	case e.Type >= firstCompressed && e.Type <= lastCompressed:
		n := e.Type - firstCompressed
		e.Type = [...]binlog.Type{writeRowsV1, writeRowsV2}[n/3] + n%3
		r, err := ParseRows(e)
		if err != nil {
			return err
		}
		return e.expand(r.Images)
	}
	return nil
}

// expand replaces tail, the end of the body, by its uncompressed form: a byte with
// the size of the length, the length, and zlib data.
func (e *Event) expand(tail []byte) error {
	c := cursor{b: tail}
	length := bigEndian(c.take(int(c.u8() & 7)))
	z, err := zlib.NewReader(bytes.NewReader(c.b))
	if err != nil || c.short || length > 1<<30 {
		return malformed("compressed data")
	}
	out := bytes.NewBuffer(bytes.Clone(e.Body[:len(e.Body)-len(tail)]))
	if n, err := out.ReadFrom(io.LimitReader(z, int64(length)+1)); err != nil || n != int64(length) {
		return malformed("compressed data")
	}
	e.Body = out.Bytes()
	return nil
}

// Unread describes an event whose changes cannot be decoded, and is "" for all others.
func (e *Event) Unread() string { return binlog.Unread(e.Type, e.Flags) }

// IsRows reports whether e changes rows.
func (e *Event) IsRows() bool {
	return e.Type >= writeRowsV1 && e.Type <= deleteRowsV1 || e.IsMySQLRows()
}

// IsMySQLRows reports whether e is a rows event of version 2, which only MySQL writes.
func (e *Event) IsMySQLRows() bool {
	return e.Type >= writeRowsV2 && e.Type <= deleteRowsV2 || e.Type == PartialUpdateType
}

// IsBinlogControl reports whether e is the mark with which Percona XtraDB Cluster starts a write set of a
// session without sql_log_bin (percona/percona-xtradb-cluster libs/mysql/binlog/event/statement_events.h
// BINLOG_CONTROL_EVENT). It changes no data.
func (e *Event) IsBinlogControl() bool {
	return e.Type == IntvarType && len(e.Body) > 0 && e.Body[0] == 3
}

// Annotation returns the statement that caused the rows events after e, nil if e
// has another type.
func (e *Event) Annotation() []byte {
	switch {
	case e.Type == AnnotateType:
		return e.Body
	case e.Type == RowsQueryType && len(e.Body) > 0:
		return e.Body[1:]
	}
	return nil
}

// A cursor reads little-endian fields. After the end it returns zeros and sets short.
type cursor struct {
	b     []byte
	short bool
}

func (c *cursor) take(n int) []byte {
	if n < 0 || n > len(c.b) {
		c.b, c.short = nil, true
		return nil
	}
	out := c.b[:n:n]
	c.b = c.b[n:]
	return out
}

func (c *cursor) uint(n int) uint64 { return littleEndian(c.take(n)) }
func (c *cursor) u8() uint8         { return uint8(c.uint(1)) }
func (c *cursor) u16() uint16       { return uint16(c.uint(2)) }

// text reads a length of one byte and that many bytes.
func (c *cursor) text() []byte { return c.take(int(c.u8())) }

// count reads a length-encoded integer that counts parts of the event.
func (c *cursor) count() int {
	n := uint64(c.u8())
	switch n {
	case 252:
		n = c.uint(2)
	case 253:
		n = c.uint(3)
	case 254:
		n = c.uint(8)
	}
	return int(min(n, 1<<30))
}

func littleEndian(b []byte) (v uint64) {
	for i := len(b) - 1; i >= 0; i-- {
		v = v<<8 | uint64(b[i])
	}
	return v
}

func bigEndian(b []byte) (v uint64) {
	for _, x := range b {
		v = v<<8 | uint64(x)
	}
	return v
}
