package innodb

import (
	"bytes"
	"encoding/binary"
)

// logical is the language of MySQL, and of MariaDB before 10.5: a record names
// an operation, most of them on index pages. Its length shows only to those who
// know the shape of every record.
//
//	u8 type, compressed space id and page number, then by type
//
// The first bit of the type says that the record is a mini-transaction of its
// own; otherwise logEnd ends it (MySQL storage/innobase/log/log0recv.cc
// recv_multi_rec).
type logical struct{ later []string }

// Types of records that are applied or stand for themselves (MySQL
// storage/innobase/include/mtr0types.h mlog_id_t). The types 1, 2, 4 and 8 write
// that many bytes.
const (
	logSingle     = 0x80
	logUndoInsert = 20
	logUndoInit   = 22
	logUndoReuse  = 24
	logUndoHeader = 25
	logInitOld    = 29
	logString     = 30
	logEnd        = 31
	logDummy      = 32
	logCheckpoint = 56
	logInit       = 59
	logTruncate   = 60
	logIndexLoad  = 61
	logMemset     = 63 // of MariaDB
	logFileExtend = 65 // of MySQL
)

// The shapes of records, by type. Each letter is a field:
//
//	1 2 4 7 8  that many bytes      c  compressed u32     C  compressed u64
//	s  u16 length, bytes            l  u32 length, bytes  h  u8 length, bytes
//	i  index up to MySQL 8.0.27     x  index since then   r  end of a new row
//	u  new values of a row          m  u64, much compressed
//	p  metadata of a table          z  two u16 lengths, bytes of both
//	!  no space id and page number  .  nothing
//
// Sources are the functions that mtr/mtr0log.cc, page/page0cur.cc,
// btr/btr0cur.cc, row/row0upd.cc, page/page0zip.cc and trx/trx0rec.cc of both
// servers call parse, and fil/fil0fil.cc.
var shapes = [62]string{
	1: "2c", 2: "2c", 4: "2c", 8: "2C",
	9: "2r", 10: "11c7C2", 11: "12", 13: "1c7C2u", 14: "2", 15: "2", 16: "2", 17: "l", 18: ".", 19: ".",
	logUndoInsert: "s", 21: ".", logUndoInit: "c", logUndoReuse: "C", logUndoHeader: "C", 26: "2", 27: ".", logInitOld: ".", logString: "2s",
	logEnd: "!", logDummy: "!", 33: "4s", 34: "ss", 35: "s", 36: "2", 37: ".",
	38: "i2r", 39: "i11c7C2", 40: "i12", 41: "i1c7C2u", 42: "i2", 43: "i2", 44: "i2", 45: "il", 46: "i", 47: "4s",
	48: "8", 49: "888", 50: "1h", 51: "z", 52: "i1", 53: "i1", 54: "ss", 55: "s", logCheckpoint: "!8", 57: ".", 58: ".", logInit: ".", 60: "8", 61: "8",
}

// The shapes from 62 on, where the servers part.
var (
	mariaShapes = []string{"881", "221", ".", 38: "88881"}
	mysqlShapes = []string{"!mmp", ".", ".", "88", "", "x2r", "x11c7C2", "x2", "x1c7C2u", "xl", "x", "x1", "x1", "x2", "x2"}
)

// shape returns the fields of a record, "" for a type that no server writes.
func (l logical) shape(kind byte) string {
	switch later := int(kind) - len(shapes); {
	case later < 0:
		return shapes[kind]
	case later < len(l.later):
		return l.later[later]
	}
	return ""
}

// split implements language.
func (l logical) split(b []byte) (records, size int) {
	for size < len(b) {
		r, n := l.record(b[size:])
		switch {
		case n <= 0:
			return 0, n
		case b[size]&logSingle != 0 || r.kind == logDummy || r.kind == logCheckpoint:
			if size > 0 {
				return 0, -1
			}
			return n, n
		case r.kind == logEnd && size == 0: // an empty one is never written
			return 0, -1
		case r.kind == logEnd:
			return size, size + n
		}
		size += n
	}
	return 0, 0
}

