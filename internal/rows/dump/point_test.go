package dump_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/internal/rows/replay"
	"github.com/lastwrite/lastwrite/internal/testrig/realserver"
)

const shop = "testdata/shop" // see shop.sql

func copyOfShop(t *testing.T) string {
	dir := filepath.Join(t.TempDir(), "shop")
	require.NoError(t, os.CopyFS(dir, os.DirFS(shop)))
	return dir
}

// pointBefore returns the value of --until in the line of a list that has a text.
func pointBefore(t *testing.T, list, text string) string {
	t.Helper()
	m := regexp.MustCompile(`--until (\S+) .*` + regexp.QuoteMeta(text)).FindStringSubmatch(list)
	require.NotNil(t, m, list)
	return m[1]
}

func TestListOfArchivedLogs(t *testing.T) {
	t.Parallel()
	list, _ := run(t, 0, "transactions", shop)
	assert.Equal(t, 8, strings.Count(list, " UTC  "))
	assert.Equal(t, []string{"<== LARGE DELETE", "<== UPDATE ALL", "<== TRUNCATE", "<== DROP"}, regexp.MustCompile(`<== .*`).FindAllString(list, -1))
	assert.NotContains(t, list, "secret")
	list, _ = run(t, 0, "transactions", shop+"/bin.000003", shop+"/bin.000004", "--table", "shop.orders", "--to", "2026-03-01 11:00")
	assert.Equal(t, 1, strings.Count(list, " UTC  "))
	assert.Equal(t, "bin.000003:1257", pointBefore(t, list, "shop.orders: 3 updated"))
	list, _ = run(t, 1, "transactions", shop+"/bin.000002", shop+"/bin.000004")
	assert.Contains(t, list, "GAP: bin.000003 is missing")
	_, refusal := run(t, 4, "transactions", "../../../fixtures/sample/raw-backup.tar.zst")
	assert.Contains(t, refusal, "no binary log")
}

func TestUntilStopsBeforeTheListedTransaction(t *testing.T) {
	t.Parallel()
	list, _ := run(t, 0, "transactions", shop)
	sql, summary := run(t, 0, "dump", shop, "--table", "shop.audit", "--until", pointBefore(t, list, "LARGE DELETE"))
	assert.Contains(t, summary, "151 row changes and 0 schema changes")
	assert.NotRegexp(t, "(?m)^DROP TABLE|orders", sql)
	assert.Regexp(t, `Left out of shop.audit, after the point: .*\d+ rows deleted`, summary)

	beforeDrop := pointBefore(t, list, "<== DROP")
	sql, summary = run(t, 0, "dump", shop, "--table", "shop.orders", "--until", beforeDrop)
	assert.Contains(t, summary, "a copy of shop.customers")
	assert.NotContains(t, sql, "TO `shop`.`customers`")
	sql, _ = run(t, 0, "dump", shop, "--table", "shop.orders,shop.customers", "--until", beforeDrop)
	assert.Less(t, strings.Index(sql, "RENAME TABLE"), strings.Index(sql, "TRIGGER"))
	run(t, 3, "dump", shop, "--table", "shop.typo", "--until", beforeDrop)
}

func TestUntilRefusesGapsAndDamage(t *testing.T) {
	t.Parallel()
	for reason, spoil := range map[string]func(log string) error{
		"bin.000003 is missing":  os.Remove,
		"bin.000003 ends early":  func(log string) error { return os.Truncate(log, 400) },
		"bin.000003 is damaged ": func(log string) error { return os.WriteFile(log, []byte("not a log"), 0o600) },
	} {
		dir := copyOfShop(t)
		require.NoError(t, spoil(filepath.Join(dir, "bin.000003")))
		sql, refusal := run(t, 4, "dump", dir, "--table", "shop.audit", "--until", "bin.000004:654")
		assert.Empty(t, sql)
		assert.Contains(t, refusal, reason)
		assert.Contains(t, refusal, "--until bin.000002:1733")
	}
}

