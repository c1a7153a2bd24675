package cowsql

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/parse/cowsql"
	"github.com/lastwrite/lastwrite/parse/hostlayout"
)

// A mending is a raft directory made of the good parts of a node's own files
// and, where those have holes, of other nodes' entries.
type mending struct {
	End     uint64 // last index, of the snapshot if the log is empty
	EndTerm uint64
	Lost    uint64 // readable entries of the node that are not in it
	LostAt  span
	Gone    uint64 // entries after its end that no file holds
	GoneAt  span   // the first run of them
	Donors  []string
	Base    *snapshot
	Config  *cowsql.Configuration
	Fence   fence

	Snapshots []*snapshot // that are copied as they are
	Described *snapshot   // gets a new .meta file, nil if none does
	Dump      *dump       // becomes Base, nil if it does not
	NewFirst  bool        // entry 1 is written from Config
	Chunks    []chunk     // the log
}

// mend makes a whole raft directory out of m; other members fill the holes. ok
// is false if nothing usable comes of it.
func (g *parting) mend(m *member) (*mending, bool) { return g.mendInTerm(m, 0) }

// mendInTerm does what mend does, for a cluster that goes on in a new term: entries
// that other members' logs contradict get that term, as a fence explains. A term of 0
// is none.
func (g *parting) mendInTerm(m *member, term uint64) (*mending, bool) {
	w := &mending{}
	log := m.Log
	if log.Floating != "" { // nobody knows where the last entries belong
		log = log.proven(m.newestSnapshot())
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
		w.EndTerm = pieces[len(pieces)-1].From.at(end).Term
	}
	superseded := g.supersededBefore(m, w.End)
	if w.End == 0 || slices.ContainsFunc(pieces, func(c chunk) bool { return c.malformed(w.Base, superseded) }) {
		return nil, false
	}
	if term > 0 {
		w.Fence = g.fenceFor(m, base, w.End, term)
	}
	if w.Fence.covers(w.End) {
		w.EndTerm = term
	}
	if w.Base == nil && len(pieces) > 0 && pieces[0].First == 2 { // entry 1, the first list of members, is lost everywhere
		if !slices.ContainsFunc(pieces, func(c chunk) bool { return c.from.Log.commandsIn(c.First, c.Last) > 0 }) {
			return nil, false // other lists of members, and no data
		}
		w.NewFirst, w.Config = true, g.firstEntry()
	}
	w.Chunks = pieces
	w.Donors = lists.Distinct(lists.Where(pieces, func(c chunk) bool { return c.from != m }), func(c chunk) string { return c.from.name() })
	w.countLosses(m)
	w.Lost += g.setAside(m)
	return w, true
}