// isCheckpoint implements language.
func (logical) isCheckpoint(m *mtr) bool { return m.records[0]&^logSingle == logCheckpoint }

// record decodes the record that b begins with; its size is 0 if b is too short
// to tell, and less if no record begins so.
func (l logical) record(b []byte) (r record, size int) {
	r.kind = b[0] &^ logSingle
	shape := l.shape(r.kind)
	f := fields{b: b, at: 1}
	if shape == "" {
		return r, -1
	}
	if shape[0] != '!' {
		r.id = pageID{uint32(f.compressed()), uint32(f.compressed())}
	}
	body := f.at
	for i := range len(shape) {
		f.field(shape[i])
	}
	if f.at > len(b) {
		return r, 0
	}
	if f.at > 0 {
		r.body = b[body:f.at]
	}
	return r, f.at
}

// fields goes over the fields of a record. After the end of b they are 0.
type fields struct {
	b  []byte
	at int // -1: no record is like that
}

func (f *fields) skip(n uint64) {
	if n > maxPending {
		f.at = -1
	}
	if f.at >= 0 {
		f.at += int(n)
	}
}

// number reads a number of n bytes.
func (f *fields) number(n int) (v uint64) {
	at := f.at
	f.skip(uint64(n))
	if at < 0 || f.at > len(f.b) {
		return 0
	}
	for _, c := range f.b[at:f.at] {
		v = v<<8 | uint64(c)
	}
	return v
}

// compressed reads a number whose first bits tell its length (MySQL
// storage/innobase/mach/mach0data.cc mach_parse_compressed). Some forms are for
// numbers that begin with one bits.
func (f *fields) compressed() uint64 {
	c := f.number(1)
	switch {
	case c < 0x80:
		return c
	case c < 0xc0:
		return c&0x3f<<8 | f.number(1)
	case c < 0xe0:
		return c&0x1f<<16 | f.number(2)
	case c < 0xf0:
		return c&0x0f<<24 | f.number(3)
	case c < 0xf8:
		return f.number(4)
	case c < 0xfc:
		return 0xfffffc00 | c&3<<8 | f.number(1)
	case c < 0xfe:
		return 0xfffe0000 | c&1<<16 | f.number(2)
	}
	return 0xff000000 | f.number(3)
}

// field goes over one letter of a shape.
func (f *fields) field(letter byte) {
	switch letter {
	case '1', '2', '4', '7', '8':
		f.skip(uint64(letter - '0'))
	case 'c':
		f.compressed()
	case 'C':
		f.compressed()
		f.skip(4)
	case 'm':
		f.muchCompressed()
	case 'h':
		f.skip(f.number(1))
	case 's':
		f.skip(f.number(2))
	case 'l':
		f.skip(f.number(4))
	case 'z':
		f.skip(f.number(2) + f.number(2))
	case 'i':
		n := f.number(2)
		if n&0x8000 != 0 { // with columns that were added at once
			n = f.number(2)
		}
		f.skip(2 + 2*n)
	case 'x':
		f.index()
	case 'r':
		n := f.compressed()
		if n&1 != 0 {
			f.skip(1)
			f.compressed()
			f.compressed()
		}
		f.skip(n >> 1)
	case 'u':
		f.update()
	case 'p':
		f.dynamicMetadata()
	}
}

// index goes over the description of an index (mtr/mtr0log.cc
// mlog_parse_index).
func (f *fields) index() {
	const compact, versioned, instant = 1, 2, 4
	if f.number(1) != 1 && f.at <= len(f.b) {
		f.at = -1
	}
	flags := f.number(1)
	if flags&(compact|versioned) == 0 {
		return
	}
	n := f.number(2)
	if flags&compact != 0 {
		if flags&instant != 0 {
			f.skip(2)
		}
		f.skip(2 + 2*n)
	}
	if flags&versioned == 0 {
		return
	}
	for n := f.number(2); n > 0; n-- {
		f.skip(2)
		place := f.number(2)
		f.skip(place>>15 + place>>14&1)
	}
}

