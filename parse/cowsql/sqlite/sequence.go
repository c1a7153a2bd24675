package sqlite

// SequencePage returns the root page of sqlite_sequence, in which SQLite keeps the last id of each table with AUTOINCREMENT.
// It is 0 if the database has no such table, or cannot be read.
func SequencePage(m *Image) uint64 {
	for _, row := range m.selectRows("SELECT rootpage FROM sqlite_master WHERE type = 'table' AND name = 'sqlite_sequence'") {
		if number, _ := row["rootpage"].(int64); number > 1 {
			return uint64(number)
		}
	}
	return 0
}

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
