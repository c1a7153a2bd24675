package rowlog

import (
	"bytes"
	"cmp"
	"fmt"
	"math"
	"strings"

	"github.com/lastwrite/lastwrite/parse/compression"
	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
	"github.com/lastwrite/lastwrite/parse/mysql/charset"
	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
	"github.com/lastwrite/lastwrite/parse/mysql/sqltext"
)

// mariadb-binlog and mysqlbinlog print statements as they are, and the names of a table map unescaped in a comment of one line
// (MariaDB/server sql/log_event_client.cc and mysql/mysql-server sql/log_event.cc, Table_map_log_event::print).
// Each line of an annotated query gets a comment mark of its own.
const (
	tableCommentStart = "Table_map: `"
	tableCommentEnd   = " mapped to number "
)

// TableCommentFilter is the script for sed, in parts, that deletes those comments with all their lines.
var TableCommentFilter = []string{"/^#[0-9].*" + tableCommentStart + "/{:a", "/" + tableCommentEnd + "/d; N; ba", "}"}

// An Obstacle is an event that the server's decoder and client would not apply as the server did.
type Obstacle struct {
	Event  string    // a noun phrase without names or values
	Object ddl.Place // that it changes; zero if that is not known
}

// A DecoderCheck finds the obstacles in the events of one run of the decoder.
type DecoderCheck struct {
	IsMySQL bool
	// Filtered is the first table whose name has a line break, nil if there is none. The output is then safe only after TableCommentFilter.
	Filtered *ddl.Place

	mimicsComment bool // the filter would delete a part of a statement
	table         binlog.TableMap
	status        []byte // of the last statement, which has these settings
	syntax        sqltext.Syntax
	timeZone      string
}

// NeedsWholeEvent reports whether the check needs more than the start of a body.
func NeedsWholeEvent(t binlog.Type) bool {
	switch t {
	case binlog.QueryType, binlog.QueryCompressedType, binlog.ExecuteLoadQueryType, binlog.TableMapType, binlog.PayloadType, binlog.UserVarType:
		return true
	}
	return false
}

// Check takes the next event. It returns nil if that can be replayed.
func (c *DecoderCheck) Check(e *binlog.Event) *Obstacle {
	switch e.Type {
	case binlog.TableMapType:
		return c.checkTableMap(e)
	case binlog.QueryType, binlog.QueryCompressedType, binlog.ExecuteLoadQueryType:
		return c.checkQuery(*e)
	case binlog.UserVarType:
		v, _ := parseVariable(&cursor{b: e.Body}) // the decoder reports a malformed one
		return c.checkName(v.Name, "a user variable", ddl.Place{})
	case binlog.PayloadType:
		return c.checkPayload(e)
	}

	// The decoder skips what it does not know. That of MariaDB 12.3.3 knows fragments, but loses the rows between two of them.
	if unread := e.Unread(); unread != "" {
		o := &Obstacle{Event: unread}
		if e.Type == binlog.PartialRowsType {
			o.Object = ddl.Place{Database: c.table.Database, Object: c.table.Table}
		}
		return o
	}
	return nil
}

func (c *DecoderCheck) checkTableMap(e *binlog.Event) *Obstacle {
	c.table, _ = binlog.ParseTableMap(e) // the decoder reports a malformed one
	if !strings.Contains(c.table.Database, "\n") && !strings.Contains(c.table.Table, "\n") {
		return nil
	}

	table := ddl.Place{Database: c.table.Database, Object: c.table.Table}
	if c.mimicsComment || strings.Contains(c.table.Database+"`.`"+c.table.Table, tableCommentEnd) {
		return &Obstacle{"rows of a table whose name has a line break, and would run as SQL", table}
	}
	c.Filtered = cmp.Or(c.Filtered, &table)
	return nil
}

