package searchlog

import (
	"encoding/binary"
	"iter"
	"slices"
)

// A reader consumes a record. After its first error it has no data left, and returns zero values.
type reader struct {
	data []byte
	err  error
	// inWriteSet selects the encodings of memio.cpp MemoryWriter_c instead of those of the binary log.
	inWriteSet bool
}

func (r *reader) fail(err error) {
	if r.err == nil && err != nil {
		r.err, r.data = err, nil
	}
}

// finish returns the reader's error. Unread data is one.
func (r *reader) finish() error {
	if len(r.data) > 0 {
		r.fail(errMalformed)
	}
	return r.err
}

// take consumes count elements of a size.
func (r *reader) take(count, size uint64) (b []byte) {
	if count > uint64(len(r.data))/size {
		r.fail(errMalformed)
		return nil
	}
	b, r.data = r.data[:count*size], r.data[count*size:]
	return b
}

// slice returns b[from:to], and fails if b has no such range.
func (r *reader) slice(b []byte, from, to uint64) []byte {
	if from > to || to > uint64(len(b)) {
		r.fail(errSchema)
		return nil
	}
	return b[from:to]
}

func (r *reader) fixed(size uint64) uint64 { return littleEndian(r.take(1, size)) }

func littleEndian(b []byte) uint64 {
	var padded [8]byte
	copy(padded[:], b)
	return binary.LittleEndian.Uint64(padded[:])
}

// varint reads groups of seven bits: the lowest first in a write set, else the highest.
func (r *reader) varint() (n uint64) {
	for i := range binary.MaxVarintLen64 {
		b := r.fixed(1)
		if r.inWriteSet {
			n |= b & 0x7f << (7 * i)
		} else {
			n = n<<7 | b&0x7f
		}
		if b < 0x80 {
			return n
		}
	}
	r.fail(errMalformed)
	return 0
}

// array reads a count, and that many elements of a size.
func (r *reader) array(size uint64) []byte {
	if r.inWriteSet {
		return r.take(r.fixed(4), size)
	}
	return r.take(r.varint(), size)
}

func (r *reader) text() string { return string(r.array(1)) }

// repeat counts up to a number from the record, and stops at the first error.
func (r *reader) repeat(count uint64) iter.Seq[uint64] {
	return func(yield func(uint64) bool) {
		for i := range count {
			if r.err != nil || !yield(i) {
				return
			}
		}
	}
}

func integers(b []byte, size int) []int64 {
	list := make([]int64, 0, len(b)/size)
	for element := range slices.Chunk(b, size) {
		list = append(list, int64(littleEndian(element)))
	}
	return list
}
