package sqlite

import "github.com/lastwrite/lastwrite/parse"

// IsRejected reports whether a damage from ReadTables means that SQLite cannot read the database.
// That is not so for an empty file.
func IsRejected(d parse.Damage) bool {
	return d.Field == "" && (d.Kind == parse.BadValue || d.Kind == parse.Truncated && d.Got != "0 bytes")
}
