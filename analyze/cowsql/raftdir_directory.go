package cowsql

import (
	"cmp"
	"encoding/binary"
	"io/fs"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/cowsql"
)

// A file is one file of a raft directory with what was parsed of it, as bundles
// keep it.
type file struct {
	Name     cowsql.Name          `json:"-"`
	Was      string               `json:"-"` // name before a simulated load renamed it
	Borrowed bool                 `json:"-"` // a segment of a sibling directory, which has to stay there
	Size     int64                `json:"size"`
	Metadata cowsql.MetadataFile  `json:"metadata"`
	Segment  *cowsql.Segment      `json:"segment,omitempty"`
	Healed   *cowsql.Segment      `json:"healed,omitempty"`   // as it was before single bits flipped, and with what was taken; nil if it is the same
	Flips    []cowsql.Flip        `json:"flips,omitempty"`    // the bytes between Segment and Healed
	Taken    []int64              `json:"taken,omitempty"`    // offsets of damaged batches that Healed has as they are: later ones write over them
	Meta     *cowsql.SnapshotMeta `json:"meta,omitempty"`     // of a snapshot's .meta file; never nil for one that was read
	Snapshot *cowsql.Snapshot     `json:"snapshot,omitempty"` // nil if the content was not read
	Damage   []parse.Damage       `json:"damage,omitempty"`
	Suspect  string               `json:"suspect,omitempty"`  // why a snapshot contradicts older evidence, "" if it does not
	Begins   uint64               `json:"begins,omitempty"`   // index of a segment's first entry, where its content tells that and not its name
	Followed bool                 `json:"followed,omitempty"` // a segment that was moved away from between the closed and the open ones
	Thinned  bool                 `json:"thinned,omitempty"`  // a bundle holds no page checksums of the snapshot
}

// A snapshot is a pair of files.
type snapshot struct {
	Term, Index, Timestamp uint64
	Meta, Data             *file
}

// importTimestamp is in the name of a snapshot that repair makes of a database file. A server writes the milliseconds since its boot.
const importTimestamp = 1

// isImported reports whether repair made the snapshot of a database file, so that the entries before it do not lead to it.
func (s *snapshot) isImported() bool { return s.Timestamp == importTimestamp }

// A directory is a raft directory as found.
type directory struct {
	FS    fs.FS    // rooted at the host root of the node
	Data  string   // raft directory below it
	Files []*file  // sorted by name
	Dirs  []string // subdirectories of the raft directory, strangers to it
	Moved []*file  // segments in other directories of the host, sorted by name

	closed, open []*file     // segments in the order of their entries
	sorted       []*file     // closed segments in the loader's order
	pairs        []*snapshot // snapshots of which both files are there, oldest first
}

// index sorts what is asked for again and again.
func (d *directory) index() {
	var segments []*file
	d.pairs, segments = newListing(d.Files).raftFiles()
	for _, f := range segments {
		if f.Name.Kind == cowsql.KindOpen {
			d.open = append(d.open, f)
		} else {
			d.sorted = append(d.sorted, f)
		}
	}
	d.closed = slices.Clone(d.sorted)
	slices.SortStableFunc(d.closed, func(a, b *file) int {
		// Of two with the same start the shorter one is the newer state: a
		// truncation writes it before it deletes the longer one (src/
		// uv_truncate.c).
		return cmp.Or(cmp.Compare(a.Name.First, b.Name.First), cmp.Compare(a.Name.Last, b.Name.Last))
	})
}

// file returns the file of that name, or nil.
func (d *directory) file(name string) *file {
	if f := findFile(d.Files, name); f != nil {
		return f
	}
	return findFile(d.Moved, name)
}

// content is the segment with all that can be read of it.
func (f *file) content() *cowsql.Segment {
	if f.Healed != nil {
		return f.Healed
	}
	return f.Segment
}

// placed is the segment under the indexes that its entries have.
func (f *file) placed() *file {
	if f.Begins == 0 {
		return f
	}
	out := *f
	out.Name.First, out.Name.Last = f.Begins, f.Begins+uint64(f.content().Len())-1
	return &out
}

