package ondisk

import (
	"cmp"
	"encoding/binary"
	"io/fs"
	"slices"

	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/cowsql"
)

// A File is one file of a raft directory with what was parsed of it, as bundles
// keep it.
type File struct {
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

	IsGivenUp bool `json:"-"` // a segment of the history that a recovery has left
}

// A Snapshot is a pair of files.
type Snapshot struct {
	Term, Index, Timestamp uint64
	Meta, Data             *File
}

// ImportTimestamp is in the name of a snapshot that repair makes of a database file. A server writes the milliseconds since its boot.
const ImportTimestamp = 1

// IsImported reports whether repair made the snapshot of a database file, so that the entries before it do not lead to it.
func (s *Snapshot) IsImported() bool { return s.Timestamp == ImportTimestamp }

// A Directory is a raft directory as found.
type Directory struct {
	FS    fs.FS    // rooted at the host root of the node
	Data  string   // raft directory below it
	Files []*File  // sorted by name
	Dirs  []string // subdirectories of the raft directory, strangers to it
	Moved []*File  // segments in other directories of the host, sorted by name

	Closed, Open []*File     // segments in the order of their entries
	Sorted       []*File     // closed segments in the loader's order
	Pairs        []*Snapshot // snapshots of which both files are there, oldest first
}

// Index sorts what is asked for again and again.
func (d *Directory) Index() {
	var segments []*File
	d.Pairs, segments = newListing(d.Files).raftFiles()
	for _, f := range segments {
		if f.Name.Kind == cowsql.KindOpen {
			d.Open = append(d.Open, f)
		} else {
			d.Sorted = append(d.Sorted, f)
		}
	}
	d.Closed = slices.Clone(d.Sorted)
	slices.SortStableFunc(d.Closed, func(a, b *File) int {
		// Of two with the same start the shorter one is the newer state: a
		// truncation writes it before it deletes the longer one (src/
		// uv_truncate.c).
		return cmp.Or(cmp.Compare(a.Name.First, b.Name.First), cmp.Compare(a.Name.Last, b.Name.Last))
	})
}

// File returns the file of that name, or nil.
func (d *Directory) File(name string) *File {
	if f := FindFile(d.Files, name); f != nil {
		return f
	}
	return FindFile(d.Moved, name)
}

// Content is the segment with all that can be read of it.
func (f *File) Content() *cowsql.Segment {
	if f.Healed != nil {
		return f.Healed
	}
	return f.Segment
}

// Placed is the segment under the indexes that its entries have.
func (f *File) Placed() *File {
	if f.Begins == 0 {
		return f
	}
	out := *f
	out.Name.First, out.Name.Last = f.Begins, f.Begins+uint64(f.Content().Len())-1
	return &out
}

// Runs are the entries of a segment: before the damage, and between damaged
// places.
func (f *File) Runs() []*cowsql.Run { return RunsOf(f.Content()) }

func RunsOf(s *cowsql.Segment) []*cowsql.Run {
	out := []*cowsql.Run{&s.Run}
	for i := range s.Islands {
		out = append(out, &s.Islands[i].Run)
	}
	return out
}

// Promised is how many entries the name of a closed segment speaks of.
func (f *File) Promised() uint64 { return f.Name.Last - f.Name.First + 1 }

// ReadToEnd reports whether a closed segment has entries up to the end of its
// file.
func (f *File) ReadToEnd() bool {
	seg := f.Content()
	return f.Name.First > 0 && seg != nil && seg.Len() > 0 && seg.Stop == cowsql.EndOfFile
}

// IsCopy reports whether one of two segments begins with all entries of the other.
func (f *File) IsCopy(of *File) bool {
	a, b := &f.Content().Run, &of.Content().Run
	for i := range min(a.Len(), b.Len()) {
		if !DigestAt(a, i).Same(DigestAt(b, i)) {
			return false
		}
	}
	return true
}

// InPlace are the closed segments by the indexes that their entries have.
func (d *Directory) InPlace() []*File {
	out := lists.Map(d.Closed, (*File).Placed)
	slices.SortStableFunc(out, func(a, b *File) int { return cmp.Compare(a.Name.First, b.Name.First) })
	return out
}

// NewestSnapshot returns the newest pair with a good .meta file, or nil.
func (d *Directory) NewestSnapshot() *Snapshot {
	for _, s := range slices.Backward(d.Pairs) {
		if s.Meta.Meta.Stop == cowsql.MetaGood {
			return s
		}
	}
	return nil
}

// States are the pairs of files and the sound snapshots that have lost their .meta
// file, oldest first: Meta is nil for these.
func (d *Directory) States() []*Snapshot {
	out := slices.Clone(d.Pairs)
	for _, f := range d.Files {
		if n := f.Name; n.Kind == cowsql.KindSnapshotData && f.Snapshot != nil && f.Size > 0 && d.File(n.File+".meta") == nil {
			if s := (&Snapshot{Term: n.Term, Index: n.Index, Timestamp: n.Timestamp, Data: f}); s.Sound() {
				out = append(out, s)
			}
		}
	}
	slices.SortStableFunc(out, func(a, b *Snapshot) int { return cmp.Compare(a.Index, b.Index) })
	return out
}

// NewestState is the newest pair with a good .meta file, or a sound snapshot
// without one if that is newer.
func (d *Directory) NewestState() *Snapshot {
	newest := d.NewestSnapshot()
	for _, s := range d.States() {
		if s.Meta == nil && (newest == nil || s.Index > newest.Index) {
			newest = s
		}
	}
	return newest
}

// Sound reports whether nothing is wrong with a snapshot's data, as far as it
// was read.
func (s *Snapshot) Sound() bool {
	if s.Data.Snapshot == nil {
		return true
	}
	whole := s.Data.Snapshot.Missing == 0 && s.Data.Snapshot.LZ4.Err == ""
	return whole && len(s.Data.Damage) == 0 && s.Data.Suspect == ""
}

// Readable reports whether a snapshot's data was read, and without damage.
func (s *Snapshot) Readable() bool { return s.Data.Snapshot != nil && len(s.Data.Damage) == 0 }

func FormatWord() []byte { return binary.LittleEndian.AppendUint64(nil, 1) }

// ClosedEndBefore reports whether there are closed segments, and all end before an index.
func (d *Directory) ClosedEndBefore(index uint64) bool {
	isClosed := func(f *File) bool { return f.Name.Kind == cowsql.KindClosed }
	return slices.ContainsFunc(d.Files, isClosed) && !slices.ContainsFunc(d.Files, func(f *File) bool { return isClosed(f) && f.Name.Last >= index })
}

// IsNewer reports whether the file has a format that this program does not know.
func (f *File) IsNewer() bool { return f != nil && slices.ContainsFunc(f.Damage, parse.Damage.IsNewer) }
