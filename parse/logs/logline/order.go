package logline

import (
	"bufio"
	"bytes"
	"io"
	"slices"
	"time"
)

const (
	orderSample = 64 << 10 // bytes that show the order of a log
	maxReversed = 16 << 20 // the newest bytes of a reversed log that are used
)

// oldestFirst returns a log in the order in which it was written. "journalctl -r" and Grafana list the newest line first.
func oldestFirst(r io.Reader) io.Reader {
	in := bufio.NewReaderSize(r, orderSample)
	head, err := in.Peek(orderSample)
	var whole io.Reader = in
	if err != nil {
		whole = io.MultiReader(bytes.NewReader(head), failingReader{err})
	}
	if !isNewestFirst(head) {
		return whole
	}
	text, err := io.ReadAll(io.LimitReader(whole, maxReversed))
	if err != nil {
		return io.MultiReader(bytes.NewReader(reverseLines(text)), failingReader{err})
	}
	return bytes.NewReader(reverseLines(text))
}

type failingReader struct{ err error }

func (r failingReader) Read([]byte) (int, error) { return 0, r.err }

// isNewestFirst reports whether a text is a log whose times fall. A ticket with one line of each node is none.
func isNewestFirst(head []byte) bool {
	const minLines, minFalls, maxRises = 10, 2, 3
	var previous time.Time
	var total, timed, falls, rises int
	for line := range bytes.Lines(head) {
		total++
		at := FirstStamp(line).Second()
		if at.IsZero() {
			continue
		}
		switch {
		case timed == 0:
		case at.Before(previous):
			falls++
		case at.After(previous):
			rises++
		}
		if timed, previous = timed+1, at; rises > maxRises {
			return false
		}
	}
	return timed >= minLines && 2*timed > total && falls >= minFalls+5*rises
}

func reverseLines(text []byte) []byte {
	all := bytes.Split(bytes.TrimSuffix(text, []byte("\n")), []byte("\n"))
	slices.Reverse(all)
	return append(bytes.Join(all, []byte("\n")), '\n')
}
