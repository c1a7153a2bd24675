package aria

import (
	"cmp"
	"errors"
	"io"
)

// extentSize is that of a page number and a count.
const extentSize = 7

var errRow = errors.New("a row is malformed")

// A rowReader follows a row from its head page through its extents (ma_blockrec.c _ma_read_block_record2). It keeps the first error.
type rowReader struct {
	table   *Table
	file    io.ReaderAt
	rest    []byte // of the current page
	extents []byte // those that are not started
	page    int64  // the next one of the current extent
	pages   int    // that are left in it
	hasLeft bool   // the head page
	budget  int64  // bytes that may still be read: no row is larger than its file
	err     error
}

func littleEndian(b []byte) (n int) {
	for i, digit := range b {
		n |= int(digit) << (8 * i)
	}
	return n
}

func hasBit(bits []byte, at int, bit byte) bool { return at < len(bits) && bits[at]&bit != 0 }

// take returns the next bytes of the current page.
func (r *rowReader) take(n int) []byte {
	if n > len(r.rest) {
		r.err = cmp.Or(r.err, errRow)
		return nil
	}
	taken := r.rest[:n:n]
	r.rest = r.rest[n:]
	return taken
}

// count reads one byte, or after 255 two more.
func (r *rowReader) count() int {
	n := littleEndian(r.take(1))
	if n == 255 {
		n = littleEndian(r.take(1))<<8 | littleEndian(r.take(1))
	}
	return n
}

func (r *rowReader) nextPage() {
	const isTail, startsBlob = 0x8000, 0x4000
	r.hasLeft = true
	slot := -1
	if r.pages == 0 {
		if len(r.extents) < extentSize {
			r.err = cmp.Or(r.err, errRow)
			return
		}
		r.page = int64(littleEndian(r.extents[:4])) | int64(r.extents[4])<<32
		r.pages = littleEndian(r.extents[5:extentSize]) &^ startsBlob
		r.extents = r.extents[extentSize:]
		if r.pages&isTail != 0 {
			slot = r.pages &^ isTail
			r.pages = 1
		}
	}
	page, err := r.table.page(r.file, r.page)
	r.page++
	r.pages--
	switch {
	case err != nil:
		r.err = cmp.Or(r.err, err)
	case slot >= 0:
		r.rest = recordAt(page, slot)
	default:
		r.rest = page[fullPageHeader:]
	}
	r.budget -= int64(len(r.rest))
	if r.pages < 0 || r.budget < 0 {
		r.err = cmp.Or(r.err, errRow)
	}
}

// long reads a value that may span pages. It never starts on the head page unless it ends there.
func (r *rowReader) long(n int) []byte {
	if !r.hasLeft && n > len(r.rest) {
		r.rest = nil
	}
	value := []byte{}
	for r.err == nil {
		value = append(value, r.take(min(n-len(value), len(r.rest)))...)
		if len(value) >= n {
			break
		}
		r.nextPage()
	}
	return value
}

// fixed reads a value that is in one page.
func (r *rowReader) fixed(n int) []byte {
	if n > len(r.rest) {
		r.nextPage()
	}
	return r.take(n)
}

// readHeader returns the bits for NULL and for empty values, and the size of the list of lengths.
func (r *rowReader) readHeader() (nulls, empties []byte, lengthBytes int) {
	const hasExtents = 128
	flags := littleEndian(r.take(1))
	for bit, size := range []int{6, 7, 6, 1} { // a transaction, an older version, a deleting transaction, more NULL bits
		r.take(size * (flags >> bit & 1))
	}
	extents := 1
	if flags&hasExtents != 0 {
		extents = r.count()
		r.extents = r.take(extentSize)
	}
	if r.table.hasLengths {
		lengthBytes = r.count()
	}
	if r.table.hasChecksum {
		r.take(1)
	}
	nulls = r.take(r.table.nullBytes)
	empties = r.take(r.table.emptyBytes)
	r.take(r.table.offsetBytes)
	others := r.long(max(0, extents-1) * extentSize) // it may use up the first
	r.extents = append(r.extents, others...)
	return nulls, empties, lengthBytes
}

func (r *rowReader) read() [][]byte {
	const pointerSize = 8
	nulls, empties, lengthBytes := r.readHeader()
	row := make([][]byte, len(r.table.columns))
	fixed := min(r.table.fixedColumns, len(row))
	for _, c := range r.table.columns[:fixed] {
		row[c.number] = r.fixed(c.length)
	}
	lengths := &rowReader{rest: r.long(lengthBytes)}
	length := func(size int) int { return littleEndian(lengths.take(min(max(size, 0), 4))) }
	for _, c := range r.table.columns[fixed:] {
		isString := c.kind == kindChar || c.kind == kindVarChar || c.kind == kindBlob
		switch isEmpty := hasBit(empties, c.emptyAt, c.emptyBit); {
		case hasBit(nulls, c.nullAt, c.nullBit), r.err != nil:
		case isEmpty && isString:
			row[c.number] = []byte{}
		case isEmpty:
			row[c.number] = make([]byte, c.length)
		case c.kind == kindChar:
			row[c.number] = r.long(length(min(1+c.length/256, 2)))
		case c.kind == kindVarChar:
			row[c.number] = r.long(length(c.fillLength))
		case c.kind == kindBlob:
			if r.hasLeft { // each has extents of its own
				r.rest = nil
			}
			row[c.number] = r.long(length(c.length - pointerSize))
		default:
			row[c.number] = r.fixed(c.length)
		}
	}
	r.err = cmp.Or(r.err, lengths.err)
	return row
}
