package plans

import (
	"bytes"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/wesql/checks"
	"github.com/lastwrite/lastwrite/analyze/wesql/ondisk"
	"github.com/lastwrite/lastwrite/analyze/wesql/state"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
)

// A directory is the repaired copy of one node.
type directory struct {
	group     *state.Group
	model     *ondisk.Model
	base      *ondisk.Model
	steps     []analyze.Step
	promise   []analyze.Promise
	warnings  []string
	done      map[string]bool
	mended    map[string]bool // log files whose damaged entries are replaced
	list      []byte          // the index of the log
	remaining check.Problems  // what the node checks find in the written directory
	left      []string        // names of files in the data directory that no copy holds and the server needs

	// What the operator does about the original: small edits and single files;
	// copied: a directory of the base's; lost: nothing is left to start.
	lender *ondisk.Model  // whose newer log this one gets; nil: it keeps its own
	lent   []*ondisk.Link // the files of that log, as they are in this directory
	edits  []recovery.Action
	copied bool
	lost   bool
}

// make fills the directory. It returns why none can be written, "" if one is.
func (d *directory) make() string {
	m := d.model
	d.done, d.mended = map[string]bool{}, map[string]bool{}
	switch {
	case m != d.base && d.forked():
		return "LWW020: it has a different history"
	case len(m.Chain) == 0:
		return "it has no log"
	}
	blocking := check.BlocksStart
	if m != d.base {
		blocking |= check.NeedsResync
	}
	if why := m.Refusal(blocking); why != "" {
		return why
	}
	if why := d.base.Refusal(check.ResyncsPeers); why != "" && m != d.base {
		return why
	}
	if d.lender = d.newerLog(); d.lender != nil {
		d.borrow()
	} else if why := d.log(); why != "" {
		return why
	}
	result := d.result()
	switch s := result.Start(); {
	case s.Outcome == analyze.Clean:
	case s.Error != "":
		return "a repaired copy does not start either: " + s.Error
	default:
		return "a repaired copy would not start with all its data"
	}
	d.engine()
	d.edits = append(d.edits, plan.Fixes(m.Problems, m.Host())...)
	result.Chain = result.Listed() // the other files are left out
	d.remaining = checks.Examine(d.group.Membership, result)
	d.copyRest()
	d.promise = append(d.promise, analyze.Promise{Node: m.Name, Term: result.Log.Term, Index: result.Log.Index})
	return ""
}

func (d *directory) copyRest() {
	m := d.model
	for _, name := range m.Below(".") {
		switch {
		case d.done[name], m.Data != "." && !strings.HasPrefix(name, m.Data+"/") && path.Dir(name) != m.LogDir && name != m.ConfFile:
		case d.leftOut(name):
		default:
			d.add(analyze.Step{Op: analyze.Copy, File: name, Parts: []analyze.Part{d.whole(name)}})
		}
	}
}

// result is the node as the directory has it: what is written is forecast, and
// not what it is made from.
func (d *directory) result() *ondisk.Model {
	r := d.model.MendedEngine()
	r.HasIndex, r.IndexRaw, r.Index = true, d.list, binlog.ParseIndex(r.IndexPath, d.list)
	r.Logs = maps.Clone(r.Logs)
	for name := range d.mended {
		l := *r.Logs[name].Log
		l.BadEvents, l.Strict = 0, l.Server
		entries := *r.Logs[name].Ledger
		entries.Bad = nil
		r.Logs[name] = ondisk.LogEvidence{Log: &l, Ledger: &entries}
	}
	if d.lender != nil {
		r.Sizes = maps.Clone(r.Sizes)
		for _, l := range d.model.Chain {
			delete(r.Sizes, l.Path)
		}
		for _, l := range d.lent {
			r.Sizes[l.Path], r.Logs[l.Path] = l.Size, l.LogEvidence
		}
	}
	r.Chain, r.Log, r.Runs, r.Bad = nil, ondisk.Verdict{}, nil, nil
	r.Assemble()
	r.Log.Cut = nil
	return r
}

// forked reports whether the node's history is another one than the base's,
// and not only a tail that following the base removes.
func (d *directory) forked() bool {
	f := d.group.Fork(d.model, d.base)
	if f == nil {
		return false
	}
	twoLeaders := f.SameTerm != 0
	newer := state.Order(d.model, d.base) > 0 // in an election it would win against the base
	return twoLeaders || newer || d.model.Forced()
}

func (d *directory) add(s analyze.Step) {
	s.Node = d.model.Name
	d.done[s.File] = true
	d.steps = append(d.steps, s)
}

func (d *directory) leaveOut(name, why string) {
	d.done[name] = true
	d.steps = append(d.steps, analyze.Step{Op: analyze.LeaveOut, Node: d.model.Name, File: name, Because: why})
}

func (d *directory) whole(name string) analyze.Part { return d.piece(name, 0, -1) }

func (d *directory) piece(name string, from, length int64) analyze.Part {
	return analyze.Part{Node: d.model.Name, File: name, Offset: from, Length: length}
}

