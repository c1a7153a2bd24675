package wesql

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/optionfile"
	"github.com/lastwrite/lastwrite/parse/smartengine"
)

// An engine is what the smartengine directory says.
type engine struct {
	Dir        string          `json:"dir"`
	Opens      bool            `json:"opens"`
	Error      string          `json:"error"` // the server's words if it does not open
	Problems   []engineProblem `json:"problems"`
	Info       *raftRows       `json:"info,omitempty"`
	HasRows    bool            `json:"has_rows"`    // of the raft tables, lost ones included
	Tables     int             `json:"tables"`      // without the default one
	UserTables bool            `json:"user_tables"` // some are not the server's own
	Local      bool            `json:"local"`       // extents are in files of the directory, not in an object store
	Applied    uint64          `json:"applied"`
	HasApplied bool            `json:"has_applied"`
	AppliedAt  parse.Span      `json:"applied_at"`
	Workers    uint32          `json:"workers"`
	Sequence   uint64          `json:"sequence"`
	Lost       bool            `json:"lost"`     // commits are missing, and nothing will say so
	Prepared   []uint64        `json:"prepared"` // numbers of transactions in doubt
	PreparedAt parse.Span      `json:"prepared_at"`
	Crashed    bool            `json:"crashed"`     // it was not shut down cleanly
	LostTables bool            `json:"lost_tables"` // it opens without its raft tables
	Repairs    []repairedFile  `json:"repairs"`
	Hopeless   string          `json:"hopeless"`         // why no copy can be made whole, "" if one can
	Mended     *engine         `json:"mended,omitempty"` // as it would be with its repairs, nil if there are none

	files *smartengine.Engine // while it is read
}

// An engineProblem is one thing that is wrong with the engine's files.
type engineProblem struct {
	Finding string     `json:"finding"`
	At      parse.Span `json:"at"`
	Quote   string     `json:"quote"`
	Detail  string     `json:"detail"`
}

// findEngine returns the directory of the engine: as configured, else in the
// data directory.
func (m *model) findEngine() (dir, wal string) {
	dir = m.in("smartengine")
	if v := m.Conf.WeSQL.EngineDataDir; v.Set && strings.Contains(v.V, "/") && !m.Dirs[dir] {
		if at, ok := optionfile.Below(m.FS, ".")(v.V + "/CURRENT"); ok {
			dir = path.Dir(at)
		}
	}
	return dir, m.findWALDir(dir)
}

// findWALDir returns the directory of the engine's write-ahead logs: of those that
// hold any, the one whose path ends most like the configured one, then the first by
// name. It returns engineDir if none has the configured name.
func (m *model) findWALDir(engineDir string) string {
	configured := m.Conf.WeSQL.EngineWALDir.V
	best, longest := engineDir, 0
	if configured == "" {
		return best
	}
	for _, name := range m.Below(".") {
		if dir := path.Dir(name); path.Ext(name) == ".wal" && dir != engineDir {
			if n := commonSuffixElements(path.Clean(configured), dir); n > longest {
				best, longest = dir, n
			}
		}
	}
	return best
}

// commonSuffixElements counts the elements with which two paths end alike.
func commonSuffixElements(a, b string) (n int) {
	x, y := strings.Split(a, "/"), strings.Split(b, "/")
	for n < min(len(x), len(y)) && x[len(x)-1-n] == y[len(y)-1-n] {
		n++
	}
	return n
}

func (m *model) readEngine(ctx context.Context, deep bool) error {
	dir, wal := m.findEngine()
	if len(m.Below(dir)) == 0 { // a start makes a new engine there
		return nil
	}
	sub, err := fs.Sub(m.FS, dir)
	if err != nil {
		return err
	}
	rows := uint32(0)
	o := smartengine.Options{Deep: deep, Each: func(b smartengine.Batch, _ bool) { rows |= b.Rows }}
	if wal != dir {
		if o.WAL, err = fs.Sub(m.FS, wal); err != nil {
			return err
		}
	}
	if s := m.Store; s != nil && depth(s.Dir) >= 2 {
		if o.Objects, err = fs.Sub(m.FS, path.Dir(path.Dir(s.Dir))); err != nil {
			return err
		}
	}
	x, err := smartengine.Read(ctx, sub, o)
	if x == nil {
		return err
	}
	e := newEngine(x, dir)
	m.Engine = e
	for _, d := range x.Damage {
		d.Span = e.span(d.Span)
		m.Damage = append(m.Damage, d)
	}
	e.Crashed = rows != 0 // a shutdown leaves empty batches only
	return errors.Join(err, e.mend(ctx, sub, o))
}

