//go:build trials

package dump

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/kit/lists"
)

// undoRowEvents makes a mistake, and returns its undo from the log, and perhaps the data directory.
func (u *liveTrial) undoRowEvents(mistake string, hasDefinitions bool) string {
	start := u.write("ROW", "SET sql_mode = ''; BEGIN; "+mistake+"; COMMIT")
	u.shell("rm backup/live.sql")
	u.archive()
	return u.undoFrom(map[bool]string{true: "source", false: "backup"}[hasDefinitions], start)
}

func (u *liveTrial) undoFrom(input, start string) string {
	u.shell("rm -rf undo")
	screen, messages, status := u.lastwrite("undo", input, "--from", start, "--to", start, "--out", "undo")
	require.Zero(u, status, screen+messages)
	return u.undoFile("undo.sql")
}

func (u *liveTrial) undoFile(name string) string {
	text, err := os.ReadFile(filepath.Join(u.dir, "undo", name))
	require.NoError(u, err)
	return string(text)
}

// flush writes the redo log, and waits until MySQL has written its definitions to the tablespaces.
func (u *liveTrial) flush() {
	u.sql("FLUSH ENGINE LOGS")
	for *mySQLDir != "" && !strings.HasSuffix(u.sql("SHOW STATUS LIKE 'Innodb_buffer_pool_pages_dirty'"), "\t0\n") {
		u.sql("SET GLOBAL innodb_max_dirty_pages_pct_lwm = 0, GLOBAL innodb_max_dirty_pages_pct = 0; DO SLEEP(0.5)")
	}
}

const hundred = "WITH RECURSIVE r (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM r WHERE i < 100) "

// A batch is applied whole and in order, or one changed row stops it.
func TestBatchesOfRowEvents(t *testing.T) {
	t.Parallel()
	const (
		plain = "CREATE TABLE t (k VARCHAR(3), id INT, n INT UNIQUE, m INT, at TIMESTAMP NULL ON UPDATE CURRENT_TIMESTAMP, PRIMARY KEY (id, k));" +
			"INSERT INTO t " + hundred + "SELECT 'é', i, i, i % 50, '2020-01-01' FROM r;"
		triggered = plain + "CREATE TRIGGER kept BEFORE UPDATE ON t FOR EACH ROW SET NEW.m = LEAST(NEW.m, OLD.m);"
		shifted   = "UPDATE t SET n = n - 1, m = 0 ORDER BY n; UPDATE t SET n = n + 1 ORDER BY n DESC; UPDATE t SET n = n + 1 ORDER BY n DESC"
		inserted  = "INSERT INTO t (k, id, n) " + hundred + "SELECT '', 100 + i, 100 + i FROM r"
		flip      = "UPDATE t SET n = -n, at = at WHERE id IN (70, 200)"
	)
	shared := newLiveTrial(t)
	for _, c := range []struct {
		name, tables, mistake string
		obstacle, removal     string
		hasDefinitions        bool
	}{
		{"updates", plain, shifted, flip, flip, true},
		{"triggers", triggered, shifted, flip, flip, true},
		{"no definition", plain, shifted, flip, flip, false},
		{"changed keys", triggered, "UPDATE t SET id = id - 1 ORDER BY id", flip, flip, true},
		{"inserts", plain, inserted, flip, flip, true},
		{"inserts with triggers", triggered, inserted, flip, flip, true},
		{"a later child", plain + "CREATE TABLE c (n INT PRIMARY KEY, FOREIGN KEY (n) REFERENCES t (n) ON DELETE CASCADE)", inserted,
			"INSERT INTO c VALUES (170)", "DELETE FROM c", true},
		{"a chain", plain + "ALTER TABLE t ADD up INT, ADD FOREIGN KEY (up) REFERENCES t (n)",
			"INSERT INTO t (k, id, n, up) " + hundred + "SELECT '', 100 + i, 100 + i, IF(i = 91, 1, 99 + i) FROM r WHERE i > 90", flip, flip, true},
		{"equal rows", keyless, "UPDATE k SET a = a + 1; UPDATE k SET a = a + 1", "UPDATE k SET f = 3 WHERE f = 2.5", "UPDATE k SET f = 2.5 WHERE f = 3", false},
	} {
		t.Run(c.name, func(t *testing.T) {
			u := shared.in(t)
			u.open(c.tables)
			u.flush()
			sql := u.undoRowEvents(c.mistake, c.hasDefinitions)
			assert.Less(t, strings.Count(sql, "EXECUTE expect_"), 20)

			u.sql("USE live; " + c.obstacle)
			before := u.rows("live")
			output, _ := u.client(sql, "--force")
			assert.Contains(t, output, "was changed since")
			assert.Equal(t, before, u.rows("live"))

			u.sql("USE live; " + c.removal + ";\n" + sql)
			assert.Equal(t, u.rows("control"), u.rows("live"))
		})
	}

	t.Run("a key in use again", func(t *testing.T) {
		u := shared.in(t)
		u.open(plain)
		sql := u.undoRowEvents("DELETE FROM t WHERE id > 50", false)
		u.sql("INSERT INTO live.t (k, id) SELECT k, 70 FROM live.t WHERE id = 1")
		before := u.rows("live")

		for _, mode := range []string{"IDEMPOTENT", "STRICT"} {
			u.sql("SET GLOBAL slave_exec_mode = " + mode)
			output, _ := u.client(sql, "--force")
			assert.Contains(t, output, "ERROR", mode)
			assert.Equal(t, before, u.rows("live"), mode)
		}
	})
}

