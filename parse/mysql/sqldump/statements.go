package sqldump

import (
	"bytes"
	"hash/crc32"
	"io"
	"regexp"
	"strings"
)

var (
	// statementStart has the statements that the programs write, and those that scripts put around a dump.
	statementStart = regexp.MustCompile(`^(?i)(/\*|(ALTER|ANALYZE|BEGIN|CALL|CHANGE|COMMIT|CREATE|DEALLOCATE|DELETE|DO|DROP|EXECUTE|FLUSH|GRANT|IF|INSERT|INSTALL|LOAD|LOCK|` +
		`OPTIMIZE|PREPARE|RENAME|REPLACE|RESET|REVOKE|SELECT|SET|SHOW|START|STOP|TRUNCATE|UNINSTALL|UNLOCK|UPDATE|USE)\b)`)
	// programStart has the statements after "DELIMITER ;;". Anything else is the body of a routine that has lost its first line.
	programStart = regexp.MustCompile(`^(?i)(/\*|CREATE |ALTER |DROP )`)
	// ownLine starts a statement or a dump, and never continues one outside a routine.
	ownLine = regexp.MustCompile(`^(INSERT INTO |DROP TABLE |CREATE TABLE |(UN)?LOCK TABLES|/\*!40\d+ (SET|ALTER) |-- (MariaDB|MySQL) dump \d)`)
	// otherInsert has the table of an INSERT as other programs than mysqldump spell it.
	otherInsert = regexp.MustCompile(`^(?i)(?:INSERT|REPLACE)(?: +(?:IGNORE|DELAYED))* +INTO +`)
	wideCharset = regexp.MustCompile(`(?:CHARSET=|CHARACTER SET )(utf8mb4|utf8)`)

	statementStops  = setOf("'\"`()\n#-/;|$")
	rowStops        = setOf("'\"`(),\n-/;\\")
	valuesStops     = setOf("`\"Vv;\n")
	expressionStops = setOf("'\"(),;")
)

// A parser splits a dump into statements by the client's rules for quotes, comments and DELIMITER.
type parser struct {
	*Summary
	syntax
	in *scanner

	hasRoutines bool // a section for them, which may be empty
	hasHistory  bool // of system-versioned tables
	isInDump    bool // after a header, and before its closing line
	charset     string
	rows        int64           // of all tables so far
	selected    map[string]bool // by each named database: whether a USE selects it
	tables      map[TableName]*table
	section     dataSection
	hasBrackets bool  // the program writes DISABLE KEYS and ENABLE KEYS around the rows of a table
	bareLine    int64 // of the first data section without them

	dropsTriggers bool       // before it creates them, as with --add-drop-trigger
	hasStatements bool       // one was read
	end           programEnd // of the last statement

	// repeat is a newline and the last INSERT up to its rows, "" if that is not known. Most statements of a dump begin as the one before.
	repeat        string
	repeatedTable *table

	isOfSource bool                   // a comment has announced the position of a replica's source
	applied    map[string]appliedGTID // by domain

	defined  Columns   // of a table that it has rows of, and does not create
	splitter *splitter // nil unless the statements are wanted

	accounts accountStatements
}

// A syntax is what earlier statements have decided about the reading of the next.
type syntax struct {
	delimiter    string
	database     string
	lacksEscapes bool // sql_mode has NO_BACKSLASH_ESCAPES
	hasComments  bool
	hasCRLF      bool // a program of Windows has converted its lines

	switchedCharset string // of the client, while the dump has set it apart from SET NAMES
}

// newParser returns a parser that adds to a summary. splitter may be nil.
func newParser(s *Summary, start syntax, splitter *splitter) *parser {
	s.Catalog = newCatalog()
	return &parser{Summary: s, syntax: start, splitter: splitter, selected: map[string]bool{}, tables: map[TableName]*table{}, applied: map[string]appliedGTID{}}
}

func (p *parser) flag(kind FlawKind, line int64) {
	if p.Flaw.Kind == "" {
		p.Flaw = Flaw{kind, line}
	}
}

func hasPrefix(line []byte, prefix string) bool { return bytes.HasPrefix(line, []byte(prefix)) }

