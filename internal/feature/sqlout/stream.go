package sqlout

import "io"

// atomicWrite is PIPE_BUF of Linux. A pipe gets such a write entirely or not at all; a kill can end a longer one at any page (pipe(7)).
const atomicWrite = 4096

// A stream is written in atomic pieces, each of which ends where the client would fail.
type stream struct {
	w        io.Writer
	scanner  scanner
	pending  []byte // its first scanner.offset bytes are scanned
	hasBegun bool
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
		end := atomicWrite
		if s.scanner.offset >= end { // no piece of that size ends in an error, so this one is longer
			end += s.scanner.offset
		}
		if end+further >= len(text) {
			return nil
		}

		cut := s.scanner.lastFailure(text, end)
		if cut == 0 {
			continue
		}
		s.hasBegun = true
		if _, err := s.w.Write(text[:cut]); err != nil {
			return err
		}
		text = text[cut:]
		s.scanner.offset -= cut
	}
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
