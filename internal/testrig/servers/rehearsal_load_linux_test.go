package servers

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/internal/testrig/build"
	"github.com/lastwrite/lastwrite/internal/testrig/realserver"
)

// The event would add a row at once. The row with the ID 2 has the error value of an ENUM, which loads with a warning.
const rehearsedFarm = `CREATE DATABASE farm; CREATE DATABASE barn; USE farm; SET sql_mode = '';
	CREATE TABLE hens (id INT PRIMARY KEY, tag CHAR(4), mood ENUM('calm', 'loud'), twice INT AS (id * 2) VIRTUAL);
	INSERT INTO hens (id, tag, mood) VALUES (1, 'abcd', 'calm'), (2, 'efgh', 'none');
	INSERT INTO hens (id, tag, mood) SELECT seq, 'ijkl', 'loud' FROM seq_3_to_200; UPDATE hens SET tag = 'last' WHERE id = 200;
	CREATE TABLE eggs (n INT); CREATE TABLE barn.bales (id INT PRIMARY KEY); INSERT INTO barn.bales VALUES (1);
	CREATE EVENT lay ON SCHEDULE EVERY 1 SECOND DO INSERT INTO farm.eggs VALUES (1)`

// farmJobs write the backups, and then the logs that continue them. The arguments are those of a client.
const farmJobs = `mkdir whole each one cut logged physical
	mariadb-dump "$@" -A --events --master-data=2 > whole/all.sql
	for db in farm barn; do mariadb-dump "$@" --events $db > each/$db.sql; done
	sed "s/'last'/'longer'/" whole/all.sql > cut/all.sql
	cp whole/all.sql logged
	mariadb-dump "$@" --events --master-data=2 farm > one/farm.sql
	mariadb-backup "$@" --backup --datadir="$0" --target-dir="$PWD/physical/full"
	mariadb "$@" -e "INSERT IGNORE INTO farm.hens (id, tag) VALUES (201, 'longer'); FLUSH BINARY LOGS"
	cp "$0"/*bin*.0* one
	mariadb "$@" -e "CREATE EVENT farm.again ON SCHEDULE EVERY 1 SECOND DO INSERT INTO farm.eggs VALUES (2); FLUSH BINARY LOGS"
	for folder in logged physical; do cp "$0"/*bin*.0* $folder; done`

func TestRehearsalsOfALiveServer(t *testing.T) {
	fixtures.Program(t, "mariadb-dump")
	fixtures.Program(t, "mariadb-backup")
	node := realserver.Available(t).NewCluster(t, 1, realserver.Options{Binlog: true}).Nodes[0]
	require.NoError(t, node.Bootstrap(t.Context()))
	source := cutTrial{t, node, t.TempDir(), build.LocalProgramOr(t, "")}
	source.sql(rehearsedFarm)
	source.shell(farmJobs)
	require.NoError(t, node.Stop(t.Context()))

	for folder, events := range map[string]string{"whole": "1", "each": "1", "logged": "2", "one": "1", "physical": "2"} {
		t.Run("events load and never run: "+folder, func(t *testing.T) {
			query := "SELECT COUNT(*) = " + events + " FROM mysql.event WHERE status <> 'DISABLED'; SELECT COUNT(*) = 0 FROM farm.eggs;" +
				"SELECT COUNT(*) = 0 FROM mysql.global_priv WHERE user LIKE 'lastwrite%'"
			rehearsalOf(t, source, folder).expect(0, "run your query", "--query", query, "--", "--event-scheduler=ON")
		})
	}

	t.Run("a truncated value fails", func(t *testing.T) {
		rehearsalOf(t, source, "cut").expect(1, "column tag: the server truncated or replaced 1 of its values")
	})

	t.Run("a false query fails, and the metrics say so", func(t *testing.T) {
		file := filepath.Join(t.TempDir(), "farm.prom")
		rehearsalOf(t, source, "each").expect(1, "FAILED: your query", "--query", "SELECT COUNT(*) FROM farm.eggs", "--metrics", file)
		metrics, err := os.ReadFile(file)
		require.NoError(t, err)
		assert.Contains(t, string(metrics), "\nlastwrite_rehearsal_status{rehearsal=\"farm\"} 1\n")
		assert.NotContains(t, string(metrics), "restore_seconds")
	})

	t.Run("a wrong option is no fault of the backup", func(t *testing.T) {
		rehearsalOf(t, source, "physical").expect(4, "the server rejects an option", "--", "--no-such-option")
	})
}

// One database sorts before mysql, and one after it.
const viewsOfAnAccount = `CREATE DATABASE barn; CREATE DATABASE yard; CREATE USER app@localhost; GRANT ALL ON *.* TO app@localhost;
	CREATE TABLE barn.bales (id INT PRIMARY KEY); INSERT INTO barn.bales VALUES (1);
	CREATE DEFINER = app@localhost FUNCTION barn.twice(n INT) RETURNS INT DETERMINISTIC RETURN n * 2;
	CREATE DEFINER = app@localhost VIEW barn.doubled AS SELECT barn.twice(id) AS n FROM barn.bales;
	CREATE DEFINER = app@localhost VIEW yard.again AS SELECT barn.twice(n) AS n FROM barn.doubled`

func TestViewsLoadWithTheAccountsOfTheirDump(t *testing.T) {
	fixtures.Program(t, "mariadb-dump")
	node := realserver.Available(t).NewCluster(t, 1, realserver.Options{}).Nodes[0]
	require.NoError(t, node.Bootstrap(t.Context()))
	source := cutTrial{t, node, t.TempDir(), build.LocalProgramOr(t, "")}
	source.sql(viewsOfAnAccount)
	source.shell(`mkdir whole && mariadb-dump "$@" -A --routines > whole/all.sql`)
	require.NoError(t, node.Stop(t.Context()))

	rehearsalOf(t, source, "whole").expect(0, "run your query", "--query", "SELECT n = 4 FROM yard.again")
}
