package qpress

import (
	"encoding/binary"
	"slices"
)

const (
	shortHeader = 3
	longHeader  = 9

	flagCompressed = 1
	flagLong       = 2
	levelMask      = 3 << 2
	levelOne       = 1 << 2

	minMatch = 3
	// maxExpansion is what the longest match of 255 bytes gains from its three.
	maxExpansion = 85
)

// A header begins a QuickLZ packet.
type header struct {
	flags  byte
	length int64 // of the header
	stored int64 // of the packet
	size   int64 // of its content
}

func parseHeader(b []byte) header {
	if b[0]&flagLong == 0 {
		return header{flags: b[0], length: shortHeader, stored: int64(b[1]), size: int64(b[2])}
	}
	return header{flags: b[0], length: longHeader, stored: int64(binary.LittleEndian.Uint32(b[1:])), size: int64(binary.LittleEndian.Uint32(b[5:]))}
}

// decode returns the content of a packet's body, in the storage of buffer if that is large enough.
func (h header) decode(buffer, body []byte) ([]byte, error) {
	switch {
	case h.flags&flagCompressed == 0 && h.size == int64(len(body)):
		return append(buffer, body...), nil
	case h.flags&flagCompressed == 0, h.flags&levelMask != levelOne, h.size > maxExpansion*int64(len(body)):
		return nil, ErrFormat
	}
	out := slices.Grow(buffer, int(h.size))[:h.size]
	if !expand(out, body) {
		return nil, ErrFormat
	}
	return out, nil
}

// expand fills out. Each bit of a control word announces a literal byte or a match. A match names its source
// by the hash of its first three bytes, so the decoder keeps the compressor's table: it has every
// position except those inside a match.
func expand(out, in []byte) bool {
	var after [1 << 12]int32 // by hash: the last position plus 1
	hashed := 0              // the first position that is not in the table
	hashUpTo := func(last int) {
		for ; hashed <= last; hashed++ {
			v := uint32(out[hashed]) | uint32(out[hashed+1])<<8 | uint32(out[hashed+2])<<16
			after[(v>>12^v)&0xfff] = int32(hashed + 1)
		}
	}
	control := uint32(1) // the highest bit marks the end
	for at := 0; at < len(out); control >>= 1 {
		if control == 1 && len(in) >= 4 {
			control = binary.LittleEndian.Uint32(in)
			in = in[4:]
		}
		if control <= 1 || len(in) == 0 {
			return false
		}
		if control&1 == 0 {
			out[at] = in[0]
			in = in[1:]
			at++
			continue
		}
		if len(in) < 3 { // the last four bytes are literals
			return false
		}
		hashUpTo(at - minMatch)
		from := int(after[binary.LittleEndian.Uint16(in)>>4]) - 1
		length := int(in[0]&0xf) + 2
		if length == 2 {
			length = int(in[2])
			in = in[1:]
		}
		in = in[2:]
		if from < 0 || length < minMatch || length > len(out)-at {
			return false
		}
		for done := 0; done < length; { // source and target may overlap
			done += copy(out[at+done:at+length], out[from:at+done])
		}
		hashUpTo(at)
		at += length
		hashed = at
	}
	return true
}
