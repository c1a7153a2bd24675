package secret

import (
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/lastwrite/lastwrite/kit/secret/vocabulary"
)

var (
	// dataNouns precede a row value, or the value of an option, in English messages.
	dataNouns = []string{"entry", "record", "row", "tuple", "near", "value", "values", "string", "literal", "text", "argument", "id"}
	// shortWords are English. Other languages share most short words of the vocabulary.
	shortWords = strings.Fields("and as at by db dir for got has in is its key log not of on or pod run set the to url use via was")
	// place matches a quoted file or address, which is harmless in any language.
	place = regexp.MustCompile(`^'(?:\./|/(?:var|etc|usr|run|tmp|srv|opt|mnt|data)/|(?:tcp|ssl|gcomm)://)[^' ]*'`)
	// aboutOption matches a message that rejects the value of an option.
	aboutOption = regexp.MustCompile(`(?i)while setting value|\b(?:option|variable|parameter)\b`)
	quotedWord  = regexp.MustCompile(`^'[^' ]*'`)
	// plainSetting matches values such as 12Q, 10.0.0.1:x and ROWS.
	plainSetting = regexp.MustCompile(`^'(?:-?[\d.:]*[a-zA-Z]{0,2}|[A-Z_]{1,12})'`)
)

// redactQuotedValues removes a quoted text unless the English word before it says that it is no data: "table 'a'", but not "record 'a'" or "Eintrag 'a'".
// A value can contain quotes, so everything up to the last one goes.
func redactQuotedValues(line string) string {
	word := "" // the last one outside of quotes
	isAdjacent := false
	for at := 0; at < len(line); {
		rest := line[at:]
		if size := len(rest) - len(strings.TrimLeftFunc(rest, isTokenRune)); size > 0 {
			isAdjacent = isProse(rest[:size])
			if isAdjacent {
				word = strings.ToLower(rest[:size])
			}
			at += size
			continue
		}
		before, _ := utf8.DecodeLastRuneInString(line[:at])
		followsToken := isASCIIToken(before) || before == '@'
		isApostrophe := followsToken && (vocabulary.Has(word) || !isAdjacent)
		if rest[0] != '\'' || isApostrophe || len(rest) == 1 || isClosing(line, at) {
			isAdjacent = isAdjacent && rest[0] == ' '
			at++
			continue
		}
		simple := quotedWord.FindString(rest)
		switch {
		case strings.HasPrefix(rest[1:], Placeholder), isHarmlessQuote(line, at, word, isAdjacent):
			at += max(1, len(simple))
			isAdjacent = false
		case simple != "" && aboutOption.MatchString(line) && word == "value":
			return line[:at] + "'" + Placeholder + "'" + redactQuotedValues(rest[len(simple):])
		default:
			return line[:at] + "'" + Placeholder + "'" + afterLastQuote(rest)
		}
	}
	return line
}

// isClosing reports whether a quote ends a text that has spaces, such as a command line.
func isClosing(line string, at int) bool {
	return at > 0 && line[at-1] != ' ' && strings.ContainsAny(line[at+1:at+2], " ,.:;)") && strings.Contains(line[:at], "'")
}

func isHarmlessQuote(line string, at int, word string, isAdjacent bool) bool {
	rest := line[at:]
	switch {
	case strings.HasPrefix(rest, "''") && !strings.HasPrefix(rest, "'''") && !isTokenRune(firstRune(rest[2:])):
		return true
	case slices.Contains(dataNouns, word) && isAdjacent || strings.HasSuffix(line[:at], "first extra is "):
		isSetting := place.MatchString(rest) || plainSetting.MatchString(rest)
		return word == "value" && isSetting && aboutOption.MatchString(line) && !secretName.MatchString(line)
	case place.MatchString(rest), strings.HasSuffix(line[:at], "reason="):
		return true
	case word != "" && !isKnownOption(word), isAdjacent && len(word) <= 3 && !slices.Contains(shortWords, word):
		return false
	case isAdjacent:
		return true
	}
	// In some languages the value comes first.
	_, after, _ := strings.Cut(rest[1:], "'")
	next := strings.FieldsFunc(after, func(r rune) bool { return !isTokenRune(r) })
	if len(next) == 0 || !isProse(next[0]) {
		return true
	}
	return isKnownOption(next[0]) || !strings.HasPrefix(after, " ") && firstRune(next[0]) < utf8.RuneSelf
}

// afterLastQuote returns what follows the value with which a text begins, if the end of the value is certain.
func afterLastQuote(text string) string {
	const mayBeCut = 800 // readers keep the first 1,000 bytes of a line
	last := strings.LastIndexByte(text, '\'')
	if last == 0 || len(text) > mayBeCut || strings.Count(text, "'")%2 == 1 || isASCIIToken(firstRune(text[last+1:])) {
		return ""
	}
	return text[last+1:]
}

func firstRune(text string) rune {
	if text == "" {
		return ' '
	}
	r, _ := utf8.DecodeRuneInString(text)
	return r
}

func isASCIIToken(r rune) bool { return r < utf8.RuneSelf && isTokenRune(r) }

func isTokenRune(r rune) bool {
	return r >= utf8.RuneSelf || r == '_' || unicode.IsLetter(r) || unicode.IsDigit(r)
}

// isProse reports whether a token can be a word of a message, unlike a number or a checksum.
func isProse(token string) bool {
	isChecksum := len(token) == 8 && strings.Trim(token, "abcdef") == ""
	isASCII := !strings.ContainsFunc(token, func(r rune) bool { return r >= utf8.RuneSelf })
	return !isASCII || !strings.ContainsAny(token, "0123456789") && !isChecksum
}
