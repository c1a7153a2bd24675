package dump_test

import (
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/internal/testrig/realserver"
)

const library = `CREATE DATABASE shop; USE shop;
	CREATE TABLE readers (id INT PRIMARY KEY AUTO_INCREMENT, card CHAR(4) UNIQUE, town CHAR(9), sponsor INT,
		FOREIGN KEY (sponsor) REFERENCES readers (id) ON DELETE CASCADE);
	CREATE TABLE loans (id INT PRIMARY KEY AUTO_INCREMENT, reader INT, days INT, FOREIGN KEY (reader) REFERENCES readers (id) ON DELETE CASCADE);
	CREATE TABLE fines (loan INT, cents INT, FOREIGN KEY (loan) REFERENCES loans (id) ON DELETE CASCADE);
	CREATE TABLE comments (id INT PRIMARY KEY, reader INT, FOREIGN KEY (reader) REFERENCES readers (id) ON DELETE SET NULL);
	INSERT INTO readers VALUES (1, 'a', 'Ulm', NULL), (2, 'b', 'Ulm', NULL), (4, 'd', 'Hof', NULL), (3, 'c', 'Hof', 4);
	INSERT INTO loans SELECT seq, seq % 4 + 1, 7 FROM seq_1_to_8; INSERT INTO fines VALUES (2, 50), (2, 50), (4, 10); INSERT INTO comments VALUES (1, 1), (2, 4)`

const rowsOfLibrary = "SELECT * FROM shop.readers ORDER BY 1; SELECT * FROM shop.loans ORDER BY 1; SELECT * FROM shop.fines ORDER BY 1, 2"

// newLibrary has no binary log, and a dump from before the mistake.
func newLibrary(t *testing.T) site {
	s := newSite(t, realserver.Options{})
	s.sql(library)
	s.shell(s.folder, "dump --single-transaction --databases shop > shop-1.sql")
	return s
}

func (s site) putBack(flags ...string) (output string, err error) {
	s.Helper()
	sql, _ := run(s.T, 0, append([]string{"dump", s.folder}, flags...)...)
	return s.node.SQL(s.Context(), sql)
}

func (s site) leftovers() string { return s.sql("SHOW DATABASES LIKE 'lastwrite%'") }

// printedDump returns the arguments of the dump that a screen advises. They have no spaces.
func printedDump(t *testing.T, screen string) []string {
	t.Helper()
	m := regexp.MustCompile(`lastwrite (dump .*) \| mariadb`).FindStringSubmatch(screen)
	require.NotNil(t, m, screen)
	return strings.Fields(strings.ReplaceAll(m[1], "'", ""))
}

func TestRowsComeBackFromADumpAloneByTheScreens(t *testing.T) {
	t.Parallel()
	s := newLibrary(t)
	const later = `USE shop; INSERT INTO readers VALUES (5, 'e', 'Aue', 1); INSERT INTO loans VALUES (9, 5, 1); UPDATE loans SET days = 14 WHERE id = 4;`
	want := s.sql("BEGIN; " + later + rowsOfLibrary + "; ROLLBACK")

	// The times of dumps have whole seconds. The second one has the mistake.
	time.Sleep(2 * time.Second)
	moment := time.Now().Format(time.RFC3339)
	time.Sleep(2 * time.Second)
	s.sql("DELETE FROM shop.readers WHERE id = 4; " + later)
	s.shell(s.folder, "dump --single-transaction --databases shop > shop-2.sql")
	mistaken := s.sql(rowsOfLibrary)

	_, offer := run(t, 4, "dump", s.folder, "--table", "shop.*", "--until", moment)
	_, screen := run(t, 4, "undo", s.folder, "--table", "shop.*", "--from", moment)
	require.Equal(t, printedDump(t, offer), printedDump(t, screen))
	_, newest := run(t, 4, "undo", s.folder)
	assert.Contains(t, newest, "--choose shop-2 --table 'DB.*' --put-back count")
	assert.NotContains(t, newest, "was not read")
	_, alone := run(t, 4, "undo", s.node.Dir)
	assert.Contains(t, alone, "lastwrite undo BACKUP")
	_, beside := run(t, 4, "undo", s.folder, s.node.Dir, "--table", "shop.*", "--at", moment, "--out", t.TempDir()+"/undo")
	run(t, 0, printedDump(t, beside)...)

	sql, screen := run(t, 0, printedDump(t, screen)...)
	counts := s.sql(sql)
	for _, line := range []string{"shop.readers\t2\t0", "shop.loans\t4\t1", "shop.fines\t2\tno key", "shop.comments\t0\t1", "shop.loans\t4\n"} {
		assert.Contains(t, counts, line)
	}
	assert.Equal(t, mistaken, s.sql(rowsOfLibrary))
	assert.Empty(t, s.leftovers())

	sql, _ = run(t, 0, printedDump(t, screen)...)
	output := s.sql(sql)
	assert.Equal(t, want, s.sql(rowsOfLibrary))
	assert.Equal(t, "1\t1\n2\t4\n", s.sql("SELECT * FROM shop.comments ORDER BY 1"))
	differing := regexp.MustCompile(`shop.loans\t4\t1\t(\S+)`).FindStringSubmatch(output)
	require.NotNil(t, differing, output)
	assert.Equal(t, "backup\t7\nlive\t14\n", s.sql("SELECT lastwrite_action, days FROM "+differing[1]))

	s.sql("UPDATE shop.comments SET reader = NULL WHERE id = 2")
	_, err := s.putBack("--choose", "shop-1", "--table", "shop.comments,shop.loans", "--put-back", "all", "--where", "reader = 4")
	require.NoError(t, err)
	assert.Equal(t, "1\t1\n2\t4\n", s.sql("SELECT * FROM shop.comments ORDER BY 1"))
	assert.Equal(t, want, s.sql(rowsOfLibrary))
}

