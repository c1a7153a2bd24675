package sqlite

import (
	"bytes"
	"cmp"
	"maps"
	"reflect"
	"slices"
	"sort"
	"sync"
)

// A page that was written after a gap is exact, as of that write. Any other may be outdated, or may have changed its owner in the gap.
// So rows are taken only from the first kind, and all others from the intact database before the gap.

// Ages has the pages that were written after a gap. Later writes have higher numbers, from 1.
type Ages map[int64]int

// A mixture is an intact database, and the same with later pages.
type mixture struct {
	earlier, latest *Image
	ages            Ages
	later           spans // the rowids in the later leaves of all tables
}

// A mixedTable is a table with rowids in a mixture.
type mixedTable struct {
	name          string
	root, oldRoot int64   // the second is 0 if it is new
	indexes       []int64 // their roots
	columns       []storedColumn

	leaves []leaf          // that were written after the gap
	keys   map[int64][]any // the entries of its indexes for the rowids in later leaves; nil until they are needed
}

// A storedColumn has a value in each record.
type storedColumn struct {
	name                 string
	isRowID, isGenerated bool
}

// fits reports whether all rows of a leaf can be of a table. A row from before ADD COLUMN has fewer values.
func (t *mixedTable) fits(cells []Cell) bool {
	key := slices.IndexFunc(t.columns, func(c storedColumn) bool { return c.isRowID })
	return !slices.ContainsFunc(cells, func(c Cell) bool {
		types, _ := serialTypesOf(c.Local)
		storesRowID := key >= 0 && key < len(types) && types[key] != 0 // SQLite writes NULL there
		return len(types) == 0 || len(types) > len(t.columns) || storesRowID
	})
}

// assignLeaves gives each later leaf to one table.
func (m *mixture) assignLeaves(tables []*mixedTable) {
	type claim struct {
		leaf
		table *mixedTable
	}
	claims := map[int64]claim{}
	for _, l := range m.latest.leavesOf(1) { // the schema
		claims[l.number] = claim{leaf: l}
	}

	// An outdated parent can lead to a page that another table has got since.
	for _, t := range tables {
		for _, l := range m.latest.leavesOf(t.root) {
			if m.ages[l.number] == 0 {
				continue
			}
			other, isClaimed := claims[l.number]
			if cells, ok := m.latest.cellsOf(l.number); ok && t.fits(cells) && (!isClaimed || m.ages[l.parent] > m.ages[other.parent]) {
				claims[l.number] = claim{l, t}
			}
		}
	}

	for number := range m.ages {
		if cells, ok := m.latest.cellsOf(number); ok && len(cells) > 0 {
			m.later = append(m.later, span{cells[0].RowID, cells[len(cells)-1].RowID})
		}
	}
	m.later = m.later.merged()

	isFree := m.latest.freePages()
	for _, number := range slices.Sorted(maps.Keys(m.ages)) {
		c, isClaimed := claims[number]
		if !isClaimed && !isFree[number] {
			c.leaf, c.table = m.adopt(number, tables)
		}
		if c.table != nil {
			c.table.leaves = append(c.table.leaves, c.leaf)
		}
	}
}

// adopt finds the table of a leaf whose link was written only in the gap. It is nil unless one table's indexes have most of its rows,
// or only one table can have them.
func (m *mixture) adopt(number int64, tables []*mixedTable) (leaf, *mixedTable) {
	cells, ok := m.latest.cellsOf(number)
	if !ok || len(cells) == 0 {
		return leaf{}, nil
	}

	var fitting, indexing []*mixedTable
	for _, t := range tables {
		if !t.fits(cells) {
			continue
		}
		if types, _ := serialTypesOf(cells[0].Local); len(types) == len(t.columns) && !isOfSQLite(t.name) {
			fitting = append(fitting, t)
		}
		if 2*m.countIndexed(t, cells) > len(cells) {
			indexing = append(indexing, t)
		}
	}

	l := leaf{number: number, low: cells[0].RowID, high: cells[len(cells)-1].RowID}
	for _, owners := range [][]*mixedTable{indexing, fitting} {
		if len(owners) == 1 {
			return l, owners[0]
		}
	}
	return leaf{}, nil
}

