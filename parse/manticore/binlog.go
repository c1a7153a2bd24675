package manticore

import (
	"bufio"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"slices"

	"github.com/lastwrite/lastwrite/parse"
)

// Operations of a record since version 15 (src/binlog.cpp Blop_e).
const (
	opAddTable    = 1
	opTransaction = 2
	opCache       = 3
)

// A Stop says why the replay of a log ends.
type Stop string

// The reasons, in the order in which the server looks for them.
const (
	EndOfFile    Stop = ""              // all records are valid
	NoHeader     Stop = "no-header"     // fewer than 8 bytes, or another magic number
	WrongVersion Stop = "wrong-version" // a version that is not known here
	BadMarker    Stop = "bad-marker"    // no TXN! where a record begins
	BadOperation Stop = "bad-operation" // an operation that does not exist
	TornRecord   Stop = "torn-record"   // the file ends inside the record
	BadCRC       Stop = "bad-crc"       // the checksum of the record is wrong
	UnknownTable Stop = "unknown-table" // a transaction of a table that was not declared
	BadTable     Stop = "bad-table"     // a declaration out of turn, or twice
	SecondCache  Stop = "second-cache"  // two closing records
)

// A Field says how far into a broken record the reader came. The server acts
// differently: what fails in front of the TID is skipped silently.
type Field uint8

// The fields of a transaction in their order.
const (
	AtMarker Field = iota
	AtOperation
	AtTable
	AtTID
	AtSize
	AtPayload
	AtCRC
)

// A Log is what could be read of one binlog.NNNN.
type Log struct {
	File         string        `json:"file"`
	Size         int64         `json:"size"`
	Version      uint32        `json:"version"`
	Tables       []LogTable    `json:"tables"`       // in the order of their declaration
	Transactions uint64        `json:"transactions"` // valid ones
	Closed       bool          `json:"closed"`       // the last record is the one that a rotation or a clean stop writes
	Records      uint64        `json:"records"`
	End          int64         `json:"end"` // first byte after the last valid record
	Stop         Stop          `json:"stop"`
	Damage       *parse.Damage `json:"damage"`       // where the replay stops, nil with EndOfFile
	Broken       Broken        `json:"broken"`       // the record there
	Behind       []LogTable    `json:"behind"`       // valid transactions after the damage, which no server replays
	BehindAt     int64         `json:"behind_at"`    // offset of the first valid record after it
	BehindCount  uint64        `json:"behind_count"` // all valid records after it, those of tables that were not declared among them
}

// Broken is what could be read of the record at which the replay stops.
type Broken struct {
	Offset  int64  `json:"offset"` // of the marker
	Op      uint8  `json:"op"`
	ID      uint64 `json:"id"`    // of the table
	Table   string `json:"table"` // "" if the declaration is missing
	TID     uint64 `json:"tid"`
	Kind    byte   `json:"kind"`    // first byte of the payload: 0 update, 1 commit, 2 percolate
	Reached Field  `json:"reached"` // the field that could not be read, or AtCRC
}

// A LogTable is what a log holds of one table.
type LogTable struct {
	Name         string  `json:"name"`
	First        uint64  `json:"first"` // TIDs, both included; 0 without a transaction
	Last         uint64  `json:"last"`
	Transactions uint64  `json:"transactions"`
	Missing      uint64  `json:"missing"`  // TIDs between First and Last that no record has
	Repeated     uint64  `json:"repeated"` // records whose TID is not higher than the one before; the server passes over them
	Digests      Digests `json:"digests"`

	Restart *LogRun `json:"restart,omitempty"` // nil if the TIDs ascend, and in older bundles
}

// A LogRun is the transactions of a table since its TIDs last went back, as they do when other files replace the table.
type LogRun struct {
	First   uint64  `json:"first"`
	Last    uint64  `json:"last"`
	Digests Digests `json:"digests"`
}

// A Digest identifies the payload of one transaction. Nodes of a cluster
// write the same payload for the same TID (measured).
type Digest struct {
	CRC  uint32 // CRC-32 (IEEE) of the payload
	Size uint32
	Data bool // a commit: two nodes with other bytes hold other rows
	// Rows is how many documents it writes, 0 if it writes none or is long, and ID
	// the first of them.
	Rows uint32
	ID   int64
}

