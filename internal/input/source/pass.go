package source

import (
	"bufio"
	"context"
	"crypto/sha256"
	"hash"
	"hash/maphash"
	"io"
	"io/fs"
	"sync/atomic"

	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
)

const passBuffer = 512 << 10

// A hashing is what a pass computes of the bytes that it reads.
type hashing uint8

const (
	noHash hashing = iota
	// checksumHash only lets Check tell a touched file from a changed one. It is no CRC, which is blind to records that end in their own.
	checksumHash
	digestHash
)

// checksumSeed differs in each process, so checksums are neither stored nor printed.
var checksumSeed = maphash.MakeSeed()

// A pass reads one extent from first to last byte, and hashes what it hands out
// if it is to. Consumers read through its buffer.
type pass struct {
	ctx      context.Context
	add      func(n int64)
	hashing  hashing
	digest   hash.Hash
	checksum maphash.Hash
	buffer   *bufio.Reader

	extent  *extent
	offset  int64        // of the next byte that is not hashed yet
	counted atomic.Int64 // bytes that were read, in order or at random
	err     error        // sticky, io.EOF at the end
}

// newPass returns a pass for files of at most largest bytes.
func newPass(ctx context.Context, largest int64, add func(n int64)) *pass {
	p := &pass{ctx: ctx, add: add, digest: sha256.New()}
	p.checksum.SetSeed(checksumSeed)
	p.buffer = bufio.NewReaderSize(p, int(max(spoolBlock, min(largest, passBuffer))))
	return p
}

func (p *pass) reset(x *extent, h hashing) {
	p.digest.Reset()
	p.checksum.Reset()
	p.buffer.Reset(p)
	p.counted.Store(0)
	p.hashing, p.extent, p.offset, p.err = h, x, 0, nil
}

func (p *pass) Read(b []byte) (int, error) {
	if p.err == nil {
		p.err = context.Cause(p.ctx)
	}
	if p.err != nil {
		return 0, p.err
	}
	n, err := p.extent.ReadAt(b, p.offset)
	switch p.hashing {
	case digestHash:
		p.digest.Write(b[:n])
	case checksumHash:
		_, _ = p.checksum.Write(b[:n]) // it never fails
	case noHash:
	}
	p.offset += int64(n)
	p.count(int64(n))
	if err == io.EOF && p.offset < p.extent.size {
		err = errShrunk
	}
	p.err = err
	return n, err
}

// finish reads what is left and returns the hash of the entire file. The one that is not wanted is zero.
func (p *pass) finish() (digest [sha256.Size]byte, checksum uint64, err error) {
	if _, err := p.buffer.WriteTo(struct{ io.Writer }{io.Discard}); err != nil {
		return digest, 0, err
	}

	switch p.hashing {
	case digestHash:
		p.digest.Sum(digest[:0])
	case checksumHash:
		checksum = p.checksum.Sum64()
	case noHash:
	}
	return digest, checksum, nil
}

// count reports progress, for each file up to its size.
func (p *pass) count(n int64) {
	before := p.counted.Add(n) - n
	p.add(max(min(n, p.extent.size-before), 0))
}

// atRandom returns the current file for a consumer that does not read it in order.
func (p *pass) atRandom() io.ReaderAt {
	if p.hashing != noHash { // the pass reads all of it anyway
		return randomFile{p.extent, p}
	}
	return skippableFile{randomFile{p.extent, p}}
}

// A randomFile counts, is interrupted and notices a shorter file, as its pass does.
type randomFile struct {
	*extent
	pass *pass
}

func (f randomFile) ReadAt(b []byte, offset int64) (int, error) {
	if err := context.Cause(f.pass.ctx); err != nil {
		return 0, &fs.PathError{Op: "read", Path: f.name, Err: err}
	}
	n, err := f.extent.ReadAt(b, offset)
	f.pass.count(int64(n))
	if err == io.EOF && offset+int64(n) < f.size {
		err = &fs.PathError{Op: "read", Path: f.name, Err: errShrunk}
	}
	return n, err
}

// A skippableFile lets innodb.Verify leave parts of it unread.
type skippableFile struct{ randomFile }

var _ innodb.Skippable = (*skippableFile)(nil)

// Hole reports whether an offset is in a hole, and where that hole or that data ends.
func (f skippableFile) Hole(offset int64) (isHole bool, until int64) { return f.hole(offset) }
