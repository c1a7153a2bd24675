package innodb

import (
	"cmp"
	"encoding/binary"

	"github.com/lastwrite/lastwrite/parse"
)

// A language is how the records of a log say what they do.
type language interface {
	// split returns how long the mini-transaction is that b begins with, and its
	// records. size is 0 if b is too short to tell, and less if none begins there.
	split(b []byte) (records, size int)
	// isCheckpoint reports whether a mini-transaction only says where a checkpoint
	// is.
	isCheckpoint(m *mtr) bool
	// pass applies the records once, again only on pages that are watched
	// since.
	pass(p *player, m *mtr, again bool)
	// note tells which pages a mini-transaction changes.
	note(m *mtr, p *past)
}

// physical is the language of MariaDB since 10.5: a record writes bytes.
type physical struct{}

// split implements language for logs of blocks, where a zero byte ends a
// mini-transaction.
func (physical) split(b []byte) (records, size int) {
	if len(b) > 0 && b[0] == 0 { // after a file was renamed for example
		return 0, 1
	}
	switch end, more := mtrEnd(b); {
	case more:
		return 0, 0
	case end < 0 || b[end] == 1:
		return 0, -1
	default:
		return end, end + 1
	}
}

// isCheckpoint implements language.
func (physical) isCheckpoint(m *mtr) bool {
	return len(m.records) > 0 && m.records[0]&^recLength == fileCheckpoint
}

// note implements language.
func (physical) note(m *mtr, p *past) {
	rs := records{rest: m.records}
	for rs.next() {
		switch r := &rs.record; {
		case r.file && r.kind == fileDelete:
			p.forgetFrom(pageID{r.id.space, 0})
		case r.file, r.id.isBinlog():
		case r.trims():
			p.forgetFrom(r.id)
		case r.same: // the record before has noted the page
		case r.kind == recFree:
			p.forget(r.id)
		default:
			p.changed(r.id, m.end)
		}
	}
}

// trims reports whether the record cuts a tablespace short.
func (r *record) trims() bool {
	return r.kind == recExtended && len(r.body) == 1 && r.body[0] == extTrimPages
}

// Types of redo log records, bits 4 to 6 of their first byte (MariaDB 10.5 and
// later, storage/innobase/include/mtr0types.h mrec_type_t).
const (
	recFree     = 0x00
	recInit     = 0x10
	recExtended = 0x20
	recWrite    = 0x30
	recMemset   = 0x40
	recMemmove  = 0x50
	recReserved = 0x60
	recOption   = 0x70

	recType   = 0x70
	recLength = 0x0f
	recSame   = 0x80 // the page of the record before; at the start of a mini-transaction a file operation
)

// File operations, bits 4 to 7 of the first byte (mfile_type_t).
const (
	fileCreate     = 0x80
	fileDelete     = 0x90
	fileRename     = 0xa0
	fileModify     = 0xb0
	fileCheckpoint = 0xf0
)

// Subtypes of an extended record (mrec_ext_t). The others change index pages.
const (
	extUndoInit   = 2
	extUndoAppend = 3
	extTrimPages  = 10
)

// varint decodes a number of the redo log (include/mtr0log.h
// mlog_decode_varint): the leading one bits of the first byte are the number
// of bytes that follow, and every length begins where the one before ends. n
// is 0 if b is too short or does not begin so.
func varint(b []byte) (v uint32, n int) {
	if len(b) == 0 {
		return 0, 0
	}
	switch c := b[0]; {
	case c < 0x80:
		return uint32(c), 1
	case c < 0xc0:
		if len(b) >= 2 {
			return 128 + uint32(c&0x3f)<<8 + uint32(b[1]), 2
		}
	case c < 0xe0:
		if len(b) >= 3 {
			return 16512 + uint32(c&0x1f)<<16 + uint32(b[1])<<8 + uint32(b[2]), 3
		}
	case c < 0xf0:
		if len(b) >= 4 {
			return 2113664 + uint32(c&0x0f)<<24 + uint32(b[1])<<16 + uint32(b[2])<<8 + uint32(b[3]), 4
		}
	case c == 0xf0:
		if len(b) >= 5 {
			if v := binary.BigEndian.Uint32(b[1:]); v <= 1<<32-1-270549120 {
				return 270549120 + v, 5
			}
		}
	}
	return 0, 0
}

