package state

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"io"
	"io/fs"
	"maps"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/cowsql/ondisk"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/cowsql"
	"github.com/lastwrite/lastwrite/parse/cowsql/overlay"
	"github.com/lastwrite/lastwrite/parse/cowsql/sqlite"
)

// A Dump is db.bin, the global database as Incus and LXD write it beside the log
// at every orderly stop (lxc/incus internal/server/cluster/gateway.go Sync). What
// holes of the log hide is in it.
type Dump struct {
	DumpEvidence
	Log     *ondisk.History // that Index is of
	Pages   []uint32        // checksums
	Missing bool            // there is no dump, or it is damaged
}

// DumpEvidence is the result of comparing the pages of db.bin with a log. A bundle has it instead of the pages.
type DumpEvidence struct {
	LogEnd        uint64 `json:"log_end"`                // identifies the log
	IsBeforeStart bool   `json:"before_start,omitempty"` // the log is the one that a start has replaced
	Index         uint64 `json:"index,omitempty"`        // at which the database was like this, 0 if nothing proves one
	Since         uint64 `json:"since,omitempty"`        // first index from which the log continued without the dump's writes, 0 if it did not
	IsInLog       bool   `json:"in_log,omitempty"`       // the log or a snapshot has each of its pages
	Hidden        uint64 `json:"hidden,omitempty"`       // the index before which the log lacks pages of the dump, if no file name shows that, and Index is 0
	Size          int64  `json:"size"`
	WALSize       int64  `json:"wal_size,omitempty"`
}

// Header returns the bytes that a snapshot has before the database and its write-ahead log.
func (d *Dump) Header() []byte {
	return append(SnapshotHeader(1), DatabaseHeader(GlobalDatabase, d.Size, d.WALSize)...)
}

func (d *Dump) read(dir fs.FS, file string) error {
	main, err := dir.Open(file)
	if err != nil {
		return err
	}
	defer main.Close()
	info, err := main.Stat()
	if err != nil {
		return err
	}
	d.Size = info.Size()
	content := io.Reader(main)
	if wal, err := dir.Open(file + "-wal"); err == nil {
		defer wal.Close()
		if info, err = wal.Stat(); err != nil {
			return err
		}
		d.WALSize = info.Size()
		content = io.MultiReader(main, wal)
	}
	header := d.Header()
	s, err := cowsql.ReadSnapshot(io.MultiReader(bytes.NewReader(header), content), file, int64(len(header))+d.Size+d.WALSize)
	if err != nil {
		return err
	}
	if len(s.Damage) == 0 && s.Missing == 0 && len(s.Databases) == 1 {
		d.Pages, d.Missing = s.Databases[0].PageCRC, false
	}
	return nil
}

// lastGap is the last place at which the log may lack what the dump has: a hole, or the place before its open segments.
// A closed segment that is missing there leaves no hole, as the next start gives its indexes to others.
func lastGap(h *ondisk.History) ondisk.Hole {
	if len(h.Holes) == 0 {
		closed := h.LastClosed()
		return ondisk.Hole{First: closed + 1, Last: closed}
	}
	return slices.MaxFunc(h.Holes, func(a, b ondisk.Hole) int { return cmp.Compare(a.Last, b.Last) })
}

// SnapshotHeader returns the start of a snapshot in format 1 with a number of databases.
func SnapshotHeader(databases int) []byte {
	word := binary.LittleEndian.AppendUint64
	return word(word(nil, 1), uint64(databases))
}

// DatabaseHeader returns what precedes a database and its WAL in a snapshot.
func DatabaseHeader(database string, size, walSize int64) []byte {
	name := make([]byte, (len(database)/8+1)*8)
	copy(name, database)
	word := binary.LittleEndian.AppendUint64
	return word(word(name, uint64(size)), uint64(walSize))
}

