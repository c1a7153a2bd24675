// Package compression recognizes and decodes the compressions of single files.
package compression

import (
	"bufio"
	"bytes"
	"io"

	"github.com/klauspost/compress/zstd"
	"github.com/mikelolasagasti/xz"
	"github.com/pierrec/lz4/v4"

	"github.com/lastwrite/lastwrite/parse/compression/qpress"
)

// MaxWindow is the largest zstd window or xz dictionary that is decoded: "zstd --long=27", and twice that of "xz -9".
const MaxWindow = 128 << 20

// magicSize is more than the signature of any compression has.
const magicSize = 16

// Readers are the decoders by the names that Of returns. A reader that is an io.Closer must be closed.
var Readers = map[string]func(io.Reader) (io.Reader, error){
	"gzip":   newGzip,
	"bzip2":  newBzip2,
	"xz":     func(r io.Reader) (io.Reader, error) { return xz.NewReader(r, MaxWindow) },
	"lz4":    func(r io.Reader) (io.Reader, error) { return lz4.NewReader(r), nil },
	"qpress": func(r io.Reader) (io.Reader, error) { return qpress.NewReader(r) },
	"zstd":   func(r io.Reader) (io.Reader, error) { return newZstd(r) },
}

func newZstd(r io.Reader, options ...zstd.DOption) (io.Reader, error) {
	d, err := zstd.NewReader(r, append(options, zstd.WithDecoderMaxWindow(MaxWindow), zstd.WithDecoderLowmem(true))...)
	if err != nil {
		return nil, err
	}
	return d.IOReadCloser(), nil
}

// Of returns the compression that a file begins with, "" if there is none.
func Of(head []byte) string {
	for _, known := range []struct{ magic, name string }{
		{"\x1f\x8b", "gzip"},
		{"\x28\xb5\x2f\xfd", "zstd"},
		{"\xfd7zXZ\x00", "xz"},
		{"BZh", "bzip2"},
		{"\x04\x22\x4d\x18", "lz4"},
		{"\x02\x21\x4c\x18", "lz4"}, // its legacy format
		{qpress.Magic, "qpress"},
	} {
		if bytes.HasPrefix(head, []byte(known.magic)) {
			return known.name
		}
	}

	// A skippable frame in front (pzstd) has magic 0x184D2A50 to 0x184D2A5F.
	if len(head) >= 4 && head[0]&0xf0 == 0x50 && string(head[1:4]) == "\x2a\x4d\x18" {
		return "zstd"
	}
	return ""
}

// Remove returns the content of a file that may be compressed once. The result needs no closing.
func Remove(in *bufio.Reader) (io.Reader, error) {
	head, _ := in.Peek(magicSize) // an error comes again with the first read
	switch name := Of(head); name {
	case "":
		return in, nil
	case "zstd":
		return newZstd(in, zstd.WithDecoderConcurrency(1)) // starts no goroutine
	default:
		return Readers[name](in)
	}
}

// RemoveFrom is Remove for bytes in memory.
func RemoveFrom(data []byte) (io.Reader, error) {
	return Remove(bufio.NewReaderSize(bytes.NewReader(data), magicSize))
}