// recordSize returns the length of the record that b begins with and of its
// first byte and length field. size is 0 if b is too short to tell; the record
// itself may be longer than b.
func recordSize(b []byte) (size, head int) {
	if n := int(b[0] & recLength); n != 0 {
		return 1 + n, 1
	}
	v, n := varint(b[1:])
	if n == 0 || v > maxMtr {
		return 0, 0
	}
	return 16 + int(v), 1 + n
}

// maxMtr is the most bytes that a mini-transaction has
// (include/log0recv.h recv_sys_t::MTR_SIZE_MAX).
const maxMtr = 1 << 20

// mtrEnd walks over the records that b begins with and returns the offset of
// the byte that ends the mini-transaction, 0 or 1. more is true if b is too
// short to tell; end is -1 if no mini-transaction begins there.
func mtrEnd(b []byte) (end int, more bool) {
	if len(b) == 0 {
		return -1, true
	}
	if b[0] <= 1 {
		return -1, false // an empty one is never written
	}
	for i := 0; i < len(b); {
		c := b[i]
		if c <= 1 {
			return i, false
		}
		if i >= maxMtr {
			return -1, false
		}
		if n := int(c & recLength); n != 0 {
			i += 1 + n
			continue
		}
		v, n := varint(b[i+1:])
		if n == 0 {
			return -1, len(b)-i < 6
		}
		if v >= maxMtr {
			return -1, false
		}
		i += 16 + int(v)
	}
	return -1, true
}

// pageID names a page.
type pageID struct{ space, number uint32 }

// isBinlog reports whether the page is in an .ibb file. With binlog_storage_engine=innodb, MariaDB 12.3 logs its writes to the binary log
// under two IDs that no tablespace has, one for the even files and one for the odd (storage/innobase/fsp/fsp_binlog.cc fsp_log_binlog_write,
// include/mtr0log.h LOG_BINLOG_ID_0). No record names those files, and they hold no rows.
func (id pageID) isBinlog() bool { return id.space&^1 == 0xfffffff0 }

func (id pageID) compare(other pageID) int {
	return cmp.Or(cmp.Compare(id.space, other.space), cmp.Compare(id.number, other.number))
}

// A pageFilter rules out most pages that are not in a map, at less cost than a lookup.
type pageFilter [1 << 14]bool

func (f *pageFilter) slot(id pageID) *bool { return &f[(id.space<<8+id.number)%uint32(len(f))] }

func (f *pageFilter) add(id pageID) { *f.slot(id) = true }

func (f *pageFilter) mayHave(id pageID) bool { return *f.slot(id) }

// A record is one record of a mini-transaction that is about a page or a file.
type record struct {
	kind byte // recFree…recOption; fileCreate…fileCheckpoint
	file bool
	same bool // continues the page of the record before
	id   pageID
	body []byte // without length and page
}

// records iterates over the records of a mini-transaction. It decodes each in place:
// a log has millions.
type records struct {
	record        // the current one
	rest   []byte // ends where the mini-transaction ends
	paged  bool   // a page was named
	err    bool   // a record does not decode
}

// next decodes the next record. It returns false at the end, and at a record that
// is malformed, which sets err.
func (r *records) next() bool {
	rest := r.rest
	if len(rest) == 0 {
		return false
	}
	c := rest[0]
	size, head := 1+int(c&recLength), 1
	if size == 1 {
		size, head = recordSize(rest)
	}
	if size == 0 || size > len(rest) || head > size {
		r.err = true
		return false
	}
	body := rest[head:size]
	r.rest = rest[size:]
	if r.same = c&recSame != 0 && r.paged; r.same {
		r.kind, r.body = c&recType, body
		return true
	}
	space, n := varint(body)
	page, m := uint32(0), 0
	if n > 0 {
		page, m = varint(body[n:])
	}
	if m == 0 {
		if c&^recLength == fileCheckpoint && parse.IsZero(body) { // padding
			r.record = record{kind: fileCheckpoint, file: true}
			return true
		}
		r.err = true
		return false
	}
	r.kind, r.file, r.id, r.body = c&^recLength, c&recSame != 0, pageID{space, page}, body[n+m:]
	r.paged = !r.file
	return true
}
