package searchlog

import (
	"fmt"
	"math"
	"slices"
)

// A commit holds the parts of a transaction that writes or deletes documents.
type commit struct {
	count    uint64
	rows     []byte     // the attributes of fixed size
	blobs    []byte     // those of variable size
	stored   [][]byte   // the stored fields, by document
	columnar [][][]byte // values by attribute and document
	killed   []int64    // deleted or replaced
	// firstWins says which of two documents with one ID stays: the first after INSERT, the last after REPLACE
	// (accumulator.cpp CleanupDuplicates).
	firstWins bool
}

// loggedCommit follows sphinxrt.cpp RtIndex_c::BinlogCommit.
func (r *reader) loggedCommit() *commit {
	c := &commit{count: r.varint()}
	if c.count > 0 {
		r.varint() // indexed bytes
		r.array(1) // words
		for range r.repeat(r.varint()) {
			r.varint() // a checkpoint's offset
			r.varint() // and word
		}
		r.array(1) // document lists
		r.array(1) // hits
		c.rows, c.blobs = r.array(4), r.array(1)
		r.array(1) // keywords of the checkpoints
		r.storages(c)
	}
	c.killed = integers(r.array(8), 8)
	return c
}

// replicatedCommit follows accumulator.cpp RtAccum_t::SaveRtTrx.
func (r *reader) replicatedCommit() *commit {
	c := &commit{firstWins: r.fixed(1) == 0, count: r.fixed(4)}
	r.fixed(8)  // indexed bytes
	r.array(16) // hits
	c.rows, c.blobs = r.array(4), r.array(1)
	r.array(4) // hits per document
	r.array(1) // keywords
	r.storages(c)
	c.killed = integers(r.array(8), 8)
	return c
}

// storages reads the document store (docstore.cpp DocstoreRT_c::Save) and the columnar attributes.
func (r *reader) storages(c *commit) {
	if r.fixed(1) != 0 {
		if r.inWriteSet {
			r.fixed(4) // number of fields
		}
		for range r.repeat(r.varint()) {
			c.stored = append(c.stored, r.take(r.varint(), 1))
		}
	}
	if r.fixed(1) != 0 {
		for range r.repeat(r.fixed(4)) {
			c.columnar = append(c.columnar, r.columnarValues())
		}
	}
}

// columnarValues follows the SaveData methods of columnarrt.cpp.
func (r *reader) columnarValues() (values [][]byte) {
	kind := attributeType(r.fixed(4))
	valueSize, endSize := uint64(4), uint64(4)
	switch kind {
	case typeBool:
		valueSize = 1
	case typeString:
		valueSize, endSize = 1, 8
	case typeBigint, typeMulti64:
		valueSize = 8
	}
	if !kind.hasVariableSize() {
		r.fixed(8) // bit mask
		return slices.Collect(slices.Chunk(r.take(r.fixed(4), valueSize), int(valueSize)))
	}
	ends := r.take(r.fixed(4), endSize)
	return r.split(r.take(r.fixed(4), valueSize), integers(ends, int(endSize)), valueSize)
}

// split cuts data at ascending ends, which count elements of a size.
func (r *reader) split(data []byte, ends []int64, size uint64) (parts [][]byte) {
	var start uint64
	for _, end := range ends {
		parts = append(parts, r.slice(data, start, uint64(end)*size))
		start = uint64(end) * size
	}
	return parts
}

func (r *reader) element(list [][]byte, i uint64) []byte {
	if i >= uint64(len(list)) {
		r.fail(errSchema)
		return nil
	}
	return list[i]
}

// A layout is where a schema puts the attributes of a document.
type layout struct {
	rowSize, blobs uint64
	columnar       int
}

func (s *Schema) layout() (l layout) {
	for _, a := range s.Attributes {
		switch {
		case a.isColumnar():
			l.columnar++
		case a.Type.hasVariableSize():
			l.blobs++
		default:
			l.rowSize = max(l.rowSize, uint64(uint32(a.Locator.Position+a.Locator.Bits+31)/32*4))
		}
	}
	return l
}

