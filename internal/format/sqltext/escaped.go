package sqltext

import (
	"encoding/binary"
	"errors"
	"math/bits"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/lastwrite/lastwrite/report/escape"
)

// The functions of this file are for scripts that set an sql_mode without NO_BACKSLASH_ESCAPES.

// escapes has the spelling of the bytes that need one. A doubled quote ends no string in any sql_mode.
var escapes = [256]string{0: `\0`, '\t': `\t`, '\n': `\n`, '\r': `\r`, 0x1a: `\Z`, '\\': `\\`, '\'': `''`}

// AppendText is like AppendString, but keeps text with line breaks, tabs and backslashes readable.
func AppendText(out, b []byte, c Charset) []byte {
	if c == Opaque && len(b) > 0 {
		return AppendString(out, b, Opaque)
	}
	// It copies a word at a time, and keeps the bytes before the first one that needs a closer look.
	out = slices.Grow(out, 2*len(b)+2*wordSize)
	text, end := out[len(out):cap(out)], 1
	for i := 0; i < len(b); {
		word := wordAt(b, i)
		binary.LittleEndian.PutUint64(text[end:], word)
		special := specialBytes(word)
		if special == 0 {
			i, end = i+wordSize, end+wordSize
			continue
		}
		n := bits.TrailingZeros64(special) / 8
		if i, end = i+n, end+n; i == len(b) {
			break
		}
		// A client that runs in GBK or Shift JIS can take a backslash for the second byte of a character.
		isAmbiguous := b[i] == '\\' && i > 0 && b[i-1] >= utf8.RuneSelf
		if spelling := escapes[b[i]]; spelling != "" && b[i] != 0 && !isAmbiguous {
			text[end], text[end+1] = spelling[0], spelling[1]
			i, end = i+1, end+2
			continue
		}
		r, n := utf8.DecodeRune(b[i:])
		if c != Unicode || n == 1 || !escape.Visible(r) {
			return AppendString(out, b, Opaque)
		}
		i, end = i+n, end+copy(text[end:], b[i:i+n])
	}
	text[0], text[end] = '\'', '\''
	return out[:len(out)+end+1]
}

const wordSize = 8

// wordAt returns the bytes from i on, the first as the lowest, with zeros after the end of b.
func wordAt(b []byte, i int) (word uint64) {
	if i+wordSize <= len(b) {
		return binary.LittleEndian.Uint64(b[i:])
	}
	for k := len(b) - 1; k >= i; k-- {
		word = word<<8 | uint64(b[k])
	}
	return word
}

// specialBytes sets the high bit of the first byte that is not ASCII, DEL, a control character, a quote or a
// backslash, with one term for each. It may mark the bytes after that one too.
func specialBytes(w uint64) uint64 {
	const ones, highBits = 0x0101010101010101, 0x8080808080808080
	return (w | (w + ones) | (w - ' '*ones) | ((w ^ '\''*ones) - ones) | ((w ^ '\\'*ones) - ones)) & highBits
}

// Quote returns a string literal for the places that accept no hexadecimal one, such as COMMENT.
func Quote(text string) string {
	out := []byte{'\''}
	for _, b := range []byte(text) {
		if escapes[b] != "" {
			out = append(out, escapes[b]...)
		} else {
			out = append(out, b)
		}
	}
	return string(append(out, '\''))
}

var (
	// quotedText matches a string or a name. Clients disagree about a backslash before a backtick, reject NUL and drop CR.
	quotedText = regexp.MustCompile(`'(?:[^'\\\x00\r]|\\[^\x00\r\n])*'|\x60(?:\\*[^\x60\\\x00-\x08\x0b-\x1f])*\x60`)
	// forbidden matches what no clause of a definition has outside of quotes.
	forbidden = regexp.MustCompile(`(?i)['"\x60\\;#\x00-\x09\x0b-\x1f]|/\*|--(\s|$)|\bselect\b|(^|\n)\s*delimiter\s`)
)

// ErrUnsafe means that SQL from a file could do more than define a table.
var ErrUnsafe = errors.New("its definition has a name or an expression that cannot be written safely")

// CheckClause verifies that SQL from a file closes its quotes and parentheses, and has no delimiter, comment, query or client command.
func CheckClause(text string) error {
	bare, depth := quotedText.ReplaceAllString(text, "?"), 0
	for _, r := range bare {
		if r == '(' {
			depth++
		} else if r == ')' {
			depth--
		}
		if depth < 0 {
			return ErrUnsafe
		}
	}
	if depth != 0 || forbidden.MatchString(bare) || strings.TrimSpace(bare) == "" {
		return ErrUnsafe
	}
	return nil
}
