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
	arePairs := true
	isIntact := eachCell(page, 0, size, func(c Cell) {
		c.columns = []string{"id", "key", "value"}
		key, hasKey := c.Value("key").([]byte)
		value, hasValue := c.Value("value").([]byte)
		pairs = append(pairs, Pair{string(key), string(value)})
		arePairs = arePairs && hasKey && hasValue
	})
	if !isIntact || !arePairs {
		return nil
	}
	return pairs
}
