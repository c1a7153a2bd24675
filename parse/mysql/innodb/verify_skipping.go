package innodb

import (
	"io"
	"slices"
	"sync"

	"github.com/lastwrite/lastwrite/kit/filememo"
)

// A Skippable file need not be read from its first byte to its last, as one that is hashed does.
type Skippable interface {
	io.ReaderAt
	// Hole reports whether an offset is in a hole, and where that hole or that data ends.
	Hole(offset int64) (isHole bool, until int64)
}

// runBytes is how much is read at once. It stays in the processor's cache until it is checked.
const runBytes = 128 << 10

var runBuffers = sync.Pool{New: func() any { return new([runBytes]byte) }}

// checkSkipping checks a file whose format is settled. It reads neither holes nor the pages of the file's tally.
func (v *verifier) checkSkipping(file Skippable, size int64) error {
	r := &v.result
	checked := filememo.Of[tally](file).take()
	if checked.pages != nil {
		r.Kinds, r.Encrypted = checked.result.Kinds, checked.result.Encrypted
		r.Newest, r.FirstLSNs = checked.result.Newest, checked.result.FirstLSNs
	}
	buffer := runBuffers.Get().(*[runBytes]byte)
	defer runBuffers.Put(buffer)

	pageSize := int64(r.Space.Physical)
	isHole, until := false, int64(0)
	for v.offset+pageSize <= size {
		if checked.has(uint32(r.Pages)) {
			v.passOver(1)
			continue
		}
		if v.offset >= until {
			isHole, until = file.Hole(v.offset)
		}
		if isHole && until-v.offset >= pageSize {
			v.checkZeros((until-v.offset)/pageSize, buffer[:pageSize])
			continue
		}

		count, most := int64(1), min(runBytes, size-v.offset)/pageSize
		for count < most && !checked.has(uint32(r.Pages)+uint32(count)) {
			count++
		}
		run := buffer[:count*pageSize]
		if err := readFull(File{At: file}, run, v.offset); err != nil {
			return err
		}
		for page := range slices.Chunk(run, int(pageSize)) {
			v.page(page)
		}
	}
	v.end(int(size - v.offset))
	return nil
}

func (v *verifier) passOver(pages int64) {
	v.result.Pages += uint64(pages)
	v.offset += pages * int64(v.result.Space.Physical)
}

// checkZeros checks the pages of a hole. page is a buffer.
func (v *verifier) checkZeros(count int64, page []byte) {
	r := &v.result
	clear(page)
	for ; count > 0; count-- {
		// Beyond the limit, the descriptors and the doublewrite area, no page is in use. A hole brings no new descriptors.
		number := r.First + uint32(r.Pages)
		isUnused := number >= v.limit && len(v.extents) == 0 && number > trxSysPage
		if isUnused && (v.areas == nil || number >= max(v.areas.first, v.areas.second)+v.areas.length) {
			r.Kinds[Zero] += uint64(count)
			v.passOver(count)
			return
		}
		v.page(page)
	}
}

// holeAt returns the length of the hole at an offset, 0 if there is none or the file does not tell.
func holeAt(at io.ReaderAt, offset int64) int64 {
	if file, ok := at.(Skippable); ok {
		if isHole, until := file.Hole(offset); isHole {
			return until - offset
		}
	}
	return 0
}
