package replay

import (
	"bufio"
	"bytes"
	"encoding/base64"
	"fmt"
	"strings"

	"github.com/lastwrite/lastwrite/internal/rows/sqlout"
	"github.com/lastwrite/lastwrite/kit/escape"
	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
)

// rowSession is the session in which the literals of rows mean what they should.
const rowSession = "SET NAMES utf8mb4;\n" +
	"SET SESSION sql_mode = 'STRICT_ALL_TABLES,NO_AUTO_VALUE_ON_ZERO,ALLOW_INVALID_DATES', time_zone = '+00:00',\n" +
	"  foreign_key_checks = 1, unique_checks = 1, sql_safe_updates = 0, sql_auto_is_null = 0, timestamp = DEFAULT;\n"

// Prepared statements that stop the script.
const (
	expectOneRow = "expect_one_row" // unless the statement before it changed one row
	expectFound  = "expect_found"   // unless @found is positive
)

// prepareCheck prepares a statement that fails unless a condition holds. Outside of stored programs
// only an invalid setting raises an error with our text. A failure also decides rollBackAfterFailure.
func prepareCheck(name, condition, unit string) string {
	verdict := "(@before_commit := IF(" + condition + ", @before_commit, ''ROLLBACK''))"
	return "PREPARE " + name + " FROM 'SET SESSION sql_mode = IF(" + verdict + " = ''DO 0'', @@SESSION.sql_mode,\n" +
		"  CONCAT(''lastwrite: the row is missing or was changed since; stopped at " + unit + "'', @seqno))';\n"
}

// An SQL writes a script for the mariadb and mysql clients. Errors are those of the bufio.Writer.
type SQL struct {
	w         *bufio.Writer
	format    rowlog.Format
	described bool // the server has the format description
	open      bool // a transaction is
	builder   builder
	change    rowlog.Change
	scratch   []byte // a statement of an undo
	label     string // precedes the statements whose errors do not name the seqno
	time      uint32 // the timestamp of the session, 0 for the clock
	lookedUp  *Table // whose column names the session has

	writes writeSession // see StagedWrite

	isResumable       bool
	isStaged          bool // see NewStagedSQL
	needsConfirmation bool
}

// NewSQL starts a script with the comment lines of head. A script with a guard fails at its
// first statement with that message, which must be plain text without quotes and commas.
func NewSQL(w *bufio.Writer, f rowlog.Format, head []string, guard string) *SQL {
	return newSQL(w, f, head, guard, "seqno ")
}

// NewPositionSQL is NewSQL for transactions that are named with Position.
func NewPositionSQL(w *bufio.Writer, f rowlog.Format, head []string, guard string) *SQL {
	return newSQL(w, f, head, guard, "")
}

func newSQL(w *bufio.Writer, f rowlog.Format, head []string, guard, unit string) *SQL {
	s := &SQL{w: w, format: f}
	for _, line := range head {
		s.Comment(line)
	}
	w.WriteString("SET @before_commit = 'DO 0';\n")
	if guard != "" {
		s.fail(guard)
	}
	w.WriteString(rowSession + "SET @seqno = 0, @found = 0;\n")
	w.WriteString(prepareCheck(expectOneRow, "ROW_COUNT() = 1", unit))
	w.WriteString(prepareCheck(expectFound, "@found > 0 AND NOT (ROW_COUNT() < 0 AND @@error_count > 0)", unit))
	if !f.IsMariaDB() { // MySQL refuses a description inside of a transaction (measured with 8.0)
		s.describe()
		w.WriteString("SET SESSION gtid_next = 'AUTOMATIC';\n") // else the next transaction is anonymous, which gtid_mode=ON refuses
	}
	return s
}

// fail writes one line, which a reviewer can delete.
func (s *SQL) fail(message string) {
	s.w.WriteString("SET @before_commit = 'ROLLBACK'; SET SESSION sql_mode = '" + message + "';\n")
}

// EndPartial ends a script that lacks something. It fails there, after its last commit, unless the operator has accepted that.
func (s *SQL) EndPartial(missing string) {
	s.Heading("This file is incomplete. To accept that, give the client " + sqlout.MySQL.PartialOption() + ".")
	s.w.WriteString(sqlout.MySQL.FailAsPartial(missing))
}

// NotRendered stands for a transaction that is only in the binary log. The script fails there.
func (s *SQL) NotRendered(why string) {
	s.Comment("NOT RENDERED: " + why)
	s.fail("lastwrite: this transaction is not rendered")
}

// Comment writes one comment line, whatever text contains.
func (s *SQL) Comment(text string) {
	s.w.WriteString("-- ")
	s.w.WriteString(escape.Text(text))
	s.w.WriteByte('\n')
}