// DumpOf returns what is known of the dump of a lone member: other members' logs
// need none.
func (g *comparison) DumpOf(m *Member, log *ondisk.History) *Dump {
	if m.Dump != nil && m.Dump.Log == log {
		return m.Dump
	}
	m.Dump = &Dump{Log: log, Missing: true, DumpEvidence: DumpEvidence{LogEnd: log.End, IsBeforeStart: m.IsBeforeStart}}
	isOfLog := func(e DumpEvidence) bool { return e.LogEnd == log.End && e.IsBeforeStart == m.IsBeforeStart }
	switch {
	case g.hasOtherServers(m), m.HasLaterDump:
	case m.IsMalformed(): // its entries are not at their own indexes
	case log.Floating != "", len(log.Stretches) == 0: // no entry has an index to compare with
	case len(log.Holes) == 0 && m.Node.Position.Index > log.End: // the snapshot is newer than the log, and may be newer than the dump
	case m.Kept:
		at := slices.IndexFunc(m.Summary.Dumps, isOfLog)
		if at < 0 && m.IsBeforeStart && len(log.Holes) > 0 { // the entries after the hole date the dump, and both logs have them
			at = slices.IndexFunc(m.Summary.Dumps, func(e DumpEvidence) bool { return e.LogEnd == log.End && e.Index > 0 })
		}
		if at >= 0 && len(log.Overlaps) == 0 {
			m.Dump.DumpEvidence = m.Summary.Dumps[at]
		}
	case m.Dump.read(m.FS, m.Path(m.DumpName())) == nil && !m.Dump.Missing:
		m.dateDump(log)
		m.Summary.Dumps = append(slices.DeleteFunc(m.Summary.Dumps, isOfLog), m.Dump.DumpEvidence)
	}
	if since := m.writtenOverDump(log); since > 0 {
		m.Dump.Index = 0
		m.Dump.Since = since
	}
	if m.Default.NoWAL && m.Dump.WALSize > 0 { // it cannot be a snapshot as it is; checkNewerDump reports it
		m.Dump.Index = 0
		m.Dump.Since = 0
	}
	return m.Dump
}

// dateDump finds the place of db.bin in a log.
func (m *Member) dateDump(log *ondisk.History) {
	d := m.Dump
	m.placeDump(log)

	// The run that replaced a saved dump has written the end of the log, so that dump cannot follow it.
	if m.UsesSavedDump() && len(log.Holes) == 0 && !m.IsBeforeStart {
		d.Index = 0
	}
	// Entries that were written in the place of a dropped segment must never be applied to the pages of the dump.
	dropped, isReused := m.LastReusedSegment()
	if isReused && len(log.Holes) == 0 && (d.Index > 0 || m.IsDumpAheadOfLog()) {
		d.Index = 0
		d.Since = cmp.Or(d.Since, dropped.First)
	}
}

// writtenOverDump returns the index from which a later run has reused a part of the dropped segment that the dump replaces, or 0.
// To fill the rest of that hole with the dump would discard the writes of that run.
func (m *Member) writtenOverDump(log *ondisk.History) uint64 {
	dropped, isReused := m.LastReusedSegment()
	isItsRest := func(x ondisk.Hole) bool { return dropped.First < x.First && x.First <= dropped.File.Name.Last }
	if !isReused || m.Dump.Index < dropped.First || !slices.ContainsFunc(log.Holes, isItsRest) {
		return 0
	}
	return dropped.First
}

// IsDumpAheadOfLog reports whether db.bin has given out ids that the member's log has not.
func (m *Member) IsDumpAheadOfLog() bool {
	return m.Database != nil && m.Database.Log != nil && len(TablesAhead(m.Database.Dump, m.Database.Log)) > 0
}

// mayHaveDumpedSince reports whether db.bin may be of the run that wrote the log from an index on, and not of the run before it.
func (m *Member) mayHaveDumpedSince(index uint64) bool {
	hasLaterSnapshot := slices.ContainsFunc(m.Pairs, func(s *ondisk.Snapshot) bool { return s.Index >= index })
	return m.Dump != nil && m.Dump.IsInLog || hasLaterSnapshot && !m.IsDumpAheadOfLog()
}