// newEngine is what was read of an engine, without a judgement.
func newEngine(x *smartengine.Engine, dir string) *engine {
	e := &engine{files: x, Dir: dir, Opens: x.Opening.Opens, Tables: max(len(x.Subtables)-1, 0), Local: len(x.DataFiles) > 0, Sequence: x.Sequence}
	e.UserTables = slices.ContainsFunc(x.Subtables, func(t smartengine.Subtable) bool {
		return t.Database != "" && t.Database != "mysql" && !strings.HasPrefix(t.Database, "__") && t.ID >= 256
	})
	if !e.Opens {
		code := x.Opening.Code
		status := map[int]string{2: "Corruption: ", 4: "Invalid argument: ", 5: "IO error: "}[code]
		e.Error = "SE: Error opening instance: " + cmp.Or(status, fmt.Sprintf("Unknown code(%d): ", code))
	}
	e.rows()
	return e
}

// span moves a place of the engine into the node.
func (e *engine) span(s parse.Span) parse.Span {
	s.File = path.Join(e.Dir, s.File)
	return s
}

// rows takes over the raft rows that a start finds.
func (e *engine) rows() {
	s := e.files.Recovered
	e.HasRows = e.files.Newest.Info != nil
	if x := s.Info; x != nil {
		e.Info = &raftRows{e.span(s.InfoAt), *x, "smartengine"}
	}
	if x := s.Applier; x != nil {
		e.HasApplied, e.Applied, e.Workers, e.AppliedAt = true, max(x.ApplyIndex, s.Highest), x.Workers, e.span(s.ApplierAt)
	}
	for _, t := range e.files.Prepared {
		if t.XID.MySQL {
			e.Prepared = append(e.Prepared, t.XID.Number)
			if e.PreparedAt.File == "" {
				e.PreparedAt = parse.Span{File: path.Join(e.Dir, t.File), Offset: t.Offset, Field: "prepare"}
			}
		}
	}
}

