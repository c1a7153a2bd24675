package sqlite

import "slices"

// A Pair is a row of a table with an integer key and two columns of text.
type Pair struct{ Key, Value string }

// ScanPairs finds such rows in a small database whose schema is unreadable. It returns them by page, for each leaf that has nothing else.
// A page may be a free one, whose rows were deleted. If the header is lost too, pages have SQLite's default size.
func ScanPairs(main, wal []byte) (pages [][]Pair) {
	image, _ := withWAL("", main, wal)
	size := 4096
	if header, damage := ReadHeader(image, "", 0); len(damage) == 0 {
		size = int(header.PageSize)
	}

	for page := range slices.Chunk(image, size) {
		if pairs := leafPairs(page, size); len(pairs) > 0 {
			pages = append(pages, pairs)
		}
	}
	return pages
}

func leafPairs(page []byte, size int) (pairs []Pair) {
	c := pageCheck{page: page, usable: size}
	if len(page) < size || page[0] != tableLeaf || c.tree(0) != nil {
		return nil
	}

	leaf, _ := c.readNode(0)
	for i := range leaf.cells {
		pair, ok := readPair(page[c.u16(leaf.pointers()+2*i):])
		if !ok {
			return nil
		}
		pairs = append(pairs, pair)
	}
	return pairs
}

// readPair decodes a cell whose record has NULL for the rowid's column, and two texts (sqlite.org/fileformat2.html, "Record Format").
func readPair(cell []byte) (_ Pair, ok bool) {
	var fields [6]uint64 // payload size, rowid, header size, and the three types
	for i := range fields {
		value, n := varint(cell)
		if n == 0 {
			return Pair{}, false
		}
		fields[i], cell = value, cell[n:]
	}

	const emptyText = 13 // each byte of a text adds 2 to its type
	payload, header, keyType, valueType := fields[0], fields[2], fields[4], fields[5]
	if fields[3] != 0 || min(keyType, valueType) < emptyText || keyType%2 == 0 || valueType%2 == 0 {
		return Pair{}, false
	}

	// A further column, or a value that continues on another page, makes the sizes disagree.
	key, value := (keyType-emptyText)/2, (valueType-emptyText)/2
	if key+value > uint64(len(cell)) || header+key+value != payload {
		return Pair{}, false
	}
	return Pair{string(cell[:key]), string(cell[key : key+value])}, true
}
