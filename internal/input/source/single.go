package source

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
)

// OpenFile opens a regular file as a tree that holds nothing else. The error is
// an *InputError if it can't be read. Errors and reports call it name.
func OpenFile(path, name string, o Options) (*Tree, error) {
	path, err := filepath.EvalSymlinks(path)
	if err != nil {
		return nil, inputError(name, err)
	}
	dir, err := openDirectory(filepath.Dir(path), o.faults)
	if err != nil {
		return nil, err
	}
	t := newTree(name, o)
	t.kind, t.store = File, &single{directory: dir.(*directory), names: []string{filepath.Base(path)}}
	return t, nil
}

// AddNeighbour shows a further file of the same directory in a tree from OpenFile.
func (t *Tree) AddNeighbour(name string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if s, ok := t.store.(*single); ok && !slices.Contains(s.names, name) {
		s.names = append(s.names, name)
		slices.Sort(s.names)
		clear(t.listings)
	}
}

// StreamName is the name of the single file in a tree from OpenReader.
const StreamName = "text"

// OpenReader opens what a stream holds as OpenFile opens a file. It is kept in
// Options.TempDir until the tree is closed.
func OpenReader(r io.Reader, name string, o Options) (*Tree, error) {
	dir, err := os.MkdirTemp(o.TempDir, "lastwrite-")
	if err != nil {
		return nil, err
	}
	err = keep(r, filepath.Join(dir, StreamName))
	if diskFull(err) {
		err = &InputError{name, DiskFull, fmt.Errorf("no space is left in %s", Printable(dir))}
	}
	var t *Tree
	if err == nil {
		t, err = OpenFile(filepath.Join(dir, StreamName), name, o)
	}
	if err != nil {
		os.RemoveAll(dir)
		return nil, err
	}
	t.store.(*single).temporary = dir
	return t, nil
}

// Unpack opens the single file of a tree from OpenReader as an archive, with the errors of
// Open. If it returns a tree, closing that one closes t.
func (t *Tree) Unpack(ctx context.Context) (*Tree, error) {
	unpacked, err := t.OpenMember(ctx, StreamName, t.path)
	if unpacked != nil {
		a := unpacked.store.(*archive)
		cmp.Or(a.outer, a).release = t.Close
	}
	return unpacked, err
}

// keep writes a stream into a new file.
func keep(r io.Reader, file string) error {
	f, err := os.OpenFile(file, os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	_, err = io.Copy(f, r)
	return errors.Join(err, f.Close())
}

// single is the store of one file, or of the files of a rotated log: their directory without the others.
type single struct {
	*directory
	names     []string // sorted
	temporary string   // directory to remove at the end, "" for none
}

func (s *single) close() error {
	err := s.directory.close()
	if s.temporary != "" {
		err = errors.Join(err, os.RemoveAll(s.temporary))
	}
	return err
}

func (s *single) list(name string) ([]entry, error) {
	if name != "." {
		return nil, fs.ErrNotExist
	}

	var entries []entry
	err := s.walk(context.Background(), nil, func(it item) { entries = append(entries, entry{it.name, it.mode}) })
	return entries, err
}

func (s *single) lstat(name string) (fs.FileInfo, error) {
	if name != "." && !slices.Contains(s.names, name) {
		return nil, fs.ErrNotExist
	}
	return s.directory.lstat(name)
}

func (s *single) open(name string) (*extent, error) {
	if !slices.Contains(s.names, name) {
		return nil, fs.ErrNotExist
	}
	return s.directory.open(name)
}

func (s *single) walk(_ context.Context, _ func(string) bool, visit func(item)) error {
	for _, name := range s.names {
		info, err := s.directory.lstat(name)
		if err != nil {
			return err
		}
		visit(item{name: name, mode: info.Mode().Type(), info: info})
	}
	return nil
}
