package plans

import (
	"fmt"
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/cowsql/ondisk"
	"github.com/lastwrite/lastwrite/analyze/cowsql/state"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/cowsql"
)

// A repairedDirectory is a mending with the steps that write its files. Paths in the
// steps are relative to the raft directory, and Node is not set yet.
type repairedDirectory struct {
	state.Mending
	Steps []analyze.Step
	Meta  bool // metadata had to be written again

	Reconfiguration *state.Reconfiguration // that follows the end of the repair, nil if none is kept
}

// repairDirectory returns the steps that write the directory of mendInTerm.
func repairDirectory(g *state.Parting, m *state.Member, term uint64) (*repairedDirectory, bool) {
	content, ok := g.MendInTerm(m, term)
	if !ok {
		return nil, false
	}
	w := &repairedDirectory{Mending: *content}
	if s := w.Described; s != nil {
		w.writeMeta(s, "LWC030")
		w.copyWhole(m, s.Data.Name.File, "LWC030")
	}
	if w.Dump != nil {
		w.writeDump(m)
	}
	for _, s := range w.Snapshots {
		w.copyWhole(m, s.Data.Name.File, "")
		w.copyWhole(m, s.Meta.Name.File, "")
	}
	if w.NewFirst {
		w.writeFirst(w.Config)
	}
	w.writeSegments(m, w.Chunks)
	w.leaveOut(m)
	return w, true
}

// repairKeepingMembers is repairDirectory for a plan that writes no configuration. It keeps the recovery entries
// that give the cluster its members, and those of an earlier repair.
func repairKeepingMembers(g *state.Parting, m *state.Member) (*repairedDirectory, bool) {
	w, ok := repairDirectory(g, m, 0)
	r := m.PendingReconfiguration()
	if g.ReferenceReconfiguration() == nil {
		r = nil
		if ok && w.End == m.Log.End {
			r = g.RepeatedConfiguration(m)
		}
	}
	if !ok || r == nil {
		return w, ok
	}

	// The entries must stay at their indexes.
	if w.End != m.Log.End {
		return nil, false
	}

	w.Reconfiguration = r
	for _, entry := range lists.Where(m.Log.Artificial, func(a ondisk.Artificial) bool { return a.Index > w.End }) {
		w.Steps = slices.DeleteFunc(w.Steps, func(s analyze.Step) bool { return s.File == entry.File })
		w.copyWhole(m, entry.File, "")
	}
	return w, true
}

// lastEntry returns the position at which a server finds the end of the log.
func (w *repairedDirectory) lastEntry() (term, index uint64) {
	if r := w.Reconfiguration; r != nil {
		return r.Term, r.Index
	}
	return w.EndTerm, w.End
}

// writeMeta writes the .meta file of a snapshot.
func (w *repairedDirectory) writeMeta(s *ondisk.Snapshot, because string) {
	w.Steps = append(w.Steps, analyze.Step{Op: analyze.Write, File: s.Meta.Name.File, Because: because, Parts: []analyze.Part{{Data: s.Meta.Meta.Encode()}}})
}

// writeDump writes db.bin as the snapshot that the log continues from.
func (w *repairedDirectory) writeDump(m *state.Member) {
	because := fmt.Sprintf("db.bin is the database at index %s, as of the last clean shutdown", prose.Number(w.Dump.Index))
	parts := dumpParts(m, w.Dump, m.Default)
	w.Steps = append(w.Steps, analyze.Step{Op: analyze.Assemble, File: w.Base.Data.Name.File, Because: because, Parts: parts})
	w.writeMeta(w.Base, because)
}

// dumpParts returns a snapshot that refers to the member's dump and its WAL.
func dumpParts(m *state.Member, d *state.Dump, server ondisk.Implementation) []analyze.Part {
	parts := []analyze.Part{{Data: d.Header()}, {Node: m.Name(), File: m.Path(m.DumpName()), Length: d.Size}}
	if d.WALSize > 0 {
		parts = append(parts, analyze.Part{Node: m.Name(), File: m.Path(m.DumpName() + "-wal"), Length: d.WALSize})
	}
	if server.LZ4Only {
		return inLZ4Frame(parts)
	}
	return parts
}

