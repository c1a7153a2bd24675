package dump_test

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/internal/testrig/cli"
	"github.com/lastwrite/lastwrite/internal/testrig/realserver"
)

// dumpByName writes the dumps of the usual job, which state no CREATE DATABASE. between runs after each.
func (s site) dumpByName(between string, databases ...string) {
	for _, name := range databases {
		s.shell(s.folder, fmt.Sprintf("dump --single-transaction --master-data=2 --routines --events %s > %[1]s.sql", name))
		s.sql(between)
	}
}

// restore drops some databases, and loads the SQL of the command that restore prints. It returns that page.
func (s site) restore(status int, dropped ...string) string {
	s.Helper()
	s.archiveLogs()
	got, page, messages := cli.Run(s.T, "restore", s.folder)
	require.Equal(s, status, got, "%s%s", page, messages)

	command := regexp.MustCompile(`\nlastwrite (dump .*) \| mariadb\n`).FindSubmatch(page)
	require.NotNil(s, command, "%s", page)
	sql, _ := run(s.T, 0, strings.Fields(string(command[1]))...)

	script := filepath.Join(s.TempDir(), "rehearse.sh")
	_, _, messages = cli.Run(s.T, "restore", s.folder, "--rehearse", "-o", script)
	rehearsal, err := os.ReadFile(script)
	require.NoError(s, err, messages)
	assert.Contains(s, string(rehearsal), string(command[1])+" >")

	s.sql("SET foreign_key_checks = 0; DROP DATABASE " + strings.Join(dropped, "; DROP DATABASE "))
	s.pipe(sql)
	return strings.Join(strings.Fields(string(page)), " ")
}

func TestTheRestoreOfEachDatabaseGivesTheSource(t *testing.T) {
	t.Parallel()
	s := newSite(t, realserver.Options{Binlog: true})
	names := []string{"people", "store", "totals", "young"}
	state := func() string {
		return s.shell(".", "dump --routines --events --skip-comments --databases "+strings.Join(names, " "))
	}

	for _, format := range []string{"MIXED", "ROW"} {
		s.folder = t.TempDir()
		s.sql("RESET MASTER; SET GLOBAL binlog_format = " + format)
		s.shell(".", "mariadb --comments < testdata/job_before.sql")
		s.dumpByName(`INSERT INTO people.users (name) VALUES ('late'); UPDATE store.orders SET cents = 1 WHERE id = 0;
			CREATE OR REPLACE TABLE people.report (n INT); INSERT INTO people.report VALUES (1)`, names[:3]...)
		s.shell(".", "mariadb --comments --default-character-set=utf8mb4 < testdata/job_after.sql")

		want := state()
		page := s.restore(0, names...)
		assert.Equal(t, want, state(), format)
		assert.Regexp(t, "store.notes.* assumed .*utf8mb4_unicode_ci.* history of store.", page)
		assert.Equal(t, "2\n9", strings.TrimSpace(s.sql("SELECT cents FROM store.prices FOR SYSTEM_TIME ALL WHERE id = 1 ORDER BY row_start")), format)
		s.sql("SET foreign_key_checks = 0; DROP DATABASE " + strings.Join(names, "; DROP DATABASE "))
	}
}

func TestADatabaseThatCannotBeReplayedIsRestoredAsFarAsPossible(t *testing.T) {
	t.Parallel()
	s := newSite(t, realserver.Options{Binlog: true})
	s.sql(`SET GLOBAL binlog_format = MIXED; CREATE DATABASE aged; CREATE DATABASE hits; CREATE DATABASE mixed CHARACTER SET utf8mb4; CREATE DATABASE whole;
		CREATE TABLE aged.t (n INT) WITH SYSTEM VERSIONING; INSERT INTO aged.t VALUES (1); CREATE TABLE hits.t (n INT) ENGINE = MyISAM;
		CREATE TABLE mixed.t (n INT) CHARSET latin1; CREATE TABLE mixed.u (n INT); CREATE TABLE whole.t (n INT)`)
	names := []string{"aged", "hits", "mixed", "whole"}
	s.dumpByName("DO 0", names...)
	s.sql(`INSERT INTO hits.t VALUES (1); INSERT INTO mixed.t VALUES (2); CREATE TABLE mixed.v (name TEXT); INSERT INTO mixed.t VALUES (3);
		INSERT INTO whole.t VALUES (4); UPDATE aged.t SET n = YEAR(row_start)`)

	page := s.restore(1, names...)
	assert.Regexp(t, "lacks changes of aged, hits and mixed .* reads the history of aged.t.* changes of hits.t are lost.* collation of its database", page)
	const rows = "SELECT GROUP_CONCAT(n) FROM (SELECT n FROM aged.t UNION ALL SELECT n FROM hits.t UNION ALL SELECT n FROM mixed.t UNION ALL SELECT n FROM whole.t) t"
	assert.Equal(t, "1,2,4", strings.TrimSpace(s.sql(rows)))

	definition := filepath.Join(t.TempDir(), "databases.sql")
	require.NoError(t, os.WriteFile(definition, []byte("CREATE DATABASE mixed CHARACTER SET utf8mb4;\n"), 0o600))
	sql, _ := run(t, 0, "dump", s.folder, "--table", "mixed.*", "--until", "end", "--definition", definition)
	s.sql("DROP DATABASE mixed")
	s.pipe(sql)
	assert.Regexp(t, `(?s)^5\s.*CHARSET=utf8mb4`, s.sql("SELECT SUM(n) FROM mixed.t; SHOW CREATE TABLE mixed.v"))
}

