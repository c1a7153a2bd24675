package cowsql

import (
	"cmp"
	"errors"
	"maps"
	"math"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/parse/cowsql"
)

// dumpOf returns what is known of the dump of a lone member: other members' logs
// need none.
func (g *comparison) dumpOf(m *member, log *history) *dump {
	if m.Dump != nil && m.Dump.Log == log {
		return m.Dump
	}
	m.Dump = &dump{Log: log, Missing: true, DumpEvidence: DumpEvidence{LogEnd: log.End, IsBeforeStart: m.IsBeforeStart}}
	isOfLog := func(e DumpEvidence) bool { return e.LogEnd == log.End && e.IsBeforeStart == m.IsBeforeStart }
	switch {
	case g.hasOtherServers(m), m.HasLaterDump:
	case m.isMalformed(): // its entries are not at their own indexes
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
	case m.Dump.read(m.FS, m.path(m.dumpName())) == nil && !m.Dump.Missing:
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
func (m *member) dateDump(log *history) {
	d := m.Dump
	end := log.End
	for _, x := range log.gaps() {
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
	if m.usesSavedDump() && len(log.Holes) == 0 && !m.IsBeforeStart {
		d.Index = 0
	}
	// Entries that were written in the place of a dropped segment must never be applied to the pages of the dump.
	dropped, isReused := m.lastReusedSegment()
	if isReused && len(log.Holes) == 0 && (d.Index > 0 || m.isDumpAheadOfLog()) {
		d.Index = 0
		d.Since = cmp.Or(d.Since, dropped.First)
	}
}

// writtenOverDump returns the index from which a later run has reused a part of the dropped segment that the dump replaces, or 0.
// To fill the rest of that hole with the dump would discard the writes of that run.
func (m *member) writtenOverDump(log *history) uint64 {
	dropped, isReused := m.lastReusedSegment()
	isItsRest := func(x hole) bool { return dropped.First < x.First && x.First <= dropped.File.Name.Last }
	if !isReused || m.Dump.Index < dropped.First || !slices.ContainsFunc(log.Holes, isItsRest) {
		return 0
	}
	return dropped.First
}

// isDumpAheadOfLog reports whether db.bin has given out ids that the member's log has not.
func (m *member) isDumpAheadOfLog() bool {
	return m.Database != nil && m.Database.Log != nil && len(tablesAhead(m.Database.Dump, m.Database.Log)) > 0
}

// mayHaveDumpedSince reports whether db.bin may be of the run that wrote the log from an index on, and not of the run before it.
func (m *member) mayHaveDumpedSince(index uint64) bool {
	hasLaterSnapshot := slices.ContainsFunc(m.pairs, func(s *snapshot) bool { return s.Index >= index })
	return m.Dump != nil && m.Dump.IsInLog || hasLaterSnapshot && !m.isDumpAheadOfLog()
}

// hasOtherServers reports whether another directory is anything but a copy of the same single server.
func (g *comparison) hasOtherServers(m *member) bool {
	return slices.ContainsFunc(g.members, func(o *member) bool { return o != m && (!m.sameServer(o.model) || m.hasPeers()) })
}

// dumpCompletes reports whether the dump has everything that the log lacks: the log
// alone proves that entries are missing, and no longer does if the database had the
// pages of the dump right after the hole.
func (m *member) dumpCompletes(hole hole, dumpedPages int) bool {
	alone, err := m.provesMissing(0, 0)
	withDump, err2 := m.provesMissing(hole.Last+1, dumpedPages)
	return err == nil && err2 == nil && alone != "" && withDump == ""
}

// compareDumpIDs compares the ids that SQLite gives once in a database. isStale reports
// that the dump is older than the log before a hole, or than a snapshot in it; wentOn that what follows the hole
// was written by a program that had lost what the dump has.
func (m *member) compareDumpIDs(x hole) (isStale, wentOn bool) {
	tablesBefore, _, err := m.tables(x.Last, sequence)
	tablesAfter, _, err2 := m.tables(atEnd, sequence)
	if errors.Join(err, err2) != nil || m.Database == nil || m.Database.Dump == nil {
		return false, false
	}
	dumped, before, now := m.Database.Dump, lastIDs(tablesBefore), lastIDs(tablesAfter)
	if len(tablesAhead(before, dumped)) > 0 {
		return true, false
	}
	return false, !maps.Equal(now, before) && len(tablesAhead(dumped, now)) > 0
}

// dumpedAt returns the index at which the database was as in the dump, 0 if
// nothing proves one. After a hole of the log, and up to end, every page that entries
// write has to come out as in the dump: three transactions are a proof. With
// fewer it is the end of the damaged segment, where the program stopped, if the
// dump has changes from before the hole and pages as no entry left them, and is
// older than what follows.
func (m *member) dumpedAt(log *history, hole hole, end uint64, dumped []uint32) uint64 {
	stopped := max(hole.Last, cowsql.ParseName(hole.File).Last)
	now := &state{Databases: map[string][]uint32{}}
	for _, s := range m.pairs {
		// Without a hole the oldest one is taken: the entries after the newest may be too few to date the dump.
		hasOlder := len(log.Holes) == 0 && now.Index > 0 && log.First <= now.Index+1 && !s.isImported()
		if s.sound() && s.Data.Snapshot != nil && s.Index < hole.First && !hasOlder {
			now = stateOf(s)
		}
	}
	if now.Index == 0 && log.First > 2 {
		return 0 // nobody knows what was there
	}
	unseen := map[int]bool{} // pages as no entry left them
	for i := range dumped {
		if dumped[i] != at(now.Databases[globalDatabase], i) {
			unseen[i] = true
		}
	}
	differ := map[int]bool{}  // pages that were written after the hole
	changed := map[int]bool{} // by entries before the hole
	proven, transactions := uint64(0), 0
	atStop, older := true, end <= stopped
	err := View{m.model}.pages(now.Index+1, end, func(e EntryView, c cowsql.CommandBody) error {
		if c.Database != globalDatabase {
			return nil
		}
		if e.Index > hole.Last {
			transactions++
		}
		was := map[int]uint32{}
		for _, page := range c.Pages {
			if page > 0 && page <= math.MaxInt32 { // SQLite has no others
				was[int(page)-1] = at(now.Databases[globalDatabase], int(page)-1)
			}
		}
		now.lay(c)
		for i, old := range was {
			is := at(now.Databases[globalDatabase], i)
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
		if transactions >= shiftProof && len(differ) == 0 {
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
func (m *member) hasUnloggedPage(log *history, snapshotIndex uint64, dumped []uint32, unseen map[int]bool) bool {
	if log.First > 2 || snapshotIndex == 0 {
		return false
	}
	unlogged := maps.Clone(unseen)
	replayed := &state{Databases: map[string][]uint32{}}
	err := View{m.model}.pages(1, snapshotIndex, func(_ EntryView, c cowsql.CommandBody) error {
		if c.Database != globalDatabase {
			return nil
		}
		replayed.lay(c)
		for _, page := range c.Pages {
			if i := int(page) - 1; unlogged[i] && at(replayed.Databases[globalDatabase], i) == dumped[i] {
				delete(unlogged, i)
			}
		}
		return nil
	})
	return err == nil && len(unlogged) > 0
}

// idsSkipDump reports whether the ids are behind those of the dump at an index, and beyond them after their next change.
// The dump is then of a state between two adjacent entries. The pages do not show that if both runs wrote the same ones.
func (m *member) idsSkipDump(index uint64) bool {
	const maxTried = 16 // each rebuilds the database; a start of the daemon soon records an operation
	idsAt := func(index uint64) map[string]int64 {
		tables, _, _ := m.tables(index, sequence) // without ids nothing is proven
		return lastIDs(tables)
	}
	isAfter := func(a, b map[string]int64) bool {
		return b != nil && len(tablesAhead(a, b)) > 0 && len(tablesAhead(b, a)) == 0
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
func (m *member) dumpHasLastIDs(after uint64) bool {
	d := m.Database
	if d == nil || d.Dump == nil || !maps.Equal(d.Dump, d.Log) {
		return false
	}
	tables, damage, err := m.tables(after, sequence)
	return err == nil && len(damage) == 0 && !maps.Equal(lastIDs(tables), d.Log)
}

// dumpBase makes a snapshot of the dump, from which the log leads on.
func (g *parting) dumpBase(m *member, log *history) *snapshot {
	d := g.dumpOf(m, log)
	if d.Index == 0 {
		return nil
	}
	term := uint64(1) // of the last entry that is known before it
	for _, s := range log.Stretches {
		if s.First <= d.Index {
			term = s.at(min(s.last(), d.Index)).Term
		}
	}
	return g.describe(m, &file{Name: cowsql.ParseName(cowsql.SnapshotName(term, d.Index, importTimestamp))})
}

// missSegment asks the pages of a lone member whether a closed segment is missing
// before its open ones. The names do not show it: open segments have no indexes, so
// the next start counts on from the last closed one, and there is no gap.
func (g *comparison) missSegment() {
	m := g.members[0]
	switch {
	case len(g.members) > 1:
		return
	case m.Log.Floating != "", len(m.Log.Holes) > 0, m.isMalformed(): // it is known already that something is missing
		return
	case !m.Log.openEntries(), g.dumpOf(m, m.Log).Index > 0:
		return
	}
	why := "the entries use pages that no entry wrote"
	if !m.Kept {
		var err error
		why, err = m.provesMissing(0, 0)
		m.Summary.IsSegmentMissing = err == nil && why != ""
	}
	failsWithOpen := m.failsOnlyWithOpenSegments() && !m.Node.Observed.Running
	if failsWithOpen && !m.Summary.IsSegmentMissing {
		why = "the database fails SQLite's check only with these entries"
	}
	if m.Summary.IsSegmentMissing || failsWithOpen {
		m.Log.Floating = why + ": a closed segment is missing before the open ones"
		m.Node.Position = m.position()
	}
}

// beforeStart is the directory of m as it was before the start that set files
// aside and went on without them, or that went on without what db.bin has. since
// is the first index that was written after it, 0 if there was no such start.
func (m *member) beforeStart() (d *directory, since uint64) {
	var aside []*file
	i := slices.IndexFunc(m.Log.Leftovers, func(l leftover) bool {
		return l.Conflict > 0 && l.File.Name.Kind == cowsql.KindCorrupt && l.File.Name.First > 0
	})
	quarantinedWith := func(f *file) []*file {
		return lists.First(starts(m.leftovers()), func(start []*file) bool { return slices.Contains(start, f) })
	}
	switch dropped, isReused := m.lastReusedSegment(); {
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
	out := *m.directory
	out.open = slices.DeleteFunc(slices.Clone(aside), func(f *file) bool { return f.Name.First > 0 })
	out.closed = slices.DeleteFunc(slices.Concat(m.closed, aside), func(f *file) bool {
		return f.Name.First == 0 || f.Name.Kind == cowsql.KindClosed && f.Name.Last >= since
	})
	out.pairs = slices.DeleteFunc(slices.Clone(m.pairs), func(s *snapshot) bool { return s.Index >= since })
	return &out, since
}

// isSoleVoter reports whether the only provided member is the only voter.
func (g *register) isSoleVoter() bool {
	return len(g.members) == 1 && (g.reference == nil || g.reference.Voters() <= 1)
}
