package state

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/cowsql/ondisk"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/cowsql"
	"github.com/lastwrite/lastwrite/parse/cowsql/hostlayout"
)

// A Mending is a raft directory made of the good parts of a node's own files
// and, where those have holes, of other nodes' entries.
type Mending struct {
	End     uint64 // last index, of the snapshot if the log is empty
	EndTerm uint64
	Lost    uint64 // readable entries of the node that are not in it
	LostAt  Span
	Gone    uint64 // entries after its end that no file holds
	GoneAt  Span   // the first run of them
	Donors  []string
	Base    *ondisk.Snapshot
	Config  *cowsql.Configuration
	Fence   Fence

	Snapshots []*ondisk.Snapshot // that are copied as they are
	Described *ondisk.Snapshot   // gets a new .meta file, nil if none does
	Dump      *Dump              // becomes Base, nil if it does not
	NewFirst  bool               // entry 1 is written from Config
	Chunks    []Chunk            // the log
}

// Mend makes a whole raft directory out of m; other members fill the holes. ok
// is false if nothing usable comes of it.
func (g *Parting) Mend(m *Member) (*Mending, bool) { return g.MendInTerm(m, 0) }

// MendInTerm does what mend does, for a cluster that goes on in a new term: entries
// that other members' logs contradict get that term, as a fence explains. A term of 0
// is none.
func (g *Parting) MendInTerm(m *Member, term uint64) (*Mending, bool) {
	w := &Mending{}
	log := m.Log
	if log.Floating != "" { // nobody knows where the last entries belong
		log = log.Proven(m.NewestSnapshot())
	}
	if !g.mendSnapshots(m, log, w) {
		return nil, false
	}
	base := uint64(0) // the last index that the snapshot covers
	if w.Base != nil {
		base = w.Base.Index
	}
	pieces, end := g.cover(m, log, base)
	w.End = end
	if end <= base && w.Base != nil { // the snapshot is all there is
		w.End, w.EndTerm = w.Base.Index, w.Base.Term
		pieces = nil
	}
	if len(pieces) > 0 {
		w.EndTerm = pieces[len(pieces)-1].From.At(end).Term
	}
	superseded := g.SupersededBefore(m, w.End)
	if w.End == 0 || slices.ContainsFunc(pieces, func(c Chunk) bool { return c.malformed(w.Base, superseded) }) {
		return nil, false
	}
	if term > 0 {
		w.Fence = g.fenceFor(m, base, w.End, term)
	}
	if w.Fence.Covers(w.End) {
		w.EndTerm = term
	}
	if w.Base == nil && len(pieces) > 0 && pieces[0].First == 2 { // entry 1, the first list of members, is lost everywhere
		if !slices.ContainsFunc(pieces, func(c Chunk) bool { return c.Holder.Log.CommandsIn(c.First, c.Last) > 0 }) {
			return nil, false // other lists of members, and no data
		}
		w.NewFirst, w.Config = true, g.FirstEntry()
	}
	w.Chunks = pieces
	w.Donors = lists.Distinct(lists.Where(pieces, func(c Chunk) bool { return c.Holder != m }), func(c Chunk) string { return c.Holder.Name() })
	w.countLosses(m)
	w.Lost += g.SetAside(m)
	return w, true
}

// mendSnapshots selects the sound snapshots and rebuilds a lost .meta if no
// sound snapshot leads up to the log. It returns false if there is no base.
func (g *Parting) mendSnapshots(m *Member, log *ondisk.History, w *Mending) bool {
	kept := lists.Where(m.Pairs, func(s *ondisk.Snapshot) bool {
		return s.Meta.Meta.Stop == cowsql.MetaGood && s.Sound() && s.Data.Snapshot != nil
	})
	reaches := func(index uint64) bool {
		return log.ContiguousFrom(index+1) >= min(log.End, m.Node.Position.Index) || g.fillsFrom(m, log, index)
	}
	for _, s := range slices.Backward(kept) {
		if w.Base == nil && reaches(s.Index) {
			w.Base = s
		}
	}
	if n := len(kept); w.Base == nil && n > 0 {
		w.Base = kept[n-1] // the log does not lead on from any of them
	}
	if (w.Base == nil || !reaches(w.Base.Index)) && log.First != 1 {
		s := g.rebuildMeta(m, reaches)
		if s == nil && w.Base == nil {
			s = g.rebuildMeta(m, func(uint64) bool { return true })
		}
		if s != nil {
			w.Base, w.Described = s, s
		}
	}
	base := uint64(0)
	if w.Base != nil {
		base = w.Base.Index
	}
	endIsGone := slices.ContainsFunc(log.Holes, func(x ondisk.Hole) bool { return x.Last > log.End && !m.OnlyPromised(x) })
	if endIsGone || len(log.Holes) == 0 || !reaches(base) {
		if s := g.dumpBase(m, log); s != nil {
			w.Base, w.Dump = s, m.Dump
		}
	}
	if w.Base != nil {
		w.Config = &w.Base.Meta.Meta.Configuration
	}
	for _, s := range kept {
		older := w.Base != nil && (s.Term < w.Base.Term || s.Index < w.Base.Index)
		if older || s == w.Base {
			w.Snapshots = append(w.Snapshots, s)
		}
	}
	if w.Base != nil || log.First == 1 {
		return true
	}
	return (len(m.Pairs) == 0 || log.First == 2) && g.fillsFrom(m, log, 0)
}

