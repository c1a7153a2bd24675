package state

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/cowsql/ondisk"
	"github.com/lastwrite/lastwrite/analyze/rank"
	"github.com/lastwrite/lastwrite/parse/cowsql"
)

// A Relation is what the entries of two logs at equal indexes say about a
// common history. a and b are the two logs in the order of the call.
type Relation struct {
	From, To uint64 // indexes that both logs have, holes not counted out; From > To if none
	Equal    uint64 // indexes with equal entries
	Commands uint64 // those of them that are commands
	Diffs    []Span // indexes with different entries, in order
	Settled  []Span // the same, where the databases have become identical since; not in Diffs
	Shift    int64  // all entries of b are Shift lower than in a (with Equal = 0)
	Tail     int64  // those from the last difference on do, and those before it are equal
}

// A Span is a run of indexes, both ends inclusive.
type Span struct{ First, Last uint64 }

func (r Relation) Overlap() bool { return r.From <= r.To }

// Compare looks at every index that both histories have, up to their ends
// without artificial entries.
func Compare(a, b *ondisk.History) Relation {
	r := Relation{From: max(a.First, b.First), To: min(a.End, b.End)}
	if len(a.Stretches) == 0 || len(b.Stretches) == 0 || r.From == 0 {
		r.From, r.To = 1, 0
		return r
	}
	r.Compare(a, b)
	switch n := len(r.Diffs); {
	case r.Equal == 0 && r.Overlap():
		r.Shift = findShift(a, b, 0)
	case n > 0 && r.Diffs[n-1].Last == r.To:
		r.Tail = findShift(a, b, r.Diffs[n-1].First)
	}
	return r
}

// Compare looks at every index from From to To that both logs have.
func (r *Relation) Compare(a, b *ondisk.History) {
	walkBoth(a, b, r.From, r.To, func(index uint64, x, y ondisk.Digest) {
		switch n := len(r.Diffs); {
		case x.Same(y):
			r.Equal++
			r.Commands += uint64(rank.Int(x.Type == cowsql.Command))
		case n > 0 && r.Diffs[n-1].Last+1 == index:
			r.Diffs[n-1].Last = index
		default:
			r.Diffs = append(r.Diffs, Span{index, index})
		}
	})
}

// walkBoth calls f for every index from first to last that both logs have.
func walkBoth(a, b *ondisk.History, first, last uint64, f func(index uint64, x, y ondisk.Digest)) {
	j := 0
	for _, s := range a.Stretches {
		if s.Last() < first {
			continue
		}
		for ; j < len(b.Stretches) && b.Stretches[j].Last() < max(s.First, first); j++ {
		}
		for k := j; k < len(b.Stretches) && b.Stretches[k].First <= min(s.Last(), last); k++ {
			t := b.Stretches[k]
			for index := max(s.First, t.First, first); index <= min(s.Last(), t.Last(), last); index++ {
				f(index, s.At(index), t.At(index))
			}
		}
	}
}

// findShift looks for a constant difference between the indexes of equal
// commands: open segments do not know their first index, so a lost file in
// front of them moves all their entries.
func findShift(a, b *ondisk.History, from uint64) int64 {
	where := map[ondisk.Digest][]uint64{}
	for _, s := range a.Stretches {
		for i := max(s.First, from); i <= s.Last(); i++ {
			if d := s.At(i); d.Type == cowsql.Command && len(where[d]) < 4 {
				where[d] = append(where[d], i)
			}
		}
	}
	tried := map[int64]bool{}
	for _, s := range b.Stretches {
		for i := max(s.First, from); i <= s.Last(); i++ {
			for _, at := range where[s.At(i)] {
				shift := int64(at) - int64(i)
				if shift == 0 || tried[shift] || len(tried) > 64 {
					continue
				}
				tried[shift] = true
				if shiftHolds(a, s, i, shift) {
					return shift
				}
			}
		}
	}
	return 0
}

func shiftHolds(a *ondisk.History, s ondisk.Stretch, i uint64, shift int64) bool {
	for n := uint64(0); n < ondisk.ShiftProof; n++ {
		if i+n > s.Last() {
			return n > 0 && s.Last()-s.First+1 < ondisk.ShiftProof
		}
		d, _, ok := a.At(uint64(int64(i+n) + shift))
		if !ok || !d.Same(s.At(i+n)) {
			return false
		}
	}
	return true
}

// Compared gives every entry its index and compares the logs. What the files of one
// member do not tell about its indexes, those of the others may.
func Compared(members []*Member, o analyze.Options) comparison {
	g := comparison{Options: o, Members: members, relations: relate(members)}
	for _, place := range []func() bool{g.correctPlaces, g.liftOpen, g.placeByContent, g.placeLeftovers} {
		if place() {
			g.relations = relate(members)
		}
	}
	g.settleTwice()
	g.proveIndexes()
	g.markMalformedMembers()
	g.missSegment()
	return g
}

// relate compares every member with every other.
func relate(members []*Member) map[[2]*Member]Relation {
	out := map[[2]*Member]Relation{}
	for i, m := range members {
		for _, o := range members[i+1:] {
			r := compareData(m.Model, o.Model)
			out[[2]*Member{m, o}] = r
			r.Shift, r.Tail = -r.Shift, -r.Tail
			out[[2]*Member{o, m}] = r
		}
	}
	return out
}

