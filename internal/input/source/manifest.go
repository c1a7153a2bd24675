package source

import (
	"bufio"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/lastwrite/lastwrite/kit/crash"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// A Manifest lists the regular files of a tree as they were when they were
// read.
type Manifest struct {
	Files   []ManifestFile // sorted by path
	Archive *ManifestFile  // the archive itself, nil for a directory

	hashed  bool                  // the digests are set
	partial bool                  // Files are some of the tree, others may be there
	skip    func(dir string) bool // the directories that were not entered, nil for none
	pipes   []string              // the named pipes among the other entries
}

// A ManifestFile describes one regular file.
type ManifestFile struct {
	Path       string // slash separated, relative to the root; of an archive: as given
	Size       int64
	Mode       fs.FileMode
	ModTime    time.Time         // UTC
	SHA256     [sha256.Size]byte // zero if the file was not hashed
	Unreadable string            // why the file could not be hashed, "" if it could

	stamp    stamp
	checksum uint64 // in place of the digest, 0 for none
}

// hashing returns the kind of hash that the file has.
func (f *ManifestFile) hashing() hashing {
	switch {
	case f.SHA256 != [sha256.Size]byte{}:
		return digestHash
	case f.checksum != 0:
		return checksumHash
	}
	return noHash
}

// A stamp tells, together with size, mode and mtime, whether a file was
// touched. It is zero where the system has none.
type stamp struct {
	device, inode uint64
	changed       int64 // ctime, nanoseconds since 1970
}

func (f *ManifestFile) describe(info fs.FileInfo) {
	f.Size, f.Mode, f.ModTime, f.stamp = info.Size(), info.Mode(), info.ModTime().UTC(), stampOf(info)
}

func manifestFile(name string, info fs.FileInfo) ManifestFile {
	f := ManifestFile{Path: name}
	f.describe(info)
	return f
}

// same reports whether nothing points to a change of the file.
func (f *ManifestFile) same(info fs.FileInfo) bool {
	return f.Size == info.Size() && f.Mode == info.Mode() && f.ModTime.Equal(info.ModTime()) && f.stamp == stampOf(info)
}

func (m *Manifest) skips(dir string) bool { return m.skip != nil && m.skip(dir) }

func skipNone(string) bool { return false }

// snapshot describes every regular file outside the directories that skip selects, without reading it. The
// manifest has no digests, and Check goes by what the file system tells.
func (t *Tree) snapshot(ctx context.Context, skip func(dir string) bool) (*Manifest, error) {
	m, described := &Manifest{skip: skip}, map[string]fs.FileInfo{}
	err := t.walk(ctx, skip, func(it item) {
		switch {
		case it.err != nil && it.mode.IsDir():
			t.report(Stranger{Path: it.name, Reason: "directory that cannot be listed: " + reason(it.err), Unread: true})
		case it.err != nil:
			t.report(Stranger{Path: it.name, Reason: "file whose metadata cannot be read: " + reason(it.err), Unread: true})
		case it.mode.IsRegular():
			m.Files = append(m.Files, manifestFile(it.name, it.info))
			if t.keepsDescriptions() && len(described) < maxDescribed {
				described[it.name] = it.info
			}
		case !it.mode.IsDir():
			t.reportEntry(it.name, it.mode)
			if it.mode&fs.ModeNamedPipe != 0 {
				m.pipes = append(m.pipes, it.name)
			}
		}
	})
	if err != nil {
		return nil, err
	}
	sortFiles(m.Files)
	m.Archive = t.archiveFile()

	t.mu.Lock()
	defer t.mu.Unlock()
	t.described = described
	return m, nil
}

// maxDescribed bounds the memory for the descriptions of files, at about 300 bytes each.
const maxDescribed = 50_000

// keepsDescriptions is false where a server may be running: its readers have to notice a file that it has just renamed.
func (t *Tree) keepsDescriptions() bool { return t.kind == Directory && !t.options.LiveOK }

// describe is lstat for the readers of the tree. It answers from the latest snapshot, since Check reports what has changed after that.
func (t *Tree) describe(name string) (fs.FileInfo, error) {
	t.mu.Lock()
	info := t.described[name]
	t.mu.Unlock()

	if info != nil {
		return info, nil
	}

	// Most callers take any error for a missing file. The way to a file needs descriptors too.
	info, err := t.store.lstat(name)
	if errors.Is(err, syscall.EMFILE) || errors.Is(err, syscall.ENFILE) || errors.Is(err, syscall.EIO) {
		t.report(Stranger{Path: name, Reason: "file that cannot be opened: " + reason(err), Unread: true})
	}
	return info, err
}

// Opened returns the regular files that were opened through FS so far, as they
// were when they were opened first, without digests. It is the manifest of a
// run that reads little of a large tree.
func (t *Tree) Opened() *Manifest {
	t.mu.Lock()
	defer t.mu.Unlock()
	m := &Manifest{Files: slices.Collect(maps.Values(t.opened)), Archive: t.archiveFile(), partial: true}
	sortFiles(m.Files)
	return m
}

func (t *Tree) remember(name string, info fs.FileInfo) {
	if t.kind == Archive {
		return // only the archive itself can change
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if _, ok := t.opened[name]; !ok {
		t.opened[name] = manifestFile(name, info)
	}
}

func (t *Tree) archiveFile() *ManifestFile {
	c := t.store.container()
	if c == nil {
		return nil
	}
	f := manifestFile(t.path, c.info)
	return &f
}

// Find returns the file with a path, nil if there is none.
func (m *Manifest) Find(path string) *ManifestFile {
	i, found := slices.BinarySearchFunc(m.Files, path, func(f ManifestFile, path string) int { return cmp.Compare(f.Path, path) })
	if !found {
		return nil
	}
	return &m.Files[i]
}

func sortFiles(files []ManifestFile) {
	slices.SortFunc(files, func(a, b ManifestFile) int { return cmp.Compare(a.Path, b.Path) })
}

// SHA256 returns the digest over the content of the tree in hexadecimal, ""
// if the files were not hashed. It is the SHA-256 of a text with one line for
// every file in the order of the paths,
//
//	DIGEST SIZE PATH\n
//
// where DIGEST is the file's SHA-256 in lower case, or "unreadable", SIZE is
// decimal, and PATH is quoted as a Go string literal. Modes and times are left
// out, and so is the archive file: a directory, its copy and its archive have
// the same digest.
func (m *Manifest) SHA256() string {
	if !m.hashed {
		return ""
	}
	sum := sha256.New()
	for i := range m.Files {
		f := &m.Files[i]
		fmt.Fprintf(sum, "%s %d %s\n", f.digest(), f.Size, strconv.Quote(f.Path))
	}
	return hex.EncodeToString(sum.Sum(nil))
}

// Digest returns the SHA-256 of the file in hexadecimal, "" if it was not
// hashed.
func (f *ManifestFile) Digest() string {
	if f.SHA256 == [sha256.Size]byte{} {
		return ""
	}
	return hex.EncodeToString(f.SHA256[:])
}

func (f *ManifestFile) digest() string {
	if f.Unreadable != "" {
		return "unreadable"
	}
	return f.Digest()
}

// WriteHashdeep writes the manifest in the format of hashdeep 4, for use with
// "hashdeep -c sha256 -r -l -a -k MANIFEST *" in the root of the tree. Files
// that could not be read or were not hashed, and the archive itself, are in
// comments. The
// format cannot carry line breaks in names; they are written as \n and \r.
func (m *Manifest) WriteHashdeep(w io.Writer) error {
	out := bufio.NewWriter(w)
	line := strings.NewReplacer("\n", `\n`, "\r", `\r`)
	fmt.Fprint(out, "%%%% HASHDEEP-1.0\n%%%% size,sha256,filename\n")
	fmt.Fprintf(out, "## %s, tree %s\n", prose.Count(len(m.Files), "file"), m.SHA256())
	if a := m.Archive; a != nil {
		fmt.Fprintf(out, "## archive %d,%s,%s\n", a.Size, a.digest(), line.Replace(a.Path))
	}
	for i := range m.Files {
		f := &m.Files[i]
		digest := cmp.Or(f.digest(), notHashed)
		if len(digest) != hex.EncodedLen(sha256.Size) {
			fmt.Fprint(out, "## ")
		}
		fmt.Fprintf(out, "%d,%s,%s\n", f.Size, digest, line.Replace(f.Path))
	}
	return out.Flush()
}

// Check compares the tree as it is now with m: the files that are there, and
// size, mode, mtime and, where the system has them, ctime and inode of each. A
// file for which these differ is hashed again if m has its hash, so that
// only a change of content counts. For an archive the archive file itself is
// compared.
//
// Check returns the sorted paths of files that changed, appeared or vanished;
// of an archive its path.
func (t *Tree) Check(ctx context.Context, m *Manifest) (changed []string, err error) {
	if _, isPinned := t.store.(*pinned); isPinned {
		present := newTree(t.path, t.options)
		present.kind, present.store = t.kind, unpinned(t.store)
		return present.Check(ctx, m)
	}

	if m.Archive != nil {
		info, err := os.Stat(t.path)
		if err != nil || !info.Mode().IsRegular() {
			return []string{t.path}, nil
		}
		same := m.Archive.same(info)
		if !same && m.Archive.Digest() != "" && m.Archive.Unreadable == "" && m.Archive.Size == info.Size() {
			same, err = m.Archive.hashesAsBefore(ctx, func() (*extent, error) { return openExtent(t.path, t.options.read) })
		}
		if err != nil || same {
			return nil, err
		}
		return []string{t.path}, nil
	}
	now := make(map[string]fs.FileInfo, len(m.Files))
	if m.partial {
		for i := range m.Files {
			if info, err := t.store.lstat(m.Files[i].Path); err == nil && info.Mode().IsRegular() {
				now[m.Files[i].Path] = info
			}
		}
	} else if err := t.walk(ctx, m.skips, func(it item) {
		if it.mode.IsRegular() && it.err == nil {
			now[it.name] = it.info
		}
	}); err != nil {
		return nil, err
	}

	var mu sync.Mutex
	group, groupCtx := errgroup.WithContext(ctx)
	group.SetLimit(runtime.GOMAXPROCS(0))
	for i := range m.Files {
		f := &m.Files[i]
		info, ok := now[f.Path]
		delete(now, f.Path)
		if ok && f.same(info) {
			continue
		}
		group.Go(func() error {
			defer crash.Exit()
			same := false
			if ok && f.hashing() != noHash && f.Unreadable == "" && f.Size == info.Size() {
				var err error
				if same, err = f.hashesAsBefore(groupCtx, func() (*extent, error) { return t.store.open(f.Path) }); err != nil {
					return err
				}
			}
			if !same {
				mu.Lock()
				defer mu.Unlock()
				changed = append(changed, f.Path)
			}
			return nil
		})
	}
	if err := group.Wait(); err != nil {
		return nil, err
	}
	changed = slices.AppendSeq(changed, maps.Keys(now)) // those that appeared
	slices.Sort(changed)
	return changed, nil
}

// hashesAsBefore reads the file again. The error is about ctx; a file that
// cannot be read any more is not as before.
func (f *ManifestFile) hashesAsBefore(ctx context.Context, open func() (*extent, error)) (bool, error) {
	x, err := open()
	if err != nil {
		return false, nil
	}
	defer x.close()
	p := newPass(ctx, f.Size, func(int64) {})
	p.reset(x, f.hashing())
	digest, checksum, err := p.finish()
	if ctx.Err() != nil {
		return false, context.Cause(ctx)
	}
	return err == nil && digest == f.SHA256 && checksum == f.checksum, nil
}