func TestLinkedRowsGetOnlyTheirClearedReferences(t *testing.T) {
	t.Parallel()
	s := newSite(t, realserver.Options{})
	s.sql(`CREATE DATABASE shop; USE shop;
		CREATE TABLE staff (id INT PRIMARY KEY, site CHAR(3), boss INT, UNIQUE (site, id), FOREIGN KEY (boss) REFERENCES staff (id) ON DELETE SET NULL);
		CREATE TABLE jobs (id INT PRIMARY KEY, site CHAR(3), owner INT, helper INT, note TEXT, changed TIMESTAMP(6) NULL ON UPDATE NOW(6),
			FOREIGN KEY (site, owner) REFERENCES staff (site, id) ON DELETE SET NULL, FOREIGN KEY (helper) REFERENCES staff (id) ON DELETE SET NULL);
		INSERT INTO staff VALUES (3, 'Ulm', NULL), (2, 'Hof', 3), (1, 'Hof', 2);
		INSERT INTO jobs (id, site, owner, helper) VALUES (1, 'Hof', 2, 3), (2, 'Hof', 2, 1), (3, 'Hof', 1, 3), (4, 'Hof', 1, 1)`)
	s.shell(s.folder, "dump --single-transaction --databases shop > shop.sql")
	const rows = "SELECT * FROM shop.staff ORDER BY id; SELECT id, site, owner, helper, note FROM shop.jobs ORDER BY id"
	const later = "USE shop; UPDATE jobs SET note = 'new' WHERE id = 1; UPDATE jobs SET helper = NULL WHERE id IN (2, 4); UPDATE jobs SET helper = 1 WHERE id = 3;"
	want := s.sql("BEGIN; " + later + rows + "; ROLLBACK")
	s.sql("DELETE FROM shop.staff WHERE id > 1; " + later)
	times := s.sql("SELECT changed FROM shop.jobs ORDER BY id")

	_, err := s.putBack("--table", "shop.*", "--put-back", "linked")
	require.NoError(t, err)
	assert.Equal(t, want, s.sql(rows))
	assert.Equal(t, times, s.sql("SELECT changed FROM shop.jobs ORDER BY id"))
}

func TestTheListOfDifferingRowsCountsItsRest(t *testing.T) {
	t.Parallel()
	s := newSite(t, realserver.Options{})
	s.sql("CREATE DATABASE shop; USE shop; CREATE TABLE t (id INT PRIMARY KEY, n INT); INSERT INTO t SELECT seq, 0 FROM seq_1_to_15;" +
		"CREATE TRIGGER noted AFTER INSERT ON t FOR EACH ROW SET @n = 1")
	s.shell(s.folder, "dump --single-transaction --databases shop > shop.sql")
	s.sql("UPDATE shop.t SET n = 1")

	sql, screen := run(t, 0, "dump", s.folder, "--table", "shop.t", "--put-back", "missing")
	assert.Regexp(t, `(?s)@lastwrite_is_loading.*@lastwrite_fire_triggers`, screen)
	assert.Contains(t, s.sql(sql), "and 5 more")
}

