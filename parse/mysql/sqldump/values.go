package sqldump

import "iter"

// A value is the place of a literal in an INSERT.
type value struct {
	number     int // in its row, from 0
	start, end int
}

// valuesOf yields the whole values in the beginning of an INSERT of mysqldump, up to the end of that statement.
func valuesOf(insert []byte) iter.Seq[value] {
	return func(yield func(value) bool) {
		var current value
		isInValues, isInRow := false, false
		for at := 0; at < len(insert); at++ {
			switch c := insert[at]; {
			case c == '\'' || c == '`' || c == '"':
				at = closingQuote(insert, at)
			case c == ';':
				return
			case !isInValues:
				isInValues = hasPrefix(insert[at:], " VALUES")
			case c == '(':
				current, isInRow = value{start: at + 1}, true
			case isInRow && (c == ',' || c == ')'):
				if current.end = at; !yield(current) {
					return
				}
				current, isInRow = value{number: current.number + 1, start: at + 1}, c == ','
			}
		}
	}
}

// closingQuote returns where the string or the name that begins at an offset ends, or else an offset after the text.
func closingQuote(text []byte, opening int) int {
	at := opening + 1
	for ; at < len(text) && text[at] != text[opening]; at++ {
		if text[at] == '\\' && text[opening] == '\'' {
			at++
		}
	}
	return at
}
