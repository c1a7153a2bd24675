package plain

import (
	"bufio"
	"bytes"
	"io"
	"strings"

	"golang.org/x/text/encoding/unicode"

	"github.com/lastwrite/lastwrite/internal/format/compression"
	"github.com/lastwrite/lastwrite/internal/format/logline"
)

// looked is how much of the beginning tells an encoding.
const looked = 64

// NewReader returns the text of r, which logrotate may have compressed and a mail may
// carry, as Decoded does. Lines that end in carriage returns alone get line feeds.
func NewReader(r io.Reader) io.Reader {
	in := bufio.NewReader(r)
	if unpacked, err := compression.Remove(in); err == nil {
		return unmailed(logline.WithLineFeeds(Decoded(unpacked)))
	}
	return unmailed(logline.WithLineFeeds(Decoded(in)))
}

// Decoded returns a text in UTF-8 without a mark at its beginning. PowerShell 5
// writes UTF-16 with ">", and Notepad the mark.
func Decoded(r io.Reader) io.Reader {
	in := bufio.NewReader(r)
	head, _ := in.Peek(looked) // an error comes again with the first read
	if bytes.HasPrefix(head, []byte("\xef\xbb\xbf")) {
		_, _ = in.Discard(3) // it was peeked at
		return in
	}
	if order, ok := wide(head); ok {
		return &mixed{in: bufio.NewReader(unicode.UTF16(order, unicode.UseBOM).NewDecoder().Reader(in))}
	}
	return in
}

// wide reports whether a text is UTF-16, and the order of its bytes: there is a
// mark, or every second byte is zero.
func wide(head []byte) (order unicode.Endianness, ok bool) {
	switch {
	case bytes.HasPrefix(head, []byte("\xff\xfe")):
		return unicode.LittleEndian, true
	case bytes.HasPrefix(head, []byte("\xfe\xff")):
		return unicode.BigEndian, true
	case len(head) < 8:
		return unicode.LittleEndian, false
	}
	var zeros [2]int // at even and at odd places
	for i, c := range head {
		if c == 0 {
			zeros[i%2]++
		}
	}
	half := len(head) / 2
	switch {
	case zeros[0] == 0 && zeros[1] == half:
		return unicode.LittleEndian, true
	case zeros[1] == 0 && zeros[0] >= half:
		return unicode.BigEndian, true
	}
	return unicode.LittleEndian, false
}

// IsText reports whether a person can read what comes next, and passes over zeros
// before it: a log that logrotate emptied while the server wrote begins with them.
func IsText(in *bufio.Reader) bool {
	for {
		head, _ := in.Peek(sample) // an error comes again with the first read
		rest := bytes.TrimLeft(head, "\x00")
		if len(head) == 0 || len(rest) > 0 {
			_, _ = in.Discard(len(head) - len(rest)) // they were peeked at
			break
		}
		_, _ = in.Discard(len(head))
	}
	head, _ := in.Peek(sample)
	return !isTar(head) && !bytes.ContainsFunc(head, binary)
}

// isTar reports whether a file begins as a tar archive does: with names, numbers and
// zeros, and a magic word after them (POSIX.1, pax, ustar interchange format).
func isTar(head []byte) bool {
	const magicAt = 257
	return len(head) > magicAt && bytes.HasPrefix(head[magicAt:], []byte("ustar"))
}

// sample is how much of a file tells whether it is a text.
const sample = 512

// binary reports whether a character is in no text, whatever terminal it comes from.
// Single zeros are: a power loss and programs of Windows leave them.
func binary(r rune) bool {
	return r > 0 && r < ' ' && !strings.ContainsRune("\a\b\t\n\v\f\r\x0e\x0f\x1b", r)
}

// WithoutZeros returns a text without zero bytes. Where there are several, a part of
// the text is missing, and a new line begins.
func WithoutZeros(text []byte) []byte {
	if bytes.IndexByte(text, 0) < 0 {
		return text
	}
	text = bytes.ReplaceAll(text, []byte("\x00\x00\x00\x00"), []byte("\n"))
	return bytes.ReplaceAll(text, []byte("\x00"), nil)
}