// Heading starts the block of a transaction.
func (s *SQL) Heading(text string) {
	s.w.WriteByte('\n')
	s.Comment(text)
}

// Seqno names the transaction in the errors of the following statements. Its block depends on no earlier one.
func (s *SQL) Seqno(seqno int64) {
	fmt.Fprintf(s.w, "SET @seqno = %d;\n", seqno)
	s.time, s.lookedUp = 0, nil
	if s.format.IsMariaDB() { // its client prints a failed statement, with the comments for later versions
		s.label = fmt.Sprintf("/*M!999999 seqno %d */\n", seqno)
	}
}

// Position is Seqno for a transaction that has only a place in a binary log.
func (s *SQL) Position(place string) {
	text := appendQuoted(append(s.w.AvailableBuffer(), "SET @seqno = "...), []byte(place))
	s.w.Write(append(text, ";\n"...))
	s.time, s.lookedUp = 0, nil
}

// SetTime sets the time that a cascade records in a system-versioned table.
func (s *SQL) SetTime(seconds uint32) {
	if s.time != seconds && s.format.IsMariaDB() {
		fmt.Fprintf(s.w, "SET SESSION timestamp = %d;\n", seconds)
		s.time = seconds
	}
}

// maxQuoted is how many bytes of an original statement are shown.
const maxQuoted = 1000

// Original quotes the statement that caused the next rows.
func (s *SQL) Original(statement []byte) {
	s.Comment("statement: " + Shorten(statement))
}

// Shorten returns the start of a statement on one line. The caller escapes it for its output.
func Shorten(statement []byte) string {
	text := strings.TrimSpace(strings.ReplaceAll(string(statement[:min(len(statement), maxQuoted)]), "\n", " "))
	if len(statement) > maxQuoted {
		text += " ..."
	}
	return text
}

func (s *SQL) begin() {
	switch {
	case s.open:
	case s.isStaged:
		s.w.WriteString("START TRANSACTION;\n")
	default:
		s.w.WriteString(startTransaction)
	}
	s.open = true
}

// Commit ends the block.
func (s *SQL) Commit() { s.CommitWithSavepoints(nil) }

// CommitWithSavepoints is Commit, and leaves some plain identifiers in the logged transaction.
func (s *SQL) CommitWithSavepoints(names []string) {
	if !s.open {
		return
	}

	s.unlessStaged(rollBackAfterFailure)
	for _, name := range names {
		s.w.WriteString("SAVEPOINT " + name + ";\n")
	}
	s.w.WriteString("COMMIT;\n")
	s.countError()
	s.unlessStaged(restoreAutocommit)
	s.open = false
}

// maxRendered is the largest rows event that becomes SQL text. A larger one is a
// single row with large values, which base64 keeps further below max_allowed_packet.
const maxRendered = 1 << 20

// Rows writes the rows event e of the table t, whose table map is the event tableMap. It
// returns the number of rows, and the reason if they are written as a BINLOG statement.
func (s *SQL) Rows(t *Table, tableMap, e *binlog.Event) (count int64, inexact string) {
	b := &s.builder
	rows, count, err := s.render(t, e)
	s.begin()
	if t.isSequence && count == 1 && s.advanceSequence(t, s.change.After) {
		return count, ""
	}
	if count > 0 { // all rows of an event have the same columns
		s.requireNoWritesFor(t, &rows)
	}
	switch {
	case b.inexact == "":
		s.plainRows(t, rows.Flags)
	case err != nil || rows.Operation == rowlog.Insert:
		s.commentRows()
		s.rowEvent(t, tableMap, e)
	default:
		s.commentRows()
		s.checkedRowEvents(t, tableMap, e, &rows)
	}
	return count, b.inexact
}

// render fills the builder, and leaves the last row in s.change.
func (s *SQL) render(t *Table, e *binlog.Event) (rows rowlog.Rows, count int64, err error) {
	b := &s.builder
	b.Table, b.text, b.inexact = t, b.text[:0], t.inexact
	rows, err = rowlog.ParseRows(e)
	large := len(e.Body) > maxRendered
	switch {
	case b.inexact != "":
	case large:
		b.inexact = "a row is larger than 1 MiB"
	case rows.Flags&rowlog.NoCheckConstraints != 0 && s.format.IsMariaDB():
		b.inexact = "check_constraint_checks was off"
	case t.hasChecks && !s.format.IsMariaDB():
		b.inexact = "plain SQL would evaluate its CHECK constraints in another session"
	}
	if err == nil {
		err = rows.Each(t.Map, &s.change, func() {
			switch count++; {
			case large:
			case rows.Operation == rowlog.Insert:
				b.insert(s.change.After)
			case rows.Operation == rowlog.Update:
				b.update(&s.change)
			default:
				b.delete(s.change.Before)
			}
		})
	}
	if err != nil {
		b.text, b.inexact, count = b.text[:0], "its rows cannot be decoded", 0
	}
	return rows, count, err
}