// leftOut leaves out what no copy holds. Objects of a store are copied, whatever
// their names.
func (d *directory) leftOut(name string) bool {
	m := d.model
	why, ok := recovery.LeftOut(name)
	switch {
	case m.Store != nil && strings.HasPrefix(name, m.Store.Dir+"/"):
		return false
	case strings.Contains(name, "smartengine/hotbackup_tmp/"):
		why, ok = "left over from an interrupted snapshot", true
	case ok && (why == recovery.Secret || why == recovery.Options) && path.Dir(name) == m.Data:
		d.left = append(d.left, path.Base(name))
	}
	if ok {
		d.leaveOut(name, string(why))
	}
	return ok
}

// edit adds a small change to the original.
func (d *directory) edit(o do.Operation) {
	d.edits = append(d.edits, o.On(d.model.Host()))
}

const keptAsBackup = "keep it as a backup"

// install puts a file that repair wrote in the place of the old one.
func (d *directory) install(name, why string) {
	m := d.model
	file, from := m.Place(m.Host(), name), path.Join(m.Name, name)
	if m.Has(name) {
		d.edit(do.ReplaceFile{Path: file, From: from, AboutCopy: why, AboutOriginal: keptAsBackup})
	} else {
		d.edit(do.Place{Path: file, From: from, Why: why})
	}
}

// rewrite puts a file with these lines in the place of the old one.
func (d *directory) rewrite(name string, lines []string, why string) {
	file := d.model.Place(d.model.Host(), name)
	if d.model.Has(name) {
		d.edit(do.SetAside{Path: file, Why: keptAsBackup})
	}
	d.edit(do.Write{Path: file, Lines: lines, Why: why})
}

func (d *directory) log() string {
	m := d.model
	keep := kept(m)
	if len(keep) == 0 {
		return "none of its log files can be kept"
	}
	if first := keep[0]; first.Log.First > m.Log.First && m.Log.First > 0 {
		x := m.MendedEngine()
		applied, _, ok, _ := x.Applied()
		r := x.RaftRows()
		if !ok || r == nil || r.RecoverStatus == 1 || applied+1 < first.Log.First {
			return fmt.Sprintf("LWW007: entries up to %s are missing, and the tables do not prove that they were applied", prose.Number(first.Log.First-1))
		}
		d.warnings = append(d.warnings, fmt.Sprintf("The log of %s starts at entry %s: the entries before the gap are already applied (entry %s) and "+
			"are omitted.", m.Name, prose.Number(first.Log.First), prose.Number(applied)))
	}
	if m.CutShort() && m.Log.Index < d.base.Log.Index {
		return "LWW007: the end of its log is missing, and its tables may be ahead of it"
	}
	if why := m.Refusal(ondisk.UnusableLog); why != "" {
		return why
	}
	for _, l := range m.Chain {
		switch {
		case l.Missing:
		case !slices.Contains(keep, l):
			d.leaveOut(l.Path, "not part of the log that is kept")
			if l.Number > keep[len(keep)-1].Number { // the server would find the name taken
				d.edit(do.SetAside{Path: m.Place(m.Host(), l.Path), Why: "not part of the log that is kept"})
			}
		default:
			if why := d.logFile(l); why != "" {
				return why
			}
		}
	}
	return d.index(keep)
}

// kept are the files of the log that a repaired copy has: those after the
// last hole.
func kept(m *ondisk.Model) []*ondisk.Link {
	var out []*ondisk.Link
	accident := m.NewLogOnly()
	for _, l := range m.Chain {
		switch {
		case accident:
			if !l.Listed && l.Readable() {
				out = append(out, l)
			}
		case !l.Listed:
		case !l.Readable():
			if m.Next(l) != nil {
				out = nil
			}
		case len(out) > 0 && l.Log.First != out[len(out)-1].Log.LastIndex+1 && out[len(out)-1].Log.Entries > 0:
			if b := m.Bridge(out[len(out)-1].Log.LastIndex+1, l.Log.First-1); b != nil {
				out = append(out, b, l)
			} else {
				out = []*ondisk.Link{l}
			}
		default:
			out = append(out, l)
		}
	}
	return out
}

