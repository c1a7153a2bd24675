package sqltext

import (
	"bytes"
	"regexp"
	"slices"
)

// A client splits its input into statements with rules of its own, and lets the server run several at once (MariaDB/server and
// mysql/mysql-server client/mysql.cc add_line; the server's rules are in sql/sql_lex.cc). Wherever the two differ, the author of
// a statement can hide another one in it, which then runs with the privileges of whoever replays it.

// DecoderDelimiter ends each statement that mariadb-binlog and mysqlbinlog print.
const DecoderDelimiter = "/*!*/;"

// A Syntax has the settings of a session that decide where strings and comments end.
type Syntax struct {
	IsMySQL       bool
	LacksEscapes  bool   // NO_BACKSLASH_ESCAPES
	HasANSIQuotes bool   // ANSI_QUOTES
	Charset       string // of the client, "" if it is not known
}

// A Hazard names what keeps a client from running a statement as its server did. "" means none.
type Hazard string

// The hazards.
const (
	Unterminated   Hazard = "a string or comment without an end"
	ClientCommand  Hazard = "a command of the client"
	UnclearName    Hazard = "a name whose end depends on the client"
	UnclearComment Hazard = "a comment that the client reads differently"
	SecondCommand  Hazard = "a semicolon that ends it in the logged sql_mode"
)

// FindHazard returns why a client may not pass text on as one statement with its original meaning. isProgram is asked about a text
// with inner semicolons, and reports whether it defines a stored program.
func (x Syntax) FindHazard(text []byte, isProgram func() bool) Hazard {
	s := x.scan(text)
	switch {
	case s.hazard != "", !s.hasSeveral:
		return s.hazard
	case !isProgram(), x.isAmbiguous(text, s.semicolons):
		return SecondCommand
	}
	return ""
}

var (
	// None of these words is a command of the clients.
	serverVerb = regexp.MustCompile(`(?i)^(CREATE|ALTER|DROP|RENAME|TRUNCATE|GRANT|REVOKE|SET|ANALYZE|OPTIMIZE|REPAIR|FLUSH|` +
		`BEGIN|EXECUTE|INSERT|UPDATE|DELETE|REPLACE)\s`)
	leadingGap = regexp.MustCompile(`(?s)^(\s|/\*[^!M].*?\*/)*`)
	versioned  = regexp.MustCompile(`^/\*M?!\d*\s*`)
)

// StartsForServer reports whether the first word of a text is known to be no command of a client.
func StartsForServer(text []byte) bool {
	return serverVerb.Match(versioned.ReplaceAll(leadingGap.ReplaceAll(text, nil), nil))
}

// MayHideInProgram is FindHazard for a stored program as the dump programs write it. They wrap a trigger in an executable comment, so
// the comments of its author are no hazard here.
func (x Syntax) MayHideInProgram(text []byte) bool {
	s := x.scan(text)
	return s.hasUnclearToken || s.hasSeveral && x.isAmbiguous(text, s.semicolons)
}

