package innodb

import (
	"cmp"
	"fmt"
	"io"
	"slices"
)

// An extent is the part of a log file that holds records.
type extent struct {
	file   File
	start  int64  // file offset of its first byte
	length uint64 // bytes
}

// A ring is what is written over and over: the extents of the log files, one
// after the other.
type ring struct {
	extents []extent
	length  uint64 // bytes of all
	lsn     uint64 // LSN of the first byte of the first extent, some lap ago

	isLinear bool // it is an archive, which has one lap and no sequence bit
}

func newRing(lsn uint64, extents ...extent) ring {
	g := ring{extents: extents, lsn: lsn}
	for _, e := range extents {
		g.length += e.length
	}
	return g
}

// locate returns the file and the offset of an LSN, and how many
// bytes follow in that file.
func (g ring) locate(lsn uint64) (f File, offset int64, left uint64) {
	at := (lsn - g.lsn) % g.length
	i := 0
	for ; at >= g.extents[i].length; i++ {
		at -= g.extents[i].length
	}
	e := g.extents[i]
	return e.file, e.start + int64(at), e.length - at
}

// bit returns the sequence bit of an LSN (MariaDB
// storage/innobase/include/log0log.h log_t::get_sequence_bit).
func (g ring) bit(lsn uint64) byte { return byte((lsn-g.lsn)/g.length&1) ^ 1 }

// isOfLap reports whether the end byte of a mini-transaction belongs to the lap of its LSN.
func (g ring) isOfLap(end byte, lsn uint64) bool { return g.isLinear || end == g.bit(lsn) }

// A beginning is an extent that begins at an LSN of its own.
type beginning struct {
	extent
	lsn uint64
}

// chain puts files in a row, from that which holds lsn on, as far as they
// follow each other. ok is false if no file holds it.
func chain(files []beginning, lsn uint64) (g ring, ok bool) {
	slices.SortStableFunc(files, func(a, b beginning) int { return cmp.Compare(a.lsn, b.lsn) })
	for _, f := range files {
		next := lsn >= f.lsn && lsn-f.lsn < f.length
		if ok {
			next = f.lsn == g.lsn+g.length
		}
		if next {
			if !ok {
				g, ok = ring{lsn: f.lsn}, true
			}
			g.extents, g.length = append(g.extents, f.extent), g.length+f.length
		}
	}
	return g, ok
}

// windowSize is how much of a log is in memory; it holds the longest
// mini-transaction several times.
const windowSize = 4 << 20

// readAhead is the size of a sequential read. It fits the processor's second-level cache.
const readAhead = 256 << 10

// A window shows a ring in the order of LSNs, so that nobody else sees where
// it wraps.
type window struct {
	ring
	buf   []byte
	at    int    // of the byte of lsn in buf
	end   int    // of what is read
	lsn   uint64 // of buf[at]
	limit uint64 // LSN at which nothing more may be read: a lap after the start
}

// newWindow returns a window in front of lsn. buf is its memory, of
// windowLength bytes.
func newWindow(g ring, lsn uint64, buf []byte) *window {
	w := &window{ring: g, buf: buf, lsn: lsn, limit: lsn + g.length}
	if g.isLinear {
		w.limit = max(lsn, g.lsn+g.length)
	}
	return w
}

func windowLength(g ring) uint64 { return min(windowSize, g.length) }

// bytes returns what is in memory from lsn on.
func (w *window) bytes() []byte { return w.buf[w.at:w.end] }

// more fills the window. It reports false at the limit, and when the window is full.
func (w *window) more() (bool, error) { return w.readUpTo(len(w.buf)) }

// readUpTo is more for at most size bytes.
func (w *window) readUpTo(size int) (bool, error) {
	copy(w.buf, w.buf[w.at:w.end])
	w.end -= w.at
	w.at = 0
	next := w.lsn + uint64(w.end)
	n := min(uint64(size), uint64(len(w.buf)-w.end), w.limit-next)
	if n == 0 {
		return false, nil
	}
	for n > 0 {
		f, offset, left := w.locate(next)
		part := min(n, left)
		if err := readFull(f, w.buf[w.end:w.end+int(part)], offset); err != nil {
			return false, fmt.Errorf("read %s: %w", f.Name, err)
		}
		w.end += int(part)
		next += part
		n -= part
	}
	return true, nil
}

// skip goes on to the byte n after lsn.
func (w *window) skip(n int) {
	w.at += n
	w.lsn += uint64(n)
}

// readFull reads len(p) bytes at offset at. A file that is shorter than its
// announced size is read as zero bytes after its end.
func readFull(f File, p []byte, at int64) error {
	n, err := f.At.ReadAt(p, at)
	if n < len(p) && (err == io.EOF || err == io.ErrUnexpectedEOF) {
		clear(p[n:])
		return nil
	}
	if n == len(p) {
		return nil
	}
	return err
}
