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

// ShiftOf returns how much higher this log has the entries of a stretch than the stretch says, 0 if it has not.
func (h *History) ShiftOf(s Stretch) uint64 {
	isContradicted, writes := false, 0
	for index := s.First; index <= s.Last(); index++ {
		own, _, has := h.At(index)
		isContradicted = isContradicted || has && !own.Same(s.At(index))
		if s.At(index).Type == cowsql.Command {
			writes++
		}
	}

	// A member that is only behind can end with a few writes that the application has repeated since.
	if !isContradicted && (writes < leastRepeatedWrites || h.agrees(s, s.First)) {
		return 0
	}
	first, _ := h.Locate(s)
	return first - min(first, s.First)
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
	if last := len(h.Holes) - 1; h.Lifted > 0 && last >= 0 && h.Holes[last].Last+1 == from {
		h.Holes[last].Last += n
	} else {
		h.Holes = append(h.Holes, Hole{First: from, Last: from + n - 1})
	}
	h.Leftovers = nil
	h.Lifted += n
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
