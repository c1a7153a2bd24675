//go:build trials

package dump

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// An output is a kind of SQL that repairs the tables of family.
type output struct {
	name, format, mistake string
	write                 func(u *liveTrial, start string) string
}

func outputs() []output {
	undo := func(u *liveTrial, start string) string {
		sql, _ := u.undo(start, start)
		return sql
	}
	dump := func(flags ...string) func(*liveTrial, string) string {
		return func(u *liveTrial, start string) string { return u.dump(start, flags...) }
	}
	return []output{
		{"staged undo", "STATEMENT", "DELETE FROM p WHERE id < 3", undo},
		{"undo of row events", "ROW", "BEGIN; UPDATE p SET n = 0; UPDATE s SET p = 2; COMMIT", undo},
		{"replace", "STATEMENT", "DELETE FROM p WHERE id < 3", dump("--table", "live.*", "--replace")},
		{"copy", "STATEMENT", "DELETE FROM p WHERE id < 3", dump("--table", "live.p", "--into", "copy")},
		{"dropped table", "STATEMENT", "DROP TABLE c", dump("--table", "live.c")},
	}
}

// cleanUp runs the statements that a load prints if it finds the remains of another one.
func (u *liveTrial) cleanUp(sql string) {
	head, _, isStaged := strings.Cut(sql, "and load again")
	if !isStaged {
		return
	}
	printed, _ := u.client(head+"', '');\n", "--skip-column-names")
	u.sql(strings.Join(regexp.MustCompile(`(?m)^(DROP|SET foreign_key_checks) .*;$`).FindAllString(printed, -1), "\n"))
}

// TestFailedLoadsHarmNoLiveRow loads each kind of output in the ways that fail, then as it should be, and then once more.
func TestFailedLoadsHarmNoLiveRow(t *testing.T) {
	t.Parallel()
	shared := newLiveTrial(t)
	shared.sql("CREATE USER owner@localhost; GRANT ALL ON live.* TO owner@localhost")
	for _, o := range outputs() {
		t.Run(o.name, func(t *testing.T) {
			u := shared.in(t)
			u.open(family)
			u.write("STATEMENT", "UPDATE p SET n = n + 10, at = at")
			want := u.rows("live")
			start := u.write(o.format, o.mistake)
			u.archive()
			sql := o.write(u, start)

			before := u.rows("live")
			assertUnchanged := func(how string) {
				t.Helper()
				u.cleanUp(sql)
				require.Equal(t, before, u.rows("live"), how)
				require.Empty(t, u.ownObjects(), how)
			}
			u.loadAsOwner(sql, assertUnchanged)
			u.loadInterrupted(sql, assertUnchanged)
			u.loadPastAnError(sql, assertUnchanged)

			// This load ends just after its commit, if it has anything left to do.
			head, _, _ := strings.Cut(sql, "\nDROP DATABASE IF EXISTS")
			u.sql(head)
			saved := u.source.contents(t, "live", savedCopy.MatchString)
			u.cleanUp(sql)
			assert.Equal(t, saved, u.source.contents(t, "live", savedCopy.MatchString))
			if o.name != "copy" {
				require.Equal(t, want, u.rows("live"))
			}

			// The application now does on purpose what the mistake did.
			u.sql("USE live; DELETE FROM c WHERE id = 1; UPDATE p SET n = 0 WHERE id = 1")
			before = u.rows("live")
			for _, options := range [][]string{nil, {"--force"}} {
				printed, _ := u.client(sql, options...)
				assert.Contains(t, printed, "ERROR")
				require.Equal(t, before, u.rows("live"), "a second load %s", options)
			}
		})
	}
}

// loadAsOwner uses an account that can neither create a stage nor run row events, in a client that continues after errors.
func (u *liveTrial) loadAsOwner(sql string, assertUnchanged func(string)) {
	file := filepath.Join(u.dir, "load.sql")
	require.NoError(u, os.WriteFile(file, []byte(sql), 0o600))

	for how, input := range map[string]string{"--force": sql, "source": "source " + file + "\n"} {
		printed, _ := u.client(input, "--user=owner", "--force", "--loose-commands", "live")
		assert.Contains(u, printed, "denied")
		assertUnchanged("the owner's load with " + how)
	}
}

// loadInterrupted ends the input at some places before its last change, and kills a load that waits for a row.
func (u *liveTrial) loadInterrupted(sql string, assertUnchanged func(string)) {
	const cuts = 5
	last := regexp.MustCompile(`(?m)^(CALL \w+\.apply_changes|DELIMITER ;;\nRENAME|PREPARE before_commit)`).FindStringIndex(sql)[0]
	for i := range cuts {
		end := strings.LastIndex(sql[:last*(i+1)/cuts], "\n")
		_, _ = u.client(sql[:end])
		assertUnchanged(fmt.Sprint("an input that ends at byte ", end))
	}
	if strings.Contains(sql, "RENAME TABLE") {
		return
	}

	// The load changes other rows before it waits for these.
	lock := "UPDATE live.s SET p = p"
	if !strings.Contains(sql, "apply_changes") {
		lock = "UPDATE live.p SET n = n WHERE id = 1"
	}
	for _, kill := range []string{"KILL QUERY", "KILL CONNECTION"} {
		u.killWaitingLoad(sql, lock, kill)
		assertUnchanged(kill)
	}
}