func TestAnUndoBeforeAGapLoadsOnlyOnRequest(t *testing.T) {
	t.Parallel()
	dir, out := copyOfShop(t), filepath.Join(t.TempDir(), "undo")
	list, _ := run(t, 0, "transactions", dir)
	at := pointBefore(t, list, "DELETE FROM customers")
	require.NoError(t, os.WriteFile(filepath.Join(dir, "bin.000006"), []byte("not a log"), 0o600))

	summary, _ := run(t, 1, "undo", dir, "--at", at, "--out", out)
	assert.Regexp(t, `GAP: [^:]*loads\s+nothing`, summary)
	sql, err := os.ReadFile(filepath.Join(out, "undo.sql"))
	require.NoError(t, err)
	head, _, _ := strings.Cut(string(sql), "\nCREATE ")
	assert.Regexp(t, `@lastwrite_allow_partial.*nothing was loaded`, head)
	assert.NotContains(t, stagedUndo(t), "nothing was loaded")
}

func TestAPositionInTwoDifferentLogsIsAmbiguous(t *testing.T) {
	t.Parallel()
	dir := copyOfShop(t)
	require.NoError(t, os.Mkdir(dir+"/db2", 0o700))
	require.NoError(t, os.Rename(dir+"/bin.000004", dir+"/db2/bin.000003"))
	_, refusal := run(t, 4, "dump", dir, "--table", "shop.audit", "--until", "bin.000003:336")
	assert.Contains(t, refusal, "different logs")
}

func TestTableOfAnSQLDump(t *testing.T) {
	t.Parallel()
	file := filepath.Join(copyOfShop(t), "all.sql")
	sql, summary := run(t, 0, "dump", file, "--table", "shop.orders")
	assert.Contains(t, summary, "2 rows in 1 table")
	assert.Regexp(t, "(?s)USE `shop`.*CREATE TABLE `orders`.*\\(2,2,NULL\\);.*TRIGGER noted", sql)
	assert.NotRegexp(t, "DROP |LOCK TABLES|CHANGE MASTER|Ann|blog", sql)
	_, summary = run(t, 0, "dump", file, "--table", "shop.*")
	assert.Regexp(t, "1 trigger, 1 view.*\n.* in 3 tables", summary)

	text, err := os.ReadFile(file)
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(file, []byte("\ufeff"+strings.ReplaceAll(string(text), "\n", "\r\n")), 0o600))
	saved, _ := run(t, 0, "dump", file, "--table", "shop.orders")
	assert.Equal(t, sql, saved)
	require.NoError(t, os.WriteFile(file, text[:strings.Index(string(text), "(2,2,NULL)")], 0o600))
	sql, summary = run(t, 1, "dump", file, "--table", "shop.orders")
	assert.Contains(t, summary, "the dump ends early")
	assert.NotContains(t, sql, "INSERT")
}

// TestTablesAsOfASeqno takes what the trial of standalone servers does not: a Galera node, an archive, a sequence and a history.
func TestALeftOutDefinitionStopsTheLoadBeforeItsFirstChange(t *testing.T) {
	t.Parallel()
	file := filepath.Join(copyOfShop(t), "all.sql")
	text, err := os.ReadFile(file)
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(file, []byte(strings.ReplaceAll(string(text), "`blog`", "`bl\\og`")), 0o600))
	const refusal = `(?s)^(?:[^C]|C[^R])*@lastwrite_allow_partial[^\n]*nothing was loaded.*CREATE TABLE`

	sql, summary := run(t, 1, "dump", file)
	assert.Regexp(t, refusal, sql)
	assert.Contains(t, summary, "before it loads anything")

	out := filepath.Join(t.TempDir(), "tables")
	run(t, 1, "dump", file, "--out", out)
	one, err := os.ReadFile(filepath.Join(out, "shop.orders.sql"))
	require.NoError(t, err)
	assert.Regexp(t, refusal, string(one))

	sql, _ = run(t, 0, "dump", file, "--table", "shop.*")
	assert.NotContains(t, sql, "nothing was loaded")
}

