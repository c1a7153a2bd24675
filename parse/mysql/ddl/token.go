package ddl

import (
	"iter"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"
)

type tokenKind uint8

const (
	symbol       tokenKind = iota
	bareWord               // a keyword, a name or a number
	quotedName             // in backticks
	doubleQuoted           // a name with ANSI_QUOTES, else a string
	literal
	comment
	settings // the prefix SET STATEMENT ... FOR; its text is that of the assignments
)

type token struct {
	kind       tokenKind
	text       string // without quotes
	start, end int
}

func (t token) isName() bool {
	return t.kind == bareWord || t.kind == quotedName || t.kind == doubleQuoted
}

// isSkipped reports whether the token is no part of the statement's syntax.
func (t token) isSkipped() bool { return t.kind == comment || t.kind == settings }

// keyword returns a bare word in upper case, a symbol as it is, and "" for other tokens.
func (t token) keyword() string {
	if t.kind > bareWord {
		return ""
	}
	return strings.ToUpper(t.text)
}

var (
	versionedComment = regexp.MustCompile(`^/\*M?!\d*`)
	lineComment      = regexp.MustCompile(`^(#|--(\s|$))`)
)

// wordBytes marks the bytes of a bare word.
var wordBytes = findWordBytes()

func findWordBytes() (isWord [256]bool) {
	for b := range isWord {
		isLetter, isDigit := b|0x20 >= 'a' && b|0x20 <= 'z', b >= '0' && b <= '9'
		isSign := b == '_' || b == '$'
		isWord[b] = isLetter || isDigit || isSign || b >= 0x80
	}
	return isWord
}

func isWordByte(b byte) bool { return wordBytes[b] }

// tokenize splits a statement. The content of a versioned comment is SQL.
func tokenize(text string) []token { return slices.Collect(eachToken(text)) }

// eachToken is tokenize in constant memory, for statements with rows.
func eachToken(text string) iter.Seq[token] {
	return func(yield func(token) bool) {
		for at := 0; at < len(text); {
			rest := text[at:]
			switch {
			case rest[0] <= ' ':
				at++
			case rest[0] == '/' && versionedComment.MatchString(rest) && !strings.HasPrefix(rest, "/*M!999999"): // no server has that version
				at += len(versionedComment.FindString(rest))
			case strings.HasPrefix(rest, "*/") && !strings.HasPrefix(rest, "*/*"):
				at += 2
			default:
				kind, content, length := firstToken(rest)
				if !yield(token{kind, content, at, at + length}) {
					return
				}
				at += length
			}
		}
	}
}

// eachStatementToken is eachToken with one token for each SET STATEMENT ... FOR, which can also be in the body of a stored program.
// Every recognizer of statements reads through it, so none mistakes the prefix for the statement, or its end for FOR UPDATE.
func eachStatementToken(text string) iter.Seq[token] {
	return func(yield func(token) bool) {
		end := 0
		for t := range eachToken(text) {
			if t.start < end {
				continue
			}
			if t.kind == bareWord && strings.EqualFold(t.text, "SET") {
				t = withSettings(t, text)
			}
			end = t.end
			if !yield(t) {
				return
			}
		}
	}
}

// withSettings extends the token SET to the prefix that it starts, if it starts one.
func withSettings(set token, text string) token {
	rest := text[set.end:]
	count, depth, assignments := 0, 0, 0
	for t := range eachToken(rest) {
		if t.kind == comment {
			continue
		}
		count++

		switch word := t.keyword(); {
		case count == 1 && word != "STATEMENT", count == 2 && !t.isName(): // UPDATE t SET statement = 1
			return set
		case count == 2:
			assignments = t.start
		case word == "(":
			depth++
		case word == ")":
			depth--
		case word == "FOR" && depth == 0:
			return token{kind: settings, text: rest[assignments:t.start], start: set.start, end: set.end + t.end}
		case word == ";", word == "SET" && depth == 0:
			return set
		}
	}
	return set
}

func firstToken(text string) (kind tokenKind, content string, length int) {
	switch {
	case isWordByte(text[0]):
		for length < len(text) && isWordByte(text[length]) {
			length++
		}
		return bareWord, text[:length], length
	case text[0] == '`':
		return quotedToken(text, quotedName)
	case text[0] == '"':
		return quotedToken(text, doubleQuoted)
	case text[0] == '\'':
		return quotedToken(text, literal)
	case strings.HasPrefix(text, "/*"):
		_, rest, _ := strings.Cut(text[2:], "*/")
		return comment, "", len(text) - len(rest)
	case (text[0] == '#' || text[0] == '-') && lineComment.MatchString(text):
		_, rest, _ := strings.Cut(text, "\n")
		return comment, "", len(text) - len(rest)
	}
	return symbol, text[:1], 1
}

func quotedToken(text string, kind tokenKind) (_ tokenKind, content string, length int) {
	quote := text[:1]
	for at := 1; at < len(text); at++ {
		switch {
		case text[at] == '\\' && kind != quotedName:
			at++
		case text[at] != quote[0]:
		case strings.HasPrefix(text[at+1:], quote):
			at++
		default:
			return kind, strings.ReplaceAll(text[1:at], quote+quote, quote), at + 1
		}
	}
	return kind, text[1:], len(text)
}

// Outline returns a statement on one line, without its comments, and with ? for each string and number.
func Outline(text string) string {
	var out strings.Builder
	out.Grow(min(len(text), BriefBytes))
	end := 0
	for t := range eachToken(text) {
		if t.kind == comment {
			continue
		}
		if t.start > end && end > 0 {
			out.WriteByte(' ')
		}
		isNumber := text[t.start] >= '0' && text[t.start] <= '9'
		if end = t.end; isNumber || t.kind == literal || t.kind == doubleQuoted {
			out.WriteByte('?')
		} else {
			out.WriteString(text[t.start:t.end])
		}
	}
	return out.String()
}

// BriefBytes is how much of a statement Brief reads.
const BriefBytes = 4096

// Brief returns the start of the outline of a statement. It ends before a quote that follows a backslash: sql_mode
// decides whether that closes a string, so the text after it could be a value.
func Brief(statement []byte) string {
	const shown = 120
	start := string(statement[:min(len(statement), BriefBytes)])
	isCut := false
	for _, ambiguous := range []string{`\'`, `\"`} {
		if at := strings.Index(start, ambiguous); at >= 0 {
			start = start[:at]
			isCut = true
		}
	}

	outline := Outline(start)
	if !isCut && len(outline) <= shown && utf8.ValidString(outline) {
		return outline
	}
	text := []rune(outline)
	if isCut || len(text) > shown {
		return string(text[:min(len(text), shown)]) + " ..."
	}
	return string(text)
}
