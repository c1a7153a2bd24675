// Package xbstream reads the streams of mariadb-backup (mbstream) and Percona XtraBackup (xbstream).
//
// A stream is a sequence of chunks, and the chunks of several files may alternate. It has no
// table of contents and no end marker, so one that is cut between two files looks complete.
// Sources: MariaDB/server extra/mariabackup/xbstream_read.cc, and percona/percona-xtrabackup
// storage/innobase/xtrabackup/src/xbstream.cc for sparse chunks.
package xbstream

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"math"
)

// Magic begins every chunk.
const Magic = "XBSTCK01"

// A Kind says what a chunk does to its file.
type Kind int

// The kinds of chunks. Only mariadb-backup writes the last three.
const (
	Payload Kind = iota + 1 // Length bytes at Offset
	End                     // the file is complete
	Seek                    // the next payload is at Offset
	Rename                  // a complete file gets NewPath
	Remove                  // a complete file is deleted
)

const (
	flagIgnorable = 1 // a reader may skip the chunk if it does not know its type
	flagRewrite   = 2

	maxPath  = 512     // FN_REFLEN, with the terminating zero
	maxHoles = 1 << 20 // of one sparse chunk, which has about 10 MiB of pages
	maxHole  = 1 << 20 // a hole is the unused part of one page
)

// Errors of damaged streams. One that ends inside a chunk gives io.ErrUnexpectedEOF.
var (
	ErrHeader   = errors.New("invalid chunk header")
	ErrChecksum = errors.New("wrong chunk checksum")
)

// A Chunk is the header of one chunk.
type Chunk struct {
	Kind    Kind
	Path    string
	NewPath string
	Offset  int64
	Length  int64 // including the holes of a sparse chunk
	Rewrite bool  // the file replaces an earlier one of that path
	// Start is the position of the payload in the stream, or -1 if it has holes.
	Start int64
}

// A Reader reads chunks in order. Its memory does not depend on their lengths.
type Reader struct {
	in       *bufio.Reader
	position int64

	unchecked bool // the current payload has not been read to its end
	want, sum uint32
	zeros     int64  // left of the current hole
	data      int64  // left of the stored bytes after it
	holes     []byte // further pairs of these
}

// NewReader returns a reader of the stream in r.
func NewReader(r io.Reader) *Reader { return &Reader{in: bufio.NewReader(r)} }

// Next checks what is left of the current payload, and returns the next chunk. At the end of the
// stream it returns io.EOF.
func (r *Reader) Next() (Chunk, error) {
	for {
		if r.unchecked {
			if _, err := io.Copy(io.Discard, r); err != nil {
				return Chunk{}, err
			}
		}
		if _, err := r.in.Peek(1); err != nil {
			return Chunk{}, err
		}
		start := r.position
		c, err := r.header()
		if errors.Is(err, ErrHeader) {
			err = fmt.Errorf("%w at byte %d of the stream", err, start)
		}
		if err != nil || c.Kind != 0 {
			return c, err
		}
	}
}

// header reads a chunk up to its payload. Kind is zero for one that is to be skipped.
func (r *Reader) header() (c Chunk, err error) {
	var head [len(Magic) + 2]byte
	if err := r.full(head[:]); err != nil {
		return c, err
	}
	if string(head[:len(Magic)]) != Magic {
		return c, ErrHeader
	}
	flags := head[len(Magic)]
	if c.Path, err = r.path(); err != nil {
		return c, err
	}
	c.Rewrite = flags&flagRewrite != 0
	switch code := head[len(Magic)+1]; {
	case code == 'E':
		c.Kind = End
	case code == 'D':
		c.Kind = Remove
	case code == 'R':
		c.Kind = Rename
		c.NewPath, err = r.path()
	case code == 'S' && r.isSeek():
		c.Kind = Seek
		c.Offset, err = r.number()
	case code == 'S':
		c.Kind = Payload
		err = r.sparse(&c)
	case code == 'P':
		c.Kind = Payload
		err = r.payload(&c)
	case flags&flagIgnorable != 0:
		err = r.payload(&c)
	default:
		err = ErrHeader
	}
	return c, err
}