// fillsFrom reports whether own and donors' entries lead from index+1 to the
// end of the node's log.
func (g *Parting) fillsFrom(m *Member, log *ondisk.History, index uint64) bool {
	_, end := g.cover(m, log, index)
	return end >= m.Node.Position.Index
}

// rebuildMeta makes the .meta file of a sound snapshot that has none.
func (g *Parting) rebuildMeta(m *Member, reaches func(uint64) bool) *ondisk.Snapshot {
	newestFirst := func(a, b *ondisk.File) int {
		return cmp.Or(cmp.Compare(b.Name.Term, a.Name.Term), cmp.Compare(b.Name.Index, a.Name.Index), cmp.Compare(b.Name.Timestamp, a.Name.Timestamp))
	}
	for _, f := range slices.SortedStableFunc(slices.Values(m.Files), newestFirst) {
		unusable := f.Snapshot == nil || len(f.Damage) > 0 || f.Size == 0
		if f.Name.Kind != cowsql.KindSnapshotData || unusable || !reaches(f.Name.Index) {
			continue
		}
		if meta := m.File(f.Name.File + ".meta"); meta != nil && meta.Meta.Stop == cowsql.MetaGood {
			continue
		}
		if s := g.Describe(m, f); s != nil {
			return s
		}
	}
	return nil
}

// Describe makes the .meta file of a snapshot; nil if no file tells what the
// configuration was.
func (g *Parting) Describe(m *Member, data *ondisk.File) *ondisk.Snapshot {
	n := data.Name
	at, c := g.configurationAt(m, n.Index)
	if at == 0 { // the next one, or the application's list of members
		first := g.FirstEntry()
		if first == nil {
			return nil
		}
		at, c = 1, *first
	}
	meta := &ondisk.File{Name: cowsql.ParseName(n.File + ".meta"), Meta: &cowsql.SnapshotMeta{ConfigurationIndex: at, Configuration: c}}
	return &ondisk.Snapshot{Term: n.Term, Index: n.Index, Timestamp: n.Timestamp, Meta: meta, Data: data}
}

// configurationAt returns the configuration in force at an index, from any
// member's log or .meta file, and its own index: 0 if there is none.
func (g *Parting) configurationAt(m *Member, index uint64) (at uint64, c cowsql.Configuration) {
	for _, o := range g.Members {
		if o != m && (o.Wrong != "" || o.Branch != m.Branch) {
			continue
		}
		for _, s := range o.Pairs {
			if x := s.Meta.Meta; x.Stop == cowsql.MetaGood && x.ConfigurationIndex <= index && x.ConfigurationIndex > at {
				at, c = x.ConfigurationIndex, x.Configuration
			}
		}
		for _, x := range o.Log.Configurations() {
			if x.Damage == nil && x.Index <= index && x.Index > at {
				at, c = x.Index, x.Configuration
			}
		}
	}
	return at, c
}

