package repair

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"time"

	_ "modernc.org/sqlite" // the SQL steps

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/input/source"
	"github.com/lastwrite/lastwrite/kit/fileuri"
	"github.com/lastwrite/lastwrite/kit/private"
)

// Inputs gives access to the nodes that a plan names: the files of a node,
// rooted at its directory.
type Inputs map[string]fs.FS

// Marker is the file that is in the output until it is complete.
const Marker = "INCOMPLETE-DO-NOT-USE"

// NewDir makes a directory whole or not at all: fill writes into a sibling of
// out, which is synced and gets its name at the end. On any error nothing is left
// behind.
func NewDir(out string, fill func(dir string) error) (err error) {
	if _, err := os.Lstat(out); err == nil {
		return fmt.Errorf("%s already exists; lastwrite does not overwrite it", out)
	} else if !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	out = filepath.Clean(out)
	parent := filepath.Dir(out)
	dir, err := os.MkdirTemp(parent, filepath.Base(out)+".partial-*")
	if err != nil {
		return err
	}
	defer func() {
		if err != nil {
			err = errors.Join(err, os.RemoveAll(dir))
		}
	}()
	if err := fill(dir); err != nil {
		return err
	}
	private.HandOverTree(dir)
	if err := syncTree(dir); err != nil {
		return err
	}
	if err := os.Rename(dir, out); err != nil {
		return err
	}
	return syncDir(parent)
}

// Execute carries a plan out into the directory out, which must not exist. It
// calls finish on what it wrote, to add notes and to check the result. add is
// told how many bytes of the inputs were copied. A process that is killed leaves
// a directory whose name and content say that it is not complete.
func Execute(ctx context.Context, f *File, in Inputs, out string, add func(n int64), finish func(dir string) error) error {
	return NewDir(out, func(dir string) error {
		w := &writer{dir: dir, in: in, add: add, syncs: true}
		return w.execute(ctx, f, finish)
	})
}

// Try carries a plan out into an empty temporary directory. It syncs nothing, because nothing there is kept.
func Try(ctx context.Context, f *File, in Inputs, dir string, finish func(dir string) error) error {
	w := &writer{dir: dir, in: in, add: func(int64) {}}
	return w.execute(ctx, f, finish)
}

func (w *writer) execute(ctx context.Context, f *File, finish func(dir string) error) (err error) {
	if err := os.WriteFile(filepath.Join(w.dir, Marker), []byte("lastwrite was still writing this directory.\n"), 0o600); err != nil {
		return err
	}
	if w.root, err = os.OpenRoot(w.dir); err != nil {
		return err
	}
	defer w.root.Close()

	if free, err := source.FreeSpace(w.dir); err == nil { // not every file system tells
		if err := w.checkSpace(f.Plan.Steps, free); err != nil {
			return err
		}
	}
	for i, s := range f.Plan.Steps {
		if err := ctx.Err(); err != nil {
			return err
		}
		if err := w.step(ctx, s); err != nil {
			return fmt.Errorf("step %d (%s %s): %w", i+1, s.Op, path.Join(s.Node, s.File), err)
		}
	}

	if err := finish(w.dir); err != nil {
		return err
	}
	return w.root.Remove(Marker)
}

// A writer creates the files of one output.
type writer struct {
	root *os.Root
	dir  string
	in   Inputs
	add  func(n int64)

	syncs   bool
	lastDir string // of the last file, so it exists
}

func nativePath(name string) string { return filepath.FromSlash(source.NativeName(name)) }

func (w *writer) step(ctx context.Context, s analyze.Step) error {
	name := nativePath(path.Join(s.Node, s.File))
	switch s.Op {
	case analyze.LeaveOut:
		return nil
	case analyze.SQL:
		return w.sql(ctx, name, s.SQL)
	case analyze.Archive:
		return w.archive(name, s.Members)
	case analyze.Copy, analyze.Cut, analyze.Assemble, analyze.Write:
	default:
		return fmt.Errorf("unknown operation %q", s.Op)
	}

	// The steps that install a copy give its files the modes that their server needs.
	return w.create(name, func(f *os.File) error {
		for _, p := range s.Parts {
			if err := w.part(ctx, f, p); err != nil {
				return err
			}
		}
		return nil
	})
}

