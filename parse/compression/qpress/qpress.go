// Package qpress reads the .qp files that mariadb-backup and XtraBackup write with --compress: a qpress
// archive of one file, whose blocks are compressed with QuickLZ 1.5 at level 1.
//
// Sources: MariaDB/server extra/mariabackup/ds_compress.cc and quicklz/quicklz.c.
package qpress

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"errors"
	"hash/adler32"
	"io"
)

// Magic begins every file.
const Magic = "qpress10"

const (
	blockMagic = "NEWBNEWB"
	endMagic   = "ENDSENDS"
	maxName    = 4096
)

// MaxBlock is the largest --compress-chunk-size that is read. The default is 64 KiB.
const MaxBlock = 32 << 20

// Errors of a Reader. A file that ends early gives io.ErrUnexpectedEOF.
var (
	ErrFormat   = errors.New("invalid qpress data")
	ErrChecksum = errors.New("wrong checksum of a qpress block")
	ErrLimit    = errors.New("a qpress block is too large")
)

// A Reader returns the content of the file in a qpress archive.
type Reader struct {
	in     *bufio.Reader
	packet bytes.Buffer
	block  []byte
	rest   []byte // of block
	offset uint64 // after block
	err    error
}

// NewReader reads the headers of the archive and of its file.
func NewReader(in io.Reader) (*Reader, error) {
	r := &Reader{in: bufio.NewReader(in)}
	const offKind, offNameLength, size = 16, 17, 21
	var head [size]byte
	if _, err := io.ReadFull(r.in, head[:]); err != nil {
		return nil, unexpected(err)
	}
	name := binary.LittleEndian.Uint32(head[offNameLength:])
	if string(head[:len(Magic)]) != Magic || head[offKind] != 'F' || name > maxName {
		return nil, ErrFormat
	}
	if _, err := r.in.Discard(int(name) + 1); err != nil {
		return nil, unexpected(err)
	}
	return r, nil
}

// Read implements io.Reader.
func (r *Reader) Read(p []byte) (int, error) {
	for len(r.rest) == 0 && r.err == nil {
		r.err = r.nextBlock()
	}
	if len(r.rest) == 0 {
		return 0, r.err
	}
	n := copy(p, r.rest)
	r.rest = r.rest[n:]
	return n, nil
}

func (r *Reader) nextBlock() error {
	var head [len(blockMagic) + 8]byte // the number is the offset of the block's content
	if _, err := io.ReadFull(r.in, head[:]); err != nil {
		return unexpected(err)
	}
	magic := string(head[:len(blockMagic)])
	if magic == endMagic {
		return io.EOF
	}
	if magic != blockMagic || binary.LittleEndian.Uint64(head[len(blockMagic):]) != r.offset {
		return ErrFormat
	}
	ahead, err := r.in.Peek(4 + longHeader) // at least the trailer follows
	if err != nil {
		return unexpected(err)
	}
	sum := binary.LittleEndian.Uint32(ahead)
	h := parseHeader(ahead[4:])
	if h.stored < h.length {
		return ErrFormat
	}
	_, _ = r.in.Discard(4) // it is buffered
	r.packet.Reset()
	if _, err := io.CopyN(&r.packet, r.in, min(h.stored, MaxBlock+longHeader)); err != nil {
		return unexpected(err)
	}
	switch {
	case h.stored > MaxBlock+longHeader:
		return ErrLimit
	case adler32.Checksum(r.packet.Bytes()) != sum:
		return ErrChecksum
	case h.size > MaxBlock:
		return ErrLimit
	}
	if r.block, err = h.decode(r.block[:0], r.packet.Bytes()[h.length:]); err != nil {
		return err
	}
	r.rest = r.block
	r.offset += uint64(len(r.block))
	return nil
}

func unexpected(err error) error {
	if err == io.EOF {
		return io.ErrUnexpectedEOF
	}
	return err
}
