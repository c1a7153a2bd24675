package state

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path"
	"slices"

	"github.com/pierrec/lz4/v4"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/cowsql/ondisk"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/cowsql"
)

// A View is a node's log and snapshots for commands that look at entries:
// extract, diff, inspect.
type View struct{ M *Model }

// ViewOf returns the view of a node of this family.
func ViewOf(n *analyze.Node) (View, bool) {
	m, ok := n.Model.(*Model)
	return View{m}, ok
}

// An EntryView is one log entry and where its payload is.
type EntryView struct {
	Index  uint64
	Term   uint64
	Type   cowsql.EntryType
	Size   uint32 // payload bytes
	CRC    uint32 // of the payload
	File   string // relative to the host root
	Offset int64  // of the payload in File
}

// A SnapshotView is one snapshot.
type SnapshotView struct {
	Term, Index uint64
	File        string // data file, relative to the host root
	Sound       bool
	Why         prose.Text // why it is not sound
	Data        *cowsql.Snapshot
}

// Range returns the first and last index of the log, holes included; 0 and 0
// if it is empty.
func (v View) Range() (first, last uint64) { return v.M.Log.First, v.M.Log.Last }

// Walk calls f for the readable entries from first to last in order.
func (v View) Walk(first, last uint64, f func(EntryView) error) error {
	touched := lists.Where(v.M.Log.Stretches, func(s ondisk.Stretch) bool { return s.Last() >= first && s.First <= last })
	return v.WalkStretches(touched, func(e EntryView) error {
		if e.Index < first || e.Index > last {
			return nil
		}
		return f(e)
	})
}

// WalkStretches calls f for the entries of some stretches. Those of a stretch without indexes have the index 0.
func (v View) WalkStretches(stretches []ondisk.Stretch, f func(EntryView) error) error {
	for _, s := range stretches {
		file := path.Join(v.M.Data, s.File)
		for pos, e := range s.Run.All() {
			if pos < s.From || pos >= s.To {
				continue
			}
			view := EntryView{0, e.Term, e.Type, e.Size, e.CRC, file, e.Offset}
			if s.First > 0 {
				view.Index = s.First + uint64(pos-s.From)
			}
			if err := f(view); err != nil {
				return err
			}
		}
	}
	return nil
}

// Pages calls f for the transactions among the entries from first to last. f must not keep their content.
func (v View) Pages(first, last uint64, f func(EntryView, cowsql.CommandBody) error) error {
	payloads := payloadReader{m: v.M}
	defer payloads.close()
	return v.Walk(first, last, payloads.transactions(f))
}

// Command reads the command that an entry holds; none if it is of another type.
func (v View) Command(e EntryView) (c cowsql.CommandBody, damage *parse.Damage, err error) {
	payloads := payloadReader{m: v.M}
	defer payloads.close()
	return payloads.command(e)
}

// entries are those of a segment before its first damage, without their indexes.
func (v View) entries(f *ondisk.File) (out []EntryView) {
	for _, e := range f.Content().All() {
		out = append(out, EntryView{Term: e.Term, Type: e.Type, Size: e.Size, CRC: e.CRC, File: path.Join(v.M.Data, f.Name.File), Offset: e.Offset})
	}
	return out
}

// Payload reads the payload of an entry and checks it against its checksum.
func (v View) Payload(e EntryView) ([]byte, error) {
	payloads := payloadReader{m: v.M}
	defer payloads.close()
	return payloads.read(e)
}

// Snapshots returns the snapshots, oldest first.
func (v View) Snapshots() []SnapshotView {
	var out []SnapshotView
	for _, s := range v.M.States() {
		view := SnapshotView{Term: s.Term, Index: s.Index, File: path.Join(v.M.Data, s.Data.Name.File), Sound: s.Sound(), Data: s.Data.Snapshot}
		switch {
		case s.Data.Suspect != "":
			view.Why = s.Data.Suspect
		case len(s.Data.Damage) > 0:
			view.Why = s.Data.Damage[0].String()
		case !view.Sound:
			view.Why = "damaged"
		}
		out = append(out, view)
	}
	return out
}