// create writes a new file.
func (w *writer) create(name string, fill func(*os.File) error) error {
	if dir := filepath.Dir(name); dir != "." && dir != w.lastDir {
		w.lastDir = dir
		if err := w.root.MkdirAll(dir, 0o700); err != nil && strings.Contains(dir, ":") {
			return fmt.Errorf("%w\nFAT, exFAT and Windows shares allow no colon in a name: write to another disk", err)
		} else if err != nil {
			return err
		}
	}
	f, err := w.root.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, private.FileMode)
	if err != nil {
		return err
	}
	err = fill(f)
	if err == nil && w.syncs {
		err = f.Sync()
	}
	return errors.Join(err, f.Close())
}

func (w *writer) part(ctx context.Context, f *os.File, p analyze.Part) error {
	if p.Large != nil {
		return p.Large.Write(f)
	}
	if p.Node == "" {
		_, err := f.Write(p.Data)
		return err
	}
	node, ok := w.in[p.Node]
	if !ok {
		return fmt.Errorf("node %s is not among the inputs", p.Node)
	}
	src, err := node.Open(p.File)
	if err != nil {
		return err
	}
	defer src.Close()
	return source.Copy(ctx, f, src, p.Offset, p.Length, w.add)
}

// sql runs statements on a SQLite file of the output, as one transaction, and
// folds its write-ahead log into it.
func (w *writer) sql(ctx context.Context, name string, statements []string) (err error) {
	if _, err := w.root.Stat(name); err != nil {
		return err
	}
	uri, err := fileuri.Of(filepath.Join(w.dir, name), nil)
	if err != nil {
		return err
	}
	db, err := sql.Open("sqlite", uri)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, db.Close()) }()
	db.SetMaxOpenConns(1)
	if _, err := db.ExecContext(ctx, "PRAGMA trusted_schema=OFF"); err != nil {
		return err
	}
	tx, err := db.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	for _, s := range statements {
		if _, err := tx.ExecContext(ctx, s); err != nil {
			return errors.Join(err, tx.Rollback())
		}
	}
	if err := tx.Commit(); err != nil {
		return err
	}
	_, err = db.ExecContext(ctx, "PRAGMA wal_checkpoint(TRUNCATE)")
	return err
}

// archive packs files that earlier steps made into a tar.gz. Times are zero,
// so that the same plan gives the same bytes.
func (w *writer) archive(name string, members []analyze.Member) error {
	return w.create(name, func(f *os.File) error {
		z := gzip.NewWriter(f)
		t := tar.NewWriter(z)
		for _, m := range members {
			if err := w.member(t, m); err != nil {
				return err
			}
		}
		return errors.Join(t.Close(), z.Close())
	})
}

func (w *writer) member(t *tar.Writer, m analyze.Member) error {
	header := &tar.Header{Name: m.Name, Mode: 0o600, Size: int64(len(m.Data)), ModTime: time.Unix(0, 0), Typeflag: tar.TypeReg}
	var r io.Reader = bytes.NewReader(m.Data)
	if m.Data == nil {
		f, err := w.root.Open(nativePath(path.Join(m.Node, m.File)))
		if err != nil {
			return err
		}
		defer f.Close()
		info, err := f.Stat()
		if err != nil {
			return err
		}
		header.Size, r = info.Size(), f
	}
	if err := t.WriteHeader(header); err != nil {
		return err
	}
	_, err := io.Copy(t, r)
	return err
}

// syncTree syncs every directory of the output, the deepest first.
func syncTree(dir string) error {
	var dirs []string
	err := filepath.WalkDir(dir, func(p string, d fs.DirEntry, err error) error {
		if err == nil && d.IsDir() {
			dirs = append(dirs, p)
		}
		return err
	})
	slices.Reverse(dirs)
	for _, d := range dirs {
		err = errors.Join(err, syncDir(d))
	}
	return err
}
