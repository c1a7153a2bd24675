package plans

import (
	"cmp"
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/cowsql/checks"
	"github.com/lastwrite/lastwrite/analyze/cowsql/ondisk"
	"github.com/lastwrite/lastwrite/analyze/cowsql/state"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/steps/shell"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/cowsql"
)

// An edit is one change to the raft directory on the host. Names are relative
// to it.
type edit struct {
	op   recovery.Op // SetAside, Rename, cut, Place or Replace
	file string
	to   string       // Rename, cut
	size int64        // cut: bytes that are taken over
	from *ondisk.File // cut: the file that has them, under its original name
}

// mostEdits is how many files a person should change by hand. With more of them
// it is safer to replace the directory.
const mostEdits = 4

// edits are the fewest changes after which the server loads from the member's
// own directory what the mending holds; ok is false if only the whole directory
// will do. What the loader makes of the changed directory proves it.
func edits(m *state.Member, dir *repairedDirectory) (out []edit, ok bool) {
	var leave []edit // perhaps not all of them stop the loader
	for _, s := range dir.Steps {
		f := m.File(s.File)
		switch {
		case s.Op != analyze.LeaveOut:
			out = append(out, editFor(m, s)...)
		case f == nil:
		case f.Name.Kind == cowsql.KindClosed, f.Name.Kind == cowsql.KindOpen && f.Segment != nil && f.Segment.Len() > 0,
			f.Name.Kind == cowsql.KindSnapshotData, f.Name.Kind == cowsql.KindSnapshotMeta:
			leave = append(leave, edit{op: recovery.SetAside, file: s.File})
		case f.Name.Kind == cowsql.KindMetadata && dir.Meta:
			out = append(out, edit{op: recovery.SetAside, file: s.File})
		}
	}
	library := m.Default
	if m.Problems.Has(checks.NeedsOtherRelease) { // as after the operator's task
		library.LZ4Only, library.NoWAL = false, false
	}
	loads := func(leave []edit) bool {
		l := ondisk.Simulate(after(m, slices.Concat(leave, out)), library, m.ID)
		byLoader := lists.Map(l.SetAside, func(name string) edit { return edit{op: recovery.SetAside, file: name} })
		if dir.Base != nil && after(m, slices.Concat(leave, out, byLoader)).ClosedEndBefore(dir.Base.Index) {
			return false // it would start once, but the next start would number the new open segment from their end
		}
		term, index := dir.lastEntry()
		sameEnd := l.LastIndex == index && (l.LastTerm == term || l.LastTerm == 0)
		soundBase := l.Snapshot == nil || l.Snapshot.Sound() // the server checks no page of it
		return l.Outcome == analyze.Clean && !l.Bootstraps && sameEnd && soundBase
	}
	// A start gives the entries of an open segment the next free indexes, right or wrong, so it always goes.
	isOpen := func(e edit) bool { return cowsql.ParseName(e.file).Kind == cowsql.KindOpen }
	const tried = 64 // each costs a look at the whole directory
	switch open := lists.Where(leave, isOpen); {
	case loads(open): // one at a time would not find this: closed segments load only up to the snapshot or beyond
		leave = open
	case len(leave) > tried || !loads(leave):
		return nil, false
	}
	for i := 0; i < len(leave); {
		if fewer := slices.Delete(slices.Clone(leave), i, i+1); !isOpen(leave[i]) && loads(fewer) {
			leave = fewer
		} else {
			i++
		}
	}
	out = append(leave, out...)
	replaced := lists.Where(out, func(e edit) bool { return e.op == recovery.Replace }) // each has an original and a copy
	return out, len(out)+len(replaced) <= mostEdits
}