// The optimizer would rather read this whole table, in which another client has locked a row that the undo does not need.
func TestBatchesLockOnlyTheirRows(t *testing.T) {
	t.Parallel()
	u := newLiveTrial(t)
	const triggered = "CREATE TRIGGER noted BEFORE UPDATE ON t FOR EACH ROW SET @n = 1"
	for _, c := range []struct {
		trigger, mistake string
		hasDefinitions   bool
	}{
		{"DO 0", "UPDATE t SET n = 0 WHERE id > 1", true}, {"DO 0", "UPDATE t SET n = 0 WHERE id > 1", false},
		{triggered, "UPDATE t SET n = 0 WHERE id > 1", true}, {"DO 0", "INSERT INTO t SELECT -id, n FROM t", true},
	} {
		u.open("CREATE TABLE t (id INT PRIMARY KEY, n INT); INSERT INTO t " + hundred + "SELECT i, i FROM r; " + c.trigger)
		u.flush()
		sql := u.undoRowEvents(c.mistake, c.hasDefinitions)

		u.hold("BEGIN", "SELECT n INTO @n FROM live.t WHERE id = 1 FOR UPDATE")
		u.backUp()
		u.sql("SET innodb_lock_wait_timeout = 1, binlog_format = MIXED;\n" + sql)
		u.hold("ROLLBACK")

		// The load is in the logs now, and must not block the next repair.
		point := u.write("ROW", "DELETE FROM t")
		u.archive()
		u.sql(u.dump(point, "--table", "live.t", "--into", "copy"))
		assert.Equal(t, u.rows("control"), u.rows("copy"), c)
	}
}

// The server gives the literals of a CASE one type.
func TestBatchesKeepExactValues(t *testing.T) {
	t.Parallel()
	var members []string
	for i := range 63 {
		members = append(members, fmt.Sprintf("'%d'", 63-i))
	}
	columns := [][4]string{
		{"BIGINT", "-9223372036854775808", "9223372036854775807", "0"}, {"BIGINT UNSIGNED", "18446744073709551615", "9223372036854775809", "0"},
		{"BIT(64)", "18446744073709551615", "9223372036854775809", "0"}, {"SET(" + strings.Join(members, ", ") + ")", "9223372036854775807", "2", "0"},
		{"ENUM('3', '1', '2')", "1", "2", "3"}, {"YEAR", "0", "2000", "2155"}, {"FLOAT", "12345.67", "1e-45", "3.4e38"}, {"DOUBLE", "0.1", "5e-324", "1e308"},
		{"DECIMAL(65, 30)", "REPEAT('9', 35)", "-0.000000000000000000000000000001", "0"}, {"TIME(6)", "'-838:59:59'", "'00:00:00.000001'", "0"},
		{"DATETIME(3)", "0", "'2020-00-00'", "'9999-12-31'"}, {"TIMESTAMP NULL", "0", "'2020-01-01'", "'2038-01-01'"},
		{"VARCHAR(9)", "'😀 '", `'é\\'`, "''"}, {"CHAR(9) CHARSET latin1", "'é'", "'a'", "''"}, {"TEXT CHARSET utf16", "'é'", "'a'", "''"},
		{"BINARY(2)", "'ab'", "X'ff'", "''"}, {"BLOB", "REPEAT(X'ff', 300)", "'a'", "''"}, {"POINT", "POINT(1, 2)", "POINT(0, 0)", "POINT(3, 4)"},
	}
	if *mySQLDir == "" {
		columns = append(columns, [4]string{"INET6", "'::'", "'::1'", "'6161:6161:6161:6161:6161:6161:6161:6161'"})
	}

	var definitions, assignments []string
	for i, c := range columns {
		definitions, assignments = append(definitions, fmt.Sprintf("c%d %s", i, c[0])), append(assignments, fmt.Sprintf("c%d = NULL", i))
	}
	tables := "SET sql_mode = ''; CREATE TABLE t (id INT PRIMARY KEY, " + strings.Join(definitions, ", ") + ")"
	for id := 1; id <= 3; id++ {
		tables += fmt.Sprintf("; INSERT INTO t VALUES (%d, %s)", id, strings.Join(lists.Map(columns, func(c [4]string) string { return c[id] }), ", "))
	}

	u := newLiveTrial(t)
	u.open(tables)
	u.flush()
	sql := u.undoRowEvents("UPDATE t SET "+strings.Join(assignments, ", "), true)
	require.Contains(t, sql, "= CASE")
	u.sql(sql)
	assert.Equal(t, u.rows("control"), u.rows("live"))
}

