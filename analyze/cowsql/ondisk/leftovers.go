package ondisk

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/cowsql"
)

// A Leftover is a segment that the loader passes over: set aside by a start,
// renamed or moved by a person, or closed under wrong indexes.
type Leftover struct {
	File     *File
	Entries  int    // that can be read
	Used     uint64 // entries that the log has only from here
	Same     uint64 // entries that the log has as well
	Surplus  uint64 // entries that cannot follow the log as it is now
	Conflict uint64 // first index at which the log has something else, 0 if there is none
}

// Leftovers are the segments that the loader passes over, in the order of
// their indexes. Of two with the same start the longer one comes first.
func (d *Directory) Leftovers() []*File {
	var out []*File
	for _, list := range [][]*File{d.Files, d.Moved} {
		for _, f := range list {
			switch f.Name.Kind {
			case cowsql.KindCorrupt, cowsql.KindIgnored, cowsql.KindMoved:
				if f.Content() != nil && !f.IsGivenUp {
					out = append(out, f)
				}
			}
		}
	}
	slices.SortStableFunc(out, func(a, b *File) int {
		return cmp.Or(cmp.Compare(a.Name.First, b.Name.First), cmp.Compare(b.Name.Last, a.Name.Last), cmp.Compare(a.Name.File, b.Name.File))
	})
	return out
}