// plainRows writes the text of the builder. The rows have passed their CHECK constraints in their own session.
func (s *SQL) plainRows(t *Table, flags uint16) {
	setChecks := func(value string) {
		if flags&rowlog.NoForeignKeyChecks != 0 {
			s.w.WriteString("SET SESSION foreign_key_checks = " + value + ";\n")
		}
		if t.hasChecks {
			s.w.WriteString("SET SESSION check_constraint_checks = " + value + ";\n")
		}
	}
	setChecks("0")
	for line := range bytes.Lines(s.builder.text) {
		if line[0] != ' ' && !bytes.HasPrefix(line, []byte("EXECUTE ")) {
			s.w.WriteString(s.label)
		}
		s.w.Write(line)
	}
	if bytes.HasPrefix(s.builder.text, []byte("INSERT ")) { // the others check their row counts
		s.countError()
	}
	setChecks("1")
}

// checkedRowEvents writes one event for each row, because an event can change the same row twice.
func (s *SQL) checkedRowEvents(t *Table, tableMap, e *binlog.Event, rows *rowlog.Rows) {
	_ = rows.Each(t.Map, &s.change, func() { // the caller has decoded them
		s.requireOldRow(t, s.change.Before)
		single := rows.Single(e, &s.change)
		s.rowEvent(t, tableMap, &single)
	})
}

// commentRows writes the text of the builder as a comment.
func (s *SQL) commentRows() {
	s.Comment(s.builder.name + " is changed by a row event: " + s.builder.inexact + ".")
	for line := range bytes.Lines(s.builder.text) {
		if !bytes.HasPrefix(line, []byte("EXECUTE ")) {
			s.Comment("  " + string(bytes.TrimSuffix(line, []byte("\n"))))
		}
	}
}

// rowEvent writes rows events of one table as a BINLOG statement. MariaDB takes stored generated columns from the events,
// and MySQL computes them again in the zone of the session (measured with 10.11 and 8.4).
func (s *SQL) rowEvent(t *Table, tableMap *binlog.Event, events ...*binlog.Event) {
	s.describe()
	if !s.format.IsMariaDB() && (t.hasZoneColumns || !t.hasNames) {
		s.w.WriteString("SET SESSION time_zone = " + LikeliestZone + ";\n" + noteError)
		defer s.leaveZone(t, events)
	}

	statement := []*binlog.Event{tableMap}
	for i, e := range events {
		statement = append(statement, inStatement(*e, i == len(events)-1))
	}

	s.w.WriteString(s.label)
	s.binlog(statement...)
	s.w.WriteString(afterRowEvent)
	s.time = 0
}

// inStatement returns a rows event that ends its statement, or one that does not.
func inStatement(e binlog.Event, isLast bool) *binlog.Event {
	if isLast != (e.Body[6]&rowlog.EndOfStatement != 0) {
		e.Body = bytes.Clone(e.Body)
		e.Body[6] ^= rowlog.EndOfStatement
	}
	return &e
}

// describe gives the server the format description, which it needs before the first row event.
func (s *SQL) describe() {
	if !s.described {
		s.requireStrictEvents()
		description := s.format.Event()
		s.binlog(&description)
		s.described = true
	}
}

// requireStrictEvents stops the script on a MariaDB with slave_exec_mode=IDEMPOTENT, where an inserted row silently replaces a later one
// with its key (measured with 10.11). MySQL uses that mode only for replication. Staged and resumable scripts meet no writes of clients.
func (s *SQL) requireStrictEvents() {
	if !s.format.IsMariaDB() || s.isStaged || s.isResumable {
		return
	}

	const isStrict = "@@GLOBAL.slave_exec_mode = 'STRICT'"
	s.w.WriteString("SET @before_commit = IF(" + isStrict + ", @before_commit, 'ROLLBACK');\n" +
		"SET SESSION sql_mode = IF(" + isStrict + ", @@SESSION.sql_mode, " +
		"CONCAT('lastwrite: row events could overwrite later rows; SET GLOBAL slave_exec_mode = STRICT for this load; stopped at ', @seqno));\n")
}

// afterRowEvent restores what the server takes from the header and the flags of a row event.
const afterRowEvent = "SET SESSION foreign_key_checks = 1, unique_checks = 1, timestamp = DEFAULT;\n"

func (s *SQL) binlog(events ...*binlog.Event) {
	s.w.WriteString("BINLOG '")
	text := base64.NewEncoder(base64.StdEncoding, s.w)
	c := encoder{w: text}
	for _, e := range events {
		c.Event(e)
	}
	_ = text.Close() // Flush reports it
	s.w.WriteString("';\n")
	s.countError()
}