// isSeek tells the two uses of type S apart. MariaDB's has only an offset before the next chunk;
// in Percona's, the same place has the upper half of a length.
func (r *Reader) isSeek() bool {
	const offset = 8
	ahead, _ := r.in.Peek(offset + len(Magic)) // an error recurs with the next read
	return len(ahead) <= offset || bytes.HasPrefix([]byte(Magic), ahead[offset:])
}

func (r *Reader) payload(c *Chunk) (err error) {
	if c.Length, err = r.number(); err != nil {
		return err
	}
	if c.Offset, err = r.number(); err != nil {
		return err
	}
	if r.want, err = r.word(); err != nil {
		return err
	}
	c.Start = r.position
	r.unchecked = true
	r.sum = 0
	r.data = c.Length
	return nil
}

// sparse reads a header whose payload is preceded by pairs of a hole's length and the number of bytes after it.
func (r *Reader) sparse(c *Chunk) error {
	const pair = 8
	count, err := r.word()
	if err != nil {
		return err
	}
	if count > maxHoles {
		return ErrHeader
	}
	if err := r.payload(c); err != nil {
		return err
	}
	holes, err := io.ReadAll(io.LimitReader(r.in, int64(count)*pair))
	r.position += int64(len(holes))
	if err != nil {
		return err
	}
	if len(holes) < int(count)*pair {
		return io.ErrUnexpectedEOF
	}
	stored := c.Length
	for rest := holes; len(rest) > 0; rest = rest[pair:] {
		hole := int64(binary.LittleEndian.Uint32(rest))
		if hole > maxHole {
			return ErrHeader
		}
		c.Length += hole
		stored -= int64(binary.LittleEndian.Uint32(rest[4:]))
	}
	if stored != 0 {
		return ErrHeader
	}
	c.Start = -1
	r.data = 0
	r.holes = holes
	r.sum = crc32.ChecksumIEEE(holes)
	return nil
}

// Read reads the payload of the current chunk, with zeros for its holes. It ends with io.EOF if
// the checksum holds, and otherwise with ErrChecksum.
func (r *Reader) Read(p []byte) (int, error) {
	for r.zeros == 0 && r.data == 0 {
		if len(r.holes) == 0 {
			return 0, r.check()
		}
		r.zeros = int64(binary.LittleEndian.Uint32(r.holes))
		r.data = int64(binary.LittleEndian.Uint32(r.holes[4:]))
		r.holes = r.holes[8:]
	}
	if r.zeros > 0 {
		p = p[:min(int64(len(p)), r.zeros)]
		clear(p)
		r.zeros -= int64(len(p))
		return len(p), nil
	}
	n, err := r.in.Read(p[:min(int64(len(p)), r.data)])
	r.sum = crc32.Update(r.sum, crc32.IEEETable, p[:n])
	r.data -= int64(n)
	r.position += int64(n)
	if err == io.EOF && r.data == 0 {
		err = nil
	}
	return n, unexpected(err)
}

func (r *Reader) check() error {
	if r.sum != r.want {
		return fmt.Errorf("%w before byte %d of the stream", ErrChecksum, r.position)
	}
	r.unchecked = false
	return io.EOF
}

func (r *Reader) path() (string, error) {
	n, err := r.word()
	if err != nil {
		return "", err
	}
	if n >= maxPath {
		return "", ErrHeader
	}
	name := make([]byte, n)
	err = r.full(name)
	return string(name), err
}

func (r *Reader) word() (uint32, error) {
	var b [4]byte
	err := r.full(b[:])
	return binary.LittleEndian.Uint32(b[:]), err
}

// number reads a length or an offset, which is small enough to be added to another.
func (r *Reader) number() (int64, error) {
	var b [8]byte
	if err := r.full(b[:]); err != nil {
		return 0, err
	}
	n := binary.LittleEndian.Uint64(b[:])
	if n > math.MaxInt64/4 {
		return 0, ErrHeader
	}
	return int64(n), nil
}

func (r *Reader) full(p []byte) error {
	n, err := io.ReadFull(r.in, p)
	r.position += int64(n)
	return unexpected(err)
}

func unexpected(err error) error {
	if err == io.EOF {
		return io.ErrUnexpectedEOF
	}
	return err
}