// judge says what is wrong, each thing once.
func (e *engine) judge() {
	x, lost := e.files, false
	problem := func(id string, at parse.Span, quote, format string, args ...any) {
		e.Problems = append(e.Problems, engineProblem{id, e.span(at), quote, fmt.Sprintf(format, args...)})
	}
	o := x.Opening
	if !o.Opens {
		words := cmp.Or(o.Words, string(o.Cause))
		problem("LWW042", parse.Span{File: o.File}, words, "smartengine does not open (%s, code %d), and the server with it: %s.", o.Cause, o.Code, words)
	}
	if x.Current == nil && o.Overwrites && o.Cause != smartengine.NewEngine {
		problem("LWW058", parse.Span{File: "CURRENT"}, "not there", "CURRENT is missing. A start writes a new one, and a new checkpoint and manifest over the old ones, even if it fails then.")
	} else if x.Current != nil && x.Current.NoNewline {
		problem("LWW058", parse.Span{File: "CURRENT"}, "no line feed", "CURRENT ends without a line feed, and the engine refuses it. Everything else in it can be read.")
	}
	if x.HasMissing {
		empty := "what was in it is not known"
		if x.MissingEmpty {
			empty = "it was empty: the transactions after it go on where those before it end, and an empty file repairs the chain"
		}
		lost = len(x.Vanished) > 0
		problem("LWW041", parse.Span{File: fmt.Sprintf("%d.manifest", x.MissingManifest)}, "not there", "%d.manifest is missing, although manifests with higher numbers are there. The engine opens silently and without the %d tables that only those tell of; %s.", x.MissingManifest, len(x.Vanished), empty)
	}
	for _, m := range x.Manifests {
		if m.Stop != nil && m.Ignored > 0 {
			lost = lost || x.Recovered.Info == nil && x.Newest.Info != nil
			problem("LWW041", m.Stop.Span, string(m.Stop.Kind), "A record of %s is damaged. It and %d records after it are ignored silently; %d tables vanish.", m.File, m.Ignored, len(x.Vanished))
		} else if m.Stop != nil && m.Stop.Kind != parse.Truncated {
			problem("LWW041", m.Stop.Span, string(m.Stop.Kind), "A record of %s is damaged and ignored silently; %d tables vanish.", m.File, len(x.Vanished))
		}
	}
	e.LostTables = lost && x.Recovered.Info == nil
	e.judgeLogs(problem)
	for _, m := range x.Missing[:min(len(x.Missing), 8)] {
		if m.ID.Object() {
			problem("LWW043", parse.Span{File: "CURRENT", Field: "extents"}, m.Key(), "The object %s of a live extent of subtable %d is not in the store, %d rows. The engine opens; reading the table fails.", m.Key(), m.Subtable, m.Rows)
		}
	}
	for _, f := range x.DataFiles {
		if f.Refused && f.Good != 0 {
			then := prose.Either(e.mended().Opens, "makes the engine open", "repairs that, and the engine still does not open")
			problem("LWW043", parse.Span{File: f.File}, "one of two headers is whole", "One of the two copies of the header of %s is damaged, the other is whole: copying it over the damaged one %s.", f.File, then)
		}
	}
	for i, d := range x.Damage {
		if strings.HasSuffix(d.File, ".sst") && d.Kind == parse.BadChecksum && i < 32 && d.Offset >= smartengine.ExtentSize {
			problem("LWW043", d.Span, string(d.Kind), "A block of %s has a wrong checksum. The engine opens; reading the block fails.", d.File)
		}
	}
}

// judgeLogs looks at the write-ahead logs.
func (e *engine) judgeLogs(problem func(id string, at parse.Span, quote, format string, args ...any)) {
	if !e.Opens {
		return
	}
	for _, w := range e.files.WALs {
		if w.Stop == nil || w.Lost.Records == 0 {
			continue
		}
		e.Lost = true
		problem("LWW040", w.Stop.Span, string(w.Stop.Kind), "The engine opens, cuts %s at byte %d, and drops what follows: %d records that can be read, with %d rows and %d commits, sequences %d to %d. It says so in a warning only. A crashed leader would assume that the lost transactions are committed, and never apply them again; this node must not be a source.", w.File, w.End, w.Lost.Records, w.Lost.Rows, w.Lost.Commits, w.Lost.First, w.Lost.Last)
	}
	for _, w := range e.files.WALs {
		for _, g := range w.Gaps {
			if !g.Flipped {
				e.Lost = true
				problem("LWW040", parse.Span{File: g.File, Offset: g.Offset, Field: "sequence"}, fmt.Sprintf("sequence %d, %d expected", g.Got, g.Want), "Sequences %d to %d are missing before what is in %s: a write-ahead log is gone. The engine opens silently, and their rows are lost.", g.Want, g.Got-1, g.File)
			}
		}
	}
	if e.files.WALMissing && !e.Lost {
		e.Lost = true
		problem("LWW040", parse.Span{File: "CURRENT", Field: "recovery-point"}, "no write-ahead log", "The write-ahead logs that the tables need are not there. The engine opens silently; all rows since the last flush are lost, votes and members among them.")
	}
}

// A repairedFile is one file of the engine as a plan writes it.
type repairedFile struct {
	Name    string         `json:"name"` // in the directory of the engine
	Op      analyze.StepOp `json:"op"`
	Because string         `json:"because"`
	Mode    uint32         `json:"mode"`  // 0: that of the file it replaces
	Parts   []analyze.Part `json:"parts"` // those of the node have self as theirs
	Lines   []string       `json:"lines"` // its text, where that is short; null where only the parts have it
}

// self stands for the node itself in the parts of a repairedFile.
const self = "self"

