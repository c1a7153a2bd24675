package sqlite

import (
	"maps"
	"math"
	"slices"
)

// SequencePage returns the root page of sqlite_sequence, in which SQLite keeps the last id of each table with AUTOINCREMENT.
// It is 0 if the database has no such table, or cannot be read.
func SequencePage(m *Image) uint64 { return uint64(rootOf(m, "sqlite_sequence")) }

// SequenceIn decodes one version of that page. It returns nil if the page is damaged, or does not hold the whole table.
func SequenceIn(page []byte) map[string]int64 {
	ids := map[string]int64{}
	isValid := true
	isIntact := eachCell(page, 0, len(page), func(c Cell) {
		c.columns = []string{"name", "seq"}
		name, hasName := c.Value("name").([]byte)
		id, hasID := c.Value("seq").(int64)
		ids[string(name)] = id
		isValid = isValid && hasName && hasID
	})
	if !isIntact || !isValid || len(ids) == 0 {
		return nil
	}
	return ids
}

// LeavesOf returns the numbers of the pages that hold the rows of a table. It returns nil if its tree cannot be read.
func LeavesOf(m *Image, table string) []uint64 {
	root := rootOf(m, table)
	tree := &outline{versions: map[uint64]uint32{}, children: map[uint64][]uint32{}}
	if root == 0 || m.each(tableInteriorType, tree.put) != nil {
		return nil
	}

	leaves, damaged := tree.leavesOf(root)
	if damaged > 0 {
		return nil
	}
	return slices.Sorted(maps.Keys(leaves))
}

// rootOf returns the root page of a table, 0 if the database has no such table, or cannot be read.
func rootOf(m *Image, table string) uint32 {
	for _, row := range m.selectRows("SELECT rootpage FROM sqlite_master WHERE type = 'table' AND name = ?", table) {
		if number, _ := row["rootpage"].(int64); number > 1 && number <= math.MaxUint32 {
			return uint32(number)
		}
	}
	return 0
}
