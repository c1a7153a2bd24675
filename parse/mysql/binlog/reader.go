package binlog

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"

	"github.com/lastwrite/lastwrite/parse"
)

// window is how many bytes a Reader holds; smaller than most second level
// caches, so that the checksum does not wait for memory.
const window = 256 << 10

// maxFormat is the most that a format description has: all 255 types.
const maxFormat = 512

// keptBody is how much is kept of the body of an event that the window does not
// hold.
const keptBody = 256

// Options say where and how a Reader begins.
type Options struct {
	Offset   int64    // of the first byte that the reader gets; 0: the magic is there
	Checksum Checksum // until a format description says otherwise
	Keys     [][]byte // that a log of MariaDB may be encrypted with; it needs checksums
	Lenient  bool     // a wrong checksum, or version, does not end the walk
	// Each sees the bodies of events longer than Piece bytes, in pieces of that
	// size.
	Piece int
	Each  func([]byte)
	// KeepsWhole selects the types whose bodies are never shortened. Memory then grows with the longest of those events.
	KeepsWhole func(Type) bool
}

// A Reader walks over the events of a log, once, from the front to the first
// damage or the end. Memory does not grow with the file or with an event.
//
// A Reader stops at the first event that is not whole or, unless it is lenient,
// whose checksum is wrong. Damage tells why, nil at the end of the file.
type Reader struct {
	Event     Event              // that Next found, valid until the next call of Next
	Offset    int64              // where the walk is: after the last good event
	Damage    *parse.Damage      // what ended the walk, nil if it was the end of the file
	Format    *FormatDescription // the last one, nil if there was none
	Checksum  Checksum
	Magic     bool // the file begins as a log that MySQL has not encrypted
	Encrypted bool // from here on

	r     io.Reader
	file  string
	size  int64 // of the file; events that end after it are truncated
	o     Options
	piece int

	buf        []byte // from Offset on
	start, end int
	err        error // of r; io.EOF at its end

	seal  *seal // of an encrypted log whose key is there
	begun bool
	done  bool
}

// NewReader returns a Reader over r, which begins at o.Offset of a file of
// size bytes. file is its name in damage.
func NewReader(r io.Reader, file string, size int64, o Options) *Reader {
	// A small file needs no more than its size; the format description has a
	// limit of its own.
	hold := min(window, max(size-o.Offset, 0)+maxFormat)
	piece := int(hold)
	if o.Each != nil {
		piece = min(piece, o.Piece)
	}
	return &Reader{
		r: r, file: file, size: size, o: o, piece: piece, buf: make([]byte, hold),
		Offset: o.Offset, Checksum: o.Checksum, begun: o.Offset > 0,
	}
}

// Err returns the error of the underlying reader, if any.
func (r *Reader) Err() error {
	if errors.Is(r.err, io.EOF) {
		return nil
	}
	return r.err
}

// peek makes n bytes available, n up to the size of the buffer, and returns
// what there is.
func (r *Reader) peek(n int) []byte {
	if r.end-r.start < n {
		r.fill(n)
	}
	return r.buf[r.start:min(r.end, r.start+n)]
}

// fill reads until n bytes are there, or no more come.
func (r *Reader) fill(n int) {
	r.end = copy(r.buf, r.buf[r.start:r.end])
	r.start = 0
	for idle := 0; r.end < n && r.err == nil; {
		var got int
		got, r.err = r.r.Read(r.buf[r.end:])
		if r.end += got; got > 0 {
			idle = 0
		} else if idle++; idle == 100 && r.err == nil {
			r.err = io.ErrNoProgress
		}
	}
}

func (r *Reader) skip(n int) {
	r.start += n
	r.Offset += int64(n)
}

// stop ends the walk.
func (r *Reader) stop(off, n int64, field string, kind parse.Kind, want, got string) bool {
	r.done = true
	if r.Err() == nil {
		n = max(0, min(n, r.size-off))
		r.Damage = &parse.Damage{Span: parse.Span{File: r.file, Offset: off, Length: n, Field: field}, Kind: kind, Want: want, Got: got}
	}
	return false
}