// readAll reads a text to its end.
func (p *parser) readAll(text io.Reader) {
	buffer := buffers.Get().(*[1 << 16]byte)
	defer buffers.Put(buffer)
	p.in = &scanner{source: text, buffer: buffer[:0], keepsSum: p.splitter != nil}
	first, _, _ := bytes.Cut(p.in.peek(maxPeeked), newline)
	p.hasCRLF = p.hasCRLF || bytes.HasSuffix(first, []byte("\r"))

	for p.in.skipSpace() {
		if p.in.accept(p.delimiter) {
			continue
		}
		p.noteGTIDSet()
		switch line := p.in.peekLine(); {
		case hasPrefix(line, "INSERT "), hasPrefix(line, "REPLACE "), p.Program != Mysqldump && otherInsert.Match(line):
			p.readInsertStatement(line)
			p.readRepeats()
		case hasPrefix(line, "--"), hasPrefix(line, "#"):
			p.noteComment(line)
			p.in.skipTo(lineEnd)
		case hasPrefix(line, `/*M!999999\-`), hasPrefix(line, `/*!999999\-`):
			p.IsComplete = false
			p.IsSandboxed = true
			p.in.skipTo(lineEnd)
		case len(line) > len("DELIMITER ") && bytes.EqualFold(line[:len("DELIMITER ")], []byte("DELIMITER ")):
			p.delimiter = strings.Fields(string(line) + " ;")[1]
			p.in.skipTo(lineEnd)
		case hasPrefix(line, "/* "):
			p.noteError(line)
			p.in.skipComment()
		case p.in.skipComment():
		case mysqldumpForm.reportsError(line):
			p.flag(ErrorMessage, p.in.line())
			p.in.skipTo(lineEnd)
		case !statementStart.Match(line), p.delimiter == ";;" && !programStart.Match(line):
			if len(line) < len(p.in.peek(len(line)+1)) || p.IsComplete || p.LacksEndMark { // otherwise the dump is truncated
				p.flag(StrayText, p.in.line())
			}
			p.in.skipTo(lineEnd)
		default:
			p.readOtherStatement(line)
		}
	}
	p.Size, p.Lines = p.in.size, p.in.lines()
	p.summarize()
}

// check flags a statement that is not whole, and continues with the next line.
func (p *parser) check(isWhole bool) {
	if isWhole {
		return
	}
	if mysqldumpForm.reportsError(p.in.peekLine()) {
		p.flag(ErrorMessage, p.in.line())
	}
	p.IsTruncated = len(p.in.peek(1)) == 0
	if !p.IsTruncated || p.LacksEndMark || p.IsComplete { // otherwise the missing closing line says more
		p.noteForeignText()
		p.flag(BrokenStatement, p.in.line())
	}
	p.in.skipTo(lineEnd)
}

// readStatement reads up to the delimiter. created is the table that the statement creates, or nil.
func (p *parser) readStatement(created *table) (isWhole bool) {
	p.end = programEnd{}
	for depth := 0; ; {
		c, ok := p.in.skipTo(statementStops)
		switch {
		case !ok:
			return false
		case p.in.accept(p.delimiter), p.skipCommentedEnd():
			return depth == 0
		case c == '\'', c == '"', c == '`':
			if !p.in.skipQuoted(c, true, !p.lacksEscapes) {
				return false
			}
			continue
		case p.in.skipComment():
			if c == '/' && p.end.commentEnd == 0 {
				p.end.commentEnd = p.in.offset()
			}
			continue
		}
		p.in.at++
		switch {
		case c == ';':
			p.end.semicolon = p.in.offset() - 1
		case c == '(':
			depth++
		case c == ')':
			depth--
		case c == '\n' && p.delimiter == ";":
			line := p.in.peekLine()
			if ownLine.Match(line) || mysqldumpForm.reportsError(line) {
				return false
			}
			if created != nil && hasPrefix(line, ") ENGINE=") {
				created.isInnoDB = hasPrefix(line, ") ENGINE=InnoDB")
				created.storesRows = created.isInnoDB || hasPrefix(line, ") ENGINE=MyISAM") || hasPrefix(line, ") ENGINE=Aria")
				p.endDefinition(created, line)
			} else if created != nil {
				line = p.in.peekLongLine()
				created.noteColumn(line)
			}
			if m := wideCharset.FindSubmatch(line); m != nil && created != nil {
				created.charset = max(created.charset, string(m[1]))
			}
		}
	}
}

// readInsert reads a statement that begins with a line.
func (p *parser) readInsert(line []byte) (isWhole bool) {
	p.repeat = ""
	repeat, start := "\n"+string(line), p.in.offset()
	_, target, _ := bytes.Cut(line, []byte(" INTO "))
	if p.Program != Mysqldump {
		target = line[len(otherInsert.Find(line)):]
		p.IsComplete = p.IsComplete && !p.isOtherProgram()
	}
	if p.IsComplete && !bytes.Contains(target, []byte("VALUES")) { // a script has added it
		return p.readStatement(nil)
	}
	t := p.tableNamed(target)
	if t.firstRowLine == 0 {
		t.firstRowLine = p.in.line()
		p.findColumns(t)
	}
	p.checkValues(t)
	if t.hasInsertTrigger {
		p.refuse(TriggeredRows, t.name)
	}
	if !p.skipToValues() {
		return false
	}
	if length := p.in.offset() - start; length < int64(len(repeat)) {
		p.repeat, p.repeatedTable = repeat[:1+length], t
	}
	return p.readRows(t)
}

