package btree

// Bits in the first byte of a record's fixed header (include/rem0rec.h; MySQL rem/rec.h).
const (
	metadataFlag   = 0x10 // on a leaf
	deletedFlag    = 0x20
	versionFlag    = 0x40 // MySQL
	fieldCountFlag = 0x80 // MySQL

	instantStatus = 4 // in the third byte, MariaDB
)

// A rowFormat has the offsets that differ between REDUNDANT and all other formats.
type rowFormat struct {
	isCompact                    bool
	infimum, supremum, heapStart int
	headerSize                   int
}

func formatOf(page []byte) rowFormat {
	if u16(page, offHeapCount)&compactFlag != 0 {
		return rowFormat{isCompact: true, infimum: 99, supremum: 112, heapStart: 120, headerSize: 5}
	}
	return rowFormat{infimum: 101, supremum: 116, heapStart: 125, headerSize: 6}
}

func (f rowFormat) next(page []byte, origin int) int {
	if f.isCompact {
		return (origin + u16(page, origin-2)) & 0xffff
	}
	return u16(page, origin-2)
}

func (f rowFormat) isRecord(page []byte, origin int) bool {
	return origin >= f.heapStart+f.headerSize && origin < len(page)
}

// A Value is one field of a row.
type Value struct {
	Bytes []byte // nil for NULL

	isOffPage bool // Bytes ends with a reference to the rest
	isUnknown bool // the record lacks the field, and its default is lost
}

// A shape lists the fields that a record stores.
type shape struct {
	fields    []storedField
	nullBytes int
}

type storedField struct {
	position           int // in the row
	fixedSize          int
	isNullable, isLong bool
}

func newShape(fields []storedField) *shape {
	nullable := 0
	for _, f := range fields {
		if f.isNullable {
			nullable++
		}
	}
	return &shape{fields, (nullable + 7) / 8}
}

// fieldsOf returns the fields of a row version. MariaDB has only version 0.
func (x *Index) fieldsOf(version int) (fields []storedField) {
	for i, f := range x.Fields {
		if f.VersionAdded <= version && (f.VersionDropped == 0 || f.VersionDropped > version) {
			fields = append(fields, storedField{i, f.FixedSize, f.IsNullable, f.IsLong})
		}
	}
	return fields
}

func (x *Index) setCoreFields(n int) {
	fields := x.fieldsOf(0)
	x.coreFields, x.nullBytes = n, newShape(fields[:max(0, min(n, len(fields)))]).nullBytes
}

// firstValue is the position of the first field after the key and the system fields.
func (x *Index) firstValue() int { return len(x.layout.Key) + 2 }

// nodePointer returns the shape of the records above the leaves: the key, and the number of a child.
func (x *Index) nodePointer() *shape {
	s := &shape{nullBytes: x.nullBytes}
	for i, f := range x.layout.Key {
		s.fields = append(s.fields, storedField{i, f.FixedSize, f.IsNullable, f.IsLong})
	}
	s.fields = append(s.fields, storedField{position: len(s.fields), fixedSize: childSize})
	return s
}

// splitCompact cuts data into the values of row. The end of header has the NULL bitmap and the lengths,
// both backwards (rem/rem0rec.cc rec_init_offsets_comp_ordinary). It returns the bytes that it used of each.
func (s *shape) splitCompact(header, data []byte, row []Value) (headerSize, dataSize int, ok bool) {
	lengths, nullable := len(header)-s.nullBytes, 0
	if lengths < 0 {
		return 0, 0, false
	}
	for _, f := range s.fields {
		if f.isNullable {
			isNull := nullable/8 < s.nullBytes && header[len(header)-1-nullable/8]>>(nullable%8)&1 != 0
			if nullable++; isNull {
				row[f.position] = Value{}
				continue
			}
		}
		size, isOffPage := f.fixedSize, false
		if size == 0 {
			if lengths < 2 { // other bytes always precede a record
				return 0, 0, false
			}
			lengths--
			if size = int(header[lengths]); size >= 0x80 && f.isLong {
				lengths--
				size, isOffPage = size&0x3f<<8|int(header[lengths]), size&0x40 != 0
			}
		}
		if size > len(data)-dataSize || isOffPage && size < referenceSize {
			return 0, 0, false
		}
		row[f.position] = Value{Bytes: data[dataSize : dataSize+size], isOffPage: isOffPage}
		dataSize += size
	}
	return len(header) - lengths, dataSize, true
}