// Next goes to the next event. It returns false at the end, at damage, and
// where a log begins to be encrypted.
func (r *Reader) Next() bool {
	if r.done || !r.begun && !r.begin() {
		return false
	}
	if r.seal != nil {
		return r.unseal()
	}
	head := r.peek(HeaderSize)
	if len(head) < HeaderSize {
		r.done = true
		if len(head) == 0 {
			return false
		}
		return r.stop(r.Offset, int64(len(head)), "header", parse.Truncated, fmt.Sprintf("%d bytes", HeaderSize), fmt.Sprintf("%d left", len(head)))
	}
	h := &r.Event.Header
	h.decode(head, r.Offset)
	r.Event.Wrong = nil
	least := int64(HeaderSize)
	if r.Checksum == CRC32 {
		least += checksumSize
	}
	switch left := r.size - r.Offset; {
	case h.Length < least && parse.IsZero(head):
		return r.stop(r.Offset, left, "header", parse.BadValue, "an event", "zero bytes")
	case h.Length < least:
		return r.stop(r.Offset+9, 4, "length", parse.BadValue, fmt.Sprintf("at least %d", least), fmt.Sprint(h.Length))
	case h.Length > left:
		return r.stop(r.Offset, left, h.Type.String(), parse.Truncated, fmt.Sprintf("%d bytes", h.Length), fmt.Sprintf("%d left", left))
	}
	if h.Type == FormatDescriptionType {
		return r.describe(h)
	}
	if r.Format == nil && r.Magic {
		return r.stop(r.Offset+4, 1, "type", parse.BadValue, "a format description as the first event", h.Type.String())
	}
	if h.Length <= int64(r.piece) {
		return r.small(h)
	}
	return r.large(h)
}

// begin reads the magic.
func (r *Reader) begin() bool {
	r.begun = true
	b := r.peek(4)
	switch {
	case len(b) < 4:
		return r.stop(0, int64(len(b)), "magic", parse.Truncated, "4 bytes", fmt.Sprintf("%d left", len(b)))
	case bytes.Equal(b, []byte("\xfebin")):
		r.Magic = true
		r.skip(4)
		return true
	case bytes.Equal(b, []byte("\xfdbin")):
		r.Encrypted, r.done = true, true
		return false
	}
	return r.stop(0, 4, "magic", parse.BadMagic, "fe62696e", fmt.Sprintf("%x", b))
}

// small takes an event that fits into the buffer.
func (r *Reader) small(h *Header) bool {
	b := r.peek(int(h.Length))
	if int64(len(b)) < h.Length {
		return r.cut(h, len(b))
	}
	body := b[HeaderSize:]
	if r.Checksum == CRC32 {
		at := len(b) - checksumSize
		if !r.match(h, binary.LittleEndian.Uint32(b[at:]), crc32.ChecksumIEEE(b[:at])) {
			return false
		}
		body = b[HeaderSize:at]
	}
	return r.take(h, body, int64(len(body)), int(h.Length))
}

// take hands out an event whose last n bytes are at the front of the buffer.
func (r *Reader) take(h *Header, body []byte, bodyLen int64, n int) bool {
	r.Event.Body, r.Event.Omitted = body, bodyLen-int64(len(body))
	r.skip(n)
	if h.Type == StartEncryptionType {
		if r.Checksum == CRC32 {
			r.seal = newSeal(body, r.o.Keys)
		}
		r.Encrypted, r.done = r.seal == nil, r.seal == nil
	}
	return true
}

// cut says that the file is shorter than its size promised.
func (r *Reader) cut(h *Header, have int) bool {
	return r.stop(h.Offset, int64(have), h.Type.String(), parse.Truncated, fmt.Sprintf("%d bytes", h.Length), "the end of the data")
}

