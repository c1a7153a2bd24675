package paste

import (
	"bytes"
	"regexp"
	"slices"
	"unicode/utf8"
)

// listed reports whether a line is as ls -l prints it, with a name. Most lines of large
// lists are.
func listed(line []byte) bool {
	if !permitted(line) {
		return false
	}
	line = bytes.TrimRight(line, "\r\n")
	if line[len(line)-1] >= utf8.RuneSelf { // the border of a window
		return false
	}
	clock := line[len(line)-3:]
	return clock[0] != ':' || !isDigit(clock[1]) || !isDigit(clock[2])
}

func isDigit(c byte) bool { return '0' <= c && c <= '9' }

var (
	// nameless is a line of ls -l whose name is in the next one, and part what may
	// be a part of a name.
	nameless = regexp.MustCompile(`^[-dlscbp][rwxsStT-]{9}.* \d\d:\d\d$`)
	part     = regexp.MustCompile(`^[\w.#@-]+$`)
	segment  = regexp.MustCompile(` \d{16}-\d{16}$`)
)

// longLines puts the lines of ls -l together again that a terminal or a mail program cut.
// The first part of a name would pass for a damaged segment.
func longLines(block []byte) []byte {
	lines := bytes.Split(block, []byte("\n"))
	joined := func(i int) []byte { return slices.Concat(lines[i], bytes.TrimSpace(lines[i+1])) }
	width := 0 // of the terminal: a name that can only be a part of one ends there
	for i := range len(lines) - 1 {
		if permitted(lines[i]) && !segment.Match(lines[i]) && segment.Match(joined(i)) {
			width = len(lines[i])
		}
	}
	var out []byte
	for i := 0; i < len(lines); i++ {
		line := lines[i]
		if i+1 < len(lines) && permitted(line) && part.Match(bytes.TrimSpace(lines[i+1])) {
			switch {
			case nameless.Match(line):
				line = slices.Concat(line, []byte(" "), bytes.TrimSpace(lines[i+1]))
				i++
			case len(line) == width:
				line = joined(i)
				i++
			}
		}
		out = append(out, line...)
		if i+1 < len(lines) {
			out = append(out, '\n')
		}
	}
	return out
}