func TestDefinitionsOfADumpInAnotherCharacterSetStayAsTheyWere(t *testing.T) {
	t.Parallel()
	s := newSite(t, realserver.Options{Binlog: true})
	s.sql(`SET NAMES utf8mb4; CREATE DATABASE old;
		CREATE TABLE old.t (e ENUM('prüfer'), d CHAR(4) DEFAULT 'café', u CHAR(1) CHARSET utf8mb4 DEFAULT '日') CHARSET latin1;
		INSERT INTO old.t (e, u) VALUES ('prüfer', 'a')`)
	const state = "SELECT HEX(e), HEX(d), HEX(DEFAULT(d)), HEX(DEFAULT(u)) FROM old.t"
	want := s.sql(state)

	for _, charset := range []string{"binary", "latin1"} {
		s.shell(s.folder, "dump --default-character-set="+charset+" --databases old > old.sql")
		sql, _ := run(t, 0, "dump", s.folder)
		s.sql("DROP DATABASE old")
		s.pipe(sql)
		assert.Equal(t, want, s.sql(state), charset)
	}
}

func TestNoPointIsPromisedAtWhichMyISAMLacksChanges(t *testing.T) {
	t.Parallel()
	s := newSite(t, realserver.Options{Binlog: true})
	s.sql(`CREATE DATABASE forum; CREATE TABLE forum.hits (n INT) ENGINE = MyISAM; INSERT INTO forum.hits VALUES (1);
		CREATE TABLE forum.posts (id INT PRIMARY KEY); CREATE DATABASE shop; CREATE TABLE shop.t (id INT PRIMARY KEY)`)
	s.dumpByName("DO 0", "forum", "shop")
	s.sql("UPDATE forum.hits SET n = 2; INSERT INTO shop.t VALUES (1)")

	page := s.restore(1, "forum", "shop")
	assert.Contains(t, page, "changes of forum.hits are lost")
	assert.NotContains(t, page, "replays")

	_, verdict, _ := cli.Run(t, "verify", s.folder)
	assert.Regexp(t, `(?s)forum.sql: .*\n +the backup of .*shop.sql: .*\n +any point from`, string(verdict))
}

func TestRowsComeBackFromTheDumpsOfSeveralDatabases(t *testing.T) {
	t.Parallel()
	s := newSite(t, realserver.Options{Binlog: true})
	s.sql(clubs)
	s.dumpByName("DO 0", "club", "dues", "mail")
	want := s.sql(rowsOfClubs)
	s.sql("DELETE FROM club.members WHERE id > 3")

	sql, _ := run(t, 0, "dump", s.folder, "--table", "club.*", "--put-back", "missing")
	_, err := s.node.SQL(t.Context(), sql)
	require.ErrorContains(t, err, "cascade into dues.fees; add it to --table")

	all := []string{"dump", s.folder, "--table", "mail.*,dues.*,club.*", "--put-back", "all"}
	for _, flags := range [][]string{nil, {"--until", "2100-01-01 00:00Z", "--or-earlier", "--where", "id > 0"}} {
		sql, _ = run(t, 0, append(all, flags...)...)
		s.pipe(sql)
		assert.Equal(t, want, s.sql(rowsOfClubs))
		s.sql("DELETE FROM club.members WHERE id > 3")
	}
}