func TestNoSelectionLetsATriggerCountARowTwice(t *testing.T) {
	t.Parallel()
	s := newSite(t, realserver.Options{})
	s.sql("CREATE DATABASE shop; USE shop; CREATE TABLE t (id INT PRIMARY KEY); CREATE TABLE total (n INT); CREATE TABLE audit (what TEXT);" +
		"CREATE TABLE relay (n INT); INSERT INTO t VALUES (1); INSERT INTO total VALUES (1);" +
		"CREATE TRIGGER gone AFTER DELETE ON t FOR EACH ROW UPDATE total SET n = n")
	s.shell(s.folder, "dump --single-transaction --databases shop > shop.sql")
	s.sql("USE shop; DELETE FROM t; CREATE TRIGGER relayed AFTER INSERT ON relay FOR EACH ROW UPDATE total SET n = n + 1;" +
		"CREATE PROCEDURE bump() UPDATE total SET n = n + 1;\nDELIMITER //\nCREATE FUNCTION bumped() RETURNS INT DETERMINISTIC BEGIN CALL bump(); RETURN 1; END//")

	sql, screen := run(t, 0, "dump", s.folder, "--table", "shop.t", "--put-back", "missing")
	assert.NotContains(t, screen, "would fire")

	// The backup lacks these triggers, so only the load can judge them.
	const define = "CREATE OR REPLACE TRIGGER shop.added AFTER INSERT ON shop.t FOR EACH ROW "
	sql = "SET @lastwrite_fire_triggers = 1;\n" + sql
	for _, body := range []string{"UPDATE total SET n = n + 1", "CALL bump()", "SET @n = bumped()", "INSERT INTO relay VALUES (1)"} {
		s.sql(define + body)
		_, err := s.node.SQL(s.Context(), sql)
		require.ErrorContains(t, err, "firing is unsafe", body)
	}
	s.sql(define + "INSERT INTO audit VALUES ('update')")
	s.sql(sql)
	assert.Equal(t, "1\n1\nupdate\n", s.sql("USE shop; SELECT * FROM t; SELECT * FROM total; SELECT * FROM audit"))

	s.sql(define + "UPDATE total SET n = n + 1")
	s.shell(s.folder, "dump --single-transaction --databases shop > shop.sql")
	_, screen = run(t, 0, "dump", s.folder, "--table", "shop.t", "--put-back", "missing")
	assert.Contains(t, screen, "@lastwrite_is_loading")
	assert.NotContains(t, screen, "@lastwrite_fire_triggers")
}

func TestALoadNamesMissingDefinersBeforeItChangesAnything(t *testing.T) {
	t.Parallel()
	s := newSite(t, realserver.Options{})
	const account = "CREATE USER app@localhost; GRANT ALL ON shop.* TO app@localhost;"
	s.sql(account + "CREATE DATABASE shop; USE shop; CREATE TABLE t (id INT PRIMARY KEY); INSERT INTO t VALUES (7);" +
		"CREATE DEFINER = app@localhost VIEW a AS SELECT * FROM t; CREATE DEFINER = idle@localhost VIEW c AS SELECT 1; CREATE VIEW b AS SELECT * FROM a")
	s.sql("CREATE USER idle@localhost; GRANT ALL ON shop.* TO idle@localhost")
	s.shell(s.folder, "dump --single-transaction --databases shop > shop.sql")
	s.sql("DROP DATABASE shop; DROP USER app@localhost, idle@localhost")

	sql, _ := run(t, 0, "dump", s.folder)
	_, err := s.node.SQL(s.Context(), sql)
	require.ErrorContains(t, err, "load again: app@localhost'")
	assert.Empty(t, s.sql("SHOW DATABASES LIKE 'shop'"))

	s.sql(account + sql)
	assert.Equal(t, "7\n", s.sql("SELECT * FROM shop.b"))
}

