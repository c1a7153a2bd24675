package btree

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"sync"

	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
	"github.com/lastwrite/lastwrite/parse/mysql/undolog"
)

// A PageError is a page that cannot be used.
type PageError struct {
	Number uint32
	Cause  error
}

func (e *PageError) Error() string { return fmt.Sprintf("page %d: %s", e.Number, e.Cause) }
func (e *PageError) Unwrap() error { return e.Cause }

// A Row is the committed version of a record. Its key is always valid; the other values are after Reader.Complete.
type Row struct {
	Values []Value // by Index.Fields

	flags byte
	err   error
}

// maxUndoPages is how many undo pages a Reader keeps.
const maxUndoPages = 64

// A Reader decodes leaves, and reuses its memory for each. It serves one goroutine.
type Reader struct {
	index    *Index
	page     []byte
	inflater inflater
	core     *shape
	shapes   map[[2]int]*shape // by version and number of fields
	defaults []Value
	values   []Value
	rows     []Row
	undo     map[undolog.Pointer][]byte
	offPage  offPageReader
}

// NewReader returns a reader of the leaves.
func (x *Index) NewReader() *Reader { return x.readerWith(make([]byte, x.space.Format().Physical)) }

// pageBuffers spares each of many small tables several allocations as large as a page.
var pageBuffers = sync.Pool{New: func() any { return new([innodb.MaxPageSize]byte) }}

// pageIn returns the part of a buffer that a page fills. No length in a damaged page can reach the rest.
func (x *Index) pageIn(buffer *[innodb.MaxPageSize]byte) []byte {
	return slices.Clip(buffer[:x.space.Format().Physical])
}

func (x *Index) readerWith(page []byte) *Reader {
	r := &Reader{index: x, page: page, shapes: map[[2]int]*shape{}, undo: map[undolog.Pointer][]byte{}}
	r.offPage.space = x.space
	for _, f := range x.Fields {
		r.defaults = append(r.defaults, Value{Bytes: f.Default, isUnknown: !f.HasDefault})
	}
	r.core = r.shapeOf(recordHeader{count: x.coreFields})
	return r
}

// shapeOf returns nil if no record of the index can have the header.
func (r *Reader) shapeOf(h recordHeader) *shape {
	if r.core != nil && h.version == 0 && h.count == r.index.coreFields {
		return r.core
	}
	key := [2]int{h.version, h.count}
	if s := r.shapes[key]; s != nil {
		return s
	}
	fields := r.index.fieldsOf(h.version)
	if h.count == 0 {
		h.count = len(fields)
	}
	if h.count < r.index.firstValue() || h.count > len(fields) || h.version > 0 && h.count < len(fields) {
		return nil
	}
	r.shapes[key] = newShape(fields[:h.count])
	return r.shapes[key]
}

// load returns a page of the index in its uncompressed form. level is -1 for any.
func (r *Reader) load(number uint32, level int) ([]byte, error) {
	x := r.index
	if err := x.readPage(number, r.page); err != nil {
		return nil, err
	}
	switch found := u16(r.page, offLevel); {
	case level >= 0 && found != level:
		return nil, errForeignPage
	case !x.space.Format().Compressed:
		return r.page, nil
	case found > 0:
		return r.inflater.inflate(x, r.page, x.nodePointer())
	}
	return r.inflater.inflate(x, r.page, r.core)
}

// Leaf returns the rows of a leaf, without deleted and uncommitted ones. They are valid until the
// next call. The error is a *PageError.
func (r *Reader) Leaf(number uint32) ([]Row, error) {
	page, err := r.load(number, 0)
	if err == nil {
		r.values, r.rows = r.values[:0], r.rows[:0]
		err = eachRecord(page, func(f rowFormat, origin int) (int, bool) { return r.addRecord(page, f, origin) })
	}
	if err != nil {
		return nil, &PageError{number, err}
	}
	visible := r.rows[:0]
	for _, row := range r.rows {
		if row.err = r.rollBack(&row); row.err != nil || row.flags&deletedFlag == 0 {
			visible = append(visible, row)
		}
	}
	return visible, nil
}

// LSN returns that of the last leaf, as it was stored.
func (r *Reader) LSN() uint64 { return u64(r.page, offLSN) }

