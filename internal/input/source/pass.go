package source

import (
	"bufio"
	"context"
	"crypto/sha256"
	"hash"
	"io"
)

const passBuffer = 512 << 10

// A pass reads one extent from first to last byte, and hashes what it hands out
// if it is to. Consumers read through its buffer.
type pass struct {
	ctx    context.Context
	add    func(n int64)
	sum    hash.Hash
	hashed bool // a digest is wanted
	buffer *bufio.Reader

	extent *extent
	offset int64 // of the next byte that is not hashed yet
	err    error // sticky, io.EOF at the end
}

// newPass returns a pass for files of at most largest bytes.
func newPass(ctx context.Context, largest int64, add func(n int64)) *pass {
	p := &pass{ctx: ctx, add: add, sum: sha256.New()}
	p.buffer = bufio.NewReaderSize(p, int(max(spoolBlock, min(largest, passBuffer))))
	return p
}

func (p *pass) reset(x *extent, hashed bool) {
	p.sum.Reset()
	p.buffer.Reset(p)
	p.hashed, p.extent, p.offset, p.err = hashed, x, 0, nil
}

func (p *pass) Read(b []byte) (int, error) {
	if p.err == nil {
		p.err = context.Cause(p.ctx)
	}
	if p.err != nil {
		return 0, p.err
	}
	n, err := p.extent.ReadAt(b, p.offset)
	if p.hashed {
		p.sum.Write(b[:n])
	}
	p.offset += int64(n)
	p.add(int64(n))
	if err == io.EOF && p.offset < p.extent.size {
		err = errShrunk
	}
	p.err = err
	return n, err
}

// finish reads what is left and returns the digest of the whole file, zero if
// none is wanted.
func (p *pass) finish() (digest [sha256.Size]byte, err error) {
	if _, err := p.buffer.WriteTo(struct{ io.Writer }{io.Discard}); err != nil {
		return digest, err
	}
	if p.hashed {
		p.sum.Sum(digest[:0])
	}
	return digest, nil
}
