package rowlog

import (
	"bytes"
	"cmp"
	"fmt"
	"strings"

	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
	"github.com/lastwrite/lastwrite/parse/mysql/charset"
	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
	"github.com/lastwrite/lastwrite/parse/mysql/sqltext"
)

// An Obstacle is an event that the server's decoder and client would not apply as the server did.
type Obstacle struct {
	Event  string    // a noun phrase without names or values
	Object ddl.Place // that it changes; zero if that is not known
}

// Filters are those that the output of the decoder needs. Each has the first table that needs it, or is nil.
type Filters struct {
	BrokenName *ddl.Place // TableCommentFilter: the name has a line break
	Fragmented *ddl.Place // TableMapFilter: ordinary rows follow fragments in one statement
}

// A DecoderCheck finds the obstacles in the events of one run of the decoder. It takes them from a binlog.Unpacker.
type DecoderCheck struct {
	IsMySQL bool
	Filters

	mimicsComment   bool // TableCommentFilter would delete a part of a statement
	mimicsFragments bool // TableMapFilter would misread a statement or a name
	hasUnclearMap   bool // it would not find the end of a table map of this transaction
	lacksMaps       bool // the server has forgotten them, after fragments

	tables   map[uint64]binlog.TableMap // by their IDs
	status   []byte                     // of the last statement, which has these settings
	syntax   sqltext.Syntax
	timeZone string
}

// NeedsWholeEvent reports whether the check needs more than the start of a body.
func NeedsWholeEvent(t binlog.Type) bool {
	switch t {
	case binlog.QueryType, binlog.QueryCompressedType, binlog.ExecuteLoadQueryType, binlog.TableMapType, binlog.UserVarType:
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
	case binlog.GTIDType:
		c.hasUnclearMap = false
	}

	if unread := e.Unread(); unread != "" { // the decoder skips what it does not know
		return &Obstacle{Event: unread}
	}
	if e.IsRows() || e.Type >= binlog.FirstCompressedRowsType && e.Type <= binlog.LastCompressedRowsType {
		return c.checkRows(e)
	}
	return nil
}

func (c *DecoderCheck) checkTableMap(e *binlog.Event) *Obstacle {
	m, _ := binlog.ParseTableMap(e) // the decoder reports a malformed one
	c.lacksMaps, c.hasUnclearMap = false, c.hasUnclearMap || resemblesFragment(e)
	if c.tables == nil || len(c.tables) == maxNamedTables {
		c.tables = map[uint64]binlog.TableMap{}
	}
	c.tables[TableID(e)] = m
	if !strings.Contains(m.Database, "\n") && !strings.Contains(m.Table, "\n") {
		return nil
	}

	table := ddl.Place{Database: m.Database, Object: m.Table}
	if c.mimicsComment || strings.Contains(m.Database+"`.`"+m.Table, tableCommentEnd) {
		return &Obstacle{"rows of a table whose name has a line break, and would run as SQL", table}
	}
	c.BrokenName = cmp.Or(c.BrokenName, &table)
	return nil
}

// maxNamedTables bounds the names that are kept for messages.
const maxNamedTables = 4096

func (c *DecoderCheck) checkRows(e *binlog.Event) *Obstacle {
	if c.lacksMaps = c.lacksMaps || e.IsJoined; e.IsJoined || !c.lacksMaps {
		return nil
	}

	m := c.tables[TableID(e)]
	table := ddl.Place{Database: m.Database, Object: m.Table}
	if c.mimicsFragments || c.hasUnclearMap { // the filter would change a statement, or repeat half a map
		return &Obstacle{"rows after fragments (Partial_rows), which mariadb-binlog loses, and which no filter can restore in these logs", table}
	}
	c.Fragmented = cmp.Or(c.Fragmented, &table)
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
	if strings.ContainsAny(c.timeZone, "'\\\n") {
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

func mayEndName(r rune) bool { return r == '\\' || r == '`' || r == '\n' || r >= 0x80 }

// checkMimicry notes a text that a filter would take for the decoder's own. It is a hazard once that filter is needed.
func (c *DecoderCheck) checkMimicry(text []byte) sqltext.Hazard {
	isComment, isFragment := mimicsTableComment(text), mimicsFragments(text)
	c.mimicsComment, c.mimicsFragments = c.mimicsComment || isComment, c.mimicsFragments || isFragment
	if isComment && c.BrokenName != nil || isFragment && c.Fragmented != nil {
		return "the text of a comment of the decoder"
	}
	return ""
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