// countIndexed counts the rows for which an index of a table has an entry with their values.
func (m *mixture) countIndexed(t *mixedTable, cells []Cell) (count int) {
	if t.keys == nil {
		t.keys = m.indexKeys(t, m.later)
	}

	for _, c := range cells {
		key, has := t.keys[c.RowID]
		if !has {
			continue
		}

		values := append(decodeRecord(m.latest.recordOf(c)), c.RowID)
		isForeign := func(part any) bool {
			return !slices.ContainsFunc(values, func(value any) bool { return reflect.DeepEqual(part, value) })
		}
		if !slices.ContainsFunc(key, isForeign) {
			count++
		}
	}
	return count
}

// indexKeys returns an entry of the indexes for each wanted rowid that they have.
func (m *mixture) indexKeys(t *mixedTable, wanted spans) map[int64][]any {
	keys := map[int64][]any{}
	for _, root := range t.indexes {
		m.latest.keysOf(root, wanted, keys)
	}
	return keys
}

// tableChanges lead from the earlier rows of a table to the later ones.
type tableChanges struct {
	removed []int64        // the rows that are gone or replaced
	gone    map[int64]Cell // the first kind, as the earlier pages have them
	written []Cell         // of the latest pages, by their rowids
	torn    int            // rows of which a part was written only in the gap
}

func (m *mixture) changesOf(t *mixedTable) (changes tableChanges) {
	if len(t.leaves) == 0 {
		return changes
	}

	// With two gaps, a row can be in two leaves.
	later := map[int64]Cell{}
	var certain, edges spans
	for _, l := range slices.SortedFunc(slices.Values(t.leaves), func(a, b leaf) int { return m.ages[a.number] - m.ages[b.number] }) {
		cells, _ := m.latest.cellsOf(l.number) // assignLeaves has checked them
		for _, c := range cells {
			later[c.RowID] = c
		}

		if len(cells) > 0 {
			certain = append(certain, span{cells[0].RowID, cells[len(cells)-1].RowID})
		}
		if l.parent == 0 || m.ages[l.parent] > 0 {
			certain = append(certain, span{l.low, l.high})
		} else {
			edges = append(edges, span{l.low, l.high})
		}
	}
	certain, edges = certain.merged(), edges.merged()

	// Beside the rows of a leaf with an outdated parent, a row is deleted, or has moved to a page of the gap. An index then still has it.
	old := m.earlier.rowsOf(t.oldRoot, slices.Concat(certain, edges).merged())
	keysOfEdges := sync.OnceValue(func() map[int64][]any { return m.indexKeys(t, edges) })
	changes.gone = map[int64]Cell{}
	for id, c := range old {
		if _, isThere := later[id]; isThere {
			continue
		}
		if certain.have(id) || edges.have(id) && keysOfEdges()[id] == nil {
			changes.removed, changes.gone[id] = append(changes.removed, id), c
		}
	}

	for _, id := range slices.Sorted(maps.Keys(later)) {
		before, existed := old[id]
		switch c := later[id]; {
		case m.isTorn(c, before):
			changes.torn++
		case !existed:
			changes.written = append(changes.written, c)
		case !bytes.Equal(m.latest.recordOf(c), m.earlier.recordOf(before)):
			changes.removed, changes.written = append(changes.removed, id), append(changes.written, c)
		}
	}
	slices.Sort(changes.removed)
	return changes
}

// isTorn reports whether a row has an overflow page that is neither later nor its own from before the gap. SQLite's check does not
// notice that: the last page of a chain may have any content.
func (m *mixture) isTorn(c, before Cell) bool {
	chain, ok := m.latest.chainOf(c)
	if !ok {
		return true
	}

	own, _ := m.earlier.chainOf(before) // that database is intact
	isUnmoved := c.Size == before.Size && slices.Equal(chain, own)
	return !isUnmoved && slices.ContainsFunc(chain, func(number int64) bool { return m.ages[number] == 0 })
}

// A span is the rowids from low to high.
type span struct{ low, high int64 }

type spans []span

// merged returns the same rowids in sorted spans that do not overlap.
func (all spans) merged() (out spans) {
	for _, s := range slices.SortedFunc(slices.Values(all), func(a, b span) int { return cmp.Compare(a.low, b.low) }) {
		if last := len(out) - 1; last >= 0 && s.low <= out[last].high {
			out[last].high = max(out[last].high, s.high)
		} else if s.low <= s.high {
			out = append(out, s)
		}
	}
	return out
}

// overlap needs merged spans.
func (all spans) overlap(s span) bool {
	at := sort.Search(len(all), func(i int) bool { return all[i].high >= s.low })
	return at < len(all) && all[at].low <= s.high
}

func (all spans) have(id int64) bool { return all.overlap(span{id, id}) }