// logFile writes one file: cut to its last whole entry, with damaged entries
// replaced by those of a neighbour.
func (d *directory) logFile(l *ondisk.Link) string {
	m := d.model
	end := l.Size
	if c := m.Log.Cut; c != nil && c.File == l.Path {
		end = c.From
		d.add(analyze.Step{Op: analyze.Assemble, File: l.Path + ".tail.saved", Because: "LWW001: the truncated bytes, saved " +
			"for inspection", Parts: []analyze.Part{d.piece(l.Path, c.From, c.To-c.From)}})
	}
	if l.Log.Behind > 0 {
		return "LWW003: intact entries follow the damage in " + path.Base(l.Path)
	}
	if l.Ledger == nil || len(l.Ledger.Bad) == 0 {
		if end == l.Size {
			d.add(analyze.Step{Op: analyze.Copy, File: l.Path, Parts: []analyze.Part{d.whole(l.Path)}})
		} else {
			d.add(analyze.Step{Op: analyze.Cut, File: l.Path, Because: "LWW001: truncated after the last " +
				"complete entry", Parts: []analyze.Part{d.piece(l.Path, 0, end)}})
		}
		return ""
	}
	if l.Log.BadEvents > int64(len(l.Ledger.Bad)) && l.Log.BadEvents > int64(2*len(l.Ledger.Bad)) {
		return "LWW002: events outside any entry are damaged in " + path.Base(l.Path)
	}
	var parts []analyze.Part
	at := int64(0)
	var who []string
	for _, b := range l.Ledger.Bad {
		donor, mended := mend(d.group, m, b)
		if donor == nil && slices.ContainsFunc(d.group.Nodes, func(o *ondisk.Model) bool { return o != m && o.Stored != nil }) {
			return entryNotInBundle + prose.Number(b.Index)
		}
		if donor == nil {
			return fmt.Sprintf("LWW002: no other node has an intact copy of entry %s", prose.Number(b.Index))
		}
		parts = append(parts, d.piece(l.Path, at, b.Offset-at))
		parts = append(parts, mended...)
		at = b.End
		who = append(who, fmt.Sprintf("entry %s from %s", prose.Number(b.Index), donor.Name))
	}
	parts = append(parts, d.piece(l.Path, at, end-at))
	d.mended[l.Path] = true
	d.add(analyze.Step{Op: analyze.Assemble, File: l.Path, Because: "LWW002: " + strings.Join(who, ", "), Parts: parts})
	d.install(l.Path, "the repaired file has "+strings.Join(who, ", "))
	if l.Log.Server.Index > 0 {
		d.warnings = append(d.warnings, fmt.Sprintf("The tables of %s may have been built from the damaged entry, if it was damaged before it was "+
			"applied. Compare them with another node's.", m.Name))
	}
	return ""
}

func (d *directory) index(keep []*ondisk.Link) string {
	m := d.model
	var b bytes.Buffer
	for _, l := range keep {
		line := m.LinePrefix() + path.Base(l.Path)
		if l.Listed && m.HasIndex && l.Line != "" && !m.Elsewhere(l.Line) {
			line = l.Line
		}
		b.WriteString(line + "\n")
	}
	d.list = b.Bytes()
	if m.HasIndex && bytes.Equal(b.Bytes(), m.IndexRaw) {
		d.add(analyze.Step{Op: analyze.Copy, File: m.IndexPath, Parts: []analyze.Part{d.whole(m.IndexPath)}})
		return ""
	}
	id, why := "LWW007", "the new index lists only the existing log files"
	switch {
	case !m.HasIndex || len(m.Index.Entries) == 0 || m.NewLogOnly():
		id, why = "LWW009", "the new index lists the log files"
	case slices.ContainsFunc(keep, func(l *ondisk.Link) bool { return l.Bridge }):
		id, why = "LWW010", "the new index includes the file that fills the gap"
	case slices.ContainsFunc(m.Index.Entries, func(e ondisk.Entry) bool { return m.Elsewhere(e.Path) }):
		id, why = "LWW011", "the new index has relative paths"
	}
	d.add(analyze.Step{Op: analyze.Write, File: m.IndexPath, Because: id + ": " + why, Parts: []analyze.Part{{Data: b.Bytes()}}})
	d.rewrite(m.IndexPath, strings.Split(strings.TrimSuffix(b.String(), "\n"), "\n"), why)
	return ""
}

func (d *directory) engine() {
	e := d.model.Engine
	if e == nil {
		return
	}
	for _, f := range e.AllRepairs(d.model.Name) {
		d.add(analyze.Step{Op: f.Op, File: path.Join(e.Dir, f.Name), Because: f.Because, Parts: f.Parts})
		if f.Lines == nil {
			d.install(path.Join(e.Dir, f.Name), f.Because)
		} else {
			d.rewrite(path.Join(e.Dir, f.Name), f.Lines, f.Because)
		}
	}
}

// emptyDirs are the directories of schemas without files.
func emptyDirs(m *ondisk.Model) []string {
	empty := lists.Where(slices.Sorted(maps.Keys(m.Dirs)), func(d string) bool {
		ofSchema := !strings.Contains(d, "#") && path.Base(d) != "recovery_tmp"
		return path.Dir(d) == m.Data && d != m.Data && ofSchema && len(m.Below(d)) == 0
	})
	return lists.Map(empty, path.Base)
}

// copyOf makes the directory a copy of the base's, without its identity. The
// log of the base gives it the base's history.
func (d *directory) copyOf(base *directory, why string) {
	d.steps, d.copied = nil, true
	for _, s := range base.steps {
		s.Node = d.model.Name
		if s.File == d.base.In("auto.cnf") {
			s = analyze.Step{Op: analyze.LeaveOut, Node: d.model.Name, File: s.File, Because: "the copy needs its own server_uuid, which the " +
				"server generates"}
		}
		d.steps = append(d.steps, s)
	}
	d.promise = []analyze.Promise{{Node: d.model.Name, Term: base.promise[0].Term, Index: base.promise[0].Index}}
	d.warnings = []string{fmt.Sprintf("%s is reseeded from %s (%s).", d.model.Name, d.base.Name, why)}
}
