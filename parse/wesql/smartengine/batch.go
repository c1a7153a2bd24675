package smartengine

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"fmt"
	"io"

	"github.com/lastwrite/lastwrite/parse"
)

// Operations of a write batch (db/dbformat.h ValueType).
const (
	opDelete               = 0x00
	opPut                  = 0x01
	opLogData              = 0x03
	opSubtableDelete       = 0x04
	opSubtablePut          = 0x05
	opSingleDelete         = 0x07
	opSubtableSingleDelete = 0x08
	opBeginPrepare         = 0x09
	opEndPrepare           = 0x0a
	opCommit               = 0x0b
	opRollback             = 0x0c
	opNoop                 = 0x0d
)

// An Action is what a batch is for.
type Action string

// The actions.
const (
	Write    Action = "write"    // rows that are visible at once
	Prepare  Action = "prepare"  // rows that wait for a decision
	Commit   Action = "commit"   // of a prepared transaction
	Rollback Action = "rollback" // of a prepared transaction
)

// batchHeader is the length of sequence and count.
const batchHeader = 12

// A Batch is one record of a WAL (write_batch/write_batch.cc).
type Batch struct {
	File     string
	Offset   int64  // of the record's first fragment
	End      int64  // offset after its last fragment
	Sequence uint64 // of its first operation
	Rows     uint32 // puts and deletes that are in it
	Action   Action
	XID      XID // of prepare, commit and rollback
}

// An XID names a transaction of two phases (util/transaction.cc; sql/xa.h).
type XID struct {
	// Raw is the text as it is stored, up to 156 bytes.
	Raw string
	// MySQL is set if it is the XID of an ordinary transaction: ServerID is the
	// server_id of the node that ran it, Number what the XID event of the log
	// entry holds.
	MySQL    bool
	ServerID uint64
	Number   uint64
}

// maxXID is the length of format id, two lengths and 128 bytes, rounded up.
const maxXID = 256

// ParseXID reads an XID: i64 big-endian format, u8 length of the global part,
// u8 length of the branch. The global part of ordinary transactions is
// MySQLXid, u64 server id and u64 number, both little-endian.
func ParseXID(b []byte) XID {
	x := XID{Raw: string(b)}
	const prefix = "MySQLXid"
	const head = "\x00\x00\x00\x00\x00\x00\x00\x01\x18\x00" // format 1, the two lengths
	if len(b) == 34 && string(b[:18]) == head+prefix {
		x.MySQL, x.ServerID, x.Number = true, binary.LittleEndian.Uint64(b[18:]), binary.LittleEndian.Uint64(b[26:])
	}
	return x
}

// A change is a version of a row and its place in the batch.
type change struct {
	key   rowKey
	index uint32 // added to the sequence of the batch
	version
}

// A batchReader decodes batches without holding them. After the first error or
// damage nothing more is read, and everything is zero.
type batchReader struct {
	in      *bufio.Reader
	log     *logReader
	read    int64
	batch   Batch
	changes []change
	buf     [maxRow]byte
	err     error // of reading
	damage  *parse.Damage
}

// next decodes the record that the log has opened. What it returns holds only
// if the log finds no damage when it closes the record.
func (r *batchReader) next() error {
	r.in.Reset(r.log)
	r.read, r.changes, r.err, r.damage = 0, r.changes[:0], nil, nil
	r.batch = Batch{File: r.log.file, Offset: r.log.at, Action: Write}
	if b := r.take("header", batchHeader, true); b != nil {
		r.batch.Sequence = binary.LittleEndian.Uint64(b) // a count follows, which the operations make up for
	}
	for r.ok() {
		tag, err := r.ReadByte()
		if err != nil {
			break
		}
		r.operation(tag)
	}
	if r.err != nil {
		return r.err
	}
	if err := r.log.close(); err != nil {
		return err
	}
	r.batch.End = r.log.offset()
	if p := r.log.pending; p != nil {
		r.batch.End = p.at
	}
	return nil
}

func (r *batchReader) ok() bool { return r.err == nil && r.damage == nil }

