//go:build trials

package dump

import (
	"bytes"
	"cmp"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze/rank"
	"github.com/lastwrite/lastwrite/internal/testrig/postmortem"
	"github.com/lastwrite/lastwrite/internal/testrig/realserver"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// A liveCase is a mistake in the database live. The database control runs the same statements without it.
type liveCase struct {
	name, tables string
	mistake      []string // those that start with "good " are writes of other clients
	later        string
	laterFormat  string   // ROW unless it is set
	remains      string   // what the control runs besides, for the rows that are withheld
	format       string   // STATEMENT unless it is set
	flags        []string // --shape alone takes that of the most transactions
	session      string   // precedes the load

	replaces bool
	prints   string // a regular expression for the output of the load
	says     string // one for the summary of the undo
	refusal  string // one for its error; no table may change then
}

const (
	family = `CREATE TABLE p (id INT AUTO_INCREMENT PRIMARY KEY, name VARCHAR(9) UNIQUE, n INT, at TIMESTAMP NULL ON UPDATE CURRENT_TIMESTAMP);
		CREATE TABLE c (id INT PRIMARY KEY, p INT, FOREIGN KEY (p) REFERENCES p (id) ON DELETE CASCADE);
		CREATE TABLE s (id INT PRIMARY KEY, p INT, FOREIGN KEY (p) REFERENCES p (id) ON DELETE SET NULL);
		INSERT INTO p VALUES (1, 'a', 1, '2020-01-01'), (2, 'b', 2, '2020-01-01'), (3, 'c', 3, NULL);
		INSERT INTO c VALUES (1, 1), (2, 2); INSERT INTO s VALUES (1, 1), (2, 3);`
	tree = `CREATE TABLE t (id INT PRIMARY KEY, up INT, FOREIGN KEY (up) REFERENCES t (id) ON DELETE CASCADE);
		INSERT INTO t VALUES (9, 9), (5, 9), (2, 5), (1, 2);`
	keyless = "CREATE TABLE k (a INT, b VARCHAR(5), f FLOAT); INSERT INTO k VALUES (1, 'a', 0.1), (1, 'a', 0.1), (1, 'A', 0.1), (2, NULL, 1.5), (2, NULL, 2.5);"
	roles   = `CREATE TABLE r (id INT PRIMARY KEY); INSERT INTO r VALUES (1), (2), (3);
		CREATE TABLE ur (u INT, r INT, PRIMARY KEY (u, r), FOREIGN KEY (r) REFERENCES r (id)); INSERT INTO ur VALUES (11, 1), (12, 2);`
	floats  = "CREATE TABLE t (id INT PRIMARY KEY, n INT, f FLOAT); INSERT INTO t VALUES (1, 1, 12345.67), (2, 2, 1.2345678), (3, 3, 0), (4, 4, NULL);"
	audited = `CREATE TABLE t (id INT PRIMARY KEY, n INT); CREATE TABLE audit (id INT); INSERT INTO t VALUES (1, 1), (2, 2);`
)

func liveCases() []liveCase {
	wrong := func(statements ...string) []string { return statements }
	const audit = "CREATE TRIGGER noted AFTER INSERT ON t FOR EACH ROW INSERT INTO audit VALUES (NEW.id);"
	return []liveCase{
		{name: "other columns stay", tables: family, mistake: wrong("UPDATE p SET n = 0"),
			later: "UPDATE p SET name = 'x', at = '2021-01-01' WHERE id = 1; INSERT INTO p VALUES (4, 'd', 0, NULL)", prints: `live.p\t0\t3\t0\t0`},
		{name: "conflicts are withheld", tables: family, mistake: wrong("UPDATE p SET n = 0, at = at"),
			later:  "UPDATE p SET n = 7, at = at WHERE id = 1; DELETE FROM p WHERE id = 2",
			prints: `1\tupdate\tit was changed later\n.*2\tupdate\tit was deleted later`},
		{name: "only the case", tables: family, mistake: wrong("UPDATE p SET name = UPPER(name)")},
		{name: "a key by its case", tables: "CREATE TABLE t (k VARCHAR(9) PRIMARY KEY); INSERT INTO t VALUES ('a')", mistake: wrong("UPDATE t SET k = 'A'")},
		{name: "cascades", tables: family, mistake: wrong("DELETE FROM p"), flags: []string{"--table", "live.p"},
			later: "INSERT INTO p (id) VALUES (4); INSERT INTO c VALUES (3, 4)"},
		{name: "cascades of row events", tables: family, format: "ROW", mistake: wrong("DELETE FROM p"), later: "INSERT INTO p (id) VALUES (4)"},
		{name: "row events hide SET NULL", tables: strings.Replace(family, "DELETE SET NULL", "UPDATE SET NULL", 1), format: "ROW",
			mistake: wrong("UPDATE p SET id = 13 WHERE id = 3")},
		{name: "row events hide a later cascade", tables: family, format: "ROW", mistake: wrong("UPDATE c SET id = id + 10"), later: "DELETE FROM p WHERE id = 1",
			says: "DELETE FROM p"},
		{name: "truncate", tables: family, mistake: wrong("TRUNCATE c"), later: "INSERT INTO c VALUES (3, 3)"},
		{name: "truncate resets the counter", tables: "CREATE TABLE t (id INT AUTO_INCREMENT PRIMARY KEY) AUTO_INCREMENT = 9; INSERT INTO t VALUES (1)",
			mistake: wrong("TRUNCATE t"), prints: "ALTER TABLE `live`.`t` AUTO_INCREMENT = 9;"},
		{name: "a reused key gets no old children", tables: family, mistake: wrong("DELETE FROM p WHERE id < 3"),
			later:  "REPLACE INTO p (id, name) VALUES (1, 'new')",
			prints: `key is in use again(?s:.*)live.c\t1\tinsert\tthe key of its parent(?s:.*)live.s\t1\tupdate\tthe key of its parent`},
		{name: "a later child keeps its parent", tables: family, mistake: wrong("INSERT INTO p VALUES (4, 'd', 0, '2020-01-01'), (5, 'e', 0, NULL)"),
			remains: "INSERT INTO p VALUES (4, 'd', 0, '2020-01-01')", later: "INSERT INTO c VALUES (3, 4)", prints: `4\tdelete\ta row of live.c refers to it`},
		{name: "a deleted parent gets no child", tables: family, mistake: wrong("DELETE FROM c"), later: "DELETE FROM p WHERE id = 1",
			prints: `1\tinsert\tit lacks its parent`},
		{name: "a referenced column keeps its later children", mistake: wrong("UPDATE t SET code = code + 10"),
			tables: `CREATE TABLE t (id INT PRIMARY KEY, code INT UNIQUE); INSERT INTO t VALUES (1, 1), (2, 2);
				CREATE TABLE u (id INT PRIMARY KEY, code INT, FOREIGN KEY (code) REFERENCES t (code) ON UPDATE SET NULL); INSERT INTO u VALUES (1, 2)`,
			remains: "UPDATE t SET code = 11 WHERE id = 1", later: "INSERT INTO u VALUES (2, 11)", prints: "a row of live.u refers to it"},
		{name: "shifted unique values", tables: "CREATE TABLE t (id INT PRIMARY KEY, n INT UNIQUE); INSERT INTO t VALUES (1, 1), (2, 2), (3, 3)",
			mistake: wrong("UPDATE t SET n = n - 1 ORDER BY n")},
		{name: "changed keys", tables: strings.Replace(family, "DELETE CASCADE", "UPDATE CASCADE", 1) + "DELETE FROM s; ALTER TABLE p DROP INDEX name",
			mistake: wrong("UPDATE p SET id = id + 10")},
		{name: "a tree returns", tables: tree, mistake: wrong("DELETE FROM t WHERE id = 9")},
		{name: "a tree goes", tables: tree, mistake: wrong("INSERT INTO t VALUES (20, 20), (21, 20), (22, 21)")},
		{name: "a generated key", mistake: wrong("DELETE FROM t WHERE b = 2"),
			tables: "CREATE TABLE t (a INT, b INT, g INT AS (b * 2) STORED /*!80000 , PRIMARY KEY (a, g) */); INSERT INTO t (a, b) VALUES (1, 1), (1, 2)"},
		{name: "no key", tables: keyless, mistake: wrong("DELETE FROM k WHERE b = BINARY 'a' OR f = 2.5"), later: "INSERT INTO k VALUES (3, 'c', 0)"},
		{name: "no key, updated", tables: keyless, mistake: wrong("UPDATE k SET b = 'A'"), later: "INSERT INTO k VALUES (3, 'c', 0)"},
		{name: "no key, changed later", tables: keyless, mistake: wrong("UPDATE k SET b = 'x'"), later: "UPDATE k SET a = 5 WHERE a = 2", refusal: "no primary key"},
		{name: "one shape among good writes", tables: family, flags: []string{"--shape"}, mistake: wrong(
			"UPDATE p SET n = n * 10 WHERE id = 1", "good UPDATE p SET name = 'x', at = NULL WHERE id = 1", "UPDATE p SET n = n * 10 WHERE id = 2",
			"good INSERT INTO c VALUES (7, 1)", "UPDATE p SET n = n * 10 WHERE id = 1", "good INSERT INTO p VALUES (4, 'd', 4, NULL)", "UPDATE p SET n = n * 10 WHERE id = 3")},
		{name: "a later column stays", tables: family, mistake: wrong("UPDATE p SET n = 0"), later: "ALTER TABLE p ADD m INT; UPDATE p SET m = id, at = '2021-01-01'"},
		{name: "a narrower column", tables: family, mistake: wrong("UPDATE p SET name = NULL"), later: "ALTER TABLE p MODIFY name CHAR(1)", refusal: "another type"},
		{name: "a trigger", tables: audited + audit, mistake: wrong("DELETE FROM t"), refusal: "trigger noted"},
		{name: "a trigger of another event", tables: audited + audit, mistake: wrong("UPDATE t SET n = 0")},
		{name: "an allowed trigger", tables: audited + audit, mistake: wrong("DELETE FROM t"), session: "SET @lastwrite_fire_triggers = 1",
			remains: "INSERT INTO audit VALUES (1), (2)"},
		{name: "a trigger that knows the load", mistake: wrong("DELETE FROM t"),
			tables: audited + strings.Replace(audit, "VALUES (NEW.id)", "SELECT NEW.id FROM DUAL WHERE @lastwrite_is_loading IS NULL", 1)},
		{name: "a trigger that changes the row", tables: audited + "CREATE TRIGGER doubled BEFORE INSERT ON t FOR EACH ROW SET NEW.n = 2 * NEW.n",
			mistake: wrong("DELETE FROM t"), session: "SET @lastwrite_fire_triggers = 1", refusal: "did not get its old values"},

		{name: "a later write leads to the old value", tables: audited, format: "ROW", mistake: wrong("UPDATE t SET n = n + 1"),
			remains: "UPDATE t SET n = 2 WHERE id = 1", later: "UPDATE t SET n = n - 1 WHERE id = 1",
			says: `conflicts\.txt(?s:.*)UPDATE t SET n = n -`, prints: `live.t\t0\t1\t0\t1`},
		{name: "no key, an insert is changed later", tables: keyless, mistake: wrong("INSERT INTO k (a) VALUES (7), (8)"),
			remains: "INSERT INTO k (a) VALUES (7)", later: "UPDATE k SET b = 'x' WHERE a = 7", prints: `live.k\t0\t0\t1\t1`},
		{name: "a cascade reverses the child", mistake: wrong("UPDATE t SET code = 11"), prints: `live.u\t0\t1\t0\t0`,
			tables: `CREATE TABLE t (id INT PRIMARY KEY, code INT UNIQUE); INSERT INTO t VALUES (1, 1);
				CREATE TABLE u (id INT PRIMARY KEY, code INT, FOREIGN KEY (code) REFERENCES t (code) ON UPDATE CASCADE); INSERT INTO u VALUES (1, 1)`},
		{name: "a changed key is deleted later", tables: roles, mistake: wrong("UPDATE ur SET r = 3"), later: "DELETE FROM ur WHERE u = 12",
			prints: `live.ur\t1\t0\t1\t2`},
		{name: "a changed key lacks its old parent", tables: roles, mistake: wrong("UPDATE ur SET r = 3"),
			remains: "UPDATE ur SET r = 3 WHERE u = 12", later: "DELETE FROM r WHERE id = 2", prints: `live.ur\t1\t0\t1\t2`},
		{name: "shifted keys stay together", tables: audited, format: "ROW", mistake: wrong("UPDATE t SET id = id - 1 ORDER BY id"),
			remains: "UPDATE t SET id = id - 1 ORDER BY id", later: "UPDATE t SET n = 7 WHERE id = 0", prints: `live.t\t0\t0\t0\t3`},
		{name: "a withheld parent keeps its children", tables: family,
			mistake: wrong("BEGIN; INSERT INTO p (id) VALUES (4), (5); INSERT INTO c VALUES (4, 4), (5, 5); COMMIT"),
			remains: "INSERT INTO p (id) VALUES (4); INSERT INTO c VALUES (4, 4)", later: "UPDATE p SET n = 1, at = at WHERE id = 4", prints: `live.c\t0\t0\t1\t1`},
		{name: "a later column keeps its row", tables: audited, mistake: wrong("INSERT INTO t VALUES (3, 3), (4, 4)"),
			remains: "INSERT INTO t VALUES (3, 3)", later: "ALTER TABLE t ADD m INT DEFAULT 5, ADD x TEXT; UPDATE t SET m = 1 WHERE id = 3", prints: `live.t\t0\t0\t1\t1`},
		{name: "a later column has no default", tables: audited, mistake: wrong("DELETE FROM t"), later: "ALTER TABLE t ADD m INT NOT NULL", refusal: "give it a default"},
		{name: "a multiplied float", tables: floats, mistake: wrong("UPDATE t SET f = f * 100"), remains: "UPDATE t SET f = CAST(f AS CHAR)", says: "FLOAT"},
		{name: "a float beside the mistake", tables: floats, format: "ROW", mistake: wrong("UPDATE t SET n = 0"), later: "DELETE FROM t WHERE id = 4"},
		{name: "a float that the mistake has kept", tables: floats, mistake: wrong("UPDATE t SET f = 12345.67 WHERE id <> 2"), prints: `live.t\t0\t2\t0\t1`},
		{name: "a float under a changed key", tables: floats, mistake: wrong("UPDATE t SET id = id + 10"), refusal: "would round"},

		{name: "replace keeps exact floats", replaces: true, tables: floats, mistake: wrong("UPDATE t SET n = 0 WHERE id = 1"), prints: `live.t\t0\t1\t0\t0`},
		{name: "replace", replaces: true, tables: family, mistake: wrong("UPDATE p SET n = 0", "DELETE FROM p WHERE id = 1", "INSERT INTO p (name) VALUES ('a')"),
			prints: `later rows removed(?s:.*)live.p\t1\t2\t1\t0`},
		{name: "replace without a key", replaces: true, tables: keyless, mistake: wrong("UPDATE k SET b = 'A'", "INSERT INTO k VALUES (2, NULL, 1.5)")},
		{name: "replace would orphan", replaces: true, tables: family, mistake: wrong("INSERT INTO p (id) VALUES (4)", "INSERT INTO c VALUES (3, 4)"),
			flags: []string{"--table", "live.p"}, refusal: "a row of live.c refers to it"},
		{name: "replace lacks a parent", replaces: true, tables: family, mistake: wrong("DELETE FROM p WHERE id = 1"),
			flags: []string{"--table", "live.c"}, refusal: "lacks its parent"},
		{name: "replace would lose a column", replaces: true, tables: family, mistake: wrong("UPDATE p SET n = 0", "ALTER TABLE p ADD m INT"), refusal: "column m"},
		{name: "replace lacks a column", replaces: true, tables: family, mistake: wrong("ALTER TABLE p DROP n"),
			refusal: "ALTER TABLE `live`.`p` ADD `n` int(?s:.*)dropped or renamed"},
	}
}

// A liveTrial has one server, on which mistakes are made and reversed.
type liveTrial struct {
	*untilTrial
	isPartial bool // the last undo has ended with status 1
}

func newLiveTrial(t *testing.T) *liveTrial {
	if *mySQLDir == "" {
		realserver.Available(t)
	}
	u := &liveTrial{untilTrial: newUntilTrial(t, "--server-id=1", "--log-bin-trust-function-creators=1", "--character-set-server=utf8mb4",
		"--loose-binlog-rows-query-log-events", // MySQL has no statement texts without it
		"--lock-wait-timeout=120")}             // a lock that a failed test leaves must not block the others
	t.Cleanup(func() { _ = u.source.db.Close() })
	return u
}

// client runs SQL through the ordinary client, and returns all that it prints.
// withheldError is how the client ends a load that has committed without some rows.
var withheldError = regexp.MustCompile(`(?m)^ERROR 1231 .*'lastwrite: the load has committed; rows withheld: [1-9]\d*'$`)

// client returns no error for a load that has committed. One that lists withheld rows, and no other, must end with withheldError.
func (u *liveTrial) client(sql string, options ...string) (output string, err error) {
	output, err = u.plainClient(sql, options...)
	if err == nil && withheldTable.MatchString(output) {
		assert.Regexp(u, withheldError, output)
	}
	if withheldError.MatchString(output) {
		assert.Regexp(u, withheldTable, output)
		return output, nil
	}
	return output, err
}

func (u *liveTrial) plainClient(sql string, options ...string) (output string, err error) {
	cmd := command(u.T, "mariadb", "mysql", append([]string{"--user=root", "--socket=" + u.source.socket, "--default-character-set=utf8mb4"}, options...)...)
	cmd.Stdin = strings.NewReader(sql)
	out, err := cmd.CombinedOutput()
	return string(out), err
}

func (u *liveTrial) sql(script string) string {
	u.Helper()
	out, err := u.client(script, "--skip-column-names")
	require.NoError(u, err, "%.3000s", out)
	return out
}

func (u *liveTrial) lastwrite(args ...string) (stdout, stderr string, status int) {
	cmd := exec.CommandContext(u.Context(), u.program, args...)
	var out, errs bytes.Buffer
	cmd.Dir, cmd.Stdout, cmd.Stderr = u.dir, &out, &errs
	_ = cmd.Run() // the caller checks the status
	return out.String(), errs.String(), cmd.ProcessState.ExitCode()
}

// open creates the databases again, and dumps live.
func (u *liveTrial) open(tables string) {
	for _, row := range u.source.pairs(u.T, "SELECT schema_name, '' FROM information_schema.schemata WHERE schema_name REGEXP '^(lastwrite|live|control|copy)'") {
		u.sql("SET foreign_key_checks = 0; DROP DATABASE " + row[0])
	}
	u.sql("CREATE DATABASE live; USE live; " + tables + ";\nCREATE DATABASE control; USE control; " + tables + ";\nFLUSH BINARY LOGS")
	u.backUp()
}

func (u *liveTrial) backUp() {
	u.shell(`rm -rf backup; mkdir backup; `+tool("mariadb-dump", "mysqldump")+
		`-uroot --socket="$1" --single-transaction --hex-blob --master-data=2 --databases live > backup/live.sql`, u.source.socket)
}

var firstTransaction = regexp.MustCompile(`(\d+)\t\w*Gtid\t`)

// write runs a statement on live, and returns where it starts in the log.
func (u *liveTrial) write(format, statement string) string {
	p := u.source.position(u.T)
	u.sql("SET binlog_format = " + format + "; USE live; " + statement)

	// MariaDB may first write a checkpoint.
	events := u.sql(fmt.Sprintf("SHOW BINLOG EVENTS IN '%s' FROM %d LIMIT 3", p.file, p.offset))
	return p.file + ":" + append(firstTransaction.FindStringSubmatch(events), "", "")[1]
}

func (u *liveTrial) archive() {
	log := u.source.position(u.T).file
	u.sql("FLUSH BINARY LOGS")
	u.shell(`cp "source/$1" backup`, log)
}

// undo returns the SQL and the screen of undo.
func (u *liveTrial) undo(from, to string, flags ...string) (sql, screen string) {
	u.Helper()
	require.NoError(u, os.RemoveAll(filepath.Join(u.dir, "undo")))
	screen, messages, status := u.lastwrite(append([]string{"undo", "backup", "--from", from, "--to", to, "--out", "undo"}, flags...)...)
	u.isPartial = strings.Contains(screen, "The undo is incomplete")
	require.Equal(u, rank.Int(u.isPartial), status, screen+messages)
	text, err := os.ReadFile(filepath.Join(u.dir, "undo", "undo.sql"))
	require.NoError(u, err)
	return string(text), screen
}

func (u *liveTrial) dump(until string, flags ...string) string {
	u.Helper()
	sql, messages, status := u.lastwrite(append([]string{"dump", "backup", "--until", until}, flags...)...)
	require.Zero(u, status, messages)
	return sql
}

// rows returns the rows of each table, without the saved copies.
func (u *liveTrial) rows(database string) map[string]string {
	all := u.source.contents(u.T, database, func(table string) bool { return !savedCopy.MatchString(table) })
	for table, contents := range all {
		all[table] = rowsOf(contents)
	}
	return all
}

func (u *liveTrial) ownObjects() []string {
	found := u.source.pairs(u.T, "SELECT schema_name, '' FROM information_schema.schemata WHERE schema_name LIKE 'lastwrite%' UNION ALL "+
		"SELECT table_name, '' FROM information_schema.tables WHERE table_schema = 'live' AND table_name REGEXP 'lastwrite|_replaced_'")
	return lists.Map(found, func(row [2]string) string { return row[0] })
}

var firstShape = regexp.MustCompile(`--shape (\w+) `)

// prepare makes the mistake and the later writes, and returns the SQL that repairs it.
func (u *liveTrial) prepare(c liveCase) string {
	u.open(c.tables)
	var starts []string
	for _, statement := range c.mistake {
		good, isGood := strings.CutPrefix(statement, "good ")
		start := u.write(cmp.Or(c.format, "STATEMENT"), good)
		if isGood {
			u.sql("SET sql_log_bin = 0; USE control; " + good)
		} else {
			starts = append(starts, start)
		}
	}
	u.sql("SET sql_log_bin = 0; USE control; " + cmp.Or(c.remains, "DO 0") + ";\n" + c.later)
	u.write(cmp.Or(c.laterFormat, "ROW"), c.later)
	u.archive()

	if c.replaces {
		if c.flags == nil {
			c.flags = []string{"--table", "live.*"}
		}
		return u.dump(starts[0], append(c.flags, "--replace")...)
	}
	from, to := starts[0], starts[len(starts)-1]
	if len(c.flags) == 1 {
		_, screen := u.undo(from, to)
		assert.Contains(u, screen, "WARNING")
		c.flags = append(c.flags, firstShape.FindStringSubmatch(screen)[1])
	}
	sql, screen := u.undo(from, to, c.flags...)
	assert.Equal(u, strings.Contains(c.says, "WARNING"), strings.Contains(screen, "WARNING"), screen)
	assert.Regexp(u, c.says, screen)
	return sql
}

func TestChangesOfLiveTables(t *testing.T) {
	t.Parallel()
	shared := newLiveTrial(t)
	for _, c := range append(liveCases(), laterWriteCases()...) {
		t.Run(c.name, func(t *testing.T) {
			u := shared.in(t)
			sql := u.prepare(c)
			before := u.rows("live")

			output, err := u.client(cmp.Or(c.session, "DO 0") + ";\n" + sql)
			if c.refusal != "" {
				require.Error(t, err)
				assert.Regexp(t, c.refusal, output)
				assert.Equal(t, before, u.rows("live"))
				assert.Empty(t, u.ownObjects(), "a refused load can be repeated")
				return
			}

			require.NoError(t, err, "%.3000s", output)
			assert.Regexp(t, c.prints, output)
			assert.True(t, !u.isPartial || withheldError.MatchString(output), "status 1, and nothing is withheld")
			assert.Equal(t, u.rows("control"), u.rows("live"))
			for table, contents := range u.source.contents(t, "live", savedCopy.MatchString) {
				assert.Equal(t, before[savedCopy.ReplaceAllString(table, "")], rowsOf(contents))
			}
		})
	}
}

func (u *liveTrial) in(t *testing.T) *liveTrial {
	copied := *u.untilTrial
	copied.T = t
	t.Cleanup(func() { postmortem.KeepIfFailed(t, u.dir) }) // the next case replaces the backup
	return &liveTrial{untilTrial: &copied}
}

// Each type goes through the procedures, as an insert and as an update, with a key and without one.
func TestAllTypesReturn(t *testing.T) {
	t.Parallel()
	u := newLiveTrial(t)
	script, err := os.ReadFile("testdata/types.sql")
	require.NoError(t, err)
	types, _, _ := strings.Cut(string(script), "CREATE TABLE numbers ")
	types = regexp.MustCompile(`(?m)^.*(old_times|mysql56_temporal_format|ADD empty_value).*\n`).ReplaceAllString(types, "")
	u.open(types + "DO 0")

	var names, keyed []string
	for _, row := range u.source.pairs(t, "SELECT table_name, MAX(column_key = 'PRI') FROM information_schema.columns WHERE table_schema = 'live' GROUP BY 1") {
		names = append(names, row[0])
		if row[1] == "0" {
			keyed = append(keyed, fmt.Sprintf("CREATE TABLE %[1]s_keyed LIKE %[1]s; ALTER TABLE %[1]s_keyed ADD serial_number INT AUTO_INCREMENT PRIMARY KEY;\n"+
				"INSERT INTO %[1]s_keyed SELECT *, NULL FROM %[1]s;\n", row[0]))
			names = append(names, row[0]+"_keyed")
		}
	}
	u.open(types + strings.Join(keyed, "") + "DO 0")

	// The oracle is the dump as the server loads it: its text does not have every value exactly.
	u.shell(clientLine()+" < backup/live.sql", u.source.socket)
	want := u.source.tables(t)

	var updates, deletes []string
	for _, table := range names {
		columns := u.source.pairs(t, "SELECT column_name, '' FROM information_schema.columns WHERE table_schema = 'live' AND table_name = ? "+
			"AND column_key <> 'PRI' AND is_nullable = 'YES'", table)
		if len(columns) > 0 {
			updates = append(updates, "UPDATE "+table+" SET "+strings.Join(lists.Map(columns, func(c [2]string) string { return quote(c[0]) + " = NULL" }), ", "))
		}
		deletes = append(deletes, "DELETE FROM "+table)
	}

	for _, mistake := range [][]string{updates, deletes} {
		u.backUp()
		start := u.write("STATEMENT", "SET sql_mode = ''; BEGIN; "+strings.Join(mistake, "; ")+"; COMMIT")
		u.archive()
		sql, _ := u.undo(start, start)
		output := u.sql(sql)
		got := u.source.tables(t)
		for _, table := range names {
			assert.Equal(t, want["live."+table].RowDigest, got["live."+table].RowDigest, "%s after %.6s:\n%.2000s", table, mistake[0], output)
		}
	}
}

func TestStatementsInTheSystemTimeZone(t *testing.T) {
	t.Parallel()
	u := newLiveTrial(t)
	u.open("CREATE TABLE t (id INT PRIMARY KEY, at DATETIME); INSERT INTO t VALUES (1, NULL)")
	u.write("STATEMENT", "SET time_zone = 'SYSTEM', timestamp = 86400; UPDATE t SET at = NOW()")
	point := u.write("STATEMENT", "DELETE FROM t")
	u.archive()

	sql, summary, _ := u.lastwrite("dump", "backup", "--until", point, "--table", "live.t", "--into", "copy")
	assert.Contains(t, summary, "SET @lastwrite_time_zone")
	assert.Equal(t, "1970-01-02 09:00:00\n", u.sql("SET @lastwrite_time_zone = '+09:00';\n"+sql+"SELECT at FROM copy.t"))
	assert.Equal(t, u.sql("SET time_zone = 'SYSTEM'; SELECT FROM_UNIXTIME(86400)"), lastLine(u.sql("DROP DATABASE copy;\n"+sql+"SELECT at FROM copy.t")),
		"the source needs no zone")

	// Without its logs, the server is another one.
	u.sql("DROP DATABASE copy; " + prose.Either(*mySQLDir == "", "RESET MASTER", "RESET BINARY LOGS AND GTIDS TO 900"))
	for setting, refusal := range map[string]string{"NULL": "may have another system time zone", "'Nowhere/City'": "Unknown or incorrect time zone"} {
		output, err := u.plainClient(sql, "--init-command=SET @lastwrite_time_zone = "+setting)
		assert.Error(t, err)
		assert.Contains(t, output, refusal)
		assert.Empty(t, u.ownObjects())
	}
	assert.Equal(t, "1970-01-02 09:00:00\n", u.sql("SET @lastwrite_time_zone = '+09:00';\n"+sql+"SELECT at FROM copy.t"))
}

func lastLine(text string) string {
	return text[strings.LastIndex(strings.TrimSuffix(text, "\n"), "\n")+1:]
}
