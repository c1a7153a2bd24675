package sqldump

import (
	"bytes"
	"cmp"
	"regexp"
	"slices"
	"strings"
)

var (
	server   = regexp.MustCompile(`^-- Server version\s+(\S+)`)
	lastSet  = regexp.MustCompile(`^/\*M?!\d+ SET (SQL_NOTES=@OLD_SQL_NOTES|NOTE_VERBOSITY=@OLD_NOTE_VERBOSITY) \*/;`)
	setNames = regexp.MustCompile(`^(?:/\*!\d+ )?SET NAMES (\w+)`)
	setMode  = regexp.MustCompile(`^/\*!\d+ SET sql_mode +=`)

	createTable = regexp.MustCompile(`^(?i)CREATE (?:OR REPLACE |TEMPORARY )?TABLE +(?:IF NOT EXISTS +)?(.+)`)
	// alwaysTrue matches the values of --where that keep all rows.
	alwaysTrue   = regexp.MustCompile(`^(?i)\s*(1|true|1 ?= ?1)( order by \w+( asc| desc)?)?\s*$`)
	createObject = regexp.MustCompile(`^(/\*M?!\d+ )?(CREATE|GRANT)\b`)
)

// maxNames bounds the memory for the names of tables and databases.
const maxNames = 1 << 20

type table struct {
	name         TableName
	columns      []column        // see endDefinition
	binary       []*binaryColumn // by the number of the value in a row, with nil for the others
	isCreated    bool
	isDumped     bool
	isFiltered   bool
	drawsNumbers bool   // a default uses a sequence
	charset      string // the largest Unicode character set of its columns, "" if they have none
	values       int    // in each row
	rows         int64
	firstRowLine int64
	samples      []uint32

	defaultCharset string
	isVersioned    bool
	hasBareNames   bool     // as after --skip-quote-names
	omitted        []string // the invisible columns that its rows lack

	triggers         []string // that exist at this point of a load
	hasInsertTrigger bool

	storesRows      bool // its engine has rows of its own, unlike MERGE or FEDERATED
	isInnoDB        bool
	hasAppliedGTIDs bool
}

// A dataSection is the part of a dump with the rows of one table.
type dataSection struct {
	table              *table
	line               int64
	isOpened, isClosed bool // by DISABLE KEYS and ENABLE KEYS
}

// cutName returns the name at the start of a text, without its quotes, and the text after it.
func cutName(text []byte) (name string, rest []byte) {
	if len(text) == 0 || text[0] != '`' && text[0] != '"' {
		if end := bytes.IndexAny(text, " ;("); end >= 0 {
			return string(text[:end]), text[end:]
		}
		return string(text), nil
	}
	quote := string(text[:1])
	end := 1
	for ; end < len(text); end++ {
		if hasPrefix(text[end:], quote+quote) {
			end++
		} else if text[end] == text[0] {
			break
		}
	}
	return strings.ReplaceAll(string(text[1:end]), quote+quote, quote), text[min(end+1, len(text)):]
}

// withWholeName extends the end of the current line if the name at its start goes on in the next one. In a comment, mysqldump
// starts that line with "-- " (fix_for_comment).
func (p *parser) withWholeName(text []byte) []byte {
	if !hasPrefix(text, "`") || bytes.Count(text, []byte("`"))%2 == 0 {
		return text
	}

	line := p.in.peekLine()
	if !bytes.HasSuffix(line, text) {
		return text
	}
	whole := p.in.peek(maxPeeked)[len(line)-len(text):]
	if p.hasCRLF { // otherwise a CR is a part of the name
		whole = bytes.ReplaceAll(whole, []byte("\r\n"), newline)
	}
	if hasPrefix(line, "--") {
		whole = bytes.ReplaceAll(whole, []byte("\n-- "), newline)
	}
	return whole
}

func (p *parser) tableNamed(text []byte) *table {
	first, rest := cutName(p.withWholeName(text))
	name := TableName{p.database, first}
	if hasPrefix(rest, ".") {
		name.Database = first
		name.Table, _ = cutName(rest[1:])
	}
	if p.tables[name] == nil {
		if len(p.tables) == maxNames {
			return &table{}
		}
		p.tables[name] = &table{name: name}
	}
	p.tables[name].hasAppliedGTIDs = name.hasAppliedGTIDs()
	return p.tables[name]
}

// onlyTable returns nil unless the text has exactly one.
func (p *parser) onlyTable() *table {
	for _, t := range p.tables {
		if len(p.tables) == 1 {
			return t
		}
	}
	return nil
}

