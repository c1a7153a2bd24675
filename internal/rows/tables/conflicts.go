package tables

import (
	"cmp"
	"context"
	"encoding/binary"
	"hash/maphash"
	"slices"

	"github.com/lastwrite/lastwrite/parse/mysql/tabledef"
)

// IsInDoubt reports whether the pages may be of different moments, so that rows can repeat a unique key.
func (t *Table) IsInDoubt() bool {
	return t.catalog.Snapshot.Unrecovered != "" || len(t.catalog.Doubts)+len(t.doubts) > 0 || t.catalog.IsUnverified
}

// A keyUse is the value of one unique key in one row.
type keyUse struct {
	hash uint64
	row  RowID
	lsn  uint64 // of the row's page
}

const keyUseSize = 24

// Superseded returns the rows that repeat a unique key of a row on a newer page. It compares bytes, so values that
// only a collation makes equal remain. It needs memory for each unique key of each row.
func (t *Table) Superseded(ctx context.Context) (map[RowID]bool, error) {
	keys := t.uniqueKeys()
	if len(keys) == 0 {
		return nil, nil
	}
	var uses []keyUse
	seed := maphash.MakeSeed()
	_, err := Scan{
		Encode: func(out []byte, row *Row) ([]byte, error) {
			for number, columns := range keys {
				if hash, hasNull := row.hash(seed, number, columns); !hasNull {
					out = binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(out, hash), uint64(row.ID)), row.lsn)
				}
			}
			return out, nil
		},
		Write: func(chunk []byte) error {
			for b := range slices.Chunk(chunk, keyUseSize) {
				uses = append(uses, keyUse{binary.BigEndian.Uint64(b), RowID(binary.BigEndian.Uint64(b[8:])), binary.BigEndian.Uint64(b[16:])})
			}
			return nil
		},
		Progress: func(int64) {},
	}.Run(ctx, t)
	return superseded(uses), err
}

// uniqueKeys omits the keys whose values are not all stored.
func (t *Table) uniqueKeys() (keys [][]Column) {
	d := t.Definition
	rowEnd := slices.IndexFunc(t.stored, func(c Column) bool { return c.IsRowEnd })
	isStored := func(key tabledef.UniqueKey) (columns []Column, ok bool) {
		for _, part := range key.Parts {
			at := slices.IndexFunc(t.stored, func(c Column) bool { return c.Ordinal == part.Column })
			if at < 0 {
				return nil, false
			}
			columns = append(columns, t.stored[at])
		}
		if rowEnd >= 0 {
			columns = append(columns, t.stored[rowEnd])
		}
		return columns, !key.HasUnlistedParts
	}
	for _, key := range d.Unique {
		if columns, ok := isStored(key); ok {
			keys = append(keys, columns)
		}
	}
	return keys
}

func (r *Row) hash(seed maphash.Seed, key int, columns []Column) (hash uint64, hasNull bool) {
	hash = uint64(key)
	for _, c := range columns {
		value := r.Value(c)
		if value == nil {
			return 0, true
		}
		hash = maphash.Comparable(seed, [2]uint64{hash, maphash.Bytes(seed, value)})
	}
	return hash, false
}

// superseded admits the rows with a repeated value, those of the newest pages first, unless one of their values is taken.
func superseded(uses []keyUse) map[RowID]bool {
	slices.SortFunc(uses, func(a, b keyUse) int { return cmp.Compare(a.hash, b.hash) })
	var repeated []keyUse
	for i, use := range uses {
		if i > 0 && uses[i-1].hash == use.hash || i+1 < len(uses) && uses[i+1].hash == use.hash {
			repeated = append(repeated, use)
		}
	}
	slices.SortFunc(repeated, func(a, b keyUse) int { return cmp.Or(cmp.Compare(b.lsn, a.lsn), cmp.Compare(a.row, b.row)) })
	losers := map[RowID]bool{}
	isTaken := map[uint64]bool{}
	for len(repeated) > 0 {
		n := 1
		for n < len(repeated) && repeated[n].row == repeated[0].row {
			n++
		}
		if slices.ContainsFunc(repeated[:n], func(use keyUse) bool { return isTaken[use.hash] }) {
			losers[repeated[0].row] = true
		} else {
			for _, use := range repeated[:n] {
				isTaken[use.hash] = true
			}
		}
		repeated = repeated[n:]
	}
	return losers
}
