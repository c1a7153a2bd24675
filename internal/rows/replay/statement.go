package replay

import (
	"bytes"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
	"github.com/lastwrite/lastwrite/parse/mysql/sqltext"
)

var recent = regexp.MustCompile(`^(10\.1\d|1[1-9]\.|[2-9]\d\.)`)

// CheckStatement returns why a statement cannot be replayed exactly, nil if it can.
func CheckStatement(st *rowlog.Statement) error {
	session, err := st.Session(true)
	_, plainName := sqltext.Identifier(st.Database)
	isProgram := func() bool { return ddl.Parse(string(st.Text), st.Database).IsStoredProgram() }
	switch {
	case err != nil:
		return err
	case st.ErrorCode != 0:
		return fmt.Errorf("it ended with error %d at its origin", st.ErrorCode)
	case st.Database != "" && (!plainName || strings.ContainsAny(st.Database, "`;")):
		return errors.New("the name of its default database cannot be quoted for the client")
	case !sqltext.IsPlain([]byte(session.TimeZone), sqltext.ASCIIOnly):
		return errors.New("the name of its time zone is not plain text")
	case st.IsSavepoint() && !isPlainSavepoint(st.Text):
		return errors.New("the name of a savepoint cannot be quoted for the client")
	case session.Syntax(false).MayBeOfOtherMode(st.Text, isProgram):
		return errors.New("its text has another meaning in the sql_mode that is logged with it")
	case ddl.ChangesOwnAccount(st.Text): // replayed, it would change the account of the operator
		return errors.New("it refers to the account that ran it")
	}
	return nil
}

// CheckForServer is CheckStatement for the product of a format. MySQL cannot prepare the creation of a stored program (error 1295),
// so there the client has to pass on its text.
func CheckForServer(st *rowlog.Statement, f rowlog.Format) error {
	if err := CheckStatement(st); err != nil || f.IsMariaDB() {
		return err
	}

	session, _ := st.Session(false) // checked above
	program := ddl.SchemaChange(st.Text, st.Database)
	if program != nil && program.Defines() && program.IsStoredProgram() && needsPreparing(st.Text, sqltext.CharsetOf(session.ClientCollation)) {
		return errors.New("the client of MySQL could misread its stored program")
	}
	return nil
}

func needsPreparing(text []byte, c sqltext.Charset) bool {
	text = bytes.TrimRight(text, " \t\r\n;")
	return !isVerbatim(text, c) || bytes.Contains(text, []byte("$$"))
}

func isPlainSavepoint(text []byte) bool {
	return sqltext.IsPlain(text, sqltext.Unicode) && !bytes.ContainsRune(text, ';') && isOneStatement(text)
}

// isOneStatement reports whether all clients end a text without backslashes where the server does. /*M! is a comment only for MySQL.
func isOneStatement(text []byte) bool {
	s := rowlog.Statement{Text: text}
	return s.FindHazard(sqltext.Syntax{}) == "" && (!bytes.Contains(text, []byte("/*M!")) || s.FindHazard(sqltext.Syntax{IsMySQL: true}) == "")
}

// Statement writes a statement that has passed CheckStatement, in the session that it had.
func (s *SQL) Statement(st *rowlog.Statement) {
	if st.IsSavepoint() {
		if s.isStaged {
			s.describeStaged()
		}
		s.begin()
		s.w.WriteString(portableSavepoint(string(st.Text)) + ";\n")
		return
	}
	s.Commit()
	session, _ := st.Session(s.format.IsMariaDB()) // checked before
	if st.Database != "" {
		name, _ := sqltext.Identifier(st.Database)
		s.w.WriteString("USE " + name + ";\n")
		s.countError()
	}
	s.unlessStaged(disarmAfterFailure)
	if session.ClientCollation != 0 { // character_set_client takes only the IDs of default collations
		fmt.Fprintf(s.w, "SET SESSION collation_connection = %d;\n", session.ClientCollation)
		s.w.WriteString("SET SESSION character_set_client = @@SESSION.character_set_connection;\n")
	}
	var set, reset []string
	for _, v := range s.settings(&session) {
		if s.isStaged && v.Name == foreignKeyChecks {
			continue
		}
		if set = append(set, v.Name+" = "+v.Value); !strings.Contains(rowSession, v.Name) {
			reset = append(reset, v.Name+" = DEFAULT")
		}
	}
	if s.isStaged {
		set = append(set, foreignKeyChecks+" = 0")
	}
	s.w.WriteString("SET SESSION " + strings.Join(set, ", ") + ";\n")
	s.text(st.Text, sqltext.CharsetOf(session.ClientCollation), s.label)
	if len(reset) > 0 {
		s.w.WriteString("SET SESSION " + strings.Join(reset, ", ") + ";\n")
	}
	s.w.WriteString(rowSession)
	s.unlessStaged(rearmAfterFailure)
	s.time, s.lookedUp = 0, nil
}

