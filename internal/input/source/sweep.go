package source

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"

	"golang.org/x/sync/errgroup"

	"github.com/lastwrite/lastwrite/kit/crash"
)

// A Consumer gets the bytes of one file in their order; Sweep hashes them at
// the same time. What it leaves unread is read on after it. at reads the
// same file at random; bytes read through it are read twice. r implements
// io.WriterTo: io.Copy hands out large blocks without copying them.
type Consumer func(r io.Reader, at io.ReaderAt, size int64) error

// Progress is told how far Sweep is. Its methods are called one at a time.
type Progress interface {
	Start(totalBytes int64)
	Add(n int64)
	Done()
}

// Sweep reads every regular file of the tree exactly once, the largest first
// and several at a time, and returns their digests. The archive file itself is
// read as well. take returns the Consumer for a file, nil if its digest is all
// that is wanted; its calls do not overlap, those of consumers do. take and p
// may be nil.
//
// A file that cannot be read to its end becomes a Stranger, and its consumer
// gets the error from its reader; the sweep goes on. Any other error of a
// consumer, and the end of ctx, ends the sweep.
func (t *Tree) Sweep(ctx context.Context, take func(name string) Consumer, p Progress) (*Manifest, error) {
	m, err := t.sweep(ctx, skipNone, take, p, func(*ManifestFile) bool { return true }, noHash)
	if m != nil {
		m.hashed = true
	}
	return m, err
}

// Read opens only the files that take wants: the others, the archive file and
// what a consumer leaves unread are not read, whatever their size. Files of up
// to 64 MiB that were read to their end have a digest; of the rest the manifest
// keeps what the file system tells, and Check goes by that.
func (t *Tree) Read(ctx context.Context, take func(name string) Consumer, p Progress) (*Manifest, error) {
	return t.sweep(ctx, t.isInstanceStorage, take, p, func(*ManifestFile) bool { return false }, digestHash)
}

// ReadWithChecksums is Read with checksums in place of the digests. Check gives the same result, at a small part of the cost.
func (t *Tree) ReadWithChecksums(ctx context.Context, take func(name string) Consumer, p Progress) (*Manifest, error) {
	return t.sweep(ctx, t.isInstanceStorage, take, p, func(*ManifestFile) bool { return false }, checksumHash)
}

// Scan is Read for callers that use no digests. SHA-256 costs several times as much as checking InnoDB's pages.
func (t *Tree) Scan(ctx context.Context, take func(name string) Consumer, p Progress) (*Manifest, error) {
	return t.sweep(ctx, t.isInstanceStorage, take, p, func(*ManifestFile) bool { return false }, noHash)
}

// sweep reads and hashes the files that whole selects. Other files that have a consumer get ofSmall, up to a size of alwaysHashed.
func (t *Tree) sweep(ctx context.Context, skip func(dir string) bool, take func(name string) Consumer, p Progress,
	whole func(*ManifestFile) bool, ofSmall hashing) (*Manifest, error) {
	m, err := t.snapshot(ctx, skip)
	if err != nil {
		return nil, err
	}
	var jobs []job
	largest, total := int64(0), int64(0)
	consider := func(f *ManifestFile, c Consumer) {
		if j := (job{f, c, whole(f), ofSmall}); j.whole || c != nil {
			jobs = append(jobs, j)
			largest, total = max(largest, f.Size), total+f.Size
		}
	}
	for i := range m.Files {
		var c Consumer
		if take != nil {
			c = take(m.Files[i].Path)
		}
		consider(&m.Files[i], c)
	}
	for _, name := range m.pipes {
		if take != nil && take(name) != nil {
			t.reportNeededPipe(name)
		}
	}
	if m.Archive != nil {
		consider(m.Archive, nil)
	}
	slices.SortStableFunc(jobs, func(a, b job) int { return cmp.Compare(b.file.Size, a.file.Size) })

	add := func(int64) {}
	if p != nil {
		p.Start(total)
		defer p.Done()
		var mu sync.Mutex
		add = func(n int64) {
			mu.Lock()
			defer mu.Unlock()
			p.Add(n)
		}
	}
	workers, ctx := errgroup.WithContext(ctx)
	var taken atomic.Int64 // a goroutine per file would grow a new stack for each
	for range min(runtime.GOMAXPROCS(0), len(jobs)) {
		workers.Go(func() error {
			defer crash.Exit()
			p := newPass(ctx, largest, add)
			for n := taken.Add(1); n <= int64(len(jobs)); n = taken.Add(1) {
				if err := context.Cause(ctx); err != nil {
					return err
				}
				if err := t.work(p, jobs[n-1], jobs[n-1].file == m.Archive); err != nil {
					return err
				}
			}
			return nil
		})
	}
	if err := workers.Wait(); err != nil {
		return nil, err
	}
	return m, nil
}

// A job is one file to read, with its consumer or nil.
type job struct {
	file    *ManifestFile
	consume Consumer
	whole   bool    // it is read to its end, and gets a digest
	ofSmall hashing // otherwise, up to a size of alwaysHashed
}

func (j job) hashing(size int64) hashing {
	switch {
	case j.whole:
		return digestHash
	case size <= alwaysHashed:
		return j.ofSmall
	}
	return noHash
}

// alwaysHashed is the size up to which a file that is read anyway is hashed.
const alwaysHashed = 64 << 20

// work reads the file of a job and completes its entry.
func (t *Tree) work(p *pass, j job, archive bool) error {
	f := j.file
	if archive {
		c := t.store.container()
		p.reset(c, digestHash)
		err := f.complete(p, nil)
		if info, statErr := c.file.Stat(); statErr != nil || !f.same(info) {
			f.Unreadable = "it changed after it was opened"
		}
		return err
	}
	defer t.forecastOf(f.Path).work.Done()
	isNeeded := j.consume != nil
	x, err := t.openFor(f.Path, isNeeded)
	if err != nil {
		f.Unreadable = reason(err)
		if errors.Is(err, fs.ErrNotExist) || errors.Is(err, errNotRegular) {
			t.report(Stranger{Path: f.Path, Reason: "file that vanished while the tree was read", Unread: isNeeded})
		}
		return nil
	}
	defer x.close()
	p.reset(x, j.hashing(x.size))
	f.describe(x.info)
	var failed error
	if j.consume != nil {
		failed = j.consume(p.buffer, p.atRandom(), x.size)
		if !j.whole && failed == nil && p.err == nil && p.offset < x.size {
			p.count(x.size)
			return nil
		}
	}
	if err := f.complete(p, failed); err != nil {
		return err
	}
	if f.Unreadable != "" {
		t.report(Stranger{Path: f.Path, Reason: fmt.Sprintf("file that cannot be read from byte %d on: %s", p.offset, f.Unreadable), Unread: isNeeded})
	}
	return nil
}

// complete reads what the consumer left and sets the digest, or says why there
// is none. failed is the consumer's error; it is returned unless the cause is
// that reading failed.
func (f *ManifestFile) complete(p *pass, failed error) error {
	var read *fs.PathError // what extent.ReadAt returns
	if failed != nil && (p.err == nil || p.err == io.EOF) && !errors.As(failed, &read) {
		return fmt.Errorf("%s: %w", Printable(f.Path), failed)
	}
	digest, checksum, err := p.finish()
	if cause := context.Cause(p.ctx); cause != nil {
		return cause
	}
	if err == nil {
		err = failed
	}
	if err != nil {
		f.Unreadable = reason(err)
		return nil
	}
	f.SHA256, f.checksum = digest, checksum
	return nil
}
