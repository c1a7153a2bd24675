package galera

import (
	"encoding/binary"
	"fmt"
	"hash/crc32"

	"github.com/lastwrite/lastwrite/parse"
)

// content reads the payload of an ordered buffer.
func (s *scanner) content(b *orderedBuffer) {
	at, n := b.at+s.layout.header(), b.size-s.layout.header()
	d := digest{table: s.table}
	switch {
	case at+n > s.size:
		s.fail(b, parse.Truncated, b.at, b.size, "", fmt.Sprintf("%d bytes", b.size), fmt.Sprintf("%d left", max(s.size-b.at, 0)))
		s.stream(at, max(s.size-at, 0), d.add)
	case b.Type() == ConfigurationEvent:
		s.change(b, at, n, &d)
	case b.Skipped() && n < writeSetHeader:
		s.stream(at, n, d.add)
	case b.Type() == WriteSetAction:
		s.writeSet(b, at, n, &d)
	default:
		s.fail(b, parse.BadValue, b.at+23, 1, "type", "0 or 3", fmt.Sprint(int8(b.Type())))
		s.stream(at, n, d.add)
	}
	b.Digest = d.sum()
}

// fail marks a buffer as damaged.
func (s *scanner) fail(b *orderedBuffer, kind parse.Kind, at, n int64, field, want, got string) {
	b.place |= placeDamaged
	name := fmt.Sprintf("buffer[%d]", b.Seqno)
	if field != "" {
		name += "." + field
	}
	s.cache.damageAt(kind, at, n, name, want, got)
}

// stream hands n bytes from at on to add.
func (s *scanner) stream(at, n int64, add func([]byte)) {
	for n > 0 && s.err == nil {
		b := s.read(at, int(min(n, windowSize)))
		add(b)
		at, n = at+int64(len(b)), n-int64(len(b))
	}
}

func (s *scanner) change(b *orderedBuffer, at, n int64, d *digest) {
	if n > maxChange {
		s.fail(b, parse.BadValue, b.at, s.layout.header(), "size", fmt.Sprintf("at most %d bytes", maxChange), fmt.Sprint(n))
		s.stream(at, n, d.add)
		return
	}
	payload := s.read(at, int(n))
	d.add(payload)
	ch, damage := parseChange(s.cache.File, fmt.Sprintf("buffer[%d].change", b.Seqno), at, payload)
	if damage != nil {
		b.place |= placeDamaged
		s.cache.damage(*damage)
	} else if ch.Seqno != b.Seqno {
		s.fail(b, parse.Mismatch, b.at, 8, "seqno", fmt.Sprint(ch.Seqno), fmt.Sprint(b.Seqno))
	}
	changes := &s.cache.Changes
	if len(*changes) == 2*maxChanges {
		*changes = append((*changes)[:0], (*changes)[maxChanges:]...)
	}
	*changes = append(*changes, *ch)
}

func (s *scanner) writeSet(b *orderedBuffer, at, n int64, d *digest) {
	head := s.read(at, int(min(n, writeSetHeader)))
	ws, bad := parseWriteSet(head)
	if bad.Kind != "" {
		s.fail(b, bad.Kind, at, int64(len(head)), "write-set."+bad.Field, bad.Want, bad.Got)
	}
	if bad.Kind != "" && bad.Kind != parse.BadChecksum {
		s.stream(at, n, d.add)
		return
	}
	b.Flags, b.source = ws.flags, s.index.source(ws.source)
	d.add(head[16:56])
	if bad.Kind == "" {
		s.index.heard(b, &ws)
	}
	if bad.Kind == "" && ws.certified() && ws.seqno != b.Seqno {
		s.fail(b, parse.Mismatch, b.at, 8, "seqno", fmt.Sprint(ws.seqno), fmt.Sprint(b.Seqno))
	}
	at, n = at+writeSetHeader, n-writeSetHeader
	data := ws.sets>>2&3 != 0
	s.events.reset()
	for _, set := range [...]struct {
		name          string
		there, common bool
	}{
		{"keys", ws.sets>>4 != 0, false},
		{"data", data, true},
		{"unordered", data && ws.sets&2 != 0, false},
		{"annotation", data && ws.sets&1 != 0, true},
	} {
		if !set.there {
			continue
		}
		used, ok := s.recordSet(b, set.name, at, n, set.common, d)
		at, n = at+used, n-used
		if !ok {
			break
		}
	}
	if n >= 8 { // less is the padding of the buffer, with anything in it
		if !b.Damaged() {
			s.fail(b, parse.Trailing, at, n, "write-set", "less than 8 bytes of padding", fmt.Sprintf("%d bytes", n))
		}
		s.stream(at, n, d.add)
	}
	usable := !b.Damaged() && !b.Skipped()
	if usable && !s.events.broken && s.events.time > 0 {
		s.cache.Activity.add(b.Seqno, int64(s.events.time), s.events.tables, s.events.hasRowsOnly())
		if len(s.cache.AddedColumns) < maxAddedColumns {
			s.cache.AddedColumns = append(s.cache.AddedColumns, s.events.added...)
		}
		if s.events.defines && !b.TOI() {
			s.cache.CreateSelects = append(s.cache.CreateSelects, b.Seqno)
		}
	}
}

// recordSet checks one set of a write set and returns its size; ok is false if
// the size cannot be believed.
func (s *scanner) recordSet(b *orderedBuffer, name string, at, n int64, common bool, d *digest) (used int64, ok bool) {
	head := s.head[:copy(s.head[:], s.read(at, int(min(n, maxSetHeader))))] // the window moves
	set, kind, problem := parseRecordSet(head, n)
	if problem != "" {
		s.fail(b, kind, at, int64(len(head)), "write-set."+name, "the header of a record set", problem)
		return 0, false
	}
	if common {
		d.add(head[:set.begin])
	}
	isData := name == "data"
	s.hash.Reset()
	s.stream(at+set.begin, set.size-set.begin, func(part []byte) {
		if s.hash.Write(part); isData {
			s.events.feed(&s.cache.Activity, part)
		}
		if common {
			d.add(part)
		}
	})
	s.hash.Write(set.header)
	h1, h2 := s.hash.Sum128()
	binary.LittleEndian.PutUint64(s.sum[:], h1)
	binary.LittleEndian.PutUint64(s.sum[8:], h2)
	if computed := s.sum[:len(set.stored)]; string(computed) != string(set.stored) {
		s.fail(b, parse.BadChecksum, at, set.size, "write-set."+name, fmt.Sprintf("%x", computed), fmt.Sprintf("%x", set.stored))
	}
	return set.size, true
}

// A digest is two checksums in one number, which processors compute at the
// speed of memory.
type digest struct {
	table     *crc32.Table
	high, low uint32
}

func (d *digest) add(b []byte) {
	d.high = crc32.Update(d.high, d.table, b)
	d.low = crc32.Update(d.low, crc32.IEEETable, b)
}

func (d *digest) sum() uint64 { return uint64(d.high)<<32 | uint64(d.low) }
