//go:build trials

package dump

import (
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func (s *server) application(t *testing.T) string {
	out, err := command(t, "mariadb-dump", "mysqldump", "--user=root", "--socket="+s.socket, "--routines", "--events", "--skip-comments", "--databases", "shop").Output()
	require.NoError(t, err)
	return string(out)
}

// TestMySQLApplication: after the dump, a new server has what the old one had. Without a table, its dump still loads, and then fails.
func TestMySQLApplication(t *testing.T) {
	if *mySQLDir == "" {
		t.Skip("needs -mysql: see docs/dev/trials-dump.md")
	}
	dataDir := t.TempDir() + "/data"
	s := startServer(t, dataDir)
	_, rejection := s.load(t, []string{"testdata/mysql_application.sql"})
	require.Empty(t, rejection)
	want := s.application(t)
	s.stop(t)
	whole, _ := runDump(t, dataDir)
	require.NoError(t, os.Remove(dataDir+"/shop/orders.ibd"))
	rest, messages := runDump(t, dataDir)
	assert.Contains(t, messages, "skipped trigger shop.stamp")

	target := startServer(t, t.TempDir()+"/target")
	defer target.stop(t)
	_, rejection = target.load(t, whole)
	require.Empty(t, rejection)
	assert.Equal(t, want, target.application(t))
	target.pairs(t, "DROP DATABASE shop")
	loaded, rejection := target.load(t, rest)
	assert.Equal(t, len(rest)-1, loaded)
	assert.Contains(t, rejection, partialLoad)
}

// Another variable imitates the strict mode of Percona XtraDB Cluster.
func TestMySQLStrictModeKeepsRequiringKeys(t *testing.T) {
	if *mySQLDir == "" {
		t.Skip("needs -mysql: see docs/dev/trials-dump.md")
	}
	u := newLiveTrial(t)
	u.open("CREATE TABLE t (id INT PRIMARY KEY); INSERT INTO t VALUES (1)")
	u.write("ROW", "CREATE TABLE k (id INT); ALTER TABLE t ADD n INT")
	point := u.write("ROW", "DROP TABLE t, k")
	u.archive()
	u.sql("SET GLOBAL sql_require_primary_key = ON")
	u.sql(u.dump(point, "--table", "live.k", "--into", "copy"))

	strict := strings.NewReplacer("pxc_strict_mode", "default_storage_engine", "ENFORCING", "InnoDB")
	u.sql(strict.Replace(u.dump(point, "--table", "live.t", "--into", "copy")))
	output, _ := u.client(strict.Replace(u.dump(point, "--table", "live.k", "--into", "copy2")))
	assert.Contains(t, output, "ERROR 3750")
}

func TestMySQLRoutineWithBackslashes(t *testing.T) {
	if *mySQLDir == "" {
		t.Skip("needs -mysql: see docs/dev/trials-dump.md")
	}
	dataDir := t.TempDir() + "/data"
	s := startServer(t, dataDir)
	s.pairs(t, "CREATE DATABASE shop")
	s.pairs(t, `CREATE FUNCTION shop.f() RETURNS TEXT NO SQL RETURN /* C:\dir */ CONCAT('^\d+\.\\w\_\é', "\s\n")`)
	want := s.pairs(t, "SELECT shop.f(), ''")
	s.stop(t)
	files, _ := runDump(t, dataDir)

	s = startServer(t, dataDir)
	defer s.stop(t)
	s.pairs(t, "DROP DATABASE shop")
	_, rejection := s.load(t, files)
	require.Empty(t, rejection)
	assert.Equal(t, want, s.pairs(t, "SELECT shop.f(), ''"))
}

// TestMySQLCounters: a loaded table does not hand out the IDs of deleted rows again, unless a schema change has freed them.
func TestMySQLCounters(t *testing.T) {
	if *mySQLDir == "" {
		t.Skip("needs -mysql: see docs/dev/trials-dump.md")
	}
	histories := map[string]struct{ options, later string }{
		"plain":         {},
		"partitioned":   {options: "PARTITION BY HASH (id) PARTITIONS 3"},
		"subpartitions": {options: "PARTITION BY RANGE (id) SUBPARTITION BY HASH (id) SUBPARTITIONS 2 (PARTITION a VALUES LESS THAN MAXVALUE)"},
		"large":         {later: "INSERT INTO @ VALUES (1 << 40); DELETE FROM @"},
		"lowered":       {later: "ALTER TABLE @ AUTO_INCREMENT = 5"},
		"used_again":    {later: "ALTER TABLE @ AUTO_INCREMENT = 5; INSERT INTO @ VALUES (9); DELETE FROM @"},
		"altered":       {options: "PARTITION BY HASH (id) PARTITIONS 3", later: "ALTER TABLE @ ADD n INT; INSERT INTO @ VALUES (800, 0); DELETE FROM @"},
		"truncated":     {later: "TRUNCATE @"},
	}
	dataDir := t.TempDir() + "/data"
	s := startServer(t, dataDir)
	run := func(table, statements string) {
		for statement := range strings.SplitSeq(statements, "; ") {
			s.pairs(t, strings.ReplaceAll(statement, "@", "shop."+table))
		}
	}

	s.pairs(t, "CREATE DATABASE shop")
	for table, h := range histories {
		run(table, "CREATE TABLE @ (id BIGINT AUTO_INCREMENT PRIMARY KEY) "+h.options+"; INSERT INTO @ VALUES (1), (700); DELETE FROM @ WHERE id > 1")
	}
	s.stop(t) // this stores the counters

	s = startServer(t, dataDir)
	for table, h := range histories {
		if h.later != "" {
			run(table, h.later)
		}
	}
	want := s.application(t)
	require.Contains(t, want, "AUTO_INCREMENT=701")
	s.stop(t)
	files, _ := runDump(t, dataDir)

	s = startServer(t, dataDir)
	defer s.stop(t)
	s.pairs(t, "DROP DATABASE shop")
	_, rejection := s.load(t, files)
	require.Empty(t, rejection)
	assert.Equal(t, want, s.application(t))
}
