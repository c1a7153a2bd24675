package sqltext

import (
	"encoding/binary"
	"errors"
	"regexp"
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
	start, copied := len(out), 0
	out = append(out, '\'')
	for i := verbatimPrefix(b); i < len(b); i += verbatimPrefix(b[i:]) {
		// A client that runs in GBK or Shift JIS can take a backslash for the second byte of a character.
		isAmbiguous := b[i] == '\\' && i > 0 && b[i-1] >= utf8.RuneSelf
		if spelling := escapes[b[i]]; spelling != "" && b[i] != 0 && !isAmbiguous {
			out = append(append(out, b[copied:i]...), spelling...)
			i++
			copied = i
			continue
		}
		r, n := utf8.DecodeRune(b[i:])
		if c != Unicode || n == 1 || !escape.Visible(r) {
			return AppendString(out[:start], b, Opaque)
		}
		i += n
	}
	return append(append(out, b[copied:]...), '\'')
}

// verbatimPrefix counts the leading bytes that are printable ASCII other than the quote and the backslash.
func verbatimPrefix(b []byte) (n int) {
	const ones, highBits = 0x0101010101010101, 0x8080808080808080
	for ; n+8 <= len(b); n += 8 {
		// Each term sets the high bit of one kind of byte: not ASCII, DEL, control, quote, backslash.
		w := binary.LittleEndian.Uint64(b[n:])
		if (w|(w+ones)|(w-' '*ones)|((w^'\''*ones)-ones)|((w^'\\'*ones)-ones))&highBits != 0 {
			break
		}
	}
	for n < len(b) && b[n]-' ' <= '~'-' ' && b[n] != '\'' && b[n] != '\\' {
		n++
	}
	return n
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