// inLZ4Frame wraps parts in an LZ4 frame of uncompressed blocks, so that the plan only refers to the files and holds no rows.
func inLZ4Frame(parts []analyze.Part) []analyze.Part {
	var blocks []analyze.Part
	var size int64
	for _, p := range parts {
		size += int64(len(p.Data)) + p.Length
		if len(p.Data) > 0 {
			blocks = append(blocks, analyze.Part{Data: append(cowsql.LZ4StoredBlockHeader(int64(len(p.Data))), p.Data...)})
		}
		for offset := int64(0); offset < p.Length; offset += cowsql.LZ4MaxBlock {
			length := min(p.Length-offset, cowsql.LZ4MaxBlock)
			content := analyze.Part{Node: p.Node, File: p.File, Offset: offset, Length: length}
			blocks = append(blocks, analyze.Part{Data: cowsql.LZ4StoredBlockHeader(length)}, content)
		}
	}
	header, endMark := cowsql.LZ4FrameBounds(size)
	return slices.Concat([]analyze.Part{{Data: header}}, blocks, []analyze.Part{{Data: endMark}})
}

// copyWhole adds the copy of a file of the raft directory.
func (w *repairedDirectory) copyWhole(m *state.Member, name, because string) {
	parts := []analyze.Part{{Node: m.Name(), File: m.Path(name), Length: -1}}
	w.Steps = append(w.Steps, analyze.Step{Op: analyze.Copy, File: name, Because: because, Parts: parts})
}

// leaveOut names the files that are not taken over, and why.
func (w *repairedDirectory) leaveOut(m *state.Member) {
	made := make(map[string]bool, len(w.Steps))
	used := make(map[string]bool, len(w.Steps))
	for _, s := range w.Steps {
		made[s.File] = true
		for _, p := range s.Parts {
			used[path.Base(p.File)] = true
		}
	}
	for _, f := range m.Files {
		name := f.Name.File
		if made[name] || used[name] {
			continue
		}
		because := ""
		switch f.Name.Kind {
		case cowsql.KindClosed:
			because = "its entries are in other files, or the preceding entries are missing"
			switch {
			case f.Name.Last < f.Name.First:
				because = "LWC017"
			case slices.ContainsFunc(m.Log.Overlaps, func(o ondisk.Overlap) bool { return o.Left == name }):
				because = "LWC016"
			case slices.ContainsFunc(m.Log.Artificial, func(a ondisk.Artificial) bool { return a.File == name && a.Sure }):
				because = "LWC040"
			}
		case cowsql.KindOpen:
			because = "none of its entries is needed"
		case cowsql.KindSnapshotData, cowsql.KindSnapshotMeta:
			because = "damaged, or its other file is missing"
		case cowsql.KindTemporary:
			because = "LWC028"
		case cowsql.KindCorrupt:
			because = "LWC027"
		default:
			continue
		}
		w.Steps = append(w.Steps, analyze.Step{Op: analyze.LeaveOut, File: name, Because: because})
	}
}

// metadata adds a metadata file: the node's own where they may be kept, else a
// fresh one.
func (w *repairedDirectory) metadata(m *state.Member, term uint64, fresh bool) {
	l := m.Load
	read := l.Metadata != "" && l.Stage != "raft_init" && l.Stage != "raft_bootstrap"
	fits := l.Term >= w.EndTerm && l.Term < state.MostTerms
	isSound := read && fits && !m.MetadataDoubtful()
	own := !fresh && (isSound || m.HasNewerMetadata())
	for _, name := range []string{"metadata1", "metadata2"} {
		f := m.File(name)
		switch {
		case f == nil:
		case own && (f.IsNewer() || f.Size == cowsql.MetadataSize && f.Metadata.Version > 0):
			w.copyWhole(m, name, "")
		default:
			w.Steps = append(w.Steps, analyze.Step{Op: analyze.LeaveOut, File: name, Because: "replaced by a fresh metadata1"})
		}
	}
	if !own {
		w.Meta = true
		w.Steps = slices.DeleteFunc(w.Steps, func(s analyze.Step) bool { return s.Op == analyze.LeaveOut && s.File == "metadata1" })
		w.Steps = append(w.Steps, freshMetadata(term))
	}
}

func freshMetadata(term uint64) analyze.Step {
	m := cowsql.MetadataFile{Format: 1, Version: 1, Term: term}
	because := fmt.Sprintf("version 1, term %d, no vote", term)
	return analyze.Step{Op: analyze.Write, File: "metadata1", Because: because, Parts: []analyze.Part{{Data: m.Encode()}}}
}

// writeFirst writes the configuration that the log has to begin with.
func (w *repairedDirectory) writeFirst(c *cowsql.Configuration) {
	w.Steps = append(w.Steps, analyze.Step{
		Op: analyze.Write, File: cowsql.ClosedName(1, 1), Because: "the initial configuration entry, taken from other files",
		Parts: []analyze.Part{{Data: cowsql.EncodeSegment(1, cowsql.Change, c.Encode())}},
	})
}
