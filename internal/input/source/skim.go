package source

import (
	"encoding/binary"
	"errors"
	"math"
	"slices"
	"sync/atomic"

	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
)

const (
	// pageHeader is the part of each page that is kept: it has the LSN, which is compared with the redo log, and the page's place in its index.
	pageHeader = innodb.IndexHeaderSize
	// headerBuffer is how many bytes of headers are written at once.
	headerBuffer = 32 << 10
	// maxSkimming is how many files are checked at a time. A stream has as many open as its backup had threads.
	maxSkimming = 256
)

// A skimmer checks the pages of a tablespace while it is unpacked, and keeps only what an analysis
// reads later: the first page, the extent descriptors, the upper levels of indexes, the last page in use, and all page headers.
type skimmer struct {
	*memberWriter
	checker  *innodb.Checker // nil after abandon
	file     *skimmed
	headers  []byte // not yet stored
	lastUsed []byte
	lastAt   int64
	lastCopy []byte // the storage of lastUsed between two calls
	err      error
}

// newSkimmer returns nil for a file that is kept whole, because it is small or its first page is not valid.
func newSkimmer(w *memberWriter, head []byte) *skimmer {
	s := &skimmer{memberWriter: w}
	if len(head) <= innodb.MaxPageSize {
		return nil
	}
	if s.checker = innodb.NewChecker(head, s.visit); s.checker == nil {
		return nil
	}
	space, _ := innodb.ReadSpace(head) // the checker has read it
	s.file = &skimmed{archive: w.archive, number: w.number, kept: w.content, pageSize: int64(space.Physical), firstPage: int64(space.Logical)}
	w.skimming++
	return s
}

func (s *skimmer) add(p []byte, offset int64) error {
	if s.checker == nil {
		return s.spool.append(s.content, p, offset)
	}
	s.checker.Add(p)
	s.lastCopy = append(s.lastCopy[:0], s.lastUsed...) // p is used again
	s.lastUsed = s.lastCopy
	if len(s.headers) >= headerBuffer {
		s.storeHeaders()
	}
	return s.err
}

func (s *skimmer) visit(page []byte, offset int64, inUse bool) {
	s.headers = append(s.headers, page[:pageHeader]...)
	size := s.file.pageSize
	switch hasDescriptors := offset/size%size == 0; {
	case hasDescriptors, offset < s.file.firstPage, isDefinitionPage(page), inUse && isAboveOrFirstLeaf(page):
		s.keep(s.content, page, offset)
	case inUse:
		s.lastUsed = page
		s.lastAt = offset
	}
}

// isDefinitionPage reports whether a page has the definition of a MySQL 8 table, which dump reads from every
// tablespace (MySQL storage/innobase/include/fil0fil.h FIL_PAGE_SDI, FIL_PAGE_SDI_BLOB, FIL_PAGE_SDI_ZBLOB).
func isDefinitionPage(page []byte) bool {
	const index, blob, compressedBlob = 17853, 18, 19
	h, _ := innodb.ParseHeader(page) // it is a whole page
	return h.Type == index || h.Type == blob || h.Type == compressedBlob
}

// isAboveOrFirstLeaf reports whether opening an index reads a page, as dump --list does (MariaDB storage/innobase/include/fil0fil.h
// FIL_PAGE_PREV, page0page.h PAGE_LEVEL). The level of an encrypted page is random.
func isAboveOrFirstLeaf(page []byte) bool {
	const offPrevious, offLevel, highestLevel = 8, 64, 16
	h, _ := innodb.ParseHeader(page) // it is a whole page
	level := binary.BigEndian.Uint16(page[offLevel:])
	isFirst := binary.BigEndian.Uint32(page[offPrevious:]) == math.MaxUint32
	return h.Type == innodb.TypeIndex && (isFirst || 0 < level && level <= highestLevel)
}

func (s *skimmer) keep(f *scattered, p []byte, offset int64) {
	if s.err == nil && len(p) > 0 {
		s.err = s.spool.append(f, p, offset)
	}
}

func (s *skimmer) storeHeaders() {
	s.keep(&s.file.headers, s.headers, s.file.headerBytes)
	s.file.headerBytes += int64(len(s.headers))
	s.headers = s.headers[:0]
}

// abandon ends the check of a file whose bytes do not come in order.
func (s *skimmer) abandon() {
	s.checker = nil
	s.file.headerBytes = 0
}

func (s *skimmer) finish() (*skimmed, error) {
	s.skimming--
	s.file.size = s.size
	s.skimmed = append(s.skimmed, s.file)
	if s.checker != nil {
		s.storeHeaders()
		s.keep(s.content, s.lastUsed, s.lastAt)
		s.file.result = s.checker.Finish()
	}
	return s.file, s.err
}

// A skimmed file is a tablespace of which most pages were not stored. Reading one of those unpacks it again.
type skimmed struct {
	archive             *archive
	number              int // see memberWriter
	size                int64
	pageSize, firstPage int64
	kept                *scattered
	headers             scattered // one after the other
	headerBytes         int64
	result              *innodb.Result
	whole               atomic.Pointer[scattered]
	announced           []int64                   // see Prefetch; guarded by archive.fetching
	prefetched          atomic.Pointer[scattered] // those pages
}

// ReadAt implements io.ReaderAt.
func (f *skimmed) ReadAt(p []byte, offset int64) (int, error) {
	if f.whole.Load() == nil {
		if n, err := f.kept.ReadAt(p, offset); !errors.Is(err, errNotStored) {
			return n, err
		}
		within := offset % f.pageSize
		if first := f.pageSize - within; int64(len(p)) > first { // each page may be stored in another place
			return f.readInTwo(p, offset, first)
		}
		if at := offset/f.pageSize*pageHeader + within; within+int64(len(p)) <= pageHeader && at < f.headerBytes {
			return f.headers.ReadAt(p, at)
		}
		if err := f.archive.fetchAnnounced(f); err != nil {
			return 0, err
		}
		if pages := f.prefetched.Load(); pages != nil {
			if n, err := pages.ReadAt(p, offset); !errors.Is(err, errNotStored) {
				return n, err
			}
		}
		if err := f.archive.fetchOnDemand(f); err != nil {
			return 0, err
		}
	}
	return f.whole.Load().ReadAt(p, offset)
}

func (f *skimmed) readInTwo(p []byte, offset, first int64) (int, error) {
	n, err := f.ReadAt(p[:first], offset)
	if err != nil {
		return n, err
	}
	rest, err := f.ReadAt(p[first:], offset+first)
	return n + rest, err
}

// CheckResult implements innodb.Checked.
func (x *extent) CheckResult() *innodb.Result {
	if f, ok := x.parts.(*skimmed); ok {
		return f.result
	}
	return nil
}

// CheckResult implements innodb.Checked.
func (f *file) CheckResult() *innodb.Result { return f.extent.CheckResult() }

// A pruned store lists some of its directories as empty.
type pruned struct {
	store
	skipped []string
}

// Skip makes directories of the tree appear empty.
func (t *Tree) Skip(dirs []string) {
	if len(dirs) == 0 {
		return
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	clear(t.listings)
	t.store = &pruned{t.store, dirs}
}

func (p *pruned) list(name string) ([]entry, error) {
	if slices.Contains(p.skipped, name) {
		return nil, nil
	}
	return p.store.list(name)
}
