package source

import (
	"context"
	"errors"
	"io/fs"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/kit/clutter"
)

// A host is the store of a directory with other parts of the same machine beside
// it, under their paths without the first slash: a server has its option files and
// some of its data elsewhere.
type host struct {
	store
	machine *directory
	parts   []string
}

// Beside shows files and directories of the machine whose root is given in the
// tree of a directory, as if they lay below it. What has the name of something in
// the directory is left out.
func (t *Tree) Beside(root string, parts []string) error {
	if t.kind != Directory || len(parts) == 0 {
		return nil
	}
	machine, err := openDirectory(root, t.options.faults)
	if err != nil {
		return err
	}
	h := &host{store: t.store, machine: machine.(*directory)}
	for _, p := range slices.Sorted(slices.Values(parts)) {
		first, _, _ := strings.Cut(p, "/")
		_, err := t.store.lstat(first)
		if fs.ValidPath(p) && p != "." && errors.Is(err, fs.ErrNotExist) && !h.has(p) {
			h.parts = append(h.parts, p)
		}
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	clear(t.listings)
	t.store = h
	return nil
}

// HasHostParts reports whether the tree is the data directory of a server of this machine, with its other parts.
func (t *Tree) HasHostParts() bool {
	_, ok := unpinned(t.store).(*host)
	return ok
}

// has reports whether a name is that of a part, or lies below one.
func (h *host) has(name string) bool {
	return slices.ContainsFunc(h.parts, func(p string) bool { return name == p || strings.HasPrefix(name, p+"/") })
}

// around reports whether a name is that of a directory around a part.
func (h *host) around(name string) bool {
	return slices.ContainsFunc(h.parts, func(p string) bool { return strings.HasPrefix(p, name+"/") })
}

// of returns the store that has a name.
func (h *host) of(name string) store {
	if h.has(name) || h.around(name) {
		return h.machine
	}
	return h.store
}

func (h *host) lstat(name string) (fs.FileInfo, error) { return h.of(name).lstat(name) }
func (h *host) readlink(name string) (string, error)   { return h.of(name).readlink(name) }
func (h *host) open(name string) (*extent, error)      { return h.of(name).open(name) }

func (h *host) list(name string) ([]entry, error) {
	if h.has(name) {
		return h.machine.list(name)
	}
	var out []entry
	if !h.around(name) {
		list, err := h.store.list(name)
		if err != nil || name != "." {
			return list, err
		}
		out = slices.Clone(list)
	}
	for _, p := range h.parts {
		rest, ok := strings.CutPrefix(p, name+"/")
		if name == "." {
			rest, ok = p, true
		}
		first, _, _ := strings.Cut(rest, "/")
		if !ok || slices.ContainsFunc(out, func(e entry) bool { return e.name == first }) {
			continue
		}
		if info, err := h.machine.lstat(path.Join(name, first)); err == nil {
			out = append(out, entry{first, info.Mode().Type()})
		}
	}
	return sortEntries(out), nil
}

func (h *host) walk(ctx context.Context, skip func(string) bool, visit func(item)) error {
	if err := h.store.walk(ctx, skip, visit); err != nil {
		return err
	}
	for _, p := range h.parts {
		info, err := h.machine.lstat(p)
		if err != nil {
			visit(item{name: p, err: err})
			continue
		}
		visit(item{name: p, mode: info.Mode().Type(), info: info})
		if !info.IsDir() {
			continue
		}
		below, err := h.machine.root.OpenRoot(filepath.FromSlash(p))
		if err == nil {
			err = (&directory{root: below}).walk(ctx, clutter.Is, func(it item) {
				it.name = join(p, it.name)
				visit(it)
			})
			below.Close()
		}
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}
		if err != nil {
			visit(item{name: p, mode: fs.ModeDir, err: err})
		}
	}
	return nil
}

func (h *host) close() error { return errors.Join(h.store.close(), h.machine.close()) }
