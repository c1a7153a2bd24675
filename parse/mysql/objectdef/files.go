package objectdef

import (
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
)

// Views and triggers are stored as lines of key=value (MariaDB/server sql/parse_file.cc write_parameter, write_escaped_string).
var (
	escapes     = strings.NewReplacer(`\\`, `\`, `\n`, "\n", `\0`, "\x00", `\z`, "\x1a", `\'`, `'`)
	quotedValue = regexp.MustCompile(`'((?:[^'\\]|\\.)*)'`)
)

type parameters map[string]string

func parseParameters(file []byte) parameters {
	p := parameters{}
	for line := range strings.Lines(string(file)) {
		if key, value, ok := strings.Cut(line, "="); ok && strings.HasSuffix(value, "\n") {
			p[key] = strings.TrimSuffix(value, "\n")
		}
	}
	return p
}

func (p parameters) list(key string) (values []string) {
	for _, match := range quotedValue.FindAllStringSubmatch(p[key], -1) {
		values = append(values, escapes.Replace(match[1]))
	}
	return values
}

// ParseView reads the .frm file of a view (sql/sql_view.cc view_parameters).
func ParseView(database, name string, file []byte) *Object {
	p := parseParameters(file)
	o := &Object{Kind: View, Database: database, Name: name, charset: p["client_cs_name"], collation: p["connection_cl_name"]}
	o.path = ownPath(escapes.Replace(p["sql_path"]))
	algorithm := map[string]string{"0": "UNDEFINED", "1": "MERGE", "2": "TEMPTABLE"}[p["algorithm"]]
	security := map[string]string{"0": "INVOKER", "1": "DEFINER", "2": "DEFINER"}[p["suid"]]
	check := map[string]string{"1": " WITH LOCAL CHECK OPTION", "2": " WITH CASCADED CHECK OPTION"}[p["with_check_option"]]
	if algorithm == "" || security == "" || p["query"] == "" {
		o.Err = errors.New("its .frm file is damaged")
	}
	o.Create = fmt.Sprintf("CREATE ALGORITHM=%s %s SQL SECURITY %s VIEW %s AS %s%s",
		algorithm, definer(p["definer_user"], p["definer_host"]), security, quoteName(name), escapes.Replace(p["query"]), check)
	return o.checked()
}

// ParseTriggers reads a .TRG file, which has the triggers of a table in the order in which they fire (sql/sql_trigger.cc triggers_file_parameters).
func ParseTriggers(database, table string, file []byte) (triggers []*Object, err error) {
	p := parseParameters(file)
	statements := p.list("triggers")
	modes := strings.Fields(p["sql_modes"])
	charsets := p.list("client_cs_names")
	collations := p.list("connection_cl_names")
	paths := p.list("sql_path")
	if len(statements) == 0 || min(len(modes), len(charsets), len(collations)) < len(statements) {
		return nil, errors.New("its .TRG file is damaged")
	}
	for i, statement := range statements {
		o := &Object{Kind: Trigger, Database: database, Name: triggerName(statement), Table: table, Create: statement, charset: charsets[i], collation: collations[i]}
		o.sqlMode, o.Err = strconv.ParseUint(modes[i], 10, 64)
		if i < len(paths) {
			o.path = ownPath(paths[i])
		}
		triggers = append(triggers, o.checked())
	}
	return triggers, nil
}

// TableOfTrigger reads a .TRN file. The result is "" if it is damaged.
func TableOfTrigger(file []byte) string {
	return escapes.Replace(parseParameters(file)["trigger_table"])
}

func triggerName(statement string) string {
	p := ddl.NewPhrase(statement)
	for !p.IsEmpty() && !p.Accept("TRIGGER") {
		p.Next()
	}
	p.Accept("IF", "NOT", "EXISTS")
	name := p.Next()
	if p.Accept(".") {
		return p.Next()
	}
	return name
}