func (r *batchReader) fail(field string, kind parse.Kind, want, got string) {
	if r.ok() {
		r.damage = &parse.Damage{
			Span: parse.Span{File: r.log.file, Offset: r.batch.Offset, Length: max(r.log.offset()-r.batch.Offset, 0), Field: "batch." + field},
			Kind: kind, Want: want, Got: got, Note: fmt.Sprintf("in byte %d of the record", r.read),
		}
	}
}

// operation decodes the operands of an operation.
func (r *batchReader) operation(tag byte) {
	var subtable uint64
	switch tag {
	case opSubtablePut, opSubtableDelete, opSubtableSingleDelete:
		if subtable = r.varint("subtable"); subtable > 1<<32-1 {
			r.fail("subtable", parse.BadValue, "32 bits", fmt.Sprint(subtable))
		}
	}
	switch tag {
	case opPut, opSubtablePut:
		r.row(uint32(subtable), true)
	case opDelete, opSubtableDelete, opSingleDelete, opSubtableSingleDelete:
		r.row(uint32(subtable), false)
	case opLogData:
		r.text("blob", 0)
	case opNoop, opBeginPrepare:
	case opEndPrepare:
		r.xid(Prepare)
	case opCommit:
		r.xid(Commit)
	case opRollback:
		r.xid(Rollback)
	default:
		r.fail("tag", parse.BadValue, "an operation of 00 to 0d", fmt.Sprintf("%02x", tag))
	}
}

// row decodes the operands of a put or delete.
func (r *batchReader) row(subtable uint32, put bool) {
	c := change{index: r.batch.Rows, version: version{deleted: !put}}
	r.batch.Rows++
	key, wanted := parseRowKey(r.text("key", 8))
	wanted = wanted && key.subtable == subtable && len(r.changes) < maxRows
	if put {
		n := r.varint("value.length")
		wanted = wanted && key.looksRight(int64(n))
		c.value = bytes.Clone(r.take("value", n, wanted))
	}
	if c.key = key; wanted && r.ok() {
		r.changes = append(r.changes, c)
	}
}

func (r *batchReader) xid(a Action) {
	b := r.text("xid", maxXID)
	if b == nil {
		r.fail("xid", parse.BadValue, fmt.Sprintf("at most %d bytes", maxXID), "more")
		return
	}
	r.batch.Action, r.batch.XID = a, ParseXID(b)
}

func (r *batchReader) varint(field string) uint64 {
	if !r.ok() {
		return 0
	}
	n, err := binary.ReadUvarint(r)
	switch {
	case err == io.EOF || err == io.ErrUnexpectedEOF:
		r.fail(field, parse.Truncated, "a varint", "the end of the record")
	case err != nil:
		r.fail(field, parse.BadValue, "a varint of at most 64 bits", "a longer one")
	}
	return n
}

// text reads a byte string; one of more than most bytes comes back as nil.
func (r *batchReader) text(field string, most uint64) []byte {
	n := r.varint(field + ".length")
	return r.take(field, n, n <= most)
}

// take reads n bytes, or steps over them and returns nil. They are valid until
// the next call.
func (r *batchReader) take(field string, n uint64, keep bool) []byte {
	if n > uint64(r.log.size) {
		r.fail(field, parse.Truncated, fmt.Sprintf("%d bytes", n), "a shorter file")
	}
	if !r.ok() {
		return nil
	}
	var out []byte
	var got int
	var err error
	if keep {
		out = r.buf[:n]
		got, err = io.ReadFull(r.in, out)
	} else {
		got, err = r.in.Discard(int(n))
	}
	r.read += int64(got)
	switch {
	case err == nil:
		return out
	case err == io.EOF || err == io.ErrUnexpectedEOF:
		r.fail(field, parse.Truncated, fmt.Sprintf("%d bytes", n), fmt.Sprintf("%d up to the end of the record", got))
	default:
		r.err = err
	}
	return nil
}

// ReadByte implements io.ByteReader.
func (r *batchReader) ReadByte() (byte, error) {
	b, err := r.in.ReadByte()
	if err == nil {
		r.read++
	} else if err != io.EOF {
		r.err = err
	}
	return b, err
}
