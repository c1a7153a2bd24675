package state

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"io"
	"io/fs"
	"maps"
	"math"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/cowsql/ondisk"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/cowsql"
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
	Size          int64  `json:"size"`
	WALSize       int64  `json:"wal_size,omitempty"`
}

// Header returns the bytes that a snapshot has before the database and its write-ahead log.
func (d *Dump) Header() []byte {
	word := binary.LittleEndian.AppendUint64
	return word(word(SnapshotPrefix(GlobalDatabase), uint64(d.Size)), uint64(d.WALSize))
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

// gaps are the places at which the log may lack what the dump has, the last one
// first: its holes, or the place before its open segments. A closed one that is
// missing there leaves no hole, as the next start gives its indexes to others.
func gaps(h *ondisk.History) []ondisk.Hole {
	if len(h.Holes) == 0 {
		closed := h.LastClosed()
		return []ondisk.Hole{{First: closed + 1, Last: closed}}
	}
	out := slices.Clone(h.Holes)
	slices.SortFunc(out, func(a, b ondisk.Hole) int { return cmp.Compare(b.Last, a.Last) })
	return out
}

// SnapshotPrefix returns the start of a snapshot in format 1 with one database. The
// sizes of the database and of its WAL follow it.
func SnapshotPrefix(database string) []byte {
	name := make([]byte, (len(database)/8+1)*8)
	copy(name, database)
	word := binary.LittleEndian.AppendUint64
	return append(word(word(nil, 1), 1), name...)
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
	end := log.End
	for _, x := range gaps(log) {
		if d.Index = m.dumpedAt(log, x, end, d.Pages); d.Index > 0 {
			switch isStale, wentOn := m.compareDumpIDs(x); {
			case isStale:
				d.Index = 0
			case wentOn:
				d.Index = 0
				d.Since = x.Last + 1
			}
			break
		}
		end = x.First - 1
	}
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

// dumpCompletes reports whether the dump has everything that the log lacks: the log
// alone proves that entries are missing, and no longer does if the database had the
// pages of the dump right after the hole.
func (m *Member) dumpCompletes(hole ondisk.Hole, dumpedPages int) bool {
	alone, err := m.provesMissing(0, 0)
	withDump, err2 := m.provesMissing(hole.Last+1, dumpedPages)
	return err == nil && err2 == nil && alone != "" && withDump == ""
}

// compareDumpIDs compares the ids that SQLite gives once in a database. isStale reports
// that the dump is older than the log before a hole, or than a snapshot in it; wentOn that what follows the hole
// was written by a program that had lost what the dump has.
func (m *Member) compareDumpIDs(x ondisk.Hole) (isStale, wentOn bool) {
	tablesBefore, _, err := m.ReadTables(x.Last, Sequence)
	tablesAfter, _, err2 := m.ReadTables(AtEnd, Sequence)
	if errors.Join(err, err2) != nil || m.Database == nil || m.Database.Dump == nil {
		return false, false
	}
	dumped, before, now := m.Database.Dump, LastIDs(tablesBefore), LastIDs(tablesAfter)
	if len(TablesAhead(before, dumped)) > 0 {
		return true, false
	}
	return false, !maps.Equal(now, before) && len(TablesAhead(dumped, now)) > 0
}

// dumpedAt returns the index at which the database was as in the dump, 0 if
// nothing proves one. After a hole of the log, and up to end, every page that entries
// write has to come out as in the dump: three transactions are a proof. With
// fewer it is the end of the damaged segment, where the program stopped, if the
// dump has changes from before the hole and pages as no entry left them, and is
// older than what follows.
func (m *Member) dumpedAt(log *ondisk.History, hole ondisk.Hole, end uint64, dumped []uint32) uint64 {
	stopped := max(hole.Last, cowsql.ParseName(hole.File).Last)
	now := &state{Databases: map[string][]uint32{}}
	for _, s := range m.Pairs {
		// Without a hole the oldest one is taken: the entries after the newest may be too few to date the dump.
		hasOlder := len(log.Holes) == 0 && now.Index > 0 && log.First <= now.Index+1 && !s.IsImported()
		if s.Sound() && s.Data.Snapshot != nil && s.Index < hole.First && !hasOlder {
			now = stateOf(s)
		}
	}
	if now.Index == 0 && log.First > 2 {
		return 0 // nobody knows what was there
	}
	unseen := map[int]bool{} // pages as no entry left them
	for i := range dumped {
		if dumped[i] != at(now.Databases[GlobalDatabase], i) {
			unseen[i] = true
		}
	}
	differ := map[int]bool{}  // pages that were written after the hole
	changed := map[int]bool{} // by entries before the hole
	proven, transactions := uint64(0), 0
	atStop, older := true, end <= stopped
	err := View{m.Model}.Pages(now.Index+1, end, func(e EntryView, c cowsql.CommandBody) error {
		if c.Database != GlobalDatabase {
			return nil
		}
		if e.Index > hole.Last {
			transactions++
		}
		was := map[int]uint32{}
		for _, page := range c.Pages {
			if page > 0 && page <= math.MaxInt32 { // SQLite has no others
				was[int(page)-1] = at(now.Databases[GlobalDatabase], int(page)-1)
			}
		}
		now.lay(c)
		for i, old := range was {
			is := at(now.Databases[GlobalDatabase], i)
			if e.Index < hole.First && is != old {
				changed[i] = is == at(dumped, i)
			}
			if is == at(dumped, i) {
				delete(differ, i)
				delete(unseen, i)
				continue
			}
			if e.Index > hole.Last {
				differ[i] = true
			}
			older = older || e.Index > stopped && old == at(dumped, i)
		}
		if e.Index > hole.Last && e.Index <= stopped {
			atStop = len(differ) == 0
		}
		if transactions >= ondisk.ShiftProof && len(differ) == 0 {
			proven = e.Index
		}
		return nil
	})
	m.Dump.IsInLog = err == nil && len(unseen) == 0
	newer := slices.Contains(slices.Collect(maps.Values(changed)), true)
	if !newer && len(unseen) > 0 && len(log.Holes) == 0 {
		newer = m.dumpHasLastIDs(now.Index) || m.hasUnloggedPage(log, now.Index, dumped, unseen)
	}
	switch {
	case err != nil:
		return 0
	case proven > 0 && len(log.Holes) > 0:
		return proven
	case len(unseen) == 0: // nothing is missing that the dump has
		return 0
	case proven > 0:
		return proven
	case older && atStop && (newer || m.dumpCompletes(hole, len(dumped))):
		return stopped
	case len(log.Holes) == 0 && end > stopped && m.idsSkipDump(stopped):
		return stopped
	}
	return 0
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

// idsSkipDump reports whether the ids are behind those of the dump at an index, and beyond them after their next change.
// The dump is then of a state between two adjacent entries. The pages do not show that if both runs wrote the same ones.
func (m *Member) idsSkipDump(index uint64) bool {
	const maxTried = 16 // each rebuilds the database; a start of the daemon soon records an operation
	idsAt := func(index uint64) map[string]int64 {
		tables, _, _ := m.ReadTables(index, Sequence) // without ids nothing is proven
		return LastIDs(tables)
	}
	isAfter := func(a, b map[string]int64) bool {
		return b != nil && len(TablesAhead(a, b)) > 0 && len(TablesAhead(b, a)) == 0
	}
	before := idsAt(index)
	if m.Database == nil || !isAfter(m.Database.Dump, before) {
		return false
	}
	for next := index + 1; next <= min(index+maxTried, m.Log.End); next++ {
		if ids := idsAt(next); !maps.Equal(ids, before) {
			return isAfter(ids, m.Database.Dump)
		}
	}
	return false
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
	case m.Log.Floating != "", len(m.Log.Holes) > 0, m.IsMalformed(): // it is known already that something is missing
		return
	case !m.Log.OpenEntries(), g.DumpOf(m, m.Log).Index > 0:
		return
	}
	why := "the entries use pages that no entry wrote"
	if !m.Kept {
		var err error
		why, err = m.provesMissing(0, 0)
		m.Summary.IsSegmentMissing = err == nil && why != ""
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
	out := *m.Directory
	out.Open = slices.DeleteFunc(slices.Clone(aside), func(f *ondisk.File) bool { return f.Name.First > 0 })
	out.Closed = slices.DeleteFunc(slices.Concat(m.Closed, aside), func(f *ondisk.File) bool {
		return f.Name.First == 0 || f.Name.Kind == cowsql.KindClosed && f.Name.Last >= since
	})
	out.Pairs = slices.DeleteFunc(slices.Clone(m.Pairs), func(s *ondisk.Snapshot) bool { return s.Index >= since })
	return &out, since
}

// IsSoleVoter reports whether the only provided member is the only voter.
func (g *Register) IsSoleVoter() bool {
	return len(g.Members) == 1 && (g.Reference == nil || g.Reference.Voters() <= 1)
}
