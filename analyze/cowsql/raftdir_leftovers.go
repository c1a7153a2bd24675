package cowsql

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/parse/cowsql"
)

// A leftover is a segment that the loader passes over: set aside by a start,
// renamed or moved by a person, or closed under wrong indexes.
type leftover struct {
	File     *file
	Entries  int    // that can be read
	Used     uint64 // entries that the log has only from here
	Same     uint64 // entries that the log has as well
	Surplus  uint64 // entries that cannot follow the log as it is now
	Conflict uint64 // first index at which the log has something else, 0 if there is none
}

// leftovers are the segments that the loader passes over, in the order of
// their indexes. Of two with the same start the longer one comes first.
func (d *directory) leftovers() []*file {
	var out []*file
	for _, list := range [][]*file{d.Files, d.Moved} {
		for _, f := range list {
			switch f.Name.Kind {
			case cowsql.KindCorrupt, cowsql.KindIgnored, cowsql.KindMoved:
				if f.content() != nil {
					out = append(out, f)
				}
			}
		}
	}
	slices.SortStableFunc(out, func(a, b *file) int {
		return cmp.Or(cmp.Compare(a.Name.First, b.Name.First), cmp.Compare(b.Name.Last, a.Name.Last), cmp.Compare(a.Name.File, b.Name.File))
	})
	return out
}

// takeLeftovers adds the entries that only segments hold which the loader
// passes over. Where both have entries these must be the same, and terms never
// go back.
func (h *history) takeLeftovers(list []*file, newest *snapshot) {
	replaced := map[*file]bool{} // the log went on with other entries in their place
	take := func(f *file, runs []stretch) {
		l := leftover{File: f}
		for _, run := range f.runs() {
			l.Entries += run.Len()
			for _, b := range run.BatchList() {
				if slices.Contains(f.Taken, b.Offset) {
					l.Entries -= b.N
				}
			}
		}
		for _, s := range runs {
			h.takeRun(&l, s, newest)
		}
		l.Surplus = uint64(l.Entries) - min(uint64(l.Entries), l.Used+l.Same)
		h.Leftovers = append(h.Leftovers, l)
		replaced[f] = l.Conflict > 0
	}
	var open []*file
	for _, f := range list {
		placed := &history{}
		if f.Name.First == 0 {
			open = append(open, f)
			continue
		}
		if f.Name.Last >= f.Name.First { // the name tells the indexes
			placed.placeOne(f, f.Name.First)
		}
		take(f, placed.Stretches)
		if !replaced[f] && f.Name.First <= max(h.Last, h.named)+1 {
			h.named = max(h.named, f.Name.Last)
		}
	}
	first := h.firstSetAside(list, replaced, newest)
	for _, f := range open {
		placed := &history{}
		if first[f] > 0 {
			placed.placeOpen([]*file{f}, first[f])
		}
		take(f, placed.Stretches)
	}
}

// oneStart is how long a start takes at most to set all its files aside, in
// nanoseconds.
const oneStart = 10e9

// firstSetAside returns the index at which each open segment begins that a
// start set aside: after the closed segment that the same start set aside, or
// after what was left of the log, and after the snapshot. It is not known after
// damage, and means nothing where the log went on with other entries.
func (h *history) firstSetAside(list []*file, replaced map[*file]bool, newest *snapshot) map[*file]uint64 {
	out, lastClosed := map[*file]uint64{}, h.lastClosed()
	for _, start := range starts(list) {
		next := lastClosed + 1
		for _, f := range start {
			if f.Name.Last > 0 {
				if next = f.Name.Last + 1; replaced[f] {
					next = 0
				}
				continue
			}

			// The snapshot may be later than that start. It moves no entries that a repair has put back into the log.
			seg := f.content()
			if newest != nil && next > 0 && !h.agrees(wholeRun(0, f, &seg.Run), next) {
				next = max(next, newest.Index+1)
			}
			if next > 0 && seg.Len() > 0 {
				out[f] = next
				next += uint64(seg.Len())
			}
			if seg.Stop != cowsql.EndOfFile && !seg.AllZero && seg.NonZero >= 0 {
				return out
			}
		}
	}
	return out
}

