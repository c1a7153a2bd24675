package source

import (
	"context"
	"io/fs"
	"maps"
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/kit/clutter"
)

// Clutter returns the paths that were left out of the listings so far, sorted.
func (t *Tree) Clutter() []string {
	t.mu.Lock()
	defer t.mu.Unlock()
	return slices.Sorted(maps.Keys(t.clutter))
}

// omits reports whether a path is clutter, and records it if so. The directory lost+found stays, and appears empty.
func (t *Tree) omits(name string) bool {
	if !clutter.Is(name) || path.Base(name) == clutter.LostAndFound {
		return false
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	t.clutter[name] = true
	return true
}

// walk is store.walk without clutter.
func (t *Tree) walk(ctx context.Context, skip func(dir string) bool, visit func(item)) error {
	return t.store.walk(ctx, func(dir string) bool { return clutter.Is(dir) || skip(dir) }, func(it item) {
		if !t.omits(it.name) {
			visit(it)
		}
	})
}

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
