// Package objectdef turns the stored views, triggers, routines and events of MariaDB and MySQL 8 into the SQL that creates them.
package objectdef

import (
	"errors"
	"fmt"
	"regexp"
	"strings"

	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
	"github.com/lastwrite/lastwrite/parse/mysql/sqltext"
)

// A Kind is the type of an object, as SQL names it in lower case.
type Kind string

// The kinds that have no row in mysql.proc. Routine stands for all those that have one.
const (
	View    Kind = "view"
	Trigger Kind = "trigger"
	Event   Kind = "event"
	Routine Kind = "routine"
)

// An Object is a part of a database other than a table.
type Object struct {
	Kind           Kind
	Database, Name string // without a database, it stands for all objects of its kind that could not be read
	Table          string // of a trigger
	Create         string // the statement, in the character set of the client that ran it
	Err            error  // why it cannot be created

	sqlMode            uint64
	charset, collation string
	timeZone           string
	path               string // the databases in which it looks for routines, "" for its own
	isMySQL            bool
	perNode            string // a part of Create that differs between healthy nodes
}

// String returns the kind and the name, such as "view shop.open_orders".
func (o *Object) String() string {
	if o.Database == "" {
		return string(o.Kind) + "s"
	}
	return fmt.Sprintf("%s %s.%s", o.Kind, o.Database, o.Name)
}

// Class returns the kind, and "routine" for all kinds of routines.
func (o *Object) Class() string {
	if o.Kind == View || o.Kind == Trigger || o.Kind == Event {
		return string(o.Kind)
	}
	return string(Routine)
}

// Comparable returns a text that is the same on all healthy nodes of a cluster.
func (o *Object) Comparable() string {
	return fmt.Sprint(strings.Replace(o.Create, o.perNode, "", 1), o.sqlMode) + o.path
}

var word = regexp.MustCompile(`^\w+$`)

// checked refuses a statement that does something else than create the object.
func (o *Object) checked() *Object {
	st := ddl.Parse(o.Create, o.Database)
	kind, _, _ := strings.Cut(strings.ToUpper(string(o.Kind)), " ")
	_, isPlain := sqltext.Identifier(o.Database) // the client parses USE itself
	switch {
	case o.Err != nil:
	case st.Verb != "CREATE" || st.Kind != kind || !word.MatchString(o.charset) || !word.MatchString(o.collation):
		o.Err = errors.New("its definition is malformed")
	case !isPlain:
		o.Err = sqltext.ErrUnsafe
	case o.Kind != View && o.syntax().MayBeOfOtherMode([]byte(o.Create), isProgram):
		o.Err = errors.New("its text has another meaning in the sql_mode that is stored with it")
	}
	return o
}

func (o *Object) syntax() sqltext.Syntax {
	return sqltext.Syntax{IsMySQL: o.isMySQL, LacksEscapes: o.sqlMode&noBackslashEscapes != 0, HasANSIQuotes: o.sqlMode&ansiQuotes != 0, Charset: o.charset}
}

func isProgram() bool { return true }

// Script returns the statements that create the object in the current database, under the settings that it had.
func (o *Object) Script() string {
	if o.path == "" { // releases before MariaDB 12.3 have no such variable
		return o.creation()
	}
	path := sqltext.AppendText(nil, []byte(o.path), sqltext.Unicode)
	return fmt.Sprintf("SET @path = @@path;\nSET PATH %s;\n%sSET PATH @path;\n", path, o.creation())
}

// ownPath returns the value of SET PATH that MariaDB 12.3 stores with an object, "" for the default (MariaDB/server sql/sql_path.cc Sql_path::print).
func ownPath(stored string) string { return clause(stored != "CURRENT_SCHEMA", stored) }

// creation has the definition as a string where the server allows it, so that the client neither removes its comments nor finds a command in it.
func (o *Object) creation() string {
	script := fmt.Sprintf("SET @statement = _binary %s;\n", sqltext.AppendText(nil, []byte(o.Create), sqltext.Unicode))
	settings := fmt.Sprintf("character_set_client = '%s', collation_connection = '%s'", o.charset, o.collation)
	if o.timeZone != "" {
		settings += ", time_zone = " + string(sqltext.AppendText(nil, []byte(o.timeZone), sqltext.ASCIIOnly))
	}
	const restore = "SET NAMES utf8mb4, sql_mode = @sql_mode, time_zone = '+00:00';\n"
	session := fmt.Sprintf("SET @sql_mode = @@sql_mode, %s, sql_mode = %d;\n", settings, o.sqlMode)
	execution := tolerantExecution
	switch {
	case o.Kind != View && o.isMySQL:
		return session + delimited(o.Create) + restore
	case o.Kind != View:
		return script + session + "EXECUTE IMMEDIATE @statement;\n" + restore
	case o.isMySQL:
		execution = mysqlTolerantExecution()
	}
	// The server keeps a view whose tables are gone, but does not create one.
	message := sqltext.AppendText(nil, []byte("lastwrite: "+o.String()+" was not created: "), sqltext.Unicode)
	return script + fmt.Sprintf("SET @message = %s, @sql_mode = @@sql_mode, %s;\n", message, settings) + execution + restore
}

const tolerantExecution = `DELIMITER ;;
BEGIN NOT ATOMIC
  DECLARE EXIT HANDLER FOR SQLEXCEPTION BEGIN GET DIAGNOSTICS CONDITION 1 @error = MESSAGE_TEXT; SELECT CONCAT(@message, @error) AS warning; END;
  EXECUTE IMMEDIATE @statement;
END;;
DELIMITER ;
`

func quoteName(name string) string {
	quoted, _ := sqltext.Identifier(name) // it reaches the server inside of a string
	return quoted
}

// definer returns the clause for an account, or for a role if host is "".
func definer(user, host string) string {
	if host == "" {
		return "DEFINER=" + quoteName(user)
	}
	return "DEFINER=" + quoteName(user) + "@" + quoteName(host)
}