func TestTablesAsOfASeqno(t *testing.T) {
	t.Parallel()
	s := newServer(t, realserver.Options{Binlog: true})
	if !realserver.Available(t).CanBackUp() {
		t.Skip("needs mariadb-backup")
	}
	s.sql(`USE shop; CREATE SEQUENCE numbers INCREMENT BY 0 CACHE 2; CREATE TABLE invoices (id INT PRIMARY KEY DEFAULT NEXTVAL(numbers), n INT);
		CREATE TABLE prices (id INT PRIMARY KEY, n INT) WITH SYSTEM VERSIONING; CREATE TABLE draft (id INT PRIMARY KEY, n INT);
		CREATE TRIGGER doubled BEFORE INSERT ON draft FOR EACH ROW SET NEW.n = 2 * NEW.n;
		INSERT INTO invoices (n) VALUES (1); INSERT INTO prices VALUES (1, 1); INSERT INTO draft VALUES (1, 1)`)
	home := filepath.Join(s.node.Home, "backup")
	require.NoError(t, s.node.Backup(t.Context(), home))
	s.sql(`USE shop; INSERT INTO invoices (n) VALUES (2), (3), (4); UPDATE prices SET n = 2; RENAME TABLE draft TO orders; INSERT INTO orders VALUES (2, 2)`)
	const state = "USE shop; SELECT * FROM invoices; SELECT *, row_start FROM prices FOR SYSTEM_TIME ALL ORDER BY n; SELECT * FROM orders; " +
		"SELECT trigger_name, event_object_table FROM information_schema.triggers WHERE trigger_schema = 'shop'"
	want := s.sql(state)
	status, err := s.node.Status(t.Context())
	require.NoError(t, err)
	s.sql("DELETE FROM shop.orders; FLUSH BINARY LOGS")
	require.NoError(t, s.node.Shell(t.Context(), "mkdir kept && tar -cf kept/full.tar -C backup data && cp data/binlog.0* kept"))
	args := []string{"dump", filepath.Join(s.node.Home, "kept"), "--until", status["wsrep_last_committed"], "--table"}

	orders, _ := run(t, 0, append(args, "shop.orders")...)
	_, err = s.node.SQL(t.Context(), orders)
	require.ErrorContains(t, err, "shop.orders exists")
	orders, _ = run(t, 0, append(args, "shop.orders", "--into", "earlier")...)
	assert.Equal(t, "1\t2\n2\t4\n", s.sql(orders+"SELECT * FROM earlier.orders; SELECT * FROM shop.orders"))

	orders, _ = run(t, 0, append(args, "shop.orders")...)
	assert.Equal(t, "1\t2\n2\t4\n3\t6\n", s.sql("DROP TABLE shop.orders;\n"+orders+"INSERT INTO shop.orders VALUES (3, 3); SELECT * FROM shop.orders"))

	all, _ := run(t, 0, append(args, "shop.*")...)
	s.load(all)
	assert.Equal(t, want, s.sql(state))
	assert.Equal(t, "1\n", s.sql("SELECT NEXTVAL(shop.numbers) > MAX(id) FROM shop.invoices"))
	assert.Empty(t, s.sql("SHOW DATABASES LIKE 'lastwrite%'"))
}

