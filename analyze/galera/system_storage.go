package galera

import (
	"context"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/internal/ondisk"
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

	release func()
}

// KeyFiles are the contents of files of file_key_management that are not encrypted themselves.
// They decrypt the redo log and pages, and go nowhere else.
type KeyFiles [][]byte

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

	// Without a system tablespace or Galera, the directory is only a collection of table files.
	if m.Engine.Missing && !m.showsGalera() && m.isStandalone() {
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
	d, err := ondisk.ListDirectory(ctx, fsys, data)
	if err != nil {
		return nil, err
	}
	m := &model{Directory: d}
	return m.openStorage(ctx, k)
}

// Close closes the files.
func (s *Storage) Close() { s.release() }

func (m *model) openStorage(ctx context.Context, given KeyFiles) (*Storage, error) {
	files := ondisk.ReaderOf(m.Directory)
	opened, err := files.OpenSnapshot(ctx, given)
	if err != nil {
		return nil, err
	}
	s := &Storage{
		Snapshot: opened.Snapshot, FS: files.FS, Files: map[string]string{}, IsMySQL: opened.IsMySQL,
		Changing: m.Tables.Changing, IsChanging: m.IsChanging, release: opened.Close,
	}
	if m.listFiles(s); m.Engine != nil {
		s.Stale = slices.Clone(m.Engine.Older)
		m.qualifyStorage(s)
	}
	return s, nil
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
	case !m.positionMayLag():
	case m.Span.Exact():
		s.Position.Seqno = int64(m.Span.Floor.LastProven())
	default:
		s.PositionDoubt = "InnoDB may not have recorded the last seqno"
	}
}

func (m *model) listFiles(s *Storage) {
	for name := range m.DataFiles() {
		s.Files[name] = m.Layout.DataFile(name)
	}
	for _, p := range m.Layout.Places {
		switch {
		case p.Holds == ondisk.OneTable && p.Given != "":
			s.Files[strings.Replace(p.Link, ".isl", ".ibd", 1)] = p.Given
		case p.Holds != ondisk.OneDatabase:
		case p.Given == "":
			s.Absent = append(s.Absent, p.Link)
		default:
			for _, name := range m.FilesIn(p.Given) {
				s.Files[path.Join(p.Link, name)] = path.Join(p.Given, name)
			}
		}
	}
}
