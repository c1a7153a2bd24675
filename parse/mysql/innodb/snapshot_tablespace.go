package innodb

import (
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"iter"
	"maps"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/lastwrite/lastwrite/kit/filememo"
)

// ErrEncrypted is the result of reading an encrypted page without its key.
var ErrEncrypted = errors.New("it is encrypted")

// A Tablespace reads the pages of one tablespace of a Snapshot.
type Tablespace struct {
	spaceFiles
	snapshot *Snapshot
	checked  *tally // for a later Verify of the file, or nil

	usedCopy, isAhead atomic.Bool

	findCipher sync.Once
	cipher     *pageCipher
}

// Tablespace opens a file. id is the space id that the dictionary has for it, or NoID; it is used if the file
// does not show one. The file may be empty if the redo log creates it.
func (s *Snapshot) Tablespace(f File, id uint32) (*Tablespace, error) {
	var v verifier
	if err := v.settle(f.At, f.Size); err != nil {
		return nil, err
	}
	t := &Tablespace{spaceFiles: spaceFiles{v.result.Space, []File{f}}, snapshot: s}
	if !v.result.Guessed {
		t.checked = filememo.Of[tally](f.At)
		return t, nil
	}
	if t.ID == 0 || t.ID == NoID {
		t.ID = id
	}
	if redo := s.redo[t.ID][0]; redo != nil && redo.isFresh {
		page := make([]byte, s.pageSize)
		redo.apply(pageID{t.ID, 0}, page, 0)
		if space, ok := ReadSpace(page); ok {
			t.Space = space
			return t, nil
		}
	}
	if v.result.Unknown || v.zeros >= f.Size {
		return nil, fmt.Errorf("%s has no readable page", f.Name)
	}
	if t.Compressed {
		t.Logical = max(cmp.Or(s.pageSize, t.Logical), t.Physical)
	}
	return t, nil
}

// Format returns the id and the page sizes.
func (t *Tablespace) Format() Space { return t.Space }

// Name returns that of its first file.
func (t *Tablespace) Name() string { return t.files[0].Name }

// Size returns the bytes of its files.
func (t *Tablespace) Size() (n int64) {
	for _, f := range t.files {
		n += f.Size
	}
	return n
}

// UsedDoublewrite reports whether a page that was read so far came from the doublewrite buffer.
func (t *Tablespace) UsedDoublewrite() bool { return t.usedCopy.Load() }

// IsAhead reports whether a page that was read so far is newer than the end of the redo log.
func (t *Tablespace) IsAhead() bool { return t.isAhead.Load() }

// Numbers lists the pages that are in the files or that the redo log adds.
func (t *Tablespace) Numbers() iter.Seq[uint32] {
	return func(yield func(uint32) bool) {
		stored := uint32(t.Size() / int64(t.Physical))
		for number := range stored {
			if !yield(number) {
				return
			}
		}
		for _, number := range slices.Sorted(maps.Keys(t.snapshot.redo[t.ID])) {
			if number >= stored && !yield(number) {
				return
			}
		}
	}
}

// Read fills page, which has the physical size, with a verified and recovered page. It reverses page
// compression, but not ROW_FORMAT=COMPRESSED.
func (t *Tablespace) Read(number uint32, page []byte) error { return t.readWith(t.read, number, page) }

// A pageReader is spaceFiles.read, or a substitute.
type pageReader func(number uint32, page []byte) (f File, at int64, err error)

func (t *Tablespace) readWith(read pageReader, number uint32, page []byte) error {
	redo := t.snapshot.redo[t.ID][number]
	var lsn uint64
	if redo == nil || !redo.isFresh {
		if err := t.readStored(read, number, page); err != nil {
			return err
		}
		if lsn = binary.BigEndian.Uint64(page[offLSN:]); t.snapshot.end != 0 && lsn > t.snapshot.end {
			t.isAhead.Store(true)
		}
	}
	if redo != nil && !redo.apply(pageID{t.ID, number}, page, lsn) {
		return errors.New("the redo log does not fit it")
	}
	return nil
}

// ReadUnverified is Read, but also accepts a page whose checksum is wrong if its header is that of this page.
// Any of its bytes may be wrong.
func (t *Tablespace) ReadUnverified(number uint32, page []byte) error {
	damage := t.Read(number, page)
	if damage == nil {
		return nil
	}
	if _, _, err := t.read(number, page); err != nil {
		return err
	}
	v := t.Check(page, number)
	if v.Good() || v.Header.Number != number || v.Header.SpaceID != t.ID {
		return damage
	}
	if redo := t.snapshot.redo[t.ID][number]; redo != nil && !redo.apply(pageID{t.ID, number}, page, v.Header.LSN) {
		return damage
	}
	return nil
}

func (t *Tablespace) readStored(read pageReader, number uint32, page []byte) error {
	isDamaged := false
	f, at, err := read(number, page)
	switch {
	case err != nil:
		clear(page)
	case at >= f.Size:
		err = errors.New("the file ends before it")
	default:
		verdict := t.Check(page, number)
		if at+int64(len(page)) <= f.Size { // a page that is cut may have lost only zeros
			t.checked.add(t.Space, number, verdict)
		}
		err = t.decodeChecked(number, page, verdict)
		isDamaged = !verdict.Good()
	}
	if err != nil && !errors.Is(err, ErrEncrypted) && t.restore(number, page) {
		t.usedCopy.Store(true)
		return nil
	}
	if isDamaged {
		t.snapshot.damaged.Store(f.Name, true)
	}
	return err
}

