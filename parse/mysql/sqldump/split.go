package sqldump

import (
	"bytes"
	"cmp"
	"math"
	"regexp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
)

// A Statement is an entire statement of a dump, other than SET.
type Statement struct {
	Text     string // without its delimiter. That of an INSERT names no database before its table
	Database string // the default one, "" if the dump does not state it
	Session  Session
	Rows     int64     // 0 unless it is an INSERT or REPLACE with values
	Table    TableName // of the rows
	Size     int64     // in the dump
	IsUnsafe bool      // a client could run a part of it as another statement, or change a name in it

	origin
}

// An origin is the place and the form of a statement in its dump.
type origin struct {
	start, end mark
	syntax
	isAfterEnd  bool // the closing line precedes it
	isRepeat    bool // it begins a line, with the same words as the statement before
	isQualified bool // the dump names a database before its table
}

// Script returns the statement for a client.
func (s *Statement) Script() string {
	if s.delimiter == ";" {
		return s.Text + ";\n"
	}
	return "DELIMITER " + s.delimiter + "\n" + s.Text + s.delimiter + "\nDELIMITER ;\n"
}

// A Session has the variables that decide what a statement stores, as SQL. One that the dump has not set is "".
type Session struct{ client, connection, collation, mode, timeZone, insertsHistory string }

// Script returns the statements that set all variables.
func (s Session) Script() string {
	const defaultCharset = "'utf8mb4'"
	script := "SET character_set_client = " + cmp.Or(s.client, defaultCharset) + ", character_set_connection = " + cmp.Or(s.connection, defaultCharset)
	if s.collation != "" {
		script += ", collation_connection = " + s.collation
	}
	return script + ",\n  sql_mode = " + cmp.Or(s.mode, "'NO_AUTO_VALUE_ON_ZERO'") + ", time_zone = " + cmp.Or(s.timeZone, "DEFAULT") + ";\n" +
		"/*M!101100 SET system_versioning_insert_history = " + cmp.Or(s.insertsHistory, "0") + " */;\n"
}

// WithInvalidDates returns a session for rows that keeps a day which its month lacks.
func (s Session) WithInvalidDates() Session {
	s.mode = "'ALLOW_INVALID_DATES," + strings.TrimPrefix(cmp.Or(s.mode, "'NO_AUTO_VALUE_ON_ZERO'"), "'")
	return s
}

// altersDefinitions reports whether the text is UTF-8 and the connection is not. mysqldump switches only the first for a CREATE TABLE,
// so the members of an ENUM, the defaults and the values of partitions would become other text.
func (s Session) altersDefinitions() bool {
	return strings.HasPrefix(s.client, "'utf8") && s.connection != "" && !strings.HasPrefix(s.connection, "'utf8")
}

func (s *Session) variable(name string) *string {
	return map[string]*string{
		"character_set_client": &s.client, "character_set_connection": &s.connection, "collation_connection": &s.collation, "sql_mode": &s.mode,
		"time_zone": &s.timeZone, "system_versioning_insert_history": &s.insertsHistory,
	}[name]
}

// A splitter hands out statements, and follows SET itself. So no setting of the server or of replication is passed on.
// Of an INSERT, it gives only the beginning. The next statement overwrites the one that visit gets.
type splitter struct {
	visit   func(*Statement)
	inserts ddl.InsertReader
	current Statement
	session Session
	saved   map[string]*string // user variables
}

func newSplitter(visit func(*Statement)) *splitter {
	return &splitter{visit: visit, saved: map[string]*string{}}
}

// maxProgram is the most that is checked of a stored program: the default of max_allowed_packet in MySQL, and more than MariaDB's.
const maxProgram = 64 << 20

// readInsertStatement reads the INSERT that begins with a line.
func (p *parser) readInsertStatement(line []byte) {
	p.hasStatements = true
	if p.splitter == nil {
		p.check(p.readInsert(line))
		return
	}

	rowsBefore, start := p.rows, p.in.mark()
	p.in.startCapture(HeadSize)
	isEntire := p.readInsert(line)
	captured := p.in.endCapture()
	if p.check(isEntire); isEntire {
		p.splitter.current.IsUnsafe = false
		p.show(clientText(captured, p.delimiter), start, p.rows-rowsBefore, false)
	}
}

