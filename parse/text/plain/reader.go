package plain

import (
	"bufio"
	"bytes"
	"io"
	"strings"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"

	"github.com/lastwrite/lastwrite/parse/compression"
)

// NewReader returns the text of r, which logrotate may have compressed, as Decoded does.
func NewReader(r io.Reader) io.Reader {
	in := bufio.NewReader(r)
	if unpacked, err := compression.Remove(in); err == nil {
		return Decoded(unpacked)
	}
	return Decoded(in)
}

// Decoded returns a text without its byte order mark, and in UTF-8 if the mark is that of UTF-16. PowerShell 5
// writes UTF-16 with ">", and Notepad the mark. Without a mark, all bytes pass unchanged.
func Decoded(r io.Reader) io.Reader {
	return transform.NewReader(r, unicode.BOMOverride(transform.Nop))
}

// DecodedBytes is Decoded for a text in memory. It saves the reader's buffers, which add up in a search of many files.
func DecodedBytes(text []byte) []byte {
	text, _, _ = transform.Bytes(unicode.BOMOverride(transform.Nop), text) // invalid input is replaced, and is no error
	return text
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
