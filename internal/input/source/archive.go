package source

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"io"
	"os"
	"strings"
	"sync"

	"github.com/lastwrite/lastwrite/kit/progress"
)

// openExtent opens path, which must be a regular file, as a whole.
func openExtent(path string, read func(string, int64) error) (*extent, error) {
	f, err := openQuietly(func(flag int) (*os.File, error) { return os.OpenFile(path, os.O_RDONLY|flag, 0) })
	if err != nil {
		return nil, err
	}
	info, err := f.Stat()
	if err == nil && !info.Mode().IsRegular() {
		err = errNotRegular
	}
	if err != nil {
		f.Close()
		return nil, err
	}
	return &extent{name: path, file: f, size: info.Size(), info: info, sparse: sparse(info), closes: true, fault: read}, nil
}

// archive is the store of an archive.
type archive struct {
	*index
	box   *extent // the whole file
	spool *spool
	form  Form
	// Instead of box, one of these may have the members.
	pipe   io.Reader
	backup *compressedBackup
	outer  *archive // that backup is the whole of, nil if there is none

	// isCopy reports that box is not the file at path: a member of another archive, a stream or joined parts.
	isCopy  bool
	parts   []string     // names of the files that were joined, nil for a single file
	joined  []*extent    // their contents
	release func() error // frees the storage of box, nil if there is none

	written  int              // members that were unpacked
	skimming int              // of them, those that are being skimmed
	spared   int64            // see Options.SpareBytes
	skimmed  []*skimmed       // and those that were
	missing  map[int]*skimmed // by number, in a later pass that fetches them; nil in the first
	scope    fetchScope       // of that pass

	fetching   sync.Mutex
	hasFetched bool
	fetchErr   error
}

func (t *Tree) newArchive(ctx context.Context) *archive {
	return &archive{index: newIndex(t.path, t.report), spool: newSpool(ctx, t.path, t.options)}
}

func (a *archive) container() *extent {
	switch {
	case a.outer != nil:
		return a.outer.container()
	case a.isCopy:
		return nil
	}
	return a.box
}

func (a *archive) close() error {
	err := a.spool.close()
	if a.box != nil {
		err = errors.Join(err, a.box.close())
	}
	for _, part := range a.joined {
		err = errors.Join(err, part.close())
	}
	if a.release != nil {
		err = errors.Join(err, a.release())
	}
	return err
}

// An opener opens the regular files next to an archive, and the archive itself.
type opener func(name string) (*extent, error)

// openArchive reads the archive that open calls name; the tree's path names it in messages.
// It sets the store unless there is nothing to serve; then the error is nil or an *IncompleteError.
func (t *Tree) openArchive(ctx context.Context, name string, open opener, isCopy bool) error {
	x, err := open(name)
	switch {
	case errors.Is(err, errNotRegular):
		return &InputError{Path: t.path, Problem: Irregular}
	case err != nil:
		return inputError(t.path, err)
	}
	a := t.newArchive(ctx)
	a.box = x
	a.isCopy = isCopy
	if err = a.joinParts(name, open); err == nil {
		err = a.read(ctx)
	}
	return t.adopt(ctx, a, err)
}

// adopt makes an archive the store of the tree, unless reading it ended with an error that leaves nothing to serve.
func (t *Tree) adopt(ctx context.Context, a *archive, err error) error {
	if ctx.Err() != nil {
		err = context.Cause(ctx)
	}
	if incomplete, ok := errors.AsType[*IncompleteError](err); err != nil && (!ok || incomplete.Members == 0) {
		a.close()
		return err
	}
	a.resolve()
	a.sort()
	t.kind, t.store = Archive, a
	return err
}

// read tells the format by content and fills the index.
func (a *archive) read(ctx context.Context) error {
	if a.backup != nil {
		return a.readCompressedBackup(ctx)
	}
	x := a.box
	defer a.startProgress(x.size)()
	head := make([]byte, tarBlock)
	n, err := x.ReadAt(head, 0)
	if err != nil && err != io.EOF {
		return inputError(a.path, err)
	}
	head = head[:n]
	whole := a.newSource(ctx, io.NewSectionReader(x, 0, x.size))
	switch format := sniff(head); {
	case decompressors[format] != nil:
		return a.readCompressed(ctx, whole)
	case format == Zip:
		a.form.Container = Zip
		return a.readZip(ctx, x)
	case format == Stream:
		return a.readStream(ctx, whole, x)
	case format == Tar, zeroTar(head, a.path):
		whole.seeker = io.NewSectionReader(x, 0, x.size)
		whole.r = whole.seeker
		return a.readTar(ctx, whole, x)
	case format == "":
		foreign := cmp.Or(encryption(head), sqlDump(head), unmarkedForm(a.path, head))
		return &NotArchiveError{Path: a.path, What: foreign.What, Advice: foreign.Advice}
	default:
		return &NotArchiveError{Path: a.path, What: format}
	}
}