func TestLoadOnTwoGaleraNodes(t *testing.T) {
	t.Parallel()
	cluster := realserver.Available(t).NewCluster(t, 2, realserver.Options{})
	require.NoError(t, cluster.Start(t.Context()))
	first, second := &server{t, cluster.Nodes[0]}, &server{t, cluster.Nodes[1]}
	all, _ := run(t, 0, "dump", shop+"/all.sql", "--table", "shop.*")
	first.sql(all)
	const state = "SET wsrep_sync_wait = 15; SELECT * FROM shop.orders; SHOW CREATE TABLE shop.orders; SELECT COUNT(*) FROM information_schema.triggers"

	// A table lock would wait for this transaction, and so would the write of the other node.
	first.sql("UPDATE shop.orders SET note = 'wrong' WHERE id = 1; INSERT INTO shop.customers VALUES (3, 'Cy')")
	session, err := first.node.Connect(t.Context())
	require.NoError(t, err)
	defer session.Close()
	require.NoError(t, session.Exec("BEGIN"))
	require.NoError(t, session.Exec("SELECT * FROM shop.orders WHERE id = 2 FOR UPDATE"))
	orders, _ := run(t, 0, "dump", shop+"/all.sql", "--table", "shop.orders", "--replace")
	_, err = first.node.SQL(t.Context(), orders)
	require.ErrorContains(t, err, replay.AnyServer, "the dump is of another server")
	first.sql(replay.AnyServer + ", lock_wait_timeout = 1;\n" + orders)
	require.NoError(t, session.Exec("ROLLBACK"))
	assert.Equal(t, "0\n", second.sql("SET wsrep_sync_wait = 15; SELECT COUNT(*) FROM shop.orders WHERE note = 'wrong'"))
	assert.Empty(t, second.sql("SET wsrep_sync_wait = 15; SHOW DATABASES LIKE 'lastwrite%'"))

	first.sql("DROP TABLE shop.orders")
	orders, _ = run(t, 0, "dump", shop, "--table", "shop.orders", "--until", "bin.000002:1733")
	want := counterOption.ReplaceAllString(first.sql(orders+state), "")
	first.sql("DROP TABLE shop.orders")
	require.Contains(t, orders, "DIV 2, ', 4194304")
	first.sql(strings.ReplaceAll(orders, "DIV 2, ', 4194304", "DIV 2, ', 1")) // as for a large table
	assert.Equal(t, want, counterOption.ReplaceAllString(second.sql(state), ""))
	assert.Equal(t, first.state(), second.state())
}

// TestReplacementAboveTheLimitOfAWriteSet needs streaming replication for its one transaction.
func TestReplacementAboveTheLimitOfAWriteSet(t *testing.T) {
	t.Parallel()
	cluster := realserver.Available(t).NewCluster(t, 2, realserver.Options{})
	require.NoError(t, cluster.Start(t.Context()))
	first, second := &server{t, cluster.Nodes[0]}, &server{t, cluster.Nodes[1]}
	first.sql("CREATE DATABASE shop; USE shop; CREATE TABLE t (id INT PRIMARY KEY, note TEXT); INSERT INTO t SELECT seq, REPEAT('x', 1000) FROM seq_1_to_3000")
	first.sql("USE shop; CREATE TABLE child (t INT REFERENCES t (id) ON UPDATE SET NULL); INSERT INTO child VALUES (1), (1), (2)")
	file := filepath.Join(t.TempDir(), "shop.sql")
	text, err := exec.CommandContext(t.Context(), "mariadb-dump", append(first.socketArgs(), "--net-buffer-length=100K", "--databases", "shop")...).Output()
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(file, text, 0o600))
	first.sql("UPDATE shop.t SET note = ''; DELETE FROM shop.child WHERE t = 1; SET GLOBAL wsrep_max_ws_size = 1048576")

	const restored = "SET wsrep_sync_wait = 15; SELECT COUNT(*) FROM shop.t WHERE note <> ''"
	sql, _ := run(t, 0, "dump", file, "--table", "shop.*", "--replace")
	_, err = first.node.SQL(t.Context(), sql)
	require.ErrorContains(t, err, "nothing was changed")
	assert.Equal(t, "0\n", second.sql(restored))

	first.sql("SET @lastwrite_fragment_size = 100000;\n" + sql)
	assert.Equal(t, "3000\n", second.sql(restored))
	assert.Equal(t, "3\n", second.sql("SELECT COUNT(*) FROM shop.child"))
}

var counterOption = regexp.MustCompile(` AUTO_INCREMENT=\d+`)

