package galera

import (
	"encoding/binary"
	"fmt"

	"github.com/lastwrite/lastwrite/parse"
)

// writeSetHeader is the size of the header of a write set in bytes, in all
// versions since Galera 3 (galera/src/write_set_ng.hpp V3_SIZE).
const writeSetHeader = 64

// WriteSetFlags are the flags in the header of a write set
// (galera/src/write_set_ng.hpp Flags).
type WriteSetFlags uint16

// The write set flags.
const (
	Commit    WriteSetFlags = 1 << 0
	TOI       WriteSetFlags = 1 << 2  // total order isolation: a schema change
	Certified WriteSetFlags = 1 << 14 // set by each node after certification, from version 5 on
)

// A writeSetHead is the header of a write set (galera/src/write_set_ng.hpp class
// WriteSetNG::Header).
type writeSetHead struct {
	version  uint8 // 3 and 4 in Galera 3, up to 6 in Galera 4
	sets     uint8 // which record sets follow, see the package comment
	flags    WriteSetFlags
	parallel uint16 // how many write sets before it can be applied in parallel, by this node
	seqno    int64  // before certification the last seqno that its source had seen, its own after it
	source   UUID   // node that made it

	connection, transaction uint64 // of its client, as that node numbers them
}

// certified reports whether the node that wrote this copy had certified it:
// seqno is its own then.
func (w *writeSetHead) certified() bool {
	return w.flags&Certified != 0 || w.version < 5 && w.parallel > 0
}

// parseWriteSet reads the header of a write set from the begin of its payload.
// The damage has no kind if there is none.
func parseWriteSet(b []byte) (w writeSetHead, d parse.Damage) {
	bad := func(kind parse.Kind, field, want, format string, got any) (writeSetHead, parse.Damage) {
		return w, parse.Damage{Span: parse.Span{Field: field}, Kind: kind, Want: want, Got: fmt.Sprintf(format, got)}
	}
	if len(b) < writeSetHeader {
		return bad(parse.Truncated, "size", fmt.Sprintf("%d bytes", writeSetHeader), "%d bytes", len(b))
	}
	w = writeSetHead{
		version: b[1] >> 4, sets: b[3], flags: WriteSetFlags(binary.LittleEndian.Uint16(b[4:])), parallel: binary.LittleEndian.Uint16(b[6:]),
		seqno: int64(binary.LittleEndian.Uint64(b[8:])), source: UUID(b[24:40]),
		connection: binary.LittleEndian.Uint64(b[40:]), transaction: binary.LittleEndian.Uint64(b[48:]),
	}
	stored, computed := binary.LittleEndian.Uint64(b[56:]), fastHash(b[:56])
	switch {
	case b[0] != 'G':
		return bad(parse.BadMagic, "magic", "'G'", "0x%02x", b[0])
	case w.version < 3 || b[1]&15 > w.version:
		return bad(parse.BadVersion, "version", "a version from 3 on", "0x%02x", b[1])
	case b[2] != writeSetHeader:
		return bad(parse.BadValue, "header-size", fmt.Sprint(writeSetHeader), "%d", b[2])
	case stored != computed:
		return bad(parse.BadChecksum, "checksum", fmt.Sprintf("%016x", computed), "%016x", stored)
	}
	return w, d
}

// A recordSet is the header of one of the sets that follow the header of a
// write set (galerautils/src/gu_rset.cpp parse_header_v1_2).
type recordSet struct {
	header []byte // all but the checksum of the records
	stored []byte // that checksum: 0, 4, 8 or 16 bytes of an mmh
	begin  int64  // offset of the records
	size   int64  // of the whole set, padding included

	unpadded, count int64 // the size without padding, and the number of records
}

// maxSetHeader is the most that a header of a record set takes, its checksums
// included.
const maxSetHeader = 48

// parseRecordSet reads the header of a set at the begin of b, which has as
// many bytes of it as there are, up to maxSetHeader; left bytes are left of
// the buffer. Problem is "" if there is none.
func parseRecordSet(b []byte, left int64) (s recordSet, kind parse.Kind, problem string) {
	const short, align = 0x08, 8
	if len(b) < 8 {
		return s, parse.Truncated, fmt.Sprintf("%d bytes left", len(b))
	}
	version, check := b[0]>>4, b[0]&7
	unknownCheck := check > 3 || check == 1 && version == 2
	if version < 1 || version > 2 || unknownCheck {
		return s, parse.BadVersion, fmt.Sprintf("0x%02x", b[0])
	}
	var at int
	var count int64
	if version == 2 && b[0]&short != 0 {
		h := binary.LittleEndian.Uint32(b)
		s.size, count, at = int64(h>>18)+1, int64(h>>8&0x3ff)+1, 4
	} else {
		size, n := binary.Uvarint(b[1:])
		records, m := binary.Uvarint(b[1+max(n, 0):])
		if n <= 0 || m <= 0 || size > 1<<40 || records > size {
			return s, parse.BadValue, fmt.Sprintf("size %d, %d records", size, records)
		}
		s.size, count, at = int64(size), int64(records), 1+n+m
		if version == 2 {
			at = (at+4+align-1)/align*align - 4
		}
	}
	hashed := 0
	if check > 0 {
		hashed = 2 << check
	}
	s.begin, s.unpadded, s.count = int64(at+4+hashed), s.size, count
	if version == 2 {
		s.size = (s.size + align - 1) / align * align
	}
	switch {
	case int64(len(b)) < s.begin || s.size < s.begin || s.size > left || count > s.size:
		return s, parse.BadValue, fmt.Sprintf("size %d, %d records, %d bytes left", s.size, count, left)
	case mmh32(b[:at]) != binary.LittleEndian.Uint32(b[at:]):
		return s, parse.BadChecksum, fmt.Sprintf("%08x", binary.LittleEndian.Uint32(b[at:]))
	}
	s.header, s.stored = b[:at+4], b[at+4:s.begin]
	return s, "", ""
}
