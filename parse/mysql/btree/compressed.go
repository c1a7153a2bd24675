package btree

import (
	"bytes"
	"compress/zlib"
	"encoding/binary"
	"errors"
	"io"
	"slices"
)

// A page of ROW_FORMAT=COMPRESSED has the page header, a zlib stream of the records in heap order, and a log
// of the records that were written since. From its end backwards it has a directory of all records, their
// system fields or child numbers, and their references to off-page values. Stream and log leave these out,
// and the fixed record headers too (page/page0zip.cc page_zip_decompress_low).

const (
	slotOffset  = 0x3fff
	slotDeleted = 0x8000
)

var errCompressed = errors.New("it cannot be decompressed")

// An inflater restores compressed pages, and reuses its memory for each.
type inflater struct {
	zlib   io.ReadCloser
	stream bytes.Buffer
	page   []byte
	values []Value

	format    rowFormat
	shape     *shape
	keyFields int
	apart     int   // how many fields after the key are stored uncompressed
	heap      []int // the origins of all records, ascending
}

func (z *inflater) inflate(x *Index, stored []byte, s *shape) ([]byte, error) {
	count, live := u16(stored, offHeapCount)&^compactFlag-2, u16(stored, offRecordCount)
	if z.format = formatOf(stored); s == nil || !z.format.isCompact || live > count || 2*count > len(stored)-offRecords {
		return nil, errCompressed
	}
	if z.page == nil {
		z.page, z.values = make([]byte, x.space.Format().Logical), make([]Value, len(x.Fields))
	}
	clear(z.page[copy(z.page, stored[:offRecords]):])
	z.shape, z.keyFields, z.apart = s, len(x.layout.Key), 2
	if u16(stored, offLevel) > 0 {
		z.apart = 1
	}
	slots := make([]int, count)
	z.heap = z.heap[:0]
	for i := range slots {
		slots[i] = u16(stored, len(stored)-2*(i+1))
		if z.heap = append(z.heap, slots[i]&slotOffset); !z.format.isRecord(z.page, z.heap[i]) {
			return nil, errCompressed
		}
	}
	free := slices.Sorted(slices.Values(z.heap[live:]))
	slices.Sort(z.heap)
	log, err := z.readStream(stored[offRecords : len(stored)-2*count])
	if err != nil {
		return nil, errCompressed
	}
	if !z.placeStream() || !z.placeLog(log) || !z.placeUncompressed(log, free) {
		return nil, ErrLayout
	}
	z.link(slots[:live])
	return z.page, nil
}

// readStream inflates the records, and returns what follows them.
func (z *inflater) readStream(body []byte) (rest []byte, err error) {
	in := bytes.NewReader(body)
	if resetter, ok := z.zlib.(zlib.Resetter); ok {
		err = resetter.Reset(in, nil)
	} else {
		z.zlib, err = zlib.NewReader(in)
	}
	if err != nil {
		return nil, err
	}
	// A description of the fields comes first. A flush ends it, and with it the first read.
	var description [2 * (maxFields + 1)]byte
	if _, err := z.zlib.Read(description[:]); err != nil {
		return nil, err
	}
	z.stream.Reset()
	_, err = z.stream.ReadFrom(io.LimitReader(z.zlib, int64(len(z.page))))
	return body[len(body)-in.Len():], err
}

// fill copies the compressed parts of the record in z.values from data, and returns the rest of data.
func (z *inflater) fill(data []byte) []byte {
	for i, v := range z.values[:len(z.shape.fields)] {
		switch {
		case i >= z.keyFields && i < z.keyFields+z.apart:
		case v.isOffPage:
			data = data[copy(v.Bytes[:len(v.Bytes)-referenceSize], data):]
		default:
			data = data[copy(v.Bytes, data):]
		}
	}
	return data
}

func (z *inflater) splitAt(origin int) (dataSize int, ok bool) {
	_, dataSize, ok = z.shape.splitCompact(z.page[:origin-z.format.headerSize], z.page[origin:], z.values)
	return dataSize, ok
}

func (z *inflater) placeStream() bool {
	data, at := z.stream.Bytes(), z.format.heapStart
	for _, origin := range z.heap {
		if at > origin-z.format.headerSize {
			return false
		}
		if data = data[copy(z.page[at:origin-z.format.headerSize], data):]; len(data) == 0 {
			break // the log has the other records
		}
		size, ok := z.splitAt(origin)
		if !ok {
			return false
		}
		data, at = z.fill(data), origin+size
	}
	return true
}

// placeLog applies entries of a heap number, a variable header in reading order, and data (page_zip_apply_log).
func (z *inflater) placeLog(log []byte) bool {
	reversed := slices.Clone(log)
	slices.Reverse(reversed)
	for len(log) >= 2 && log[0] != 0 {
		entry := int(log[0])
		if log = log[1:]; entry >= 0x80 {
			entry, log = entry&0x7f<<8|int(log[0]), log[1:]
		}
		if entry < 2 || entry/2 > len(z.heap) {
			return false
		}
		if entry&1 != 0 { // the record was freed
			continue
		}
		origin, header := z.heap[entry/2-1], reversed[:len(log)]
		size, _, ok := z.shape.splitCompact(header, z.page[origin:], z.values)
		start := origin - z.format.headerSize - size
		if !ok || start < z.format.heapStart {
			return false
		}
		copy(z.page[start:], header[len(header)-size:])
		log = z.fill(log[size:])
	}
	return true
}

// placeUncompressed takes the remaining parts of the live records from the end of trailer.
func (z *inflater) placeUncompressed(trailer []byte, free []int) bool {
	size := transactionSize + pointerSize
	if z.apart == 1 {
		size = childSize
	}
	references := len(trailer) - size*len(z.heap)
	for i, origin := range z.heap {
		if _, isFree := slices.BinarySearch(free, origin); isFree {
			continue
		}
		if _, ok := z.splitAt(origin); !ok || references < 0 {
			return false
		}
		data := trailer[len(trailer)-size*(i+1):]
		for _, v := range z.values[z.keyFields:][:z.apart] {
			data = data[copy(v.Bytes, data):]
		}
		for _, v := range z.values[:len(z.shape.fields)] {
			if !v.isOffPage {
				continue
			}
			if references -= referenceSize; references < 0 {
				return false
			}
			copy(v.Bytes[len(v.Bytes)-referenceSize:], trailer[references:])
		}
	}
	return true
}

// link writes the fixed headers of the live records, whose slots are in key order.
func (z *inflater) link(slots []int) {
	previous := z.format.infimum
	for _, slot := range append(slots, z.format.supremum) {
		origin := slot & slotOffset
		header := z.page[origin-z.format.headerSize : origin]
		if clear(header); slot&slotDeleted != 0 {
			header[0] = deletedFlag
		}
		binary.BigEndian.PutUint16(z.page[previous-2:], uint16(origin-previous))
		previous = origin
	}
}
