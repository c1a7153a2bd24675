package galera

import (
	"context"
	"io/fs"
	"path"
	"slices"
	"strings"
	"sync"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/internal/format/mariabackup"
	"github.com/lastwrite/lastwrite/parse/ddllog"
	"github.com/lastwrite/lastwrite/parse/innodb"
)

// Storage is the open InnoDB of a data directory.
type Storage struct {
	*innodb.Snapshot
	FS fs.FS
	// Files maps names relative to the data directory to paths in FS. It includes the files that links lead to.
	Files   map[string]string
	Absent  []string // links to databases that were not provided
	Stale   []string // the files that lack changes from before the checkpoint
	IsMySQL bool     // MySQL 8
	// Changing has the tables of interrupted schema changes, which may have no file of their name.
	Changing []ddllog.Target
	// IsChanging reports whether the next start completes or reverts a schema change of a file's table.
	IsChanging func(file string) bool
	// PositionDoubt says why the rows may not be exactly those of Position, "" if they are.
	PositionDoubt string

	engine *engineFiles
}

// OpenStorage opens the data directory of a node. The result is nil if it is no database node of this family.
func OpenStorage(ctx context.Context, n *analyze.Node) (*Storage, error) {
	return KeyFiles(nil).OpenStorage(ctx, n)
}

// OpenStorage is like the function, with more keys than the input has.
func (k KeyFiles) OpenStorage(ctx context.Context, n *analyze.Node) (*Storage, error) {
	m, ok := n.Model.(*model)
	if !ok || m.Arbitrator {
		return nil, nil
	}
	return m.openStorage(ctx, k)
}

// OpenDataDirectory is OpenStorage for a directory that shows no sign of Galera.
//
// Deprecated: use KeyFiles.OpenDataDirectory.
func OpenDataDirectory(ctx context.Context, fsys fs.FS, data string) (*Storage, error) {
	return KeyFiles(nil).OpenDataDirectory(ctx, fsys, data)
}

// OpenDataDirectory is OpenStorage for a directory that shows no sign of Galera.
func (k KeyFiles) OpenDataDirectory(ctx context.Context, fsys fs.FS, data string) (*Storage, error) {
	tree, err := analyze.NewTree(ctx, fsys)
	if err != nil {
		return nil, err
	}
	m := &model{FS: fsys, Data: data, Tree: tree}
	m.Layout = readLayout(fsys, data, percona)
	m.findBackup()
	m.linkPlaces()
	if _, err := m.readDDLLog(); err != nil {
		return nil, err
	}
	return m.openStorage(ctx, k)
}

// Close closes the files.
func (s *Storage) Close() { s.engine.close() }

func (m *model) openStorage(ctx context.Context, given KeyFiles) (*Storage, error) {
	f, err := m.openEngine()
	s := &Storage{FS: m.FS, Files: map[string]string{}, IsMySQL: len(f.Dictionary) > 0, Changing: m.Tables.Changing, IsChanging: m.isChanging, engine: f}
	settled := int64(-1)
	if m.Engine != nil {
		settled, s.Stale = m.Engine.Settled, slices.Clone(m.Engine.Older)
	}
	o := innodb.Options{PageSize: int(m.Layout.Server.PageSize.V), Release: m.release(), Histories: m.namedHistories()}
	o.KeyFiles = sync.OnceValue(func() [][]byte { return slices.Concat(given, m.keyFiles()) })
	o.LogKeys = func() [][]byte { return KeyFiles(o.KeyFiles()).logKeys() }
	o.Resolve = (&resolver{model: m, position: &settled}).resolve
	hasNoLog := len(f.Log) == 0 || f.Log[0].Size == 0
	isPrepared := hasNoLog && m.Backup != nil && m.Backup.Prepared
	if hasNoLog && m.View != nil { // see emptiedLog
		f.Log = nil
	}
	if err == nil && m.Engine != nil && m.Engine.encrypted() { // the analysis decrypts no pages
		settled, err = settledSeqno(ctx, f.Files, o)
	}
	if err == nil {
		s.Snapshot, err = innodb.OpenSnapshot(ctx, f.Files, o, isPrepared)
	}
	if err != nil {
		s.Close()
		return nil, err
	}
	if file := m.archive(); file != "" && s.Unrecovered != "" && s.System() != nil {
		s.SetNewerFormat(path.Base(file))
	}
	if m.listFiles(s); m.Engine != nil {
		m.qualifyStorage(s)
	}
	return s, nil
}

// settledSeqno returns the position of InnoDB without its prepared transactions.
func settledSeqno(ctx context.Context, files innodb.Files, o innodb.Options) (int64, error) {
	o.Resolve = nil
	r, err := innodb.Recover(ctx, files, o)
	if err != nil {
		return -1, err
	}
	return r.Settled.Seqno, nil
}

// qualifyStorage adds what only the files beside InnoDB show.
func (m *model) qualifyStorage(s *Storage) {
	if m.Backup != nil {
		for _, d := range m.Backup.Defects {
			if d.Kind == mariabackup.Inconsistent {
				s.Doubts = append(s.Doubts, d.Text)
			}
		}
	}
	if m.Condition == incomplete {
		s.Doubts = append(s.Doubts, "tables may be missing or from different nodes: "+prose.Clause(m.Why))
	}
	switch e := m.Engine; {
	case s.Unrecovered != "":
	case len(e.Holes) > 0:
		s.PositionDoubt = "its recovery rolls back " + prose.Places("seqno", e.Holes)
	case e.UndoErased && m.Span.Exact():
		s.Position.Seqno = int64(m.Span.Floor.LastProven())
	case e.UndoErased && m.Span.Known:
		s.PositionDoubt = "a truncated undo tablespace may have held a later seqno"
	case e.Exact && e.Clean && e.UUID == s.Position.UUID: // see addFinalCreateSelects
		s.Position.Seqno = max(s.Position.Seqno, e.Seqno)
	}
}

func (m *model) listFiles(s *Storage) {
	for name := range m.sizes() {
		s.Files[name] = m.Layout.data(name)
	}
	for _, p := range m.Layout.Places {
		switch {
		case p.Holds == aTable && p.Given != "":
			s.Files[strings.Replace(p.Link, ".isl", ".ibd", 1)] = p.Given
		case p.Holds != aDatabase:
		case p.Given == "":
			s.Absent = append(s.Absent, p.Link)
		default:
			for _, name := range m.in(p.Given) {
				s.Files[path.Join(p.Link, name)] = path.Join(p.Given, name)
			}
		}
	}
}
