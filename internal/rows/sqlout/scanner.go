package sqlout

import "bytes"

// lookahead is how many bytes after a range the scanner may need.
const lookahead = len("DELIMITER ;\n")

// A scanner follows SQL as the client does (MariaDB/server client/mysql.cc add_line), and finds beginnings of it that end in a
// syntax error: in a string, in parentheses, after a comma, or after the first letter of a statement. It leaves out those in which
// clients differ. Its mistakes cannot change the text.
type scanner struct {
	dialect Dialect
	offset  int // of the next byte

	closer         byte // ends the current string, name or comment; 0 outside of them
	depth          int  // of parentheses
	isInStatement  bool
	isSemicolonOff bool // another delimiter ends a statement
}

func newScanner(d Dialect) scanner { return scanner{dialect: d} }

const (
	endOfLine    = '\n'
	endOfComment = '*'
)

// isSyntax marks the bytes that can change the state within a statement.
var isSyntax = [256]bool{'\'': true, '"': true, '`': true, '[': true, '(': true, ')': true, ',': true, ';': true, '-': true, '#': true, '/': true, '\n': true}

func (s *scanner) isBetweenStatements() bool {
	return s.closer == 0 && !s.isInStatement && !s.isSemicolonOff
}

// isOpen leaves out quoted names: the client parses USE itself, and accepts one without its end.
func (s *scanner) isOpen() bool { return s.depth > 0 || s.closer == '\'' }

// lastFailure scans text up to end. It returns the greatest length after the last scan at which the text fails, 0 if there is none.
func (s *scanner) lastFailure(text []byte, end int) (length int) {
	for s.offset < end {
		if s.closer != 0 {
			s.skipEnclosed(text, end)
		} else if s.isInStatement {
			s.skipPlain(text, end)
		}
		if s.isOpen() {
			length = min(s.offset, end)
		}
		if s.offset >= end {
			break
		}

		if s.closer != 0 {
			s.close()
		} else if s.step(text[s.offset:]) && s.offset <= end {
			length = s.offset
		}
	}
	return length
}

func (s *scanner) skipPlain(text []byte, end int) {
	i, isEnclosed := s.offset, s.depth > 0
	for i < end && (!isSyntax[text[i]] || isEnclosed && text[i] == ',') {
		i++
	}
	s.offset = i
}

// skipEnclosed stops at the closer. A doubled quote that end divides is the end of one string, and the start of another.
func (s *scanner) skipEnclosed(text []byte, end int) {
	hasEscapes := s.dialect == MySQL && (s.closer == '\'' || s.closer == '"')
	for s.offset <= end {
		at := s.offset + indexOf(text[s.offset:end], s.closer)

		switch {
		case hasEscapes && endsWithEscape(text[s.offset:at]):
			s.offset = at + 1
		case s.closer == '\'' && at+1 < end && text[at+1] == '\'':
			s.offset = at + 2
		case s.closer == endOfComment && at < end && !bytes.HasPrefix(text[at:], []byte("*/")):
			s.offset = at + 1
		default:
			s.offset = at
			return
		}
	}
}

// indexOf returns the length of a text if it lacks the byte.
func indexOf(text []byte, c byte) int {
	if i := bytes.IndexByte(text, c); i >= 0 {
		return i
	}
	return len(text)
}

// endsWithEscape reports whether a part of a string ends with a backslash that is not escaped itself.
func endsWithEscape(text []byte) (isOdd bool) {
	for i := len(text) - 1; i >= 0 && text[i] == '\\'; i-- {
		isOdd = !isOdd
	}
	return isOdd
}

func (s *scanner) close() {
	switch s.closer {
	case endOfComment:
		s.offset += len("*/")
	case endOfLine: // it may precede a DELIMITER
	default:
		s.offset++
	}
	s.closer = 0
}

// step takes the first byte of text, which is outside of strings and comments. It reports whether the text fails after it.
func (s *scanner) step(text []byte) (fails bool) {
	s.offset++
	isFirst := !s.isInStatement
	switch c := text[0]; c {
	case ' ', '\t', '\r':
		return false
	case '\n':
		s.noteDelimiter(text[1:])
		return false
	case ';':
		s.isInStatement, s.depth = false, 0
		return false
	case '-', '#', '/':
		if s.startComment(text) {
			return false
		}
	case '\'', '"', '`':
		s.closer = c
	case '[':
		if s.dialect == SQLite {
			s.closer = ']'
		}
	case '(':
		s.depth++
	case ')':
		s.depth = max(0, s.depth-1)
	case ',':
		fails = true
	default: // the server would run the earlier statements of a packet with several
		fails = isFirst && !s.isSemicolonOff && 'A' <= c && c <= 'Z'
	}

	s.isInStatement = true
	return fails || s.isOpen()
}

// startComment leaves out /*!, whose content both servers read. Only MariaDB reads that of /*M!.
func (s *scanner) startComment(text []byte) bool {
	isMySQL := s.dialect == MySQL
	needsSpace := isMySQL && s.isInStatement
	hasDashes := bytes.HasPrefix(text, []byte("--")) && (!needsSpace || len(text) == 2 || text[2] <= ' ')
	switch {
	case hasDashes, text[0] == '#' && isMySQL:
		s.closer = endOfLine
	case bytes.HasPrefix(text, []byte("/*")) && !(isMySQL && bytes.HasPrefix(text, []byte("/*!"))):
		s.closer = endOfComment
		s.offset++
	}
	return s.closer != 0
}

// noteDelimiter takes the start of a line.
func (s *scanner) noteDelimiter(line []byte) {
	if delimiter, ok := bytes.CutPrefix(line, []byte("DELIMITER ")); ok && s.dialect == MySQL {
		s.isSemicolonOff = !bytes.HasPrefix(delimiter, []byte(";\n"))
	}
}
