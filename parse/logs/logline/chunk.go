// Package logline is the reader of all server logs. It splits a log into lines, in either direction, and recognizes their timestamps,
// their headers and the starts of a server. Package serverlog derives Galera's positions and views from them, and package startlog the attempts.
package logline

import (
	"bytes"
	"errors"
	"io"
	"iter"
)

// The sizes in which logs are read.
const (
	// MaxLength is how much of a line counts. The longest real line is Galera's configuration, with a few KiB.
	MaxLength = 32 << 10
	// HeadSize and TailSize are the bytes at the two ends of a log in which every line is parsed.
	HeadSize = 4 << 20
	TailSize = 2 * chunkSize

	chunkSize    = 256 << 10
	backwardSize = 128 << 10
)

// A Chunk is a part of a log that ends with a complete line, unless the line is longer than a chunk.
type Chunk struct {
	Text   []byte
	Offset int64
	IsTail bool

	continuesLine bool
}

// IsMiddle reports whether the chunk lies between the head and the tail of a large log.
func (c Chunk) IsMiddle() bool { return !c.IsTail && c.Offset >= HeadSize }

// A Line is a line without its terminator, cut at MaxLength.
type Line struct {
	Text   []byte
	Offset int64
}

// newLine drops the zeros that a power loss leaves, and the torn line before them.
func newLine(text []byte, offset int64) Line {
	text = bytes.TrimRight(text, "\r\x00")
	if bytes.IndexByte(text, 0) >= 0 {
		hole := bytes.LastIndexByte(text, 0) + 1
		text, offset = text[hole:], offset+int64(hole)
	}
	return Line{text[:min(len(text), MaxLength)], offset}
}

// Lines returns the lines of a chunk. Before each line it calls skip, unless that is nil, with the rest of the chunk;
// skip returns the length of the leading lines to leave out. count, unless nil, is increased for all lines.
func (c Chunk) Lines(count *int64, skip func(rest []byte) int) iter.Seq[Line] {
	return func(yield func(Line) bool) {
		for rest := c.Text; len(rest) > 0; {
			isContinuation := c.continuesLine && len(rest) == len(c.Text)
			if skip != nil && !isContinuation {
				n := skip(rest)
				if count != nil {
					*count += countLines(rest[:n])
				}
				if rest = rest[n:]; len(rest) == 0 {
					return
				}
			}
			text, after, _ := bytes.Cut(rest, []byte("\n"))
			line := newLine(text, c.Offset+int64(len(c.Text)-len(rest)))
			rest = after
			if isContinuation && line.Offset == c.Offset {
				continue
			}
			if count != nil && !isContinuation {
				*count++
			}
			if !yield(line) {
				return
			}
		}
	}
}

func countLines(text []byte) int64 {
	if len(text) == 0 {
		return 0
	}
	return int64(bytes.Count(text[:len(text)-1], []byte("\n"))) + 1
}

// Forward passes the chunks of a log to visit, which must not keep their text. What precedes a read error is passed too.
func Forward(r io.Reader, visit func(Chunk)) error {
	var waiting []Chunk
	var rest, spare []byte
	var next Chunk
	for {
		if spare == nil {
			spare = make([]byte, chunkSize)
		}
		text := spare[:chunkSize]
		n := copy(text, rest)
		var err error
		for n < len(text) && err == nil {
			var more int
			more, err = r.Read(text[n:])
			n += more
		}
		end := n
		if err == nil {
			end = chunkEnd(text)
		}
		next.Text = text[:end]
		waiting, rest, spare = append(waiting, next), text[end:n], nil
		if err != nil {
			for _, c := range waiting {
				c.IsTail = true
				visit(c)
			}
			if errors.Is(err, io.EOF) {
				return nil
			}
			return err
		}
		next = Chunk{Offset: next.Offset + int64(end), continuesLine: text[end-1] != '\n'}
		if len(waiting) > TailSize/chunkSize {
			visit(waiting[0])
			waiting, spare = waiting[1:], waiting[0].Text
		}
	}
}

// chunkEnd returns where to cut a full buffer. The last zero of a hole stays with the line after it.
func chunkEnd(text []byte) int {
	if at := bytes.LastIndexByte(text, '\n'); at >= 0 {
		return at + 1
	}
	if at := bytes.LastIndexByte(text, 0); at > 0 {
		return at
	}
	return len(text)
}

// Backward passes the chunks of a log to visit, the last one first, until it returns false. visit must not keep their text.
func Backward(r io.ReaderAt, size int64, visit func(Chunk) bool) error {
	buffer := make([]byte, max(0, min(size, backwardSize+MaxLength)))
	overlap := int64(0) // of a line that is longer than a chunk, and may start just before this one ends
	for end := size; end > 0; {
		c := Chunk{Offset: max(0, end-backwardSize), IsTail: size-end < TailSize}
		c.Text = buffer[:end-c.Offset+overlap]
		if n, err := r.ReadAt(c.Text, c.Offset); n < len(c.Text) {
			return err
		}
		if overlap = 0; c.Offset > 0 {
			first := bytes.IndexByte(c.Text[:backwardSize-1], '\n') + 1
			c.Text, c.Offset, c.continuesLine = c.Text[first:], c.Offset+int64(first), first == 0
			if c.continuesLine && bytes.IndexByte(c.Text, 0) < 0 {
				overlap = MaxLength
			}
		}
		if !visit(c) {
			break
		}
		end = c.Offset
	}
	return nil
}