func (p *parser) enterDatabase(name string, isSelected bool) {
	if name != "" && len(p.selected) < maxNames {
		p.database = name
		p.selected[name] = p.selected[name] || isSelected
	}
}

// isOtherProgram reports whether the closing line is that of the head, and not that of mysqldump.
func (p *parser) isOtherProgram() bool { return p.Program != "" && p.Program != Mysqldump }

// noteEnding looks for the closing line of another program than mysqldump.
func (p *parser) noteEnding(line []byte) {
	if p.ending == nil || !p.ending.Line.Match(line) {
		return
	}
	p.IsComplete = true
	if times := p.ending.Times(line); times != nil {
		p.Times = times
	}
}

// noteError looks for an error in a comment of another program than mysqldump. Before the first statement and after the closing
// line, comments are those of people and their scripts.
func (p *parser) noteError(line []byte) {
	if p.isOtherProgram() && p.hasStatements && !p.IsComplete && p.form.reportsError(line) {
		p.flag(ErrorComment, p.in.line())
	}
}

func (p *parser) noteComment(line []byte) {
	if p.isOtherProgram() {
		p.noteEnding(line)
		p.noteError(line)
		return
	}
	p.notePosition(line)
	p.hasRoutines = p.hasRoutines || hasPrefix(line, "-- Dumping routines for database ")
	if name, ok := bytes.CutPrefix(line, []byte("-- Dumping data for table ")); ok {
		p.startSection(p.tableNamed(name))
	} else if condition, ok := bytes.CutPrefix(line, []byte("-- WHERE:")); ok && p.section.table != nil {
		p.section.table.isFiltered = !alwaysTrue.Match(condition)
	} else if ending := &mysqldumpForm.Endings[0]; ending.Line.Match(line) {
		p.endDump()
		if times := ending.Times(line); times != nil {
			p.Times = times
			p.Completed, p.CompletedOn = times[0], submatch(completionDate, line)
		}
	} else if m := server.FindSubmatch(line); m != nil {
		p.Server = string(m[1])
		p.LacksEndMark = p.Program == ""
	} else if m := hostLine.FindSubmatch(line); m != nil {
		p.hasComments = true
		p.enterDatabase(string(m[2]), false)
	} else if mysqldumpForm.Header.Match(line) {
		p.IsComplete = false
	}
}

// noteStatement looks at the first line of a statement, and returns the table that it creates, if any.
func (p *parser) noteStatement(line []byte) *table {
	p.notePosition(line)
	if m := createTable.FindSubmatch(line); m != nil {
		t := p.tableNamed(m[1])
		*t = table{name: t.name, isCreated: true}
		p.checkDefinition(t)
		p.IsComplete = p.IsComplete && !p.isOtherProgram()
		return t
	}
	if m := setClient.FindSubmatch(line); m != nil {
		p.switchedCharset = string(m[1])
	}
	if m := setNames.FindSubmatch(line); m != nil {
		p.charset, p.switchedCharset = string(m[1]), ""
		p.HasOtherCharset = p.HasOtherCharset || !strings.HasPrefix(strings.ToLower(p.charset), "utf8")
	}
	if name, isLock := bytes.CutPrefix(line, []byte("LOCK TABLES ")); isLock {
		p.noteLock(name)
	}
	p.hasHistory = p.hasHistory || bytes.Contains(line, []byte("system_versioning_insert_history=1"))

	const alterKeys = "/*!40000 ALTER TABLE "
	switch {
	case hasPrefix(line, "USE "):
		name, _ := cutName(p.withWholeName(line[len("USE "):]))
		p.enterDatabase(name, true)
	case hasPrefix(line, "/*!50032 DROP TRIGGER "):
		p.dropsTriggers = true
	case hasPrefix(line, "LOAD DATA "):
		p.LoadsFiles = true
	case hasPrefix(line, "CREATE SEQUENCE ") && len(p.Sequences) < maxNames:
		name, _ := cutName(line[len("CREATE SEQUENCE "):])
		p.Sequences = append(p.Sequences, TableName{p.database, name})
		p.HasObjects = true
	case createObject.Match(line) && !hasPrefix(line, "CREATE DATABASE "):
		p.HasObjects = true
		p.accounts.note(line)
	case p.isOtherProgram():
		p.noteEnding(line)
	case hasPrefix(line, alterKeys):
		_, rest := cutName(p.withWholeName(line[len(alterKeys):]))
		p.noteBracket(p.tableNamed(line[len(alterKeys):]), hasPrefix(rest, " DISABLE KEYS */"))
	case hasPrefix(line, "/*!40101 SET @OLD_SQL_MODE"):
		p.startDump()
	case !p.hasComments && lastSet.Match(line):
		p.endDump()
	case setMode.Match(line):
		p.lacksEscapes = bytes.Contains(line, []byte("NO_BACKSLASH_ESCAPES"))
	}
	return nil
}