func (c *DecoderCheck) checkQuery(e binlog.Event) *Obstacle {
	err := Uncompress(&e)
	s, parseErr := ParseStatement(&e)
	if cmp.Or(err, parseErr) != nil {
		return &Obstacle{Event: "a malformed statement"}
	}

	// The decoder selects the database before it changes the character set.
	if o := c.checkName(s.Database, "a database", ddl.Place{Database: s.Database}); o != nil {
		return o
	}
	c.adoptSession(&s)
	if strings.ContainsAny(c.timeZone, `'\`) {
		return &Obstacle{Event: "a time zone whose name would run as SQL"}
	}

	hazard := cmp.Or(s.FindHazard(c.syntax), c.checkMimicry(s.Text))
	if hazard == "" {
		return nil
	}
	o := &Obstacle{Event: fmt.Sprintf("a statement that could hide another one (%s)", hazard), Object: ddl.Place{Database: s.Database}}
	if effect, ok := ddl.Effects(string(s.Text), s.Database).Sole(); ok {
		o.Object = effect.Table
	} else if change := ddl.SchemaChange(s.Text, s.Database); change != nil && len(change.Places) > 0 {
		o.Object = change.Places[0]
	}
	return o
}

func (c *DecoderCheck) adoptSession(s *Statement) {
	if c.status != nil && bytes.Equal(c.status, s.status) {
		return
	}

	session, _ := s.Session(!c.IsMySQL) // servers write the mode and the character set before any variable that may be unknown
	c.status = bytes.Clone(s.status)
	c.syntax, c.timeZone = session.Syntax(c.IsMySQL), session.TimeZone
}

// checkName is for a name that the decoder quotes, and that the client reads with the settings of the last statement.
func (c *DecoderCheck) checkName(name, kind string, object ddl.Place) *Obstacle {
	if !strings.ContainsFunc(name, mayEndName) {
		return nil
	}

	quoted, _ := sqltext.Identifier(name)
	if hazard := cmp.Or(c.syntax.FindHazard([]byte(quoted), nil), c.checkMimicry([]byte(name))); hazard != "" {
		return &Obstacle{kind + " whose name could run as SQL", object}
	}
	return nil
}

func mayEndName(r rune) bool { return r == '\\' || r == '`' || r >= 0x80 }

func (c *DecoderCheck) checkMimicry(text []byte) sqltext.Hazard {
	if !bytes.Contains(text, []byte(tableCommentStart[:len(tableCommentStart)-1])) {
		return ""
	}
	if c.mimicsComment = true; c.Filtered != nil {
		return "the text of a comment of the decoder"
	}
	return ""
}

// checkPayload checks the events of a compressed transaction. Its header is fields of a type, a length and a value, up to the type 0
// (mysql/mysql-server libs/mysql/binlog/event/codecs/binary.cpp Transaction_payload::decode). The events have no checksums.
func (c *DecoderCheck) checkPayload(e *binlog.Event) *Obstacle {
	header := cursor{b: e.Body}
	for header.count() != 0 {
		header.take(header.count())
	}

	unreadable := &Obstacle{Event: "a compressed transaction that cannot be read"}
	content, err := compression.RemoveFrom(header.b)
	if err != nil {
		return unreadable
	}

	events := binlog.NewReader(content, "", math.MaxUint32, binlog.Options{Offset: 1, KeepsWhole: NeedsWholeEvent})
	for events.Next() {
		inner := &events.Event
		if inner.Type == binlog.PayloadType {
			return unreadable
		}
		if o := c.Check(inner); o != nil {
			return o
		}
	}
	if events.Damage != nil || events.Err() != nil {
		return unreadable
	}
	return nil
}

// Syntax returns the rules by which a client reads the statements of the session.
func (s *Session) Syntax(isMySQL bool) sqltext.Syntax {
	collation, _ := charset.ByID(s.ClientCollation, isMySQL) // all with double bytes are known
	return sqltext.Syntax{IsMySQL: isMySQL, LacksEscapes: s.LacksEscapes, HasANSIQuotes: s.HasANSIQuotes, Charset: collation.Charset}
}

// FindHazard returns why a client may not run the statement as its server did.
func (s *Statement) FindHazard(syntax sqltext.Syntax) sqltext.Hazard {
	return syntax.FindHazard(s.Text, s.hasBody)
}

// hasBody reports whether the statement is one of those that have semicolons within them. A replay wraps one that may fail in a block.
func (s *Statement) hasBody() bool {
	return bytes.HasPrefix(s.Text, []byte("BEGIN NOT ATOMIC ")) || ddl.Parse(string(s.Text), s.Database).IsStoredProgram()
}
