// Package source opens one path of the command line, a directory or an
// archive, and offers what is above it a read-only fs.FS and one sequential
// pass over all bytes.
//
// The input is sacred. Nothing here opens a file of the input for writing,
// follows a link, or waits for a FIFO; on Linux even access times stay as they
// are where the kernel allows it. Directories are read through an os.Root, so
// that no name leads out of them. The members of an archive never become files
// under their own names: plain tar files are served in place, everything else
// is unpacked into one private spool file.
//
// What cannot be served (links, FIFOs, devices, sockets, unreadable files,
// refused archive members) is a Stranger: reported, and never fatal below the
// root.
package source

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"sync"

	"github.com/lastwrite/lastwrite/kit/clutter"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/progress"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// A Kind tells directories from archives.
type Kind string

// The kinds of a Tree.
const (
	Directory Kind = "directory"
	Archive   Kind = "archive"
	File      Kind = "file"    // one regular file alone, see OpenFile
	Listing   Kind = "listing" // names alone, see List
)

// Options steer Open.
type Options struct {
	// TempDir is the directory for unpacked archives, "" for os.TempDir().
	TempDir string
	// LiveOK lets RefuseLive pass a directory that a running server holds.
	LiveOK bool
	// Processes is shared by the trees of one command. If it is nil, the tree has a scan of its own.
	Processes *ProcessScan
	// SkipPages, if not nil, selects the tablespaces of applications' tables whose pages are checked
	// while an archive is unpacked, and not stored. They can still be read, but slowly; see Fetch.
	SkipPages func(name string) bool
	// SpareBytes is how much of those tablespaces is stored all the same, for a caller that reads the rows of small databases.
	SpareBytes int64
	// KeepCompressed opens the directory of a --compress backup as it is.
	KeepCompressed bool
	// Progress, if not nil, is told how much of an archive was read.
	Progress Progress
	// Meter, if not nil, counts all that is read of the tree.
	Meter *progress.Meter

	faults // injected by tests
}

// faults replace what the operating system says.
type faults struct {
	free func(dir string) (uint64, error)      // free bytes of the file system that holds dir
	open func(name string) error               // error of opening the regular file name
	read func(name string, offset int64) error // error of reading at offset of name
}

// A Stranger is something in the tree that is not served, or not in full.
type Stranger struct {
	Path   string // slash separated, relative to the root of the tree
	Kind   StrangerKind
	Reason prose.Text // why, as a phrase without a full stop
	// Unread says that a reader needed a file or directory, and has not seen all of
	// it. It is false for links, devices and sockets, which hold nothing.
	Unread bool
}

// A StrangerKind says what an unread Stranger may hide. Bundles store these values.
type StrangerKind string

// The kinds. The zero value is a file or directory that may hold anything.
const (
	Stray       StrangerKind = "stray" // no server has made it: a FIFO, a refused archive member, or bytes after the end of an archive
	OutwardLink StrangerKind = "link"  // it leads out of the input
)

// A Tree is one opened input. Its methods may be called concurrently, except
// Close.
type Tree struct {
	path    string
	kind    Kind
	options Options
	store   store
	closing sync.Once

	mu        sync.Mutex
	strangers map[string]Stranger
	optional  map[string]bool // see DoWithout
	clutter   map[string]bool
	listings  map[string][]fs.DirEntry
	described map[string]fs.FileInfo  // regular files, as the latest snapshot saw them
	opened    map[string]ManifestFile // regular files opened through FS, as they were then
	forecasts map[string]forecast
	memos     map[string]*keptMemo // nil until KeepMemos
}

// A store is where a Tree gets its files from. Names are valid in the sense of
// fs.ValidPath, and errors are not wrapped with the name.
type store interface {
	// list returns the entries of a directory in the order of their names.
	list(name string) ([]entry, error)
	// lstat describes a file, a link itself and not its target.
	lstat(name string) (fs.FileInfo, error)
	// readlink returns the text of a link.
	readlink(name string) (string, error)
	// open opens a regular file, and nothing else.
	open(name string) (*extent, error)
	// walk visits every entry but the root, each directory in the order of
	// its names, with what lstat says of regular files and directories.
	// It does not enter the directories that skip selects.
	walk(ctx context.Context, skip func(dir string) bool, visit func(item)) error
	// container returns the archive file, nil for a directory.
	container() *extent
	close() error
}

// An entry is one name in a directory.
type entry struct {
	name string
	mode fs.FileMode // type bits only
}

// An item is what walk visits.
type item struct {
	name string
	mode fs.FileMode
	info fs.FileInfo // regular files and directories only
	err  error       // the file or directory cannot be described or listed
}

// Open opens path: a directory, or an archive (zip, or tar or xbstream with gzip, bzip2, xz, zstd or lz4, told
// by content). The first part of a split archive stands for all parts. Path itself may be a link, which is followed; nothing below it
// is.
//
// The error is an *InputError if there is nothing to read at path, or for an
// archive that is not unpacked, a *NotArchiveError for a regular file of another
// type. An *IncompleteError says that an archive is damaged; it comes
// with the Tree of all members that were read completely, or with nil if there
// are none.
func Open(ctx context.Context, path string, o Options) (*Tree, error) {
	info, err := os.Stat(path)
	if err != nil {
		return nil, inputError(path, err)
	}
	t := newTree(path, o)
	switch mode := info.Mode(); {
	case mode.IsDir():
		t.kind = Directory
		t.store, err = openDirectory(path, o.faults)
	case mode.IsRegular() && info.Size() == 0:
		err = &InputError{Path: path, Problem: Empty}
	case mode.IsRegular():
		err = t.openArchive(ctx, path, func(name string) (*extent, error) { return openExtent(name, o.read) }, false)
	default:
		problem, _ := describeMode(mode)
		err = &InputError{Path: path, Problem: problem}
	}
	return t.complete(ctx, err)
}