// splitRedundant is splitCompact for a header with the end offset of each field, in width bytes.
func (s *shape) splitRedundant(header, data []byte, row []Value, width int) (headerSize, dataSize int, ok bool) {
	const null, offPage = 0x8000, 0x4000
	if headerSize = width * len(s.fields); headerSize > len(header) {
		return 0, 0, false
	}
	for i, f := range s.fields {
		at := len(header) - width*(i+1)
		bits := int(header[at]&0x80)<<8 | int(header[at]&0x7f)
		if width == 2 {
			bits = u16(header, at)
		}
		end := bits &^ (null | offPage)
		if end < dataSize || end > len(data) {
			return 0, 0, false
		}
		row[f.position] = Value{}
		if bits&null == 0 {
			row[f.position] = Value{Bytes: data[dataSize:end], isOffPage: bits&offPage != 0}
		}
		dataSize = end
	}
	return headerSize, dataSize, true
}

// A recordHeader is what a record says about its own shape.
type recordHeader struct {
	flags   byte
	version int
	count   int // of its fields; 0 for all of its version
	end     int // of the variable part in the page
}

func (x *Index) leafHeader(page []byte, f rowFormat, origin int) recordHeader {
	h := recordHeader{flags: page[origin-f.headerSize], count: x.coreFields, end: origin - f.headerSize}
	previousByte := func() int {
		h.end--
		return int(page[h.end])
	}
	switch {
	case h.flags&versionFlag != 0:
		h.version, h.count = previousByte(), 0
	case !f.isCompact:
	case h.flags&fieldCountFlag != 0:
		if h.count = previousByte(); h.count >= 0x80 {
			h.count = h.count&0x7f<<8 | previousByte()
		}
	case page[origin-3]&7 == instantStatus: // rec_get_n_add_field
		added := previousByte()
		if added >= 0x80 {
			added = added&0x7f | previousByte()<<7
		}
		h.count += added + 1
	}
	if !f.isCompact {
		h.count = u16(page, origin-4) >> 1 & maxFields
	}
	return h
}

// split decodes the record at origin, whose variable header ends at headerEnd, and returns its size.
func (s *shape) split(page []byte, f rowFormat, origin, headerEnd int, row []Value) (size int, ok bool) {
	var header, data int
	if f.isCompact {
		header, data, ok = s.splitCompact(page[:headerEnd], page[origin:], row)
	} else {
		header, data, ok = s.splitRedundant(page[:headerEnd], page[origin:], row, 2-int(page[origin-3]&1))
	}
	return header + origin - headerEnd + data, ok
}

// eachRecord decodes the records of a page in key order. Their number and their sizes must add up to
// those in the page header, which exposes most wrong layouts (page/page0page.cc page_validate).
func eachRecord(page []byte, decode func(f rowFormat, origin int) (size int, ok bool)) error {
	f := formatOf(page)
	remaining := min(u16(page, offHeapTop), len(page)) - f.heapStart - u16(page, offGarbage)
	origin := f.next(page, f.infimum)
	for range u16(page, offRecordCount) {
		if !f.isRecord(page, origin) {
			return ErrLayout
		}
		size, ok := decode(f, origin)
		if remaining -= size; !ok || remaining < 0 {
			return ErrLayout
		}
		origin = f.next(page, origin)
	}
	if origin != f.supremum || remaining != 0 {
		return ErrLayout
	}
	return nil
}
