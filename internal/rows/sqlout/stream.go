package sqlout

import (
	"io"
	"io/fs"
	"runtime"
)

// atomicWrite is PIPE_BUF of Linux. A pipe gets such a write entirely or not at all; a kill can end a longer one at any page (pipe(7)).
const atomicWrite = 4096

// A stream is written in atomic pieces, each of which ends where the client would fail.
type stream struct {
	w        io.Writer
	scanner  scanner
	pending  []byte // its first scanner.offset bytes are scanned
	hasBegun bool

	// keepsPages says that a write of whole pages can only end between two of them (torvalds/linux fs/pipe.c pipe_write).
	keepsPages bool
}

func newStream(w io.Writer, d Dialect) *stream {
	s := &stream{w: w, scanner: newScanner(d)}
	if f, ok := w.(File); ok && runtime.GOOS == "linux" {
		info, err := f.Stat()
		s.keepsPages = err == nil && info.Mode()&fs.ModeNamedPipe != 0
	}
	return s
}

func (s *stream) Write(p []byte) (int, error) {
	s.pending = append(s.pending, p...)
	return len(p), s.send(lookahead)
}

// send writes pieces while more than one and some further bytes are pending.
func (s *stream) send(further int) error {
	text := s.pending
	defer func() { s.pending = s.pending[:copy(s.pending, text)] }()

	for {
		length := s.nextWrite(text, len(text)-further)
		if length == 0 {
			return nil
		}
		s.hasBegun = true
		if _, err := s.w.Write(text[:length]); err != nil {
			return err
		}
		text = text[length:]
		s.scanner.offset -= length
	}
}

// nextWrite returns the length of a write that ends before limit, 0 if that needs more text.
func (s *stream) nextWrite(text []byte, limit int) (length int) {
	for {
		end := atomicWrite
		if s.scanner.offset >= end { // no piece of that size ends in an error, so this one is longer
			end += s.scanner.offset
		}
		if end >= limit {
			return 0
		}
		if length = s.scanner.lastFailure(text, end); length > 0 {
			break
		}
	}

	// Small writes would cost half the time of a dump. So pieces that each fill a page go together.
	fillsPage := s.keepsPages && length == atomicWrite
	for fillsPage && length+atomicWrite < limit {
		ahead := s.scanner
		if ahead.lastFailure(text, length+atomicWrite) != length+atomicWrite {
			break
		}
		s.scanner, length = ahead, length+atomicWrite
	}
	return length
}

func (s *stream) finish() error {
	if err := s.send(0); err != nil {
		return err
	}
	_, err := s.w.Write(s.pending)
	return err
}

// abort completes the text if it ends between two statements: its last ones may clean up. Otherwise the last piece fails already.
func (s *stream) abort(failure string) error {
	rest := s.scanner
	rest.lastFailure(s.pending, len(s.pending))

	switch {
	case rest.isBetweenStatements():
		s.pending = append(s.pending, "\n"+failure...)
	case s.hasBegun:
		return nil
	default:
		s.pending = []byte(failure)
	}
	return s.finish()
}
