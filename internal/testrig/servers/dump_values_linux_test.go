package servers

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/internal/testrig/build"
	"github.com/lastwrite/lastwrite/internal/testrig/realserver"
)

// awkwardText surrounds some characters with all that a dump escapes. In Shift JIS, GBK and Big5, the last one ends with a backslash.
func awkwardText(characters string) string {
	return strings.ReplaceAll(`(''), ('\\N'), ('NULL'), ('x\\'), ('@'), ('@\t@\n@\\@n@''@"\r\0\Z')`, "@", characters)
}

// exactValues has rows for each type, which all forms of dumps bring back.
var exactValues = [][2]string{
	{"TEXT CHARSET latin1", awkwardText("é€")},
	{"TEXT CHARSET cp1251", awkwardText("Жя")},
	{"TEXT CHARSET utf8mb4", awkwardText("é🙂")},
	{"TEXT CHARSET sjis", awkwardText("ｱソ表")},
	{"TEXT CHARSET cp932", awkwardText("ｱソ表")},
	{"TEXT CHARSET gbk", awkwardText("中乗")},
	{"TEXT CHARSET big5", awkwardText("中功")},
	{"TEXT CHARSET euckr", awkwardText("한")},
	{"TEXT CHARSET ucs2", `(''), ('a\\b'), ('小山')`},
	{"TEXT CHARSET utf16le", `(''), ('a\\b'), ('小🙂')`},
	{"TEXT CHARSET utf32", `(''), ('a\\b'), ('小🙂')`},
	{"BLOB", `(''), (x'00090a0d1a22275c4e80ff'), (x'955c'), (x'e35c27')`},
	{"BINARY(3)", `(x'00'), (x'ff2020')`},
	{"BIT(1)", "(0), (1)"},
	{"BIT(8)", "(0), (9), (10), (92), (255)"},
	{"BIT(64)", "(0), (0x0a095c), (0x5c4e), (18446744073709551615)"},
	{"GEOMETRY", "(POINT(1.1, 2)), (ST_GeomFromText('LINESTRING(0 0, 1 1)', 3857))"},
	{"JSON", `('{"a": "🙂\\n"}'), ('null')`},
	{"BIGINT UNSIGNED", "(0), (18446744073709551615)"},
	{"DECIMAL(65,30)", "(-0.000000000000000000000000000001), (12345678901234567890123456789012345.5)"},
	{"DOUBLE", "(0.1e0 + 0.2e0), (1.7976931348623157e308), (5e-324)"},
	{"FLOAT(12,4)", "(12345.678), (0.1)"},
	{"DATETIME(6)", "('0000-00-00'), ('2020-02-31'), ('2020-00-01'), ('9999-12-31 23:59:59.999999')"},
	{"TIMESTAMP(3) NULL", "('0000-00-00'), ('2026-10-25 01:30:00.123')"},
	{"TIME(3)", "('-838:59:59'), ('-00:00:00.5')"},
	{"YEAR", "(0), (1901), ('0')"},
	{`ENUM('2', '1', 'a''b', 'c\\d', 'é,(')`, "(1), (2), (3), (4), (5), ('none')"},
	{"SET('a', '表', 'ソ') CHARSET sjis", "(''), (3), (6)"},
	{"UUID", "('123e4567-e89b-12d3-a456-426655440000')"},
	{"INET6", "('::'), ('::ffff:1.2.3.4'), ('2001:db8::1234:5')"},
	{"INET4", "('1.2.3.4')"},
	{"INT, hidden INT INVISIBLE DEFAULT (RAND() * 1e9), twice INT AS (v * 2)", "(1)"},
	{"INT, number INT DEFAULT NEXTVAL(z)", "(1)"},
}

const tabJob = `mkdir -m 777 v && mariadb-dump "$@" --single-transaction --skip-add-locks --routines --tab="$PWD/v" v >v/job-output.sql`

var valueJobs = map[string]string{
	"sql":        `mariadb-dump "$@" --single-transaction --skip-add-locks --databases v >v.sql`,
	"binary sql": `mariadb-dump "$@" --single-transaction --skip-add-locks --default-character-set=binary --databases v >v.sql`,
	"tab":        tabJob,
	"binary tab": tabJob + " --default-character-set=binary",
	"mydumper":   `mydumper -u root -S "$(mariadb "$@" -NBe 'SELECT @@socket')" -B v -o night`,
}