// cover finds entries for every index from base+1 on, and before it as far as
// the node's own entries reach back without a hole.
func (g *Parting) cover(m *Member, log *ondisk.History, base uint64) (out []Chunk, end uint64) {
	limit := min(log.End, max(m.Node.Position.Index, base))
	first := base + 1
	for i := len(log.Stretches) - 1; i >= 0; i-- {
		if s := log.Stretches[i]; s.First <= first && s.Last()+1 >= first {
			first = s.First
		}
	}
	if base == 0 && first > 1 {
		first = 1
	}
	out, end = make([]Chunk, 0, len(log.Stretches)), base
	for index := first; index <= limit; {
		if _, s, ok := log.At(index); ok {
			last := min(s.Last(), limit)
			out = append(out, Chunk{index, s, last, m, s.File})
			index, end = last+1, max(end, last)
			continue
		}
		d, ok := g.donor(m, index)
		if index == 1 && !ok && g.FirstEntry() != nil {
			index, end = 2, 1 // writeFirst
			continue
		}
		if !ok {
			break
		}
		_, s, _ := d.Log.At(index)
		last := min(s.Last(), limit)
		if own := lists.First(log.Stretches, func(s ondisk.Stretch) bool { return s.First > index }); own.First > 0 {
			last = min(last, own.First-1)
		}
		for last > index {
			if _, ok := g.donor(m, last); ok {
				break
			}
			last--
		}
		group := fmt.Sprintf("gap %d", index)
		damaged := lists.First(log.Holes, func(h ondisk.Hole) bool { return h.First <= index && index <= h.Last }).File
		if damaged != "" && !strings.HasPrefix(damaged, "open-") {
			group = damaged
		}
		out = append(out, Chunk{index, s, last, d, group})
		index, end = last+1, max(end, last)
	}
	if end == log.End {
		if c, ok := g.continuation(m, end+1); ok {
			out, end = append(out, c), c.Last
		}
	}
	// A donor may have nothing but the entry of a recovery there.
	for n := len(out); n > 0 && out[n-1].Holder.Log.MadeBy(out[n-1].Last) && end > base; n = len(out) {
		if out[n-1].Last--; out[n-1].Last < out[n-1].First {
			out = out[:n-1]
		}
		end--
	}
	if len(out) > 0 && out[len(out)-1].Last < base {
		return nil, base
	}
	return out, end
}

// continuation finds entries that continue the log of m, from the index next on, in
// files that a start of another member set aside. That member had them, and may have
// been part of the majority that stored them. Where any log still has the entry next,
// there is nothing to look for.
func (g *Parting) continuation(m *Member, next uint64) (c Chunk, ok bool) {
	if slices.ContainsFunc(g.Members, func(x *Member) bool { _, _, has := x.Log.At(next); return has }) {
		return Chunk{}, false
	}
	last, _, _ := m.Log.At(next - 1)
	for _, donor := range g.Members {
		for _, l := range donor.Log.Leftovers {
			run := &l.File.Content().Run
			if donor == m || l.File.Name.Kind != cowsql.KindCorrupt || run.Len() == 0 {
				continue
			}
			// The file has lost its indexes. They are known if it begins with entries that
			// m has too, and goes on after them.
			s := ondisk.WholeRun(0, l.File, run)
			if s.First, ok = m.Log.Locate(s); !ok || s.First >= next || s.Last() < next {
				continue
			}
			if s.At(next).Term >= last.Term {
				return Chunk{next, s, s.Last(), donor, fmt.Sprintf("gap %d", next)}, true
			}
		}
	}
	return Chunk{}, false
}

// countLosses counts every index between the end of the result and the former end of the
// node: as Lost if its entry is readable, else as Gone.
func (w *Mending) countLosses(m *Member) {
	var readable []analyze.Interval
	for _, s := range m.Log.Stretches {
		if last := min(s.Last(), m.Log.End); last > w.End {
			from := max(s.First, w.End+1)
			w.Lost += last - from + 1
			w.LostAt.First = cmp.Or(w.LostAt.First, from)
			w.LostAt.Last = last
		}
		readable = append(readable, analyze.Interval{First: s.First, Last: s.Last()})
	}
	for _, s := range m.Log.Unplaced {
		w.Lost += uint64(s.To - s.From)
	}
	for _, o := range m.Log.Overlaps {
		w.Lost += o.Differ
	}
	end := m.Node.Position.Index
	for _, x := range m.Log.Holes {
		if !m.OnlyPromised(x) {
			end = max(end, x.Last)
		}
	}
	if end <= w.End {
		return
	}
	for i, gap := range analyze.Without([]analyze.Interval{{First: w.End + 1, Last: end}}, readable) {
		w.Gone += gap.Last - gap.First + 1
		if i == 0 {
			w.GoneAt = Span{gap.First, gap.Last}
		}
	}
}

