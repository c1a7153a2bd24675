package hostlayout

import "github.com/lastwrite/lastwrite/parse"

// The codes in Damage.Want and Damage.Got on which forecasts depend. Bundles store them, so they never change.
const (
	aMap          = "a map"
	aList         = "a list"
	keyOnce       = "the key once"
	printableText = "printable text"

	syntaxError   = "a syntax error"
	noContent     = "nothing"
	onlyComments  = "only comments"
	noCertificate = "none"
)

// isNoMap reports whether a YAML library fails to read a damaged file into a struct.
func isNoMap(d parse.Damage) bool { return d.Got == syntaxError || d.Want == aMap }
