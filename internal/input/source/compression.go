package source

import (
	"bufio"
	"io"
	"slices"
	"sync"

	"github.com/lastwrite/lastwrite/parse/compression"
)

const maxWindow = compression.MaxWindow

// maxCompressions is how often a file may be compressed. A web server or a second script adds one.
const maxCompressions = 2

// inputBuffer is the buffer in front of a decompressor.
const inputBuffer = 64 << 10

// inputBuffers are reused, because a folder can have thousands of files that are smaller than one.
var inputBuffers = sync.Pool{New: func() any { return bufio.NewReaderSize(nil, inputBuffer) }}

// decompressors are the compressions by the names that sniff gives them.
var decompressors = compression.Readers

// isCompressed reports whether a file begins with a compression, even if that cannot be removed.
func isCompressed(head []byte) bool {
	return compression.Of(head) != "" || compression.Unread(head) != ""
}

// A decompressed reader has the content of a file below its compressions.
type decompressed struct {
	*bufio.Reader
	head         []byte   // the first block, valid until the first read
	compressions []string // the outer one first
	closers      []io.Closer
	buffers      []*bufio.Reader
}

// decompress removes the compressions that r begins with. The result must be closed, also after an error.
func decompress(r io.Reader) (*decompressed, error) {
	d := new(decompressed)
	for {
		var err error
		d.Reader = inputBuffers.Get().(*bufio.Reader)
		d.Reset(r)
		d.buffers = append(d.buffers, d.Reader)
		if d.head, err = d.Peek(tarBlock); err != nil && err != io.EOF {
			return d, err
		}
		format := sniff(d.head)
		switch program := compression.Unread(d.head); {
		case program != "":
			return d, limitError("lastwrite does not read the format of " + program)
		case decompressors[format] == nil:
			return d, nil
		case len(d.compressions) == maxCompressions:
			return d, limitError("it is compressed more than twice")
		}
		d.compressions = append(d.compressions, format)
		if r, err = decompressors[format](d.Reader); err != nil {
			return d, err
		}
		if c, ok := r.(io.Closer); ok {
			d.closers = append(d.closers, c)
		}
	}
}

func (d *decompressed) close() {
	// A decoder may read ahead in a goroutine until it is closed, so it has to end before its source is reused.
	for _, c := range slices.Backward(d.closers) {
		c.Close() // its errors were those of Read
	}
	for _, buffer := range d.buffers {
		buffer.Reset(nil)
		inputBuffers.Put(buffer)
	}
	*d = decompressed{}
}

// Decompress returns the content of a file, and the programs that compressed it, the outer one first.
// Closing the content leaves r open.
func Decompress(r io.Reader) (content io.ReadCloser, compressions []string, err error) {
	d, err := decompress(r)
	if err != nil {
		d.close()
		return nil, nil, err
	}
	return decompressedFile{d}, d.compressions, nil
}

type decompressedFile struct{ *decompressed }

func (f decompressedFile) Close() error {
	f.close()
	return nil
}

// IsCompression reports whether a name is one of those in Form.Compressions.
func IsCompression(name string) bool { return decompressors[name] != nil }
