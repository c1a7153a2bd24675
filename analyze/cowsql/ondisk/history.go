package ondisk

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/cowsql"
)

// A Digest is what of an entry is compared between nodes.
type Digest struct {
	Term uint64
	Type cowsql.EntryType
	Size uint32
	CRC  uint32
}

func DigestAt(r *cowsql.Run, i int) Digest {
	return Digest{r.TermAt(i), r.TypeAt(i), r.SizeAt(i), r.CRCAt(i)}
}

// Same reports whether two logs agree on an entry.
func (d Digest) Same(e Digest) bool { return d.Term == e.Term && d.SameContent(e) }

// SameContent reports whether two entries carry the same payload. The padding
// of a configuration and the content of a barrier mean nothing.
func (d Digest) SameContent(e Digest) bool {
	return d.Type == e.Type && (d.Type == cowsql.Barrier || d.Size == e.Size && d.CRC == e.CRC)
}

// A Stretch is a run of entries whose indexes are known.
type Stretch struct {
	First    uint64
	File     string
	Run      *cowsql.Run
	From, To int // positions in Run: From inclusive, To exclusive
}

func (s Stretch) Last() uint64 { return s.First + uint64(s.To-s.From) - 1 }

func (s Stretch) At(index uint64) Digest { return DigestAt(s.Run, s.From+int(index-s.First)) }

// WholeRun is a stretch of all entries of a run; first is 0 if nobody knows its index.
func WholeRun(first uint64, f *File, run *cowsql.Run) Stretch {
	return Stretch{first, f.Name.File, run, 0, run.Len()}
}

// A Hole is a range of indexes that should be in the log and is not readable.
type Hole struct {
	First, Last uint64
	File        string // the damaged file, "" if a file is missing
}

// An Artificial entry was written by a recovery tool, not by a leader.
type Artificial struct {
	Index, Term uint64
	File        string
	Why         prose.Text
	Last        bool // nothing follows it
	Sure        bool
}

// A History is the real content of a node's log, whatever the loader would
// make of it.
type History struct {
	Stretches  []Stretch // by index, not overlapping
	Holes      []Hole
	Unplaced   []Stretch // valid batches whose index is not known; First is 0
	Overlaps   []Overlap
	Repeats    []Repeat // they are no part of it
	Artificial []Artificial
	// Floating: the index of the open segments' entries is not proven.
	Floating  string
	EndsEarly bool   // that is because the closed segments end before the newest snapshot
	Floats    uint64 // number of the first open segment that this is about; 0: of all
	Lost      string // name of the open segment that would prove it, "" if nothing tells
	// First and last index of the log, with holes; 0 if it is empty.
	First, Last uint64
	LastTerm    uint64
	// End is the last index and term without artificial entries at the end,
	// or the newest snapshot's if that is newer.
	End, EndTerm uint64
	Leftovers    []Leftover
	named        uint64 // last index that the name of a leftover speaks of, where it follows the log
	Lifted       uint64 // how much higher the open segments' entries are than a start would put them
}

// An Overlap is a pair of closed segments with common indexes.
type Overlap struct {
	Kept, Left string
	Same       bool   // both begin at the same index
	Differ     uint64 // common indexes with different entries
	Tail       uint64 // entries only in the one that is left out
}

// At returns the entry at an index.
func (h *History) At(index uint64) (Digest, Stretch, bool) {
	i, found := slices.BinarySearchFunc(h.Stretches, index, func(s Stretch, index uint64) int { return cmp.Compare(s.First, index) })
	if !found {
		i--
	}
	if i < 0 || h.Stretches[i].Last() < index {
		return Digest{}, Stretch{}, false
	}
	return h.Stretches[i].At(index), h.Stretches[i], true
}

// ContiguousFrom returns the last index that can be reached from first without
// a hole; first-1 if first itself is not there.
func (h *History) ContiguousFrom(first uint64) uint64 {
	next := first
	for _, s := range h.Stretches {
		if s.First <= next && next <= s.Last() {
			next = s.Last() + 1
		}
	}
	return next - 1
}

