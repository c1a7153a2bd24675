package objectdef

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/lastwrite/lastwrite/parse/mysql/charset"
)

// The functions of this file take rows of the dictionary of MySQL 8, to which the caller has added "db".
// The names and labels of the columns are those in the SDI of mysql.ibd.

// Collation returns the collation whose ID is in a column. It has no name if the ID is unknown.
func (r Row) Collation(column string) charset.Collation {
	id, _ := strconv.ParseUint(r[column], 10, 16) // no collation has the ID 0
	c, _ := charset.ByID(uint16(id), true)
	return c
}

// withSession adds the character sets under their names in MariaDB's tables.
func (r Row) withSession(prefix string) Row {
	r = maps.Clone(r)
	r["character_set_client"] = r.Collation(prefix + "client_collation_id").Charset
	r["collation_connection"] = r.Collation(prefix + "connection_collation_id").Name
	return r
}

var textType = regexp.MustCompile(`^(char|varchar|\w*text|enum|set)\b`)

// MySQLRoutine returns the procedure or function of a row of mysql.routines.
func MySQLRoutine(r Row) *Object {
	r = r.withSession("")
	r["param_list"] = r["parameter_str"]
	r["body"] = r["definition"]
	r["sql_data_access"] = strings.ReplaceAll(r["sql_data_access"], " ", "_")
	r["is_deterministic"] = clause(r["is_deterministic"] == "1", "YES")
	r["returns"] = r["result_data_type_utf8"]
	if c := r.Collation("result_collation_id"); textType.MatchString(r["returns"]) {
		r["returns"] += " CHARSET " + c.Charset + " COLLATE " + c.Name
	}
	o := RoutineOf(r)
	if cmp.Or(r["external_language"], "SQL") != "SQL" {
		o.Err = errors.New("it is not written in SQL")
	}
	return o.ofMySQL()
}

// MySQLEvent returns the event of a row of mysql.events.
func MySQLEvent(r Row) *Object {
	r = r.withSession("")
	r["body"] = r["definition"]
	if r["status"] == "REPLICA_SIDE_DISABLED" {
		r["status"] = "SLAVESIDE_DISABLED"
	}
	return EventOf(r).ofMySQL()
}

// MySQLTrigger returns the trigger of a row of mysql.triggers.
func MySQLTrigger(r Row, table string) *Object {
	o := r.withSession("").object(Trigger)
	o.Table = table
	o.Create = fmt.Sprintf("CREATE %s TRIGGER %s %s %s ON %s FOR EACH ROW %s",
		r.definer(), quoteName(o.Name), r["action_timing"], r["event_type"], quoteName(table), r["action_statement"])
	return o.checked().ofMySQL()
}

// MySQLView returns the view of a row of mysql.tables.
func MySQLView(r Row) *Object {
	r = r.withSession("view_")
	r["sql_mode"] = "0" // a view has none
	r["definer"] = r["view_definer"]
	o := r.object(View)
	o.isMySQL = true
	security := strings.Replace(r["view_security_type"], "DEFAULT", "DEFINER", 1)
	check := clause(r["view_check_option"] != "NONE", " WITH "+r["view_check_option"]+" CHECK OPTION")
	kind, columns := "", columnList(r["view_column_names"])
	if slices.Contains(strings.Split(r["options"], ";"), "view_type=JSON_DUALITY") { // it takes no list of columns (measured with MySQL 9.6)
		kind, columns = "JSON RELATIONAL DUALITY ", ""
	}
	o.Create = fmt.Sprintf("CREATE ALGORITHM=%s %s SQL SECURITY %s %sVIEW %s%s AS %s%s",
		r["view_algorithm"], r.definer(), security, kind, quoteName(o.Name), columns, r["view_definition"], check)
	return o.checked()
}

var (
	numberedName = regexp.MustCompile(`(?s)(\d+)=((?:[^;\\]|\\.)*);`)
	escapedByte  = regexp.MustCompile(`(?s)\\(.)`)
)