// liftOpen puts the entries of open segments where they are in another log. An
// open segment does not hold the index of its first entry, so a closed one that
// is missing before it makes them count from too low. It reports whether it
// moved any.
func (g *comparison) liftOpen() (lifted bool) {
	// A member can rise to the indexes of one that rises later.
	for range g.Members {
		hasMoved := false
		for _, m := range g.Members {
			if from, n := g.openShift(m); n > 0 && m.Log.Lift(from, n) {
				m.Log.TakeLeftovers(m.Leftovers(), m.NewestState())
				m.moved()
				hasMoved, lifted = true, true
			}
		}
		if !hasMoved {
			break
		}
	}
	return lifted
}

// openShift returns the first open segment of m that another log has under higher indexes, and the largest such difference.
// A missing file can only lower an index.
func (g *comparison) openShift(m *Member) (from, n uint64) {
	for _, s := range m.Log.Stretches {
		if !isOpen(s) {
			continue
		}
		for _, o := range g.Members {
			if o != m {
				n = max(n, o.Log.ShiftOf(s))
			}
		}

		switch {
		case n == 0:
		case s.First == m.Log.First: // the whole log is shifted, which proveIndexes reports
			return 0, 0
		default:
			return s.First, n
		}
	}
	return 0, 0
}

// moved tells the node where its log ends now that entries got other indexes.
func (m *Member) moved() { m.Node.Position, m.Node.Start = m.position(), m.start() }

// correctPlaces gives segments whose names don't tell where they belong the
// indexes that their entries have in the log of another member.
func (g *comparison) correctPlaces() bool {
	corrected := false
	for _, m := range g.Members {
		for _, f := range m.Leftovers() {
			if f.Begins == 0 {
				continue
			}
			if first := g.locate(m, ondisk.WholeRun(0, f, &f.Content().Run), 0); first > 0 && first != f.Begins {
				f.Begins, f.Followed = first, false
				f.Name = f.Placed().Name
				m.readLog()
				m.moved()
				corrected = true
			}
		}
	}
	return corrected
}

// placeLeftovers puts back what an earlier start set aside of open segments:
// they do not say where they begin, but the log of another member does.
func (g *comparison) placeLeftovers() bool {
	placed := false
	for _, m := range g.Members {
		for i := range m.Log.Leftovers {
			l := &m.Log.Leftovers[i]
			if l.File.Name.First > 0 || l.File.Content().Len() == 0 || l.Used+l.Same+l.Conflict > 0 {
				continue
			}
			s := ondisk.WholeRun(0, l.File, &l.File.Content().Run)
			if s.First = g.locate(m, s, 0); s.First > 0 {
				m.Log.TakeRun(l, s, m.NewestState())
				l.Surplus = uint64(l.Entries) - min(uint64(l.Entries), l.Used+l.Same)
			}
			if l.Used > 0 {
				m.moved()
				placed = true
			}
		}
	}
	return placed
}

// placeByContent gives runs of valid batches after damage the indexes that
// the same entries have on another member. It reports whether it placed any.
func (g *comparison) placeByContent() bool {
	placed := false
	for _, m := range g.Members {
		h := m.Log
		h.Unplaced = slices.DeleteFunc(h.Unplaced, func(s ondisk.Stretch) bool {
			if s.First = g.locate(m, s, h.Last); s.First == 0 {
				return false
			}
			if s.First > h.Last+1 {
				h.Holes = append(h.Holes, ondisk.Hole{First: h.Last + 1, Last: s.First - 1, File: s.File})
			}
			h.Stretches = append(h.Stretches, s)
			h.Finish()
			placed = true
			return true
		})
		if placed {
			m.moved()
		}
	}
	return placed
}

// locate returns the index after another one at which the log of another member
// has a run, 0 if none has it.
func (g *comparison) locate(m *Member, s ondisk.Stretch, after uint64) uint64 {
	for _, o := range g.Members {
		if first, ok := o.Log.Locate(s); ok && first > after && o != m && o.Log.Floating == "" {
			return first
		}
	}
	return 0
}

// unsettled says why a member that is no candidate may still hold newer
// entries than the best one.
func (g *comparison) unsettled(best *Member) string {
	for _, m := range g.Members {
		if m == best || !m.TakesPart() {
			continue
		}
		if why := m.UnplacedLead(best); why != "" {
			return why
		}
	}
	return ""
}

// UnplacedLead describes the entries of m whose index is unknown, whose term is not
// older than that of best, and which best does not have; "" if there are none.
func (m *Member) UnplacedLead(best *Member) string {
	for _, s := range m.unproven() {
		last := s.To - 1
		for last >= s.From && s.Run.TypeAt(last) != cowsql.Command {
			last--
		}
		if last < s.From || s.Run.TermAt(last) < best.Node.Position.Term {
			continue
		}
		tail := ondisk.Stretch{File: s.File, Run: s.Run, From: last, To: last + 1}
		if _, ok := best.Log.Locate(tail); !ok {
			return fmt.Sprintf("%s has entries of term %d in %s whose indexes are unknown and which %s does not have: they may be newer than %s",
				m.Name(), s.Run.TermAt(last), s.File, best.Name(), Position(best.Node.Position))
		}
	}
	return ""
}

// unproven returns the runs whose indexes are not proven.
func (m *Member) unproven() []ondisk.Stretch {
	out := slices.Clone(m.Log.Unplaced)
	if m.Log.Floating == "" {
		return out
	}
	for _, s := range m.Log.Stretches {
		if f := m.File(s.File); f != nil && f.Name.Kind == cowsql.KindOpen {
			out = append(out, s)
		}
	}
	slices.SortStableFunc(out, func(a, b ondisk.Stretch) int { return cmp.Compare(a.File, b.File) })
	return out
}
