package cowsql

import (
	"encoding/binary"
	"fmt"
	"io"
	"math/bits"
	"slices"
)

// maxFlipped is the length of the longest block of which a single flipped bit
// is claimed. Among n bytes an accident passes for a flipped bit with a
// probability of 8n in 2^32: here, 1 in 128.
const maxFlipped = 4 << 20

// A Flip is a single bit that explains why a checksum does not hold.
type Flip struct {
	Offset int64 `json:"offset"` // of the byte in the file
	Bit    uint  `json:"bit"`    // 0 is the least significant
	Value  byte  `json:"value"`  // the byte as it was written, once Heal has read it
	Sum    bool  `json:"sum"`    // it lies in the checksum, and what that covers is whole
}

// String is the note that damage carries.
func (f Flip) String() string {
	text := fmt.Sprintf("one flipped bit explains it: bit %d of byte %d", f.Bit, f.Offset)
	if f.Sum {
		text += ", in the stored checksum; the data that it covers is intact"
	}
	return text
}

// maxFlips is how many flipped bits are flipped back in one file. More are no
// accident of single bits.
const maxFlips = 16

// Heal reads a segment as it was before single bits flipped, for as long as
// checksums name them. at reads the file. The result is nil if s names none.
func (s *Segment) Heal(at io.ReaderAt) (*Segment, []Flip, error) {
	var flips []Flip
	healed := s
	for healed.Flip != nil && len(flips) < maxFlips {
		var b [1]byte
		if _, err := at.ReadAt(b[:], healed.Flip.Offset); err != nil {
			return nil, nil, err
		}
		f := *healed.Flip
		f.Value = b[0] ^ 1<<f.Bit
		flips = append(flips, f)
		r := corrected{at, flips}
		next, err := ReadSegment(io.NewSectionReader(r, 0, s.Size), r, s.File, s.Size)
		if err != nil {
			return nil, nil, err
		}
		healed = next
	}
	if healed == s {
		return nil, nil, nil
	}
	return healed, flips, nil
}

// corrected reads a file with some of its bytes put right.
type corrected struct {
	at    io.ReaderAt
	flips []Flip
}

// ReadAt implements io.ReaderAt.
func (f corrected) ReadAt(p []byte, off int64) (int, error) {
	n, err := f.at.ReadAt(p, off)
	FlipBack(p[:n], off, f.flips)
	return n, err
}

// FlipBack puts bytes right that were read at an offset of the file.
func FlipBack(p []byte, off int64, flips []Flip) {
	for _, x := range flips {
		if i := x.Offset - off; i >= 0 && i < int64(len(p)) {
			p[i] = x.Value
		}
	}
}

// singleBit returns the flipped bit that explains a batch that does not hold,
// nil if no single one does.
func (s *batchStop) singleBit(at io.ReaderAt, size int64) (*Flip, error) {
	switch s.why {
	case CountZero, CountTooHigh, ShortHeader:
		return s.flippedCount(at, size)
	case HeaderChecksum, DataChecksum:
		diff := s.sum.stored ^ s.sum.computed
		if diff&(diff-1) == 0 {
			bit := uint(bits.TrailingZeros32(diff))
			return &Flip{Offset: s.sum.field + int64(bit/8), Bit: bit % 8, Sum: true}, nil
		}
		if offset, bit, ok := flippedBit(s.sum.stored, s.sum.computed, s.sum.n); ok {
			return &Flip{Offset: s.sum.from + offset, Bit: bit}, nil
		}
		if s.why == HeaderChecksum {
			return s.flippedCount(at, size)
		}
	}
	return nil, nil
}

// flippedCount tries the counts that differ from the stored one in one bit: a
// wrong count also changes how much its checksum covers.
func (s *batchStop) flippedCount(at io.ReaderAt, size int64) (*Flip, error) {
	var counts []uint64
	for bit := range 64 {
		n := s.count ^ 1<<bit
		if n > 0 && n <= maxBatch && headerSize(int(n)) <= size-s.at {
			counts = append(counts, n)
		}
	}
	slices.Sort(counts)
	r := io.NewSectionReader(at, s.at, size-s.at)
	var head [16]byte
	if _, err := io.ReadFull(r, head[:]); err != nil {
		return nil, err
	}
	want := binary.LittleEndian.Uint32(head[:])
	var crc uint32 // of the first entries
	entries := uint64(0)
	buf := make([]byte, 16<<10)
	for _, n := range counts {
		for entries < n {
			b := buf[:min(16*(n-entries), uint64(len(buf)))]
			if _, err := io.ReadFull(r, b); err != nil {
				return nil, err
			}
			crc = CRC(crc, b)
			entries += uint64(len(b) / 16)
		}
		binary.LittleEndian.PutUint64(head[8:], n)
		if combine(CRC(0, head[8:]), crc, int64(16*n)) == want {
			bit := uint(bits.TrailingZeros64(s.count ^ n))
			return &Flip{Offset: s.at + 8 + int64(bit/8), Bit: bit % 8}, nil
		}
	}
	return nil, nil
}

// flippedBit finds the single bit whose flip explains that a block of n bytes
// has CRC got instead of want. It returns the byte offset in the block and the
// bit (0 = least significant), or ok = false if no single bit does.
func flippedBit(want, got uint32, n int64) (offset int64, bit uint, ok bool) {
	diff := want ^ got
	if diff == 0 || n > maxFlipped {
		return 0, 0, false
	}
	// A single bit at distance k from the end, in transmission order, changes
	// the CRC by x^(k+32) mod P, so walk k until it matches.
	x := uint32(poly) // x^32
	for k := int64(0); k < n*8; k++ {
		if x == diff {
			return n - 1 - k/8, uint(k % 8), true
		}
		x = x<<1 ^ poly&-(x>>31)
	}
	return 0, 0, false
}
