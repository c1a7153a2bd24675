package manticore

import (
	"bufio"
	"encoding/binary"
	"errors"
	"io"
)

// A fileWalk reads the numbers of a table file of any size. After a failure they are all zero.
type fileWalk struct {
	at        io.ReaderAt
	in        *bufio.Reader
	pos, size int64
	failed    bool
	err       error // of reading
}

func newFileWalk(at io.ReaderAt, size int64) *fileWalk {
	return &fileWalk{at: at, size: size, in: bufio.NewReader(io.NewSectionReader(at, 0, size))}
}

// require fails the walk unless a condition holds.
func (w *fileWalk) require(condition bool) { w.failed = w.failed || !condition }

func (w *fileWalk) seek(offset int64) {
	if w.require(0 <= offset && offset <= w.size); w.failed {
		return
	}
	if ahead := offset - w.pos; 0 <= ahead && ahead <= int64(w.in.Buffered()) {
		_, _ = w.in.Discard(int(ahead)) // they are in the buffer
	} else {
		w.in.Reset(io.NewSectionReader(w.at, offset, w.size-offset))
	}
	w.pos = offset
}

func (w *fileWalk) vector(elementSize int64) { w.skip(w.dword() * elementSize) }

func (w *fileWalk) skip(n int64) {
	w.require(n >= 0)
	w.seek(w.pos + n)
}

func (w *fileWalk) byte() byte {
	if w.failed {
		return 0
	}
	b, err := w.in.ReadByte()
	w.pos++
	w.failed = err != nil
	if !errors.Is(err, io.EOF) {
		w.err = err
	}
	return b
}

func (w *fileWalk) dword() int64 {
	return int64(binary.LittleEndian.Uint32([]byte{w.byte(), w.byte(), w.byte(), w.byte()}))
}

func (w *fileWalk) varint() (n int64) {
	for range 10 {
		b := w.byte()
		n = n<<7 | int64(b&0x7f)
		if b < 0x80 {
			return n
		}
	}
	w.failed = true
	return 0
}

func (w *fileWalk) qword() int64 { return w.dword() | w.dword()<<32 }
