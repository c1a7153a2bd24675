package cowsql

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/cowsql"
)

// A digest is what of an entry is compared between nodes.
type digest struct {
	Term uint64
	Type cowsql.EntryType
	Size uint32
	CRC  uint32
}

func digestAt(r *cowsql.Run, i int) digest {
	return digest{r.TermAt(i), r.TypeAt(i), r.SizeAt(i), r.CRCAt(i)}
}

// same reports whether two logs agree on an entry.
func (d digest) same(e digest) bool { return d.Term == e.Term && d.sameContent(e) }

// sameContent reports whether two entries carry the same payload. The padding
// of a configuration and the content of a barrier mean nothing.
func (d digest) sameContent(e digest) bool {
	return d.Type == e.Type && (d.Type == cowsql.Barrier || d.Size == e.Size && d.CRC == e.CRC)
}

// A stretch is a run of entries whose indexes are known.
type stretch struct {
	First    uint64
	File     string
	Run      *cowsql.Run
	From, To int // positions in Run: From inclusive, To exclusive
}

func (s stretch) last() uint64 { return s.First + uint64(s.To-s.From) - 1 }

func (s stretch) at(index uint64) digest { return digestAt(s.Run, s.From+int(index-s.First)) }

// wholeRun is a stretch of all entries of a run; first is 0 if nobody knows its index.
func wholeRun(first uint64, f *file, run *cowsql.Run) stretch {
	return stretch{first, f.Name.File, run, 0, run.Len()}
}

// A hole is a range of indexes that should be in the log and is not readable.
type hole struct {
	First, Last uint64
	File        string // the damaged file, "" if a file is missing
}

// An artificial entry was written by a recovery tool, not by a leader.
type artificial struct {
	Index, Term uint64
	File        string
	Why         string
	Last        bool // nothing follows it
	Sure        bool
}

// A history is the real content of a node's log, whatever the loader would
// make of it.
type history struct {
	Stretches  []stretch // by index, not overlapping
	Holes      []hole
	Unplaced   []stretch // valid batches whose index is not known; First is 0
	Overlaps   []overlap
	Artificial []artificial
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
	Leftovers    []leftover
	named        uint64 // last index that the name of a leftover speaks of, where it follows the log
	Lifted       uint64 // how much higher the open segments' entries are than a start would put them
}

// An overlap is a pair of closed segments with common indexes.
type overlap struct {
	Kept, Left string
	Same       bool   // both begin at the same index
	Differ     uint64 // common indexes with different entries
	Tail       uint64 // entries only in the one that is left out
}

// at returns the entry at an index.
func (h *history) at(index uint64) (digest, stretch, bool) {
	i, found := slices.BinarySearchFunc(h.Stretches, index, func(s stretch, index uint64) int { return cmp.Compare(s.First, index) })
	if !found {
		i--
	}
	if i < 0 || h.Stretches[i].last() < index {
		return digest{}, stretch{}, false
	}
	return h.Stretches[i].at(index), h.Stretches[i], true
}

// contiguousFrom returns the last index that can be reached from first without
// a hole; first-1 if first itself is not there.
func (h *history) contiguousFrom(first uint64) uint64 {
	next := first
	for _, s := range h.Stretches {
		if s.First <= next && next <= s.last() {
			next = s.last() + 1
		}
	}
	return next - 1
}

// readHistory places every valid batch of the directory.
func readHistory(d *directory, newest *snapshot) *history {
	h := &history{}
	closed := append(d.inPlace(), lists.Where(d.leftovers(), func(f *file) bool { return f.Followed })...)
	h.placeClosed(closed)
	next := uint64(1)
	if n := len(h.Stretches); n > 0 {
		next = h.Stretches[n-1].last() + 1
	}
	for _, x := range h.Holes {
		next = max(next, x.Last+1)
	}
	if newest != nil && len(closed) == 0 {
		next = max(next, newest.Index+1)
	}
	h.findUnproven(closed, d.open, newest)
	h.placeOpen(d.open, next)
	h.finish()
	h.takeLeftovers(slices.DeleteFunc(d.leftovers(), func(f *file) bool { // what is part of the log already
		return slices.Contains(d.closed, f) || slices.Contains(d.open, f)
	}), newest)
	return h
}

