package sqlite

import (
	"slices"

	"github.com/lastwrite/lastwrite/parse"
)

const (
	// maxHeld is how many bytes of a store stay in memory. The databases of Incus and LXD need no file.
	maxHeld = 96 << 20
	// batchSize is how many bytes are written to its file at once.
	batchSize = 1 << 20
	// readAhead is how many bytes are read at once if the slots are asked for in their order.
	readAhead = 64 << 10
)

// A store has the pages that several images share, each in a numbered slot.
type store struct {
	pageSize int
	kinds    []byte // the first byte of each slot
	held     [][]byte

	create  parse.TempFiles
	file    parse.TempFile
	written int64  // bytes in the file
	pending []byte // the bytes that follow them

	ahead   []byte // what was read last of the file
	aheadAt int64

	err error // the first one of the file; pages are zero from then on
}

// add copies a page into a new slot.
func (s *store) add(page []byte) (slot int) {
	s.kinds = append(s.kinds, page[0])
	if s.create == nil || len(s.kinds) <= maxHeld/s.pageSize {
		s.held = append(s.held, slices.Clone(page))
	} else if s.pending = append(s.pending, page...); len(s.pending) >= batchSize {
		s.flush()
	}
	return len(s.kinds) - 1
}

func (s *store) flush() {
	if s.file == nil && s.err == nil {
		s.file, s.err = s.create()
	}
	s.writeAt(s.pending, s.written)
	s.written += int64(len(s.pending))
	s.pending = s.pending[:0]
}

func (s *store) writeAt(b []byte, offset int64) {
	s.ahead = s.ahead[:0]
	if s.err == nil {
		_, err := s.file.WriteAt(b, offset)
		s.fail(err)
	}
}

// fail gives the space of the file back at once: the disk may be full.
func (s *store) fail(err error) {
	if err != nil {
		s.close()
		s.err = err
	}
}

func (s *store) close() {
	if s.file != nil {
		_ = s.file.Close() // nothing in it is kept
	}
}

// locate returns the memory of a slot, or else its offset in the file.
func (s *store) locate(slot int) (memory []byte, offset int64) {
	if slot < len(s.held) {
		return s.held[slot], 0
	}
	if offset = int64(slot-len(s.held)) * int64(s.pageSize); offset >= s.written {
		return s.pending[offset-s.written:][:s.pageSize], 0
	}
	return nil, offset
}

// read fills a page from a slot.
func (s *store) read(slot int, page []byte) {
	switch memory, offset := s.locate(slot); {
	case memory != nil:
		copy(page, memory)
	case s.err == nil:
		copy(page, s.readAt(offset))
	}
	if s.err != nil {
		clear(page)
	}
}

// readAt returns the file from an offset on, at least one page.
func (s *store) readAt(offset int64) []byte {
	end := s.aheadAt + int64(len(s.ahead))
	if offset >= s.aheadAt && offset < end {
		return s.ahead[offset-s.aheadAt:]
	}

	size := s.pageSize
	if offset >= end && offset < end+4*int64(s.pageSize) {
		size = int(min(readAhead, s.written-offset))
	}
	s.ahead, s.aheadAt = slices.Grow(s.ahead[:0], size)[:size], offset
	_, err := s.file.ReadAt(s.ahead, offset)
	s.fail(err)
	return s.ahead
}

func (s *store) overwrite(slot int, page []byte) {
	s.kinds[slot] = page[0]
	if memory, offset := s.locate(slot); memory != nil {
		copy(memory, page)
	} else {
		s.writeAt(page, offset)
	}
}