// startProgress begins to show how much of the archive's own bytes was read, and returns the function that ends it.
func (a *archive) startProgress(size int64) (done func()) {
	p := a.spool.options.Progress
	if p == nil {
		return func() {}
	}
	p.Start(size)
	return p.Done
}

// newSource returns the source for the archive's own bytes.
func (a *archive) newSource(ctx context.Context, r io.Reader) *source {
	return &source{ctx: ctx, r: r, progress: a.spool.options.Progress, meter: a.spool.options.Meter}
}

// readCompressed reads the tar archive or stream in a compressed file.
func (a *archive) readCompressed(ctx context.Context, file io.Reader) error {
	d, err := decompress(file)
	defer d.close()
	a.form.Compressions = d.compressions
	content := &source{ctx: ctx, r: d}
	switch format := sniff(d.head); {
	case err != nil:
		return a.incomplete("", err)
	case format == Stream:
		return a.readStream(ctx, content, nil)
	case format == Tar, zeroTar(d.head, a.path):
		return a.readTar(ctx, content, nil)
	}
	outer := d.compressions[0]
	if foreign := encryption(d.head); foreign.What != "" {
		return &NotArchiveError{Path: a.path, What: foreign.What + ", and then compressed", Advice: "decompress it with " + outer + " -d, and " + foreign.Advice}
	}
	if dump := sqlDump(d.head); dump.What != "" {
		return &NotArchiveError{Path: a.path, What: dump.What, Advice: dump.Advice}
	}
	return &NotArchiveError{Path: a.path, What: outer + "-compressed, but not a tar archive or a backup stream", Gzip: outer == "gzip", IsCompressed: true}
}

// isTarHeader reports whether block has the magic of ustar, or the checksum of
// a header of the time before it.
func isTarHeader(block []byte) bool {
	const magic, sum, sumLength = 257, 148, 8
	if len(block) < magic+5 {
		return false
	}
	if string(block[magic:magic+5]) == "ustar" {
		return true
	}
	if len(block) < tarBlock || block[0] == 0 {
		return false
	}
	var stored, computed int64
	for _, c := range bytes.Trim(block[sum:sum+sumLength], " \x00") {
		if c < '0' || c > '7' {
			return false
		}
		stored = stored<<3 | int64(c-'0')
	}
	for i, c := range block {
		if i >= sum && i < sum+sumLength {
			c = ' '
		}
		computed += int64(c)
	}
	return stored == computed
}

// zeroTar reports whether head begins a tar archive without members, which
// only its name can tell from a file of zeros.
func zeroTar(head []byte, path string) bool {
	name := strings.ToLower(path)
	for _, suffix := range []string{".tar", ".tar.gz", ".tgz", ".tar.zst", ".tzst"} {
		if strings.HasSuffix(name, suffix) {
			return len(bytes.Trim(head, "\x00")) == 0
		}
	}
	return false
}

// A source is the stream that an archive is read from. It obeys ctx and knows
// its position.
type source struct {
	ctx      context.Context
	r        io.Reader
	seeker   io.ReadSeeker // nil if it can only be read
	offset   int64
	progress Progress        // nil without a progress line
	meter    *progress.Meter // the same
}

func (s *source) Read(p []byte) (int, error) {
	if err := context.Cause(s.ctx); err != nil {
		return 0, err
	}
	n, err := s.r.Read(p)
	if s.progress != nil {
		s.progress.Add(int64(n))
	}
	s.meter.Read(int64(n), nil)
	s.offset += int64(n)
	return n, err
}

// skip discards n bytes, and reads only the last of them if it can seek.
func (s *source) skip(n int64) error {
	if s.seeker != nil && n > 1 {
		now, err := s.seeker.Seek(n-1, io.SeekCurrent)
		if err != nil {
			return err
		}
		s.offset, n = now, 1
	}
	_, err := io.CopyN(io.Discard, s, n)
	return err
}
