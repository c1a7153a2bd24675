package source

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"io"
	"io/fs"
	"maps"
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/cowsql"
)

const (
	maxPinnedFiles = 4096      // each keeps a descriptor
	maxPinnedBytes = 128 << 20 // of open segments; a server has about three of 8 MiB
	pinAttempts    = 20
)

// pinned is a store that shows the Raft log of one directory as it was at one moment. A running server appends to its open
// segments, truncates and renames them (cowsql/raft src/uv_finalize.c uvFinalizeWorkCb), and deletes old files after a snapshot.
// Closed segments and snapshots never change, so an open descriptor preserves them. Open segments are kept in memory.
type pinned struct {
	store
	dir   string
	files map[string]*extent
}

// PinRaftLog keeps the segments and snapshots in dir readable as they are now, whatever their server does next.
// If that fails, they are read from the disk, and their readers report what is wrong. Call it before other goroutines use the tree.
func (t *Tree) PinRaftLog(dir string) {
	if t.kind != Directory {
		return
	}

	for range pinAttempts {
		p := &pinned{store: t.store, dir: dir, files: map[string]*extent{}}
		err := p.openFiles()
		if err == nil && len(p.files) > 0 && p.copyOpenSegments() == nil {
			t.store = p
			delete(t.listings, dir)
			return
		}

		p.release()
		if !errors.Is(err, fs.ErrNotExist) && !errors.Is(err, errLogChanged) {
			return
		}
	}
}

var (
	errLogChanged  = errors.New("the log changed while it was opened")
	errLogTooLarge = errors.New("the log is too large to be kept open")
)

// covers reports whether a name belongs to the log. The metadata files keep their names, and a later term fits an earlier log.
func (p *pinned) covers(name string) bool {
	kinds := []cowsql.FileKind{cowsql.KindClosed, cowsql.KindOpen, cowsql.KindSnapshotMeta, cowsql.KindSnapshotData, cowsql.KindTemporary}
	return path.Dir(name) == p.dir && slices.Contains(kinds, raftName(name).Kind)
}

func raftName(name string) cowsql.Name { return cowsql.ParseName(path.Base(name)) }

func (p *pinned) namesOnDisk() ([]string, error) {
	list, err := p.store.list(p.dir)
	return lists.Where(lists.Map(list, func(e entry) string { return join(p.dir, e.name) }), p.covers), err
}

func (p *pinned) openFiles() error {
	names, err := p.namesOnDisk()
	if err != nil || len(names) == 0 {
		return err
	}
	if len(names) > maxPinnedFiles {
		return errLogTooLarge
	}

	for _, name := range names {
		x, err := p.store.open(name)
		if err != nil {
			return err
		}
		p.files[name] = x
	}

	// A listing can miss a file that is being renamed.
	again, err := p.namesOnDisk()
	if err == nil && !slices.Equal(names, again) {
		return errLogChanged
	}
	return err
}

// copyOpenSegments takes the newest first: if that has entries, the earlier ones are complete, so the copies have no gap.
func (p *pinned) copyOpenSegments() error {
	names := lists.Where(slices.Collect(maps.Keys(p.files)), func(name string) bool { return raftName(name).Kind == cowsql.KindOpen })
	slices.SortFunc(names, func(a, b string) int { return cmp.Compare(raftName(b).Counter, raftName(a).Counter) })

	left := int64(maxPinnedBytes)
	for _, name := range names {
		x := p.files[name]
		if left -= x.size; left < 0 {
			return errLogTooLarge
		}

		content, err := readOpenSegment(x)
		if err != nil {
			return err
		}
		_ = x.close() // it was only read
		p.files[name] = &extent{name: name, parts: bytes.NewReader(content), size: x.size, info: x.info}
	}
	return nil
}

// readOpenSegment returns a segment without a write that is under way. Such a write looks like damage, but a later reading gets past it.
func readOpenSegment(x *extent) ([]byte, error) {
	content := make([]byte, x.size)
	var firstStop int64
	for attempt := range pinAttempts {
		n, err := x.ReadAt(content, 0)
		if err != nil && !errors.Is(err, io.EOF) {
			return nil, err
		}
		clear(content[n:]) // the server has closed it, and truncated its zeros

		s, err := cowsql.ReadSegment(bytes.NewReader(content), nil, x.name, x.size)
		switch {
		case err != nil, s.Stop == cowsql.EndOfFile, s.NonZero < 0:
			return content, err
		case attempt == 0:
			firstStop = s.StopAt
		case s.StopAt > firstStop:
			clear(content[s.StopAt:])
			return content, nil
		}
	}
	return content, nil // the damage is real
}

func (p *pinned) list(name string) ([]entry, error) {
	list, err := p.store.list(name)
	if err != nil || name != p.dir {
		return list, err
	}

	list = lists.Where(list, func(e entry) bool { return !p.covers(join(name, e.name)) })
	for file := range p.files {
		list = append(list, entry{name: path.Base(file)})
	}
	return sortEntries(list), nil
}

func (p *pinned) lstat(name string) (fs.FileInfo, error) {
	if !p.covers(name) {
		return p.store.lstat(name)
	}
	if x := p.files[name]; x != nil {
		return x.info, nil
	}
	return nil, fs.ErrNotExist
}

func (p *pinned) open(name string) (*extent, error) {
	if !p.covers(name) {
		return p.store.open(name)
	}
	if p.files[name] == nil {
		return nil, fs.ErrNotExist
	}

	shared := *p.files[name]
	shared.closes = false
	return &shared, nil
}

// walk visits the files of the log last.
func (p *pinned) walk(ctx context.Context, skip func(string) bool, visit func(item)) error {
	isReached := false
	err := p.store.walk(ctx, skip, func(it item) {
		isReached = isReached || path.Dir(it.name) == p.dir
		if !p.covers(it.name) {
			visit(it)
		}
	})
	if err != nil || !isReached {
		return err
	}

	for _, name := range slices.Sorted(maps.Keys(p.files)) {
		visit(item{name: name, info: p.files[name].info})
	}
	return nil
}

func (p *pinned) release() {
	for _, x := range p.files {
		_ = x.close() // it was only read
	}
}

func (p *pinned) close() error {
	p.release()
	return p.store.close()
}

// unpinned returns the store with the present state of all files.
func unpinned(s store) store {
	if p, ok := s.(*pinned); ok {
		return unpinned(p.store)
	}
	return s
}