// hasOtherServers reports whether another directory is anything but a copy of the same single server.
func (g *comparison) hasOtherServers(m *Member) bool {
	return slices.ContainsFunc(g.Members, func(o *Member) bool { return o != m && (!m.sameServer(o.Model) || m.HasPeers()) })
}

// placeDump sets the Index of the dump if the log provably continues from it, and otherwise what the dump shows about the log.
func (m *Member) placeDump(log *ondisk.History) {
	d, gap := m.Dump, lastGap(log)
	earlier := m.stateBefore(log, gap)
	runs, isComplete, err := m.readRuns(log, GlobalDatabase, earlier.Index)
	if err != nil { // a running server has renamed a segment: see HasLostFiles
		return
	}

	reach := log.ContiguousFrom(max(earlier.Index, 1) + 1)
	hasGap := len(log.Holes) > 0 || reach < log.End
	unseen, hasLoggedChange := traceDump(d.Pages, earlier, runs, gap)
	d.IsInLog = len(unseen) == 0 && isComplete
	if !hasGap && (d.IsInLog || !isComplete) {
		return
	}

	base := m.dumpAsBase()
	if base == nil {
		return
	}
	place, err := runs.Locate(base)
	switch {
	case err != nil:
	case place.IsMatched || place.Next.Run < len(runs.Runs):
		m.continueDump(log, runs, base, place, reach)
	case len(unseen) == 0: // nothing is missing that the dump has
	case earlier.Index == 0 && log.First > 2, m.isDumpOlderThan(gap.Last): // its pages may be older than those of the log
	case !hasLoggedChange && (hasGap || !m.dumpHasLastIDs(earlier.Index) && !m.hasUnloggedPage(log, earlier.Index, d.Pages, unseen)):
		// Nothing shows that it is newer than the snapshot.
	case log.End <= max(gap.Last, cowsql.ParseName(gap.File).Last): // the server has stopped at the end of the damaged or missing segment
		d.Index = max(gap.Last, cowsql.ParseName(gap.File).Last)
	case m.hasContinuedWithoutDump(gap):
		d.Since = gap.Last + 1
	}
}

// continueDump is placeDump for a dump that has a place among the entries. The snapshot and the log give the database up to reach.
func (m *Member) continueDump(log *ondisk.History, runs *overlay.Log, base *overlay.Base, place overlay.Place, reach uint64) {
	index := runs.IndexBefore(place.Next)
	isInOwnPart := index <= reach
	switch newest := m.NewestState(); {
	case index == 0, isInOwnPart && m.Dump.IsInLog:
		return
	case newest != nil && newest.Sound() && index < newest.Index, !place.IsMatched && m.isDumpOlderThan(index):
		return
	}

	// The repaired log ends at its next hole, and all up to there has to be proven.
	result, err := runs.Search([]*overlay.Base{base})
	switch {
	case err != nil:
	case result.Proven != nil && runs.IndexBefore(overlay.Position{Run: result.Proven.End}) >= log.ContiguousFrom(index+1) && !place.IsRenumbered:
		m.Dump.Index = index
	case isInOwnPart && !m.hasDatabase(result.Fullest.Image):
		m.Dump.Hidden = index + 1
	}
}

// hasDatabase reports whether the log gives these pages. Later entries have then rewritten all that missing ones wrote.
func (m *Member) hasDatabase(pages *sqlite.Image) bool {
	own, _, err := m.Image(AtEnd)
	return err == nil && ImageSum(sqlite.ImageOf(own)) == ImageSum(pages)
}

// stateBefore returns the snapshot from which the dump is traced, or an empty state.
func (m *Member) stateBefore(log *ondisk.History, gap ondisk.Hole) *state {
	before := &state{Databases: map[string][]uint32{}}
	for _, s := range m.Pairs {
		// Without a hole the oldest one is taken: the entries after the newest may be too few to date the dump.
		hasOlder := len(log.Holes) == 0 && before.Index > 0 && log.First <= before.Index+1 && !s.IsImported()
		if s.Sound() && s.Data.Snapshot != nil && s.Index < gap.First && !hasOlder {
			before = stateOf(s)
		}
	}
	return before
}