// define replaces the database v, and returns the query for its values.
func (c *cutTrial) define(columns ...[2]string) (query string) {
	statements := "DROP DATABASE IF EXISTS v; CREATE DATABASE v CHARSET utf8mb4; USE v; CREATE SEQUENCE z NOCACHE;" +
		"SET NAMES utf8mb4, sql_mode = 'ALLOW_INVALID_DATES';"
	for i, column := range columns {
		table := fmt.Sprintf("v.`t.%d`", i)
		statements += fmt.Sprintf("CREATE TABLE %s (v %s); INSERT INTO %[1]s (v) VALUES %[3]s, (NULL);", table, column[0], column[1])
		query += fmt.Sprintf("SELECT HEX(CAST(v AS BINARY)) FROM %s ORDER BY 1; SHOW CREATE TABLE %[1]s;", table)
		if strings.Contains(column[0], "hidden") { // the checksum of a generated column varies
			query += "SELECT hidden, twice FROM " + table + " ORDER BY 1;"
		} else {
			query += "CHECKSUM TABLE " + table + ";"
		}
	}

	c.sql(statements)
	return "SET time_zone = '+00:00';" + query
}

// dumped runs a job in a new folder, and returns what verify says.
func (c *cutTrial) dumped(job string) (folder string, status int, screen string) {
	folder, err := os.MkdirTemp(c.dir, "backup")
	require.NoError(c, err)
	require.NoError(c, os.Chmod(folder, 0o755))
	c.shell("cd '" + folder + "' && " + job)

	verify := exec.CommandContext(c.Context(), c.program, "verify", folder)
	out, _ := verify.CombinedOutput()
	return folder, verify.ProcessState.ExitCode(), string(out)
}

func TestAGoodDumpHasTheValuesOfItsServer(t *testing.T) {
	fixtures.Program(t, "mariadb-dump")
	fixtures.Program(t, "mydumper")
	servers, parent := realserver.Available(t), t.TempDir()
	require.NoError(t, os.Chmod(filepath.Dir(parent), 0o755)) // the server writes the rows of --tab, and may be another user
	settings := map[string]string{"secure_file_priv": parent, "innodb_flush_log_at_trx_commit": "0", "default_time_zone": "+05:00"}
	node := servers.NewCluster(t, 1, realserver.Options{Settings: settings}).Nodes[0]
	require.NoError(t, node.Bootstrap(t.Context()))
	c := cutTrial{t, node, parent, build.LocalProgramOr(t, *cutProgram)}

	query := c.define(exactValues...)
	want := c.sql(query)
	for form, job := range valueJobs {
		folder, status, screen := c.dumped(job)
		if form == "binary sql" { // only the output of dump keeps its UUIDs
			assert.Contains(t, screen, "stores as NULL")
		} else {
			require.Zero(t, status, "%s: %s", form, screen)
		}

		load := `"$program" restore "$folder" -o "$folder.sh" && sh "$folder.sh" "$@"`
		if strings.HasSuffix(form, "sql") {
			load = `"$program" dump "$folder" | mariadb "$@"`
		}
		c.sql("DROP DATABASE v")
		c.shell("program='" + c.program + "' folder='" + folder + "'; " + load)
		require.Equal(t, want, c.sql(query), form)
	}

	for _, tt := range []struct {
		column       [2]string
		forms, flags string // the end of their names, and further options
		status       int
		says         string
	}{
		{[2]string{"FLOAT", "(1.2345678)"}, "", "", 0, "only six digits"},
		{[2]string{"CHAR(1) DEFAULT '🙂'", "('a')"}, "", "", 0, "may stand for an emoji"},
		{[2]string{"INT WITH SYSTEM VERSIONING", "(1)"}, "sql", "", 0, "lacks the past rows"},
		{[2]string{"INT, i INT INVISIBLE", "(1)"}, "mydumper", "", 0, "omits invisible columns"},
		{[2]string{"BIT(16)", "(0x5c4e)"}, "binary tab", "", 0, "takes it for NULL"},
		{[2]string{"ENUM('a', '🙂')", "('🙂')"}, "", "", 1, "would empty values"},
		{[2]string{"TEXT CHARSET utf16", `('a\nb')`}, "binary tab", "", 4, "cannot be split"},
		{[2]string{"INT, w INT", "(1)"}, "binary tab", " --fields-terminated-by=,", 4, "default separators"},
		{[2]string{"TEXT", "('a')"}, "binary tab", ` --fields-optionally-enclosed-by='"'`, 4, "default separators"},
		{[2]string{"TEXT", "('a')"}, "binary tab", ` --lines-terminated-by='\r\n'`, 4, "default separators"},
	} {
		c.define(tt.column)
		for form, job := range valueJobs {
			if strings.HasSuffix(form, tt.forms) {
				_, status, screen := c.dumped(job + tt.flags)
				assert.Equal(t, tt.status, status, "%s in %s: %s", tt.column[0], form, screen)
				assert.Contains(t, screen, tt.says, "%s in %s", tt.column[0], form)
			}
		}
	}
}
