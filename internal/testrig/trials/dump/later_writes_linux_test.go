//go:build trials

package dump

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/kit/prose"
)

const orders = `CREATE TABLE t (id INT AUTO_INCREMENT PRIMARY KEY, paid INT, note VARCHAR(9)); CREATE TABLE u (id INT PRIMARY KEY);
	INSERT INTO t VALUES (1, 0, 'a'), (2, 0, 'b'), (3, 0, 'c'); INSERT INTO u VALUES (2);`

// laterWriteCases have later writes that the live values do not show, and others that must not hold an undo back.
// Each runs with the mistake and the later writes in both formats, unless it names them.
func laterWriteCases() (all []liveCase) {
	payAll, deleteAll := []string{"UPDATE t SET paid = 1"}, []string{"DELETE FROM t"}
	const one, none = `live.t\t0\t2\t0\t1`, `live.t\t0\t3\t0\t0`
	keyed := func(column, a, b string) liveCase {
		return liveCase{name: "a key of the type " + column, mistake: payAll, prints: `live.t\t0\t1\t0\t1`,
			tables: "CREATE TABLE t (k " + column + " NOT NULL, paid INT, PRIMARY KEY (k)); INSERT INTO t VALUES (" + a + ", 0), (" + b + ", 0)",
			later:  "UPDATE t SET paid = 2 WHERE k = " + b + "; UPDATE t SET paid = 1 WHERE k = " + b}
	}

	for _, c := range []liveCase{
		{name: "back to the wrong value", tables: orders, mistake: payAll, later: "UPDATE t SET paid = 2 WHERE id = 2; UPDATE t SET paid = 1 WHERE id = 2", prints: one},
		{name: "other columns and rows", tables: orders, mistake: payAll, prints: none,
			later: "UPDATE t SET note = 'x'; INSERT INTO t VALUES (4, 0, 'd'); UPDATE t SET paid = 1 WHERE id = 4; DELETE FROM t WHERE id = 4"},
		{name: "a key comes and goes", tables: orders, mistake: deleteAll, remains: "DELETE FROM t WHERE id = 2",
			later: "INSERT INTO t VALUES (2, 1, 'new'); DELETE FROM t WHERE note = 'new'", prints: `2\tinsert\tits key was used again later(?s:.*)live.t\t2\t0\t0\t1`},
		{name: "other keys come and go", tables: orders, mistake: deleteAll, prints: `live.t\t3\t0\t0\t0`,
			later: "INSERT INTO t (note) VALUES ('new'); INSERT INTO t VALUES (9, 1, 'new'); DELETE FROM t WHERE note = 'new'"},
		{name: "a key is passed through", tables: orders, mistake: deleteAll, remains: "DELETE FROM t WHERE id = 2",
			later: "INSERT INTO t VALUES (7, 1, 'new'); UPDATE t SET id = 2 WHERE id = 7; UPDATE t SET id = 8 WHERE id = 2", prints: `live.t\t2\t0\t0\t1`},
		{name: "a row is written anew", tables: orders, mistake: payAll, later: "DELETE FROM t WHERE id = 2; INSERT INTO t VALUES (2, 1, 'b')", prints: one},
		{name: "an inserted row is changed and back", tables: orders, mistake: []string{"INSERT INTO t VALUES (4, 0, 'd'), (5, 0, 'e')"},
			remains: "INSERT INTO t VALUES (4, 0, 'd')", later: "UPDATE t SET note = 'x' WHERE id = 4; UPDATE t SET note = 'd' WHERE id = 4", prints: `live.t\t0\t0\t1\t1`},
		{name: "after a new first column", tables: orders, mistake: payAll, prints: one,
			later: "ALTER TABLE t ADD m INT FIRST; UPDATE t SET m = 1; UPDATE t SET paid = 2 WHERE id = 2; UPDATE t SET paid = 1 WHERE id = 2"},
		{name: "a key in another case", tables: "CREATE TABLE t (k VARCHAR(300) PRIMARY KEY); INSERT INTO t VALUES ('a'), ('b')", mistake: deleteAll,
			remains: "DELETE FROM t WHERE k = 'a'", later: "INSERT INTO t VALUES ('A'); DELETE FROM t WHERE k = 'A'", prints: `live.t\t1\t0\t0\t1`},
		{name: "no key", tables: keyless, mistake: []string{"UPDATE k SET b = 'x'"}, refusal: "no primary key",
			later: "UPDATE k SET b = 'y' WHERE a = 2; UPDATE k SET b = 'x' WHERE a = 2"},
		keyed("BIGINT UNSIGNED", "1", "18446744073709551615"), keyed("BINARY(4)", "X'01000000'", "X'01020000'"),
		keyed("TIMESTAMP DEFAULT '2020-01-01'", "'2020-01-01'", "'2020-01-01 03:00'"), keyed("ENUM('é', '1')", "'é'", "'1'"),
		keyed("CHAR(3) CHARACTER SET latin1", "'e'", "'ü'"), keyed("DECIMAL(9, 2)", "1.5", "-1.25"),

		{name: "the same value", tables: orders, mistake: payAll, laterFormat: "STATEMENT", later: "UPDATE t SET paid = 1 WHERE id = 2", prints: one},
		{name: "the same value by a join", tables: orders, mistake: payAll, laterFormat: "STATEMENT", later: "UPDATE t JOIN u USING (id) SET paid = 1", prints: one},
		{name: "the same value by an upsert", tables: orders, mistake: payAll, laterFormat: "STATEMENT", prints: one,
			later: "INSERT INTO t VALUES (2, 1, 'b') ON DUPLICATE KEY UPDATE paid = 1"},
		{name: "the same value in a passing state", tables: orders, mistake: payAll, laterFormat: "STATEMENT", prints: one,
			later: "UPDATE t SET note = 'due' WHERE id = 2; UPDATE t SET paid = 1 WHERE note = 'due'; UPDATE t SET note = 'b' WHERE id = 2"},
		{name: "the same value by a trigger", mistake: payAll, laterFormat: "STATEMENT", later: "INSERT INTO u VALUES (3)", prints: one,
			tables: orders + "CREATE TRIGGER pays AFTER INSERT ON u FOR EACH ROW UPDATE t SET paid = 1 WHERE id = NEW.id"},
		{name: "a trigger that updates and deletes", mistake: payAll, laterFormat: "STATEMENT", later: "INSERT INTO u VALUES (3)", prints: one,
			tables: orders + "CREATE TRIGGER pays AFTER INSERT ON u FOR EACH ROW UPDATE t SET paid = 1 WHERE id = NEW.id;" +
				"CREATE TRIGGER tidies AFTER INSERT ON u FOR EACH ROW DELETE FROM t WHERE id = 99"},
		{name: "REPLACE after the parts of a mistake", tables: orders, format: "STATEMENT", laterFormat: "STATEMENT", flags: []string{"--shape"}, prints: `live.t\t0\t1\t0\t1`,
			mistake: []string{"UPDATE t SET paid = 1 WHERE id = 1", "good UPDATE t SET note = 'x'", "UPDATE t SET paid = 1 WHERE id = 2"},
			later:   "REPLACE INTO t VALUES (2, 1, 'x')"},
		{name: "a statement that cannot be replayed", tables: orders, mistake: payAll, laterFormat: "STATEMENT", remains: "UPDATE t SET paid = 1",
			later: "UPDATE t SET paid = 1 WHERE id > 1 LIMIT 1", says: "WARNING: the rows of live.t", prints: `a later write may concern it(?s:.*)live.t\t0\t0\t0\t3`},
		{name: "another column after that", tables: orders, mistake: payAll, laterFormat: "STATEMENT", prints: one,
			later: "UPDATE t SET paid = 1 WHERE id = 2; UPDATE t SET note = 'x' ORDER BY id LIMIT 1"},
		{name: "between the parts of a mistake", tables: orders, format: "STATEMENT", laterFormat: "ROW", flags: []string{"--shape"}, prints: one, mistake: []string{
			"UPDATE t SET paid = paid + 1 WHERE id = 1", "UPDATE t SET paid = paid + 1 WHERE id = 2", "good UPDATE t SET paid = 1 WHERE id IN (2, 9)",
			"good UPDATE t SET paid = 0, note = 'x' WHERE id = 3", "UPDATE t SET paid = paid + 1 WHERE id = 3"}},
	} {
		for _, format := range []string{"ROW", "STATEMENT"} {
			for _, laterFormat := range []string{"ROW", "STATEMENT"} {
				if c.format != "" && c.format != format || c.laterFormat != "" && c.laterFormat != laterFormat {
					continue
				}
				variant := c
				variant.name += ", " + format + " then " + laterFormat
				variant.format, variant.laterFormat = format, laterFormat
				all = append(all, variant)
			}
		}
	}
	return all
}

