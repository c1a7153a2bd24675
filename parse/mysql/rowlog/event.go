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
	"errors"
	"fmt"
	"io"

	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
)

// ErrMalformed means that an event is not what its type requires.
var ErrMalformed = errors.New("malformed event")

func malformed(what string) error { return fmt.Errorf("%w: %s", ErrMalformed, what) }

// Parse splits the event b into header and body. It expands the compressed events
// of MariaDB (log_bin_compress) into their plain types.
func Parse(b []byte, hasChecksum bool) (binlog.Event, error) {
	if hasChecksum {
		b = b[:max(0, len(b)-4)]
	}
	if len(b) < binlog.HeaderSize {
		return binlog.Event{}, malformed("shorter than its header")
	}
	e := binlog.Split(b)
	err := Uncompress(&e)
	return e, err
}

// Uncompress expands a compressed event of MariaDB into its plain type.
func Uncompress(e *binlog.Event) error {
	switch {
	case e.Type == binlog.QueryCompressedType:
		e.Type = binlog.QueryType
		s, err := ParseStatement(e)
		if err != nil {
			return err
		}
		return expand(e, s.Text)
	case e.Type >= binlog.FirstCompressedRowsType && e.Type <= binlog.LastCompressedRowsType:
		n := e.Type - binlog.FirstCompressedRowsType
		e.Type = [...]binlog.Type{binlog.WriteRowsV1Type, binlog.WriteRowsType}[n/3] + n%3
		r, err := ParseRows(e)
		if err != nil {
			return err
		}
		return expand(e, r.Images)
	}
	return nil
}

// expand replaces tail, the end of the body, by its uncompressed form: a byte with
// the size of the length, the length, and zlib data.
func expand(e *binlog.Event, tail []byte) error {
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

// Annotation returns the statement that caused the rows events after e, nil if e
// has another type.
func Annotation(e *binlog.Event) []byte {
	switch {
	case e.Type == binlog.AnnotateType:
		return e.Body
	case e.Type == binlog.RowsQueryType && len(e.Body) > 0:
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