// columnList reads properties such as "1=id;10=total;2=name;".
func columnList(properties string) string {
	matches := numberedName.FindAllStringSubmatch(properties, -1)
	slices.SortFunc(matches, func(a, b []string) int { return cmp.Or(cmp.Compare(len(a[1]), len(b[1])), cmp.Compare(a[1], b[1])) })
	var names []string
	for _, match := range matches {
		names = append(names, quoteName(escapedByte.ReplaceAllString(match[2], "$1")))
	}
	return clause(names != nil, " ("+strings.Join(names, ",")+")")
}

// mysqlDelimiter ends a statement that the client reads itself: MySQL cannot prepare the creation of a stored program.
const mysqlDelimiter = ";;//;;"

// Outside of a string, the client takes a backslash for the start of a command, and after \r it takes
// words for commands too (mysql/mysql-server client/mysql.cc add_line). Only the escapes of strings are let through.
var (
	stringEscape  = regexp.MustCompile(`\\[\\'"%_0nrtZbN]`)
	clientCommand = regexp.MustCompile(`(?is)\n\s*delimiter\s|\\r.*\n\s*(system|source|tee|pager|edit)\s`)
)

// quotedOrComment matches the parts of a statement in which a backslash can stand.
var quotedOrComment = regexp.MustCompile("(?s)`[^`]*`" + `|'(?:[^'\\]|\\.)*'|"(?:[^"\\]|\\.)*"|/\*.*?\*/|(?:#|--[ \t\r])[^\n]*`)

var backslashAndByte = regexp.MustCompile(`(?s)\\.?`)

// withPlainEscapes returns Create with the same meaning, and only escapes that are no commands of the client.
// In a string, the server drops any other backslash (measured with MySQL 8.4). In a comment, it is doubled.
func (o *Object) withPlainEscapes() string {
	// In other character sets, the byte of a backslash can be a part of a character.
	if o.sqlMode&noBackslashEscapes != 0 || !slices.Contains([]string{"utf8", "utf8mb3", "utf8mb4", "latin1", "ascii"}, o.charset) {
		return o.Create
	}

	hasOtherBackslash := false
	text := quotedOrComment.ReplaceAllStringFunc(o.Create, func(part string) string {
		isName := part[0] == '`' || part[0] == '"' && o.sqlMode&ansiQuotes != 0
		if isName || strings.HasPrefix(part, "/*!") || strings.HasPrefix(part, "/*+") {
			hasOtherBackslash = hasOtherBackslash || strings.Contains(part, `\`)
			return part
		}

		return backslashAndByte.ReplaceAllStringFunc(part, func(escape string) string {
			switch {
			case stringEscape.MatchString(escape):
				return escape
			case part[0] == '\'' || part[0] == '"':
				return escape[1:]
			}
			return `\` + escape
		})
	})
	if hasOtherBackslash {
		return o.Create
	}
	return text
}

// ofMySQL refuses a stored program in which the client could find a command.
func (o *Object) ofMySQL() *Object {
	o.isMySQL, o.Create = true, o.withPlainEscapes()
	hasSpecialByte := strings.ContainsAny(stringEscape.ReplaceAllString(o.Create, ""), "\\\x00")
	isMisread := o.syntax().FindHazard([]byte(o.Create), isProgram) != "" || o.syntax().HasCRLFInName([]byte(o.Create))
	if hasSpecialByte || isMisread || clientCommand.MatchString(o.Create) || strings.Contains(o.Create, mysqlDelimiter) {
		o.Err = cmp.Or(o.Err, errors.New("the client could take a part of its text for a command of its own"))
	}
	return o
}

func delimited(statement string) string {
	return "DELIMITER " + mysqlDelimiter + "\n" + statement + "\n" + mysqlDelimiter + "\nDELIMITER ;\n"
}

// mysqlTolerantExecution is tolerantExecution for a server that has handlers only in routines.
func mysqlTolerantExecution() string {
	return delimited(`CREATE PROCEDURE lastwrite_create_view() BEGIN
  DECLARE EXIT HANDLER FOR SQLEXCEPTION BEGIN GET DIAGNOSTICS CONDITION 1 @error = MESSAGE_TEXT; SELECT CONCAT(@message, @error) AS warning; END;
  PREPARE creation FROM @statement;
  EXECUTE creation;
END`) + "CALL lastwrite_create_view();\nDROP PROCEDURE lastwrite_create_view;\n"
}