// readOtherStatement reads the statement that begins with a line, and that is no INSERT.
func (p *parser) readOtherStatement(line []byte) {
	p.hasStatements = true
	limit := math.MaxInt
	if p.splitter == nil {
		limit = maxProgram
	}

	start := p.in.mark()
	p.in.startCapture(limit)
	created := p.noteStatement(line)
	isEntire := p.readStatement(created)
	captured := p.in.endCapture()
	p.noteDefinition(captured, created) // also if it is not entire: mydumper writes stored programs without DELIMITER
	if p.check(isEntire); !isEntire {
		return
	}

	hides := false
	if p.delimiter != ";" {
		program := p.repairEnd(bytes.TrimSuffix(captured, []byte(p.delimiter)), start.offset)
		hides = p.checkProgram(program)
		captured = slices.Concat(program, []byte(p.delimiter))
	}
	if p.splitter == nil {
		return
	}

	p.splitter.current.IsUnsafe = hides || p.clientSyntax().HasCRLFInName(captured)
	if text := clientText(captured, p.delimiter); !p.splitter.followSet(text) {
		p.show(text, start, 0, false)
	}
}

// clientText returns a statement as the client sends it.
func clientText(statement []byte, delimiter string) string {
	return strings.ReplaceAll(string(bytes.TrimSuffix(statement, []byte(delimiter))), "\r\n", "\n")
}

// show hands out the statement that has just ended.
func (p *parser) show(text string, start mark, rows int64, isRepeat bool) {
	s := &p.splitter.current
	s.Text, s.Database, s.Session, s.Rows, s.Table = text, p.database, p.splitter.session, rows, TableName{}
	s.origin = origin{start: start, end: p.in.mark(), syntax: p.syntax, isAfterEnd: p.IsComplete, isRepeat: isRepeat}
	s.Size = s.end.offset - start.offset - int64(len(p.delimiter))

	if rows == 0 && s.Session.altersDefinitions() && createTable.MatchString(text) {
		s.Session.connection = s.Session.client
	}
	if rows > 0 { // only an INSERT has rows
		place, _ := p.splitter.inserts.Table(text, s.Database)
		s.Table, s.Text = nameAt(place), place.Unqualified(text)
		s.isQualified = len(s.Text) != len(text)
	}
	p.splitter.visit(s)
}

var (
	setStatement = regexp.MustCompile(`^(?i)(/\*M?!\d*\s*)?SET\s`)
	plainValue   = regexp.MustCompile(`^[\w,+:/-]*$`)
)

// followSet reports false for another statement than SET.
func (s *splitter) followSet(text string) bool {
	if !setStatement.MatchString(text) {
		return false
	}
	p := ddl.NewPhrase(text)
	p.Next()
	for assignment := range p.Split(",") {
		if assignment.Accept("NAMES") {
			s.session.client = literal(assignment.Next())
			s.session.connection = s.session.client
			s.session.collation = ""
			if assignment.Accept("COLLATE") {
				s.session.collation = literal(assignment.Next())
			}
		} else if target := s.variable(assignment); target != nil && assignment.Accept("=") {
			*target = s.value(assignment)
		}
	}
	return true
}

// variable reads the name of a variable. It returns nil for one that is not followed.
func (s *splitter) variable(p *ddl.Phrase) *string {
	if !p.Accept("@", "@") && p.Accept("@") {
		name := strings.ToLower(p.Next())
		if s.saved[name] == nil && len(s.saved) < maxNames {
			s.saved[name] = new(string)
		}
		return s.saved[name]
	}
	if p.Accept("SESSION") {
		p.Accept(".")
	}
	return s.session.variable(strings.ToLower(p.Next()))
}

// value returns "" for an expression. The programs use those only to restore the settings of the client.
func (s *splitter) value(p *ddl.Phrase) string {
	if p.StartsWithAny("@") {
		return *cmp.Or(s.variable(p), new(string))
	}
	if text := p.Next(); p.IsEmpty() {
		return literal(text)
	}
	return ""
}

func literal(text string) string {
	switch {
	case !plainValue.MatchString(text) || strings.EqualFold(text, "DEFAULT"):
		return ""
	case text == "0" || text == "1":
		return text
	}
	return "'" + text + "'"
}