// runs are the entries of a segment: before the damage, and between damaged
// places.
func (f *file) runs() []*cowsql.Run { return runsOf(f.content()) }

func runsOf(s *cowsql.Segment) []*cowsql.Run {
	out := []*cowsql.Run{&s.Run}
	for i := range s.Islands {
		out = append(out, &s.Islands[i].Run)
	}
	return out
}

// promised is how many entries the name of a closed segment speaks of.
func (f *file) promised() uint64 { return f.Name.Last - f.Name.First + 1 }

// readToEnd reports whether a closed segment has entries up to the end of its
// file.
func (f *file) readToEnd() bool {
	seg := f.content()
	return f.Name.First > 0 && seg != nil && seg.Len() > 0 && seg.Stop == cowsql.EndOfFile
}

// isCopy reports whether one of two segments begins with all entries of the other.
func (f *file) isCopy(of *file) bool {
	a, b := &f.content().Run, &of.content().Run
	for i := range min(a.Len(), b.Len()) {
		if !digestAt(a, i).same(digestAt(b, i)) {
			return false
		}
	}
	return true
}

// inPlace are the closed segments by the indexes that their entries have.
func (d *directory) inPlace() []*file {
	out := lists.Map(d.closed, (*file).placed)
	slices.SortStableFunc(out, func(a, b *file) int { return cmp.Compare(a.Name.First, b.Name.First) })
	return out
}

// newestSnapshot returns the newest pair with a good .meta file, or nil.
func (d *directory) newestSnapshot() *snapshot {
	for _, s := range slices.Backward(d.pairs) {
		if s.Meta.Meta.Stop == cowsql.MetaGood {
			return s
		}
	}
	return nil
}

// states are the pairs of files and the sound snapshots that have lost their .meta
// file, oldest first: Meta is nil for these.
func (d *directory) states() []*snapshot {
	out := slices.Clone(d.pairs)
	for _, f := range d.Files {
		if n := f.Name; n.Kind == cowsql.KindSnapshotData && f.Snapshot != nil && f.Size > 0 && d.file(n.File+".meta") == nil {
			if s := (&snapshot{Term: n.Term, Index: n.Index, Timestamp: n.Timestamp, Data: f}); s.sound() {
				out = append(out, s)
			}
		}
	}
	slices.SortStableFunc(out, func(a, b *snapshot) int { return cmp.Compare(a.Index, b.Index) })
	return out
}

// newestState is the newest pair with a good .meta file, or a sound snapshot
// without one if that is newer.
func (d *directory) newestState() *snapshot {
	newest := d.newestSnapshot()
	for _, s := range d.states() {
		if s.Meta == nil && (newest == nil || s.Index > newest.Index) {
			newest = s
		}
	}
	return newest
}

// sound reports whether nothing is wrong with a snapshot's data, as far as it
// was read.
func (s *snapshot) sound() bool {
	if s.Data.Snapshot == nil {
		return true
	}
	whole := s.Data.Snapshot.Missing == 0 && s.Data.Snapshot.LZ4.Err == ""
	return whole && len(s.Data.Damage) == 0 && s.Data.Suspect == ""
}

// readable reports whether a snapshot's data was read, and without damage.
func (s *snapshot) readable() bool { return s.Data.Snapshot != nil && len(s.Data.Damage) == 0 }

func formatWord() []byte { return binary.LittleEndian.AppendUint64(nil, 1) }

// closedEndBefore reports whether there are closed segments, and all end before an index.
func (d *directory) closedEndBefore(index uint64) bool {
	isClosed := func(f *file) bool { return f.Name.Kind == cowsql.KindClosed }
	return slices.ContainsFunc(d.Files, isClosed) && !slices.ContainsFunc(d.Files, func(f *file) bool { return isClosed(f) && f.Name.Last >= index })
}

// isNewer reports whether the file has a format that this program does not know.
func (f *file) isNewer() bool { return f != nil && slices.ContainsFunc(f.Damage, parse.Damage.IsNewer) }