// traceDump returns the pages of a dump that neither a snapshot nor an entry after it has left so.
// hasLoggedChange reports that the dump has a page as the entries before a gap have last changed it.
func traceDump(dumped []uint32, snapshot *state, runs *overlay.Log, gap ondisk.Hole) (unseen map[int]bool, hasLoggedChange bool) {
	unseen = map[int]bool{}
	current := map[int]uint32{}
	for i := range dumped {
		if current[i] = at(snapshot.Databases[GlobalDatabase], i); current[i] != dumped[i] {
			unseen[i] = true
		}
	}

	isAsChanged := map[int]bool{}
	for _, run := range runs.Runs {
		for _, t := range run.Transactions {
			index := run.First + uint64(t.Position)
			if run.First == 0 || index <= snapshot.Index {
				continue
			}
			for _, page := range lists.Where(t.Pages, func(p overlay.Page) bool { return p.Number <= uint64(len(dumped)) }) {
				i := int(page.Number) - 1
				if index < gap.First && page.CRC != current[i] {
					isAsChanged[i] = page.CRC == dumped[i]
				}
				if current[i] = page.CRC; page.CRC == dumped[i] {
					delete(unseen, i)
				}
			}
		}
	}
	return unseen, slices.Contains(slices.Collect(maps.Values(isAsChanged)), true)
}

// idsAt returns the last ids as of an index, or of the first gap before it. They are nil if they cannot be read.
func (m *Member) idsAt(index uint64) map[string]int64 {
	tables, _, _ := m.ReadTables(index, Sequence) // without ids nothing is proven
	return LastIDs(tables)
}

// isDumpOlderThan reports whether the log, or a snapshot, has given out ids up to an index that the dump has not.
func (m *Member) isDumpOlderThan(index uint64) bool {
	return m.Database != nil && m.Database.Dump != nil && len(TablesAhead(m.idsAt(index), m.Database.Dump)) > 0
}

// hasContinuedWithoutDump reports whether the entries after a gap have given out ids. None of them continues those of the dump.
func (m *Member) hasContinuedWithoutDump(gap ondisk.Hole) bool {
	last := m.idsAt(AtEnd)
	return last != nil && !maps.Equal(last, m.idsAt(gap.Last))
}

// hasUnloggedPage reports whether one of the unseen pages of the dump is not in the entries up to a snapshot either.
// If the log starts with the database, the dump then is of no state before that snapshot.
func (m *Member) hasUnloggedPage(log *ondisk.History, snapshotIndex uint64, dumped []uint32, unseen map[int]bool) bool {
	if log.First > 2 || snapshotIndex == 0 {
		return false
	}
	unlogged := maps.Clone(unseen)
	replayed := &state{Databases: map[string][]uint32{}}
	err := View{m.Model}.Pages(1, snapshotIndex, func(_ EntryView, c cowsql.CommandBody) error {
		if c.Database != GlobalDatabase {
			return nil
		}
		replayed.lay(c)
		for _, page := range c.Pages {
			if i := int(page) - 1; unlogged[i] && at(replayed.Databases[GlobalDatabase], i) == dumped[i] {
				delete(unlogged, i)
			}
		}
		return nil
	})
	return err == nil && len(unlogged) > 0
}

// dumpHasLastIDs reports whether the dump has exactly the ids of the end of the log, of
// which some were given after an index. It is then newer than that index, also if only
// updates and deletions were lost. A dump with higher ids is for checkNewerDump.
func (m *Member) dumpHasLastIDs(after uint64) bool {
	d := m.Database
	if d == nil || d.Dump == nil || !maps.Equal(d.Dump, d.Log) {
		return false
	}
	tables, damage, err := m.ReadTables(after, Sequence)
	return err == nil && len(damage) == 0 && !maps.Equal(LastIDs(tables), d.Log)
}

