package state

import (
	"cmp"
	"math"
	"slices"
	"strconv"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/cowsql/ondisk"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/cowsql"
)

// Facts are what the report says about a node of this family. FirstIndex to
// Entries tell what the loader holds after a start, or would hold if only the
// damage were gone; the position in the report tells the real content.
type Facts struct {
	Metadata          *MetadataFacts      `json:"metadata"`
	Snapshot          *SnapshotFacts      `json:"snapshot"`
	FirstIndex        uint64              `json:"first_index"`
	LastIndex         uint64              `json:"last_index"`
	LastTerm          uint64              `json:"last_term"`
	Entries           uint64              `json:"entries"`
	TermRanges        []analyze.TermRange `json:"term_ranges"`
	Configuration     *ConfigFacts        `json:"configuration"`
	Segments          []SegmentFacts      `json:"segments"`
	Snapshots         []SnapshotFacts     `json:"snapshots"`
	Databases         []DatabaseFacts     `json:"databases"`
	ArtificialEntries []EntryFacts        `json:"artificial_entries"`
	LatestSegmentID   string              `json:"latest_segment_id"` // what "incus admin cluster show" prints: closed segments only
	OtherFiles        []string            `json:"other_files"`       // strangers that the loader ignores
}

// MetadataFacts is the authoritative metadata file.
type MetadataFacts struct {
	Term     uint64 `json:"term"`
	VotedFor string `json:"voted_for"` // id, "0" for nobody
	Version  uint64 `json:"version"`
	File     string `json:"file"`
}

// SnapshotFacts is one snapshot.
type SnapshotFacts struct {
	File      string `json:"file"`
	Term      uint64 `json:"term"`
	Index     uint64 `json:"index"`
	Timestamp uint64 `json:"timestamp"` // milliseconds since the writer's boot
	Bytes     int64  `json:"bytes"`
	LZ4       bool   `json:"lz4"`
	State     string `json:"state"` // good, damaged, cut, no-meta, no-data, bad-meta, empty, not-read
}

// ConfigFacts is the configuration in force after a start.
type ConfigFacts struct {
	Index   uint64        `json:"index"`
	Servers []ServerFacts `json:"servers"`
}

// ServerFacts is one member of a configuration.
type ServerFacts struct {
	ID      string `json:"id"`
	Address string `json:"address"`
	Role    string `json:"role"`
}

// SegmentFacts is one segment file.
type SegmentFacts struct {
	File  string `json:"file"`
	Kind  string `json:"kind"` // closed, open, set-aside, ignored
	First uint64 `json:"first"`
	Last  uint64 `json:"last"`
	Bytes int64  `json:"bytes"`
	State string `json:"state"` // good, empty, zero, damaged, cut, wrong-count, not-read
}

// DatabaseFacts is one replicated database as the newest good snapshot and
// the log know it.
type DatabaseFacts struct {
	Name  string `json:"name"`
	Pages uint32 `json:"pages"` // in the newest readable snapshot; 0 if there is none
}

// EntryFacts is an entry that a recovery wrote.
type EntryFacts struct {
	Index uint64     `json:"index"`
	Term  uint64     `json:"term"`
	File  string     `json:"file"`
	Sure  bool       `json:"sure"`
	Why   prose.Text `json:"why"`
}

func NewFacts() *Facts {
	return &Facts{
		TermRanges: []analyze.TermRange{}, Segments: []SegmentFacts{}, Snapshots: []SnapshotFacts{}, Databases: []DatabaseFacts{},
		ArtificialEntries: []EntryFacts{}, OtherFiles: []string{}, LatestSegmentID: "none",
	}
}

func (m *Model) facts() *Facts {
	l, f := m.Load, NewFacts()
	f.LastIndex, f.LastTerm = l.LastIndex, l.LastTerm
	if l.Metadata != "" {
		meta := m.File(l.Metadata).Metadata
		f.Metadata = &MetadataFacts{meta.Term, strconv.FormatUint(meta.VotedFor, 10), meta.Version, l.Metadata}
	}
	if l.Bootstraps && m.Log.Last == 0 { // the first entry is not there yet
		f.LastIndex, f.LastTerm = 0, 0
	}
	if !l.Starts() {
		f.LastIndex, f.LastTerm = m.Log.Last, m.Log.LastTerm
		if s := m.NewestSnapshot(); s != nil && s.Index > f.LastIndex {
			f.LastIndex, f.LastTerm = s.Index, s.Term
		}
	}
	f.addLog(m)
	f.addConfiguration(m)
	f.AddSegments(m)
	f.AddSnapshots(m, l.Snapshot)
	f.addDatabases(m)
	for _, a := range m.Log.Artificial {
		f.ArtificialEntries = append(f.ArtificialEntries, EntryFacts{a.Index, a.Term, a.File, a.Sure, a.Why})
	}
	f.AddNames(m)
	return f
}

func (f *Facts) AddNames(m *Model) {
	for _, x := range m.Files {
		switch x.Name.Kind {
		case cowsql.KindClosed: // sorted by name, as CowqlLatestSegment looks at them
			f.LatestSegmentID = strconv.FormatUint(x.Name.Last, 10)
		case cowsql.KindOther, cowsql.KindMoved:
			f.OtherFiles = append(f.OtherFiles, x.Name.File)
		}
	}
}