// maxDigests bounds the digests that are kept of one table.
const maxDigests = 1 << 14

// Digests holds the digests of a table by TID. Of a long log only those are
// kept whose TID is divisible by Step, a power of two, so that two logs always
// share some.
type Digests struct {
	Step uint64 `json:"step"`
	byID map[uint64]Digest
}

// All calls yield for every digest, in no order.
func (d *Digests) All(yield func(uint64, Digest) bool) {
	for tid, x := range d.byID {
		if !yield(tid, x) {
			return
		}
	}
}

func (d *Digests) add(tid uint64, x Digest) {
	if d.byID == nil {
		d.Step, d.byID = 1, map[uint64]Digest{}
	}
	if tid%d.Step != 0 {
		return
	}
	d.byID[tid] = x
	for len(d.byID) > maxDigests {
		d.Step *= 2
		for t := range d.byID {
			if t%d.Step != 0 {
				delete(d.byID, t)
			}
		}
	}
}

// maxTables bounds the tables of one log, Behind included.
const maxTables = 1 << 14

// ReadLog reads a log of the transactions of one or several tables. in is
// read once from its first byte; at is asked for what lies after damage, and
// for logs of versions before 15, whose records do not tell their length. The
// error is for reading.
func ReadLog(in io.Reader, at io.ReaderAt, file string, size int64) (*Log, error) {
	l := &Log{File: file, Size: size}
	if size == 0 {
		return l, nil // the server was killed when it had just made the file; it starts with it (measured)
	}
	r := &recordReader{in: bufio.NewReaderSize(in, 64<<10), size: size}
	head := r.take(8, AtMarker, "header")
	switch {
	case r.err != nil:
		return l, r.err
	case len(head) < 8:
		l.stop(NoHeader, parse.Truncated, 0, int64(len(head)), "header", "8 bytes", fmt.Sprint(len(head)))
		return l, nil
	}
	l.Version = binary.LittleEndian.Uint32(head[4:])
	if magic := binary.LittleEndian.Uint32(head); magic != LogMagic {
		l.stop(NoHeader, parse.BadMagic, 0, 4, "magic", fmt.Sprintf("%#08x", LogMagic), fmt.Sprintf("%#08x", magic))
		return l, nil
	}
	l.End = 8
	switch {
	case l.Version >= 15 && l.Version <= LogVersion:
		for l.End < size && l.Stop == EndOfFile && r.err == nil {
			l.record(r)
		}
	case l.Version >= 9 && l.Version < 15:
		return l, l.old(at)
	case size > 8:
		l.stop(WrongVersion, parse.UnknownVersion(l.Version, LogVersion), 4, 4, "version", fmt.Sprintf("up to %d", LogVersion), fmt.Sprint(l.Version))
	}
	if r.err != nil {
		return l, r.err
	}
	if l.Stop != EndOfFile && l.Stop != WrongVersion {
		return l, l.resynchronise(at)
	}
	return l, nil
}

func (l *Log) stop(s Stop, kind parse.Kind, at, n int64, field, want, got string) {
	l.Stop = s
	l.Damage = &parse.Damage{Span: parse.Span{File: l.File, Offset: at, Length: n, Field: field}, Kind: kind, Want: want, Got: got}
}

// A recordReader reads the fields of a record and keeps their checksum. Where
// the file ends it notes the field; what is read after that is zero.
type recordReader struct {
	in   *bufio.Reader
	pos  int64
	size int64
	crc  uint32
	err  error
	buf  [4096]byte
	kept []byte // beginning of the last payload

	torn    string // the field in which the file ends
	reached Field
}

// maxRows is how long a payload may be of which the documents are told.
const maxRows = 64 << 10