// A write on another node aborts the transaction at any statement. The procedure must not go on outside it.
func TestAbortedReplacementChangesNoRow(t *testing.T) {
	t.Parallel()
	cluster := realserver.Available(t).NewCluster(t, 2, realserver.Options{})
	require.NoError(t, cluster.Start(t.Context()))
	first, second := &server{t, cluster.Nodes[0]}, &server{t, cluster.Nodes[1]}
	first.sql("CREATE DATABASE shop; USE shop; CREATE TABLE t (id INT PRIMARY KEY, price INT, views INT); INSERT INTO t SELECT seq, 1, 0 FROM seq_1_to_2000")
	file := filepath.Join(t.TempDir(), "shop.sql")
	text, err := exec.CommandContext(t.Context(), "mariadb-dump", append(first.socketArgs(), "--databases", "shop")...).Output()
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(file, text, 0o600))
	first.sql("UPDATE shop.t SET price = 0")
	sql, _ := run(t, 0, "dump", file, "--table", "shop.t", "--replace")

	const writer = "SET wsrep_sync_wait = 15;\nDELIMITER ;;\nFOR i IN 1..20 DO SET @id = 1 + FLOOR(RAND() * 1000);\n" +
		"UPDATE shop.t SET views = views + 1 WHERE id = @id; DO SLEEP(0.003); END FOR;;"
	loaded := make(chan error, 1)
	go func() {
		_, err := first.node.SQL(t.Context(), sql)
		loaded <- err
	}()
	for len(loaded) == 0 {
		_, _ = second.node.SQL(t.Context(), writer) // it may lose a conflict itself
	}

	// The writer leaves the upper half alone, so none of its rows is withheld. Those of the lower half are, if it was faster than the load.
	want := "1000\n"
	if err := <-loaded; err != nil && !strings.Contains(err.Error(), "the load has committed; rows withheld: ") {
		require.Regexp(t, "nothing was changed|ERROR 1213", err.Error())
		want = "0\n"
	}
	assert.Equal(t, want, second.sql("SET wsrep_sync_wait = 15; SELECT COUNT(*) FROM shop.t WHERE price = 1 AND id > 1000"))
	assert.Equal(t, first.sql("SET wsrep_sync_wait = 15; CHECKSUM TABLE shop.t"), second.sql("SET wsrep_sync_wait = 15; CHECKSUM TABLE shop.t"))
}

// TestRowsOfADirectoryReachOnlyItsCluster has a second cluster with the same rows, so only the check of the server can stop a load.
func TestRowsOfADirectoryReachOnlyItsCluster(t *testing.T) {
	t.Parallel()
	const rows = "SELECT * FROM shop.t"
	own, other := newServer(t, realserver.Options{}), newServer(t, realserver.Options{})
	for _, s := range []*server{own, other} {
		s.sql("CREATE TABLE shop.t (id INT PRIMARY KEY); INSERT INTO shop.t VALUES (1)")
	}
	kept := own.save("kept")
	own.start()
	own.sql("INSERT INTO shop.t VALUES (2)")
	lost := own.save("lost")
	own.start()

	replacement, _ := run(t, 0, "dump", lost, "--table", "shop.t", "--replace")
	out := t.TempDir()
	require.NoError(t, os.WriteFile(out+"/replace.sql", []byte(replacement), 0o600))
	for _, format := range []string{"sql", "script"} {
		run(t, 0, "extract", "lost="+lost, "kept="+kept, "--node", "lost", "--not-in", "kept", "--format", format, "--out", filepath.Join(out, format))
	}

	for _, line := range []string{`"$@" <replace.sql`, `"$@" <sql/replay.sql`, `sh script/replay.sh "$@"`} {
		load := func(s *server, options ...string) string {
			s.sql("DELETE FROM shop.t WHERE id = 2")
			cmd := exec.CommandContext(t.Context(), "sh", slices.Concat([]string{"-c", line, "sh"}, s.node.Client(), options)...)
			cmd.Dir = out
			screen, _ := cmd.CombinedOutput() // the rows decide
			return string(screen)
		}

		assert.Contains(t, load(other), replay.AnyServer, line)
		assert.Equal(t, "1\n", other.sql(rows+"; SHOW TABLES IN mysql LIKE 'lastwrite%'"), line)
		load(other, "--force")
		assert.Equal(t, "1\n", other.sql(rows), line)

		screens := load(own) + load(other, "--init-command="+replay.AnyServer)
		assert.Equal(t, "1\n2\n1\n2\n", own.sql(rows)+other.sql(rows), screens)
	}
}
