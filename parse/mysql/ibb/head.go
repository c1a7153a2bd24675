package ibb

import (
	"encoding/binary"
	"errors"
	"io"

	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
)

// maxNumber bounds the numbers of files and the offsets in them, so that no sum of them overflows.
const maxNumber = 1 << 48

// A Head is what the start of a file tells about it.
type Head struct {
	Number int64  // of the file, whatever its name is
	LSN    uint64 // of InnoDB when the file was begun, so it orders the files of one data directory even across RESET MASTER

	// State has the GTIDs of all transactions that start before the file, and is nil if it is damaged. A transaction that continues in the
	// file is among them (MariaDB/server storage/innobase/handler/innodb_binlog.cc chunk_data_cache::copy_data).
	State binlog.GTIDState
}

// ReadHead needs neither random access nor other files. It shows the first event of each record to visit, until that returns false or
// anything cannot be read. ok is false if the file has no intact header.
func ReadHead(r io.Reader, visit func(*binlog.Event) bool) (h Head, ok bool) {
	page := make([]byte, PageSize)
	if _, err := io.ReadFull(r, page); err != nil || checkPage(page, "", 0) != nil {
		return h, false
	}

	// The fields are in MariaDB/server storage/innobase/handler/innodb_binlog.cc ibb_write_header_page.
	number := binary.LittleEndian.Uint64(page[16:])
	if binary.LittleEndian.Uint32(page) != magic || number > maxNumber {
		return h, false
	}
	h.Number, h.LSN = int64(number), binary.LittleEndian.Uint64(page[32:])
	if checkHeader(page, h.Number) != nil { // Walk reports that
		return h, true
	}

	file := &stream{number: h.Number, r: r, offset: PageSize}
	w := newWalk(file.get, h.Number, Options{}, visit)
	w.commit.next = place{h.Number, PageSize}
	if h.State = w.commit.state(); h.State != nil {
		w.showFirstEvents()
	}
	return h, true
}

// state reads the record that begins a file (MariaDB/server storage/innobase/handler/innodb_binlog.cc read_gtid_state).
func (c *cursor) state() binlog.GTIDState {
	first, err := c.chunk()
	if err != nil || first&^isLastChunk != stateRecord {
		return nil
	}
	c.adopt(first)

	var count, oldestXA uint64
	if c.numbers(&count, &oldestXA) != nil {
		return nil
	}
	state := binlog.GTIDState{}
	for range count { // the last entry of a domain is its latest (sql/rpl_gtid.cc rpl_binlog_state_base::iterate)
		var domain, server, sequence uint64
		if c.numbers(&domain, &server, &sequence) != nil {
			return nil
		}
		state[uint32(domain)] = binlog.GTID{Domain: uint32(domain), Server: uint32(server), Sequence: sequence}
	}
	return state
}

func (w *walk) showFirstEvents() {
	for c := w.commit; c.next.file == w.number; {
		start := c.next.offset
		first, err := c.chunk()
		if err != nil {
			return
		}
		c.adopt(first)

		w.event = ignorableEvent(start, c.next.offset)
		if first&^isLastChunk == commitRecord {
			if w.begin() != nil || w.readEvent() != nil {
				return
			}
			w.event.Offset, w.event.Length = start, max(0, c.next.offset-start)
		}
		if !w.visit(&w.event) {
			return
		}
	}
}

// A stream is one file, which can only be read in order.
type stream struct {
	number int64
	r      io.Reader
	offset int64
}

func (s *stream) get(number int64) (*io.SectionReader, error) {
	if number != s.number {
		return nil, nil
	}
	return io.NewSectionReader(s, 0, maxNumber), nil
}

func (s *stream) ReadAt(p []byte, offset int64) (int, error) {
	if offset != s.offset {
		return 0, errors.ErrUnsupported
	}
	n, err := io.ReadFull(s.r, p)
	s.offset += int64(n)
	return n, err
}
