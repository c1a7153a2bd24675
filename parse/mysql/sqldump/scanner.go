package sqldump

import (
	"bytes"
	"hash/crc32"
	"io"
	"sync"
)

// A byteSet is the bytes at which a scanner stops.
type byteSet [256]bool

func setOf(members string) *byteSet {
	var set byteSet
	for i := range len(members) {
		set[members[i]] = true
	}
	return &set
}

var (
	newline     = []byte("\n")
	lineEnd     = setOf("\n")
	commentEnd  = setOf("*")
	stringStops = setOf("'\"`\\\n?")
)

// A scanner reads text of any line length in constant memory.
type scanner struct {
	source   io.Reader
	buffer   []byte
	at       int
	err      error
	size     int64
	lastByte byte

	counted  int   // the newlines in buffer[:counted] are counted
	newlines int64 // before counted
	zeroLine int64 // of the first NUL byte

	hasQuestionMark bool // in a string
	encoding        encodingCheck

	keepsSum bool
	sum      uint32 // of the text before buffer[summed]
	summed   int

	isCapturing  bool
	captured     []byte // the text since startCapture that has left the buffer
	captureAt    int    // where the rest of it starts
	captureLimit int
}

// A mark is a place in the text, with the checksum of all before it.
type mark struct {
	offset int64
	sum    uint32
}

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// buffers are reused, because a folder can have thousands of dumps that are smaller than one.
var buffers = sync.Pool{New: func() any { return new([1 << 16]byte) }}

// line returns the number of the line of the next byte.
func (s *scanner) line() int64 {
	s.newlines += int64(bytes.Count(s.buffer[s.counted:s.at], newline))
	s.counted = s.at
	return s.newlines + 1
}

// offset returns that of the next byte.
func (s *scanner) offset() int64 { return s.size - int64(len(s.buffer)-s.at) }

// mark returns the place of the next byte.
func (s *scanner) mark() mark {
	if s.keepsSum {
		s.sum = crc32.Update(s.sum, castagnoli, s.buffer[s.summed:s.at])
		s.summed = s.at
	}
	return mark{s.offset(), s.sum}
}

// lines returns the number of lines, once all are read.
func (s *scanner) lines() int64 {
	if s.lastByte == '\n' {
		return s.line() - 1
	}
	return s.line()
}

// peek returns the next n bytes, or fewer at the end. They are valid until the next call.
func (s *scanner) peek(n int) []byte {
	for len(s.buffer)-s.at < n && s.err == nil {
		s.fill()
	}
	return s.buffer[s.at:min(s.at+n, len(s.buffer))]
}

func (s *scanner) fill() {
	line := s.line()
	if s.isCapturing {
		s.capture()
		s.captureAt = 0
	}
	s.mark()
	kept := copy(s.buffer, s.buffer[s.at:])
	s.at, s.counted, s.summed = 0, 0, 0
	var n int
	n, s.err = s.source.Read(s.buffer[kept:cap(s.buffer)])
	s.buffer = s.buffer[:kept+n]
	s.size += int64(n)
	s.encoding.add(s.buffer[kept:])
	if n > 0 {
		s.lastByte = s.buffer[kept+n-1]
	}
	if i := bytes.IndexByte(s.buffer, 0); i >= 0 && s.zeroLine == 0 {
		s.zeroLine = line + int64(bytes.Count(s.buffer[:i], newline))
	}
}

func (s *scanner) capture() {
	text := s.buffer[s.captureAt:s.at]
	s.captured = append(s.captured, text[:min(len(text), s.captureLimit-len(s.captured))]...)
}

// startCapture keeps the following text, up to a length.
func (s *scanner) startCapture(limit int) {
	s.isCapturing, s.captureLimit = true, limit
	s.captured = s.captured[:0]
	s.captureAt = s.at
}

// endCapture returns the text that was read since startCapture. It is valid until the next capture.
func (s *scanner) endCapture() []byte {
	s.isCapturing = false
	s.capture()
	return s.captured
}

// maxPeeked is how far a line is read ahead.
const maxPeeked = 1024

// peekLine returns the beginning of the rest of the line.
func (s *scanner) peekLine() []byte { return s.peekLineUpTo(maxPeeked) }

// peekLongLine is for the definition of a column, whose members precede its character set.
func (s *scanner) peekLongLine() []byte { return s.peekLineUpTo(32 << 10) }

func (s *scanner) peekLineUpTo(length int) []byte {
	line, _, _ := bytes.Cut(s.peek(length), newline)
	return bytes.TrimSuffix(line, []byte("\r"))
}

func (s *scanner) startsWith(text string) bool { return string(s.peek(len(text))) == text }

// accept skips a text if it is next.
func (s *scanner) accept(text string) bool {
	if !s.startsWith(text) {
		return false
	}
	s.at += len(text)
	return true
}

// skipTo stops before the next byte of a set, and returns it. ok is false at the end of the text.
func (s *scanner) skipTo(stops *byteSet) (c byte, ok bool) {
	for {
		for i, c := range s.buffer[s.at:] {
			if stops[c] {
				s.at += i
				return c, true
			}
		}
		if s.at = len(s.buffer); len(s.peek(1)) == 0 {
			return 0, false
		}
	}
}

// skipSpace reports whether anything follows the white space.
func (s *scanner) skipSpace() bool {
	for next := s.peek(1); len(next) > 0; next = s.peek(1) {
		if next[0] > ' ' {
			return true
		}
		s.at++
	}
	return false
}

// skipQuoted skips a string or a quoted name, and reports whether it is closed.
func (s *scanner) skipQuoted(quote byte, isMultiline, hasEscapes bool) bool {
	for s.at++; ; {
		c, ok := s.skipTo(stringStops)
		if !ok || c == '\n' && !isMultiline {
			return false
		}
		s.at++
		switch {
		case c == quote:
			return true
		case c == '?':
			s.hasQuestionMark = true
		case c == '\\' && hasEscapes && quote != '`' && len(s.peek(1)) > 0:
			s.at++
		}
	}
}

// skipComment skips a comment inside a statement, if one is next. An executable comment is none.
func (s *scanner) skipComment() bool {
	switch next := s.peek(4); {
	case len(next) < 3:
		return false
	case next[0] == '#', next[0] == '-' && next[1] == '-' && next[2] <= ' ':
		s.skipTo(lineEnd)
		s.accept("\n")
		return true
	case next[0] != '/' || next[1] != '*' || next[2] == '!' || string(next[2:]) == "M!":
		return false
	}
	for s.at += 2; ; s.at++ {
		if _, ok := s.skipTo(commentEnd); !ok || s.accept("*/") {
			return true
		}
	}
}