// update goes over the new values of a row (row/row0upd.cc
// row_upd_index_parse).
func (f *fields) update() {
	const null = 1<<32 - 1
	f.skip(1)
	for n := f.compressed(); n > 0 && f.at >= 0 && f.at <= len(f.b); n-- {
		f.compressed()
		if length := f.compressed(); length != null {
			f.skip(length)
		}
	}
}

// pass implements language.
func (l logical) pass(p *player, m *mtr, again bool) {
	last := uint32(0) // space of the record before
	for b := m.records; len(b) > 0; {
		r, n := l.record(b)
		if n <= 0 {
			return
		}
		b = b[n:]
		if r.kind == logInit || r.kind == logInitOld {
			p.makes(r.id)
		}
		if !again {
			if op, ok := r.fileOperation(); ok {
				p.files.operation(op)
			} else if r.id.space != last {
				last = r.id.space
				p.files.modified(r.id, m.end)
			}
		}
		if t := p.target(r.id, m, again); t.image != nil {
			p.carried(&t, m, t.carry(r))
		}
	}
}

// note implements language.
func (l logical) note(m *mtr, p *past) {
	for b := m.records; len(b) > 0; {
		r, n := l.record(b)
		if n <= 0 {
			return
		}
		b = b[n:]
		switch op, ok := r.fileOperation(); {
		case ok && op.kind == fileDelete:
			p.forgetFrom(pageID{r.id.space, 0})
		case !ok && l.changesPage(r.kind):
			p.changed(r.id, m.end)
		}
	}
}

// changesPage reports whether a type of record modifies the page that it names. The
// others describe a file, or name the root of an index that was built without redo
// (mysql-server storage/innobase/log/log0recv.cc recv_parse_or_apply_log_rec_body).
func (l logical) changesPage(kind byte) bool {
	return l.shape(kind)[0] != '!' && kind != logTruncate && kind != logIndexLoad && kind != logFileExtend
}

// carry applies a record that writes to a page as it is. It returns
// false if the record is malformed.
func (t *target) carry(r record) bool {
	if r.kind == logInit || r.kind == logInitOld {
		t.init()
		return true
	}
	f := fields{b: r.body}
	switch r.kind {
	case 1, 2, 4, 8:
		at := int(f.number(2))
		v := f.compressed()
		if r.kind == 8 {
			v = v<<32 | f.number(4)
		}
		return t.put(at, binary.BigEndian.AppendUint64(nil, v)[8-r.kind:])
	case logString:
		return t.put(int(binary.BigEndian.Uint16(r.body)), r.body[4:])
	case logMemset:
		if len(r.body) == 5 {
			return t.put(int(f.number(2)), bytes.Repeat(r.body[4:], int(f.number(2))))
		}
	case logUndoInit:
		t.undoInit()
	case logUndoInsert:
		return t.undoAppend(r.body[2:])
	case logUndoHeader, logUndoReuse:
		return t.undoHeader(r.kind == logUndoReuse)
	}
	return true
}

// put writes bytes.
func (t *target) put(at int, data []byte) bool {
	if at+len(data) > len(t.bytes) {
		return false
	}
	if !t.skip {
		copy(t.bytes[at:], data)
		t.wrote(at, len(data))
	}
	return true
}

// undoHeader begins an undo log in a page (trx/trx0undo.cc
// trx_undo_header_create, trx_undo_insert_header_reuse).
func (t *target) undoHeader(reuse bool) bool {
	const active, logStart = 1, 18
	b := t.bytes
	at := int(binary.BigEndian.Uint16(b[undoPageFree:]))
	if reuse {
		at = undoSegEnd
	}
	end := at + undoXID
	if at < undoSegEnd || end > len(b)-trailerSize {
		return t.blind
	}
	if t.skip {
		return true
	}
	binary.BigEndian.PutUint16(b[undoPageStart:], uint16(end))
	binary.BigEndian.PutUint16(b[undoPageFree:], uint16(end))
	binary.BigEndian.PutUint16(b[undoState:], active)
	if !reuse {
		binary.BigEndian.PutUint16(b[undoLast:], uint16(at))
	}
	binary.BigEndian.PutUint16(b[at+logStart:], uint16(end))
	b[at+undoXIDExists] = 0
	t.wrote(undoPageStart, end-undoPageStart)
	return true
}
