package innodb

import (
	"bufio"
	"encoding/binary"
	"errors"
	"io"
	"sync"

	"github.com/lastwrite/lastwrite/parse"
)

// The most that the lists of a Result hold.
const (
	MaxDamage = 64
	MaxNewest = 16
)

// A Result is what Verify found in one file.
type Result struct {
	File  string
	Space Space  // from page 0, or guessed
	First uint32 // number of the first page; 0 but for the second file of a tablespace, and so on
	Pages uint64 // whole pages in the file

	// Guessed tells that page 0 did not say what the file is: Space is the
	// format in which most pages are good. With Unknown there is no such format,
	// and no page was counted.
	Guessed, Unknown bool

	Kinds       map[Kind]uint64 // pages by kind, without the next two
	Doublewrite uint64          // pages in the doublewrite area, which belong to other places
	FreeBad     uint64          // damaged pages that the tablespace does not use
	Encrypted   uint64          // pages with a key version, whatever their kind

	Damage    []parse.Damage // the first MaxDamage, by offset
	Damaged   uint64         // pages with damage, all of them
	Displaced uint64         // of these, pages that are whole and belong elsewhere
	BadPages  []BadPage      // the first MaxDamage

	// Blank are the pages that are in use and contain only zeros. They are damage unless the redo
	// log initializes or frees them; see CountBlank.
	Blank []PageRun

	// Newest are the good pages with the greatest LSN, the greatest first. A
	// page that is newer than the end of the redo log is not from the same
	// moment as the log.
	Newest []PageLSN

	// FirstLSNs are those of the first pages, which are all that a small table has.
	FirstLSNs [8]uint64

	// Copies are the pages in the doublewrite area, at most two extents. A start
	// of the server mends a damaged page from a good copy.
	Copies []PageCopy
}

// A BadPage is a page with damage.
type BadPage struct {
	Number uint32
	Offset int64 // in the file
	Verdict
}

// A PageLSN is a page and its LSN.
type PageLSN struct {
	Number uint32
	LSN    uint64
}

// A PageCopy is a page in the doublewrite area.
type PageCopy struct {
	SpaceID, Number uint32
	LSN             uint64
	Good            bool // the checksum of the copy holds
}

// A verifier checks the pages of one file of a tablespace.
type verifier struct {
	result    Result
	offset    int64 // of the next page
	zeros     int64 // zero bytes that the file begins with, in whole MiB
	zeroStart bool  // page 0 has no other
	areas     *doublewrite
	inodes    map[uint32][]byte // the inode pages in the first extent of the system tablespace
	limit     uint32            // FSP_FREE_LIMIT, 0 without a good first page
	extents   []byte            // the descriptor page for the pages to come, empty if it is damaged
}

// pageBuffers spares each of many small tables an allocation as large as a page.
var pageBuffers = sync.Pool{New: func() any { return new([MaxPageSize]byte) }}

// Verify checks the pages of a file of size bytes, which in hands out from the
// first byte to the last; at reads the same file at random. A file that is
// shorter than its tablespace is damage. The error is about reading. Memory does
// not grow with the file.
func Verify(in io.Reader, at io.ReaderAt, size int64, file string) (Result, error) {
	if c, ok := at.(Checked); ok && c.CheckResult() != nil {
		return c.CheckResult().named(file), nil
	}
	v := &verifier{result: Result{File: file, Kinds: map[Kind]uint64{}}}
	descriptors := pageBuffers.Get().(*[MaxPageSize]byte)
	defer pageBuffers.Put(descriptors)
	v.extents = descriptors[:0]

	skipping, maySkip := at.(Skippable)
	if maySkip || !v.settleFromBuffer(in, size) {
		if err := v.settle(at, size); err != nil {
			return v.result, err
		}
	}
	if maySkip && !v.result.Unknown {
		err := v.checkSkipping(skipping, size)
		return v.result, err
	}

	pageSize := v.result.Space.Physical
	pages := bufio.NewReaderSize(in, pageSize) // in itself if it has a buffer: pages are checked in place
	for !v.result.Unknown {
		page, err := pages.Peek(pageSize)
		if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
			v.end(len(page))
			return v.result, nil
		}
		if err != nil {
			return v.result, err
		}
		v.page(page)
		_, _ = pages.Discard(pageSize) // it is buffered
	}
	v.damage(parse.Damage{Span: parse.Span{File: file, Field: "page[0]"}, Kind: parse.BadMagic, Want: "a tablespace", Got: "no valid page in any format"})
	return v.result, nil
}

func (v *verifier) page(page []byte) {
	r := &v.result
	number, offset := r.First+uint32(r.Pages), v.offset
	if r.Pages < uint64(len(r.FirstLSNs)) {
		r.FirstLSNs[r.Pages] = binary.BigEndian.Uint64(page[offLSN:])
	}
	r.Pages++
	v.offset += int64(len(page))
	if v.areas.has(number) {
		r.Doublewrite++
		r.Copies = addCopy(r.Copies, page)
		return
	}
	verdict := r.Space.Check(page, number)
	v.learn(page, number, verdict)
	switch {
	case verdict.Kind == Zero && v.inUse(number):
		r.addBlank(number)
	case verdict.Good():
		r.addNewest(number, verdict)
	case v.free(number):
		r.FreeBad++
		return
	default:
		r.Damaged++
		if verdict.Displaced() {
			r.Displaced++
		}
		if len(r.BadPages) < MaxDamage {
			r.BadPages = append(r.BadPages, BadPage{number, offset, verdict})
		}
		v.damage(pageDamage(r.File, offset, page, number, verdict))
	}
	r.addKind(verdict)
}

func (r *Result) addKind(verdict Verdict) {
	r.Kinds[verdict.Kind]++
	if verdict.Encrypted {
		r.Encrypted++
	}
}

func (v *verifier) damage(d parse.Damage) {
	if len(v.result.Damage) < MaxDamage {
		v.result.Damage = append(v.result.Damage, d)
	}
}

// addNewest keeps the pages with the greatest LSN, and among equals the first of the file.
func (r *Result) addNewest(number uint32, verdict Verdict) {
	list, lsn := r.Newest, verdict.Header.LSN
	at := len(list)
	for at > 0 && (list[at-1].LSN < lsn || list[at-1].LSN == lsn && list[at-1].Number > number) {
		at--
	}
	if at == MaxNewest || verdict.Kind == Zero {
		return
	}
	if len(list) < MaxNewest {
		list = append(list, PageLSN{})
	}
	copy(list[at+1:], list[at:])
	list[at] = PageLSN{number, lsn}
	r.Newest = list
}
