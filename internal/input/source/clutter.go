package source

import (
	"context"
	"maps"
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/internal/kit/clutter"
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
