package ddl

import "strings"

// valueWords are literals that look like names.
var valueWords = wordSet("NULL TRUE FALSE DEFAULT")

// Shape returns a text that is equal for statements which differ only in their values, in the number of those, in comments and in spelling.
func Shape(text string) string {
	if _, isInsert := insertEffect(text, ""); !isInsert { // its rows are not read
		text, _ = withClearQuotes(text)
	}

	var words []string
	var previous token
	for t := range eachStatementToken(text) {
		word := t.keyword()
		isNumber := t.kind == bareWord && t.text[0] >= '0' && t.text[0] <= '9'
		isPunctuation := t.kind == symbol && strings.Contains("(),.-;", t.text)
		startsRows := (word == "VALUES" || word == "VALUE") && len(words) > 0
		switch {
		case t.isSkipped(), isNumber, valueWords[word], isPunctuation:
		case t.kind == literal || t.kind == doubleQuoted:
			if previous.kind == bareWord && isIntroducer(previous.text) {
				words = words[:len(words)-1]
			}
		case startsRows && (words[0] == "insert" || words[0] == "replace"):
			return strings.Join(words, " ") // the rows can have functions, in any number
		default:
			words = append(words, strings.ToLower(t.text))
		}
		previous = t
	}
	return strings.Join(words, " ")
}

// AppendSkeleton appends the tokens of a statement without its values and comments. Statements with one skeleton have the same Shape and
// Mark, so it is a key for remembering those. It takes a tenth of their time.
func AppendSkeleton(key []byte, text string) []byte {
	text, isClear := withClearQuotes(text)
	if !isClear {
		key = append(key, '?')
	}

	for t := range eachToken(text) {
		key = append(key, 0, byte(t.kind))
		isNumber := t.kind == bareWord && t.text[0] >= '0' && t.text[0] <= '9'
		if !isNumber && t.kind != literal {
			key = append(key, t.text...)
		}
	}
	return key
}

// isIntroducer reports whether a word belongs to the string that follows it, as in X'ff' and _binary 'a'.
func isIntroducer(word string) bool {
	return word[0] == '_' || len(word) == 1 && strings.Contains("bBnNxX", word)
}

// WithoutReturning removes the RETURNING clause of a statement that changes rows.
func WithoutReturning(text string) string {
	depth := 0
	var previous token
	for t := range eachStatementToken(text) {
		switch word := t.keyword(); {
		case word == "(":
			depth++
		case word == ")":
			depth--
		case word == "RETURNING" && depth == 0 && previous.keyword() != "." && previous.keyword() != "@":
			return text[:previous.end]
		}
		if t.kind != comment {
			previous = t
		}
	}
	return text
}
