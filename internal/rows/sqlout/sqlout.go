// Package sqlout writes SQL that a client loads with status 0 only if it is complete.
//
// A client runs an unterminated last statement, and takes the end of its input for success (MariaDB/server client/mysql.cc and
// mysql/mysql-server client/mysql.cc read_and_execute, sqlite/sqlite src/shell.c.in process_input). A killed program cannot append
// an error. So the output fails at any time until it is finished: a file at its first line, and a stream at its last byte.
// Finished output is the text that was written; only a stream with a guard has one more statement, without effect.
package sqlout

import (
	"bufio"
	"cmp"
	"io"
)

// A Dialect is the SQL of one kind of client.
type Dialect int

// The dialects.
const (
	MySQL Dialect = iota // also MariaDB
	SQLite
)

const bufferSize = 64 << 10

// A Writer buffers SQL, and keeps its first error. Its owner ends it with Finish or Abort.
type Writer struct {
	*bufio.Writer
	dialect Dialect
	target  target
}

// A target holds back or replaces a part of the text.
type target interface {
	io.Writer
	// finish makes the output equal to the text.
	finish() error
	// abort leaves the output failing, with the statement failure if it can follow the text.
	abort(failure string) error
}

// New starts SQL in w, which is treated as a stream unless it is a regular file that can be overwritten.
func New(w io.Writer, d Dialect) *Writer {
	var t target = newStream(w, d)
	if f, start, ok := asFile(w); ok {
		t = &file{w: f, start: start}
	}
	script := &Writer{Writer: bufio.NewWriterSize(t, bufferSize), dialect: d, target: t}

	// As a part of the text, it reaches the client only together with the start of a statement that fails.
	if g, ok := w.(Guarded); ok {
		_, _ = script.WriteString(g.TakeGuardEnd()) // the buffer is empty
	}
	return script
}

// Finish makes the SQL loadable, unless a write has failed.
func (w *Writer) Finish() error {
	if err := w.Flush(); err != nil {
		return err
	}
	return w.target.finish()
}

// Abort ends SQL that must not load. The client may print the reason.
func (w *Writer) Abort(reason string) error {
	return cmp.Or(w.Flush(), w.target.abort(w.dialect.failUnless("0", message(reason))))
}

// CanLoadPartly reports whether a client would run the beginning of unfinished output before it fails.
func (w *Writer) CanLoadPartly() bool {
	_, isStream := w.target.(*stream)
	return isStream
}
