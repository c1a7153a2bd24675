package servers

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/internal/testrig/build"
	"github.com/lastwrite/lastwrite/internal/testrig/realserver"
)

// rehearsalOf writes the script for a folder of a trial.
func rehearsalOf(t *testing.T, source cutTrial, folder string) rehearsal {
	r := rehearsal{t, source.dir, filepath.Join(t.TempDir(), "rehearse.sh"), t.TempDir()}
	out, err := exec.CommandContext(t.Context(), source.program, "restore", filepath.Join(r.input, folder), "--rehearse", "-o", r.script).CombinedOutput()
	require.NoError(t, err, "%s", out)
	return r
}

const talliedTables = `CREATE DATABASE w; USE w;
	CREATE TABLE plain (id INT PRIMARY KEY, u INT UNIQUE, v INT); INSERT INTO plain SELECT seq, seq, seq FROM seq_1_to_4;
	CREATE TABLE parent (id INT PRIMARY KEY); INSERT INTO parent VALUES (1), (2);
	CREATE TABLE child (id INT PRIMARY KEY, p INT, FOREIGN KEY (p) REFERENCES parent (id) ON DELETE CASCADE); INSERT INTO child VALUES (1, 1);
	CREATE TABLE audit (id INT); CREATE TRIGGER t AFTER INSERT ON parent FOR EACH ROW INSERT INTO audit VALUES (NEW.id);
	CREATE TABLE parts (id INT PRIMARY KEY) PARTITION BY HASH (id) PARTITIONS 2; INSERT INTO parts VALUES (1);
	CREATE TABLE versioned (id INT) WITH SYSTEM VERSIONING; INSERT INTO versioned VALUES (1);
	CREATE TABLE emptied (id INT); INSERT INTO emptied VALUES (1)`

// The folder plain has only writes for which the server's counters are exact. In mixed, a statement writes audit through the trigger.
const talliedJobs = `mkdir plain
	mariadb-backup "$@" --backup --datadir="$0" --target-dir="$PWD/plain/full"
	cp -r plain all && cp -r plain mixed
	mariadb "$@" w -e "UPDATE plain SET v = 0; INSERT INTO parent VALUES (3); FLUSH BINARY LOGS"
	cp "$0"/*bin*.0* plain
	mariadb "$@" w -e "REPLACE INTO plain VALUES (1, 2, 9); INSERT INTO plain VALUES (4, 4, 0), (5, 5, 5) ON DUPLICATE KEY UPDATE v = v + 1;
		BEGIN; DELETE FROM plain; ROLLBACK; INSERT INTO child VALUES (2, 2); DELETE FROM parent WHERE id = 1; UPDATE parts SET id = 2;
		DELETE FROM versioned; INSERT INTO emptied VALUES (2); TRUNCATE emptied; FLUSH BINARY LOGS"
	cp "$0"/*bin*.0* all
	mariadb "$@" w -e "SET wsrep_on = OFF, binlog_format = STATEMENT; INSERT INTO parent VALUES (4); FLUSH BINARY LOGS"
	cp "$0"/*bin*.0* mixed`

// losingDecoder omits the row events of the statement that starts with $LOSE, and succeeds.
const losingDecoder = `#!/bin/sh
PATH=${PATH#*:} mariadb-binlog "$@" | awk -v start="#Q> $LOSE" 'index($0, start) == 1 { is_next = 1 }
	is_next && /^BINLOG/ { skips = 1 } !skips { print } skips && /;$/ { skips = is_next = 0 }'
`

func TestRehearsalsCompareRowsWithTheLogs(t *testing.T) {
	fixtures.Program(t, "mariadb-backup")
	source := newCutTrial(t)
	source.sql(talliedTables)
	source.shell(talliedJobs)
	require.NoError(t, source.node.Stop(t.Context()))

	rehearsalOf(t, source, "all").expect(0, "4 with the expected number of rows, 3 not compared")
	rehearsalOf(t, source, "mixed").expect(0, "0 with the expected number of rows, 7 not compared")

	r := rehearsalOf(t, source, "plain")
	programs := t.TempDir()
	require.NoError(t, os.WriteFile(filepath.Join(programs, "mariadb-binlog"), []byte(losingDecoder), 0o700))
	t.Setenv("PATH", programs+":"+os.Getenv("PATH"))
	for lost, says := range map[string]string{
		"UPDATE plain":       "the server updated or deleted 0 rows, and the logs have 4",
		"INSERT INTO parent": "w.parent has 2 rows, and must have 3",
	} {
		t.Setenv("LOSE", lost)
		r.expect(1, says)
	}

	t.Run("a log that only a server with logging opens", func(t *testing.T) {
		r := rehearsalOf(t, source, "plain")
		r.edit("\tchoose_logging\n", "\techo 'not a log' >data/old.000001; echo /elsewhere/old.000001 >data/old.index; choose_logging\n")
		t.Setenv("LOSE", "nothing")
		r.expect(1, "only without its binary log")
	})
}