// killWaitingLoad kills a load once it has changed rows, and waits for those of a locking statement.
func (u *liveTrial) killWaitingLoad(sql, lock, kill string) {
	defer u.hold("ROLLBACK") // also after a failure: the next test drops these tables
	u.hold("BEGIN", lock)
	earlierConnection := strings.TrimSpace(u.sql("SELECT CONNECTION_ID()"))

	ended := make(chan struct{})
	go func() {
		defer close(ended)
		_, _ = u.client("SET innodb_lock_wait_timeout = 2;\n"+sql, "--force")
	}()

	// innodb_trx is a cache, which may still show the previous load.
	var waiting [][2]string
	require.Eventually(u, func() bool {
		waiting = u.source.pairs(u.T, "SELECT trx_mysql_thread_id, '' FROM information_schema.innodb_trx "+
			"WHERE trx_state = 'LOCK WAIT' AND trx_rows_modified > 0 AND trx_mysql_thread_id > "+earlierConnection)
		return len(waiting) > 0
	}, time.Minute, 150*time.Millisecond)

	u.sql(kill + " " + waiting[0][0])
	<-ended
}

// hold runs statements in the session that stays open.
func (u *liveTrial) hold(statements ...string) {
	for _, statement := range statements {
		_, err := u.session.ExecContext(u.Context(), statement)
		require.NoError(u, err)
	}
}

// loadPastAnError lets one statement fail, in a client that continues.
func (u *liveTrial) loadPastAnError(sql string, assertUnchanged func(string)) {
	for _, statement := range []string{"\nINSERT INTO `p`", "\nUPDATE p SET", "\nBINLOG '", "'INSERT INTO `live`.`p_replaced", "\nINSERT INTO `c`"} {
		at := strings.LastIndex(sql, statement)
		if at < 0 {
			continue
		}
		printed, _ := u.client(sql[:at+1]+"broken "+sql[at+1:], "--force")
		assert.Contains(u, printed, "ERROR")
		assertUnchanged("an error in " + statement)
	}
}

// The server poses as a Galera node, and the first load ends where a conflict would end it.
func TestARetryNeedsNoSecondStage(t *testing.T) {
	t.Parallel()
	u := newLiveTrial(t)
	sql := u.prepare(liveCase{tables: family + keyless, mistake: []string{"BEGIN; DELETE FROM p WHERE id < 3; DELETE FROM k; COMMIT"}})
	retry, err := os.ReadFile(filepath.Join(u.dir, "undo", "retry.sql"))
	require.NoError(t, err)
	assertRefused := func(reason string) {
		before := u.rows("live")
		printed, _ := u.client(string(retry), "--force")
		assert.Contains(t, printed, reason)
		assert.Equal(t, before, u.rows("live"))
	}
	assertRefused("nothing to retry")

	// Like Galera 3, it has no variable for streaming.
	head := sql[:regexp.MustCompile(`CALL \w+\.apply_changes`).FindStringIndex(sql)[0]]
	u.sql(strings.NewReplacer("SET @galera = (", "SET @galera = 1 OR (", "wsrep_trx_fragment_unit", "absent_variable").Replace(head))
	u.sql("CREATE TRIGGER live.added BEFORE INSERT ON live.p FOR EACH ROW SET NEW.n = 0")
	assertRefused("trigger added")

	u.sql("DROP TRIGGER live.added;\n" + string(retry))
	assert.Equal(t, u.rows("control"), u.rows("live"))
	assert.Len(t, u.ownObjects(), 1, "only the results stay")
	u.sql("DELETE FROM live.k")
	assertRefused("loaded already")
}

func TestWithheldRowsFailTheLoad(t *testing.T) {
	t.Parallel()
	u := newLiveTrial(t)
	const conflict = "UPDATE t SET n = 7 WHERE id = 1"
	for _, c := range []struct {
		later, setting string
		fails          bool
	}{
		{"", "fail_if_withheld = NULL", false}, {conflict, "fail_if_withheld = NULL", true}, {conflict, "fail_if_withheld = 1", true},
		{conflict, "fail_if_withheld = 0", false}, {conflict, "allow_partial = 1", false}, {conflict, "allow_partial = 0", true},
	} {
		sql := u.prepare(liveCase{tables: audited, mistake: []string{"UPDATE t SET n = 0"}, later: c.later})
		output, err := u.plainClient(sql, "--init-command=SET @lastwrite_"+c.setting)
		assert.Equal(t, c.fails, err != nil, output)
		assert.Equal(t, u.rows("control"), u.rows("live"))
		assert.Len(t, u.ownObjects(), 1, "only the results stay")
	}
}

func TestAdviceNamesCommandsThatRun(t *testing.T) {
	t.Parallel()
	u := newLiveTrial(t)
	for _, c := range []struct {
		engine, mistake, edit string
		isAdvised             bool
	}{
		{"InnoDB", "DELETE FROM t", "/^-- CHANGE /d; /gtid/Id", false},
		{"MyISAM", "DELETE FROM t", "", false},
		{"InnoDB", "DROP TABLE t", "", true},
	} {
		u.open("CREATE TABLE t (id INT PRIMARY KEY) ENGINE = " + c.engine + "; INSERT INTO t VALUES (1)")
		u.shell(`rm -rf undo; sed -i "$1" backup/live.sql`, c.edit)
		start := u.write("STATEMENT", c.mistake)
		u.archive()

		screen, messages, _ := u.lastwrite("undo", "backup", "--from", start, "--to", start, "--out", "undo")
		_, _, status := u.lastwrite("dump", "backup", "--table", "live.t", "--until", start)
		assert.Equal(t, c.isAdvised, status == 0, c)
		assert.Equal(t, c.isAdvised, strings.Contains(screen, "lastwrite dump "), screen+messages)
	}

	list, _, _ := u.lastwrite("transactions", "backup")
	assert.Equal(t, *mySQLDir != "", strings.Contains(list, "| mysql\n"), list)
}
