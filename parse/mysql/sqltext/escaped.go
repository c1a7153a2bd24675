package sqltext

import (
	"encoding/binary"
	"errors"
	"math/bits"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/lastwrite/lastwrite/kit/escape"
	"github.com/lastwrite/lastwrite/kit/sieve"
)

// The functions of this file are for scripts that set an sql_mode without NO_BACKSLASH_ESCAPES.

// escapes has the spelling of the bytes that need one. A doubled quote ends no string in any sql_mode.
var escapes = [256]string{0: `\0`, '\t': `\t`, '\n': `\n`, '\r': `\r`, 0x1a: `\Z`, '\\': `\\`, '\'': `''`}

// AppendText is like AppendString, but keeps text with line breaks, tabs and backslashes readable.
func AppendText(out, b []byte, c Charset) []byte {
	if c == Opaque && len(b) > 0 {
		return AppendString(out, b, Opaque)
	}

	out = slices.Grow(out, 2*len(b)+2*wordSize)
	text, end := out[len(out):cap(out)], 1
	for i := 0; i < len(b); {
		read, written := copyASCII(text[end:], b[i:])
		if i, end = i+read, end+written; i == len(b) {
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

const ones, highBits = 0x0101010101010101, 0x8080808080808080

// copyASCII copies printable ASCII and doubles its quotes, up to the first byte that needs a closer look.
// It copies a word at a time, so it may write up to a word more than it reports.
func copyASCII(to, from []byte) (read, written int) {
	for ; read+wordSize <= len(from); read += wordSize {
		word := binary.LittleEndian.Uint64(from[read : read+wordSize])
		if needsCloserLook(word) {
			break
		}

		binary.LittleEndian.PutUint64(to[written:written+wordSize], word)
		for quotes := quotesIn(word); quotes != 0; quotes &= quotes - 1 {
			place := bits.TrailingZeros64(quotes) / 8
			written++
			binary.LittleEndian.PutUint64(to[written+place:], word>>(8*place&63))
		}
		written += wordSize
	}

	for _, b := range from[read:] {
		if b-' ' > '~'-' ' || b == '\\' || b == '\'' {
			break
		}
		to[written] = b
		read, written = read+1, written+1
	}
	return read, written
}

// needsCloserLook reports whether a word has a byte that is not ASCII, DEL, a control character or a backslash, with one term for each.
func needsCloserLook(w uint64) bool {
	return (w|(w+ones)|(w-' '*ones)|((w^'\\'*ones)-ones))&highBits != 0
}

// quotesIn sets the high bit of each quote in a word of ASCII: adding 0x7f sets it in all bytes but zero.
func quotesIn(w uint64) uint64 { return ^((w ^ '\''*ones) + 0x7f*ones) & highBits }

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
	forbidden = clauseRules.Rule(`(?i)['"\x60\\;#\x00-\x09\x0b-\x1f]|/\*|--(\s|$)|\bselect\b|(^|\n)\s*delimiter\s`)

	clauseRules sieve.Set // package regexp would try each alternative at each byte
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
	if depth != 0 || forbidden.In(clauseRules.Look([]byte(bare))) || strings.TrimSpace(bare) == "" {
		return ErrUnsafe
	}
	return nil
}