var (
	shapeOfMarker = regexp.MustCompile(`--shape (\w+) .*marker`)
	comparedTable = regexp.MustCompile(`CALL (\w+)\.add_table\((\d+)`)
	endOfStage    = regexp.MustCompile(`CALL \w+\.check_columns`)
	recordOfKeys  = regexp.MustCompile(`INSERT IGNORE INTO \w+\.touched_.*;`)
)

// interleave returns the undo of several transactions, with good ones between them.
func (d *undoDraw) interleave(settings string) string {
	const marked = "UPDATE marker SET n = n + 1"
	d.history = []string{d.schema() + "; CREATE TABLE marker (k VARCHAR(3) CHARSET latin1, day DATE, n INT, PRIMARY KEY (day, k));" +
		"INSERT INTO marker VALUES ('é', '2020-01-01', 0)"}
	d.open(d.history[0])
	d.hold("SET " + settings)

	first := d.try("live", marked)
	for i := range 4 {
		d.try("live", marked+"; "+d.oneOf(d.mistake(), d.fill(d.laterTemplate(i)), d.fill("REPLACE INTO p VALUES (3#, #, #, #)")))
		d.try("live", d.fill(d.laterTemplate(10+i)))
		d.try("live", fmt.Sprintf("INSERT INTO marker VALUES ('%d', '2020-01-01', 0)", i))
	}
	last := d.try("live", marked)
	d.archive()

	d.undo(first, last)
	sql, _ := d.undo(first, last, "--shape", shapeOfMarker.FindStringSubmatch(d.undoFile("summary.txt"))[1])
	return sql
}

// difference stages an undo, and returns its refusal and the rows that it would change.
func (d *undoDraw) difference(sql string) string {
	script := sql[:endOfStage.FindStringIndex(sql)[0]] + "SELECT @lastwrite_refusal;"
	for _, m := range comparedTable.FindAllStringSubmatch(sql, -1) {
		script += fmt.Sprintf("SELECT * FROM %s.old_%s; SELECT * FROM %[1]s.new_%[2]s;", m[1], m[2])
	}
	rows := d.sql(script)
	for _, name := range d.ownObjects() {
		d.sql("SET foreign_key_checks = 0; DROP DATABASE " + name)
	}
	return rows
}

// Comparing the touched rows finds the same difference as comparing all.
func TestTouchedRowsAreTheWholeDifference(t *testing.T) {
	t.Parallel()
	shared := newLiveTrial(t)
	settings := []string{"binlog_format = MIXED", "binlog_format = ROW, binlog_row_image = MINIMAL", "binlog_format = ROW, binlog_row_image = FULL"}
	for i := range *undoDraws / 2 {
		t.Run(fmt.Sprint(i), func(t *testing.T) {
			d := &undoDraw{liveTrial: shared.in(t), Rand: rand.New(rand.NewPCG(*seed, uint64(i)))}
			sql := d.interleave(settings[i%len(settings)])
			whole := regexp.MustCompile(`(perform\(\d+, ')re`).ReplaceAllString(sql, "$1")
			require.NotEqual(t, sql, whole)
			assert.Equal(t, d.difference(whole), d.difference(sql), strings.Join(d.history, "\n"))

			if i == 0 {
				output, err := d.client(recordOfKeys.ReplaceAllString(sql, "DO 0;"))
				require.Error(t, err)
				assert.Regexp(t, "nothing was changed: .* was not recorded", output)
			}
		})
	}
}

func TestAWriteInTheSameSecondKeepsItsTimestamp(t *testing.T) {
	t.Parallel()
	const (
		clock = "SET timestamp = 1700000000; "
		later = clock + "UPDATE t SET m = 1 WHERE id = 1"
	)
	u := newLiveTrial(t)
	for _, c := range []struct{ format, input string }{{"STATEMENT", "backup"}, {"ROW", "backup"}, {"ROW", "source"}} {
		u.open("CREATE TABLE t (id INT PRIMARY KEY, n INT, m INT, at TIMESTAMP NULL ON UPDATE NOW(), wall DATETIME ON UPDATE NOW());" +
			"INSERT INTO t (id) VALUES (1), (2)")
		u.flush()
		start := u.write(c.format, clock+"UPDATE t SET n = 0")
		u.write(c.format, later)
		u.sql("SET sql_log_bin = 0; USE control; " + later)
		u.archive()

		u.sql(u.undoFrom(c.input, start))
		assert.Equal(t, u.rows("control"), u.rows("live"), c)
	}
}
