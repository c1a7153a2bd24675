package plans

import (
	"fmt"
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/cowsql/state"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/internal/hosttest"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/steps/shell"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
)

// putBack moves a renamed raft directory to where the server opens it. If the directory database of Incus or LXD was
// renamed, that moves first, with its local.db.
func putBack(m *state.Member, h *recovery.Host) (actions []recovery.Action) {
	home := m.Home()
	move := func(from, to string, isTaken bool) {
		if isTaken && from == to+recovery.Aside {
			actions = append(actions, vacate(m, h, to))
		} else if isTaken {
			actions = append(actions, do.SetAside{
				Path: onHost(m, h, to), Why: "it is kept as a backup",
				Guards: []recovery.Guard{recovery.Exists(onHost(m, h, from))},
			}.On(h))
		}
		actions = append(actions, do.Rename{
			Path: onHost(m, h, from), To: onHost(m, h, to), Why: "the daemon expects it under this name",
		}.On(h))
	}
	dir := m.Data
	isTaken := m.Has(home)
	if hasRenamedParent(m) {
		move(path.Dir(dir), path.Dir(home), m.Has(path.Dir(home)))
		isTaken = m.Has(path.Join(path.Dir(dir), path.Base(home)))
		dir = path.Join(path.Dir(home), path.Base(dir))
	}
	if dir != home {
		move(dir, home, isTaken)
	}
	return actions
}

// onHost returns the path of a directory next to or above the one that the server opens.
func onHost(m *state.Member, h *recovery.Host, dir string) string {
	return path.Join(m.Live(h, m.Home()), state.Relative(m.Home(), dir+"/."))
}

// vacate renames a directory whose usual backup name is taken by the original of an unfinished recovery.
func vacate(m *state.Member, h *recovery.Host, dir string) recovery.Action {
	number := 2
	for m.Has(fmt.Sprintf("%s%s-%d", dir, recovery.Aside, number)) {
		number++
	}
	from := onHost(m, h, dir)
	return do.Rename{Path: from, To: fmt.Sprintf("%s%s-%d", from, recovery.Aside, number), Why: "it is kept as a backup"}.On(h)
}

func hasRenamedParent(m *state.Member) bool {
	return m.IsIncusOrLXD() && path.Dir(m.Data) != path.Dir(m.Home())
}

// installDirectory replaces the member's raft directory with the one that repair wrote.
func installDirectory(m *state.Member, h *recovery.Host) []recovery.Action {
	const why = "OUT is the output of lastwrite repair"
	if m.IsBackup() {
		r := restoredHost{Member: m, at: h, hasOwnBackup: true}
		return append(r.preparations(true), r.installation()...)
	}
	var first []recovery.Action
	if m.Original == nil && (hasRenamedParent(m) || len(keys(m)) > 0) { // its own settings and keys have to be in place
		first = putBack(m, h)
	} else if m.Original == nil && m.Data == m.Home()+recovery.Aside && m.Has(m.Home()) {
		return append([]recovery.Action{vacate(m, h, m.Home())}, replacement(m, h, m.Data, why, false)...)
	}
	return append(first, replacement(m, h, m.Data, why, len(first) > 0 || m.Has(m.Home()))...)
}

// outputDir is the path of the raft directory in what repair writes.
func outputDir(m *state.Member) string {
	if m.IsBackup() && m.IsIncusOrLXD() {
		return "database/global"
	}
	return m.Home()
}

// relocateOutput gives the files that repair writes the paths that the servers open.
func (d *draft) relocateOutput() {
	moved := func(node, file string) string {
		if t, ok := d.started[node]; ok && outputDir(t.Member) != t.Data {
			return t.Relocated(file, outputDir(t.Member))
		}
		return file
	}
	for i, s := range d.Steps {
		if s.Op != analyze.LeaveOut {
			d.Steps[i].File = moved(s.Node, s.File)
		}
		for k, archived := range s.Members {
			s.Members[k].File = moved(archived.Node, archived.File)
		}
	}
}

// outputPath returns where repair writes a file of the member, relative to its output directory.
func outputPath(m *state.Member, file string) string {
	return path.Join(m.Name(), m.Relocated(file, outputDir(m)))
}

// requireData puts a check before the start of a single server that was analyzed from a copy: without its data it would start empty.
func requireData(m *state.Member, start []recovery.Action) []recovery.Action {
	const assumption = "this plan assumes that the copy is in place. To install it, analyze again with --backup"
	if seen := &m.Node.Observed; seen.Facts != nil || seen.Running || m.Layout.Link != "" {
		return start
	}
	h := m.Host()
	test := do.Run{
		Dir: m.Live(h, m.Data), Code: dataTest(m), Decides: true, IsTest: true,
		Does: "check that the data is on this host", Why: assumption, Failure: "this host lacks the analyzed data",
	}.With(step.Reads).On(h)
	if h.Service == (recovery.Service{}) || test.Code.IsEmpty() { // the operator starts it by hand
		start[slices.IndexFunc(start, func(a recovery.Action) bool { return a.Op == recovery.Start })].Why = assumption
		return start
	}
	return append([]recovery.Action{test}, start...)
}

// dataTest succeeds in a raft directory that has the end of the member's log.
func dataTest(m *state.Member) shell.Code {
	if n := len(m.Closed); n > 0 && m.Closed[n-1].Name.Last > 1 {
		return shell.Cmd(recovery.Line("test -s %s", m.Closed[n-1].Name.File))
	}
	if s := m.NewestState(); s != nil {
		return shell.Cmd(recovery.Line("test -s %s", s.Data.Name.File))
	}
	const entryHeader = 16 // precedes the data of a batch
	// A new database has files with the same names, but zeros where this one has its last entry.
	for _, last := range m.EntryAt(m.Log.Last) {
		return hosttest.HasData(recovery.Quote(path.Base(last.File)), last.Offset-entryHeader, last.Length+entryHeader)
	}
	return shell.Code{}
}