func (r *Reader) addRecord(page []byte, f rowFormat, origin int) (size int, ok bool) {
	x := r.index
	h := x.leafHeader(page, f, origin)
	if h.flags&metadataFlag != 0 {
		_, size, ok = x.splitMetadata(page, f, origin)
		return size, ok
	}
	s := r.shapeOf(h)
	if s == nil {
		return 0, false
	}
	start := len(r.values)
	r.values = slices.Grow(r.values, len(x.Fields))[:start+len(x.Fields)]
	values := r.values[start:]
	if len(s.fields) < len(values) {
		copy(values, r.defaults)
	}
	r.rows = append(r.rows, Row{Values: values, flags: h.flags})
	size, ok = s.split(page, f, origin, h.end, values)
	system := values[len(x.layout.Key):]
	return size, ok && len(system[0].Bytes) == transactionSize && len(system[1].Bytes) == pointerSize
}

// Number returns the value of an unsigned integer field.
func (v Value) Number() (n uint64) {
	for _, b := range v.Bytes {
		n = n<<8 | uint64(b)
	}
	return n
}

// rollBack reverses the uncommitted changes of a row, as a consistent read does (trx/trx0rec.cc trx_undo_prev_version_build).
func (r *Reader) rollBack(row *Row) error {
	x := r.index
	keyFields := len(x.layout.Key)
	if !x.transactions.IsUncommitted(row.Values[keyFields].Number()) {
		return nil
	}
	pointer := undolog.Pointer(row.Values[keyFields+1].Number())
	for later := uint64(math.MaxUint64); !pointer.IsInsert(); {
		version, err := r.version(pointer)
		if err != nil {
			return fmt.Errorf("it has an uncommitted change that cannot be reversed: %w", err)
		}
		if version.Number >= later || slices.ContainsFunc(version.Fields, func(f undolog.Field) bool { return f.Position >= len(row.Values) }) {
			return undolog.ErrMalformed
		}
		for _, f := range version.Fields {
			row.Values[f.Position] = Value{Bytes: f.Bytes, isOffPage: f.IsOffPage}
		}
		if !x.transactions.IsUncommitted(version.Transaction) {
			if row.flags = 0; version.IsDeleted {
				row.flags = deletedFlag
			}
			return nil
		}
		later, pointer = version.Number, version.Previous
	}
	row.flags = deletedFlag
	return nil
}

func (r *Reader) version(pointer undolog.Pointer) (undolog.Version, error) {
	if r.index.layout.IsMySQL {
		return undolog.Version{}, errors.New("the undo log of MySQL is not supported")
	}
	segment, number, offset := pointer.Place()
	pageStart := pointer - undolog.Pointer(offset)
	page := r.undo[pageStart]
	if page == nil {
		var err error
		if page, err = r.index.transactions.UndoPage(segment, number); err != nil {
			return undolog.Version{}, err
		}
		if len(r.undo) == maxUndoPages {
			clear(r.undo)
		}
		r.undo[pageStart] = page
	}
	return undolog.Parse(page, offset, len(r.index.layout.Key))
}

// An OffPageError means that some values of a row are unreadable and were set to nil. Its other values are valid.
type OffPageError struct {
	Fields []int // positions in Row.Values
	Cause  error // the first
}

func (e *OffPageError) Error() string { return "an off-page value is unreadable: " + e.Cause.Error() }
func (e *OffPageError) Unwrap() error { return e.Cause }

// Complete reads the off-page values of a row. They are valid until the next call. Any error
// but an *OffPageError means that only the key of the row is valid.
func (r *Reader) Complete(row *Row) error {
	var lost *OffPageError
	r.offPage.out = r.offPage.out[:0]
	for i := 0; i < len(row.Values) && row.err == nil; i++ {
		switch v := &row.Values[i]; {
		case !v.isOffPage && !v.isUnknown, r.index.Fields[i].Column == NoColumn:
		case v.isUnknown:
			return errors.New("it is older than an instant ADD COLUMN whose default value is lost")
		default:
			value, err := r.offPage.read(v.Bytes)
			if err != nil {
				value = nil
				lost = cmp.Or(lost, &OffPageError{Cause: err})
				lost.Fields = append(lost.Fields, i)
			}
			*v = Value{Bytes: value}
		}
	}
	if lost != nil {
		return lost
	}
	return row.err
}
