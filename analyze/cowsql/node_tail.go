package cowsql

import (
	"slices"

	"github.com/lastwrite/lastwrite/parse/cowsql"
)

// hasTruncatedOpenSegment reports whether the last used open segment ends inside a batch. Nothing
// records how many entries followed. A torn write looks different, because open segments are preallocated.
func (m *model) hasTruncatedOpenSegment() bool {
	for _, f := range slices.Backward(m.open) {
		if s := f.Segment; s != nil && !s.AllZero && s.Stop != cowsql.EmptyFile {
			return s.Stop.Cut()
		}
	}
	return false
}
