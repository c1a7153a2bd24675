// Package journal reads the messages of a unit from a binary file of systemd's journal, as a copy of /var/log has them.
// The layout is that of systemd/systemd src/libsystemd/sd-journal/journal-def.h.
package journal

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/pierrec/lz4/v4"

	"github.com/lastwrite/lastwrite/parse/compression"
)

const signature = "LPKSHHRH"

// Offsets in the header.
const (
	atIncompatible   = 12
	atFieldTable     = 120
	atFieldTableSize = 128
	atFirstTime      = 184
	headerSize       = 208
)

// Flags of the header that change how a file is read.
const (
	compactFlag = 1 << 4
	knownFlags  = 1<<5 - 1
)

// Types of objects.
const (
	dataObject       = 1
	fieldObject      = 2
	entryObject      = 3
	entryArrayObject = 6
)

// Offsets in objects. All begin with their type, flags and size.
const (
	atNextField    = 24 // of a field, in its chain of the hash table
	atFirstValue   = 32
	atFieldName    = 40
	atNextValue    = 32 // of a data object: the next value of its field
	atFirstEntry   = 40
	atEntryArray   = 48
	atPayload      = 64 // 8 bytes later in a compact file
	atRealtime     = 24 // of an entry
	atEntryItems   = 64
	atNextArray    = 16
	atArrayItems   = 24
	hashBucketSize = 16
)

// Limits that no file of journald reaches.
const (
	maxBuckets = 1 << 16
	maxObject  = 32 << 20 // an array of several million entries
)

// maxValue is how much of a field is read.
const maxValue = 32 << 10

var errDamaged = errors.New("the journal file is damaged")

// A File is an opened journal file.
type File struct {
	First time.Time // of its first entry

	r         io.ReaderAt
	size      int64
	isCompact bool
	buckets   []byte // of the hash table of fields
}

// Open reads the header of a file.
func Open(r io.ReaderAt, size int64) (*File, error) {
	header := make([]byte, headerSize)
	if _, err := r.ReadAt(header, 0); err != nil || !bytes.HasPrefix(header, []byte(signature)) {
		return nil, errors.New("it is not a journal file")
	}
	flags := binary.LittleEndian.Uint32(header[atIncompatible:])
	if flags&^knownFlags != 0 {
		return nil, fmt.Errorf("its format is newer than this version knows (flags %#x)", flags)
	}

	f := &File{First: timeAt(header, atFirstTime), r: r, size: size, isCompact: flags&compactFlag != 0}
	table, length := offsetAt(header, atFieldTable), offsetAt(header, atFieldTableSize)
	if length < 0 || length > min(size, maxBuckets*hashBucketSize) || table < 0 {
		return nil, errDamaged
	}
	f.buckets = make([]byte, length)
	if _, err := r.ReadAt(f.buckets, table); err != nil {
		return nil, errDamaged
	}
	return f, nil
}

func offsetAt(b []byte, at int) int64 { return int64(binary.LittleEndian.Uint64(b[at:])) }

func timeAt(b []byte, at int) time.Time { return time.UnixMicro(offsetAt(b, at)).UTC() }

// object returns an object of a type, which has at least least bytes. It is cut after most bytes.
func (f *File) object(offset int64, kind byte, least, most int64) ([]byte, error) {
	const usualSize = 512 // most objects need one read
	if offset < headerSize || offset > f.size-least {
		return nil, errDamaged
	}
	b := make([]byte, min(usualSize, f.size-offset))
	if _, err := f.r.ReadAt(b, offset); err != nil && err != io.EOF {
		return nil, err
	}

	size := offsetAt(b, 8)
	if b[0] != kind || size < least || size > f.size-offset {
		return nil, errDamaged
	}
	if size = min(size, most); size <= int64(len(b)) {
		return b[:size], nil
	}
	b = make([]byte, size)
	if _, err := f.r.ReadAt(b, offset); err != nil && err != io.EOF {
		return nil, err
	}
	return b, nil
}

// data returns a data object, and its payload "NAME=value".
func (f *File) data(offset int64) (object, payload []byte, err error) {
	start := int64(atPayload)
	if f.isCompact {
		start += 8
	}
	if object, err = f.object(offset, dataObject, start, start+maxValue); err != nil {
		return nil, nil, err
	}
	return object, decompress(object[1], object[start:]), nil
}

// decompress returns a payload without the compression that the flags of its object name (src/basic/compress.c).
// What cannot be decoded is left out.
func decompress(flags byte, payload []byte) []byte {
	const isLZ4, sizePrefix = 1 << 1, 8
	switch {
	case flags == 0:
		return payload
	case flags == isLZ4 && len(payload) > sizePrefix:
		text := make([]byte, maxValue)
		n, _ := lz4.UncompressBlock(payload[sizePrefix:], text)
		return text[:max(n, 0)]
	}

	in, err := compression.RemoveFrom(payload)
	if err != nil {
		return nil
	}
	text, _ := io.ReadAll(io.LimitReader(in, maxValue))
	return text
}

// items returns the offsets in a list of entries or data objects. width is the size of an item in a regular file.
func (f *File) items(list []byte, width int) (offsets []int64) {
	if f.isCompact {
		width = 4
	}
	for ; len(list) >= width; list = list[width:] {
		offset := int64(binary.LittleEndian.Uint32(list))
		if !f.isCompact {
			offset = offsetAt(list, 0)
		}
		if offset != 0 { // an array is allocated ahead
			offsets = append(offsets, offset)
		}
	}
	return offsets
}
