package command

import (
	"io"
	"os"
	"sync"

	"github.com/lastwrite/lastwrite/internal/feature/sqlout"
)

// A stdout is standard output as commands see it. When its reader has gone
// away, as head does, the rest is dropped silently: what a command
// writes elsewhere and its exit status stay what they are.
type stdout struct {
	file   *os.File
	writer io.Writer // to the file, beside the progress line
	gone   func()    // called once, when nobody reads any more

	mu     sync.Mutex
	isUsed bool
	closed bool
	failed error // the first that was no closed pipe
}

var _ sqlout.File = (*stdout)(nil)

func (s *stdout) Write(p []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.isUsed = s.isUsed || len(p) > 0
	if s.closed {
		return len(p), nil
	}
	n, err := s.writer.Write(p)
	switch {
	case err == nil:
	case closedPipe(err):
		s.closed = true
		s.gone()
		return len(p), nil
	case s.failed == nil:
		s.failed = err
	}
	return n, err
}

// Seek, WriteAt and Stat implement sqlout.File.
func (s *stdout) Seek(offset int64, whence int) (int64, error) { return s.file.Seek(offset, whence) }

func (s *stdout) WriteAt(p []byte, offset int64) (int, error) { return s.file.WriteAt(p, offset) }

func (s *stdout) Stat() (os.FileInfo, error) { return s.file.Stat() }

// Fd is what the width of a terminal is asked of.
func (s *stdout) Fd() uintptr { return s.file.Fd() }

func (s *stdout) hasBegun() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.isUsed
}

// status returns whether the reader has gone away, and the error that a
// command may have passed over.
func (s *stdout) status() (closed bool, failed error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.closed, s.failed
}
