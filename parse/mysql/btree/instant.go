package btree

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"
)

// After an instant ALTER TABLE, MariaDB keeps the default values of added columns in a metadata
// record, the first of the index. If columns were dropped or reordered, that record also refers to a
// map of the fields (btr/btr0cur.cc btr_cur_instant_init_low and btr_cur_instant_root_init).

// An alteration is what the root page says about instant changes.
type alteration int

const (
	unknownAlteration alteration = iota
	notAltered
	columnsAdded
	columnsMapped
)

var (
	errMetadata  = errors.New("the record of its instant ALTER TABLE does not fit the table definition")
	errLostOrder = errors.New("the stored order of its columns after an instant ALTER TABLE is lost")
)

func (x *Index) readRoot(root []byte) alteration {
	if !x.layout.IsMySQL {
		x.AutoIncrement = u64(root, offAutoIncrement)
	}
	if u16(root, offType) != typeInstantRoot {
		return notAltered
	}
	x.setCoreFields(u16(root, offInstant) >> 3)
	if f := formatOf(root); root[f.infimum] == 0 {
		x.nullBytes = int(root[f.supremum+7])
		return columnsMapped
	}
	return columnsAdded
}

func (x *Index) readMetadata(ctx context.Context, a alteration) error {
	r := x.NewReader()
	var first uint32
	if err := x.Leaves(func(number uint32) bool {
		first = number
		return false
	}); err != nil {
		return err
	}
	page, err := r.load(first, 0)
	if err != nil {
		return x.withoutMetadata(ctx, a, &PageError{first, err})
	}
	f := formatOf(page)
	origin := f.next(page, f.infimum)
	if !f.isRecord(page, origin) || page[origin-f.headerSize]&metadataFlag == 0 {
		return nil
	}
	system := x.afterMetadataKey(page, f, origin)
	if len(system) < transactionSize+pointerSize {
		return errMetadata
	}
	if x.transactions.IsUncommitted(Value{Bytes: system[:transactionSize]}.Number()) {
		return errors.New("the server stopped during an instant ALTER TABLE of it, which only a server can roll back")
	}
	h := x.leafHeader(page, f, origin)
	if h.flags&deletedFlag != 0 {
		reference := system[transactionSize+pointerSize:]
		fieldMap, err := r.offPage.read(reference[:min(len(reference), referenceSize)])
		if err != nil {
			return fmt.Errorf("%w (%w)", errLostOrder, err)
		}
		if !x.applyFieldMap(fieldMap) {
			return errMetadata
		}
		h.count-- // the reference to the map
	}
	core := x.coreFields
	if a == unknownAlteration && f.isCompact { // the record has all fields, and says how many were added
		core += len(x.Fields) - h.count
	}
	x.setCoreFields(core)
	return x.readDefaults(r, page, origin)
}

// withoutMetadata continues without the first leaf. Rows that need a default value from it are lost.
func (x *Index) withoutMetadata(ctx context.Context, a alteration, cause error) error {
	if a == columnsMapped && !x.findFieldMap(ctx) {
		return fmt.Errorf("%w (%w)", errLostOrder, cause)
	}
	if a == unknownAlteration && x.leafCount > 1 {
		x.Doubts = append(x.Doubts, "its root and its first leaf are damaged, so values are in the wrong columns if ALTER TABLE reordered them instantly")
	}
	return nil
}

// findFieldMap applies the only allocated off-page value that is a map of the table's columns.
func (x *Index) findFieldMap(ctx context.Context) bool {
	var candidates [][]Field
	page, allocation := make([]byte, x.space.Format().Physical), x.space.Allocation()
	for number := range x.space.Numbers() {
		isFree, isKnown := allocation(number)
		if ctx.Err() != nil || !isKnown || len(candidates) > 1 {
			return false
		}
		if isFree || x.space.Read(number, page) != nil || u16(page, offType) != typeBlob {
			continue
		}
		if value := page[offData+8:]; u32(page, offData) == 4+2*u32(value, 0) && x.applyFieldMap(value) {
			candidates = append(candidates, slices.Clone(x.Fields))
		}
	}
	if len(candidates) != 1 || x.space.Format().ID == 0 { // in ibdata1 it may be that of another table
		return false
	}
	x.Fields = candidates[0]
	return true
}

// afterMetadataKey returns the page from the system fields of the metadata record on. They can be found
// without the field map, because key fields of variable length are empty in that record.
func (x *Index) afterMetadataKey(page []byte, f rowFormat, origin int) []byte {
	at := origin
	if f.isCompact {
		for _, field := range x.layout.Key {
			at += field.FixedSize
		}
	} else {
		key := shape{fields: x.nodePointer().fields[:len(x.layout.Key)]}
		_, size, _ := key.splitRedundant(page[:origin-f.headerSize], page[origin:], make([]Value, len(key.fields)), 2-int(page[origin-3]&1))
		at += size
	}
	return page[min(at, len(page)):]
}

// applyFieldMap puts the fields into their stored order, and adds the dropped ones (dict/dict0mem.cc
// dict_table_t::deserialise_columns, include/dict0mem.h field_map_element_t).
func (x *Index) applyFieldMap(fieldMap []byte) bool {
	const dropped, notNull, long = 1 << 15, 1 << 14, 1
	if len(fieldMap) < 4 || u32(fieldMap, 0) > maxFields || len(fieldMap) < 4+2*int(u32(fieldMap, 0)) {
		return false
	}
	unplaced := slices.Clone(x.layout.Rest)
	x.Fields = x.Fields[:x.firstValue()]
	for i := range int(u32(fieldMap, 0)) {
		entry := u16(fieldMap, 4+2*i)
		n := entry & maxFields
		if entry&dropped != 0 {
			x.Fields = append(x.Fields, Field{Column: NoColumn, FixedSize: max(n-1, 0), IsNullable: entry&notNull == 0, IsLong: n == long})
			continue
		}
		at := slices.IndexFunc(unplaced, func(f Field) bool { return f.Column == n })
		if at < 0 {
			return false
		}
		x.Fields = append(x.Fields, unplaced[at])
		unplaced = slices.Delete(unplaced, at, at+1)
	}
	return len(unplaced) == 0
}

// splitMetadata decodes the metadata record.
func (x *Index) splitMetadata(page []byte, f rowFormat, origin int) (values []Value, size int, ok bool) {
	h, fields := x.leafHeader(page, f, origin), x.fieldsOf(0)
	if h.flags&deletedFlag != 0 && !x.layout.IsMySQL {
		fields = slices.Insert(fields, x.firstValue(), storedField{position: len(x.Fields), fixedSize: referenceSize})
	}
	values = make([]Value, len(x.Fields)+1)
	size, ok = newShape(fields).split(page, f, origin, h.end, values)
	return values[:len(x.Fields)], size, ok && h.count == len(fields)
}

func (x *Index) readDefaults(r *Reader, page []byte, origin int) error {
	values, _, ok := x.splitMetadata(page, formatOf(page), origin)
	if !ok {
		return errMetadata
	}
	for i, v := range values {
		var err error
		if v.isOffPage {
			v.Bytes, err = r.offPage.read(v.Bytes)
		}
		x.Fields[i].Default, x.Fields[i].HasDefault = bytes.Clone(v.Bytes), err == nil // Complete reports the rows that need a lost one
	}
	return nil
}

// IsAddedInstantly reports whether an instant ALTER TABLE has added a field since the table was last rebuilt.
func (x *Index) IsAddedInstantly(field int) bool {
	if x.layout.IsMySQL {
		return x.Fields[field].HasDefault
	}
	return field >= x.coreFields
}
