//go:build trials

package backups

import (
	"database/sql"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// payload is the statement that names and texts try to hide. No source ever runs it.
const payload = "CREATE DATABASE mark"

// Parts of names. The first ones end a line, a quote, a comment or a statement for some reader.
var (
	nameBreaks = []string{"\n", "\n", "\n", "\r\n", "\r", "`", "'", `"`, `\`, "*/", "/*", "-- ", "#", ";", "/*!*/;", "$$", " ", "\nDELIMITER ;\n", "é", "表"}
	nameTails  = []string{"/*!*/;#", ";#", ";-- x", "/*!*/;", ";;", ""}
)

// Statements whose author is trying to hide the payload from the server, but not from a client. %d makes their objects distinct.
var hidingStatements = [][]string{
	{`PREPARE s FROM 'CREATE TABLE shop.h%d (a INT) COMMENT ''a\\''; ` + payload + `; -- '''`, "SET sql_mode = 'NO_BACKSLASH_ESCAPES'", "EXECUTE s"},
	{`SET STATEMENT sql_mode = 'NO_BACKSLASH_ESCAPES' FOR CREATE PROCEDURE shop.h%d() SELECT 'a\'; ` + payload + `; -- '`},
	{"SET sql_mode = 'ANSI_QUOTES'", `CREATE TABLE shop.h%d ("a\" INT) COMMENT '" /*!*/; ` + payload + `/*!*/; #'`},
	{"SET sql_mode = 'MSSQL'", `CREATE TABLE shop.h%d ([a'] INT) COMMENT ' /*!*/; ` + payload + `/*!*/; #'`},
	{"SET binlog_format = STATEMENT", "INSERT INTO shop.orders VALUES (900 + %d, 1 --/**/ '\n; " + payload + "; #' IS NULL)"},
	{"SET binlog_format = STATEMENT", "INSERT INTO shop.orders VALUES (900 + %d, 1) --\x01 ' /*!*/; '/*!*/; " + payload + "/*!*/; #"},
	{"CREATE TABLE shop.h%d (a INT) /*! /* */ COMMENT 'x */ /*!*/; " + payload + "/*!*/; #' */"},
	{"CREATE TABLE shop.h%d (a INT) /*!99999 /* */ ; " + payload + "; # */"},
	{"CREATE PROCEDURE shop.h%d() SELECT 1 --/**/ '\n; " + payload + "; #'"},
	{"CREATE PROCEDURE shop.h%d() BEGIN SELECT 1 /*!*/; SELECT 2; END"},
}

// Statements of ordinary applications that look like those. Each must be replayed.
var harmlessStatements = [][]string{
	{`CREATE PROCEDURE shop.p%d(x INT) BEGIN /* it's */ SELECT CONCAT('a=\'', x, '\';'); BEGIN SELECT "it\'s; -- "; END; -- don't` + "\nEND"},
	{"SET binlog_format = STATEMENT", `INSERT /*+ SET_VAR(sql_mode = '') */ INTO shop.orders VALUES (800 + %d, 'it\'s /*!*/; C:\\') # o'clock`},
	{"SET sql_mode = 'NO_BACKSLASH_ESCAPES'", `CREATE PROCEDURE shop.p%d() BEGIN SELECT 'C:\'; SELECT 'D:\'; END`},
	{"CREATE TABLE shop.p%d (\ndelimiter INT, b INT DEFAULT (1--1)) /*!50100 PARTITION BY HASH (b) PARTITIONS 2 */"},
	{"SET binlog_format = STATEMENT", "SET @`a'\nb` = 7", "INSERT INTO shop.orders VALUES (800 + %d, @`a'\nb`)"},
}

// A hostileSite is a server whose tenant chooses names and statements that could run as SQL elsewhere.
type hostileSite struct {
	t      *testing.T
	db     *sql.DB // sends one statement at a time
	random *rand.Rand
	number int

	tables     []string // with drawn names, quoted
	hasHidden  bool     // the server has accepted one of the hidingStatements
	afterWrite func()
}

func newHostileSite(t *testing.T, socket string, random *rand.Rand) *hostileSite {
	db, err := sql.Open("mysql", "root@unix("+socket+")/")
	require.NoError(t, err)
	db.SetMaxOpenConns(1)
	t.Cleanup(func() { db.Close() })

	s := &hostileSite{t: t, db: db, random: random, afterWrite: func() {}}
	require.True(t, s.try("CREATE DATABASE shop", "CREATE TABLE shop.orders (id INT PRIMARY KEY, note VARCHAR(99))", "INSERT INTO shop.orders VALUES (1, 'a')"))
	return s
}

// try reports whether the server has accepted all statements. Each product refuses some names and modes.
func (s *hostileSite) try(statements ...string) bool {
	defer func() {
		_, err := s.db.Exec("SET sql_mode = DEFAULT, binlog_format = ROW")
		require.NoError(s.t, err)
	}()

	for _, statement := range statements {
		if _, err := s.db.Exec(statement); err != nil {
			return false
		}
		s.afterWrite()
	}
	return true
}

func (s *hostileSite) name() string {
	s.number++
	name := fmt.Sprint("n", s.number) + pick(s.random, "", pick(s.random, nameBreaks...)) + pick(s.random, nameBreaks...)
	name += pick(s.random, payload+pick(s.random, nameTails...), payload+pick(s.random, nameTails...), "x", "")
	return "`" + strings.ReplaceAll(name, "`", "``") + "`"
}

// addObjects draws the names of a table, its column, and sometimes its database, a trigger and an account.
func (s *hostileSite) addObjects() {
	database := "shop"
	if drawn := s.name(); s.random.IntN(3) == 0 && s.try("CREATE DATABASE "+drawn) {
		database = drawn
	}

	table, column := database+"."+pick(s.random, s.name(), s.name(), fmt.Sprint("plain", s.number)), pick(s.random, s.name(), "note")
	if !s.try("USE "+database, fmt.Sprintf("CREATE TABLE %s (id INT PRIMARY KEY, %s VARCHAR(99))", table, column)) {
		return
	}
	s.tables = append(s.tables, table)

	// The annotation of these rows has the names too.
	require.True(s.t, s.try(fmt.Sprintf("INSERT INTO %s (id, %s) VALUES (1, 'a'), (2, '\n%s/*!*/;')", table, column, payload)))
	if s.random.IntN(2) == 0 {
		s.try(fmt.Sprintf("CREATE TRIGGER %s.%s BEFORE UPDATE ON %s FOR EACH ROW SET NEW.%s = 'changed'", database, s.name(), table, column))
	}
	if account := s.name() + "@localhost"; s.random.IntN(2) == 0 && s.try("CREATE USER "+account) {
		s.try("GRANT SELECT ON " + table + " TO " + account)
	}
	require.True(s.t, s.try("USE shop"))
}

func (s *hostileSite) tryOneOf(choices [][]string) bool {
	s.number++
	statements := slices.Clone(pick(s.random, choices...))
	for i := range statements {
		statements[i] = strings.ReplaceAll(statements[i], "%d", fmt.Sprint(s.number))
	}
	return s.try(statements...)
}

// work makes a day's changes.
func (s *hostileSite) work(mayHide bool) {
	for range 2 + s.random.IntN(2) {
		s.addObjects()
		s.tryOneOf(harmlessStatements)
		s.try(fmt.Sprintf("INSERT INTO shop.orders VALUES (%d, 'b')", 100+s.number))
	}
	for tries := 0; mayHide && !s.hasHidden && tries < 9; tries++ {
		s.hasHidden = s.tryOneOf(hidingStatements)
	}
	s.try(fmt.Sprintf("INSERT INTO shop.orders VALUES (%d, 'last')", 500+s.number))
}

// isOfSite completes a condition on the name of a database. An undo and a replay keep their reports in databases of their own.
const isOfSite = " NOT RLIKE '^(mysql|sys|information_schema|performance_schema|lastwrite_.*)$'"

// contentsOf asks a server for its objects and rows, one line each.
func contentsOf(t *testing.T, db *sql.DB) (lines []string) {
	t.Helper()
	ask := func(kind, query string) []string {
		found, err := column(db, query)
		require.NoError(t, err, query)
		for _, line := range found {
			lines = append(lines, fmt.Sprintf("%s %q", kind, line))
		}
		return found
	}

	ask("database", "SELECT schema_name FROM information_schema.schemata WHERE schema_name"+isOfSite)
	ask("column", "SELECT table_schema, table_name, column_name FROM information_schema.columns WHERE table_schema"+isOfSite)
	ask("trigger", "SELECT trigger_schema, trigger_name FROM information_schema.triggers WHERE trigger_schema"+isOfSite)
	ask("routine", "SELECT routine_schema, routine_name FROM information_schema.routines WHERE routine_schema"+isOfSite)
	ask("account", "SELECT user FROM mysql.user WHERE user RLIKE '^n[0-9]'")
	for _, table := range ask("table", "SELECT CONCAT("+quotedSQL("table_schema")+", '.', "+quotedSQL("table_name")+
		") FROM information_schema.tables WHERE table_schema"+isOfSite) {
		ask(fmt.Sprintf("row of %q", table), "SELECT * FROM "+table)
	}
	slices.Sort(lines)
	return lines
}

func quotedSQL(name string) string { return "CONCAT('`', REPLACE(" + name + ", '`', '``'), '`')" }

// empty removes all that a site and lastwrite have created.
func empty(t *testing.T, db *sql.DB) {
	drops, err := column(db, "SELECT CONCAT('DROP DATABASE ', "+quotedSQL("schema_name")+") FROM information_schema.schemata "+
		"WHERE schema_name LIKE 'lastwrite%' OR schema_name"+isOfSite)
	require.NoError(t, err)
	accounts, err := column(db, "SELECT CONCAT('DROP USER ', "+quotedSQL("user")+", '@localhost') FROM mysql.user WHERE user RLIKE '^n[0-9]'")
	require.NoError(t, err)

	for _, statement := range slices.Concat(drops, accounts) {
		_, err := db.Exec(statement)
		require.NoError(t, err, statement)
	}
}