// addLog describes the log as the loader holds it, or as it is on disk if the
// node does not start.
func (f *Facts) addLog(m *Model) {
	add := func(first uint64, run *cowsql.Run, from, to int) {
		f.Entries += uint64(to - from)
		for i, t := range run.Terms {
			end := to
			if i+1 < len(run.Terms) {
				end = min(end, run.Terms[i+1].Pos)
			}
			start := max(from, t.Pos)
			if start >= end {
				continue
			}
			f.TermRanges = analyze.JoinTerms(f.TermRanges, analyze.TermRange{Term: t.Term, First: first + uint64(start-from), Last: first + uint64(end-from) - 1})
		}
	}
	if m.Load.Starts() {
		f.FirstIndex = m.Load.Start
		for _, p := range m.Load.Pieces {
			if p.Run != nil {
				add(p.First, p.Run, 0, p.Run.Len())
			} else {
				f.Entries += p.N
			}
		}
		return
	}
	f.FirstIndex = m.Log.First
	for _, s := range m.Log.Stretches {
		add(s.First, s.Run, s.From, s.To)
	}
}

func (f *Facts) addConfiguration(m *Model) {
	if index, c := m.Configuration(); c != nil {
		f.Configuration = &ConfigFacts{Index: index, Servers: lists.Map(c.Servers, func(s cowsql.Server) ServerFacts {
			return ServerFacts{strconv.FormatUint(s.ID, 10), s.Address, s.Role.String()}
		})}
	}
}

// Configuration returns the newest configuration: the last entry of the log
// that carries one, if it is newer than the snapshot's.
func (m *Model) Configuration() (uint64, *cowsql.Configuration) {
	s, last := m.NewestSnapshot(), uint64(math.MaxUint64)
	if m.Load.Starts() {
		s, last = cmp.Or(m.Load.Snapshot, s), m.Load.LastIndex
	}
	return m.latest(s, func(c ondisk.ConfigurationAt, _ *cowsql.Configuration) bool { return c.Index <= last })
}

func (f *Facts) AddSegments(m *Model) {
	for _, x := range m.Files {
		s := SegmentFacts{File: x.Name.File, First: x.Name.First, Last: x.Name.Last, Bytes: max(x.Size, 0), State: "not-read"}
		switch x.Name.Kind {
		case cowsql.KindClosed:
			s.Kind = "closed"
		case cowsql.KindOpen:
			s.Kind = "open"
			for _, p := range m.Log.Stretches {
				if p.File == x.Name.File {
					s.First = cmp.Or(s.First, p.First)
					s.Last = p.Last()
				}
			}
		case cowsql.KindCorrupt:
			s.Kind = "set-aside"
		case cowsql.KindIgnored:
			s.Kind = "ignored"
		default:
			continue
		}
		if x.Segment != nil {
			s.State = segmentState(x)
		}
		f.Segments = append(f.Segments, s)
	}
}

func segmentState(x *ondisk.File) string {
	seg := x.Segment
	switch {
	case seg.Stop == cowsql.EmptyFile:
		return "empty"
	case seg.AllZero:
		return "zero"
	case seg.Stop.Cut():
		return "cut"
	case x.Name.Kind == cowsql.KindOpen && seg.Stop != cowsql.EndOfFile && seg.NonZero < 0:
		return "good"
	case seg.Stop != cowsql.EndOfFile:
		return "damaged"
	case x.Name.Kind == cowsql.KindClosed && uint64(seg.Len()) != x.Name.Last-x.Name.First+1:
		return "wrong-count"
	}
	return "good"
}

func (f *Facts) AddSnapshots(m *Model, used *ondisk.Snapshot) {
	for _, x := range m.Files {
		n := x.Name
		name := cowsql.SnapshotName(n.Term, n.Index, n.Timestamp)
		meta, data := m.File(name+".meta"), m.File(name)
		if n.Kind != cowsql.KindSnapshotData && (n.Kind != cowsql.KindSnapshotMeta || data != nil) { // listed with its data file
			continue
		}
		s := SnapshotFacts{File: name, Term: n.Term, Index: n.Index, Timestamp: n.Timestamp, State: snapshotState(meta, data)}
		if data != nil {
			s.Bytes = max(data.Size, 0)
			s.LZ4 = data.Snapshot != nil && data.Snapshot.LZ4.Used
		}
		f.Snapshots = append(f.Snapshots, s)
	}
	slices.SortFunc(f.Snapshots, func(a, b SnapshotFacts) int {
		return cmp.Or(cmp.Compare(a.Term, b.Term), cmp.Compare(a.Index, b.Index), cmp.Compare(a.Timestamp, b.Timestamp))
	})
	for i := range f.Snapshots {
		if used != nil && f.Snapshots[i].File == used.Data.Name.File {
			f.Snapshot = &f.Snapshots[i]
		}
	}
}

func snapshotState(meta, data *ondisk.File) string {
	switch {
	case data == nil:
		return "no-data"
	case data.Size == 0:
		return "empty"
	case meta == nil:
		return "no-meta"
	case meta.Meta.Stop != cowsql.MetaGood:
		return "bad-meta"
	case data.Snapshot == nil:
		return "not-read"
	case data.Snapshot.Missing > 0 || data.Snapshot.LZ4.Cut:
		return "cut"
	case len(data.Damage) > 0:
		return "damaged"
	}
	return "good"
}

func (f *Facts) addDatabases(m *Model) {
	pages := map[string]uint32{}
	for _, s := range m.Log.Stretches {
		for name := range s.Run.Commands {
			pages[name] += 0
		}
	}
	if s := m.NewestSnapshot(); s != nil && s.Data.Snapshot != nil {
		for _, d := range s.Data.Snapshot.Databases {
			pages[d.Name] = d.Pages
		}
	}
	for name, n := range pages {
		f.Databases = append(f.Databases, DatabaseFacts{name, n})
	}
	slices.SortFunc(f.Databases, func(a, b DatabaseFacts) int { return cmp.Compare(a.Name, b.Name) })
}