// The view a reads from the view z, the child sorts before its parent, and the trigger would add a row to audit.
const tablesOfDirectories = "CREATE DATABASE shop; USE shop; SET sql_mode = 'NO_AUTO_VALUE_ON_ZERO';" +
	"CREATE TABLE parent (id INT PRIMARY KEY, l VARCHAR(9) CHARACTER SET latin1, at TIMESTAMP NULL, b BLOB, twice INT AS (id * 2), e ENUM('a'));" +
	"CREATE TABLE child (id INT AUTO_INCREMENT PRIMARY KEY, p INT, FOREIGN KEY (p) REFERENCES parent (id)); CREATE TABLE `au-dit` (id INT);" +
	"CREATE TRIGGER t AFTER INSERT ON child FOR EACH ROW INSERT INTO `au-dit` VALUES (NEW.id);" +
	"INSERT INTO parent (id, l, at, b, e) VALUES (1, x'fc', '2020-01-01', x'00ff0a5c', 'none'); INSERT INTO child VALUES (0, 1), (5, 1);" +
	"SET NAMES utf8mb4; CREATE TABLE old (t VARCHAR(4) DEFAULT 'a\\n\\tb', e ENUM('0', 'prüfer'), d CHAR(4) DEFAULT 'café', b BINARY(1) DEFAULT x'ff') CHARSET latin1;" +
	"INSERT INTO old (e) VALUES ('prüfer'), ('0'), ('none'), (NULL);" +
	"CREATE TABLE hosts (u UUID, a INET6, b INET4, note TEXT); INSERT INTO hosts VALUES (NULL, NULL, NULL, NULL)," +
	"('123e4567-e89b-12d3-a456-426655440000', '::ff', '10.0.0.1', ',\"::1\",');" +
	"CREATE VIEW z AS SELECT id FROM child; CREATE VIEW a AS SELECT id FROM z"

const stateOfDirectories = "CHECKSUM TABLE shop.child, shop.`au-dit` EXTENDED; SELECT id, HEX(l), at, HEX(b), twice, e + 0 FROM shop.parent;" +
	"SELECT * FROM shop.hosts; SELECT e + 0, HEX(e), HEX(DEFAULT(d)), HEX(DEFAULT(b)) FROM shop.old;" +
	"SELECT * FROM shop.a; SELECT trigger_name FROM information_schema.triggers WHERE trigger_schema = 'shop'"

func TestDirectoriesLoadAndAreRehearsed(t *testing.T) {
	servers, parent := realserver.Available(t), t.TempDir()
	require.NoError(t, os.Chmod(filepath.Dir(parent), 0o755)) // the server writes the rows of --tab, and may be another user
	node := servers.NewCluster(t, 1, realserver.Options{Settings: map[string]string{"secure_file_priv": parent}}).Nodes[0]
	require.NoError(t, node.Bootstrap(t.Context()))
	server := cutTrial{t, node, parent, build.LocalProgramOr(t, "")}
	server.sql(tablesOfDirectories)
	want := server.sql(stateOfDirectories)

	for name, tt := range map[string]struct{ program, job string }{
		"tab":      {"mariadb-dump", `mkdir -m 777 backup/shop && mariadb-dump "$@" --default-character-set=binary --tab="$PWD/backup/shop" shop`},
		"mydumper": {"mydumper", `mydumper -u root -S "$(mariadb "$@" -NBe 'SELECT @@socket')" --triggers --compress -B shop -o backup/night`},
	} {
		t.Run(name, func(t *testing.T) {
			fixtures.Program(t, tt.program)
			source := cutTrial{t, node, filepath.Join(parent, name), server.program}
			require.NoError(t, os.Mkdir(source.dir, 0o755))
			source.shell("mkdir backup && " + tt.job + " && '" + source.program + "' restore backup -o load.sh")

			load := func() (string, int) {
				run := exec.CommandContext(t.Context(), "sh", append([]string{filepath.Join(source.dir, "load.sh")}, source.node.Client()[1:4]...)...)
				out, _ := run.CombinedOutput()
				return string(out), run.ProcessState.ExitCode()
			}
			out, status := load()
			assert.Equal(t, 4, status, out)
			assert.Contains(t, out, "drop or rename these databases first: shop")

			source.sql("DROP DATABASE shop; SET GLOBAL time_zone = '+05:00'")
			out, status = load()
			require.Zero(t, status, out)
			source.sql("SET GLOBAL time_zone = DEFAULT")
			assert.Equal(t, want, source.sql(stateOfDirectories))

			if name == "tab" {
				source.shell(`cp -r backup words && sed -i s/^5/five/ words/shop/child.txt`)
				rehearsalOf(t, source, "words").expect(1, "the rows of shop.`child` do not fit its columns")
				return
			}
			rehearsalOf(t, source, "backup").expect(0, "the same number of rows in each")
		})
	}
}