// ReadHistory places every valid batch of the directory.
func ReadHistory(d *Directory, newest *Snapshot) *History {
	h := &History{}
	closed := append(d.InPlace(), lists.Where(d.Leftovers(), func(f *File) bool { return f.Followed })...)
	h.placeClosed(closed)
	next := uint64(1)
	if n := len(h.Stretches); n > 0 {
		next = h.Stretches[n-1].Last() + 1
	}
	for _, x := range h.Holes {
		next = max(next, x.Last+1)
	}
	if newest != nil && len(closed) == 0 {
		next = max(next, newest.Index+1)
	}
	open := h.withoutRepeats(d.Open)
	h.findUnproven(closed, open, newest)
	h.placeOpen(open, next)
	h.Finish()
	h.TakeLeftovers(slices.DeleteFunc(d.Leftovers(), func(f *File) bool { // what is part of the log already
		return slices.Contains(d.Closed, f) || slices.Contains(d.Open, f)
	}), newest)
	return h
}

func (h *History) placeClosed(closed []*File) {
	var keeper *File // the last one that was placed
	expect := uint64(0)
	for _, f := range closed {
		n := f.Name
		if n.First == 0 && f.Content() != nil && f.Content().Len() > 0 { // no entry has that index
			h.Unplaced = append(h.Unplaced, WholeRun(0, f, &f.Content().Run))
		}
		if n.Last < n.First || n.First == 0 {
			continue
		}
		if keeper != nil && n.First < expect { // overlaps what was placed already
			h.overlapping(f, keeper)
			// The longer of two with the same start is the older file of a truncation
			// that was interrupted.
			if n.Last < expect || n.First == keeper.Name.First {
				continue
			}
		}
		if keeper != nil && n.First > expect {
			h.Holes = append(h.Holes, Hole{First: expect, Last: n.First - 1})
		}
		h.placeOne(f, max(expect, n.First))
		expect, keeper = n.Last+1, f
	}
}

func (h *History) overlapping(f, keeper *File) {
	o := Overlap{Kept: keeper.Name.File, Left: f.Name.File, Same: f.Name.First == keeper.Name.First}
	if seg := f.Content(); seg != nil {
		for i := range seg.Len() {
			have, _, ok := h.At(f.Name.First + uint64(i))
			if !ok {
				o.Tail++
			} else if !have.Same(DigestAt(&seg.Run, i)) {
				o.Differ++
			}
		}
	}
	h.Overlaps = append(h.Overlaps, o)
}

// placeOne places a closed segment from the index from on.
func (h *History) placeOne(f *File, from uint64) {
	n, seg := f.Name, f.Content()
	if seg == nil {
		return
	}
	if uint64(seg.Len()) > n.Last-n.First+1 {
		// The name belongs to another file: nothing tells which index its first
		// entry has.
		h.Unplaced = append(h.Unplaced, WholeRun(0, f, &seg.Run))
		h.Holes = append(h.Holes, Hole{from, n.Last, n.File})
		return
	}
	next := n.First // index after what was placed
	place := func(run *cowsql.Run, first uint64) {
		to := run.Len()
		if room := n.Last - first + 1; uint64(to) > room {
			to = int(room) // more entries than the name promises
		}
		skip := 0
		if from > first {
			skip = int(min(from-first, uint64(to)))
		}
		if skip < to {
			h.Stretches = append(h.Stretches, Stretch{first + uint64(skip), n.File, run, skip, to})
		}
		next = first + uint64(to)
	}
	if seg.Len() > 0 {
		place(&seg.Run, n.First)
	}
	for i := range seg.Islands {
		island := &seg.Islands[i]
		first := uint64(0)
		switch {
		case island.Skipped >= 0:
			first = next + uint64(island.Skipped)
		case island.End == f.Size && uint64(island.Len()) <= n.Last-n.First+1:
			first = n.Last - uint64(island.Len()) + 1 // a closed segment ends with its last entry
		}
		if first < next || first > n.Last {
			h.Unplaced = append(h.Unplaced, WholeRun(0, f, &island.Run))
			continue
		}
		if first > next { // with a damaged format word alone nothing is lost
			h.Holes = append(h.Holes, Hole{next, first - 1, n.File})
		}
		place(&island.Run, first)
	}
	if next <= n.Last {
		h.Holes = append(h.Holes, Hole{next, n.Last, n.File})
	}
}

func (h *History) placeOpen(open []*File, next uint64) {
	for _, f := range open {
		seg := f.Content()
		if seg == nil || seg.AllZero || seg.Stop == cowsql.EmptyFile {
			continue
		}
		if seg.Len() > 0 {
			h.Stretches = append(h.Stretches, WholeRun(next, f, &seg.Run))
			next += uint64(seg.Len())
		}
		for i := range seg.Islands {
			island := &seg.Islands[i]
			if island.Skipped < 0 || len(h.Unplaced) > 0 {
				h.Unplaced = append(h.Unplaced, WholeRun(0, f, &island.Run))
				continue
			}
			if island.Skipped > 0 {
				h.Holes = append(h.Holes, Hole{next, next + uint64(island.Skipped) - 1, f.Name.File})
			}
			next += uint64(island.Skipped)
			h.Stretches = append(h.Stretches, WholeRun(next, f, &island.Run))
			next += uint64(island.Len())
		}
	}
}

