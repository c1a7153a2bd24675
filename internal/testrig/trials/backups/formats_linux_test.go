//go:build trials

package backups

import (
	"context"
	"database/sql"
	"flag"
	"fmt"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/internal/testrig/build"
)

var logFormats = flag.Bool("log-formats", false, "run one workload with classic and with .ibb logs; PATH has the programs of MariaDB 12.3 or later")

const (
	inInnoDB = "--binlog-storage-engine=innodb"

	formatSchema = `CREATE DATABASE shop; USE shop;
		CREATE TABLE orders (id INT PRIMARY KEY AUTO_INCREMENT, total INT, note VARCHAR(200));
		CREATE TABLE docs (id INT PRIMARY KEY AUTO_INCREMENT, body LONGBLOB);
		CREATE TABLE visits (id INT PRIMARY KEY AUTO_INCREMENT, page TEXT) ENGINE=MyISAM;
		INSERT INTO orders (total, note) SELECT seq, MD5(seq) FROM seq_1_to_100`
	formatChecksums = "CHECKSUM TABLE shop.orders, shop.docs, shop.visits EXTENDED"

	smallWrite = "INSERT INTO shop.orders (total, note) VALUES (7, UUID());"
	largeWrite = "INSERT INTO shop.docs (body) SELECT REPEAT(MD5(UUID()), 1000) FROM shop.seq_1_to_12;" // more than a log holds
)

// A formatTrial has a server with small logs, and what its tables were at some points.
type formatTrial struct {
	*loadTrial
	folder string
	marks  []formatMark
}

type formatMark struct{ name, gtid, checksums string }

// TestLogFormats compares each command that reads logs with the server's own checksums.
func TestLogFormats(t *testing.T) {
	if !*logFormats {
		t.Skip("it needs MariaDB 12.3 or later in PATH: set -log-formats")
	}
	for name, option := range map[string]string{"classic": "--sync-binlog=1", "innodb": inInnoDB} {
		t.Run(name, func(t *testing.T) {
			server := startPlainServer(t, "mariadbd", option, "--max-binlog-size=256K", "--innodb-buffer-pool-size=32M", "--innodb-log-file-size=16M")
			f := &formatTrial{loadTrial: &loadTrial{plainServer: server}, folder: scratch(t)}
			f.programs = map[string]string{"result": build.ProgramOr(t, *testedProgram)}
			defer keepIfFailed(t, f.folder)

			f.work(t)
			f.archive(t)
			for _, folder := range []string{"physical", "renamed", "logical"} {
				t.Run("verify and rehearse "+folder, func(t *testing.T) { f.rehearse(t, folder) })
			}
			t.Run("dump", f.dumpEachMark)
			t.Run("undo", f.undo)
		})
	}
}

func (f *formatTrial) mark(t *testing.T, name string) {
	gtid := strings.TrimSpace(f.must(t, `$client -NBe "%s SELECT @@last_gtid"`, smallWrite))
	f.marks = append(f.marks, formatMark{name, gtid, f.must(t, `$client -NBe '%s'`, formatChecksums)})
}

func (f *formatTrial) session(t *testing.T, statements string) *sql.DB {
	db := connect(t, f.path("s"))
	t.Cleanup(func() { db.Close() })
	execIn(t, db, statements)
	return db
}

func execIn(t *testing.T, db *sql.DB, statements string) {
	t.Helper()
	_, err := db.ExecContext(t.Context(), statements)
	require.NoError(t, err, statements)
}

func prepareXA(name, writes string) string {
	return fmt.Sprintf("XA START '%[1]s'; %s XA END '%[1]s'; XA PREPARE '%[1]s'", name, writes)
}

func (f *formatTrial) work(t *testing.T) {
	f.run(t, formatSchema)
	f.must(t, `cd %s && mkdir physical logical && mariadb-dump $login -A --master-data=2 > logical/all.sql`, f.folder)

	// Two transactions are open during the physical backup.
	early := f.session(t, prepareXA("early", "UPDATE shop.orders SET total = -1 WHERE id = 1;"))
	long := f.session(t, "BEGIN;"+largeWrite)
	f.must(t, `mariadb-backup $login --backup --target-dir=%s/physical/full`, f.folder)
	execIn(t, early, "XA COMMIT 'early'")
	f.run(t, smallWrite+"FLUSH BINARY LOGS;"+largeWrite)
	execIn(t, long, largeWrite+"COMMIT")
	f.mark(t, "interleaved transactions")

	f.run(t, "BEGIN;"+largeWrite+"ROLLBACK; BEGIN;"+largeWrite+"SAVEPOINT a;"+largeWrite+"ROLLBACK TO a;"+smallWrite+"COMMIT")
	f.run(t, "BEGIN;"+largeWrite+"INSERT INTO shop.visits (page) SELECT REPEAT('v', 9000) FROM shop.seq_1_to_9; COMMIT")
	f.mark(t, "rollbacks and MyISAM")

	kept, dropped := f.session(t, prepareXA("kept", largeWrite)), f.session(t, prepareXA("dropped", smallWrite))
	f.run(t, "FLUSH BINARY LOGS; XA START 'one';"+smallWrite+"XA END 'one'; XA COMMIT 'one' ONE PHASE")
	execIn(t, dropped, "XA ROLLBACK 'dropped'")
	execIn(t, kept, "XA COMMIT 'kept'")
	f.mark(t, "XA")

	f.run(t, "ALTER TABLE shop.orders ADD paid INT DEFAULT 0; CREATE TABLE shop.copy AS SELECT * FROM shop.docs LIMIT 3; DROP TABLE shop.copy")
	f.session(t, "SET gtid_domain_id = 5;"+smallWrite+"DELETE FROM shop.docs ORDER BY id LIMIT 2")
	f.run(t, "SET GLOBAL binlog_row_event_fragment_threshold = 20000;"+largeWrite+"UPDATE shop.docs SET body = LEFT(body, 9 + id % 2 * 30000) LIMIT 5")
	f.run(t, "UPDATE shop.docs SET body = CONCAT(body, 'x') LIMIT 5")
	f.mark(t, "fragments, schema changes and a second domain")

	f.session(t, prepareXA("survivor", smallWrite))
	f.session(t, "BEGIN;"+largeWrite)
	f.run(t, smallWrite)
	f.crash(t)
	f.run(t, "XA COMMIT 'survivor';"+strings.Repeat(smallWrite, 20)+largeWrite)
	f.mark(t, "kill -9")
}