// MayBeOfOtherMode reports whether the server may have parsed a text under another sql_mode than it has recorded. It then rejects
// the text even if no client is between. isProgram is as for FindHazard.
func (x Syntax) MayBeOfOtherMode(text []byte, isProgram func() bool) bool {
	if !bytes.ContainsAny(text, `;\`) {
		return false
	}

	s := x.scan(text)
	if s.hasUnclearToken { // the scan has not followed the server
		return false
	}
	return s.isMalformed || s.hasSeveral && (!isProgram() || x.isAmbiguous(text, s.semicolons))
}

// HasCRLFInName reports whether a client without --binary-mode would change a name: it drops the CR at the end of a line.
func (x Syntax) HasCRLFInName(text []byte) bool {
	return bytes.Contains(text, []byte("\r\n")) && x.scan(text).hasCRLFInName
}

// isAmbiguous reports whether a text is also well-formed, with other semicolons, under another sql_mode. Servers log the mode in which
// a statement ran, but parse it earlier: before SET STATEMENT, or at PREPARE (measured with MariaDB 10.11 and MySQL 8.4).
// An ordinary \' leaves a backslash or a quote over in the other modes.
func (x Syntax) isAmbiguous(text []byte, semicolons []int) bool {
	if !bytes.Contains(text, []byte(`\`)) {
		return false
	}

	for _, mode := range [...][2]bool{{false, false}, {false, true}, {true, false}} {
		x.LacksEscapes, x.HasANSIQuotes = mode[0], mode[1]
		if other := x.scan(text); !other.isMalformed && !slices.Equal(other.semicolons, semicolons) {
			return true
		}
	}
	return false
}

// A statementScan follows a text as the server does, and notes where a client would not.
type statementScan struct {
	Syntax
	text         []byte
	at           int
	isDoubleByte func(first, second byte) bool // nil unless a second byte can be a backslash or a backtick
	isExecutable bool                          // within /*! */

	hazard      Hazard // the first one
	isMalformed bool   // no server accepts the text
	semicolons  []int  // outside of strings and comments
	hasSeveral  bool   // more than comments follows one of them

	hasUnclearToken bool // a name or two dashes are a hazard
	hasCRLFInName   bool
}

func (x Syntax) scan(text []byte) statementScan {
	s := statementScan{Syntax: x, text: text, isDoubleByte: DoubleByteTest(x.Charset)}
	for s.at < len(text) && !s.isMalformed {
		s.step()
	}
	if s.isExecutable {
		s.reject(Unterminated)
	}
	return s
}

func (s *statementScan) note(h Hazard) {
	if s.hazard == "" {
		s.hazard = h
	}
}

func (s *statementScan) noteToken(h Hazard) {
	s.note(h)
	s.hasUnclearToken = true
}

func (s *statementScan) reject(h Hazard) {
	s.note(h)
	s.isMalformed = true
}

func (s *statementScan) isAt(prefix string) bool {
	return len(s.text)-s.at >= len(prefix) && string(s.text[s.at:s.at+len(prefix)]) == prefix
}

// step passes one character, string or comment.
func (s *statementScan) step() {
	switch c := s.text[s.at]; {
	case c == '\n':
		s.at++
		s.checkLineStart()
	case c == ' ', '\t' <= c && c <= '\r':
		s.at++
	case c == ';':
		s.semicolons = append(s.semicolons, s.at)
		s.at++
	case c == '#', c == '-' && s.startsDashComment():
		s.at += lineLength(s.text[s.at:])
	case c == '/' && s.isAt("/*"):
		s.passCommentStart()
	case c == '*' && s.isExecutable && s.isAt("*/"):
		s.isExecutable = false
		if s.at += len("*/"); s.isAt("*") { // the client does not follow /*M!, so it sees the start of a comment here
			s.note(UnclearComment)
		}
	default:
		s.hasSeveral = len(s.semicolons) > 0
		s.passToken(c)
	}
}

func (s *statementScan) passToken(c byte) {
	switch c {
	case '\'', '"', '`':
		s.passQuoted(c)
	case '[':
		s.passBracketed()
	case '\\':
		if !s.isAt(`\N`) {
			s.reject(ClientCommand)
		}
		s.at++
	case 0: // it ends the client's statement
		s.reject(ClientCommand)
	default:
		s.passCharacter()
	}
}

func (s *statementScan) passCharacter() {
	if s.isDoubleByte != nil && s.at+1 < len(s.text) && s.isDoubleByte(s.text[s.at], s.text[s.at+1]) {
		s.at++
	}
	s.at++
}

// passQuoted takes a doubled quote for the end of one string and the start of another.
func (s *statementScan) passQuoted(quote byte) {
	isName := quote == '`' || quote == '"' && s.HasANSIQuotes
	start := s.at
	for s.at++; s.at < len(s.text); {
		switch c := s.text[s.at]; {
		case c == quote:
			s.hasCRLFInName = s.hasCRLFInName || isName && bytes.Contains(s.text[start:s.at], []byte("\r\n"))
			s.at++
			return
		case c >= 0x80:
			s.passCharacter()
		case c != '\\', s.LacksEscapes, quote == '`':
			s.at++
		case isName: // MySQL's client knows no ANSI_QUOTES, and takes it for an escape
			if s.at++; s.isAt(string(quote)) {
				s.noteToken(UnclearName)
			}
		default:
			s.at += 2
		}
	}
	s.reject(Unterminated)
}

var plainBrackets = regexp.MustCompile("^\\[[^]'\"`;\\\\#/*-]*]")