func (h *history) placeClosed(closed []*file) {
	var keeper *file // the last one that was placed
	expect := uint64(0)
	for _, f := range closed {
		n := f.Name
		if n.First == 0 && f.content() != nil && f.content().Len() > 0 { // no entry has that index
			h.Unplaced = append(h.Unplaced, wholeRun(0, f, &f.content().Run))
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
			h.Holes = append(h.Holes, hole{First: expect, Last: n.First - 1})
		}
		h.placeOne(f, max(expect, n.First))
		expect, keeper = n.Last+1, f
	}
}

func (h *history) overlapping(f, keeper *file) {
	o := overlap{Kept: keeper.Name.File, Left: f.Name.File, Same: f.Name.First == keeper.Name.First}
	if seg := f.content(); seg != nil {
		for i := range seg.Len() {
			have, _, ok := h.at(f.Name.First + uint64(i))
			if !ok {
				o.Tail++
			} else if !have.same(digestAt(&seg.Run, i)) {
				o.Differ++
			}
		}
	}
	h.Overlaps = append(h.Overlaps, o)
}

// placeOne places a closed segment from the index from on.
func (h *history) placeOne(f *file, from uint64) {
	n, seg := f.Name, f.content()
	if seg == nil {
		return
	}
	if uint64(seg.Len()) > n.Last-n.First+1 {
		// The name belongs to another file: nothing tells which index its first
		// entry has.
		h.Unplaced = append(h.Unplaced, wholeRun(0, f, &seg.Run))
		h.Holes = append(h.Holes, hole{from, n.Last, n.File})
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
			h.Stretches = append(h.Stretches, stretch{first + uint64(skip), n.File, run, skip, to})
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
			h.Unplaced = append(h.Unplaced, wholeRun(0, f, &island.Run))
			continue
		}
		if first > next { // with a damaged format word alone nothing is lost
			h.Holes = append(h.Holes, hole{next, first - 1, n.File})
		}
		place(&island.Run, first)
	}
	if next <= n.Last {
		h.Holes = append(h.Holes, hole{next, n.Last, n.File})
	}
}

func (h *history) placeOpen(open []*file, next uint64) {
	for _, f := range open {
		seg := f.content()
		if seg == nil || seg.AllZero || seg.Stop == cowsql.EmptyFile {
			continue
		}
		if seg.Len() > 0 {
			h.Stretches = append(h.Stretches, wholeRun(next, f, &seg.Run))
			next += uint64(seg.Len())
		}
		for i := range seg.Islands {
			island := &seg.Islands[i]
			if island.Skipped < 0 || len(h.Unplaced) > 0 {
				h.Unplaced = append(h.Unplaced, wholeRun(0, f, &island.Run))
				continue
			}
			if island.Skipped > 0 {
				h.Holes = append(h.Holes, hole{next, next + uint64(island.Skipped) - 1, f.Name.File})
			}
			next += uint64(island.Skipped)
			h.Stretches = append(h.Stretches, wholeRun(next, f, &island.Run))
			next += uint64(island.Len())
		}
	}
}

