package ibb

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"

	"github.com/lastwrite/lastwrite/parse"
)

// The kinds of records (MariaDB/server storage/innobase/include/fsp_binlog.h fsp_binlog_chunk_types).
const (
	commitRecord     = 1
	stateRecord      = 2
	partRecord       = 3 // "out of band"
	paddingRecord    = 4 // FLUSH BINARY LOGS fills the last page with it, and cuts the file there
	xaPrepareRecord  = 5
	xaCompleteRecord = 6

	isContinuation, isLastChunk = 0x80, 0x40
	chunkHeader                 = 3
)

// Files returns the file with a number, nil if there is none.
type Files func(number int64) (*io.SectionReader, error)

// errNoData means that nothing has been written at a place, or that its file is missing.
var errNoData = errors.New("no data")

// A damageError ends a reading.
type damageError struct{ parse.Damage }

func (e *damageError) Error() string { return e.String() }

// A place is a byte in one of the files.
type place struct{ file, offset int64 }

// A cursor reads the chunks of records. It hands out no byte of a page whose checksum is wrong.
type cursor struct {
	files Files
	next  place // of the next chunk
	size  int64 // of the file of the page

	page   []byte
	loaded place // zero if no page is

	visited map[int64]bool // unless it is nil, it gets the file of each chunk

	kind   byte // of the current record
	isLast bool // its current chunk is its last
	data   []byte

	isAfterPadding bool // that was the last chunk
}

func newCursor(files Files) *cursor { return &cursor{files: files, page: make([]byte, PageSize)} }

func (c *cursor) wrong(want, got string) error {
	return &damageError{parse.Damage{File: Name(c.next.file), Offset: c.next.offset, Kind: parse.BadValue, Want: want, Got: got}}
}

// load reads the page that starts at a place.
func (c *cursor) load(at place) error {
	if at == c.loaded && at.offset > 0 {
		return nil
	}
	file, err := c.files(at.file)
	if err != nil {
		return err
	}
	if file == nil || at.offset > file.Size()-PageSize {
		return errNoData
	}

	c.loaded, c.size = place{}, file.Size()
	if n, err := file.ReadAt(c.page, at.offset); n < PageSize {
		return fmt.Errorf("%s: %w", Name(at.file), err) // a bare io.EOF would look like the end of a record
	}
	if d := checkPage(c.page, Name(at.file), at.offset); d != nil {
		return &damageError{*d}
	}
	c.loaded = at
	return nil
}

// loadHeader returns the size that the server has given a file.
func (c *cursor) loadHeader(number int64) (size int64, err error) {
	if err := c.load(place{number, 0}); err != nil {
		return 0, err
	}
	if parse.IsZero(c.page) {
		return 0, errNoData
	}
	if d := checkHeader(c.page, number); d != nil {
		return 0, &damageError{*d}
	}
	return int64(min(binary.LittleEndian.Uint64(c.page[24:]), 1<<32)) * PageSize, nil
}

// chunk reads the next one of the file, and returns its first byte.
func (c *cursor) chunk() (byte, error) {
	c.skipPadding()
	within := c.next.offset % PageSize
	if err := c.load(place{c.next.file, c.next.offset - within}); err != nil {
		return 0, err
	}

	if c.visited != nil {
		c.visited[c.next.file] = true
	}

	rest := c.page[within:pageData]
	if rest[0] == 0 {
		return 0, errNoData
	}
	end := chunkHeader + int(binary.LittleEndian.Uint16(rest[1:]))
	if end > len(rest) {
		return 0, c.wrong("a chunk within its page", fmt.Sprintf("%d bytes", end))
	}

	c.data, c.isAfterPadding = rest[chunkHeader:end], kindOf(rest[0]) == paddingRecord
	if c.next.offset += int64(end); end == len(rest) { // the server states that position as the start of the next page
		c.skipPadding()
	}
	return rest[0], nil
}

// skipPadding goes to the next page if no chunk fits into the current one.
func (c *cursor) skipPadding() {
	if within := c.next.offset % PageSize; pageData-within <= chunkHeader {
		c.next.offset += PageSize - within
	}
}

// adopt makes a chunk the current one of its record.
func (c *cursor) adopt(first byte) {
	c.kind, c.isLast = kindOf(first), first&isLastChunk != 0
}

func kindOf(first byte) byte { return first &^ (isContinuation | isLastChunk) }

// fill makes data of the current record available. It returns io.EOF at the end of that.
func (c *cursor) fill() error {
	for len(c.data) == 0 {
		if c.isLast {
			return io.EOF
		}
		if c.skipPadding(); c.next.offset >= c.size {
			if err := c.enterNextFile(); err != nil {
				return err
			}
		}

		first, err := c.chunk()
		switch kind := kindOf(first); {
		case err != nil:
			return err
		case kind == c.kind && first&isContinuation != 0:
			c.adopt(first)
		case kind == stateRecord, kind == paddingRecord: // only these may interrupt a record
			c.data = nil
		default:
			return c.wrong("the rest of a record", "another record")
		}
	}
	return nil
}

// enterNextFile continues a record. Only FLUSH BINARY LOGS shortens a file, after padding. After any other cut, the next file
// would supply the rest of another record.
func (c *cursor) enterNextFile() error {
	allocated, err := c.loadHeader(c.next.file)
	if err != nil {
		return err
	}
	if c.size < allocated && !c.isAfterPadding {
		return truncatedAt(place{c.next.file, c.size})
	}

	c.next = place{c.next.file + 1, PageSize}
	_, err = c.loadHeader(c.next.file)
	return err
}

func truncatedAt(at place) error {
	return &damageError{parse.Damage{File: Name(at.file), Offset: at.offset, Kind: parse.Truncated, Want: "more pages", Got: "the end of the file"}}
}

// numbers reads compressed integers. The lowest 3 bits of each count its further bytes, and 7 means 8 (MariaDB/server mysys/my_compr_int.cc).
func (c *cursor) numbers(out ...*uint64) error {
	for _, n := range out {
		first, err := c.nextByte()
		if err != nil {
			return err
		}
		*n = uint64(first >> 3)

		further := int(first & 7)
		for i := range further + further/7 {
			b, err := c.nextByte()
			if err != nil {
				return err
			}
			*n |= uint64(b) << (5 + 8*i)
		}
	}
	return nil
}

func (c *cursor) nextByte() (byte, error) {
	if err := c.fill(); err == io.EOF {
		return 0, c.wrong("a number", "the end of the record")
	} else if err != nil {
		return 0, err
	}

	b := c.data[0]
	c.data = c.data[1:]
	return b, nil
}
