package replay

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
	"github.com/lastwrite/lastwrite/parse/mysql/sqltext"
)

const foreignKeyChecks = "foreign_key_checks"

// NewStagedSQL continues a script whose tables no client sees yet. Their parents may be missing, or in a later state,
// so its statements run without foreign key checks.
func NewStagedSQL(w *bufio.Writer, f rowlog.Format) *SQL {
	return &SQL{w: w, format: f, isStaged: true}
}

// describeStaged commits the first time, so it has to precede the first savepoint too.
func (s *SQL) describeStaged() {
	if s.described {
		return
	}
	s.Commit()
	if s.describe(); !s.format.IsMariaDB() { // see NewSQL
		s.w.WriteString("SET SESSION gtid_next = 'AUTOMATIC';\n")
	}
}

// StagedRows writes a rows event as a BINLOG statement, without a check of the old rows. Foreign keys are only checked,
// and only cascade, if cascades is set.
func (s *SQL) StagedRows(tableMap, e *binlog.Event, cascades bool) {
	s.describeStaged()
	s.begin()
	last := *e
	last.Body = bytes.Clone(e.Body)
	last.Body[6] |= rowlog.EndOfStatement
	last.Body[6] &^= rowlog.NoUniqueChecks // with both checks off, InnoDB would take it for a bulk load, which has no undo log
	if !cascades {
		last.Body[6] |= rowlog.NoForeignKeyChecks
	}
	s.binlog(tableMap, &last)
	s.writes.isStale = true
}

// A writeSession is what the last StagedWrite has left in the session.
type writeSession struct {
	database  string
	client    uint16
	settings  []rowlog.Setting // nil outside of such a session
	timestamp rowlog.Setting
	isStale   bool // a row event has changed some of them
}

// CheckContext returns why the events before a statement cannot be replayed, nil if they can.
func CheckContext(c *rowlog.Context) error {
	if c.IsMalformed {
		return errors.New("the value of a variable cannot be read")
	}
	for _, v := range c.Variables {
		if !sqltext.IsPlain([]byte(v.Name), sqltext.ASCIIOnly) {
			return errors.New("the name of a variable is not plain text")
		}
	}
	return nil
}

// StagedWrite writes a statement that changes rows, and has passed CheckStatement and CheckContext. Foreign keys are only checked,
// and only cascade, if cascades is set. Its session stays for the next one, until EndWrites.
func (s *SQL) StagedWrite(st *rowlog.Statement, c *rowlog.Context, cascades bool) {
	session, _ := st.Session(s.format.IsMariaDB()) // checked before
	next := writeSession{database: st.Database, client: session.ClientCollation, settings: s.writeSettings(&session, cascades)}
	timestamp := next.settings[len(next.settings)-1]
	next.settings = next.settings[:len(next.settings)-1]

	s.begin()
	if last := s.writes; last.isStale || last.database != next.database || last.client != next.client || !slices.Equal(last.settings, next.settings) {
		if !slices.EqualFunc(last.settings, next.settings, func(a, b rowlog.Setting) bool { return a.Name == b.Name }) {
			s.EndWrites()
		}
		name, _ := sqltext.Identifier(st.Database)
		fmt.Fprintf(s.w, "USE %s;\n%sSET SESSION collation_connection = %d;\n", name, CountError, session.ClientCollation)
		s.w.WriteString("SET SESSION character_set_client = @@SESSION.character_set_connection;\n" + assignments(next.settings))
		s.writes = next
	}

	script, own := userVariables(c.Variables)
	if own = append(own, c.Settings...); timestamp != s.writes.timestamp {
		own, s.writes.timestamp = append(own, timestamp), timestamp
	}
	s.text(st.Text, sqltext.CharsetOf(session.ClientCollation), script+assignments(own))
}

// writeSettings adds the values that a server leaves out of its events. The timestamp is the last.
func (s *SQL) writeSettings(session *rowlog.Session, cascades bool) []rowlog.Setting {
	timestamp := session.Settings[len(session.Settings)-1]
	settings := slices.DeleteFunc(s.settings(session), func(v rowlog.Setting) bool { return v == timestamp || v.Name == foreignKeyChecks && !cascades })
	usual := []rowlog.Setting{
		{Name: foreignKeyChecks, Value: "0"}, {Name: "unique_checks", Value: "1"}, {Name: "sql_safe_updates", Value: "0"}, {Name: "sql_auto_is_null", Value: "0"},
		{Name: "auto_increment_increment", Value: "1"}, {Name: "auto_increment_offset", Value: "1"}, {Name: "lc_time_names", Value: "0"},
	}
	if s.format.IsMariaDB() {
		usual = append(usual, rowlog.Setting{Name: "check_constraint_checks", Value: "1"})
	}
	for _, v := range usual {
		if !slices.ContainsFunc(settings, func(other rowlog.Setting) bool { return other.Name == v.Name }) {
			settings = append(settings, v)
		}
	}
	return append(settings, timestamp)
}

func assignments(settings []rowlog.Setting) string {
	if len(settings) == 0 {
		return ""
	}
	var all []string
	for _, v := range settings {
		all = append(all, v.Name+" = "+v.Value)
	}
	return "SET " + strings.Join(all, ", ") + ";\n"
}

// userVariables gives a string its collation through that of the connection, which takes the ID that the event has.
// The other values are returned as settings.
func userVariables(variables []rowlog.Variable) (script string, others []rowlog.Setting) {
	for _, v := range variables {
		name, _ := sqltext.Identifier(v.Name)
		if v.Collation == 0 {
			others = append(others, rowlog.Setting{Name: "@" + name, Value: v.Literal})
			continue
		}
		script += fmt.Sprintf("SET @lastwrite_collation = @@collation_connection, collation_connection = %d;\n", v.Collation) +
			fmt.Sprintf("SET @%s = CAST(%s AS CHAR);\nSET collation_connection = @lastwrite_collation;\n", name, v.Literal)
	}
	return script, others
}

// EndWrites gives the variables that StagedWrite has set their defaults, and reports whether there were any.
func (s *SQL) EndWrites() bool {
	settings := s.writes.settings
	if s.writes = (writeSession{}); settings == nil {
		return false
	}
	for i := range settings {
		settings[i].Value = "DEFAULT"
	}
	s.w.WriteString(assignments(append(settings, rowlog.Setting{Name: "timestamp", Value: "DEFAULT"})))
	return true
}

// EndStaged commits, and restores what row events have set in the session.
func (s *SQL) EndStaged() {
	s.Commit()
	s.w.WriteString(afterRowEvent)
}