// findUnproven says in Floating why the indexes of the entries in open segments are
// not proven. An open segment does not hold its first index: the loader
// goes on counting, and a file that is missing in front moves every entry.
func (h *history) findUnproven(closed, open []*file, newest *snapshot) {
	open = lists.Where(open, func(f *file) bool { return f.content() != nil && f.content().Len() > 0 })
	if len(open) == 0 {
		return
	}
	lost := func(before *file) string {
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
	written := lists.Where(closed, func(f *file) bool { // they can have been open segments of the same process
		seg := f.content()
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

func (h *history) finish() {
	slices.SortStableFunc(h.Stretches, func(a, b stretch) int { return cmp.Compare(a.First, b.First) })
	slices.SortStableFunc(h.Holes, func(a, b hole) int { return cmp.Compare(a.First, b.First) })
	if len(h.Stretches) == 0 {
		return
	}
	h.First = h.Stretches[0].First
	last := h.Stretches[len(h.Stretches)-1]
	h.Last = last.last()
	h.LastTerm = last.at(h.Last).Term
	h.End, h.EndTerm = h.Last, h.LastTerm
}

// configurations returns the configuration entries of the log in order.
func (h *history) configurations() []configurationAt {
	var out []configurationAt
	for _, s := range h.Stretches {
		for _, special := range s.Run.Specials {
			if special.Type != cowsql.Change || special.Pos < s.From || special.Pos >= s.To {
				continue
			}
			c, damage := cowsql.ParseConfiguration(s.File, "configuration", 0, special.Payload)
			out = append(out, configurationAt{
				Index: s.First + uint64(special.Pos-s.From), Term: s.Run.TermAt(special.Pos),
				File: s.File, Configuration: c, Damage: damage, alone: s.Run.Len() == 1 && s.Run.Batches == 1,
			})
		}
	}
	return out
}

type configurationAt struct {
	Index, Term   uint64
	File          string
	Configuration cowsql.Configuration
	Damage        *parse.Damage
	alone         bool // the only entry of its segment
}

// findArtificial looks for entries that a recovery wrote: a segment with
// nothing but one configuration entry, which no leader would have written
// (go-cowsql ReconfigureMembership, the shell's .reconfigure). A leader's own
// change of configuration changes one server and follows an entry of the same
// segment unless a follower was restarted in between.
func (h *history) findArtificial(newest *snapshot) {
	var before *cowsql.Configuration
	configurations := h.configurations()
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
		if d, _, ok := h.at(h.End); ok {
			h.EndTerm = d.Term
		} else {
			h.EndTerm = 0
		}
	}
}

// judgeArtificial says why a configuration that is alone in its segment was written by
// a recovery and not by a leader. ok is false if nothing suggests that; before is the
// configuration before it, nil if that is not known.
func (h *history) judgeArtificial(c configurationAt, before *cowsql.Configuration) (a artificial, ok bool) {
	a = artificial{Index: c.Index, Term: c.Term, File: c.File}
	previous, _, known := h.at(c.Index - 1)
	switch {
	case known && c.Term < previous.Term:
		a.Sure = true
		a.Why = fmt.Sprintf("its term %d is lower than the previous entry's term %d, which is typical of dqlite's recover function", c.Term, previous.Term)
	case before == nil:
		return a, false
	case before.Equal(c.Configuration):
		a.Sure = true
		a.Why = "it repeats the previous configuration, which a leader never does"
	case serversChanged(*before, c.Configuration) > 1:
		a.Sure = true
		a.Why = fmt.Sprintf("it changes %d servers at once, which Raft itself never does", serversChanged(*before, c.Configuration))
	case len(movedServers(*before, c.Configuration)) > 0:
		a.Sure = true
		a.Why = "it changes the address of a server, which a leader never does"
	default:
		a.Why = "it is the only entry in its segment, although a restarted follower can leave the same"
	}
	return a, true
}

// movedServers returns the servers of b that have another address in a. A leader only adds a server, removes one or
// assigns a role (canonical/raft src/client.c). The "1" of a server that has never had a peer is no address.
func movedServers(a, b cowsql.Configuration) []cowsql.Server {
	return lists.Where(b.Servers, func(s cowsql.Server) bool {
		return slices.ContainsFunc(a.Servers, func(old cowsql.Server) bool {
			return old.ID == s.ID && old.Address != s.Address && old.Address != "1"
		})
	})
}

// serversChanged counts the servers that differ between two configurations.
func serversChanged(a, b cowsql.Configuration) int {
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

// proven is the history without the open segments whose indexes are not proven.
func (h *history) proven(newest *snapshot) *history {
	out := &history{Holes: h.Holes, Stretches: lists.Where(h.Stretches, func(s stretch) bool {
		n := cowsql.ParseName(s.File)
		return n.Kind != cowsql.KindOpen || n.Counter < h.Floats
	})}
	out.finish()
	out.findArtificial(newest)
	return out
}

// madeBy reports whether the entry at an index is certainly a recovery's.
func (h *history) madeBy(index uint64) bool {
	return slices.ContainsFunc(h.Artificial, func(a artificial) bool { return a.Index == index && a.Sure })
}

// hasRecoveryAt reports whether the entry at an index may be a recovery's. Where another log has something else, it is.
func (h *history) hasRecoveryAt(index uint64) bool {
	return slices.ContainsFunc(h.Artificial, func(a artificial) bool { return a.Index == index })
}

// reconfigured reports whether the node ran on after a recovery.
func (h *history) reconfigured() bool {
	return slices.ContainsFunc(h.Artificial, func(a artificial) bool { return a.Sure && !a.Last })
}

// twice returns two segments that begin at the same index with different
// entries, if there are any.
func (h *history) twice() (o overlap, ok bool) {
	i := slices.IndexFunc(h.Overlaps, func(o overlap) bool { return o.Differ > 0 && o.Same })
	if i < 0 {
		return overlap{}, false
	}
	return h.Overlaps[i], true
}
