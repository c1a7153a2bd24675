package invocation

import (
	"io"
	"os"
	"sync"

	"github.com/lastwrite/lastwrite/internal/rows/sqlout"
)

// A Stdout is standard output as commands see it. When its reader has gone
// away, as head does, the rest is dropped silently: what a command
// writes elsewhere and its exit status stay what they are.
type Stdout struct {
	File   *os.File
	Writer io.Writer // to the file, beside the progress line
	Gone   func()    // called once, when nobody reads any more

	guardEnd string

	mu     sync.Mutex
	closed bool
	failed error // the first that was no closed pipe
}

var (
	_ sqlout.File    = (*Stdout)(nil)
	_ sqlout.Guarded = (*Stdout)(nil)
)

func (s *Stdout) Write(p []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed {
		return len(p), nil
	}
	n, err := s.Writer.Write(p)
	switch {
	case err == nil:
	case closedPipe(err):
		s.closed = true
		s.Gone()
		return len(p), nil
	case s.failed == nil:
		s.failed = err
	}
	return n, err
}

// Seek, WriteAt and Stat implement sqlout.File.
func (s *Stdout) Seek(offset int64, whence int) (int64, error) { return s.File.Seek(offset, whence) }

func (s *Stdout) WriteAt(p []byte, offset int64) (int, error) { return s.File.WriteAt(p, offset) }

func (s *Stdout) Stat() (os.FileInfo, error) { return s.File.Stat() }

// Fd is what the width of a terminal is asked of.
func (s *Stdout) Fd() uintptr { return s.File.Fd() }

// GuardSQL makes a client fail unless complete SQL follows. It bypasses Write: a reader that has ended already must not look like a finished one.
func (s *Stdout) GuardSQL() { s.guardEnd = sqlout.Guard(s.File) }

// TakeGuardEnd implements sqlout.Guarded.
func (s *Stdout) TakeGuardEnd() (end string) {
	end, s.guardEnd = s.guardEnd, ""
	return end
}

// Status returns whether the reader has gone away, and the error that a
// command may have passed over.
func (s *Stdout) Status() (closed bool, failed error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.closed, s.failed
}
