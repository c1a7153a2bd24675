package ondisk

import (
	"slices"

	"github.com/lastwrite/lastwrite/parse/cowsql"
)

// leastRepeatedWrites is how many equal writes in a row are no coincidence. The first few of two starts can be the same.
const leastRepeatedWrites = 5

// A Repeat is an open segment of an earlier copy of the directory: the server has closed it since. A start would
// apply its entries again at the end of the log, and so put old pages over later ones.
type Repeat struct {
	File        string
	First, Last uint64 // where the closed segments have its entries
}

// withoutRepeats returns the open segments that continue the closed ones, and records the others.
func (h *History) withoutRepeats(open []*File) []*File {
	return slices.DeleteFunc(slices.Clone(open), func(f *File) bool {
		first := h.repeatedFrom(f)
		if first > 0 {
			h.Repeats = append(h.Repeats, Repeat{File: f.Name.File, First: first, Last: first + uint64(f.Content().Len()) - 1})
		}
		return first > 0
	})
}

// repeatedFrom returns the first index of the closed segment that begins with all entries of an open one, 0 if there is none.
func (h *History) repeatedFrom(f *File) uint64 {
	segment := f.Content()
	if segment == nil {
		return 0
	}
	writes := 0
	for i := range segment.Len() {
		if segment.TypeAt(i) == cowsql.Command {
			writes++
		}
	}
	if writes < leastRepeatedWrites {
		return 0
	}

	for _, s := range h.Stretches {
		if s.From == 0 && s.To >= segment.Len() && beginsWith(s.Run, &segment.Run) {
			return s.First
		}
	}
	return 0
}

func beginsWith(run, start *cowsql.Run) bool {
	for i := range start.Len() {
		if !DigestAt(run, i).Same(DigestAt(start, i)) {
			return false
		}
	}
	return true
}
