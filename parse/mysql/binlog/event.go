package binlog

import (
	"encoding/binary"

	"github.com/lastwrite/lastwrite/parse"
)

// A Header is the header of an event. Offset and Length are those of the bytes that were read, and zero in an event that was built.
type Header struct {
	Offset   int64 // of the event in its file
	Time     uint32
	Type     Type
	ServerID uint32
	Length   int64 // with header and checksum
	Flags    uint16
}

// End returns the offset after the event.
func (h *Header) End() int64 { return h.Offset + h.Length }

// decode reads a header from at least HeaderSize bytes.
func (h *Header) decode(b []byte, off int64) {
	_ = b[HeaderSize-1]
	h.Offset = off
	h.Time = binary.LittleEndian.Uint32(b)
	h.Type = Type(b[4])
	h.ServerID = binary.LittleEndian.Uint32(b[5:])
	h.Length = int64(binary.LittleEndian.Uint32(b[9:]))
	h.Flags = binary.LittleEndian.Uint16(b[17:])
}

// Length returns the length of the event whose header starts b.
func Length(header []byte) int64 { return int64(binary.LittleEndian.Uint32(header[lengthAt:])) }

// AppendHeader appends the header, for a log in which the event has a length and ends at a position.
func (h *Header) AppendHeader(out []byte, length, end uint32) []byte {
	out = append(binary.LittleEndian.AppendUint32(out, h.Time), byte(h.Type))
	for _, n := range [...]uint32{h.ServerID, length, end} {
		out = binary.LittleEndian.AppendUint32(out, n)
	}
	return binary.LittleEndian.AppendUint16(out, h.Flags)
}

// IsRows reports whether the event changes rows.
func (h *Header) IsRows() bool {
	return h.Type >= WriteRowsV1Type && h.Type <= DeleteRowsV1Type || h.IsMySQLRows()
}

// IsMySQLRows reports whether it is a rows event of version 2, which only MySQL writes.
func (h *Header) IsMySQLRows() bool {
	return h.Type >= WriteRowsType && h.Type <= DeleteRowsType || h.Type == PartialUpdateType
}

// IsGTID reports whether the event is the first of a transaction. MySQL writes an anonymous one if it has no GTIDs.
func (h *Header) IsGTID() bool {
	return h.Type == GTIDType || h.Type == MySQLGTIDType || h.Type == AnonymousGTIDType || h.Type == TaggedGTIDType
}

// An Event is one event of a log or a write set.
type Event struct {
	Header
	Body    []byte        // between header and checksum. That from a reader is valid until its next event
	Omitted int64         // the number of bytes at the end of the body that a reader has not kept
	Wrong   *parse.Damage // its checksum; only with Options.Lenient, else the walk ends there

	IsJoined bool   // an Unpacker has made it of fragments
	fault    string // why an Unpacker has not unpacked it
}

// Split returns the event in b, which has at least HeaderSize bytes and no checksum.
func Split(b []byte) Event {
	e := Event{Body: b[HeaderSize:]}
	e.decode(b, 0)
	return e
}

// Whole reports whether Body is all of the body.
func (e *Event) Whole() bool { return e.Omitted == 0 }

// IsBinlogControl reports whether e is the mark with which Percona XtraDB Cluster starts a write set of a
// session without sql_log_bin (percona/percona-xtradb-cluster libs/mysql/binlog/event/statement_events.h
// BINLOG_CONTROL_EVENT). It changes no data.
func (e *Event) IsBinlogControl() bool {
	return e.Type == IntvarType && len(e.Body) > 0 && e.Body[0] == 3
}
