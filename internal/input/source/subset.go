package source

import (
	"context"
	"io/fs"
	"path"
	"slices"
)

// Subset returns the tree of some files and directories of t, under the same paths. Reading it costs nothing for
// the others. It must not be used after t is closed.
func (t *Tree) Subset(names []string) *Tree {
	s := &subset{store: t.store, selected: map[string]bool{}, parents: map[string][]entry{".": nil}}
	for _, name := range slices.Sorted(slices.Values(names)) {
		s.add(name)
	}
	for dir, list := range s.parents {
		s.parents[dir] = sortEntries(list)
	}
	out := newTree(t.path, t.options)
	out.kind = t.kind
	out.store = s
	for _, stranger := range t.Strangers() {
		if s.contains(stranger.Path) {
			out.report(stranger)
		}
	}
	return out
}

type subset struct {
	store
	selected map[string]bool
	parents  map[string][]entry // the listings of the directories above the selected paths
}

func (s *subset) add(name string) {
	info, err := s.lstat(name)
	if err != nil || s.contains(name) {
		return
	}
	s.selected[name] = true
	for mode := info.Mode().Type(); name != "."; mode = fs.ModeDir {
		dir := path.Dir(name)
		siblings, isKnown := s.parents[dir]
		s.parents[dir] = append(siblings, entry{path.Base(name), mode})
		if isKnown {
			return
		}
		name = dir
	}
}

func (s *subset) contains(name string) bool {
	for !s.selected[name] && name != path.Dir(name) {
		name = path.Dir(name)
	}
	return s.selected[name]
}

func (s *subset) close() error       { return nil }
func (s *subset) container() *extent { return nil }

func (s *subset) list(name string) ([]entry, error) {
	if s.contains(name) {
		return s.store.list(name)
	}
	if list, ok := s.parents[name]; ok {
		return list, nil
	}
	return nil, fs.ErrNotExist
}

func (s *subset) walk(ctx context.Context, skip func(string) bool, visit func(item)) error {
	for todo := []string{"."}; len(todo) > 0 && ctx.Err() == nil; todo = todo[1:] {
		list, err := s.list(todo[0])
		if err != nil {
			visit(item{name: todo[0], mode: fs.ModeDir, err: err})
		}
		for _, e := range list {
			it := item{name: join(todo[0], e.name), mode: e.mode}
			it.info, it.err = s.lstat(it.name)
			visit(it)
			if e.mode.IsDir() && it.err == nil && !skip(it.name) {
				todo = append(todo, it.name)
			}
		}
	}
	return context.Cause(ctx)
}
