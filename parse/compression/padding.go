package compression

import (
	"bufio"
	"compress/bzip2"
	"io"
	"io/fs"
	"sync"

	"github.com/klauspost/compress/gzip"
)

// A paddedGzip reads the members of a file, and accepts zeros after the last. Tapes and "dd conv=sync" add those, and gzip ignores them
// (GNU gzip gzip.c get_method).
type paddedGzip struct {
	in     *bufio.Reader
	member *gzip.Reader
	err    error
}

// gzipReaders are reused: making one costs as much as decoding a small file.
var gzipReaders = sync.Pool{New: func() any { return new(gzip.Reader) }}

func newGzip(r io.Reader) (io.Reader, error) {
	in, member := bufio.NewReader(r), gzipReaders.Get().(*gzip.Reader)
	if err := member.Reset(in); err != nil {
		return nil, err
	}
	member.Multistream(false)
	return &paddedGzip{in: in, member: member}, nil
}

func (g *paddedGzip) Read(p []byte) (n int, _ error) {
	for n == 0 && len(p) > 0 && g.err == nil {
		if n, g.err = g.member.Read(p); g.err == io.EOF {
			g.err = g.nextMember()
		}
	}
	return n, g.err
}

// Close lets another file use the decoder.
func (g *paddedGzip) Close() error {
	if g.member != nil {
		gzipReaders.Put(g.member)
	}
	g.member, g.err = nil, fs.ErrClosed
	return nil
}

// nextMember returns io.EOF if only padding is left.
func (g *paddedGzip) nextMember() error {
	next, err := g.in.Peek(1)
	switch {
	case err != nil:
		return err
	case next[0] == 0:
		return skipPadding(g.in, gzip.ErrHeader)
	}

	err = g.member.Reset(g.in)
	g.member.Multistream(false)
	return err
}

// skipPadding returns io.EOF if the rest of a file is zeros, and otherwise damage: any other byte may be of a member that has lost its header.
func skipPadding(in *bufio.Reader, damage error) error {
	for {
		switch c, err := in.ReadByte(); {
		case err != nil:
			return err
		case c != 0:
			return damage
		}
	}
}

// errAfterBzip2 is how compress/bzip2 rejects the two bytes after a whole stream.
const errAfterBzip2 = bzip2.StructuralError("bad magic value in continuation file")

// A paddedBzip2 accepts zeros after the last stream, as bzip2 does.
type paddedBzip2 struct {
	in      *lastBytes
	streams io.Reader
	err     error
}

func newBzip2(r io.Reader) (io.Reader, error) {
	in := &lastBytes{Reader: bufio.NewReader(r)}
	return &paddedBzip2{in: in, streams: bzip2.NewReader(in)}, nil
}

func (b *paddedBzip2) Read(p []byte) (n int, _ error) {
	if b.err != nil {
		return 0, b.err
	}
	if n, b.err = b.streams.Read(p); b.err == errAfterBzip2 && b.in.last == 0 {
		b.err = skipPadding(b.in.Reader, b.err)
	}
	return n, b.err
}

// lastBytes remembers the last two bytes that a decoder has taken.
type lastBytes struct {
	*bufio.Reader
	last uint16
}

func (l *lastBytes) ReadByte() (byte, error) {
	c, err := l.Reader.ReadByte()
	l.last = l.last<<8 | uint16(c)
	return c, err
}
