package ondisk

import (
	"slices"

	"github.com/lastwrite/lastwrite/parse/cowsql"
)

// CommandsIn counts the commands of a log in a range of indexes.
func (h *History) CommandsIn(first, last uint64) uint64 {
	var n uint64
	for _, s := range h.Stretches {
		for i := max(first, s.First); i <= min(last, s.Last()); i++ {
			if s.Run.TypeAt(s.From+int(i-s.First)) == cowsql.Command {
				n++
			}
		}
	}
	return n
}

// Lift moves the entries of open segments from an index on up by n indexes.
func (h *History) Lift(from, n uint64) bool {
	if slices.ContainsFunc(h.Stretches, func(s Stretch) bool {
		return s.Last() >= from && (s.First < from || cowsql.ParseName(s.File).Kind != cowsql.KindOpen)
	}) {
		return false // it is not the whole of the open segments that is wrong
	}
	for i := range h.Stretches {
		if h.Stretches[i].First >= from {
			h.Stretches[i].First += n
		}
	}
	h.Holes = append(h.Holes, Hole{First: from, Last: from + n - 1})
	h.Leftovers, h.Lifted = nil, n
	h.Finish()
	return true
}

// ShiftProof is how many commands in a row must agree before two logs count
// as the same with other indexes.
const ShiftProof = 3

// Locate returns the index at which h has the first entries of a run whose own
// index is not known. Every command that both have must agree.
func (h *History) Locate(s Stretch) (first uint64, ok bool) {
	start := -1
	for i := s.From; i < s.To && start < 0; i++ {
		if s.Run.TypeAt(i) == cowsql.Command {
			start = i
		}
	}
	if start < 0 {
		return 0, false
	}
	want := DigestAt(s.Run, start)
	for _, t := range h.Stretches {
		for index := t.First; index <= t.Last(); index++ {
			if t.At(index) != want || index < uint64(start-s.From)+1 {
				continue
			}
			if at := index - uint64(start-s.From); h.agrees(s, at) {
				return at, true
			}
		}
	}
	return 0, false
}

// agrees reports whether the entries of a run, placed at first, are those of
// h, as far as h has them.
func (h *History) agrees(s Stretch, first uint64) bool {
	common := 0
	for i := s.From; i < s.To; i++ {
		if have, _, ok := h.At(first + uint64(i-s.From)); ok {
			if !have.Same(DigestAt(s.Run, i)) {
				return false
			}
			common++
		}
	}
	return common >= min(ShiftProof, s.To-s.From)
}
