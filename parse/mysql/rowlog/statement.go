package rowlog

import (
	"bytes"
	"errors"
	"fmt"
	"strconv"

	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
)

// A Statement is a query event: a schema change, or a statement that controls a transaction.
type Statement struct {
	Database  string // the default database, "" if the statement must not select one
	Text      []byte // in the character set of the client
	ErrorCode uint16 // with which it ended at its origin

	time   uint32
	status []byte
}

// ParseStatement reads a query event, or the LOAD DATA that was logged as a statement.
func ParseStatement(e *binlog.Event) (Statement, error) {
	const suppressUse = 0x8 // LOG_EVENT_SUPPRESS_USE_F
	c := cursor{b: e.Body}
	c.take(8)
	database := int(c.u8())
	s := Statement{ErrorCode: c.u16(), time: e.Time}
	statusSize := int(c.u16())
	if e.Type == binlog.ExecuteLoadQueryType {
		c.take(13) // the file, its place in the text, and the handling of duplicates
	}
	s.status = c.take(statusSize)
	if name := c.take(database); e.Flags&suppressUse == 0 {
		s.Database = string(name)
	}
	c.take(1)
	if s.Text = c.b; c.short {
		return s, malformed("query event")
	}
	return s, nil
}

// NewStatement returns a query event without a database. It resets sql_mode: in Oracle mode BEGIN starts a block.
func NewStatement(text string, time, serverID uint32) binlog.Event {
	const fixed, status = 13, 9
	body := make([]byte, fixed+status+1, fixed+status+1+len(text))
	body[fixed-2], body[fixed] = status, 1
	return binlog.Event{Time: time, Type: binlog.QueryType, ServerID: serverID, Body: append(body, text...)}
}

// A Setting is a session variable with its value as a number.
type Setting struct{ Name, Value string }

// A Session is the state in which a statement ran.
type Session struct {
	Settings        []Setting
	TimeZone        string // "" if the statement did not use it
	ClientCollation uint16 // 0 if it is not recorded
	// Collations are the IDs of the collations in character_set_collations (MariaDB 11.2).
	Collations []uint16
	// ImplicitTimestamps means that MariaDB did not record explicit_defaults_for_timestamp=1.
	// It has recorded the variable only since it became a session variable.
	ImplicitTimestamps bool
	IsOracleMode       bool
	LacksEscapes       bool // NO_BACKSLASH_ESCAPES
	HasANSIQuotes      bool
	ChecksForeignKeys  bool
	FindsInsertedRow   bool   // sql_auto_is_null
	User, Host         string // the account that ran it, "" if that is not recorded
}

// ErrNotCommitted means that a statement only announces or withdraws an ALTER TABLE (binlog_alter_two_phase). Its commit repeats it.
var ErrNotCommitted = errors.New("it is the start or the rollback of an ALTER TABLE in two phases")

// Session decodes the status variables of s (sql/log_event.cc Query_log_event). One
// that is not known is an error, because it may change what the statement does.
func (s *Statement) Session(mariaDB bool) (Session, error) {
	const usualSettings = 12
	out := Session{ChecksForeignKeys: true, Settings: make([]Setting, 0, usualSettings)}
	set := func(name string, value uint64) {
		out.Settings = append(out.Settings, Setting{name, strconv.FormatUint(value, 10)})
	}
	var microseconds uint64
	isMySQL := false // it has a variable that MariaDB does not know
	c := cursor{b: s.status}
	for len(c.b) > 0 {
		code := c.u8()
		isMySQL = isMySQL || code >= 12 && code <= 21
		// Two variables of Percona XtraDB Cluster that only steer its appliers; MariaDB has another 128
		// (percona/percona-xtradb-cluster libs/mysql/binlog/event/statement_events.cpp).
		if code == 21 || code == 128 && isMySQL {
			c.take(1)
			continue
		}
		switch code {
		case 0:
			out.options(c.uint(4), mariaDB, set)
		case 1:
			const ansiQuotes, oracle, noBackslashEscapes = 1 << 2, 1 << 9, 1 << 20
			mode := c.uint(8)
			out.HasANSIQuotes = mode&ansiQuotes != 0
			out.IsOracleMode = mode&oracle != 0
			out.LacksEscapes = mode&noBackslashEscapes != 0
			set("sql_mode", mode)
		case 3:
			set("auto_increment_increment", c.uint(2))
			set("auto_increment_offset", c.uint(2))
		case 4:
			out.ClientCollation = c.u16()
			set("collation_connection", c.uint(2))
			set("collation_server", c.uint(2))
		case 5:
			out.TimeZone = string(c.text())
		case 6: // catalog
			c.text()
		case 7:
			set("lc_time_names", c.uint(2))
		case 8:
			set("collation_database", c.uint(2))
		case 9, 17, 129: // tables of a multi-table update; XID of a schema change
			c.take(8)
		case 11: // invoker
			out.User, out.Host = string(c.text()), string(c.text())
		case 12: // MySQL: the databases that it changed, more than 16 for too many
			for n := c.u8(); n > 0 && n <= 16; n-- {
				c.take(bytes.IndexByte(c.b, 0) + 1)
			}
		case 13, 128:
			microseconds = c.uint(3)
		case 16:
			set("explicit_defaults_for_timestamp", c.uint(1))
		case 18:
			set("default_collation_for_utf8mb4", c.uint(2))
		case 19:
			set("sql_require_primary_key", c.uint(1))
		case 20:
			set("default_table_encryption", c.uint(1))
		case 130: // Q_GTID_FLAGS3
			const startAlter, commitAlter, rollbackAlter = 2, 4, 8
			if flags := c.u8(); flags&(startAlter|rollbackAlter) != 0 {
				return out, ErrNotCommitted
			} else if flags&commitAlter != 0 {
				c.take(8)
			}
		case 131:
			for n := c.u8(); n > 0; n-- {
				c.take(2)
				out.Collations = append(out.Collations, c.u16())
			}
		default:
			return out, fmt.Errorf("its status variable %d is unknown", code)
		}
	}
	if c.short || microseconds > 999999 {
		return out, malformed("status variables")
	}
	if set("timestamp", uint64(s.time)); microseconds > 0 {
		out.Settings[len(out.Settings)-1].Value += fmt.Sprintf(".%06d", microseconds)
	}
	return out, nil
}

// options decodes the option bits (sql/log_event_client.cc print_query_header).
func (s *Session) options(bits uint64, mariaDB bool, set func(string, uint64)) {
	set("foreign_key_checks", ^bits>>26&1)
	s.ChecksForeignKeys, s.FindsInsertedRow = bits>>26&1 == 0, bits>>14&1 != 0
	if !mariaDB {
		return
	}
	s.ImplicitTimestamps = bits>>24&1 == 0
	for _, o := range []struct {
		bit   int
		name  string
		value uint64
	}{{15, "check_constraint_checks", 0}, {24, "explicit_defaults_for_timestamp", 1}, {28, "sql_if_exists", 1}, {30, "system_versioning_insert_history", 1}} {
		if bits>>o.bit&1 != 0 {
			set(o.name, o.value)
		}
	}
}