// DamagedFiles returns the sorted names of the files in which a read has met a damaged page that no recovery restores.
func (s *Snapshot) DamagedFiles() (names []string) {
	for name := range s.damaged.Range {
		names = append(names, name.(string))
	}
	slices.Sort(names)
	return names
}

func (t *Tablespace) decode(number uint32, page []byte) error {
	return t.decodeChecked(number, page, t.Check(page, number))
}

func (t *Tablespace) decodeChecked(number uint32, page []byte, v Verdict) error {
	switch {
	case v.Displaced():
		return errors.New("another page is in its place")
	case !v.Good():
		return errors.New("its checksum is wrong")
	case v.Kind == Zero:
		return errors.New("it contains only zeros")
	case encrypted(v, pageID{t.ID, number}):
		return t.decrypt(number, page)
	}
	return t.decompress(page)
}

// restore replaces a damaged page with a doublewrite copy that is proven to be current: the log has all
// changes since the copy, or the remains of the page show its LSN.
func (t *Tablespace) restore(number uint32, page []byte) bool {
	trailer := len(page) - 4
	if t.FullCRC32 {
		trailer -= 4
	}
	remains, _ := ParseHeader(page)
	lowLSN := uint32(remains.LSN)
	if remains.Number != number || remains.LSN == 0 {
		lowLSN = binary.BigEndian.Uint32(page[trailer:])
	}
	for _, c := range t.snapshot.copies[number] {
		isCovered := t.snapshot.checkpoint <= c.lsn && c.lsn <= t.snapshot.end
		if !isCovered && uint32(c.lsn) != lowLSN {
			continue
		}
		if readFull(c.file, page, c.at) == nil && t.decode(number, page) == nil && binary.BigEndian.Uint32(page[offSpaceID:]) == t.ID {
			return true
		}
	}
	return false
}

// Allocation returns a function that looks pages up in the extent descriptors (MariaDB
// storage/innobase/fsp/fsp0fsp.cc fseg_page_is_allocated). It is fastest for ascending numbers.
func (t *Tablespace) Allocation() func(number uint32) (isFree, isKnown bool) {
	const state, unused, free = 20, 0, 1
	page, loaded, isReadable := make([]byte, t.Physical), uint32(noPage), false
	extent := extentPages(t.Logical)
	return func(number uint32) (isFree, isKnown bool) {
		within := number % uint32(t.Physical)
		if loaded != number-within {
			loaded = number - within
			isReadable = t.Read(loaded, page) == nil
		}
		if !isReadable {
			return false, false
		}
		descriptor, bit := page[xdesStart+xdesSize(extent)*int(within/extent):], within%extent*2
		use := binary.BigEndian.Uint32(descriptor[state:])
		return use == unused || use == free || descriptor[xdesBitmap+bit/8]>>(bit%8)&1 != 0, true
	}
}

// A ReadAhead is a Tablespace that reads adjacent pages with one call. It serves one goroutine.
type ReadAhead struct {
	*Tablespace
	planned []uint32
	first   uint32 // of the pages in run
	run     []byte
}

// Plan announces the pages that will be read next, in their order. Others may be read between them.
func (r *ReadAhead) Plan(numbers []uint32) { r.planned = numbers }

// Read is that of Tablespace.
func (r *ReadAhead) Read(number uint32, page []byte) error {
	if len(r.planned) > 0 && r.planned[0] == number {
		if !r.has(number) {
			r.readRun()
		}
		r.planned = r.planned[1:]
	}
	return r.readWith(r.fromRun, number, page)
}

// Release lets another reader use the buffer.
func (r *ReadAhead) Release() {
	if r.run != nil {
		runBuffers.Put((*[runBytes]byte)(r.run[:runBytes]))
		r.run = nil
	}
}

func (r *ReadAhead) has(number uint32) bool { return number-r.first < uint32(len(r.run)/r.Physical) }

// readRun reads the adjacent pages at the start of the plan. If that fails, they are read singly: a bad sector must cost only its own page.
func (r *ReadAhead) readRun() {
	r.first, r.run = r.planned[0], r.run[:0]
	count := 1
	for count < min(len(r.planned), runBytes/r.Physical) && r.planned[count] == r.first+uint32(count) {
		count++
	}
	size := count * r.Physical
	f, at, ok := r.locate(r.first)
	if count == 1 || !ok || at+int64(size) > f.Size {
		return
	}

	if r.run == nil {
		r.run = runBuffers.Get().(*[runBytes]byte)[:0]
	}
	if readFull(f, r.run[:size], at) == nil {
		r.run = r.run[:size]
	}
}

func (r *ReadAhead) fromRun(number uint32, page []byte) (File, int64, error) {
	if !r.has(number) {
		return r.read(number, page)
	}
	copy(page, r.run[int(number-r.first)*r.Physical:])
	f, at, _ := r.locate(number)
	return f, at, nil
}
