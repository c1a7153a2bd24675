package plain

import (
	"bytes"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/width"
)

// Fold returns a text with the characters that a terminal would have shown: plain
// blanks, dashes and quotes. A byte that is no UTF-8 becomes U+FFFD, so that it cannot join two numbers.
func Fold(text []byte) []byte {
	if ascii(text) {
		return text
	}
	return bytes.Map(fold, text)
}

func ascii(text []byte) bool {
	for _, c := range text {
		if c >= utf8.RuneSelf {
			return false
		}
	}
	return true
}

// fold returns the plain form of a character, -1 for one that nobody sees.
func fold(r rune) rune {
	switch {
	case unicode.Is(unicode.Zs, r):
		return ' '
	case unicode.Is(unicode.Pd, r), r == '−': // the minus sign of mathematics
		return '-'
	case unicode.Is(unicode.Cf, r):
		return -1
	case strings.ContainsRune("‘’‚‛′", r):
		return '\''
	case strings.ContainsRune("“”„‟″", r):
		return '"'
	}
	if narrow := width.LookupRune(r).Narrow(); narrow != 0 && narrow < utf8.RuneSelf { // of an input method
		return narrow
	}
	return r
}
