package frm

import (
	"slices"
	"strings"
)

// A UniqueKey is a primary or unique key. Rows that differ in its parts do not collide in it.
type UniqueKey struct {
	Name  string
	Parts []KeyPart // without the end of system time, and without a period of WITHOUT OVERLAPS
	// HasUnlistedParts means that a period or an expression also belongs to the key.
	HasUnlistedParts bool
	IsHashed         bool // it is too long for an index
}

// A KeyPart is a column of a key.
type KeyPart struct {
	Column int
	Length int // the indexed bytes of a string, 0 for all
}

// ColumnIndex returns the position of a column, -1 if there is none of that name.
func (t *Table) ColumnIndex(name string) int {
	return slices.IndexFunc(t.Columns, func(c Column) bool { return strings.EqualFold(c.Name, name) })
}

// addUniqueKeys relies on the server, which sorts the keys that identify a row first.
func (t *Table) addUniqueKeys(indexes []Index) {
	for number, x := range indexes {
		if !x.IsUnique() {
			continue
		}
		var parts []KeyPart
		for _, p := range x.Parts {
			if !t.Columns[p.Column].IsRowEnd {
				parts = append(parts, p.KeyPart)
			}
		}
		if number == 0 && !x.IsHashed {
			t.Key = t.identifyingColumns(parts)
		}
		if x.HasPeriod {
			parts = parts[:max(0, len(parts)-2)]
		}
		t.Unique = append(t.Unique, UniqueKey{Name: x.Name, Parts: parts, HasUnlistedParts: x.HasPeriod, IsHashed: x.IsHashed})
	}
}

func (t *Table) identifyingColumns(parts []KeyPart) (columns []int) {
	for _, p := range parts {
		if c := t.Columns[p.Column]; c.nullable || c.Generated {
			return nil
		}
		columns = append(columns, p.Column)
	}
	return columns
}
