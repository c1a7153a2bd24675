package mariabackup

import (
	"io"
	"io/fs"
	"path"
	"slices"
	"strings"
)

// A View presents a tree with an assembly in the place of its backup.
type View struct {
	under    fs.FS
	removed  map[string]bool
	added    map[string]*tablespace
	children map[string][]string // the added files of each directory
	renamed  map[string]string   // name in the view of each stored file that is presented unchanged
}

// NewView returns the view of a tree whose directory dir has the backup of an assembly.
func NewView(under fs.FS, dir string, a *Assembly) *View {
	v := &View{under: under, removed: map[string]bool{}, added: map[string]*tablespace{}, children: map[string][]string{}, renamed: map[string]string{}}
	for name, isConsumed := range a.consumed {
		v.removed[path.Join(dir, name)] = isConsumed
	}
	for name, t := range a.tablespaces {
		name = path.Join(dir, name)
		v.added[name] = t
		v.children[path.Dir(name)] = append(v.children[path.Dir(name)], name)
		if t.delta == nil {
			v.renamed[path.Join(dir, t.file)] = name
		}
	}
	return v
}

// NameOf returns the name under which the view presents a file of the tree, "" if it does not.
func (v *View) NameOf(stored string) string {
	if v.removed[stored] {
		return v.renamed[stored]
	}
	return stored
}

// Open implements fs.FS.
func (v *View) Open(name string) (fs.File, error) {
	info, err := v.Stat(name)
	switch t := v.added[name]; {
	case err != nil:
		return nil, err
	case info.IsDir():
		entries, err := v.ReadDir(name)
		if err != nil {
			return nil, err
		}
		return &directory{info: info, entries: entries}, nil
	case t != nil && t.delta == nil: // an archive may know more about its own file
		return t.fsys.Open(t.file)
	case t != nil:
		f, err := t.open()
		if err != nil {
			return nil, err
		}
		f.info = info
		return f, nil
	}
	return v.under.Open(name)
}

// Stat implements fs.StatFS.
func (v *View) Stat(name string) (fs.FileInfo, error) { return v.describe(name, fs.Stat) }

// Lstat implements fs.ReadLinkFS.
func (v *View) Lstat(name string) (fs.FileInfo, error) { return v.describe(name, fs.Lstat) }

// ReadLink implements fs.ReadLinkFS.
func (v *View) ReadLink(name string) (string, error) { return fs.ReadLink(v.under, name) }

func (v *View) describe(name string, stat func(fs.FS, string) (fs.FileInfo, error)) (fs.FileInfo, error) {
	if t := v.added[name]; t != nil {
		info, err := stat(t.fsys, t.file)
		if err != nil {
			return nil, err
		}
		return fileInfo{FileInfo: info, name: path.Base(name), size: t.size}, nil
	}
	if v.removed[name] {
		return nil, &fs.PathError{Op: "stat", Path: name, Err: fs.ErrNotExist}
	}
	return stat(v.under, name)
}

// ReadDir implements fs.ReadDirFS.
func (v *View) ReadDir(dir string) ([]fs.DirEntry, error) {
	stored, err := fs.ReadDir(v.under, dir)
	var entries []fs.DirEntry
	for _, e := range stored {
		if name := path.Join(dir, e.Name()); !v.removed[name] && v.added[name] == nil {
			entries = append(entries, e)
		}
	}
	for _, name := range v.children[dir] {
		if info, err := v.Stat(name); err == nil {
			entries = append(entries, fs.FileInfoToDirEntry(info))
		}
	}
	slices.SortFunc(entries, func(a, b fs.DirEntry) int { return strings.Compare(a.Name(), b.Name()) })
	return entries, err
}

// fileInfo has the owner and mode of the stored file.
type fileInfo struct {
	fs.FileInfo
	name string
	size int64
}

func (i fileInfo) Name() string { return i.name }
func (i fileInfo) Size() int64  { return i.size }

type directory struct {
	info    fs.FileInfo
	entries []fs.DirEntry
}

func (d *directory) Stat() (fs.FileInfo, error) { return d.info, nil }
func (d *directory) Read([]byte) (int, error)   { return 0, fs.ErrInvalid }
func (d *directory) Close() error               { return nil }

func (d *directory) ReadDir(n int) ([]fs.DirEntry, error) {
	if n > 0 && len(d.entries) == 0 {
		return nil, io.EOF
	}
	if n <= 0 || n > len(d.entries) {
		n = len(d.entries)
	}
	next := d.entries[:n]
	d.entries = d.entries[n:]
	return next, nil
}