// take returns the next n bytes, at most 4096, or fewer at the end of the file.
func (r *recordReader) take(n int, at Field, name string) []byte {
	if r.torn != "" {
		return nil
	}
	k, err := io.ReadFull(r.in, r.buf[:n])
	if err != nil && !errors.Is(err, io.EOF) && !errors.Is(err, io.ErrUnexpectedEOF) {
		r.err = err
	}
	if k < n {
		r.torn, r.reached = name, at
	}
	r.pos += int64(k)
	r.crc = crc32.Update(r.crc, crc32.IEEETable, r.buf[:k])
	return r.buf[:k]
}

func (r *recordReader) u32(at Field, name string) uint32 {
	if b := r.take(4, at, name); len(b) == 4 {
		return binary.LittleEndian.Uint32(b)
	}
	return 0
}

func (r *recordReader) varint(at Field, name string) (v uint64) {
	for range 10 { // the checksum tells if there are more
		b := r.take(1, at, name)
		if len(b) == 0 {
			return 0
		}
		if v = v<<7 | uint64(b[0]&0x7f); b[0] < 0x80 {
			break
		}
	}
	return v
}

// text reads a length and as many bytes. It keeps 4 KiB of them, which is more
// than the server allows a name to have.
func (r *recordReader) text(at Field, name string) string {
	var out []byte
	n := r.varint(at, name)
	if n > uint64(r.size) && r.torn == "" {
		r.torn, r.reached = name, at
	}
	for left := n; left > 0 && r.torn == ""; left -= min(left, 4096) {
		if b := r.take(int(min(left, 4096)), at, name); len(out) < 4096 {
			out = append(out, b...)
		}
	}
	return string(out)
}

// payload reads the content of a transaction and returns its digest, and the
// first byte.
func (r *recordReader) payload() (d Digest, kind byte) {
	d.Size, r.kept = r.u32(AtSize, "size"), r.kept[:0]
	for left := d.Size; left > 0 && r.torn == ""; left -= min(left, 4096) {
		b := r.take(int(min(left, 4096)), AtPayload, "payload")
		if left == d.Size && len(b) > 0 {
			kind = b[0]
			d.Data = kind == 1 && len(b) > 1 && b[1] != 0
		}
		d.CRC = crc32.Update(d.CRC, crc32.IEEETable, b)
		if d.Size <= maxRows {
			r.kept = append(r.kept, b...)
		}
	}
	if d.Data && r.torn == "" {
		d.Rows, d.ID = documents(r.kept)
	}
	return d, kind
}

// documents returns how many documents a commit writes, and the first ID
// (src/sphinxrt.cpp RtIndex_c::CommitReplayable; the ID is the first attribute
// of a row, src/attribute.h sphGetDocID). It is 0, 0 if the rows are elsewhere.
func documents(payload []byte) (rows uint32, id int64) {
	c := parse.NewCursor("", "", 0, payload)
	c.U8("kind")
	n := varint(c, "rows")
	varint(c, "bytes")
	c.Bytes("words", int64(varint(c, "words"))) // a length that is negative fails
	for i := varint(c, "checkpoints"); i > 0 && c.OK(); i-- {
		varint(c, "offset")
		varint(c, "word")
	}
	c.Bytes("documents", int64(varint(c, "documents")))
	c.Bytes("hits", int64(varint(c, "hits")))
	if items := varint(c, "items"); items < 2*n || n > uint64(len(payload)) {
		return 0, 0
	}
	if id = int64(c.U64("id")); !c.OK() {
		return 0, 0
	}
	return uint32(n), id
}

// A judgement takes a whole record over, or says why the replay ends with it.
type judgement func() (s Stop, field, want, got string)