// readRepeats reads the statements that begin as the last INSERT does.
func (p *parser) readRepeats() {
	for p.repeat != "" && p.in.startsWith(p.repeat) {
		p.in.at++
		beginning, start, rowsBefore := p.repeat[1:], p.in.mark(), p.rows
		p.checkValues(p.repeatedTable)
		p.in.at += len(beginning)

		isEntire := p.readRows(p.repeatedTable)
		if p.check(isEntire); isEntire && p.splitter != nil {
			p.show(beginning, start, p.rows-rowsBefore, true)
		}
	}
}

// readRows counts the rows of an INSERT, and reads its end. All must have the same number of values.
func (p *parser) readRows(t *table) (isWhole bool) {
	readRow := p.readRow
	if p.Program != Mysqldump {
		readRow = p.readExpressions
		t.values = 0 // each statement may name other columns
	}

	p.in.hasQuestionMark = false
	for {
		p.skipFiller()
		if t.hasAppliedGTIDs {
			p.noteAppliedGTID(t)
		}
		values := p.sampleRow(t, readRow)
		if values == 0 || t.values != 0 && values != t.values {
			return false
		}
		t.values = values
		t.rows++
		p.rows++
		p.skipFiller()
		if !p.in.accept(",") {
			break
		}
	}
	if p.in.hasQuestionMark && isNarrower(p.charset, t.charset) && !IsSystemDatabase(p.database) {
		p.LossyCharset = p.charset
	}
	if p.Program != Mysqldump && p.in.startsWith("ON DUPLICATE KEY ") {
		return p.readStatement(nil)
	}
	return p.in.accept(p.delimiter)
}

// sampleRow calls readRow, and notes the checksum of the beginning of a table's first rows.
func (p *parser) sampleRow(t *table, readRow func(*table) int) (values int) {
	const sampledRows, sampledBytes = 16, 256
	if len(t.samples) == sampledRows {
		return readRow(t)
	}

	var text [sampledBytes]byte
	length := int64(copy(text[:], p.in.peek(sampledBytes)))
	start := p.in.offset()
	values = readRow(t)
	t.samples = append(t.samples, crc32.ChecksumIEEE(text[:min(length, p.in.offset()-start)]))
	return values
}

func (p *parser) skipFiller() {
	for p.in.skipSpace() {
		if !p.in.skipComment() {
			return
		}
	}
}

func (p *parser) skipToValues() bool {
	for {
		switch c, ok := p.in.skipTo(valuesStops); {
		case !ok, c == ';':
			return false
		case p.in.accept("VALUES"), p.Program != Mysqldump && p.in.accept("values"):
			return true
		case c == 'V', c == 'v', c == '\n':
			p.in.at++
		case !p.in.skipQuoted(c, true, false):
			return false
		}
	}
}

// readRow returns the number of values in a row, 0 if it is damaged. mysqldump writes only literals, and escapes their newlines.
func (p *parser) readRow(t *table) (values int) {
	if !p.in.accept("(") {
		return 0
	}
	for values = 1; ; {
		switch c, _ := p.in.skipTo(rowStops); c {
		case '\'':
			if !p.readString(t, values-1, c) {
				return 0
			}
		case ',':
			values++
			p.in.at++
		case ')':
			p.in.at++
			return values
		case '-':
			if !p.in.skipComment() {
				p.in.at++
			}
		default:
			return 0
		}
	}
}

// readString skips the value with a number in its row, and reports whether it is closed.
func (p *parser) readString(t *table, number int, quote byte) bool {
	p.noteDate()
	switch {
	case number >= len(t.binary) || t.binary[number] == nil:
		return p.in.skipQuoted(quote, p.Program != Mysqldump, true)
	case t.binary[number].lostFrom > 0:
		return p.readMember(t.binary[number], quote)
	}
	return p.readBinary(t.binary[number])
}

// readExpressions is readRow for the other programs, which also write calls of functions, double quotes and newlines in strings.
func (p *parser) readExpressions(t *table) (values int) {
	if !p.in.accept("(") {
		return 0
	}
	values = 1
	for depth := 1; depth > 0; {
		c, ok := p.in.skipTo(expressionStops)
		switch {
		case !ok, c == ';':
			return 0
		case c == '\'', c == '"':
			if !p.readString(t, values-1, c) {
				return 0
			}
			continue
		case c == '(':
			depth++
		case c == ')':
			depth--
		case depth == 1:
			values++
		}
		p.in.at++
	}
	return values
}

// isNarrower reports whether the server replaces some characters of a table when it converts them for a connection.
func isNarrower(connection, table string) bool {
	switch connection {
	case "", "binary", "utf8mb4", "gb18030":
		return false
	case "utf8", "utf8mb3":
		return table == "utf8mb4"
	}
	return table != ""
}
