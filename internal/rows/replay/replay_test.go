package replay

import (
	"bufio"
	"bytes"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
	"github.com/lastwrite/lastwrite/parse/mysql/sqltext"
	"github.com/lastwrite/lastwrite/parse/mysql/tabledef"
)

// script returns what write adds to an empty script.
func script(write func(*SQL)) string {
	var b bytes.Buffer
	w := bufio.NewWriter(&b)
	s := NewSQL(w, rowlog.DefaultFormat(false), nil, "")
	w.Flush()
	b.Reset()
	write(s)
	w.Flush()
	return b.String()
}

const tableHead = "\x01\x00\x00\x00\x00\x00\x00\x00\x01d\x00\x01t\x00"

// render returns the SQL for a rows event. Its columns are called c; known gives them a definition.
func render(table string, typ binlog.Type, rows string, known bool) (text, inexact string, err error) {
	mapEvent := &binlog.Event{Type: binlog.TableMapType, Body: []byte(tableHead + table)}
	m, err := rowlog.ParseTableMap(mapEvent)
	if err != nil {
		return "", "", err
	}
	var d *tabledef.Table
	if known {
		d = &tabledef.Table{}
		for _, c := range m.Columns {
			d.Logged = append(d.Logged, tabledef.Column{Name: "c", Type: c.Type, CollationID: 45})
		}
	}
	e := &binlog.Event{Type: typ, Body: []byte("\x01\x00\x00\x00\x00\x00\x01\x00" + rows)}
	return script(func(s *SQL) { _, inexact = s.Rows(NewTable(m, d, ""), mapEvent, e) }), inexact, nil
}

var literals = []struct {
	name, typeAndMeta, value, want string
	exact                          bool
}{
	{"negative int24", "\x09\x00", "\xfe\xff\xff", "-2", true},
	{"decimal", "\xf6\x02\x0e\x04", "\x81\x0d\xfb\x38\xd2\x04\xd2", "1234567890.1234", true},
	{"negative decimal", "\xf6\x02\x0e\x04", "\x7e\xf2\x04\xc7\x2d\xfb\x2d", "-1234567890.1234", true},
	{"negative time", "\x13\x01\x02", "\x7f\xff\xfe\xf6", "'-00:00:01.10'", true},
	{"zero timestamp", "\x11\x01\x00", "\x00\x00\x00\x00", "'0000-00-00 00:00:00'", true},
	{"quote", "\x0f\x02\x28\x00", "\x05a'); ", "'a''); '", true},
	{"backslash", "\x0f\x02\x28\x00", "\x02\\'", "X'5c27'", true},
	{"invalid UTF-8", "\x0f\x02\x28\x00", "\x02\xc3'", "X'c327'", true},
	{"negative zero", "\x05\x01\x08", "\x00\x00\x00\x00\x00\x00\x00\x80", "-0e+00", false},
	{"invalid enum", "\xfe\x02\xf7\x01", "\x00", "0", false},
	{"JSON of MySQL", "\xf5\x01\x01", "\x02\x04\x00", "X'0400'", false},
}

func TestLiterals(t *testing.T) {
	for _, c := range literals {
		text, inexact, err := render("\x01"+c.typeAndMeta, 23, "\x01\x01\x00"+c.value, true)
		require.NoError(t, err, c.name)
		assert.Contains(t, text, "  ("+c.want+");\n", c.name)
		assert.Equal(t, c.exact, inexact == "", c.name)
		assert.Equal(t, c.exact, !strings.Contains(text, "\nBINLOG '"), c.name)
	}
}

