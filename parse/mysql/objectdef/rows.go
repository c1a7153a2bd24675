package objectdef

import (
	"fmt"
	"strconv"
	"strings"
)

// A Row is a row of mysql.proc or mysql.event by column name. An ENUM has its label, a SET its number, and NULL is "".
type Row map[string]string

// Bits of sql_mode (MariaDB/server sql/sql_class.h).
const (
	ansiQuotes         = 1 << 2
	oracleMode         = 1 << 9
	noBackslashEscapes = 1 << 20
)

func (r Row) object(kind Kind) *Object {
	o := &Object{Kind: kind, Database: r["db"], Name: r["name"], charset: r["character_set_client"], collation: r["collation_connection"]}
	o.sqlMode, o.Err = strconv.ParseUint(r["sql_mode"], 10, 64)
	return o
}

func (r Row) definer() string {
	at := strings.LastIndex(r["definer"], "@")
	if at < 0 {
		return definer(r["definer"], "")
	}
	return definer(r["definer"][:at], r["definer"][at+1:])
}

func (r Row) comment(o *Object) string {
	text := strings.ReplaceAll(r["comment"], "'", "''")
	if o.sqlMode&noBackslashEscapes == 0 {
		text = strings.ReplaceAll(text, `\`, `\\`)
	}
	return clause(text != "", " COMMENT '"+text+"'")
}

func clause(isPresent bool, text string) string {
	if isPresent {
		return text
	}
	return ""
}

// RoutineOf returns the procedure, function or package of a row of mysql.proc (sql/sp.cc show_create_sp).
func RoutineOf(r Row) *Object {
	o := r.object(Kind(strings.ToLower(r["type"])))
	o.path = ownPath(r["path"])
	isPackage := strings.HasPrefix(r["type"], "PACKAGE")
	returns := " RETURNS "
	if o.sqlMode&oracleMode != 0 {
		returns = " RETURN "
	}
	o.Create = "CREATE " + r.definer() + clause(r["aggregate"] == "GROUP", " AGGREGATE") + " " + r["type"] + " " + quoteName(o.Name) +
		clause(!isPackage, "("+r["param_list"]+")") + clause(r["type"] == "FUNCTION", returns+r["returns"]) +
		clause(r["sql_data_access"] != "CONTAINS_SQL", " "+strings.ReplaceAll(r["sql_data_access"], "_", " ")) +
		clause(r["is_deterministic"] == "YES", " DETERMINISTIC") + clause(r["security_type"] == "INVOKER", " SQL SECURITY INVOKER") +
		r.comment(o) + "\n" + r["body"]
	o.perNode = r.comment(o) // Galera escapes it again for the other nodes, whatever sql_mode is
	return o.checked()
}

// EventOf returns the event of a row of mysql.event (sql/event_data_objects.cc Event_timed::get_create_event).
// The row has times in UTC, and an interval in its smallest unit, which is what a single number means in SQL too.
func EventOf(r Row) *Object {
	o := r.object(Event)
	o.timeZone = r["time_zone"]
	at := func(keyword, column string) string {
		return clause(r[column] != "", fmt.Sprintf(" %s CONVERT_TZ('%s', '+00:00', @@time_zone)", keyword, r[column]))
	}
	schedule := clause(r["interval_value"] != "", fmt.Sprintf(" EVERY %s %s", r["interval_value"], r["interval_field"])) + at("AT", "execute_at")
	// Galera disables an event on all nodes but its origin.
	status := map[string]string{"ENABLED": " ENABLE", "DISABLED": " DISABLE", "SLAVESIDE_DISABLED": " DISABLE ON SLAVE"}[r["status"]]
	o.perNode = at("STARTS", "starts") + at("ENDS", "ends") + clause(r["on_completion"] == "PRESERVE", " ON COMPLETION PRESERVE") + status
	o.Create = "CREATE " + r.definer() + " EVENT " + quoteName(o.Name) + " ON SCHEDULE" + schedule + o.perNode + r.comment(o) + " DO " + r["body"]
	return o.checked()
}