// OpenSnapshot opens the decompressed payload of a snapshot.
func (v View) OpenSnapshot(s SnapshotView) (io.ReadCloser, error) {
	f, err := v.M.FS.Open(s.File)
	if err != nil {
		return nil, err
	}
	if s.Data == nil {
		f.Close()
		return nil, fmt.Errorf("%s was not read", s.File)
	}
	if !s.Data.LZ4.Used {
		return f, nil
	}
	return struct {
		io.Reader
		io.Closer
	}{lz4.NewReader(f), f}, nil
}

// Unproven says why the indexes of entries in open segments are not proven and
// which is the first of them; "" if all are.
func (v View) Unproven() (why string, first uint64) {
	if v.M.Log.Floating == "" {
		return "", 0
	}
	for _, s := range v.M.Log.Stretches {
		if cowsql.ParseName(s.File).Kind == cowsql.KindOpen {
			return v.M.Log.Floating, s.First
		}
	}
	return v.M.Log.Floating, 0
}

// HasUnprovenOpenEntries reports whether an open segment has entries whose indexes are unknown or not proven.
func (m *Model) HasUnprovenOpenEntries() bool {
	return m.Log.Floating != "" || slices.ContainsFunc(m.Log.Unplaced, isOpen)
}

func isOpen(s ondisk.Stretch) bool { return cowsql.ParseName(s.File).Kind == cowsql.KindOpen }

// Stretches returns all readable entries that follow an index, in the order of writing. Those without proven indexes always count as later.
func (v View) Stretches(after uint64) (stretches []ondisk.Stretch) {
	for _, run := range v.M.runsOf(v.M.Log) {
		s := ondisk.Stretch(run.Stretch)
		if s.First > 0 && !run.IsUnproven && s.First <= after {
			covered := min(after, s.Last()) - s.First + 1
			s.First, s.From = s.First+covered, s.From+int(covered)
		}
		if s.From < s.To {
			stretches = append(stretches, s)
		}
	}
	return stretches
}

// Unsettled returns the first entry of a damaged transaction that is in the log as
// it is, because later ones write all of its pages again; 0 if there is none.
// From there on the databases are right only at the end of the log.
func (v View) Unsettled() uint64 {
	for _, s := range v.M.Log.Stretches {
		f := v.M.File(s.File)
		for _, b := range s.Run.BatchList() {
			if slices.Contains(f.Taken, b.Offset) && b.Pos >= s.From && b.Pos < s.To {
				return s.First + uint64(b.Pos-s.From)
			}
		}
	}
	return 0
}

// Artificial returns the indexes of entries that a recovery wrote.
func (v View) Artificial() []uint64 {
	return lists.Map(lists.Where(v.M.Log.Artificial, func(a ondisk.Artificial) bool { return a.Sure }), func(a ondisk.Artificial) uint64 { return a.Index })
}

// A Loading is the forecast of a load alone: raft_init and the load step of
// raft_start. It leaves out what happens around it in a start: the bootstrap,
// the restore of the snapshot into the databases, and new open segments.
type Loading struct {
	Outcome analyze.Outcome // Clean, Refuses, Crashes or Hangs
	Error   string          // as the server prints it, "" unless it refuses
	Changes []analyze.Change

	// Set when the directory loads.
	Term, VotedFor uint64         // of the metadata
	Snapshot       *SnapshotFacts // nil if there is none
	StartIndex     uint64         // of the first entry
	LastIndex      uint64         // of the last entry, else of the snapshot
	LastTerm       uint64
}