// dumpBase makes a snapshot of the dump, from which the log leads on.
func (g *Parting) dumpBase(m *Member, log *ondisk.History) *ondisk.Snapshot {
	d := g.DumpOf(m, log)
	if d.Index == 0 {
		return nil
	}
	term := uint64(1) // of the last entry that is known before it
	for _, s := range log.Stretches {
		if s.First <= d.Index {
			term = s.At(min(s.Last(), d.Index)).Term
		}
	}
	return g.Describe(m, &ondisk.File{Name: cowsql.ParseName(cowsql.SnapshotName(term, d.Index, ondisk.ImportTimestamp))})
}

// missSegment asks the pages of a lone member whether a closed segment is missing
// before its open ones. The names do not show it: open segments have no indexes, so
// the next start counts on from the last closed one, and there is no gap.
func (g *comparison) missSegment() {
	m := g.Members[0]
	switch {
	case len(g.Members) > 1:
		return
	case m.Log.Floating != "", m.hasHoleAfterSnapshot(), m.IsMalformed(): // it is known already that something is missing
		return
	case !m.Log.OpenEntries(), g.DumpOf(m, m.Log).Index > 0:
		return
	}
	why := "the entries use pages or ids that no entry wrote"
	if !m.Kept {
		var err error
		if why, err = m.provesMissing(); err == nil && why == "" {
			why, err = m.provesSkippedIDs()
		}
		m.Summary.IsSegmentMissing = err == nil && why != ""
	}
	if hidden := m.Dump.Hidden; hidden > m.Log.LastClosed() && !m.Summary.IsSegmentMissing {
		why, m.Summary.IsSegmentMissing = m.DumpName()+" has pages that no entry wrote", true
	}
	failsWithOpen := m.FailsOnlyWithOpenSegments() && !m.Node.Observed.Running
	if failsWithOpen && !m.Summary.IsSegmentMissing {
		why = "the database fails SQLite's check only with these entries"
	}
	if m.Summary.IsSegmentMissing || failsWithOpen {
		m.Log.Floating = why + ": a closed segment is missing before the open ones"
		m.Node.Position = m.position()
	}
}

// hasHoleAfterSnapshot reports whether the database lacks entries. An older hole costs nothing, and must not hide a missing segment.
func (m *Model) hasHoleAfterSnapshot() bool {
	r, ok := m.ReplayUpTo(AtEnd)
	return slices.ContainsFunc(m.Log.Holes, func(h ondisk.Hole) bool { return !ok || h.Last >= r.first || r.Last < m.Log.End })
}

// BeforeStart is the directory of m as it was before the start that set files
// aside and went on without them, or that went on without what db.bin has. since
// is the first index that was written after it, 0 if there was no such start.
func (m *Member) BeforeStart() (d *ondisk.Directory, since uint64) {
	var aside []*ondisk.File
	i := slices.IndexFunc(m.Log.Leftovers, func(l ondisk.Leftover) bool {
		return l.Conflict > 0 && l.File.Name.Kind == cowsql.KindCorrupt && l.File.Name.First > 0
	})
	quarantinedWith := func(f *ondisk.File) []*ondisk.File {
		return lists.First(ondisk.Starts(m.Leftovers()), func(start []*ondisk.File) bool { return slices.Contains(start, f) })
	}
	switch dropped, isReused := m.LastReusedSegment(); {
	case i >= 0:
		since = m.Log.Leftovers[i].Conflict
		aside = quarantinedWith(m.Log.Leftovers[i].File)
	case isReused:
		since = dropped.First
		aside = quarantinedWith(dropped.File)
	case m.Dump != nil && m.Dump.Since > 0:
		since = m.Dump.Since
	default:
		return nil, 0
	}
	return m.withQuarantined(aside, since), since
}

// IsSoleVoter reports whether the only provided member is the only voter.
func (g *Register) IsSoleVoter() bool {
	return len(g.Members) == 1 && (g.Reference == nil || g.Reference.Voters() <= 1)
}