// A table that the logs create has no definition in the backup.
func TestLaterWritesInANewTable(t *testing.T) {
	t.Parallel()
	u := newLiveTrial(t)
	u.open("CREATE TABLE other (id INT PRIMARY KEY)")
	u.write("ROW", "CREATE TABLE first (k VARCHAR(9) PRIMARY KEY, paid INT, at TIMESTAMP); CREATE TABLE t LIKE first; INSERT INTO t (k, paid) VALUES ('a', 0), ('é', 0)")
	start := u.write("STATEMENT", "UPDATE t SET paid = 1")
	u.write("ROW", "UPDATE t SET paid = 2 WHERE k = 'é'; UPDATE t SET paid = 1 WHERE k = 'é'")
	u.archive()

	sql, _ := u.undo(start, start)
	u.sql(sql)
	assert.Equal(t, "0\n1\n", u.sql("SELECT paid FROM live.t ORDER BY k"))
}

func TestLaterWritesAfterAMissingLog(t *testing.T) {
	t.Parallel()
	u := newLiveTrial(t)
	u.open(orders)
	start := u.write("STATEMENT", "UPDATE t SET paid = 1")
	u.archive()
	u.write("ROW", "UPDATE t SET paid = 2 WHERE id = 2; FLUSH BINARY LOGS; UPDATE t SET paid = 1 WHERE id = 2")
	u.archive()

	screen, messages, status := u.lastwrite("undo", "backup", "--from", start, "--to", start, "--out", "undo")
	require.Equal(t, 1, status, screen+messages)
	assert.Contains(t, screen, "GAP")
	sql, err := os.ReadFile(filepath.Join(u.dir, "undo", "undo.sql"))
	require.NoError(t, err)

	// The missing log may have deleted any row, so the load needs the operator's consent.
	output, err := u.plainClient(string(sql))
	require.Error(t, err, output)
	assert.Equal(t, "1\n1\n1\n", u.sql("SELECT paid FROM live.t ORDER BY id"))

	// That consent also accepts the withheld row, so the load lists it and ends without an error.
	output, err = u.plainClient("SET @lastwrite_allow_partial = 1;\n" + string(sql))
	require.NoError(t, err, output)
	assert.Regexp(t, withheldTable, output)
	assert.Equal(t, "0\n1\n0\n", u.sql("SELECT paid FROM live.t ORDER BY id"))
}