func (p *parser) startDump() {
	if p.isInDump {
		p.flag(SecondDump, p.in.line())
	}
	p.isInDump = true
	p.IsComplete = false
	p.LacksEndMark = p.Program == ""
}

// endDump looks for tables that --force has skipped: the program announces the rows before it asks for them.
func (p *parser) endDump() {
	p.endSection()
	if p.hasBrackets && p.bareLine > 0 {
		p.flag(SkippedRows, p.bareLine)
	}
	p.hasBrackets = false
	p.bareLine = 0
	p.hasComments = false
	p.isInDump = false
	p.IsComplete = true
}

func (p *parser) startSection(t *table) {
	p.endSection()
	t.isDumped = true
	if !IsSystemDatabase(p.database) { // the programs have special rules for log and statistics tables
		p.section = dataSection{table: t, line: p.in.line()}
	}
}

func (p *parser) noteBracket(t *table, isOpening bool) {
	if p.section.table != t {
		p.startSection(t)
	}
	p.hasBrackets = true
	p.section.isOpened = p.section.isOpened || isOpening
	p.section.isClosed = !isOpening
}

func (p *parser) endSection() {
	switch s := p.section; {
	case s.table == nil:
	case s.isOpened != s.isClosed:
		p.flag(SkippedRows, s.line)
	case !s.isOpened && s.table.rows == 0:
		p.bareLine = cmp.Or(p.bareLine, s.line)
	}
	p.section = dataSection{}
}

func (p *parser) summarize() {
	p.summarizeAppliedGTIDs()
	p.summarizeOmissions()
	p.summarizeAlteration()
	for name, t := range p.tables {
		if !IsSystemDatabase(name.Database) {
			p.Inexact = append(p.Inexact, p.inexactnessOf(t)...)
		}
	}
	p.Sort()
	if p.HasSeveralPositions {
		p.LogFile, p.LogOffset, p.GTIDs, p.GTIDSet = "", 0, "", ""
	}

	for name, isSelected := range p.selected {
		p.DatabaseNames = append(p.DatabaseNames, name)
		if isSelected {
			p.Databases++
		}
	}
	slices.Sort(p.DatabaseNames)
	p.LacksRoutines = p.Program == Mysqldump && p.Server != "" && !p.hasRoutines && p.tables[TableName{"mysql", "proc"}] == nil
	p.IsGalera = p.tables[TableName{"mysql", "wsrep_cluster"}] != nil
	p.Rows = map[TableName]int64{}
	p.Samples = map[TableName][]uint32{}
	for name, t := range p.tables {
		if !IsSystemDatabase(name.Database) {
			p.Rows[name] = t.rows
		}
		if !IsSystemDatabase(name.Database) && len(t.samples) > 0 {
			p.Samples[name] = t.samples
		}
		contents := &p.Application
		if IsSystemDatabase(name.Database) {
			contents = &p.System
		} else if !t.isCreated && t.rows > 0 {
			p.UndefinedLine = min(cmp.Or(p.UndefinedLine, t.firstRowLine), t.firstRowLine)
			p.noteForeignName(name)
		}
		contents.Rows += t.rows
		if t.isCreated {
			contents.Tables++
		}
		if t.isDumped || t.rows > 0 {
			contents.Dumped++
		}
	}
	if (p.form == nil || p.form.EmptyTable == NoTrace) && p.Application.Rows > 0 {
		p.Application.Dumped = p.Application.Tables
	}
}

// summarizeOmissions relies on the comment or the statements with which mysqldump announces the rows of even an empty table.
func (p *parser) summarizeOmissions() {
	announcesRows := p.Server != ""
	for _, t := range p.tables {
		announcesRows = announcesRows || t.isDumped
	}
	if p.Program != Mysqldump || !announcesRows {
		return
	}

	p.Omissions = map[TableName]Omission{}
	for name, t := range p.tables {
		switch {
		case IsSystemDatabase(name.Database):
		case t.isFiltered:
			p.Omissions[name] = FilteredRows
		case t.storesRows && !t.isDumped && t.rows == 0:
			p.Omissions[name] = AllRows
		}
	}
}
