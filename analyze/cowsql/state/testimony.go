package state

import (
	"github.com/lastwrite/lastwrite/kit/lists"
	"path"
	"slices"
	"strconv"

	"github.com/lastwrite/lastwrite/analyze/audit"
	"github.com/lastwrite/lastwrite/analyze/cowsql/ondisk"
	"github.com/lastwrite/lastwrite/parse/cowsql"
	"github.com/lastwrite/lastwrite/parse/cowsql/hostlayout"
)

// Testify implements audit.Directory. It states what was read, and uses nothing that the judge has concluded.
func (m *Model) Testify(string) (t audit.Testimony) {
	if id, own := m.Layout.Identity(); id != 0 {
		t.ID, t.Address = strconv.FormatUint(id, 10), own.Address
	}

	t.WritesDump = m.Layout.Product == hostlayout.Incus || m.Layout.Product == hostlayout.LXD
	for _, v := range m.Versions {
		if m.Layout.Product == hostlayout.Incus && !v.IsPending {
			t.Listed = append(t.Listed, v.Address)
		}
	}

	if s := m.NewestSnapshot(); s != nil {
		t.Witnesses = append(t.Witnesses, audit.Witness{Source: audit.Snapshot, Term: s.Term, Index: s.Index})
		t.Views = append(t.Views, viewOf(s.Meta.Meta.ConfigurationIndex, s.Meta.Meta.Configuration))
	}
	for _, c := range m.Log.Configurations() {
		if c.Damage == nil && (len(t.Views) == 0 || c.Index > t.Views[0].Index) {
			t.Views = append(t.Views, viewOf(c.Index, c.Configuration))
		}
	}
	t.Views = t.Views[max(0, len(t.Views)-2):]

	log, unnumbered := m.numberedLog()
	if log.End > 0 {
		t.Witnesses = append(t.Witnesses, audit.Witness{Source: audit.RaftLog, Term: log.EndTerm, Index: log.End})
	}
	t.Entries, t.Loose = entriesOf(log.Stretches), m.holdings(unnumbered)

	t.Term, t.MayLackEnd, t.EndsInRecovery = m.storedTerm(), m.mayLackLogEnd(), m.Log.Last > m.Log.End
	t.WasClosedLater = t.MayLackEnd && m.wasClosedAfterElection()
	t.HasBlankEnd = m.HasCurrentOpenSegment() && !m.Log.OpenEntries() && !m.Node.Running
	t.Directory, t.HasRowsOf, t.IdleFrom = m.SourceName(), m.Summary.Supersedes, m.Summary.IdleSince
	if found := m.malformedAsNumbered(); found != nil && !found.IsOnlyInOpen {
		t.MalformedFrom = found.IntactAt + 1
	}
	if m.Database != nil && m.Summary.Malformed == nil { // the ids of a malformed database prove nothing
		t.Counters = countersOf(m.Database.Index, m.Database.Log)
	}
	return t
}

func viewOf(index uint64, c cowsql.Configuration) audit.View {
	view := audit.View{Index: index}
	for _, s := range c.Servers {
		view.Members = append(view.Members, audit.Member{ID: strconv.FormatUint(s.ID, 10), Address: s.Address, Commits: s.Role == cowsql.Voter})
	}
	return view
}

func entriesOf(stretches []ondisk.Stretch) audit.Cursor {
	var index uint64
	return func() audit.Entry {
		for len(stretches) > 0 && stretches[0].Last() <= index {
			stretches = stretches[1:]
		}
		if len(stretches) == 0 {
			return audit.Entry{}
		}

		index = max(index+1, stretches[0].First)
		return auditedEntry(index, stretches[0].At(index))
	}
}

func auditedEntry(index uint64, d ondisk.Digest) audit.Entry {
	if d.Type != cowsql.Command { // their padding means nothing
		return audit.Entry{Index: index, Term: d.Term}
	}
	return audit.Entry{Index: index, Term: d.Term, Digest: uint64(d.Size)<<32 | uint64(d.CRC), IsWrite: true}
}

// malformedAsNumbered returns the failed check of the database, nil if another member has given the open segments their indexes since.
func (m *Model) malformedAsNumbered() *MalformedLog {
	if found := m.Summary.Malformed; found != nil && (!found.IsOnlyInOpen || m.Log.Lifted == 0) {
		return found
	}
	return nil
}