// findUnproven says in Floating why the indexes of the entries in open segments are
// not proven. An open segment does not hold its first index: the loader
// goes on counting, and a file that is missing in front moves every entry.
func (h *History) findUnproven(closed, open []*File, newest *Snapshot) {
	open = lists.Where(open, func(f *File) bool { return f.Content() != nil && f.Content().Len() > 0 })
	if len(open) == 0 {
		return
	}
	lost := func(before *File) string {
		h.Lost = fmt.Sprintf("open-%d", before.Name.Counter-1)
		return h.Lost
	}
	for i, f := range open[1:] {
		if f.Name.Counter != open[i].Name.Counter+1 {
			h.Floats = f.Name.Counter
			h.Floating = fmt.Sprintf("%s has entries, but %s before it is missing", f.Name.File, lost(f))
			return
		}
	}
	first, n := open[0], len(closed)
	written := lists.Where(closed, func(f *File) bool { // they can have been open segments of the same process
		seg := f.Content()
		if f.Name.First != 1 || f.Name.Last != 1 || seg == nil {
			return true
		}
		bootstrapped := seg.Len() == 1 && seg.TypeAt(0) == cowsql.Change
		return !bootstrapped
	})
	switch {
	case newest != nil && n > 0 && closed[n-1].Name.Last < newest.Index:
		// A snapshot is taken only after every entry that it covers is in a
		// closed segment (src/uv_snapshot.c UvSnapshotPut waits for that).
		h.EndsEarly = true
		h.Floating = fmt.Sprintf("the closed segments end at index %s and the latest snapshot at index %s, so a closed "+
			"segment is missing", prose.Number(closed[n-1].Name.Last), prose.Number(newest.Index))
	case newest != nil:
	case n == 0 && first.Segment.TypeAt(0) != cowsql.Change:
		h.Floating = fmt.Sprintf("the log starts in %s without the initial configuration entry, so earlier entries are missing", first.Name.File)
	case uint64(len(written)) < first.Name.Counter-1:
		h.Floating = fmt.Sprintf("%s has entries, but the preceding segment %s is missing", first.Name.File, lost(first))
	}
}

func (h *History) Finish() {
	slices.SortStableFunc(h.Stretches, func(a, b Stretch) int { return cmp.Compare(a.First, b.First) })
	slices.SortStableFunc(h.Holes, func(a, b Hole) int { return cmp.Compare(a.First, b.First) })
	if len(h.Stretches) == 0 {
		return
	}
	h.First = h.Stretches[0].First
	last := h.Stretches[len(h.Stretches)-1]
	h.Last = last.Last()
	h.LastTerm = last.At(h.Last).Term
	h.End, h.EndTerm = h.Last, h.LastTerm
}

// Configurations returns the configuration entries of the log in order.
func (h *History) Configurations() []ConfigurationAt {
	var out []ConfigurationAt
	for _, s := range h.Stretches {
		for _, special := range s.Run.Specials {
			if special.Type != cowsql.Change || special.Pos < s.From || special.Pos >= s.To {
				continue
			}
			c, damage := cowsql.ParseConfiguration(s.File, "configuration", 0, special.Payload)
			out = append(out, ConfigurationAt{
				Index: s.First + uint64(special.Pos-s.From), Term: s.Run.TermAt(special.Pos),
				File: s.File, Configuration: c, Damage: damage, alone: s.Run.Len() == 1 && s.Run.Batches == 1,
			})
		}
	}
	return out
}

type ConfigurationAt struct {
	Index, Term   uint64
	File          string
	Configuration cowsql.Configuration
	Damage        *parse.Damage
	alone         bool // the only entry of its segment
}

