package handback

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path"

	node "github.com/lastwrite/lastwrite/analyze/galera"
)

// windowSize is how much of a file is read ahead. Write sets are stored nearly in the
// order of their seqnos.
const windowSize = 256 << 10

// A file is an open input with a read-ahead window.
type file struct {
	label string // node/name, for people
	size  int64
	r     io.ReaderAt

	window []byte
	at     int64 // of window in the file
}

// files opens inputs and closes them together.
type files struct{ opened []fs.File }

func (o *files) open(n *node.Sources, name string) (*file, error) {
	f, err := n.FS.Open(name)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", n.Name, err)
	}
	o.opened = append(o.opened, f)
	info, err := f.Stat()
	if err != nil {
		return nil, err
	}
	r, ok := f.(io.ReaderAt)
	if !ok {
		return nil, fmt.Errorf("%s: %w", name, errors.ErrUnsupported)
	}
	return &file{label: n.Name + "/" + path.Base(name), size: info.Size(), r: r}, nil
}

func (o *files) close() {
	for _, f := range o.opened {
		f.Close()
	}
}

// errTruncated means that a length in a file points beyond its end.
var errTruncated = errors.New("the file ends too early")

// bytes returns n bytes at an offset. They are valid until the next read.
func (f *file) bytes(at, n int64) ([]byte, error) {
	if at < 0 || n < 0 || n > f.size-at {
		return nil, errTruncated
	}
	if at < f.at || at+n > f.at+int64(len(f.window)) {
		size := min(max(n, windowSize), f.size-at)
		if capacity := int64(cap(f.window)); size > capacity || capacity > 4*max(size, windowSize) {
			f.window = make([]byte, size)
		}
		f.at, f.window = at, f.window[:size]
		if got, err := f.r.ReadAt(f.window, at); got < len(f.window) {
			f.window = nil
			return nil, fmt.Errorf("read %s: %w", f.label, err)
		}
	}
	return f.window[at-f.at:][:n], nil
}

// ReadAt implements io.ReaderAt through the window.
func (f *file) ReadAt(p []byte, at int64) (int, error) {
	b, err := f.bytes(at, int64(len(p)))
	return copy(p, b), err
}

// readBackward makes the window end with a range, for a reader that continues before it.
func (f *file) readBackward(start, end int64) (err error) {
	if start < f.at || end > f.at+int64(len(f.window)) {
		start = max(0, min(start, end-windowSize))
		_, err = f.bytes(start, end-start)
	}
	return err
}
