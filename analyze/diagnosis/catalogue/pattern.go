package catalogue

import (
	"strings"
	"unicode"

	"github.com/lastwrite/lastwrite/parse/logs/logline"
)

// A pattern is a message in which an asterisk stands for any text.
type pattern struct {
	text     string // normalized
	literals []literal
	length   int    // of all literals
	keyword  string // the longest complete word

	stemmed *pattern // matches after stemVerbs; nil if the pattern has no such verb
	stem    string   // of its first verb
}

// A literal is the text between two asterisks. It matches complete words only, except where it touches an asterisk.
type literal struct {
	text                 string
	startsWord, endsWord bool
}

func newPattern(text string) pattern {
	p := pattern{text: normalize(text)}
	for piece := range strings.SplitSeq(" "+p.text+" ", "*") {
		l := literal{strings.TrimSpace(piece), strings.HasPrefix(piece, " "), strings.HasSuffix(piece, " ")}
		if l.text == "" {
			continue
		}
		p.literals = append(p.literals, l)
		p.length += len(l.text)
		for _, word := range words(strings.TrimFunc(piece, isWordRune)) {
			if len(word) > len(p.keyword) {
				p.keyword = word
			}
		}
	}
	return p
}

// matches reports whether a normalized line contains the literals in order.
func (p *pattern) matches(line string) bool { return p.end(line) >= 0 }

// end returns the offset after the pattern's first match in a normalized line, or -1.
func (p *pattern) end(line string) int {
	offset := 0
	for _, l := range p.literals {
		if offset = l.end(line, offset); offset < 0 {
			break
		}
	}
	if offset < 0 && p.stemmed != nil && strings.Contains(line, p.stem) {
		return p.stemmed.end(stemVerbs(line))
	}
	return offset
}

// end returns the end of the literal's first occurrence at or after an offset, or -1.
func (l literal) end(line string, offset int) int {
	for {
		skipped := strings.Index(line[offset:], l.text)
		if skipped < 0 {
			return -1
		}
		start := offset + skipped
		end := start + len(l.text)
		cutsFirstWord := l.startsWord && isInsideWord(line, start)
		cutsLastWord := l.endsWord && isInsideWord(line, end)
		if !cutsFirstWord && !cutsLastWord {
			return end
		}
		offset = start + 1
	}
}

func isInsideWord(line string, offset int) bool {
	if offset == 0 || offset == len(line) {
		return false
	}
	return isWordRune(rune(line[offset-1])) && isWordRune(rune(line[offset]))
}

func isWordRune(r rune) bool { return r > unicode.MaxASCII || unicode.IsLower(r) || unicode.IsDigit(r) }

// words returns the runs of letters and digits in a normalized line.
func words(line string) []string {
	return strings.FieldsFunc(line, func(r rune) bool { return !isWordRune(r) })
}

// normalize removes the differences between two copies of a message: case, quotes, colours and white space.
func normalize(line string) string {
	line = strings.Map(func(r rune) rune {
		switch {
		case strings.ContainsRune("'\"`´‘’“”„«»\\", r):
			return -1
		case unicode.IsSpace(r), unicode.IsControl(r), r == unicode.ReplacementChar:
			return ' '
		}
		return unicode.ToLower(r)
	}, logline.WithoutColours(line))
	return strings.Join(strings.Fields(line), " ")
}