// numberedLog returns the part of the log whose indexes are proven, and the stretches that are left out of it.
func (m *Model) numberedLog() (log *ondisk.History, rest []ondisk.Stretch) {
	log = m.Log
	keep := func(isNumbered func(ondisk.Stretch) bool) {
		log = &ondisk.History{Stretches: lists.Where(log.Stretches, isNumbered)}
		log.Finish()
		log.FindArtificial(m.NewestSnapshot())
	}

	malformed := m.malformedAsNumbered()
	if log.Floating != "" || malformed != nil && malformed.IsOnlyInOpen {
		log = log.Proven(m.NewestSnapshot())
	}

	// A start has closed the open segments in the place of a missing one.
	if m.Log.Floating != "" && malformed != nil && !malformed.IsOnlyInOpen {
		keep(func(s ondisk.Stretch) bool { return s.Last() <= malformed.IntactAt })
	}

	// After a start has reused the indexes of a quarantined segment, the rest of that only seems to continue the log.
	if dropped, isReused := m.LastReusedSegment(); isReused {
		keep(func(s ondisk.Stretch) bool { return s.First < dropped.First || !m.isQuarantined(s) })
	}

	if log != m.Log {
		rest = lists.Where(m.Log.Stretches, func(s ondisk.Stretch) bool {
			_, numbered, _ := log.At(s.First)
			return numbered != s
		})
	}
	return log, rest
}

// holdings lists all that the host has outside of the numbered log.
func (m *Model) holdings(unnumbered []ondisk.Stretch) (all []audit.Loose) {
	leftovers := m.leftoverHoldings(unnumbered)
	for _, s := range slices.Concat(unnumbered, m.Log.Unplaced) {
		if slices.ContainsFunc(leftovers, func(l audit.Loose) bool { return l.Name == s.File }) {
			continue
		}
		if len(all) == 0 || all[len(all)-1].Name != s.File {
			all = append(all, segmentHolding(s.File))
		}
		addEntries(&all[len(all)-1], s)
	}

	for _, r := range m.Log.Repeats {
		all = append(all, fileHolding(m.File(r.File)))
	}

	all = slices.Concat(all, leftovers, m.overlappedHoldings(), m.gapHoldings(), m.dumpHoldings(""))
	for _, s := range m.Siblings {
		all = slices.Concat(all, s.directoryHoldings(m), s.dumpHoldings(s.SourceName()))
	}
	return all
}

func segmentHolding(file string) audit.Loose {
	if cowsql.ParseName(file).Kind == cowsql.KindOpen {
		return audit.Loose{Holding: audit.Holding{Source: audit.OpenSegment, Name: file}}
	}
	return audit.Loose{Holding: audit.Holding{Source: audit.Segment, Name: file}}
}

func addEntries(l *audit.Loose, s ondisk.Stretch) {
	for position := s.From; position < s.To; position++ {
		e := auditedEntry(0, ondisk.DigestAt(s.Run, position))
		if s.First > 0 {
			e.Index = s.First + uint64(position-s.From)
		}
		l.Entries, l.Term = append(l.Entries, e), max(l.Term, e.Term)
	}
}

func fileHolding(f *ondisk.File) audit.Loose {
	l := segmentHolding(f.Name.File)
	if f.Name.First > 0 && f.Name.First <= f.Name.Last {
		l.First, l.Last = f.Name.First, f.Name.Last
	}
	for _, run := range f.Runs() {
		addEntries(&l, ondisk.WholeRun(0, f, run))
	}
	return l
}

// leftoverHoldings returns the quarantined and renamed segments with entries that the numbered log has not taken.
func (m *Model) leftoverHoldings(unnumbered []ondisk.Stretch) (all []audit.Loose) {
	dropped := m.DroppedSegments()
	for _, l := range slices.Concat(m.Log.Leftovers, m.AcceptedQuarantines) {
		at := slices.IndexFunc(dropped, func(d DroppedSegment) bool { return d.File == l.File && d.Unreadable+d.Surplus > 0 })
		wasDropped := at >= 0 || m.IsUnreadableOpenSegment(l)
		isUnnumbered := slices.ContainsFunc(unnumbered, func(s ondisk.Stretch) bool { return s.File == l.File.Name.File })
		if l.Surplus == 0 && !wasDropped && !isUnnumbered {
			continue
		}

		h := fileHolding(l.File)
		h.WasDropped, h.IsSettled = wasDropped, slices.Contains(m.AcceptedQuarantines, l)
		h.WasRenamed = l.File.Name.Kind != cowsql.KindCorrupt
		all = append(all, h)
	}

	for _, f := range m.GivenUpSegments() {
		h := fileHolding(f)
		h.IsSettled, h.WasRenamed = true, true
		all = append(all, h)
	}
	return all
}