// FindArtificial looks for entries that a recovery wrote: a segment with
// nothing but one configuration entry, which no leader would have written
// (go-cowsql ReconfigureMembership, the shell's .reconfigure). A leader's own
// change of configuration changes one server and follows an entry of the same
// segment unless a follower was restarted in between.
func (h *History) FindArtificial(newest *Snapshot) {
	var before *cowsql.Configuration
	configurations := h.Configurations()
	if newest != nil && (len(configurations) == 0 || newest.Meta.Meta.ConfigurationIndex < configurations[0].Index) {
		before = &newest.Meta.Meta.Configuration
	}
	for i, c := range configurations {
		if c.alone && c.Index > 1 {
			if a, ok := h.judgeArtificial(c, before); ok {
				h.Artificial = append(h.Artificial, a)
			}
		}
		before = &configurations[i].Configuration
	}
	for i := len(h.Artificial) - 1; i >= 0 && h.Artificial[i].Index == h.End; i-- {
		a := &h.Artificial[i]
		a.Last = true
		if !a.Sure {
			break
		}
		h.End--
		if d, _, ok := h.At(h.End); ok {
			h.EndTerm = d.Term
		} else {
			h.EndTerm = 0
		}
	}
}

// judgeArtificial says why a configuration that is alone in its segment was written by
// a recovery and not by a leader. ok is false if nothing suggests that; before is the
// configuration before it, nil if that is not known.
func (h *History) judgeArtificial(c ConfigurationAt, before *cowsql.Configuration) (a Artificial, ok bool) {
	a = Artificial{Index: c.Index, Term: c.Term, File: c.File}
	previous, _, known := h.At(c.Index - 1)
	switch {
	case known && c.Term < previous.Term:
		a.Sure = true
		a.Why = fmt.Sprintf("its term %d is lower than the previous entry's term %d, which is typical of dqlite's recover function", c.Term, previous.Term)
	case before == nil:
		return a, false
	case before.Equal(c.Configuration):
		a.Sure = true
		a.Why = "it repeats the previous configuration, which a leader never does"
	case ServersChanged(*before, c.Configuration) > 1:
		a.Sure = true
		a.Why = fmt.Sprintf("it changes %d servers at once, which Raft itself never does", ServersChanged(*before, c.Configuration))
	case len(MovedServers(*before, c.Configuration)) > 0:
		a.Sure = true
		a.Why = "it changes the address of a server, which a leader never does"
	default:
		a.Why = "it is the only entry in its segment, although a restarted follower can leave the same"
	}
	return a, true
}

// MovedServers returns the servers of b that have another address in a. A leader only adds a server, removes one or
// assigns a role (canonical/raft src/client.c). The "1" of a server that has never had a peer is no address.
func MovedServers(a, b cowsql.Configuration) []cowsql.Server {
	return lists.Where(b.Servers, func(s cowsql.Server) bool {
		return slices.ContainsFunc(a.Servers, func(old cowsql.Server) bool {
			return old.ID == s.ID && old.Address != s.Address && old.Address != "1"
		})
	})
}

// ServersChanged counts the servers that differ between two configurations.
func ServersChanged(a, b cowsql.Configuration) int {
	have := map[uint64]cowsql.Server{}
	for _, s := range a.Servers {
		have[s.ID] = s
	}
	n := 0
	for _, s := range b.Servers {
		if old, ok := have[s.ID]; !ok || old != s {
			n++
		}
		delete(have, s.ID)
	}
	return n + len(have)
}

// Proven is the history without the open segments whose indexes are not proven.
func (h *History) Proven(newest *Snapshot) *History {
	out := &History{Holes: h.Holes, Stretches: lists.Where(h.Stretches, func(s Stretch) bool {
		n := cowsql.ParseName(s.File)
		return n.Kind != cowsql.KindOpen || n.Counter < h.Floats
	})}
	out.Finish()
	out.FindArtificial(newest)
	return out
}

// MadeBy reports whether the entry at an index is certainly a recovery's.
func (h *History) MadeBy(index uint64) bool {
	return slices.ContainsFunc(h.Artificial, func(a Artificial) bool { return a.Index == index && a.Sure })
}

// HasRecoveryAt reports whether the entry at an index may be a recovery's. Where another log has something else, it is.
func (h *History) HasRecoveryAt(index uint64) bool {
	return slices.ContainsFunc(h.Artificial, func(a Artificial) bool { return a.Index == index })
}

// Reconfigured reports whether the node ran on after a recovery.
func (h *History) Reconfigured() bool {
	return slices.ContainsFunc(h.Artificial, func(a Artificial) bool { return a.Sure && !a.Last })
}

// Twice returns two segments that begin at the same index with different
// entries, if there are any.
func (h *History) Twice() (o Overlap, ok bool) {
	i := slices.IndexFunc(h.Overlaps, func(o Overlap) bool { return o.Differ > 0 && o.Same })
	if i < 0 {
		return Overlap{}, false
	}
	return h.Overlaps[i], true
}
