// Package sqltext quotes strings and names for scripts that the clients of MariaDB and MySQL read.
package sqltext

import (
	"bytes"
	"encoding/binary"
	"encoding/hex"
	"strings"
	"unicode/utf8"

	"github.com/lastwrite/lastwrite/kit/escape"
	"github.com/lastwrite/lastwrite/parse/mysql/charset"
)

// A Charset is what a collation allows between quotes in a UTF-8 script.
type Charset uint8

// The classes of character sets.
const (
	Opaque    Charset = iota // nothing: UCS-2, UTF-16, UTF-32, swe7, and all that are not listed
	ASCIIOnly                // printable ASCII, which has the same bytes
	Unicode                  // any UTF-8
)

// BinaryCollation is the collation of byte strings.
const BinaryCollation = 63

// CharsetOf classifies a collation by its ID. One that is unknown costs readability only.
func CharsetOf(collation uint16) Charset {
	switch c, _ := charset.ByID(collation, false); c.Charset {
	case "utf8mb3", "utf8mb4":
		return Unicode
	case "latin1", "ascii", "binary":
		return ASCIIOnly
	}
	return Opaque
}

// IsPlain reports whether b means the same between quotes for every client and in
// every sql_mode, and is visible in an editor: no backslash, no control character.
func IsPlain(b []byte, c Charset) bool {
	i := 0
	for i+wordSize <= len(b) && !needsCloserLook(binary.LittleEndian.Uint64(b[i:])) {
		i += wordSize
	}

	for i < len(b) {
		if b[i] < utf8.RuneSelf {
			if b[i] < ' ' || b[i] == '\\' || b[i] == 0x7f {
				return false
			}
			i++
			continue
		}
		r, n := utf8.DecodeRune(b[i:])
		if c != Unicode || n == 1 || !escape.Visible(r) {
			return false
		}
		i += n
	}
	return c != Opaque
}

// AppendString appends the literal of a string: quoted if it is plain, else in
// hexadecimal, which the server stores without any conversion.
func AppendString(out, b []byte, c Charset) []byte {
	if !IsPlain(b, c) {
		return append(hex.AppendEncode(append(out, "X'"...), b), '\'')
	}
	out = append(out, '\'')
	for i := bytes.IndexByte(b, '\''); i >= 0; i = bytes.IndexByte(b, '\'') {
		out, b = append(append(out, b[:i+1]...), '\''), b[i+1:]
	}
	return append(append(out, b...), '\'')
}

// Identifier quotes a name. ok is false if a client could misread it.
func Identifier(name string) (quoted string, ok bool) {
	return "`" + strings.ReplaceAll(name, "`", "``") + "`", name != "" && IsPlain([]byte(name), Unicode)
}