// TakeLeftovers adds the entries that only segments hold which the loader
// passes over. Where both have entries these must be the same, and terms never
// go back.
func (h *History) TakeLeftovers(list []*File, newest *Snapshot) {
	replaced := map[*File]bool{} // the log went on with other entries in their place
	take := func(f *File, runs []Stretch) {
		l := Leftover{File: f}
		for _, run := range f.Runs() {
			l.Entries += run.Len()
			for _, b := range run.BatchList() {
				if slices.Contains(f.Taken, b.Offset) {
					l.Entries -= b.N
				}
			}
		}
		for _, s := range runs {
			h.TakeRun(&l, s, newest)
		}
		l.Surplus = uint64(l.Entries) - min(uint64(l.Entries), l.Used+l.Same)
		h.Leftovers = append(h.Leftovers, l)
		replaced[f] = l.Conflict > 0
	}
	var open []*File
	for _, f := range list {
		placed := &History{}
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
		placed := &History{}
		if first[f] > 0 {
			placed.placeOpen([]*File{f}, first[f])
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
func (h *History) firstSetAside(list []*File, replaced map[*File]bool, newest *Snapshot) map[*File]uint64 {
	out, lastClosed := map[*File]uint64{}, h.LastClosed()
	for _, start := range Starts(list) {
		next := lastClosed + 1
		for _, f := range start {
			if f.Name.Last > 0 {
				if next = f.Name.Last + 1; replaced[f] {
					next = 0
				}
				continue
			}

			// The snapshot may be later than that start. It moves no entries that a repair has put back into the log.
			seg := f.Content()
			if newest != nil && next > 0 && !h.agrees(WholeRun(0, f, &seg.Run), next) {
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

// Starts returns the files of a list that starts set aside, those of each start
// together, in order.
func Starts(list []*File) (out [][]*File) {
	aside := lists.Where(list, func(f *File) bool { return f.Name.Kind == cowsql.KindCorrupt })
	slices.SortStableFunc(aside, func(a, b *File) int {
		return cmp.Or(cmp.Compare(SetAsideAt(a), SetAsideAt(b)), cmp.Compare(a.Name.Counter, b.Name.Counter))
	})
	for i, f := range aside {
		if i == 0 || SetAsideAt(f)-SetAsideAt(aside[i-1]) > oneStart {
			out = append(out, nil)
		}
		out[len(out)-1] = append(out[len(out)-1], f)
	}
	return out
}

// SetAsideAt is the time that the library put into the name of a file, in
// nanoseconds since 1970; 0 if there is none.
func SetAsideAt(f *File) int64 {
	stamp, _, _ := strings.Cut(strings.TrimPrefix(f.Name.File, "corrupt-"), "-")
	ns, _ := strconv.ParseInt(stamp, 10, 64)
	return ns
}

// LastClosed is the last index that closed segments hold or name.
func (h *History) LastClosed() uint64 {
	last := uint64(0)
	for _, s := range h.Stretches {
		if cowsql.ParseName(s.File).Kind != cowsql.KindOpen {
			last = max(last, s.Last())
		}
	}
	return last
}

// TakeRun adds what a run of entries has and the log lacks.
func (h *History) TakeRun(l *Leftover, s Stretch, newest *Snapshot) {
	var missing []Stretch
	for index := s.First; index <= s.Last(); index++ {
		if d, from, ok := h.At(index); ok {
			if from.File == s.File { // placed before
				l.Used++
				continue
			}
			if !d.Same(s.At(index)) {
				l.Conflict = cmp.Or(l.Conflict, index)
				return
			}
			l.Same++
			continue
		}
		pos := s.From + int(index-s.First)
		if n := len(missing); n > 0 && missing[n-1].Last()+1 == index {
			missing[n-1].To++
		} else {
			missing = append(missing, Stretch{index, s.File, s.Run, pos, pos + 1})
		}
	}
	for _, x := range missing {
		before, _, ok := h.At(x.First - 1)
		after, _, followed := h.At(x.Last() + 1)
		joins := false
		switch {
		case ok, l.Used+l.Same > 0:
			joins = true
		case x.First == 1 && x.At(1).Type == cowsql.Change: // the log begins with it
			joins = true
		case x.First > 1 && x.First-1 == h.named: // damage lies before it
			joins = true
		case newest != nil && x.First <= newest.Index+1 && newest.Index <= x.Last():
			joins = newest.Term <= x.At(x.Last()).Term
		}
		termsFall := ok && before.Term > x.At(x.First).Term || followed && after.Term < x.At(x.Last()).Term
		if !joins && !followed || termsFall {
			continue
		}
		if x.First == h.Last+1 && h.OpenEntries() && l.File.Begins == 0 { // the node went on under these indexes
			continue
		}
		if h.Last > 0 && x.First > h.Last+1 {
			h.Holes = append(h.Holes, Hole{First: h.Last + 1, Last: x.First - 1})
		}
		h.Stretches = append(h.Stretches, x)
		l.Used += x.Last() - x.First + 1
		h.fill(x)
		h.Finish()
	}
}

// OpenEntries reports whether the log ends in an open segment.
func (h *History) OpenEntries() bool {
	n := len(h.Stretches)
	return n > 0 && cowsql.ParseName(h.Stretches[n-1].File).Kind == cowsql.KindOpen
}

// fill takes the indexes of a stretch out of the holes.
func (h *History) fill(s Stretch) {
	filled := []analyze.Interval{{First: s.First, Last: s.Last()}}
	h.Holes = analyze.Gather(h.Holes, func(x Hole) []Hole {
		left := analyze.Without([]analyze.Interval{{First: x.First, Last: x.Last}}, filled)
		return lists.Map(left, func(i analyze.Interval) Hole { return Hole{i.First, i.Last, x.File} })
	})
}

// FindExchanged finds closed segments that have each other's names: each holds
// as many entries as another one's name promises, and no other does.
func (d *Directory) FindExchanged() {
	odd := lists.Where(d.Closed, func(f *File) bool {
		return f.ReadToEnd() && f.Promised() != uint64(f.Content().Len())
	})
	begins := map[*File]uint64{}
	for _, name := range odd {
		fit := lists.Where(odd, func(f *File) bool { return uint64(f.Content().Len()) == name.Promised() })
		if len(fit) != 1 {
			return
		}
		begins[fit[0]] = name.Name.First
	}
	for f, first := range begins {
		f.Begins = first
	}
}