// record reads the record at l.End.
func (l *Log) record(r *recordReader) {
	at := l.End
	l.Broken, r.torn = Broken{Offset: at}, ""
	if marker := r.u32(AtMarker, "marker"); r.torn == "" && marker != recordMagic {
		l.stop(BadMarker, parse.BadMagic, at, 4, "marker", fmt.Sprintf("%#08x", recordMagic), fmt.Sprintf("%#08x", marker))
		return
	}
	r.crc = 0
	var judge judgement
	if op := r.take(1, AtOperation, "operation"); len(op) > 0 {
		l.Broken.Op = op[0]
		switch op[0] {
		case opAddTable:
			judge = l.addTable(r)
		case opTransaction:
			judge = l.transaction(r)
		case opCache:
			judge = l.cache(r)
		default:
			l.Broken.Reached = AtOperation
			l.stop(BadOperation, parse.BadValue, at+4, 1, "operation", "1, 2 or 3", fmt.Sprint(op[0]))
			return
		}
	}
	sum, end := r.crc, r.pos
	stored := r.u32(AtCRC, "crc")
	l.Broken.Reached = AtCRC
	// searchd writes the closing record out before it takes the checksum, which is then 0 (src/binlog.cpp DoCacheWrite).
	// Its replay only warns about that (measured with 29.2.2).
	isClosing := l.Broken.Op == opCache && stored == 0 && r.pos == l.Size
	if r.torn != "" {
		l.Broken.Reached = r.reached
		l.stop(TornRecord, parse.Truncated, at, l.Size-at, r.torn, "the rest of the record", "the end of the file")
	} else if stored != sum && !isClosing {
		l.stop(BadCRC, parse.BadChecksum, end, 4, "crc", fmt.Sprintf("%#08x", stored), fmt.Sprintf("%#08x", sum))
	} else if s, field, want, got := judge(); s != EndOfFile {
		l.stop(s, parse.BadValue, at, r.pos-at, field, want, got)
	} else {
		l.End, l.Broken = r.pos, Broken{}
		l.Records++
	}
}

func (l *Log) addTable(r *recordReader) judgement {
	id, name := r.varint(AtTable, "table"), r.text(AtTable, "table")
	if r.torn == "" {
		l.Broken.ID, l.Broken.Table = id, name
	}
	return func() (Stop, string, string, string) {
		if int(id) != len(l.Tables) || id >= maxTables {
			return BadTable, "table.id", fmt.Sprint(len(l.Tables)), fmt.Sprint(id)
		}
		if slices.ContainsFunc(l.Tables, func(t LogTable) bool { return t.Name == name }) {
			return BadTable, "table.name", "a unique table name", "a duplicate"
		}
		l.Tables = append(l.Tables, LogTable{Name: name})
		return EndOfFile, "", "", ""
	}
}

func (l *Log) transaction(r *recordReader) judgement {
	id := r.varint(AtTable, "table.id")
	known := r.torn == "" && id < uint64(len(l.Tables))
	if l.Broken.ID = id; known {
		l.Broken.Table = l.Tables[id].Name
	}
	l.Broken.TID = r.varint(AtTID, "tid")
	tid := l.Broken.TID
	var d Digest
	d, l.Broken.Kind = r.payload()
	return func() (Stop, string, string, string) {
		if !known {
			return UnknownTable, "table.id", fmt.Sprintf("below %d", len(l.Tables)), fmt.Sprint(id)
		}
		l.Transactions++
		l.Tables[id].add(tid, d)
		return EndOfFile, "", "", ""
	}
}

func (t *LogTable) add(tid uint64, d Digest) {
	previous := t.Last
	if t.Restart != nil {
		previous = t.Restart.Last
	}
	if t.Transactions > 0 && tid <= previous {
		t.Restart = &LogRun{First: tid}
	}
	if t.Restart != nil {
		t.Restart.Last = tid
		t.Restart.Digests.add(tid, d)
	}

	switch {
	case t.Transactions > 0 && tid <= t.Last:
		t.Repeated++ // the table has it already
		return
	case t.Transactions == 0:
		t.First = tid
	case tid > t.Last+1:
		t.Missing += tid - t.Last - 1
	}
	t.Last = tid
	t.Transactions++
	t.Digests.add(tid, d)
}

func (l *Log) cache(r *recordReader) judgement {
	for n := r.varint(AtPayload, "cache"); n > 0 && r.torn == ""; n-- {
		r.text(AtPayload, "cache")
		for range 3 {
			r.varint(AtPayload, "cache")
		}
	}
	return func() (Stop, string, string, string) {
		if l.Closed {
			return SecondCache, "operation", "one closing record", "a second one"
		}
		l.Closed = true
		return EndOfFile, "", "", ""
	}
}
