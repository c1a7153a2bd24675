package innodb

import (
	"bufio"
	"io"
	"slices"

	"github.com/lastwrite/lastwrite/parse"
)

// guessAfter is how many bytes of a file are looked at together when page 0
// does not tell the format.
const guessAfter = 1 << 20

// settleFromBuffer takes the format from an intact first page that in has buffered anyway, and reports whether it could.
func (v *verifier) settleFromBuffer(in io.Reader, size int64) bool {
	buffered, isBuffered := in.(*bufio.Reader)
	if !isBuffered {
		return false
	}

	head, _ := buffered.Peek(int(min(size, MaxPageSize))) // the next read returns an error again
	space, _, isGood := declaredSpace(head)
	if isGood {
		v.result.Space = space
	}
	return isGood
}

// settle finds out the format of a file: page 0 tells it, or else the pages of the
// first MiB that has anything but zero bytes.
func (v *verifier) settle(at io.ReaderAt, size int64) error {
	buffer := pageBuffers.Get().(*[MaxPageSize]byte)
	defer pageBuffers.Put(buffer)

	r := &v.result
	head, err := firstPageBytes(File{At: at, Size: size}, buffer)
	if err != nil {
		return err
	}
	s, ok, isGood := declaredSpace(head)
	if isGood {
		r.Space = s
		return nil
	}

	length := int(min(size, guessAfter))
	head = slices.Grow(buffer[:0], length)[:length]
	if err := readFull(File{At: at}, head, 0); err != nil {
		return err
	}
	r.Guessed = true
	for parse.IsZero(head) {
		v.zeros += int64(len(head))
		v.zeros += holeAt(at, v.zeros) / guessAfter * guessAfter
		if head = head[:min(int64(len(head)), size-v.zeros)]; len(head) == 0 {
			r.Space = Space{Logical: 16 << 10, Physical: 16 << 10}
			return nil
		}
		if err := readFull(File{At: at}, head, v.zeros); err != nil {
			return err
		}
	}
	r.Space, r.First = v.guess(head, s, ok && v.zeros == 0)
	r.Unknown = r.Space.Physical == 0
	v.zeroStart = v.zeros > 0 || parse.IsZero(head[:min(len(head), r.Space.Physical)])
	return nil
}

// declaredSpace returns the format that the first page of a file states, whether there is such a
// statement, and whether the page is intact.
func declaredSpace(head []byte) (s Space, ok, isGood bool) {
	s, ok = ReadSpace(head)
	h, _ := ParseHeader(head)
	named := h.Type == TypeFSPHeader || h.Type == TypeAllocated // MySQL before 5.1 writes no type
	ok = ok && h.Number == 0 && named && len(head) >= s.Physical
	if !ok {
		return s, false, false
	}
	verdict := s.Check(head[:s.Physical], 0)
	return s, true, verdict.Good() && verdict.Kind != Zero
}

// formats are those that a page can have on a server with pages of that size.
func formats(logical int) []Space {
	out := []Space{
		{Logical: logical, Physical: logical, FullCRC32: true},
		{Logical: logical, Physical: logical, PageCompressed: true},
	}
	for size := min(logical, maxZipSize); size >= minZipSize; size /= 2 {
		out = append(out, Space{Logical: logical, Physical: size, Compressed: true})
	}
	return out
}

// guess returns the format in which most bytes of the head belong to good
// pages, and the number of the file's first page. declared is what page 0 says,
// though it is damaged; ok tells that this is a format at all. The result has
// no page size if no page is good in any format.
func (v *verifier) guess(head []byte, declared Space, ok bool) (best Space, first uint32) {
	var candidates []Space
	if ok {
		candidates = append(candidates, declared)
	}
	for _, size := range []int{16 << 10, 4 << 10, 8 << 10, 32 << 10, 64 << 10} {
		candidates = append(candidates, formats(size)...)
	}
	most := 0
	for i, s := range candidates {
		if i > 0 && s.Compressed && s.Logical != 16<<10 {
			continue // the page size of the server does not show in these
		}
		if id, number, good := v.count(head, s); good > most {
			most, best, first = good, s, number
			best.ID = id
		}
	}
	if most == 0 && ok {
		return declared, 0
	}
	return best, first
}

// NoID is the space id of a Result whose format was guessed from pages that do
// not show it.
const NoID = 1<<32 - 1

// count returns how many bytes of the head the checksums of good pages cover in
// a format, of those pages that agree on the number of the first page; that
// number, and the space id of the last of them.
func (v *verifier) count(head []byte, s Space) (id, first uint32, good int) {
	votes, ids := map[uint32]int{}, map[uint32]uint32{}
	before := uint32(v.zeros / int64(s.Physical))
	for i := 0; (i+1)*s.Physical <= len(head); i++ {
		page := head[i*s.Physical:][:s.Physical]
		h, _ := ParseHeader(page)
		s.ID = h.SpaceID
		verdict := s.Check(page, h.Number)
		at := before + uint32(i)
		if !verdict.Good() || verdict.Kind == Zero || verdict.Kind == NoSum || h.Number < at {
			continue
		}
		votes[h.Number-at] += s.covered(h)
		if !s.hidesID(h) {
			ids[h.Number-at] = h.SpaceID
		}
		if n := votes[h.Number-at]; n > good || n == good && h.Number-at < first {
			first, good = h.Number-at, n
		}
	}
	id, ok := ids[first]
	if !ok {
		id = NoID
	}
	return id, first, good
}

// covered is the number of bytes that the checksum of a page is of.
func (s Space) covered(h Header) int {
	if s.FullCRC32 && h.Type&compressedPage != 0 {
		return int(h.Type&^compressedPage) << 8
	}
	return s.Physical
}
