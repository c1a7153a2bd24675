package manticore

import (
	"bufio"
	"encoding/binary"
	"io"
	"slices"

	"github.com/lastwrite/lastwrite/parse"
)

// A Transaction is one record of a log with its content, which is the user's.
type Transaction struct {
	Table   string
	TID     uint64
	Payload []byte
}

// EachTransaction reads the log l again from in, and visits the transactions that
// ReadLog has found valid. It visits none of a log before version 15.
func EachTransaction(in io.Reader, l *Log, visit func(*Transaction) error) error {
	r := &recordReader{in: bufio.NewReaderSize(in, 64<<10), size: l.End}
	r.take(8, AtMarker, "header")
	for l.Version >= 15 && r.pos < l.End && r.torn == "" {
		r.u32(AtMarker, "marker")
		switch op := r.take(1, AtOperation, "operation"); {
		case len(op) == 0:
		case op[0] == opAddTable:
			r.varint(AtTable, "table")
			r.text(AtTable, "table")
		case op[0] == opCache:
			new(Log).cache(r)
		default:
			id, t := r.varint(AtTable, "table"), Transaction{TID: r.varint(AtTID, "tid")}
			for left := r.u32(AtSize, "size"); left > 0 && r.torn == ""; left -= min(left, 4096) {
				t.Payload = append(t.Payload, r.take(int(min(left, 4096)), AtPayload, "payload")...)
			}
			if id >= uint64(len(l.Tables)) || r.torn != "" {
				break
			}
			t.Table = l.Tables[id].Name
			if err := visit(&t); err != nil {
				return err
			}
		}
		r.u32(AtCRC, "crc")
	}
	return r.err
}

// WriteSetTable returns the table that the data of a write set changes, "" if it is too short.
// The name follows the command and its version (src/replication/serialize.cpp LoadCmdHeader).
func WriteSetTable(data []byte) string {
	c := parse.NewCursor("", "", 0, data)
	c.Bytes("command and version", 4)
	return string(c.Bytes("table", int64(c.U32("length"))))
}

// A Commit is the content of a transaction that writes or deletes documents.
type Commit struct {
	Rows   [][]byte   // the attributes of fixed size of each document; the ID is in the first 8 bytes
	Stored [][][]byte // the stored fields of each document; nil if the table has none
	Killed []int64    // documents that it deletes, or replaces by one of Rows
}

// ParseCommit decodes a payload (measured with version 16: the vectors of a RAM segment, its
// document store, and the kill list). ok is false unless it is a commit of exactly that
// shape; one with columnar attributes has another.
func ParseCommit(payload []byte) (_ *Commit, ok bool) {
	c, out := parse.NewCursor("", "", 0, payload), &Commit{}
	vector := func(size int64) []byte { return c.Bytes("vector", int64(min(varint(c, "count"), 1<<40))*size) }
	if c.U8("kind") != 1 {
		return nil, false
	}
	if n := varint(c, "rows"); n > 0 {
		varint(c, "bytes")
		vector(1) // words
		for i := varint(c, "checkpoints"); i > 0 && c.OK(); i-- {
			varint(c, "offset")
			varint(c, "word")
		}
		vector(1) // documents
		vector(1) // hits
		rows := vector(4)
		if uint64(len(rows))/n < 8 || uint64(len(rows))%n != 0 {
			return nil, false
		}
		out.Rows = slices.Collect(slices.Chunk(rows, len(rows)/int(n)))
		vector(1) // attributes of variable size
		vector(1) // keywords of the checkpoints
		if c.U8("has-stored") != 0 {
			for i := varint(c, "documents"); i > 0 && c.OK(); i-- {
				out.Stored = append(out.Stored, storedFields(vector(1)))
			}
		}
		if c.U8("has-columnar") != 0 || out.Stored != nil && len(out.Stored) != len(out.Rows) {
			return nil, false
		}
	}
	for id := range slices.Chunk(vector(8), 8) {
		out.Killed = append(out.Killed, int64(binary.LittleEndian.Uint64(id)))
	}
	return out, c.OK() && c.Left() == 0
}

func storedFields(document []byte) (fields [][]byte) {
	for c := parse.NewCursor("", "", 0, document); c.Left() > 0; {
		if fields = append(fields, c.Bytes("field", int64(min(varint(c, "length"), 1<<40)))); !c.OK() {
			return nil
		}
	}
	return fields
}