func (f *formatTrial) crash(t *testing.T) {
	require.NoError(t, f.process.Process.Kill())
	require.Error(t, f.process.Wait())
	f.db.Close()
	f.start(t)
}

// archive copies the logs. In the folder "renamed" they are compressed, in the folders of two days, and named in reverse order.
func (f *formatTrial) archive(t *testing.T) {
	f.run(t, "FLUSH BINARY LOGS")
	f.must(t, `cd %s && mkdir -p renamed/2027-01-0{1,2} && cp -al physical/full renamed && n=99 &&
		for log in $($client -NBe 'SHOW BINARY LOGS' | cut -f 1 | head -n -1); do
			cp %s/$log physical && cp physical/$log logical && gzip -1 < physical/$log > renamed/2027-01-0$((n > 92 ? 1 : 2))/saved-$n.gz || exit
			n=$((n - 1))
		done`, f.folder, f.path("data"))
}

var keptRehearsal = regexp.MustCompile(`To connect:\n  (.*)\n(?:.*\n)?To end it.*\n  (.*)\n`)

// restoreTo returns the client of a rehearsal's server.
func (f *formatTrial) restoreTo(t *testing.T, folder, until string) string {
	out := f.must(t, "cd %s && %s restore %s %s --rehearse -o %[5]s && sh %[5]s --keep -- --innodb-buffer-pool-size=32M",
		f.folder, f.programs["result"], folder, until, filepath.Join(t.TempDir(), "rehearse.sh"))
	kept := keptRehearsal.FindStringSubmatch(out)
	require.NotNil(t, kept, out)
	t.Cleanup(func() {
		assert.NoError(t, exec.CommandContext(context.WithoutCancel(t.Context()), "sh", "-c", kept[2]).Run())
	})
	return kept[1]
}

func (f *formatTrial) rehearse(t *testing.T, folder string) {
	out := f.must(t, "cd %s && %s verify --deep %s", f.folder, f.programs["result"], folder)
	last := f.marks[len(f.marks)-1]
	assert.Regexp(t, "Newest restorable point: .*"+last.gtid, out)

	want, until := last, ""
	if folder == "physical" { // the decoder must stop within a log, and before a domain begins
		want, until = f.marks[2], "--until "+f.marks[2].gtid
	}
	client := f.restoreTo(t, folder, until)
	assert.Equal(t, want.checksums, f.must(t, "%s -NBe '%s; XA RECOVER'", client, formatChecksums))
}

func (f *formatTrial) dumpEachMark(t *testing.T) {
	spare := &loadTrial{plainServer: startPlainServer(t, "mariadbd", "--innodb-buffer-pool-size=32M", "--innodb-log-file-size=16M")}
	for i, m := range f.marks {
		folders := []string{"logical", []string{"physical", "renamed"}[i%2]}
		if !slices.Contains(f.options, inInnoDB) { // a classic log has the changes of the early XA transaction before the physical backup
			assert.Contains(t, f.must(t, "! %s dump %s/%s --table shop.orders --until %s", f.programs["result"], f.folder, folders[1], m.gtid), "prepared before the backup")
			folders = folders[:1]
		}

		for _, folder := range folders {
			t.Run(m.name+" "+folder, func(t *testing.T) {
				spare.run(t, "DROP DATABASE IF EXISTS shop")
				spare.must(t, "%s dump %s/%s --table shop.orders --table shop.docs --until %s | $client", f.programs["result"], f.folder, folder, m.gtid)
				want, _, _ := strings.Cut(m.checksums, "shop.visits") // dump replays no other engine
				assert.Equal(t, want, spare.must(t, "$client -NBe 'CHECKSUM TABLE shop.orders, shop.docs EXTENDED'"))
			})
		}
	}
}

// undo reverses a mistake that is larger than a log, from the data directory of the running server.
func (f *formatTrial) undo(t *testing.T) {
	const sums = `$client -NBe 'CHECKSUM TABLE shop.%s EXTENDED'`
	docs := f.must(t, sums, "docs")
	mistake := strings.TrimSpace(f.must(t, `$client -NBe "UPDATE shop.docs SET body = 'oops'; SELECT @@last_gtid"`))
	f.run(t, smallWrite+"FLUSH BINARY LOGS")
	orders := f.must(t, sums, "orders")

	assert.Regexp(t, mistake+`  shop.docs: \d+ updated`, f.must(t, "%s transactions %s", f.programs["result"], f.path("data")))
	f.must(t, "cd %s && %s undo %s --at %s --out undo && $client < undo/undo.sql", f.folder, f.programs["result"], f.path("data"), mistake)
	assert.Equal(t, docs, f.must(t, sums, "docs"))
	assert.Equal(t, orders, f.must(t, sums, "orders"))
}
