package galera

import (
	"context"
	"io/fs"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/mysql/ddllog"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
	"github.com/lastwrite/lastwrite/parse/mysql/mariabackup"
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
	node    *state.Model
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
	m, ok := n.Model.(*state.Model)
	if !ok || m.Arbitrator {
		return nil, nil
	}

	// Without a system tablespace or Galera, the directory is only a collection of table files.
	if m.Engine.Missing && !showsGalera(m) && m.IsStandalone() {
		return nil, nil
	}

	return openStorage(m, ctx, k)
}

// OpenDataDirectory is OpenStorage for a directory that shows no sign of Galera.
func (k KeyFiles) OpenDataDirectory(ctx context.Context, fsys fs.FS, data string) (*Storage, error) {
	d, err := ondisk.ListDirectory(ctx, fsys, data)
	if err != nil {
		return nil, err
	}
	m := &state.Model{Directory: d}
	return openStorage(m, ctx, k)
}

// Close closes the files.
func (s *Storage) Close() { s.release() }

// IsInBudget reports whether the analysis compares the rows of a table, which has the usual name of its tablespace.
func (s *Storage) IsInBudget(table string) bool { return s.node.RowSelection.Has(table) }

// PrefetchBudget announces that the tables within the budget will be read.
func (s *Storage) PrefetchBudget() {
	for name, file := range s.Files {
		if table, ok := state.TableOfTablespace(name); ok && s.IsInBudget(table) {
			ondisk.ReaderOf(s.node.Directory).Prefetch(file)
		}
	}
}

// WasAdded reports whether a gcache of the cluster has the ALTER TABLE that added a column.
func (s *Storage) WasAdded(database, table, column string) bool {
	return s.node.RowSelection.WasAdded(database, table, column)
}

func openStorage(m *state.Model, ctx context.Context, given KeyFiles) (*Storage, error) {
	files := ondisk.ReaderOf(m.Directory)
	opened, err := files.OpenSnapshot(ctx, given)
	if err != nil {
		return nil, err
	}
	s := &Storage{
		Snapshot: opened.Snapshot, FS: files.FS, IsMySQL: opened.IsMySQL,
		Changing: m.Tables.Changing, IsChanging: m.IsChanging, release: opened.Close, node: m,
	}
	s.Files, s.Absent = m.LinkedFiles()
	if m.Engine != nil {
		s.Stale = slices.Clone(m.Engine.Older)
		qualifyStorage(m, s)
	}
	return s, nil
}

// qualifyStorage adds what only the files beside InnoDB show.
func qualifyStorage(m *state.Model, s *Storage) {
	if m.Backup != nil {
		for _, d := range m.Backup.Defects {
			if d.Kind == mariabackup.Inconsistent {
				s.Doubts = append(s.Doubts, d.Text)
			}
		}
	}
	if m.Condition == state.Incomplete {
		s.Doubts = append(s.Doubts, "tables may be missing or from different nodes: "+prose.Clause(m.Why))
	}
	switch e := m.Engine; {
	case s.Unrecovered != "":
	case len(e.Holes) > 0:
		s.PositionDoubt = "its recovery rolls back " + prose.Places("seqno", e.Holes)
	case !m.PositionMayLag():
	case m.Span.Exact():
		s.Position.Seqno = int64(m.Span.Floor.LastProven())
	default:
		s.PositionDoubt = "InnoDB may not have recorded the last seqno"
	}
}