// starts returns the files of a list that starts set aside, those of each start
// together, in order.
func starts(list []*file) (out [][]*file) {
	aside := lists.Where(list, func(f *file) bool { return f.Name.Kind == cowsql.KindCorrupt })
	slices.SortStableFunc(aside, func(a, b *file) int {
		return cmp.Or(cmp.Compare(setAsideAt(a), setAsideAt(b)), cmp.Compare(a.Name.Counter, b.Name.Counter))
	})
	for i, f := range aside {
		if i == 0 || setAsideAt(f)-setAsideAt(aside[i-1]) > oneStart {
			out = append(out, nil)
		}
		out[len(out)-1] = append(out[len(out)-1], f)
	}
	return out
}

// setAsideAt is the time that the library put into the name of a file, in
// nanoseconds since 1970; 0 if there is none.
func setAsideAt(f *file) int64 {
	stamp, _, _ := strings.Cut(strings.TrimPrefix(f.Name.File, "corrupt-"), "-")
	ns, _ := strconv.ParseInt(stamp, 10, 64)
	return ns
}

// lastClosed is the last index that closed segments hold or name.
func (h *history) lastClosed() uint64 {
	last := uint64(0)
	for _, s := range h.Stretches {
		if cowsql.ParseName(s.File).Kind != cowsql.KindOpen {
			last = max(last, s.last())
		}
	}
	return last
}

// takeRun adds what a run of entries has and the log lacks.
func (h *history) takeRun(l *leftover, s stretch, newest *snapshot) {
	var missing []stretch
	for index := s.First; index <= s.last(); index++ {
		if d, from, ok := h.at(index); ok {
			if from.File == s.File { // placed before
				l.Used++
				continue
			}
			if !d.same(s.at(index)) {
				l.Conflict = cmp.Or(l.Conflict, index)
				return
			}
			l.Same++
			continue
		}
		pos := s.From + int(index-s.First)
		if n := len(missing); n > 0 && missing[n-1].last()+1 == index {
			missing[n-1].To++
		} else {
			missing = append(missing, stretch{index, s.File, s.Run, pos, pos + 1})
		}
	}
	for _, x := range missing {
		before, _, ok := h.at(x.First - 1)
		after, _, followed := h.at(x.last() + 1)
		joins := false
		switch {
		case ok, l.Used+l.Same > 0:
			joins = true
		case x.First == 1 && x.at(1).Type == cowsql.Change: // the log begins with it
			joins = true
		case x.First > 1 && x.First-1 == h.named: // damage lies before it
			joins = true
		case newest != nil && x.First <= newest.Index+1 && newest.Index <= x.last():
			joins = newest.Term <= x.at(x.last()).Term
		}
		termsFall := ok && before.Term > x.at(x.First).Term || followed && after.Term < x.at(x.last()).Term
		if !joins && !followed || termsFall {
			continue
		}
		if x.First == h.Last+1 && h.openEntries() && l.File.Begins == 0 { // the node went on under these indexes
			continue
		}
		if h.Last > 0 && x.First > h.Last+1 {
			h.Holes = append(h.Holes, hole{First: h.Last + 1, Last: x.First - 1})
		}
		h.Stretches = append(h.Stretches, x)
		l.Used += x.last() - x.First + 1
		h.fill(x)
		h.finish()
	}
}

// openEntries reports whether the log ends in an open segment.
func (h *history) openEntries() bool {
	n := len(h.Stretches)
	return n > 0 && cowsql.ParseName(h.Stretches[n-1].File).Kind == cowsql.KindOpen
}

// fill takes the indexes of a stretch out of the holes.
func (h *history) fill(s stretch) {
	filled := []analyze.Interval{{First: s.First, Last: s.last()}}
	h.Holes = analyze.Gather(h.Holes, func(x hole) []hole {
		left := analyze.Without([]analyze.Interval{{First: x.First, Last: x.Last}}, filled)
		return lists.Map(left, func(i analyze.Interval) hole { return hole{i.First, i.Last, x.File} })
	})
}

// findExchanged finds closed segments that have each other's names: each holds
// as many entries as another one's name promises, and no other does.
func (d *directory) findExchanged() {
	odd := lists.Where(d.closed, func(f *file) bool {
		return f.readToEnd() && f.promised() != uint64(f.content().Len())
	})
	begins := map[*file]uint64{}
	for _, name := range odd {
		fit := lists.Where(odd, func(f *file) bool { return uint64(f.content().Len()) == name.promised() })
		if len(fit) != 1 {
			return
		}
		begins[fit[0]] = name.Name.First
	}
	for f, first := range begins {
		f.Begins = first
	}
}