// overlappedHoldings returns the closed segments that have other or further entries than the one which has their place in the log.
func (m *Model) overlappedHoldings() (all []audit.Loose) {
	for _, o := range m.Log.Overlaps {
		if f := m.File(o.Left); f != nil && o.Differ+o.Tail > 0 {
			l := fileHolding(f)
			if o.Same && o.Differ == 0 {
				l.CutAt = cowsql.ParseName(o.Kept).Last
			}
			all = append(all, l)
		}
	}
	return all
}

func (m *Model) gapHoldings() (all []audit.Loose) {
	for _, x := range m.Log.Holes {
		all = append(all, audit.Loose{Holding: audit.Holding{Source: audit.Gap, Name: x.File, First: x.First, Last: x.Last, IsDoubtful: m.OnlyPromised(x)}})
	}
	return all
}

// dumpHoldings returns db.bin, or the copy that stands for it. directory is "" for the node's own.
func (m *Model) dumpHoldings(directory string) []audit.Loose {
	name := m.DumpName()
	if m.File(name) == nil {
		name += "-wal"
	}
	if !m.IsIncusOrLXD() || m.File(name) == nil {
		return nil
	}

	dump := audit.Loose{Holding: audit.Holding{Source: audit.Dump, Name: path.Join(directory, name), Directory: directory, Term: m.storedTerm()}}
	dump.IsDoubtful = m.Database != nil && m.Database.Log != nil && m.Database.Dump == nil && len(m.Open) == 0
	dump.WasDropped = slices.ContainsFunc(m.Summary.Dumps, func(e DumpEvidence) bool {
		return e.LogEnd == m.Log.End && !e.IsBeforeStart && e.Since+e.Hidden > 0
	})
	if m.Database != nil && m.Database.Dump != nil {
		dump.Counters = countersOf(0, m.Database.Dump)
		dump.Counters.Sum = m.Database.DumpSum
	}

	// A clean stop writes db.bin and closes the open segments, and each start makes new ones.
	// Where the whole log was removed, their absence shows nothing.
	hasLog := m.Database != nil && m.Database.Log != nil
	dump.IsOfLastStop = directory == "" && hasLog && len(m.Open) == 0 && !m.UsesSavedDump()
	return []audit.Loose{dump}
}

// directoryHoldings returns the log of a directory beside the node's own.
func (m *Model) directoryHoldings(own *Model) []audit.Loose {
	if !m.HasWrites() {
		return nil
	}

	l := audit.Loose{Holding: audit.Holding{
		Source: audit.Sibling, Name: m.SourceName(), Directory: m.SourceName(), First: 1, Last: m.Node.Position.Index, Term: m.Node.Position.Term,
		HasRowsOf: m.Summary.Supersedes,
	}}

	// The members of a cluster can have skipped an entry whose pages were written again.
	l.IsRedundant = own.HasPeers() && own.HasWritesOf(m.Node)
	for _, s := range slices.Concat(m.Log.Stretches, m.Log.Unplaced) {
		addEntries(&l, s)
	}
	return []audit.Loose{l}
}

// storedTerm returns the highest term that the member's files name. It has seen no entry of a later one.
func (m *Model) storedTerm() (term uint64) {
	const mostStored = 1 << 53 // a higher one is damage, and no JSON number

	for _, f := range m.Files {
		if f.Name.Kind == cowsql.KindMetadata && f.Size == cowsql.MetadataSize && f.Metadata.Format == 1 && f.Metadata.Term < mostStored {
			term = max(term, f.Metadata.Term)
		}
	}
	return term
}

func countersOf(index uint64, ids map[string]int64) *audit.Counters {
	if ids == nil {
		return nil
	}
	return &audit.Counters{Index: index, Schema: ids["schema"], IDs: ids}
}