func (c *commit) decode(r *reader, s *Schema, out *Change) {
	l := s.layout()
	hasID := len(s.Attributes) > 0 && s.Attributes[0].Name == "id" && s.Attributes[0].Type == typeBigint
	if c.count > 0 && (!hasID || uint64(len(c.rows)) != c.count*l.rowSize || len(c.columnar) != l.columnar) {
		r.fail(errSchema)
	}
	written := map[int64]int{}
	for i := range r.repeat(c.count) {
		d := c.attributes(r, s, l, i)
		d.Columns = append(d.Columns, c.fields(r, s, i)...)
		if earlier, isDuplicate := written[d.ID]; !isDuplicate {
			written[d.ID], out.Documents = len(out.Documents), append(out.Documents, d)
		} else if !c.firstWins {
			out.Documents[earlier] = d
		}
	}
	out.Deleted = slices.DeleteFunc(c.killed, func(id int64) bool { _, isReplaced := written[id]; return isReplaced })
}

// attributes decodes the attributes of document i.
func (c *commit) attributes(r *reader, s *Schema, l layout, i uint64) (d Document) {
	row, columnar := r.slice(c.rows, i*l.rowSize, (i+1)*l.rowSize), c.columnar
	var blobs [][]byte
	var nextBlob uint64
	for n, a := range s.Attributes {
		var raw []byte
		var number uint64
		switch {
		case a.isColumnar():
			raw, columnar = r.element(columnar[0], i), columnar[1:]
			number = littleEndian(raw)
		case a.Type.hasVariableSize():
			raw = r.element(blobs, nextBlob)
			nextBlob++
		default:
			number = r.bits(row, uint64(uint32(a.Locator.Position)), uint64(uint32(a.Locator.Bits)))
		}
		switch {
		case n == 0:
			d = Document{ID: int64(number), Columns: []Column{{a.Name, number}}}
		case a.Name == blobLocator:
			blobs = r.blobRow(r.slice(c.blobs, number, uint64(len(c.blobs))), l.blobs)
		case a.Name == uuidID:
			d.Columns[0].Value = string(raw)
		case a.Type != typeTokenCount: // the server computes field lengths
			d.Columns = append(d.Columns, Column{a.Name, r.value(a.Type, number, raw)})
		}
	}
	return d
}

// fields decodes the stored fields of document i. They precede the copies of columnar attributes (sphinx.cpp SetupDocstoreFields).
func (c *commit) fields(r *reader, s *Schema, i uint64) (columns []Column) {
	var stored *reader
	for _, f := range s.Fields {
		if f.Flags&fieldStored == 0 {
			continue
		}
		if stored == nil {
			stored = &reader{data: r.element(c.stored, i)}
		}
		if text := stored.text(); !s.hasAttribute(f.Name) {
			columns = append(columns, Column{f.Name, text})
		}
		r.fail(stored.err)
	}
	return columns
}

func (r *reader) bits(row []byte, position, count uint64) uint64 {
	if count == 0 || count > 64 {
		r.fail(errSchema)
	}
	return littleEndian(r.slice(row, position/8, (position+count+7)/8)) >> (position % 8) & (1<<count - 1)
}

// blobRow splits the values of one document (attribute.cpp GetBlobAttr).
func (r *reader) blobRow(data []byte, count uint64) [][]byte {
	row := &reader{data: data}
	width := row.fixed(1)
	if width > 2 {
		r.fail(errSchema)
		return nil
	}
	ends := integers(row.take(count, 1<<width), 1<<width)
	r.fail(row.err)
	return r.split(row.data, ends, 1)
}

// value converts an attribute: from number if its size is fixed, else from raw.
func (r *reader) value(kind attributeType, number uint64, raw []byte) any {
	switch kind {
	case typeInteger, typeTimestamp, typeBool, typeBigint:
		return int64(number)
	case typeFloat:
		return math.Float32frombits(uint32(number))
	case typeString:
		return string(raw)
	case typeJSON:
		text, err := decodeJSON(raw)
		r.fail(err)
		return text
	case typeMulti64:
		return integers(raw, 8)
	case typeMulti, typeVector, typeVectorArray:
		return r.list(kind, integers(raw, 4))
	}
	r.fail(fmt.Errorf("attribute type %d is not supported", kind))
	return nil
}

// list converts the elements of a multi-value attribute. An array of vectors starts with their
// dimension (attribute.cpp ParseFloatVecArray).
func (r *reader) list(kind attributeType, elements []int64) any {
	if kind == typeMulti || kind == typeMulti64 {
		return elements
	}
	floats := make([]float32, len(elements))
	for i, e := range elements {
		floats[i] = math.Float32frombits(uint32(e))
	}
	switch {
	case kind == typeVector:
		return floats
	case len(elements) == 0:
		return [][]float32{}
	case elements[0] < 1 || elements[0] >= int64(len(elements)):
		r.fail(errMalformed)
		return nil
	}
	return slices.Collect(slices.Chunk(floats[1:], int(elements[0])))
}
