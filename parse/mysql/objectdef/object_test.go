package objectdef_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/parse/mysql/objectdef"
)

const (
	view = "TYPE=VIEW\nquery=select \\'a\\\\n\\' AS `a`\nalgorithm=1\ndefiner_user=app\ndefiner_host=%\nsuid=0\nwith_check_option=0\n" +
		"client_cs_name=latin1\nconnection_cl_name=latin1_bin\n"
	triggers = "TYPE=TRIGGERS\ntriggers='CREATE DEFINER=`trigger`@`%` TRIGGER d.First BEFORE INSERT ON t FOR EACH ROW\\nDO \\'\\'' 'DROP DATABASE d'\n" +
		"sql_modes=4 0\nclient_cs_names='utf8mb4' 'utf8mb4'\nconnection_cl_names='utf8mb4_bin' 'utf8mb4_bin'\n"
)

func TestFiles(t *testing.T) {
	v := objectdef.ParseView("d", "v", []byte(view))
	require.NoError(t, v.Err)
	assert.Equal(t, "CREATE ALGORITHM=MERGE DEFINER=`app`@`%` SQL SECURITY INVOKER VIEW `v` AS select 'a\\n' AS `a`", v.Create)
	assert.Error(t, objectdef.ParseView("d", "v", []byte(view[:30])).Err)

	list, err := objectdef.ParseTriggers("d", "t", []byte(triggers))
	require.NoError(t, err)
	assert.Equal(t, "trigger d.First", list[0].String())
	assert.NoError(t, list[0].Err)
	assert.Contains(t, list[0].Script(), "sql_mode = 4;")
	assert.Error(t, list[1].Err, "it is no trigger")
}

// The values are as MariaDB 12.3.3 stores them.
func TestPath(t *testing.T) {
	const set, reset = "SET @path = @@path;\nSET PATH '`lib`';\n", "SET PATH @path;\n"
	list, err := objectdef.ParseTriggers("d", "t", []byte(triggers+"sql_path='`lib`' 'CURRENT_SCHEMA'\n"))
	require.NoError(t, err)

	for _, o := range []*objectdef.Object{
		list[0], objectdef.ParseView("d", "v", []byte(view+"sql_path=`lib`\n")), objectdef.RoutineOf(objectdef.Row{"path": "`lib`"}),
	} {
		assert.True(t, strings.HasPrefix(o.Script(), set) && strings.HasSuffix(o.Script(), reset), o.Script())
		assert.Contains(t, o.Comparable(), "`lib`")
	}

	usual, older := objectdef.ParseView("d", "v", []byte(view+"sql_path=CURRENT_SCHEMA\n")), objectdef.ParseView("d", "v", []byte(view))
	assert.Equal(t, older.Script(), usual.Script(), "it loads into every release")
	assert.Equal(t, older.Comparable(), usual.Comparable())
}

// FuzzFiles: no file adds a line to the script.
func FuzzFiles(f *testing.F) {
	f.Add([]byte(view))
	f.Add([]byte(triggers))
	lines := strings.Count(objectdef.ParseView("d", "v", []byte(view)).Script(), "\n")
	f.Fuzz(func(t *testing.T, file []byte) {
		if v := objectdef.ParseView("d", "v", file); v.Err == nil {
			assert.Equal(t, lines, strings.Count(v.Script(), "\n"))
		}
		_, _ = objectdef.ParseTriggers("d", "t", file)
	})
}

func mysqlRow(columns ...string) objectdef.Row {
	r := objectdef.Row{"db": "d", "name": "o", "definer": "app@%", "sql_mode": "0", "client_collation_id": "255", "connection_collation_id": "255"}
	for pair := range slices.Chunk(columns, 2) {
		r[pair[0]] = pair[1]
	}
	return r
}

func TestMySQLViewColumns(t *testing.T) {
	v := objectdef.MySQLView(mysqlRow("view_client_collation_id", "8", "view_connection_collation_id", "8", "view_definer", "app@%", "view_algorithm", "MERGE",
		"view_security_type", "DEFAULT", "view_check_option", "NONE", "view_column_names", `1=a\;b;10=c;2=d;`, "view_definition", "select 1"))
	require.NoError(t, v.Err)
	assert.Equal(t, "CREATE ALGORITHM=MERGE DEFINER=`app`@`%` SQL SECURITY DEFINER VIEW `o` (`a;b`,`d`,`c`) AS select 1", v.Create)
}

// TestMySQLProgramsHaveNoClientCommands: their text is not in a string.
func TestMySQLProgramsHaveNoClientCommands(t *testing.T) {
	for body, isWritten := range map[string]bool{
		`SET NEW.a = 'it\'s\r\n\\d'`:  true,
		"SET NEW.a =\n source + 1":    true,
		`DO 1 \! true`:                false,
		`DO '\\' \. file`:             false,
		"DO 1 \\r\nsystem true":       false,
		"DO 1\ndelimiter x\n":         false,
		"DO 1;;//;;\nDROP DATABASE d": false,
	} {
		o := objectdef.MySQLTrigger(mysqlRow("action_timing", "BEFORE", "event_type", "INSERT", "action_statement", body), "t")
		assert.Equal(t, isWritten, o.Err == nil, body)
	}
}

func TestMySQLProgramsKeepTheMeaningOfBackslashes(t *testing.T) {
	for _, c := range []struct{ mode, body, want string }{
		{"0", `DO 'a\.b\\d\%', "\! x"`, `DO 'a.b\\d\%', "! x"`},
		{"0", "DO /* it's C:\\dir */ '\\d' -- \\\n+ 1", "DO /* it's C:\\\\dir */ 'd' -- \\\\\n+ 1"},
		{"0", "DO `a\\d`", ""},
		{"4", `DO "a\d"`, ""},
		{"1048576", `DO '\d'`, ""},
	} {
		o := objectdef.MySQLTrigger(mysqlRow("action_timing", "BEFORE", "event_type", "INSERT", "action_statement", c.body, "sql_mode", c.mode), "t")
		assert.Equal(t, c.want == "", o.Err != nil, c.body)
		assert.Contains(t, o.Create, c.want)
	}
}
