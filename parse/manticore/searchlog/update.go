package searchlog

// An attributeUpdate is a CSphAttrUpdate (sphinx.h).
type attributeUpdate struct {
	attributes  []attribute
	ids         []int64
	offsets     []int64 // of each document's values in pool, in words; empty if all documents get the same
	pool, blobs []byte
}

// loggedUpdate follows sphinx.cpp CommitUpdateAttributes.
func (r *reader) loggedUpdate() *attributeUpdate {
	u := &attributeUpdate{}
	for range r.repeat(r.varint()) {
		u.attributes = append(u.attributes, attribute{Name: r.text(), Type: attributeType(r.varint())})
	}
	u.pool, u.ids, u.offsets, u.blobs = r.array(4), integers(r.array(8), 8), integers(r.array(4), 4), r.array(1)
	return u
}

// replicatedUpdate follows replication/serialize.cpp SaveAttrUpdate.
func (r *reader) replicatedUpdate() *attributeUpdate {
	u := &attributeUpdate{}
	r.fixed(2) // the options ignore_nonexistent_columns and strict
	for range r.repeat(r.fixed(4)) {
		u.attributes = append(u.attributes, attribute{Name: r.text(), Type: attributeType(r.fixed(4))})
	}
	u.ids, u.offsets, u.pool, u.blobs = integers(r.array(8), 8), integers(r.array(4), 4), r.array(4), r.array(1)
	return u
}

func (u *attributeUpdate) updates(r *reader) (list []Update) {
	if len(u.offsets) == 0 && len(u.ids) > 0 {
		return []Update{{Set: u.values(r, 0), IDs: u.ids}}
	}
	if len(u.offsets) != len(u.ids) {
		r.fail(errMalformed)
	}
	for i := range r.repeat(uint64(len(u.ids))) {
		list = append(list, Update{Set: u.values(r, uint64(u.offsets[i])), IDs: u.ids[i : i+1]})
	}
	return list
}

// values follows sphinx.cpp Update_Plain and Update_Blobs. The types are those of the statement's
// literals, not of the table's attributes.
func (u *attributeUpdate) values(r *reader, offset uint64) (set []Column) {
	pool := &reader{data: u.pool}
	pool.take(offset, 4)
	for _, a := range u.attributes {
		column := Column{Name: a.Name}
		switch a.Type {
		case typeBigint:
			column.Value = int64(pool.fixed(8))
		case typeString, typeJSON:
			start := pool.fixed(4)
			column.Value = string(pool.slice(u.blobs, start, start+pool.fixed(4)))
		case typeMulti, typeMulti64, typeVector, typeVectorArray:
			column.Value = pool.list(a.Type, integers(pool.take(pool.fixed(4), 4), 8))
		default:
			column.Value = pool.value(a.Type, pool.fixed(4), nil)
		}
		set = append(set, column)
	}
	r.fail(pool.err)
	return set
}