// passBracketed is for the names of sql_mode=MSSQL, which no client knows.
func (s *statementScan) passBracketed() {
	length := len(plainBrackets.Find(s.text[s.at:]))
	if length == 0 || bytes.HasPrefix(s.text[s.at+length:], []byte("]")) {
		s.noteToken(UnclearName)
	}
	s.at += max(1, length)
}

// startsDashComment is called at a dash.
func (s *statementScan) startsDashComment() bool {
	rest, hasDashes := bytes.CutPrefix(s.text[s.at:], []byte("--"))
	switch {
	case !hasDashes:
		return false
	case len(rest) == 0, rest[0] == ' ', '\t' <= rest[0] && rest[0] <= '\r':
		return true
	case rest[0] < ' ', rest[0] >= 0x7f: // for the server alone, a control character starts the comment too
		s.noteToken(UnclearComment)
	case rest[0] == '#', bytes.HasPrefix(rest, []byte("/*")): // the client puts white space in place of that comment
		s.noteToken(UnclearComment)
	}
	return false
}

var (
	// plainHint reads the same as a comment and as SQL. Clients take a hint for either, by their release and even by its line.
	plainHint    = regexp.MustCompile("^\\+([^'\"`;\\\\#]|'[^'\"`;\\\\\n]*'|\"[^'\"`;\\\\\n]*\"|`[^'\"`;\\\\\n]*`)*$")
	commentStart = regexp.MustCompile(`/\*|/$|--\s`)
	// skippedVersion is how a server logs an executable comment that was for a later release.
	skippedVersion = regexp.MustCompile(`^M? \d{5}`)
)

func (s *statementScan) passCommentStart() {
	if s.isAt(DecoderDelimiter) {
		s.note(ClientCommand)
	}
	if s.isExecutable { // the client would end the outer comment with the inner one
		s.note(UnclearComment)
	}

	if s.isAt("/*!") || !s.IsMySQL && s.isAt("/*M!") {
		s.isExecutable = true
		s.at += len("/*")
		return
	}

	body, _, hasEnd := bytes.Cut(s.text[s.at+len("/*"):], []byte("*/"))
	switch {
	case !hasEnd:
		s.reject(Unterminated)
	case bytes.HasPrefix(body, []byte("+")) && (!plainHint.Match(body) || commentStart.Match(body)):
		s.note(UnclearComment)
	case bytes.Contains(body, []byte("/*")) && skippedVersion.Match(body): // its server has skipped to a later end
		s.note(UnclearComment)
	}
	s.at += len("/*") + len(body) + len("*/")
}

// checkLineStart is for a line that starts with the word of the command DELIMITER. The client joins it with the next one.
func (s *statementScan) checkLineStart() {
	const word = "delimiter"
	rest := s.text[s.at:]
	if len(rest) < len(word) || !bytes.EqualFold(rest[:len(word)], []byte(word)) {
		return
	}

	end := lineLength(rest)
	if end+1 < len(rest) && slices.Contains([]string{"--", "/*", "*/"}, string([]byte{rest[end-1], rest[end+1]})) {
		s.note(UnclearComment)
	}
}

func lineLength(text []byte) int {
	line, _, _ := bytes.Cut(text, []byte("\n"))
	return len(line)
}

// DoubleByteTest returns nil unless the second byte of a character can be a backslash or a backtick in a character set.
// It follows MariaDB/server strings/ctype-big5.c, ctype-gbk.c, ctype-sjis.c and ctype-cp932.c.
func DoubleByteTest(charset string) func(first, second byte) bool {
	switch charset {
	case "big5":
		return isBig5Pair
	case "gbk", "gb18030":
		return isGBKPair
	case "sjis", "cp932":
		return isShiftJISPair
	}
	return nil
}

func isBig5Pair(first, second byte) bool {
	return isWithin(first, 0xa1, 0xf9) && (isWithin(second, 0x40, 0x7e) || isWithin(second, 0xa1, 0xfe))
}

func isGBKPair(first, second byte) bool {
	return isWithin(first, 0x81, 0xfe) && isWithin(second, 0x40, 0xfe) && second != 0x7f
}

func isShiftJISPair(first, second byte) bool {
	isLead := isWithin(first, 0x81, 0x9f) || isWithin(first, 0xe0, 0xfc)
	return isLead && isWithin(second, 0x40, 0xfc) && second != 0x7f
}

func isWithin(c, low, high byte) bool { return low <= c && c <= high }