func TestViewsOfATabDirectoryGetTheirFunctionsAndDefiners(t *testing.T) {
	t.Parallel()
	s := newSite(t, realserver.Options{})
	const account = "CREATE USER app@localhost; GRANT ALL ON shop.* TO app@localhost;"
	s.sql(account + "CREATE DATABASE shop; USE shop; CREATE TABLE t (id INT PRIMARY KEY); INSERT INTO t VALUES (7);" +
		"CREATE DEFINER = app@localhost FUNCTION twice(n INT) RETURNS INT DETERMINISTIC RETURN 2 * n;" +
		"CREATE FUNCTION unused() RETURNS INT DETERMINISTIC RETURN 1; CREATE VIEW v AS SELECT twice(id) FROM t")

	// This server may write no files, so the rows are written here.
	s.shell(s.folder, `mkdir shop && dump --no-data --routines --tab=shop shop > shop/job-output.sql && echo 7 > shop/t.txt`)
	s.sql("DROP DATABASE shop; DROP USER app@localhost")

	scripts := t.TempDir()
	run(t, 0, "restore", s.folder, "--rehearse", "-o", scripts+"/rehearse.sh")
	s.shell(scripts, "sh rehearse.sh --query 'SELECT * FROM shop.v'")

	screen, _ := run(t, 0, "restore", s.folder, "-o", scripts+"/load.sh")
	assert.Contains(t, screen, "app@localhost")
	load := "sh load.sh " + strings.Join(s.node.Client()[1:4], " ")
	assert.Contains(t, s.shell(scripts, "! "+load), "app@localhost. Nothing was changed")
	s.sql(account)
	s.shell(scripts, load)
	assert.Equal(t, "14\ntwice\n", s.sql("SELECT * FROM shop.v; SELECT name FROM mysql.proc WHERE db = 'shop'"))
}

func TestUndoOffersACommandThatWorksAmongSeveralFormsOfBackups(t *testing.T) {
	t.Parallel()
	s := newSite(t, realserver.Options{})
	s.sql("CREATE DATABASE shop; CREATE TABLE shop.t (id INT PRIMARY KEY); INSERT INTO shop.t VALUES (7)")
	s.shell(s.folder, "mkdir a b; dump --single-transaction --all-databases > a/all.sql; mariadb -e 'CREATE TABLE shop.u (n INT); DROP TABLE shop.t';"+
		"mariadb -e 'CREATE TABLE shop.t (code CHAR(1) PRIMARY KEY)'; dump --single-transaction --all-databases > b/all.sql")

	_, screen := run(t, 4, "undo", s.folder, "--table", "shop.*", "--from", "2100-01-01 00:00Z")
	require.Contains(t, screen, "several servers")
	run(t, 0, printedDump(t, screen)...)
}

func TestPutBackFollowsItsCondition(t *testing.T) {
	t.Parallel()
	s := newLibrary(t)
	s.sql("DELETE FROM shop.readers")

	for _, condition := range []string{"twon = 'Hof'", "1); DROP DATABASE shop; DO (1"} {
		_, err := s.putBack("--table", "shop.readers", "--put-back", "missing", "--where", condition)
		require.ErrorContains(t, err, "nothing was changed: --where fails for shop.readers")
		assert.Empty(t, s.leftovers())
	}

	_, err := s.putBack("--table", "shop.readers", "--put-back", "missing", "--where", "town = 'Hof' -- only these")
	require.NoError(t, err)
	_, err = s.putBack("--table", "shop.loans", "--put-back", "missing", "--where", "reader IN (SELECT id FROM shop.readers)")
	require.NoError(t, err)
	assert.Equal(t, "3,4\n2,3,6,7\n", s.sql("SELECT GROUP_CONCAT(id ORDER BY id) FROM shop.readers; SELECT GROUP_CONCAT(id ORDER BY id) FROM shop.loans"))
	assert.Empty(t, s.leftovers())
}