// TimeZoneVariable is the user variable with the zone that a staged statement takes for SYSTEM.
const TimeZoneVariable = "@lastwrite_time_zone"

// What the operator types to set it.
const (
	SetTimeZone    = "SET " + TimeZoneVariable + " = ZONE"
	TimeZoneOption = `--init-command="SET ` + TimeZoneVariable + ` = 'ZONE'"`
)

// LikeliestZone is the SQL for the zone of the sessions that wrote a table.
const LikeliestZone = "IFNULL(" + TimeZoneVariable + ", @@GLOBAL.time_zone)"

// SystemZone is the name that a server logs for the time zone of its system.
const SystemZone = "SYSTEM"

// keyRequirement takes the place of a logged 0, which the strict mode of Percona XtraDB Cluster 8.4.11 rejects
// (percona/percona-xtradb-cluster pull request 2353). Only a table without a key needs it.
const keyRequirement = "@@sql_require_primary_key AND EXISTS (SELECT 1 FROM performance_schema.global_variables\n" +
	"  WHERE variable_name = _utf8mb4 'pxc_strict_mode' AND variable_value IN (_utf8mb4 'ENFORCING', _utf8mb4 'MASTER'))"

func (s *SQL) settings(session *rowlog.Session) []rowlog.Setting {
	out := slices.Clone(session.Settings)
	if i := slices.Index(out, rowlog.Setting{Name: "sql_require_primary_key", Value: "0"}); i >= 0 {
		out[i].Value = keyRequirement
	}

	add := func(name, value string) { out = append(out, rowlog.Setting{Name: name, Value: value}) }
	if session.TimeZone == SystemZone && s.isStaged { // no event has the name of that zone, and a stage may be on another server
		add("time_zone", "IFNULL("+TimeZoneVariable+", 'SYSTEM')")
	} else if session.TimeZone != "" {
		add("time_zone", string(sqltext.AppendString(nil, []byte(session.TimeZone), sqltext.ASCIIOnly)))
	} else {
		add("time_zone", "DEFAULT") // as on the nodes that applied it
	}
	if session.ImplicitTimestamps && recent.MatchString(s.format.Version) { // on by default since 10.10
		add("explicit_defaults_for_timestamp", "0")
	}
	if len(session.Collations) > 0 {
		ids := strings.ReplaceAll(strings.Trim(fmt.Sprint(session.Collations), "[]"), " ", ", ")
		add("character_set_collations", "(SELECT GROUP_CONCAT(CONCAT(CHARACTER_SET_NAME, '=', FULL_COLLATION_NAME))\n"+
			"  FROM information_schema.COLLATION_CHARACTER_SET_APPLICABILITY WHERE ID IN ("+ids+"))")
	}
	return out
}

// text writes a statement so that the client passes it on as one, and unchanged. before is the last text that precedes its execution.
func (s *SQL) text(text []byte, c sqltext.Charset, before string) {
	const delimiter = "$$end$$"
	text = bytes.TrimRight(text, " \t\r\n;")
	switch {
	case needsPreparing(text, c):
		s.Original(text)
		s.w.WriteString("SET @statement = ")
		s.w.Write(sqltext.AppendString(nil, text, sqltext.Opaque))
		s.w.WriteString(";\nPREPARE statement FROM @statement;\n" + before + "EXECUTE statement;\n")
	case bytes.ContainsAny(text, ";#") || bytes.Contains(text, []byte("--")):
		s.w.WriteString("DELIMITER " + delimiter + "\n" + strings.ReplaceAll(before, ";\n", delimiter+"\n"))
		s.w.Write(text)
		s.w.WriteString("\n" + delimiter + "\nDELIMITER ;\n")
	default:
		s.w.WriteString(before)
		s.w.Write(text)
		s.w.WriteString(";\n")
	}
	s.countError()
}

// isVerbatim reports whether the clients read text as the server did, and find no
// command of their own in it.
func isVerbatim(text []byte, c sqltext.Charset) bool {
	for line := range bytes.SplitSeq(bytes.ReplaceAll(text, []byte("\t"), nil), []byte("\n")) {
		if !sqltext.IsPlain(line, c) {
			return false
		}
	}
	return sqltext.StartsForServer(text) && isOneStatement(text) && !bytes.Contains(bytes.ToLower(text), []byte("delimiter"))
}
