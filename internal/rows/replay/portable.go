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
	switch {
	case isMariaDB:
	case bytes.HasPrefix(st.Text, []byte("CREATE TABLE ")): // MySQL logs CREATE ... SELECT with a suffix after which it would refuse SET
		return bytes.TrimSuffix(st.Text, []byte(" START TRANSACTION"))
	default:
		return st.Text
	}
	session, _ := st.Session(true) // CheckStatement reports the error
	text, parsed := st.Text, ddl.Parse(string(st.Text), st.Database)
	createsRole := parsed.Verb == "CREATE" && parsed.Kind == "ROLE"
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

// portableSavepoint replaces the double quotes that a session with ANSI_QUOTES logs.
func portableSavepoint(text string) string {
	verb, name, isQuoted := strings.Cut(text, ` "`)
	if !isQuoted || strings.Contains(verb, "`") {
		return text
	}
	name, _ = sqltext.Identifier(strings.ReplaceAll(strings.TrimSuffix(name, `"`), `""`, `"`))
	return verb + " " + name
}