// mendSnapshots selects the sound snapshots and rebuilds a lost .meta if no
// sound snapshot leads up to the log. It returns false if there is no base.
func (g *parting) mendSnapshots(m *member, log *history, w *mending) bool {
	kept := lists.Where(m.pairs, func(s *snapshot) bool {
		return s.Meta.Meta.Stop == cowsql.MetaGood && s.sound() && s.Data.Snapshot != nil
	})
	reaches := func(index uint64) bool {
		return log.contiguousFrom(index+1) >= min(log.End, m.Node.Position.Index) || g.fillsFrom(m, log, index)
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
	endIsGone := slices.ContainsFunc(log.Holes, func(x hole) bool { return x.Last > log.End && !m.onlyPromised(x) })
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
	return (len(m.pairs) == 0 || log.First == 2) && g.fillsFrom(m, log, 0)
}

// fillsFrom reports whether own and donors' entries lead from index+1 to the
// end of the node's log.
func (g *parting) fillsFrom(m *member, log *history, index uint64) bool {
	_, end := g.cover(m, log, index)
	return end >= m.Node.Position.Index
}

// rebuildMeta makes the .meta file of a sound snapshot that has none.
func (g *parting) rebuildMeta(m *member, reaches func(uint64) bool) *snapshot {
	newestFirst := func(a, b *file) int {
		return cmp.Or(cmp.Compare(b.Name.Term, a.Name.Term), cmp.Compare(b.Name.Index, a.Name.Index), cmp.Compare(b.Name.Timestamp, a.Name.Timestamp))
	}
	for _, f := range slices.SortedStableFunc(slices.Values(m.Files), newestFirst) {
		unusable := f.Snapshot == nil || len(f.Damage) > 0 || f.Size == 0
		if f.Name.Kind != cowsql.KindSnapshotData || unusable || !reaches(f.Name.Index) {
			continue
		}
		if meta := m.file(f.Name.File + ".meta"); meta != nil && meta.Meta.Stop == cowsql.MetaGood {
			continue
		}
		if s := g.describe(m, f); s != nil {
			return s
		}
	}
	return nil
}

// describe makes the .meta file of a snapshot; nil if no file tells what the
// configuration was.
func (g *parting) describe(m *member, data *file) *snapshot {
	n := data.Name
	at, c := g.configurationAt(m, n.Index)
	if at == 0 { // the next one, or the application's list of members
		first := g.firstEntry()
		if first == nil {
			return nil
		}
		at, c = 1, *first
	}
	meta := &file{Name: cowsql.ParseName(n.File + ".meta"), Meta: &cowsql.SnapshotMeta{ConfigurationIndex: at, Configuration: c}}
	return &snapshot{Term: n.Term, Index: n.Index, Timestamp: n.Timestamp, Meta: meta, Data: data}
}

// configurationAt returns the configuration in force at an index, from any
// member's log or .meta file, and its own index: 0 if there is none.
func (g *parting) configurationAt(m *member, index uint64) (at uint64, c cowsql.Configuration) {
	for _, o := range g.members {
		if o != m && (o.Wrong != "" || o.Branch != m.Branch) {
			continue
		}
		for _, s := range o.pairs {
			if x := s.Meta.Meta; x.Stop == cowsql.MetaGood && x.ConfigurationIndex <= index && x.ConfigurationIndex > at {
				at, c = x.ConfigurationIndex, x.Configuration
			}
		}
		for _, x := range o.Log.configurations() {
			if x.Damage == nil && x.Index <= index && x.Index > at {
				at, c = x.Index, x.Configuration
			}
		}
	}
	return at, c
}

// cover finds entries for every index from base+1 on, and before it as far as
// the node's own entries reach back without a hole.
func (g *parting) cover(m *member, log *history, base uint64) (out []chunk, end uint64) {
	limit := min(log.End, max(m.Node.Position.Index, base))
	first := base + 1
	for i := len(log.Stretches) - 1; i >= 0; i-- {
		if s := log.Stretches[i]; s.First <= first && s.last()+1 >= first {
			first = s.First
		}
	}
	if base == 0 && first > 1 {
		first = 1
	}
	out, end = make([]chunk, 0, len(log.Stretches)), base
	for index := first; index <= limit; {
		if _, s, ok := log.at(index); ok {
			last := min(s.last(), limit)
			out = append(out, chunk{index, s, last, m, s.File})
			index, end = last+1, max(end, last)
			continue
		}
		d, ok := g.donor(m, index)
		if index == 1 && !ok && g.firstEntry() != nil {
			index, end = 2, 1 // writeFirst
			continue
		}
		if !ok {
			break
		}
		_, s, _ := d.Log.at(index)
		last := min(s.last(), limit)
		if own := lists.First(log.Stretches, func(s stretch) bool { return s.First > index }); own.First > 0 {
			last = min(last, own.First-1)
		}
		for last > index {
			if _, ok := g.donor(m, last); ok {
				break
			}
			last--
		}
		group := fmt.Sprintf("gap %d", index)
		damaged := lists.First(log.Holes, func(h hole) bool { return h.First <= index && index <= h.Last }).File
		if damaged != "" && !strings.HasPrefix(damaged, "open-") {
			group = damaged
		}
		out = append(out, chunk{index, s, last, d, group})
		index, end = last+1, max(end, last)
	}
	if end == log.End {
		if c, ok := g.continuation(m, end+1); ok {
			out, end = append(out, c), c.Last
		}
	}
	// A donor may have nothing but the entry of a recovery there.
	for n := len(out); n > 0 && out[n-1].from.Log.madeBy(out[n-1].Last) && end > base; n = len(out) {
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
func (g *parting) continuation(m *member, next uint64) (c chunk, ok bool) {
	if slices.ContainsFunc(g.members, func(x *member) bool { _, _, has := x.Log.at(next); return has }) {
		return chunk{}, false
	}
	last, _, _ := m.Log.at(next - 1)
	for _, donor := range g.members {
		for _, l := range donor.Log.Leftovers {
			run := &l.File.content().Run
			if donor == m || l.File.Name.Kind != cowsql.KindCorrupt || run.Len() == 0 {
				continue
			}
			// The file has lost its indexes. They are known if it begins with entries that
			// m has too, and goes on after them.
			s := wholeRun(0, l.File, run)
			if s.First, ok = m.Log.locate(s); !ok || s.First >= next || s.last() < next {
				continue
			}
			if s.at(next).Term >= last.Term {
				return chunk{next, s, s.last(), donor, fmt.Sprintf("gap %d", next)}, true
			}
		}
	}
	return chunk{}, false
}

// countLosses counts every index between the end of the result and the former end of the
// node: as Lost if its entry is readable, else as Gone.
func (w *mending) countLosses(m *member) {
	var readable []analyze.Interval
	for _, s := range m.Log.Stretches {
		if last := min(s.last(), m.Log.End); last > w.End {
			from := max(s.First, w.End+1)
			w.Lost += last - from + 1
			w.LostAt.First = cmp.Or(w.LostAt.First, from)
			w.LostAt.Last = last
		}
		readable = append(readable, analyze.Interval{First: s.First, Last: s.last()})
	}
	for _, s := range m.Log.Unplaced {
		w.Lost += uint64(s.To - s.From)
	}
	for _, o := range m.Log.Overlaps {
		w.Lost += o.Differ
	}
	end := m.Node.Position.Index
	for _, x := range m.Log.Holes {
		if !m.onlyPromised(x) {
			end = max(end, x.Last)
		}
	}
	if end <= w.End {
		return
	}
	for i, gap := range analyze.Without([]analyze.Interval{{First: w.End + 1, Last: end}}, readable) {
		w.Gone += gap.Last - gap.First + 1
		if i == 0 {
			w.GoneAt = span{gap.First, gap.Last}
		}
	}
}

// setAside counts the entries that an earlier start of m or a person set aside,
// that nobody has and that cannot be put back.
func (g *register) setAside(m *member) (n uint64) {
	alone := g.reference != nil && g.reference.Voters() == 1
	for _, l := range m.Log.Leftovers {
		byStart := l.File.Name.Kind == cowsql.KindCorrupt
		replaced := l.Conflict > 0 && !(byStart && alone) // by a leader: no majority had it
		chosen := l.File.Name.Kind == cowsql.KindIgnored  // a person took the other
		role, _ := hostlayout.LeftoverOf(l.File.Name.File)
		isRolledBack := role == hostlayout.SetAside && slices.ContainsFunc(m.quarantinedByOnlyVoter(), m.hasRestored) // by a finished recovery
		if l.Surplus == 0 || replaced || chosen || isRolledBack {
			continue
		}
		nowhere := uint64(0)
		for _, run := range l.File.runs() {
			if !slices.ContainsFunc(g.members, func(o *member) bool {
				_, ok := o.Log.locate(wholeRun(0, l.File, run))
				return o != m && ok
			}) {
				nowhere += uint64(run.Len())
			}
		}
		n += min(nowhere, l.Surplus)
	}
	return n
}

// onlyPromised reports whether nothing but the name of the last segment speaks
// of the indexes in a hole: the file ends with a whole entry.
func (m *member) onlyPromised(x hole) bool {
	f := m.file(x.File)
	return x.File != "" && x.Last > m.Log.Last && f.content() != nil && f.content().Stop == cowsql.EndOfFile
}

// mostTerms is more elections than any cluster has held. A higher term is
// damage, and none could be put above the highest of all.
const mostTerms = 1 << 62

// highestTerm returns the highest term that any file of any member names.
func (g *comparison) highestTerm() uint64 {
	var out uint64
	highest := func(terms ...uint64) {
		for _, t := range terms {
			if t < mostTerms {
				out = max(out, t)
			}
		}
	}
	for _, m := range g.members {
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

// firstEntry returns the configuration that the logs begin with where that entry
// is lost: the next one in any of them, which replaces it, or what the
// application's files list. All members get the same one. It is nil if nothing
// tells.
func (g *register) firstEntry() *cowsql.Configuration {
	var first *configurationAt
	for _, m := range g.members {
		for _, c := range m.Log.configurations() {
			if c.Damage == nil && (first == nil || c.Index < first.Index) {
				first = &c
			}
		}
	}
	if first != nil {
		return &first.Configuration
	}
	for _, m := range g.members {
		if c := m.Layout.members(); c != nil {
			return c
		}
	}
	return nil
}

// A chunk is a run of entries of one stretch that goes into the new log.
type chunk struct {
	First uint64
	From  stretch // First is the stretch's own
	Last  uint64
	from  *member
	group string // chunks of one group go into one file
}

// supersededBefore returns the index of the last valid configuration up to end if no
// server will decode the earlier ones, else 0. A follower decodes every entry that it receives
// (canonical/dqlite src/raft/membership.c membershipUncommittedChange), so m has to be the only member.
func (g *parting) supersededBefore(m *member, end uint64) uint64 {
	if m.Default.decodesAllConfigurations || len(g.members) > 1 {
		return 0
	}
	if last, ok := m.lastValidConfiguration(end); ok && len(last.Configuration.Servers) == 1 {
		return last.Index
	}
	return 0
}

// lastValidConfiguration returns the newest configuration entry up to end that decodes.
func (m *member) lastValidConfiguration(end uint64) (configurationAt, bool) {
	for _, c := range slices.Backward(m.Log.configurations()) {
		if c.Damage == nil && c.Index <= end {
			return c, true
		}
	}
	return configurationAt{}, false
}

// malformed reports whether a chunk has a configuration that does not decode,
// after the one of the snapshot and after the index known (checkEntries).
func (c chunk) malformed(base *snapshot, known uint64) bool {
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