// Loading returns the forecast of a load. Bootstrapping is part of it if the
// node's own id is known and is one that bootstraps.
func (v View) Loading() Loading {
	l := v.M.Load
	out := Loading{Changes: l.Changes[:l.Changed], Error: l.Err(), Outcome: l.Outcome}
	if !l.Loads {
		return out
	}
	out.Outcome, out.Error = analyze.Clean, ""
	out.Term, out.VotedFor = l.Term, l.Vote
	out.StartIndex, out.LastIndex, out.LastTerm = l.Start, l.LastIndex, l.LastTerm
	if s := l.Snapshot; s != nil {
		out.Snapshot = &SnapshotFacts{File: s.Data.Name.File, Term: s.Term, Index: s.Index, Timestamp: s.Timestamp, Bytes: s.Data.Size}
		if d := s.Data.Snapshot; d != nil {
			out.Snapshot.Bytes, out.Snapshot.LZ4 = d.Size, d.LZ4.Used
			if d.LZ4.Over { // the loader has no room for more than the stated size
				out.Snapshot.Bytes = int64(d.LZ4.Size)
			}
		}
	}
	return out
}

// WalkLoaded calls f for the entries that the loader holds, in order, with the
// indexes that it gives them.
func (v View) WalkLoaded(f func(EntryView) error) error {
	for _, p := range v.M.Load.Pieces {
		if p.Run == nil {
			continue
		}
		for pos, e := range p.Run.All() {
			view := EntryView{p.First + uint64(pos), e.Term, e.Type, e.Size, e.CRC, path.Join(v.M.Data, p.File), e.Offset}
			if err := f(view); err != nil {
				return err
			}
		}
	}
	return nil
}

// errMoved says that a file does not hold what was read before.
var errMoved = errors.New("content changed while it was read")

// A payloadReader reads entries a second time. It keeps their segment open and reuses its memory,
// so a payload is valid only until the next one is read.
type payloadReader struct {
	m *Model

	name   string // of the open segment
	opened fs.File
	flips  []cowsql.Flip
	buffer []byte
}

// read returns the payload of an entry, if it still has its checksum.
func (r *payloadReader) read(e EntryView) ([]byte, error) {
	if err := r.open(e.File); err != nil {
		return nil, err
	}
	at, ok := r.opened.(io.ReaderAt)
	if !ok {
		return nil, &fs.PathError{Op: "read", Path: e.File, Err: errors.ErrUnsupported}
	}

	r.buffer = slices.Grow(r.buffer[:0], int(e.Size))[:e.Size] // Size bytes were read from this file once already
	if _, err := at.ReadAt(r.buffer, e.Offset); err != nil {
		return nil, err
	}

	cowsql.FlipBack(r.buffer, e.Offset, r.flips)
	if cowsql.CRC(0, r.buffer) != e.CRC {
		return nil, &fs.PathError{Op: "read", Path: e.File, Err: errMoved}
	}
	return r.buffer, nil
}

// command reads the command that an entry holds; none if it is of another type.
func (r *payloadReader) command(e EntryView) (c cowsql.CommandBody, damage *parse.Damage, err error) {
	if e.Type != cowsql.Command {
		return c, nil, nil
	}
	payload, err := r.read(e)
	if err != nil {
		return c, nil, err
	}
	c, damage = cowsql.ParseCommand(e.File, "command", e.Offset, payload)
	return c, damage, nil
}

// transactions returns a function for a walk that calls f for the entries with pages.
func (r *payloadReader) transactions(f func(EntryView, cowsql.CommandBody) error) func(EntryView) error {
	return func(e EntryView) error {
		c, damage, err := r.command(e)
		if err != nil || damage != nil || c.Type != cowsql.CommandFrames {
			return err
		}
		return f(e, c)
	}
}

func (r *payloadReader) open(name string) error {
	if r.opened != nil && r.name == name {
		return nil
	}
	r.close()

	opened, err := r.m.FS.Open(name)
	if err != nil {
		return err
	}
	r.name, r.opened, r.flips = name, opened, nil
	if f := r.m.File(Relative(r.m.Data, name)); f != nil {
		r.flips = f.Flips
	}
	return nil
}

func (r *payloadReader) close() {
	if r.opened != nil {
		r.opened.Close()
		r.opened = nil
	}
}
