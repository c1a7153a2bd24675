package source

import (
	"io/fs"
	"path"

	"github.com/lastwrite/lastwrite/internal/kit/clutter"
)

// LostAndFound returns the content of lost+found in a directory, which the tree shows as empty. A recovery keeps the
// former files of a mount point there. The result is valid while the tree is open.
func (t *Tree) LostAndFound(dir string) fs.FS {
	inner := newTree(t.path, t.options)
	inner.kind, inner.store = t.kind, subdirectory{t.store, path.Join(dir, clutter.LostAndFound)}
	return inner.FS()
}

// A subdirectory is a store from one of its directories on, as far as FS uses it.
type subdirectory struct {
	store
	dir string
}

func (s subdirectory) list(name string) ([]entry, error) { return s.store.list(path.Join(s.dir, name)) }
func (s subdirectory) open(name string) (*extent, error) { return s.store.open(path.Join(s.dir, name)) }

func (s subdirectory) lstat(name string) (fs.FileInfo, error) {
	return s.store.lstat(path.Join(s.dir, name))
}

func (s subdirectory) readlink(name string) (string, error) {
	return s.store.readlink(path.Join(s.dir, name))
}