// undoFromLogs returns the SQL, the screen and the status of an undo that has no backup and no definitions.
func (u *liveTrial) undoFromLogs(start string) (sql, screen string, status int) {
	u.archive()
	u.shell("rm -rf undo backup/live.sql")
	screen, messages, status := u.lastwrite("undo", "backup", "--at", start, "--out", "undo")
	text, err := os.ReadFile(filepath.Join(u.dir, "undo", "undo.sql"))
	require.NoError(u, err, messages)
	return string(text), screen, status
}

func TestLogsAloneOmitNothingSilently(t *testing.T) {
	t.Parallel()
	shared := newLiveTrial(t)
	const child = "CREATE TABLE n (id INT PRIMARY KEY, t INT, FOREIGN KEY (t) REFERENCES t (id) ON DELETE CASCADE); INSERT INTO n VALUES (1, 1)"
	isMariaDB := *mySQLDir == ""
	for _, c := range []struct {
		name, tables, before, mistake, later string
		isAnnounced                          bool // by status 1
		refusal                              string
	}{
		{name: "no foreign key", tables: orders, mistake: "DELETE FROM t", later: "INSERT INTO t VALUES (9, 0, 'a'); DELETE FROM t WHERE id = 9"},
		{name: "no cascade", tables: orders + strings.Replace(child, "ON DELETE CASCADE", "", 1), mistake: "DELETE FROM t WHERE id = 2"},
		{name: "a trigger", tables: orders + "CREATE TRIGGER idle AFTER DELETE ON t FOR EACH ROW DELETE FROM u WHERE id = 99", mistake: "DELETE FROM t"},
		{name: "a dropped child", tables: orders, before: child + "; DROP TABLE n", mistake: "DELETE FROM t"},
		{name: "an update beside SET NULL", tables: strings.Replace(family, "DELETE SET NULL", "UPDATE SET NULL", 1), mistake: "UPDATE p SET n = 0, at = at"},

		{name: "children", tables: family, mistake: "DELETE FROM p", isAnnounced: isMariaDB, refusal: "deletes cascade into live.c"},
		{name: "a child in the logs", tables: orders, before: child, mistake: "DELETE FROM t", isAnnounced: true, refusal: "deletes cascade into live.n"},
		{name: "a tree", tables: tree, mistake: "DELETE FROM t WHERE id = 5", isAnnounced: isMariaDB, refusal: "deletes cascade into live.t"},
		{name: "some children first", tables: orders + child + ", (2, 1)", mistake: "BEGIN; DELETE FROM n WHERE id = 1; DELETE FROM t; COMMIT",
			isAnnounced: isMariaDB, refusal: "deletes cascade into live.n"},
		{name: "SET NULL", tables: strings.Replace(family, "DELETE SET NULL", "UPDATE SET NULL", 1), mistake: "UPDATE p SET id = 13 WHERE id = 3",
			refusal: "updates cascade into live.s"},
		{name: "a key comes and goes", tables: orders, mistake: "DELETE FROM t", later: "INSERT INTO t VALUES (2, 1, 'new'); DELETE FROM t WHERE id = 2",
			refusal: "inserted and deleted again"},
	} {
		t.Run(c.name, func(t *testing.T) {
			u := shared.in(t)
			u.open(c.tables)
			u.write("ROW", c.before)
			start := u.write("ROW", c.mistake)
			u.write("ROW", c.later)
			sql, screen, status := u.undoFromLogs(start)
			assert.Equal(t, c.isAnnounced, status == 1, screen)

			before := u.rows("live")
			output, err := u.plainClient(sql)
			if c.refusal == "" {
				require.NoError(t, err, output)
				assert.Equal(t, u.rows("control"), u.rows("live"))
				return
			}

			require.Error(t, err)
			assert.Contains(t, output, c.refusal)
			assert.Equal(t, before, u.rows("live"))
			if strings.Contains(c.refusal, "cascade") {
				u.sql("SET @lastwrite_ignore_children = 1;\n" + sql)
				assert.NotEqual(t, before, u.rows("live"))
			}
		})
	}
}

