// Package loghistory finds the logs of a node's server, on its host or in a copy, and reads them in the order in which
// they were written: current, rotated and compressed files, the journal, and a container's log.
package loghistory

import (
	"bufio"
	"bytes"
	"errors"
	"io"
	"io/fs"
	"slices"
	"time"

	"github.com/lastwrite/lastwrite/parse/compression"
	"github.com/lastwrite/lastwrite/parse/logs/logline"
	"github.com/lastwrite/lastwrite/parse/text/plain"
)

// A History is all that was found of the logs of one server.
type History struct {
	Logs     []Log
	Failures []Failure // what could not be read so far

	// Watch, unless it is nil, wraps each file that is read from its beginning.
	Watch func(io.Reader) io.Reader
}

// A Log is what a server wrote to one place, without a known gap.
type Log struct {
	Parts     []Part // the oldest first
	IsJournal bool   // it has the messages of systemd too
	// IsInUTC says that its lines have the time in UTC, whatever the zone of the host's other logs is.
	IsInUTC bool
}

// IsLong reports whether several MiB follow the oldest part.
func (l Log) IsLong() bool { return Log{Parts: l.Parts[1:]}.size() >= logline.HeadSize }

func (l Log) size() (sum int64) {
	for _, part := range l.Parts {
		sum += part.Size
	}
	return sum
}

// A Part is one file of a log, or the output of a program.
type Part struct {
	Name string
	Size int64 // of its text, roughly
	Open func() (io.ReadCloser, error)

	Modified time.Time // of its file; zero if it is none
}

// A Failure is a log that could not be read to its end.
type Failure struct {
	Name string
	Err  error
}

// A Text is the content of a part, as its server wrote it.
type Text struct {
	io.Reader
	Name string
	// IsFirst says that it does not continue the text before it.
	IsFirst bool
	// IsOld says that several MiB of the same log follow it.
	IsOld bool
}

// InMemory returns the part for a text.
func InMemory(name string, text []byte) Part {
	open := func() (io.ReadCloser, error) { return memoryFile{bytes.NewReader(text)}, nil }
	return Part{Name: name, Size: int64(len(text)), Open: open}
}

type memoryFile struct{ *bytes.Reader }

func (memoryFile) Close() error { return nil }

// Names returns the names of all parts.
func (h *History) Names() (names []string) {
	for _, log := range h.Logs {
		for _, part := range log.Parts {
			names = append(names, part.Name)
		}
	}
	return names
}

// Set adds a log of one part, in place of an earlier one of that name.
func (h *History) Set(part Part, isJournal bool) {
	h.Logs = slices.DeleteFunc(h.Logs, func(l Log) bool { return l.Parts[0].Name == part.Name })
	h.Logs = append(h.Logs, Log{Parts: []Part{part}, IsJournal: isJournal})
}

// Read passes the text of each part to read, log by log and the oldest first. What read returns is recorded as a
// failure, and the log has a gap there.
func (h *History) Read(read func(Text) error) {
	for _, log := range h.Logs {
		following, isFirst := log.size(), true
		for _, part := range log.Parts {
			following -= part.Size
			isRead := h.ReadPart(part, nil, func(in io.Reader) error {
				return read(Text{in, part.Name, isFirst, following >= logline.HeadSize})
			})
			isFirst = !isRead
		}
	}
}

// ReadPart passes the text of a part to one of two functions, and reports whether that succeeded. atRandom may be
// nil. It is preferred for a file that has the lines as they were written.
func (h *History) ReadPart(part Part, atRandom func(io.ReaderAt, int64) error, inOrder func(io.Reader) error) bool {
	f, err := part.Open()
	if err != nil {
		h.fail(part.Name, err)
		return false
	}
	defer f.Close()

	if at, size, ok := plainFile(f); ok && atRandom != nil {
		err = atRandom(at, size)
	} else {
		var in io.Reader = f
		if h.Watch != nil {
			in = h.Watch(in)
		}
		if in, err = Decode(in); err == nil {
			err = inOrder(in)
		}
	}

	if err != nil {
		h.fail(part.Name, err)
	}
	return err == nil
}

func (h *History) fail(name string, err error) {
	if inner, ok := errors.AsType[*fs.PathError](err); ok {
		err = inner.Err
	}
	if !slices.ContainsFunc(h.Failures, func(f Failure) bool { return f.Name == name }) {
		h.Failures = append(h.Failures, Failure{name, err})
	}
}

// sampleSize is how much of a file shows its form.
const sampleSize = 64 << 10

// Decode returns a log file as its server wrote it: without compression, in UTF-8, and without the records of Docker.
func Decode(r io.Reader) (io.Reader, error) {
	text, err := compression.Remove(bufio.NewReaderSize(r, sampleSize))
	if err != nil {
		return nil, err
	}

	decoded := bufio.NewReaderSize(plain.Decoded(text), sampleSize)
	head, _ := decoded.Peek(sampleSize) // the decoder repeats an error
	if err := plain.Refusal(head); err != nil {
		return nil, err
	}
	return logline.AsWritten(decoded), nil
}

// plainFile returns a file that can be read at random, if Decode does not change its beginning.
func plainFile(f io.Reader) (at io.ReaderAt, size int64, ok bool) {
	file, ok := f.(interface {
		io.ReaderAt
		io.Seeker
	})
	if !ok {
		return nil, 0, false
	}
	size, err := file.Seek(0, io.SeekEnd)
	if _, rewindErr := file.Seek(0, io.SeekStart); err != nil || rewindErr != nil {
		return nil, 0, false
	}

	head, err := io.ReadAll(io.NewSectionReader(file, 0, sampleSize))
	if err != nil || compression.Of(head) != "" || plain.Refusal(head) != nil {
		return nil, 0, false
	}
	decoded, err := io.ReadAll(logline.AsWritten(plain.Decoded(bytes.NewReader(head))))
	return file, size, err == nil && bytes.Equal(decoded, head)
}
