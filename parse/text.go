package parse

import (
	"bytes"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"strings"
)

// ASCII returns the eight bytes of a little-endian number as text if all of
// them are printable ASCII: a count that really is text shows that foreign
// content was written over the file (canonical/microk8s issue 2997).
func ASCII(n uint64) (string, bool) {
	var b [8]byte
	binary.LittleEndian.PutUint64(b[:], n)
	for _, c := range b {
		if c != '\n' && c != '\t' && (c < 0x20 || c > 0x7e) {
			return "", false
		}
	}
	return string(b[:]), true
}

// Word returns the word for a code, or, for one that has none, what it is and
// its number: "role 7".
func Word[T ~int8 | ~uint8](what string, code T, words ...string) string {
	if i := int(code); i >= 0 && i < len(words) && words[i] != "" {
		return words[i]
	}
	return fmt.Sprintf("%s %d", what, code)
}

// FieldLineEnds is the field of the damage that LoneReturns finds.
const FieldLineEnds = "line ends"

// LoneReturns returns the damage of a text whose lines end in carriage returns alone. To a server it is one line.
func LoneReturns(file string, data []byte) (d Damage, ok bool) {
	at := bytes.IndexByte(data, '\r')
	if at < 0 || bytes.HasPrefix(data[at:], []byte("\r\n")) {
		return Damage{}, false
	}

	// A line feed ends lines, and other control characters show garbage.
	isOtherControl := func(r rune) bool { return r < ' ' && r != '\r' && r != '\t' }
	if bytes.ContainsFunc(bytes.TrimRight(data, "\r\n"), isOtherControl) {
		return Damage{}, false
	}

	span := Span{File: file, Offset: int64(at), Length: 1, Field: FieldLineEnds}
	return Damage{Span: span, Kind: BadText, Want: "a line feed", Got: "a carriage return alone"}, true
}

// Digits reports whether a text has digits and nothing else.
func Digits(s string) bool { return s != "" && strings.Trim(s, "0123456789") == "" }

// IsZero reports whether all bytes are zero. It compares b with itself, one
// byte apart.
func IsZero(b []byte) bool {
	return len(b) == 0 || b[0] == 0 && bytes.Equal(b[:len(b)-1], b[1:])
}

// UUID returns the text of a UUID of 16 bytes in the order of that text.
func UUID(b [16]byte) string {
	h := hex.EncodeToString(b[:])
	return h[:8] + "-" + h[8:12] + "-" + h[12:16] + "-" + h[16:20] + "-" + h[20:]
}

// ReadUUID reads the text of a UUID, in lower or upper case.
func ReadUUID(text string) (u [16]byte, ok bool) {
	if len(text) != 36 {
		return u, false
	}
	for _, at := range []int{8, 13, 18, 23} {
		if text[at] != '-' {
			return u, false
		}
	}
	digits := text[:8] + text[9:13] + text[14:18] + text[19:23] + text[24:]
	if _, err := hex.Decode(u[:], []byte(digits)); err != nil {
		return [16]byte{}, false
	}
	return u, true
}

// AllZero reports whether all that is left of r are zero bytes.
func AllZero(r io.Reader) (bool, error) {
	buf := make([]byte, 64<<10)
	for {
		n, err := r.Read(buf)
		switch {
		case !IsZero(buf[:n]):
			return false, nil
		case errors.Is(err, io.EOF):
			return true, nil
		case err != nil:
			return false, err
		}
	}
}
