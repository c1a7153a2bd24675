package tabledef

// Outline returns the columns and the key of a script with one table, nil if they cannot be read. Unlike Schema.Table, it takes
// any CREATE TABLE: it assumes what that leaves to the session, and ignores system versioning. So it does not describe stored rows.
func Outline(script string, isMySQL bool) *Table {
	s := ParseSchema(script)
	if s.count != 1 {
		return nil
	}
	body, err := s.last.merged()
	if err != nil {
		return nil
	}

	t, _ := fromBody(&Table{IsMySQL: isMySQL}, body, true)
	return t
}