// FuzzRows: whatever the events hold, each line is a comment or a part of one of our statements.
func FuzzRows(f *testing.F) {
	for i, c := range literals {
		f.Add("\x01"+c.typeAndMeta, uint8(i), "\x01\x01\x00"+c.value, i%4 > 0)
		f.Add("\x01"+c.typeAndMeta, uint8(1), "\x01\x01\x01\x00"+c.value+"\x01", true)
	}
	types := []binlog.Type{23, 24, 25, 30, 31, 32, 39}
	starts := []string{"-- ", "SET autocommit = ", "SET @before_commit = ", "INSERT INTO `d`.`t` ", "UPDATE `d`.`t` ", "DELETE FROM `d`.`t`",
		"  (", "  WHERE ", "EXECUTE ", "BINLOG '", "SET SESSION ", "SELECT ", "SET @statement = ", "PREPARE statement ",
		"  CONCAT('lastwrite: a row has no old values"}
	f.Fuzz(func(t *testing.T, table string, typ uint8, rows string, known bool) {
		text, _, _ := render(table, types[int(typ)%len(types)], rows, known)
		for line := range strings.Lines(text) {
			require.True(t, slices.ContainsFunc(starts, func(s string) bool { return strings.HasPrefix(line, s) }), "%q", line)
			if line = strings.TrimSuffix(line, "\n"); !strings.HasPrefix(line, "-- ") {
				hazard := sqltext.Syntax{}.FindHazard([]byte(line), func() bool { return true }) // a line may have several statements
				require.True(t, sqltext.IsPlain([]byte(line), sqltext.Unicode) && hazard == "", "%q", line)
			}
		}
	})
}

// statement returns a query event of a client that uses utf8mb4.
func statement(status, text string) *binlog.Event {
	status = "\x04\x2d\x00\x2d\x00\x08\x00" + status
	return &binlog.Event{Type: binlog.QueryType, Body: []byte(strings.Repeat("\x00", 11) + string([]byte{byte(len(status)), 0}) + status + "\x00" + text)}
}

func TestStatements(t *testing.T) {
	for text, want := range map[string]string{
		"DROP TABLE t;":                           "\nDROP TABLE t;\n",
		"DROP TABLE t -- why":                     "\nDELIMITER $$end$$\nDROP TABLE t -- why\n$$end$$\nDELIMITER ;\n",
		"/*!50001 DROP VIEW v */":                 "\n/*!50001 DROP VIEW v */;\n",
		"ALTER TABLE t COMMENT 'a\\'\n\\! rm'":    "SET @statement = X'",
		"ALTER TABLE t COMMENT 'open":             "SET @statement = X'",
		"CREATE TABLE t (\ndelimiter INT, b INT)": "SET @statement = X'",
		"system ls":                               "SET @statement = X'",
	} {
		st, err := rowlog.ParseStatement(statement("", text))
		require.NoError(t, err)
		require.NoError(t, CheckStatement(&st))
		assert.Contains(t, script(func(s *SQL) { s.Statement(&st) }), want)
	}
	for why, e := range map[string]*binlog.Event{
		"status variable 200 is unknown": statement("\xc8", "DROP TABLE t"),
		"account that ran it":            statement("", "ALTER USER CURRENT_USER() IDENTIFIED BY 'x'"),
	} {
		st, err := rowlog.ParseStatement(e)
		require.NoError(t, err)
		assert.ErrorContains(t, CheckStatement(&st), why)
	}
}

func TestMySQLCannotPrepareAProgram(t *testing.T) {
	for text, isRefused := range map[string]bool{
		"CREATE TRIGGER `a$$` BEFORE UPDATE ON t FOR EACH ROW SET NEW.a = 1":          true,
		"CREATE TRIGGER a BEFORE UPDATE ON t FOR EACH ROW BEGIN\nSET NEW.a = 1;\nEND": false,
		"CREATE TABLE `a$$` (a INT)": false,
	} {
		st, err := rowlog.ParseStatement(statement("", text))
		require.NoError(t, err)
		assert.Equal(t, isRefused, CheckForServer(&st, rowlog.DefaultFormat(true)) != nil, text)
		assert.NoError(t, CheckForServer(&st, rowlog.DefaultFormat(false)), text)
	}
}

// FuzzStatement: a backslash, with which commands of the client start, is never outside of a comment.
func FuzzStatement(f *testing.F) {
	f.Add("\x05\x06+05:30\x00\x00\x00\x00\x01", "CREATE TABLE t (a INT DEFAULT '\\\\') -- x")
	f.Add("\x83\x01\x2d\x00\x00\x09\x0c\x01d\x00", "SAVEPOINT `a`")
	f.Fuzz(func(t *testing.T, status, text string) {
		st, err := rowlog.ParseStatement(statement(status, text))
		if err != nil || CheckStatement(&st) != nil {
			return
		}
		for line := range strings.Lines(script(func(s *SQL) { s.Statement(&st) })) {
			require.True(t, strings.HasPrefix(line, "-- ") || !strings.ContainsAny(line, "\\\x00\r"), "%q", line)
		}
	})
}
