package replay

import (
	"bytes"
	"fmt"
	"regexp"
	"strings"

	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
	"github.com/lastwrite/lastwrite/parse/mysql/sqltext"
)

var namesAdmin = regexp.MustCompile(`(?i)\bWITH\s+ADMIN\b`)

// ForClient returns the text with which a statement has its original effect when a client
// sends it. If mayFail is set, an error of the statement does not stop the client of MariaDB.
func ForClient(st *rowlog.Statement, isMariaDB, mayFail bool) []byte {
	if !isMariaDB {
		return withoutTransactionSuffix(st)
	}

	session, _ := st.Session(true) // CheckStatement reports the error
	text, parsed := st.Text, ddl.Parse(string(st.Text), st.Database)
	createsRole := parsed.Defines() && parsed.Kind == "ROLE"
	if createsRole && session.User != "" && !namesAdmin.Match(text) { // the default is the account that runs it
		admin, _ := sqltext.Identifier(session.User)
		if host, _ := sqltext.Identifier(session.Host); session.Host != "" {
			admin += "@" + host
		}
		text = fmt.Appendf(nil, "%s\nWITH ADMIN %s", bytes.TrimRight(text, "; \t\r\n"), admin)
	}
	switch {
	case mayFail && session.IsOracleMode:
		return fmt.Appendf(nil, "BEGIN NOT ATOMIC EXECUTE IMMEDIATE X'%x'; EXCEPTION WHEN OTHERS THEN NULL; END", text)
	case mayFail:
		return fmt.Appendf(nil, "BEGIN NOT ATOMIC DECLARE CONTINUE HANDLER FOR SQLEXCEPTION BEGIN END; EXECUTE IMMEDIATE X'%x'; END", text)
	case (parsed.IsStoredProgram() || parsed.Kind == "VIEW") && parsed.HasComments: // the client would remove them
		return fmt.Appendf(nil, "EXECUTE IMMEDIATE X'%x'", text)
	}
	return text
}

// withoutTransactionSuffix removes the words with which MySQL logs CREATE TABLE ... SELECT. After them it would refuse SET.
func withoutTransactionSuffix(st *rowlog.Statement) []byte {
	text, hasSuffix := bytes.CutSuffix(st.Text, []byte(" START TRANSACTION"))
	if !hasSuffix {
		return st.Text
	}
	if change := ddl.SchemaChange(text, st.Database); change == nil || change.Kind != "TABLE" || !change.Defines() {
		return st.Text
	}
	return text
}

// portableSavepoint replaces the double quotes that a session with ANSI_QUOTES logs.
func portableSavepoint(text string) string {
	verb, name, isQuoted := strings.Cut(text, ` "`)
	if !isQuoted || strings.Contains(verb, "`") {
		return text
	}
	name, _ = sqltext.Identifier(strings.ReplaceAll(strings.TrimSuffix(name, `"`), `""`, `"`))
	return verb + " " + name
}
