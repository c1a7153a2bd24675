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

// hasCurrentOpenSegment reports whether the directory has the segment to which its last run appended: a used one, or the run's first.
func (m *model) hasCurrentOpenSegment() bool {
	return slices.ContainsFunc(m.open, func(f *file) bool { return f.Segment == nil || !f.Segment.AllZero || f.Name.Counter <= 1 })
}
