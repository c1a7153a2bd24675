package dump_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/internal/testrig/realserver"
)

// A site is a server without Galera, and its folder of backups.
type site struct {
	*server
	folder string
}

func newSite(t *testing.T, o realserver.Options) site {
	fixtures.Program(t, "mariadb-dump")
	s := site{&server{t, realserver.Available(t).NewCluster(t, 1, o).Nodes[0]}, t.TempDir()}
	require.NoError(t, s.node.StartAlone(t.Context()))
	return s
}

func (s site) dumpEach(databases ...string) {
	for _, name := range databases {
		s.shell(s.folder, fmt.Sprintf("dump --single-transaction --master-data=2 --routines --databases %s > %[1]s.sql", name))
	}
}

func (s site) archiveLogs() {
	s.sql("FLUSH BINARY LOGS")
	s.shell(s.folder, "cp "+filepath.Join(s.node.Dir, "binlog.0*")+" .")
}

// pipe loads SQL through the ordinary client.
func (s site) pipe(sql string) {
	s.Helper()
	dir := s.TempDir()
	require.NoError(s, os.WriteFile(filepath.Join(dir, "load.sql"), []byte(sql), 0o600))
	s.shell(dir, "mariadb < load.sql")
}

func TestViewsFollowTheTablesOfAllDatabases(t *testing.T) {
	t.Parallel()
	s := newSite(t, realserver.Options{Binlog: true})
	s.sql(`CREATE DATABASE board COLLATE utf8mb4_bin; CREATE DATABASE fleet; CREATE DATABASE idle COLLATE latin1_german2_ci; CREATE DATABASE yard;
		CREATE TABLE yard.trucks (id INT PRIMARY KEY); INSERT INTO yard.trucks VALUES (1), (2); CREATE VIEW yard.odd AS SELECT id FROM yard.trucks WHERE id % 2;
		CREATE FUNCTION yard.twice(n INT) RETURNS INT DETERMINISTIC RETURN 2 * n;
		CREATE TABLE fleet.drivers (id INT PRIMARY KEY); INSERT INTO fleet.drivers VALUES (4);
		CREATE VIEW fleet.shifts AS SELECT yard.twice(id) AS n FROM fleet.drivers;
		CREATE VIEW board.total AS SELECT SUM(n + id) AS n FROM fleet.shifts, yard.odd`)
	names := []string{"board", "fleet", "idle", "yard"}
	s.dumpEach(names...)
	s.archiveLogs()

	state := func() string {
		return s.shell(".", "dump --routines --skip-comments --databases "+strings.Join(names, " ")) + s.sql("SELECT * FROM board.total")
	}
	want := state()
	const dropAll = "DROP DATABASE board; DROP DATABASE fleet; DROP DATABASE idle; DROP DATABASE yard"
	for _, flags := range [][]string{nil, {"--until", "end"}} {
		sql, _ := run(t, 0, append([]string{"dump", s.folder}, flags...)...)
		assert.Equal(t, 1, strings.Count(sql, "End of the dump"))
		s.sql(dropAll)
		s.pipe(sql)
		assert.Equal(t, want, state(), flags)

		out := filepath.Join(t.TempDir(), "out")
		_, summary := run(t, 0, append([]string{"dump", s.folder, "--out", out}, flags...)...)
		assert.Contains(t, summary, "views.sql after all databases")
		s.sql(dropAll)
		s.shell(out, "cat */*.sql | mariadb")
		assert.Equal(t, want, state(), flags)
	}
}

func TestEmptyDatabaseOfADataDirectory(t *testing.T) {
	t.Parallel()
	s := newServer(t, realserver.Options{})
	s.sql("CREATE TABLE shop.t (id INT PRIMARY KEY); CREATE DATABASE `new-files` COLLATE latin1_german2_ci")
	dir := s.save("node")

	sql, summary := run(t, 0, "dump", dir, "--table", "shop.*")
	assert.NotContains(t, sql+summary, "new-files")

	sql, _ = run(t, 0, "dump", dir)
	s.start()
	s.load("DROP DATABASE `new-files`;\n" + sql)
	assert.Contains(t, s.sql("SHOW CREATE DATABASE `new-files`"), "latin1_german2_ci")
}

func TestEmptyDatabasesAtAPoint(t *testing.T) {
	t.Parallel()
	s := newSite(t, realserver.Options{Binlog: true})
	s.sql("CREATE DATABASE shop; CREATE TABLE shop.t (id INT PRIMARY KEY); CREATE DATABASE kept; CREATE DATABASE gone")
	s.shell(s.folder, "dump --master-data=2 --all-databases > all.sql")
	s.sql("DROP DATABASE gone; CREATE DATABASE IF NOT EXISTS fresh; CREATE DATABASE later; ALTER DATABASE kept COLLATE latin1_german2_ci")
	s.archiveLogs()

	const databases = "SELECT * FROM information_schema.schemata ORDER BY schema_name"
	want := s.sql(databases)
	sql, _ := run(t, 0, "dump", s.folder, "--until", "end")
	s.pipe("DROP DATABASE shop; DROP DATABASE kept; DROP DATABASE fresh; DROP DATABASE later;\n" + sql)
	assert.Equal(t, want, s.sql(databases))
}

func TestTheAdviceForATableThatTheDumpLacksWorks(t *testing.T) {
	t.Parallel()
	s := newSite(t, realserver.Options{Binlog: true})
	s.sql(`CREATE DATABASE shop; CREATE DATABASE wiki; CREATE TABLE shop.hits (n INT); CREATE TABLE shop.items (n INT); CREATE TABLE wiki.pages (n INT)`)
	whole := site{s.server, t.TempDir()}
	whole.shell(whole.folder, "dump --master-data=2 --ignore-table=shop.hits --all-databases > all.sql")
	s.shell(s.folder, "dump --master-data=2 --ignore-table=shop.hits --databases shop > shop.sql")
	s.dumpEach("wiki")
	s.sql("INSERT INTO shop.hits VALUES (1); INSERT INTO shop.items VALUES (2); INSERT INTO wiki.pages VALUES (3)")
	s.archiveLogs()
	whole.archiveLogs()

	for _, folder := range []string{whole.folder, s.folder} {
		_, refusal := run(t, 4, "dump", folder, "--until", "end")
		assert.Contains(t, refusal, "--until end --table shop.items --table 'wiki.*'\n")
		assert.NotContains(t, refusal, "--rehearse")

		sql, _ := run(t, 0, "dump", folder, "--until", "end", "--table", "shop.items", "--table", "wiki.*")
		s.pipe("DROP DATABASE shop; DROP DATABASE wiki;\n" + sql)
		assert.Equal(t, "2\n3\n", s.sql("SELECT * FROM shop.items; SELECT * FROM wiki.pages"))
	}
}
