package ondisk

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
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/mysql/optionfile"
	"github.com/lastwrite/lastwrite/parse/wesql/smartengine"
)

// An Engine is what the smartengine directory says.
type Engine struct {
	Dir        string          `json:"dir"`
	Opens      bool            `json:"opens"`
	Error      string          `json:"error"` // the server's words if it does not open
	Problems   []EngineProblem `json:"problems"`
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
	Repairs    []RepairedFile  `json:"repairs"`
	Hopeless   string          `json:"hopeless"`         // why no copy can be made whole, "" if one can
	Mended     *Engine         `json:"mended,omitempty"` // as it would be with its repairs, nil if there are none

	Files *smartengine.Engine `json:"-"` // while it is read
}

// An EngineProblem is one thing that is wrong with the engine's files.
type EngineProblem struct {
	Finding string     `json:"finding"`
	At      parse.Span `json:"at"`
	Quote   string     `json:"quote"`
	Detail  prose.Text `json:"detail"`
}

// findEngine returns the directory of the engine: as configured, else in the
// data directory.
func (m *Model) findEngine() (dir, wal string) {
	dir = m.In("smartengine")
	if v := m.Conf.WeSQL.EngineDataDir; v.Set && strings.Contains(v.V, "/") && !m.Dirs[dir] {
		if at, ok := optionfile.Below(m.FS, ".")(v.V + "/CURRENT"); ok {
			dir = path.Dir(at)
		}
	}
	return dir, m.findWALDir(dir)
}

// TableWithoutEngine returns the definition of a table that only the absent engine can have the rows of, "" if there is none.
// InnoDB writes no .sdi files, and the other engines keep their rows next to them.
func (m *Model) TableWithoutEngine() string {
	if m.Layout != LayoutServer || m.Engine != nil || m.Logger() {
		return ""
	}

	files := m.Below(m.Data)
	return lists.First(files, func(name string) bool {
		dir := path.Dir(name)
		isOfApplication := path.Dir(dir) == m.Data && !slices.Contains([]string{"mysql", "performance_schema", "sys"}, path.Base(dir))
		if path.Ext(name) != ".sdi" || !isOfApplication {
			return false
		}

		table := name[:max(len(dir), strings.LastIndexByte(name, '_'))] // TABLE_ID.sdi
		return !slices.ContainsFunc([]string{".MYD", ".CSV", ".ARZ"}, func(extension string) bool { return m.Has(table + extension) })
	})
}

// findWALDir returns the directory of the engine's write-ahead logs: of those that
// hold any, the one whose path ends most like the configured one, then the first by
// name. It returns engineDir if none has the configured name.
func (m *Model) findWALDir(engineDir string) string {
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

func (m *Model) readEngine(ctx context.Context, deep bool) error {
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
	if s := m.Store; s != nil && Depth(s.Dir) >= 2 {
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
		d.Span = e.Span(d.Span)
		m.Damage = append(m.Damage, d)
	}
	e.Crashed = rows != 0 // a shutdown leaves empty batches only
	return errors.Join(err, e.readMended(ctx, sub, o))
}

// newEngine is what was read of an engine, without a judgement.
func newEngine(x *smartengine.Engine, dir string) *Engine {
	e := &Engine{Files: x, Dir: dir, Opens: x.Opening.Opens, Tables: max(len(x.Subtables)-1, 0), Local: len(x.DataFiles) > 0, Sequence: x.Sequence}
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

// Span moves a place of the engine into the node.
func (e *Engine) Span(s parse.Span) parse.Span {
	s.File = path.Join(e.Dir, s.File)
	return s
}

// rows takes over the raft rows that a start finds.
func (e *Engine) rows() {
	s := e.Files.Recovered
	e.HasRows = e.Files.Newest.Info != nil
	if x := s.Info; x != nil {
		e.Info = &raftRows{e.Span(s.InfoAt), *x, "smartengine"}
	}
	if x := s.Applier; x != nil {
		e.HasApplied, e.Applied, e.Workers, e.AppliedAt = true, max(x.ApplyIndex, s.Highest), x.Workers, e.Span(s.ApplierAt)
	}
	for _, t := range e.Files.Prepared {
		if t.XID.MySQL {
			e.Prepared = append(e.Prepared, t.XID.Number)
			if e.PreparedAt.File == "" {
				e.PreparedAt = parse.Span{File: path.Join(e.Dir, t.File), Offset: t.Offset, Field: "prepare"}
			}
		}
	}
}

// A RepairedFile is one file of the engine as a plan writes it.
type RepairedFile struct {
	Name    string         `json:"name"` // in the directory of the engine
	Op      analyze.StepOp `json:"op"`
	Because prose.Text     `json:"because"`
	Parts   []analyze.Part `json:"parts"` // those of the node have self as theirs
	Lines   []string       `json:"lines"` // its text, where that is short; null where only the parts have it
}

// Self stands for the node itself in the parts of a repairedFile.
const Self = "self"

// AfterMending is the engine as a plan writes it: itself if there is nothing to mend.
func (e *Engine) AfterMending() *Engine {
	for e.Mended != nil {
		e = e.Mended
	}
	return e
}

// readMended reads the engine again as it is with its repairs: it names only the first
// thing that keeps it from opening, and without its tables it does not tell what they need.
func (e *Engine) readMended(ctx context.Context, dir fs.FS, o smartengine.Options) error {
	if !e.Files.Mendable() {
		return nil
	}
	o.Each, o.Mended = nil, true
	x, err := smartengine.Read(ctx, dir, o)
	if err == nil {
		e.Mended = newEngine(x, e.Dir)
		e.Mended.Crashed = e.Crashed
	}
	return err
}

// MendedEngine is the node with its engine as a plan writes it.
func (m *Model) MendedEngine() *Model {
	x := *m
	if x.Engine != nil {
		x.Engine = x.Engine.AfterMending()
	}
	return &x
}
