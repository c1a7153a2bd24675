package ddl

import "strings"

// withClearQuotes returns a text of equal length whose strings end where the server ended them, although the tokenizer takes every
// backslash for an escape. isClear is false if sql_mode decides that.
//
// No event tells that mode: the statement before row events has none, and a query event has the one in which it ran, which need not be
// the one in which it was parsed (see sqltext.Syntax). But the server has accepted the text, and in another mode a backslash or a quote
// is nearly always left over.
func withClearQuotes(text string) (_ string, isClear bool) {
	if !strings.Contains(text, `\'`) && !strings.Contains(text, `\"`) {
		return text, true
	}

	usual := withoutEscapes(text, `'"`)
	found := usual
	for _, escaping := range [...]string{`'`, ""} { // ANSI_QUOTES, NO_BACKSLASH_ESCAPES
		switch reading := withoutEscapes(text, escaping); {
		case reading == "":
		case found == "":
			found = reading
		case reading != found:
			return text, false
		}
	}

	if found == usual { // also if no reading is well-formed, because the text is cut
		return text, true
	}
	return found, true
}

// withoutEscapes blanks the backslashes in the strings of a text, and the quotes that they escape. escaping has the quotes in which they do.
// The result is "" if no server accepts the text in that mode.
func withoutEscapes(text, escaping string) string {
	out := []byte(text)
	for at := 0; at < len(text); {
		switch c := text[at]; {
		case c == '\'' || c == '"':
			length, isClosed := blankEscapes(out[at:], strings.IndexByte(escaping, c) >= 0)
			if !isClosed {
				return ""
			}
			at += length
		case c == '\\' && !strings.HasPrefix(text[at:], `\N`):
			return ""
		case c == '/' && versionedComment.MatchString(text[at:]), c <= ' ':
			at++
		default:
			_, _, length := firstToken(text[at:])
			at += length
		}
	}
	return string(out)
}

// blankEscapes takes a text that starts with a quote. A doubled quote ends one string and starts another.
func blankEscapes(text []byte, hasEscapes bool) (length int, isClosed bool) {
	quote := text[0]
	for at := 1; at < len(text); at++ {
		if text[at] == quote {
			return at + 1, true
		}
		if text[at] != '\\' {
			continue
		}

		text[at] = ' '
		if next := at + 1; hasEscapes && next < len(text) && (text[next] == quote || text[next] == '\\') {
			text[next] = ' '
		}
	}
	return len(text), false
}