// editFor says how a file of the repaired directory comes into the one on the
// host: it is there, it has another name, or it has to be copied.
func editFor(m *state.Member, s analyze.Step) []edit {
	p := s.Parts[0]
	own := m.File(state.Relative(m.Data, p.File))
	if len(s.Parts) > 1 || p.Node != m.Name() || own == nil || own.Borrowed {
		place := edit{op: recovery.Place, file: s.File}
		if m.File(s.File) != nil {
			return []edit{{op: recovery.Replace, file: s.File}}
		}
		if own != nil && own.Name.Kind == cowsql.KindClosed {
			return []edit{{op: recovery.SetAside, file: own.Name.File}, place}
		}
		return []edit{place}
	}
	if own.Name.Kind == cowsql.KindOpen {
		return nil // a start closes it
	}
	if p.Length >= 0 && p.Length < own.Size {
		part := edit{op: cut, file: own.Name.File, to: s.File, size: p.Length, from: own}
		if own.Name.Kind != cowsql.KindClosed {
			return []edit{part}
		}
		part.file += recovery.Aside
		return []edit{{op: recovery.SetAside, file: own.Name.File}, part}
	}
	to := cowsql.ParseName(s.File)
	if own.Name.Kind == to.Kind && own.Name.First == to.First && own.Name.Last == to.Last { // the loader takes short names as well
		if own.Name.File != s.File && m.File(s.File) != nil {
			return []edit{{op: recovery.SetAside, file: s.File}}
		}
		return nil
	}
	return []edit{{op: recovery.Rename, file: own.Name.File, to: s.File}}
}

// cut stands for copying the good beginning of a file, which is a command line
// of its own.
const cut = recovery.Run

// after returns the directory as it is after the edits. The content of files
// that are placed is not looked at.
func after(m *state.Member, edits []edit) *ondisk.Directory {
	files := map[string]*ondisk.File{}
	for _, f := range m.Files {
		files[f.Name.File] = f
	}
	for _, e := range edits {
		switch f := m.File(e.file); e.op {
		case recovery.SetAside:
			delete(files, e.file)
		case recovery.Rename:
			moved := *f
			moved.Name = cowsql.ParseName(e.to)
			delete(files, e.file)
			files[e.to] = &moved
		case cut:
			short := *e.from
			seg := *short.Segment
			seg.Stop, seg.Size, short.Size = cowsql.EndOfFile, e.size, e.size
			short.Name, short.Segment = cowsql.ParseName(e.to), &seg
			files[e.to] = &short
		case recovery.Place, recovery.Replace:
			placed := &ondisk.File{Name: cowsql.ParseName(e.file), Size: 1, Meta: &cowsql.SnapshotMeta{}}
			if placed.Name.Kind == cowsql.KindMetadata {
				placed.Size, placed.Metadata = cowsql.MetadataSize, cowsql.MetadataFile{Format: 1, Version: 1, Term: 1}
			}
			files[e.file] = placed
		}
	}
	out := &ondisk.Directory{}
	for _, f := range files {
		out.Files = append(out.Files, f)
	}
	slices.SortFunc(out.Files, func(a, b *ondisk.File) int { return cmp.Compare(a.Name.File, b.Name.File) })
	return out
}

// actions turns edits into what is done on the host.
func actions(m *state.Member, h *recovery.Host, edits []edit) (out []recovery.Action, ok bool) {
	for _, e := range edits {
		a := operation(m, h, e).On(h)
		if a.Path == "" {
			return nil, false
		}
		out = append(out, a)
	}
	return out, true
}

func operation(m *state.Member, h *recovery.Host, e edit) do.Operation {
	const aboutOriginal = "the server ignores renamed files"
	file := m.Live(h, m.Path(e.file))

	switch e.op {
	case recovery.SetAside:
		return do.SetAside{Path: file, Why: aboutOriginal}
	case recovery.Rename:
		where := prose.Either(path.Base(e.to) == path.Base(e.file), "there", "under this name")
		return do.Rename{Path: file, To: m.Live(h, m.Path(e.to)), Why: "the server reads the file only " + where}
	case cut:
		to := m.Live(h, m.Path(e.to))
		code := shell.And(
			shell.Cmd(recovery.Line("head -c %d %s", e.size, state.Relative(path.Dir(to), file)), recovery.Line("> %s", path.Base(to))),
			shell.Cmd(recovery.Line("chmod 600 %s", path.Base(to))))
		return do.Run{
			Code: code, Dir: path.Dir(to), Path: file, Makes: to, Pending: []recovery.Guard{recovery.IsMissing(to)},
			Why: "copy the intact part of the damaged segment to a new file",
		}.With(step.Edits)
	}

	from := outputPath(m, m.Path(e.file))
	aboutCopy := "OUT is the output of lastwrite repair. All other files are unchanged"
	if keys := keys(m); len(keys) > 0 {
		aboutCopy += ", including " + path.Base(keys[0])
	}
	if e.op == recovery.Replace {
		return do.ReplaceFile{Path: file, From: from, AboutCopy: aboutCopy, AboutOriginal: aboutOriginal}
	}
	return do.Place{Path: file, From: from, Why: aboutCopy}
}
