package progress

import (
	"io"
	"time"
)

// Writer returns a writer for other output of the command, which the line does not overwrite.
func (m *Meter) Writer(w io.Writer, isTerminal bool) io.Writer {
	if m == nil {
		return w
	}
	return &writer{meter: m, to: w, isTerminal: isTerminal}
}

type writer struct {
	meter      *Meter
	to         io.Writer
	isTerminal bool
	hasWritten bool // guarded by the meter's lock
}

// Write pauses the meter for a terminal. It does so for the first write to a pipe too, whose reader may print a report on the terminal.
// Later writes to a pipe are those of a stream, such as a dump, whose progress should be visible.
func (w *writer) Write(p []byte) (int, error) {
	m := w.meter
	mayBeVisible := w.isTerminal
	m.update(func() {
		mayBeVisible = mayBeVisible || !w.hasWritten
		w.hasWritten = true
		m.writeBegan = time.Now()
	})
	if mayBeVisible {
		defer m.Pause()()
	}
	n, err := w.to.Write(p)
	m.update(func() {
		m.writeBegan = time.Time{}
		if w.isTerminal && n > 0 {
			m.isMidLine = p[n-1] != '\n'
		}
	})
	return n, err
}

// Reader returns a reader for standard input. The meter pauses while a person types, and until a pipe
// delivers its first bytes: the program that feeds it may ask for a password.
func (m *Meter) Reader(r io.Reader, isTerminal bool) io.Reader {
	return &reader{meter: m, from: r, isTerminal: isTerminal}
}

type reader struct {
	meter      *Meter
	from       io.Reader
	isTerminal bool
	hasRead    bool
}

func (r *reader) Read(p []byte) (int, error) {
	if r.isTerminal || !r.hasRead {
		defer r.meter.Pause()()
	}
	r.hasRead = true
	return r.from.Read(p)
}