var dumpOfDrop = regexp.MustCompile(`(?m)^  lastwrite (dump .*) --out dropped$`)

func TestADroppedDatabaseKeepsItsOtherEngines(t *testing.T) {
	t.Parallel()
	shared := newLiveTrial(t)
	for _, written := range []string{"i", "m"} {
		t.Run(written, func(t *testing.T) {
			u := shared.in(t)
			u.open("CREATE TABLE i (id INT PRIMARY KEY); CREATE TABLE m (id INT) ENGINE = MyISAM; CREATE TABLE n (id INT) ENGINE = MyISAM;" +
				"INSERT INTO i VALUES (1); INSERT INTO m VALUES (1); INSERT INTO n VALUES (1)")
			u.write("ROW", "INSERT INTO "+written+" VALUES (2)")
			u.sql("DROP DATABASE live" + prose.If(written == "i", "; SET sql_log_bin = 0; INSERT INTO control.i VALUES (2)"))
			u.archive()

			screen, _, _ := u.lastwrite("undo", "backup")
			commands := dumpOfDrop.FindAllStringSubmatch(screen, -1)
			require.Len(t, commands, 1, screen)
			sql, summary, status := u.lastwrite(strings.Fields(strings.ReplaceAll(commands[0][1], "'", ""))...)
			output, err := u.plainClient(sql)

			assert.Equal(t, u.rows("control"), u.rows("live"), summary)
			assert.Equal(t, written == "m", status == 1, summary)
			assert.Equal(t, written == "m", strings.Contains(summary, "WARNING on live.m"), summary)
			assert.Equal(t, written == "m", err != nil, output)
		})
	}
}

// The sessions of these servers are in +03:00, so 01:00 is another day in UTC.
const days = `CREATE TABLE t (id INT PRIMARY KEY, n INT, at TIMESTAMP NULL, day DATE AS (DATE(at)) STORED, month INT AS (MONTH(day)) STORED);
	INSERT INTO t (id, n, at) VALUES (1, 1, '2020-02-01 01:00'), (2, 2, '2020-03-01 02:00'), (3, 3, '2020-03-01 12:00');
	CREATE TABLE soft (id INT PRIMARY KEY, deleted TIMESTAMP NULL, is_live INT AS (IF(deleted IS NULL, 1, NULL)) STORED);
	INSERT INTO soft (id, deleted) VALUES (1, NULL), (2, '2020-02-01 01:00')`

