package sqlite

import (
	"bufio"
	"encoding/binary"
	"errors"
	"io"
	"slices"

	"github.com/lastwrite/lastwrite/parse"
)

// MaxPages is the most that an image has: 8 GiB with the page size of the servers.
const MaxPages = 2 << 20

// defaultPageSize is that of SQLite.
const defaultPageSize = 4096

// An Image is a database that need not fit in memory. Its copies share their pages. It is not safe for concurrent use.
type Image struct {
	store *store
	slots []int32 // of each page, plus 1; 0 for one that was never written, which is zero
	// firstOwn is the first slot that no other image can have. Such a page is changed in place.
	firstOwn int
}

// NewImage returns a database without pages.
func NewImage(pageSize int, temp parse.TempFiles) *Image {
	return &Image{store: &store{pageSize: pageSize, create: temp}}
}

// pageSizeOf returns the page size of a database that starts with some bytes.
func pageSizeOf(start []byte) int {
	if header, _ := ReadHeader(start, "", 0); header.PageSize >= minUsable && header.PageSize <= maxPageSize { // its other fields may be damaged
		return int(header.PageSize)
	}
	return defaultPageSize
}

// ImageOf returns the whole pages of a database in memory, which it neither copies nor changes.
func ImageOf(main []byte) *Image {
	m := NewImage(pageSizeOf(main), nil)
	for page := range slices.Chunk(main[:len(main)-len(main)%m.PageSize()], m.PageSize()) {
		m.store.held, m.store.kinds = append(m.store.held, page), append(m.store.kinds, page[0])
		m.slots = append(m.slots, int32(len(m.store.held)))
	}
	m.firstOwn = len(m.slots)
	return m
}

// ReadImage copies the whole pages of a database file.
func ReadImage(r io.Reader, temp parse.TempFiles) (*Image, error) {
	in := bufio.NewReaderSize(r, batchSize)
	start, _ := in.Peek(HeaderSize) // the first page fails in the same way
	m := NewImage(pageSizeOf(start), temp)

	page := make([]byte, m.PageSize())
	for number := uint64(1); m.Err() == nil; number++ {
		switch _, err := io.ReadFull(in, page); {
		case errors.Is(err, io.EOF), errors.Is(err, io.ErrUnexpectedEOF):
			return m, nil
		case err != nil:
			return nil, err
		case number > MaxPages:
			return nil, ErrTooLarge
		}
		m.Put(number, page)
	}
	return nil, m.Err()
}

// Clone returns a copy that can be changed.
func (m *Image) Clone() *Image {
	m.firstOwn = len(m.store.kinds)
	return &Image{store: m.store, slots: slices.Clone(m.slots), firstOwn: m.firstOwn}
}

// Close frees the temporary file of an image and of all its copies.
func (m *Image) Close() { m.store.close() }

// Err returns the error of the temporary file. After one, no result that was made of the image counts.
func (m *Image) Err() error { return m.store.err }

// PageSize returns the bytes of one page.
func (m *Image) PageSize() int { return m.store.pageSize }

// Pages returns the number of the last page.
func (m *Image) Pages() int64 { return int64(len(m.slots)) }

// Size returns the bytes of all pages.
func (m *Image) Size() int64 { return m.Pages() * int64(m.PageSize()) }

// Put copies a version of a page. It ignores one of another size, or with an impossible number: the database then fails its check.
func (m *Image) Put(number uint64, page []byte) {
	if number == 0 || number > MaxPages || len(page) != m.PageSize() {
		return
	}
	if int(number) > len(m.slots) {
		m.resize(int(number))
	}

	if slot := int(m.slots[number-1]) - 1; slot >= m.firstOwn {
		m.store.overwrite(slot, page)
	} else {
		m.slots[number-1] = int32(m.store.add(page) + 1)
	}
}

func (m *Image) resize(pages int) {
	m.slots = append(m.slots, make([]int32, max(0, pages-len(m.slots)))...)[:pages]
}

// has reports whether a page was written.
func (m *Image) has(number int64) bool {
	return number >= 1 && number <= m.Pages() && m.slots[number-1] > 0
}

// kindOf returns the first byte of a page without reading it.
func (m *Image) kindOf(number int64) byte {
	if !m.has(number) {
		return 0
	}
	return m.store.kinds[m.slots[number-1]-1]
}

func (m *Image) read(number int64, page []byte) {
	if m.has(number) {
		m.store.read(int(m.slots[number-1])-1, page)
	} else {
		clear(page)
	}
}

// Page returns a copy of a page, nil for a number outside the database.
func (m *Image) Page(number int64) []byte {
	if number < 1 || number > m.Pages() {
		return nil
	}
	page := make([]byte, m.PageSize())
	m.read(number, page)
	return page
}

// change replaces a page with a changed copy.
func (m *Image) change(number int64, edit func(page []byte)) {
	if page := m.Page(number); page != nil {
		edit(page)
		m.Put(uint64(number), page)
	}
}

// CountPagesInHeader makes page 1 agree with the size of the image.
func (m *Image) CountPagesInHeader() {
	m.change(1, func(first []byte) { binary.BigEndian.PutUint32(first[pageCountOffset:], uint32(m.Pages())) })
}

// Writes is the Writes of the pages that were written, in the order of their numbers.
func (m *Image) Writes(put func(number uint64, page []byte)) error { return m.each(anyKind, put) }

func (m *Image) each(kind byte, put func(number uint64, page []byte)) error {
	page := make([]byte, m.PageSize())
	for number := int64(1); number <= m.Pages(); number++ {
		switch {
		case !m.has(number):
		case kind == anyKind || number == 1 || m.kindOf(number) == kind:
			m.read(number, page)
			put(uint64(number), page)
		default:
			put(uint64(number), nil)
		}
	}
	return m.Err()
}

// ReadAt reads the image as a file.
func (m *Image) ReadAt(b []byte, offset int64) (n int, err error) {
	size := int64(m.PageSize())
	for at := offset; n < len(b) && at < m.Size(); at = offset + int64(n) {
		if rest := b[n:]; at%size == 0 && int64(len(rest)) >= size {
			m.read(at/size+1, rest[:size])
			n += int(size)
		} else {
			n += copy(rest, m.Page(at/size + 1)[at%size:])
		}
	}
	if m.Err() == nil && n < len(b) {
		return n, io.EOF
	}
	return n, m.Err()
}