// repairs are the files that have to be written for an engine to be as after is,
// which was read as if they were.
func (e *engine) repairs(after *smartengine.Engine) []repairedFile {
	var out []repairedFile
	x := e.files
	piece := func(file string, from, length int64) analyze.Part {
		return analyze.Part{Node: self, File: path.Join(e.Dir, file), Offset: from, Length: length}
	}
	if x.Current != nil && x.Current.NoNewline {
		const name = string(smartengine.CurrentFile)
		out = append(out, repairedFile{name, analyze.Assemble, "LWW058: the line feed that is missing", 0, []analyze.Part{piece(name, 0, -1), {Data: []byte("\n")}}, []string{x.Current.Text()}})
	}
	for _, n := range after.Filled {
		out = append(out, repairedFile{fmt.Sprintf("%d.manifest", n), analyze.Write, "LWW041: the empty manifest that is missing", 0o640, []analyze.Part{}, []string{}})
	}
	for _, f := range x.DataFiles {
		if f.Mendable() {
			good, header := f.Copies[f.Good-1].Offset, f.Copies[1].Offset
			out = append(out, repairedFile{f.File, analyze.Assemble, "LWW043: the whole copy of the header over the damaged one", 0, []analyze.Part{
				piece(f.File, good, header), piece(f.File, good, header), piece(f.File, 2*header, -1),
			}, nil})
		}
	}
	return out
}

// allRepairs are those of an engine for a node. In old bundles a mended engine
// can have more.
func (e *engine) allRepairs(node string) []repairedFile {
	var out []repairedFile
	for ; e.Mended != nil; e = e.Mended {
		for _, f := range e.Repairs {
			f.Parts = slices.Clone(f.Parts)
			for i := range f.Parts {
				if f.Parts[i].Node == self {
					f.Parts[i].Node = node
				}
			}
			out = append(out, f)
		}
	}
	return out
}

// mended is the engine as a plan writes it: itself if there is nothing to mend.
func (e *engine) mended() *engine {
	for e.Mended != nil {
		e = e.Mended
	}
	return e
}

// mend judges the engine, and reads it again as it is with its repairs: it names
// only the first thing that keeps it from opening, and without its tables it does
// not tell what they need.
func (e *engine) mend(ctx context.Context, dir fs.FS, o smartengine.Options) error {
	var err error
	if e.files.Mendable() {
		var x *smartengine.Engine
		o.Each, o.Mended = nil, true
		if x, err = smartengine.Read(ctx, dir, o); err == nil {
			m := newEngine(x, e.Dir)
			m.Crashed = e.Crashed
			m.judge()
			m.Hopeless = m.beyondRepair()
			e.Mended, e.Repairs = m, e.repairs(x)
		}
	}
	e.judge()
	e.addHidden()
	e.Hopeless = e.beyondRepair()
	return err
}

// beyondRepair says why no copy of the engine can be written that opens with
// all its tables and commits, "" if one can.
func (e *engine) beyondRepair() string {
	after := e.mended()
	x := after.files
	still := prose.If(after != e, ", even after all that can be repaired is repaired")
	switch {
	case e.Lost, after.Lost:
		return "LWW040: its engine has lost commits"
	case x.HasMissing && x.Opening.Cause != smartengine.NewEngine:
		return fmt.Sprintf("LWW041: %d.manifest is missing, and nothing proves that it was empty", x.MissingManifest)
	case x.Current == nil && x.Opening.Cause != smartengine.NewEngine:
		return "LWW058: CURRENT of its engine is missing"
	case !after.Opens:
		return fmt.Sprintf("LWW042: its engine does not open%s (%s)", still, x.Opening.Cause)
	case slices.ContainsFunc(after.Problems, func(p engineProblem) bool { return p.Finding == "LWW041" }):
		return "LWW041: tables of its engine are lost"
	}
	return ""
}

// addHidden adds what only the mended engine shows.
func (e *engine) addHidden() {
	if e.Mended == nil {
		return
	}
	for _, p := range e.Mended.Problems {
		if !slices.ContainsFunc(e.Problems, func(o engineProblem) bool { return o.Finding == p.Finding && o.At == p.At }) {
			p.Detail = "This shows once the rest is repaired. " + p.Detail
			e.Problems = append(e.Problems, p)
		}
	}
}