// complete returns the results of Open for a tree whose store was opened with that error.
func (t *Tree) complete(ctx context.Context, err error) (*Tree, error) {
	if err = t.decompressRoot(ctx, err); t.store == nil {
		return nil, err
	}
	return t, err
}

// OpenMember opens an archive that is a file of t, or a --compress backup that is a directory of t, with the errors of Open. Messages and
// reports call it path. The result must not be used after t is closed.
func (t *Tree) OpenMember(ctx context.Context, name, path string) (*Tree, error) {
	member := newTree(path, t.options)
	if compressionOfDirectory(t.store, name) != "" {
		return member.complete(ctx, member.openCompressedBackup(ctx, t.store, name))
	}
	return member.complete(ctx, member.openArchive(ctx, name, t.store.open, t.kind != Directory))
}

func newTree(path string, o Options) *Tree {
	if o.Processes == nil {
		o.Processes = new(ProcessScan)
	}
	return &Tree{
		path: path, options: o,
		strangers: make(map[string]Stranger),
		optional:  make(map[string]bool),
		clutter:   make(map[string]bool),
		listings:  make(map[string][]fs.DirEntry),
		forecasts: make(map[string]forecast),
		opened:    make(map[string]ManifestFile),
	}
}

// Path returns the path as it was given.
func (t *Tree) Path() string { return t.path }

// Kind tells whether the tree is a directory or an archive.
func (t *Tree) Kind() Kind { return t.kind }

// Close releases the tree and removes what was unpacked. Files opened through
// FS must not be used afterwards. Another Close does nothing.
func (t *Tree) Close() error {
	var err error
	t.closing.Do(func() { err = t.store.close() })
	return err
}

// listing returns the entries of a directory; it is read once, so that a run
// sees one state of it.
func (t *Tree) listing(name string) ([]fs.DirEntry, error) {
	t.mu.Lock()
	out, ok := t.listings[name]
	t.mu.Unlock()
	if ok {
		return out, nil
	}
	if t.isInstanceStorage(name) {
		t.report(Stranger{Path: name, Reason: instanceStorageReason})
		return nil, nil
	}
	if clutter.Is(name) {
		return nil, nil
	}
	list, err := t.store.list(name)
	list = lists.Where(list, func(e entry) bool { return !t.omits(join(name, e.name)) })
	entries := make([]dirEntry, len(list))
	out = make([]fs.DirEntry, len(list))
	for i, e := range list {
		entries[i] = dirEntry{t, name, e}
		out[i] = &entries[i]
	}
	if err != nil {
		if !errors.Is(err, fs.ErrNotExist) && !errors.Is(err, errNotDirectory) {
			t.report(t.unlisted(name, err))
		}
		return out, err
	}
	for _, e := range list {
		if !e.mode.IsDir() && !e.mode.IsRegular() {
			t.reportEntry(join(name, e.name), e.mode)
		}
	}
	t.mu.Lock()
	t.listings[name] = out
	t.mu.Unlock()
	return out, nil
}

// unlisted says why a directory cannot be listed, and what to do about a link that leads
// out of the tree.
func (t *Tree) unlisted(name string, err error) Stranger {
	if target, notLink := t.store.readlink(name); notLink == nil {
		text := "this is a link to " + Printable(target) + ", which was not copied: copy it again and follow symlinks (tar -h, rsync -L)"
		return Stranger{Path: name, Kind: OutwardLink, Reason: text, Unread: true}
	}
	return Stranger{Path: name, Reason: "directory that cannot be listed: " + reason(err), Unread: true}
}

// openFile opens a regular file and reports why if it cannot.
func (t *Tree) openFile(name string) (*extent, error) { return t.openFor(name, true) }

// openFor is openFile for a caller that may only want the file's digest.
func (t *Tree) openFor(name string, isNeeded bool) (*extent, error) {
	x, err := t.store.open(name)
	if err != nil && !errors.Is(err, fs.ErrNotExist) && !errors.Is(err, errNotRegular) {
		t.report(Stranger{Path: name, Reason: "file that cannot be opened: " + reason(err), Unread: isNeeded})
	}
	if errors.Is(err, errNotRegular) && isNeeded {
		t.reportNeededPipe(name)
	}
	if err == nil {
		x.memo = t.memoOf(name, x)
		x.meter, x.forecast = t.options.Meter, t.forecastOf(name)
	}
	return x, err
}

// directory returns the absolute path of the tree without links.
func (t *Tree) directory() (string, error) {
	abs, err := filepath.Abs(t.path)
	if err != nil {
		return "", err
	}
	return filepath.EvalSymlinks(abs)
}

func join(dir, name string) string {
	if dir == "." {
		return name
	}
	return dir + "/" + name
}