func TestGeneratedColumnsKeepTheirTimeZone(t *testing.T) {
	t.Parallel()
	shared := newLiveTrial(t)
	const zone, unknown = "--init-command=SET @lastwrite_time_zone = '+03:00'", "need the time zone of their writers"
	copyIs := func(u *liveTrial, table, sql string, options ...string) {
		u.sql("DROP DATABASE IF EXISTS copy")
		output, err := u.plainClient(sql, options...)
		require.NoError(u, err, output)
		assert.Equal(u, u.rows("control")[table], u.rows("copy")[table])
	}

	t.Run("an SQL dump", func(t *testing.T) {
		u := shared.in(t)
		u.open(days)
		const insert = "INSERT INTO t (id, n, at) VALUES (4, 4, '2020-04-01 01:00')"
		u.write("ROW", insert)
		u.sql("SET sql_log_bin = 0; USE control; " + insert)
		start := u.write("STATEMENT", "BEGIN; DELETE FROM t WHERE id IN (1, 4); UPDATE t SET n = 0; COMMIT")
		u.archive()

		copyIs(u, "soft", u.dump(start, "--table", "live.soft", "--into", "copy"))
		copied := u.dump(start, "--table", "live.t", "--into", "copy")
		copyIs(u, "t", copied, zone)
		undo, _ := u.undo(start, start)
		before := u.rows("live")
		for _, sql := range []string{"DROP DATABASE copy;\n" + copied, undo} {
			output, err := u.plainClient(sql)
			assert.Error(t, err)
			assert.Contains(t, output, unknown)
		}
		assert.Equal(t, before, u.rows("live"))

		output, err := u.plainClient(undo, zone)
		require.NoError(t, err, output)
		assert.Equal(t, u.rows("control"), u.rows("live"))
	})

	t.Run("row events", func(t *testing.T) {
		u := shared.in(t)
		u.open(days)
		sql, _, _ := u.undoFromLogs(u.write("ROW", "DELETE FROM t"))
		u.sql(sql)
		assert.Equal(t, u.rows("control"), u.rows("live"))
	})

	// MariaDB takes the values from the events, and MySQL computes them again.
	t.Run("row events of another zone", func(t *testing.T) {
		u := shared.in(t)
		u.open("SET time_zone = '+00:00'; " + strings.ReplaceAll(days, "02-01 01:00", "01-31 23:00"))
		u.flush()
		sql := u.undoRowEvents("SET time_zone = '+00:00'; DELETE FROM t", true)
		output, err := u.plainClient(sql)
		if *mySQLDir != "" {
			require.Contains(t, output, "needs the time zone of its writer")
			assert.Equal(t, "0\n", u.sql("SELECT COUNT(*) FROM live.t"))
			output, err = u.plainClient(sql, "--init-command=SET @lastwrite_time_zone = '+00:00'")
		}
		require.NoError(t, err, output)
		assert.Equal(t, u.rows("control"), u.rows("live"))
	})

	// The files have the stored values, so the load needs the zone only if it is neither the server's nor UTC.
	for writer, needsZone := range map[string]bool{"+03:00": false, "+00:00": false, "+09:00": true} {
		t.Run("files written in "+writer, func(t *testing.T) {
			u := shared.in(t)
			u.open("SET time_zone = '" + writer + "'; " + strings.ReplaceAll(days, "12:00", "07:00"))
			u.hold("FLUSH TABLES live.t FOR EXPORT")
			u.shell("rm -rf files; mkdir files; cp source/live/t.* files")
			u.hold("UNLOCK TABLES")

			sql, summary, status := u.lastwrite("dump", "files/t.ibd")
			require.Zero(t, status, summary)
			sql = "CREATE DATABASE copy; USE copy;\n" + regexp.MustCompile("(?m)^(USE|CREATE DATABASE) .*").ReplaceAllString(sql, "")
			if needsZone {
				output, err := u.plainClient(sql)
				assert.Error(t, err)
				assert.Contains(t, output, unknown)
				sql = "SET @lastwrite_time_zone = '" + writer + "';\n" + sql
			}
			copyIs(u, "t", sql)
		})
	}
}