func TestPutBackWithholdsWhatWouldHarmLaterWrites(t *testing.T) {
	t.Parallel()
	s := newLibrary(t)
	s.sql("USE shop; DELETE FROM readers WHERE id = 2; INSERT INTO readers VALUES (6, 'b', 'Aue', NULL); UPDATE fines SET cents = 11 WHERE loan = 4")
	want := s.sql(rowsOfLibrary)

	// The card is taken, the loans then lack their reader, and the fine is not missing.
	_, err := s.putBack("--table", "shop.*", "--put-back", "missing")
	require.ErrorContains(t, err, "rows withheld: 4")
	assert.Equal(t, want, s.sql(rowsOfLibrary))

	s.sql("DELETE FROM shop.fines WHERE loan = 2 LIMIT 1")
	_, err = s.putBack("--table", "shop.fines", "--put-back", "all")
	require.NoError(t, err)
	assert.Equal(t, "10\n11\n50\n50\n", s.sql("SELECT cents FROM shop.fines ORDER BY 1"))
}

func TestAWithheldTableWithoutAKeyStopsNoOther(t *testing.T) {
	t.Parallel()
	s := newLibrary(t)
	s.sql("USE shop; DELETE FROM fines WHERE loan = 2 LIMIT 1; INSERT INTO fines VALUES (5, 1); DELETE FROM loans WHERE id = 8")

	_, err := s.putBack("--table", "shop.*", "--put-back", "missing")
	require.ErrorContains(t, err, "the load has committed; rows withheld")
	assert.Equal(t, "8\n1\n10\n50\n", s.sql("SELECT COUNT(*) FROM shop.loans; SELECT cents FROM shop.fines ORDER BY 1"))
}

func TestPutBackFromADataDirectoryOnGalera(t *testing.T) {
	t.Parallel()
	s := site{server: newServer(t, realserver.Options{})}
	s.sql("DROP DATABASE shop; " + library)
	want := s.sql(rowsOfLibrary)
	s.folder = s.save("night")
	s.start()

	s.sql("USE shop; DELETE FROM readers WHERE id = 4; CREATE TRIGGER renew BEFORE INSERT ON loans FOR EACH ROW SET NEW.days = 28")
	_, err := s.putBack("--table", "shop.*", "--put-back", "missing")
	require.ErrorContains(t, err, "the trigger renew of shop.loans would fire")
	assert.Empty(t, s.leftovers())

	s.sql("DROP TRIGGER shop.renew")
	_, err = s.putBack("--table", "shop.*", "--put-back", "missing")
	require.NoError(t, err)
	assert.Equal(t, want, s.sql(rowsOfLibrary))
}

func TestPutBackRefusesOtherFlags(t *testing.T) {
	t.Parallel()
	for flags, refusal := range map[string]string{
		"--where id=1":                                 "needs --put-back",
		"--put-back missing":                           "needs --table",
		"--put-back some --table shop.orders":          "must be count, missing, linked or all",
		"--put-back all --table shop.orders --replace": "cannot be combined",
	} {
		_, message := run(t, 3, append([]string{"dump", shop}, strings.Fields(flags)...)...)
		assert.Contains(t, message, refusal)
	}
}

func TestPutBackLeavesSequencesAlone(t *testing.T) {
	t.Parallel()
	s := newSite(t, realserver.Options{})
	s.sql(`CREATE DATABASE shop; USE shop; CREATE SEQUENCE numbers NOCACHE;
		CREATE TABLE invoices (id INT PRIMARY KEY DEFAULT NEXTVAL(numbers), cents INT); INSERT INTO invoices (cents) VALUES (10), (20)`)
	s.shell(s.folder, "dump --single-transaction --databases shop > shop-1.sql")
	s.sql("INSERT INTO shop.invoices (cents) VALUES (30)")

	for _, selected := range []string{"shop.invoices", "shop.*"} {
		s.sql("DELETE FROM shop.invoices WHERE id = 1")
		sql, screen := run(t, 0, "dump", s.folder, "--table", selected, "--put-back", "missing")
		assert.Equal(t, selected == "shop.*", strings.Contains(screen, "shop.numbers"), screen)

		s.sql(sql)
		assert.Equal(t, "1\t10\n2\t20\n3\t30\n", s.sql("SELECT * FROM shop.invoices ORDER BY 1"))
	}
	assert.Equal(t, "4\n", s.sql("SELECT NEXTVAL(shop.numbers)"))

	_, screen := run(t, 4, "dump", s.folder, "--table", "shop.numbers", "--put-back", "missing")
	assert.Contains(t, screen, "is a sequence")
}