// SetAside counts the entries that an earlier start of m or a person set aside,
// that nobody has and that cannot be put back.
func (g *Register) SetAside(m *Member) (n uint64) {
	alone := g.Reference != nil && g.Reference.Voters() == 1
	for _, l := range m.Log.Leftovers {
		byStart := l.File.Name.Kind == cowsql.KindCorrupt
		replaced := l.Conflict > 0 && !(byStart && alone) // by a leader: no majority had it
		chosen := l.File.Name.Kind == cowsql.KindIgnored  // a person took the other
		role, _ := hostlayout.LeftoverOf(l.File.Name.File)
		isRolledBack := role == hostlayout.SetAside && slices.ContainsFunc(m.QuarantinedByOnlyVoter(), m.HasRestored) // by a finished recovery
		if l.Surplus == 0 || replaced || chosen || isRolledBack {
			continue
		}
		nowhere := uint64(0)
		for _, run := range l.File.Runs() {
			if !slices.ContainsFunc(g.Members, func(o *Member) bool {
				_, ok := o.Log.Locate(ondisk.WholeRun(0, l.File, run))
				return o != m && ok
			}) {
				nowhere += uint64(run.Len())
			}
		}
		n += min(nowhere, l.Surplus)
	}
	return n
}

// OnlyPromised reports whether nothing but the name of the last segment speaks
// of the indexes in a hole: the file ends with a whole entry.
func (m *Model) OnlyPromised(x ondisk.Hole) bool {
	f := m.File(x.File)
	return x.File != "" && x.Last > m.Log.Last && f.Content() != nil && f.Content().Stop == cowsql.EndOfFile
}

// MostTerms is more elections than any cluster has held. A higher term is
// damage, and none could be put above the highest of all.
const MostTerms = 1 << 62

// HighestTerm returns the highest term that any file of any member names.
func (g *comparison) HighestTerm() uint64 {
	var out uint64
	highest := func(terms ...uint64) {
		for _, t := range terms {
			if t < MostTerms {
				out = max(out, t)
			}
		}
	}
	for _, m := range g.Members {
		highest(m.Log.LastTerm, m.Log.EndTerm)
		for _, f := range m.Files {
			if f.Name.Kind == cowsql.KindMetadata && f.Size == cowsql.MetadataSize && f.Metadata.Format == 1 {
				highest(f.Metadata.Term)
			}
			if f.Name.Kind == cowsql.KindSnapshotData {
				highest(f.Name.Term)
			}
		}
	}
	return out
}

// FirstEntry returns the configuration that the logs begin with where that entry
// is lost: the next one in any of them, which replaces it, or what the
// application's files list. All members get the same one. It is nil if nothing
// tells.
func (g *Register) FirstEntry() *cowsql.Configuration {
	var first *ondisk.ConfigurationAt
	for _, m := range g.Members {
		for _, c := range m.Log.Configurations() {
			if c.Damage == nil && (first == nil || c.Index < first.Index) {
				first = &c
			}
		}
	}
	if first != nil {
		return &first.Configuration
	}
	for _, m := range g.Members {
		if c := m.Layout.members(); c != nil {
			return c
		}
	}
	return nil
}

// A Chunk is a run of entries of one stretch that goes into the new log.
type Chunk struct {
	First  uint64
	From   ondisk.Stretch // First is the stretch's own
	Last   uint64
	Holder *Member
	Group  string // chunks of one group go into one file
}

// SupersededBefore returns the index of the last valid configuration up to end if no
// server will decode the earlier ones, else 0. A follower decodes every entry that it receives
// (canonical/dqlite src/raft/membership.c membershipUncommittedChange), so m has to be the only member.
func (g *Parting) SupersededBefore(m *Member, end uint64) uint64 {
	if m.Default.DecodesAllConfigurations || len(g.Members) > 1 {
		return 0
	}
	if last, ok := m.LastValidConfiguration(end); ok && len(last.Configuration.Servers) == 1 {
		return last.Index
	}
	return 0
}

// LastValidConfiguration returns the newest configuration entry up to end that decodes.
func (m *Member) LastValidConfiguration(end uint64) (ondisk.ConfigurationAt, bool) {
	for _, c := range slices.Backward(m.Log.Configurations()) {
		if c.Damage == nil && c.Index <= end {
			return c, true
		}
	}
	return ondisk.ConfigurationAt{}, false
}

// malformed reports whether a chunk has a configuration that does not decode,
// after the one of the snapshot and after the index known (checkEntries).
func (c Chunk) malformed(base *ondisk.Snapshot, known uint64) bool {
	if base != nil {
		known = max(known, base.Meta.Meta.ConfigurationIndex)
	}
	for _, special := range c.From.Run.Specials {
		index := c.From.First + uint64(special.Pos-c.From.From)
		inside := special.Pos >= c.From.From && c.First <= index && index <= c.Last
		if special.Type != cowsql.Change || !inside || index <= known || special.Payload == nil {
			continue
		}
		if _, damage := cowsql.ParseConfiguration(c.From.File, "", 0, special.Payload); damage != nil {
			return true
		}
	}
	return false
}
