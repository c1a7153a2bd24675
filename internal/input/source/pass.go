package source

import (
	"bufio"
	"context"
	"crypto/sha256"
	"hash"
	"hash/maphash"
	"io"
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

	extent *extent
	offset int64 // of the next byte that is not hashed yet
	err    error // sticky, io.EOF at the end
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
	p.add(int64(n))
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