// match compares the checksum of an event. It returns false if that ends the
// walk.
func (r *Reader) match(h *Header, stored, got uint32) bool {
	if stored == got {
		return true
	}
	r.stop(h.Offset, h.Length, h.Type.String(), parse.BadChecksum, fmt.Sprintf("%08x", stored), fmt.Sprintf("%08x", got))
	if r.o.Lenient {
		r.Event.Wrong, r.Damage, r.done = r.Damage, nil, false
	}
	return r.o.Lenient
}

// large walks through an event in pieces.
func (r *Reader) large(h *Header) bool {
	left, tail := h.Length-HeaderSize, 0
	if r.Checksum == CRC32 {
		left, tail = left-checksumSize, checksumSize
	}
	begin, bodyLen := r.Offset, left
	crc := crc32.ChecksumIEEE(r.peek(HeaderSize))
	r.skip(HeaderSize)
	var body []byte
	for left > 0 {
		n := int(min(left, int64(r.piece)))
		b := r.peek(n)
		if len(b) < n {
			have := int(r.Offset-begin) + len(b)
			r.Offset = begin
			return r.cut(h, have)
		}
		if r.o.KeepsWhole != nil && r.o.KeepsWhole(h.Type) {
			body = append(body, b...)
		} else if body == nil {
			body = bytes.Clone(b[:min(n, keptBody)])
		}
		if tail > 0 {
			crc = crc32.Update(crc, crc32.IEEETable, b)
		}
		if r.o.Each != nil {
			r.o.Each(b)
		}
		r.skip(n)
		left -= int64(n)
	}
	if tail > 0 {
		b := r.peek(tail)
		if len(b) < tail {
			r.Offset = begin
			return r.cut(h, int(h.Length)-tail)
		}
		if !r.match(h, binary.LittleEndian.Uint32(b), crc) {
			r.Offset = begin
			return false
		}
	}
	return r.take(h, body, bodyLen, tail)
}

// describe takes a format description, which has rules of its own.
func (r *Reader) describe(h *Header) bool {
	if h.Length > maxFormat {
		return r.stop(r.Offset+9, 4, "length", parse.BadValue, fmt.Sprintf("a format description of up to %d bytes", maxFormat), fmt.Sprint(h.Length))
	}
	b := r.peek(int(h.Length))
	if int64(len(b)) < h.Length {
		return r.cut(h, len(b))
	}
	f, ok := parseFormat(*h, b[HeaderSize:])
	if !ok {
		kind := parse.BadVersion
		if at := len(b) - checksumSize; f.HasChecksum && binary.LittleEndian.Uint32(b[at:]) == formatCRC(b[:at]) { // so was it written
			kind = parse.UnknownVersion(uint64(f.BinlogVersion), 4)
		}
		if kind == parse.NewVersion || !r.o.Lenient || len(f.PostHeaders) == 0 {
			return r.stop(r.Offset, h.Length, h.Type.String(), kind, "binary log version 4", fmt.Sprintf("%d", f.BinlogVersion))
		}
	}
	body := b[HeaderSize:]
	if f.HasChecksum {
		at := len(b) - checksumSize
		if !r.match(h, binary.LittleEndian.Uint32(b[at:]), formatCRC(b[:at])) {
			return false
		}
		body = b[HeaderSize:at]
	}
	if f.Checksum > CRC32 && r.o.Lenient {
		f.Checksum = CRC32 // its own checksum is wrong too
	}
	if f.Checksum > CRC32 {
		return r.stop(r.Offset+h.Length-checksumSize-1, 1, "checksum-algorithm", parse.BadValue, "0 or 1", fmt.Sprint(uint8(f.Checksum)))
	}
	r.Format, r.Checksum = &f, f.Checksum
	return r.take(h, body, int64(len(body)), int(h.Length))
}

// formatCRC is the checksum of a format description, computed as if its log
// were closed.
func formatCRC(b []byte) uint32 {
	crc := crc32.ChecksumIEEE(b[:17])
	crc = crc32.Update(crc, crc32.IEEETable, []byte{b[17] &^ byte(FlagInUse)})
	return crc32.Update(crc, crc32.IEEETable, b[18:])
}
