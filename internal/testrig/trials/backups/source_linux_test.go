//go:build trials

package backups

import (
	"bytes"
	"database/sql"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	_ "github.com/go-sql-driver/mysql"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/cmd/lastwrite/command"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/internal/testrig/realserver"
)

// A state is the content of the source after one transaction.
type state struct {
	seqno     int64
	gtid      string
	time      time.Time
	checksums string

	isSchemaChange bool
}

// A source is the Galera node that is backed up. One client writes, so that its state after each transaction is known.
type source struct {
	t      *testing.T
	node   *realserver.Node
	db     *sql.DB
	random *rand.Rand
	states []state
	extra  []string // tables that come and go
	serial int
}

const schema = `CREATE DATABASE shop; USE shop;
CREATE TABLE orders (id INT PRIMARY KEY AUTO_INCREMENT, amount INT, note VARCHAR(300), KEY (amount));
CREATE TABLE docs (id INT PRIMARY KEY, body LONGTEXT);
CREATE TABLE zipped (id INT PRIMARY KEY, note VARCHAR(300)) ROW_FORMAT=COMPRESSED KEY_BLOCK_SIZE=4;
CREATE TABLE packed (id INT PRIMARY KEY, note VARCHAR(300)) PAGE_COMPRESSED=1;
CREATE TABLE events (id INT PRIMARY KEY, note VARCHAR(300)) PARTITION BY HASH (id) PARTITIONS 2;
CREATE TABLE countries (id INT PRIMARY KEY, note VARCHAR(300)) ENGINE=Aria;
INSERT INTO orders (amount, note) SELECT seq, REPEAT(MD5(seq), 6) FROM seq_1_to_1500;
INSERT INTO docs SELECT seq, REPEAT(MD5(seq), 700) FROM seq_0_to_9;
INSERT INTO countries SELECT seq, MD5(seq) FROM seq_1_to_300;
CREATE VIEW large AS SELECT * FROM orders WHERE amount > 100;`

func newNode(t *testing.T) *realserver.Node {
	t.Helper()
	server := realserver.Available(t)
	if !server.CanBackUp() || os.Geteuid() != 0 {
		t.Skip("needs mariadb-backup, and root")
	}
	t.Log(server.Version)
	options := realserver.Options{Binlog: true, Life: 24 * time.Hour, Settings: map[string]string{"innodb_log_file_size": "16M"}}
	if !strings.Contains(" "+server.Version, " 10.") {
		options.UndoTablespaces = 3 // the default since 11.0
	}
	return server.NewCluster(t, 1, options).Nodes[0]
}

func socketOf(n *realserver.Node) string { return filepath.Join(n.Home, "s") }

func connect(t *testing.T, socket string) *sql.DB {
	t.Helper()
	db, err := sql.Open("mysql", "root@unix("+socket+")/?multiStatements=true")
	require.NoError(t, err)
	db.SetMaxOpenConns(1)
	return db
}

func startSource(t *testing.T, seed uint64) *source {
	t.Helper()
	s := &source{t: t, node: newNode(t), random: rand.New(rand.NewPCG(seed, 1))}
	require.NoError(t, s.node.Bootstrap(t.Context()))
	s.db = connect(t, socketOf(s.node))
	t.Cleanup(func() { s.db.Close() })
	require.NoError(t, s.commit(schema))
	return s
}

// column returns the rows of a query, with the columns of each joined.
func column(db *sql.DB, query string) (lines []string, err error) {
	rows, err := db.Query(query)
	if err != nil {
		return nil, err
	}
	defer rows.Close()
	names, _ := rows.Columns()
	for rows.Next() {
		values := make([]any, len(names))
		for i := range values {
			values[i] = new(sql.NullString)
		}
		if err := rows.Scan(values...); err != nil {
			return nil, err
		}
		var fields []string
		for _, v := range values {
			fields = append(fields, v.(*sql.NullString).String)
		}
		lines = append(lines, strings.Join(fields, " "))
	}
	return lines, rows.Err()
}

// checksums lists the application's tables and views, and the checksums of the tables.
func checksums(db *sql.DB) (string, error) {
	tables, err := column(db, "SHOW TABLES FROM shop")
	if err != nil {
		return "", err
	}
	lines, err := column(db, "CHECKSUM TABLE shop."+strings.Join(tables, ", shop."))
	return strings.Join(lines, "\n"), err
}

// commit runs one transaction or schema change, and records the state after it.
func (s *source) commit(statements string) error {
	_, err := s.db.Exec(statements)
	for err != nil && strings.Contains(err.Error(), "Replication paused") { // a backup blocks schema changes
		time.Sleep(50 * time.Millisecond)
		_, err = s.db.Exec(statements)
	}
	if err != nil {
		return fmt.Errorf("%s: %w", statements, err)
	}
	now := state{time: time.Now(), isSchemaChange: !strings.HasPrefix(statements, "BEGIN")}
	err = s.db.QueryRow("SELECT COALESCE(MAX(variable_value), 0), @@gtid_binlog_pos FROM information_schema.global_status "+
		"WHERE variable_name = 'wsrep_last_committed'").Scan(&now.seqno, &now.gtid)
	if err == nil {
		now.checksums, err = checksums(s.db)
	}
	s.states = append(s.states, now)
	return err
}

func (s *source) nextChange() string {
	r := s.random
	s.serial++
	if r.IntN(12) == 0 {
		return s.nextSchemaChange()
	}
	table := slices.Concat([]string{"zipped", "packed", "events"}, s.extra)
	statements := fmt.Sprintf("BEGIN; INSERT INTO orders (amount, note) VALUES (%d, REPEAT(MD5(%[1]d), 8));", s.serial)
	statements += fmt.Sprintf("REPLACE INTO %s (id, note) SELECT seq, REPEAT(MD5(seq + %d), 5) FROM seq_%[3]d_to_%[4]d;",
		table[r.IntN(len(table))], s.serial, s.serial%300, s.serial%300+r.IntN(20))
	switch r.IntN(4) {
	case 0:
		statements += fmt.Sprintf("UPDATE docs SET body = REPEAT(MD5(%d), %d) WHERE id = %d;", s.serial, 300+r.IntN(900), r.IntN(10))
	case 1:
		statements += "DELETE FROM orders ORDER BY id LIMIT 4;"
	case 2:
		statements += fmt.Sprintf("UPDATE orders SET amount = amount + 1 WHERE id %% 97 = %d;", r.IntN(97))
	}
	return statements + "DO SLEEP(0.02); COMMIT" // so that backups meet open transactions
}

func (s *source) nextSchemaChange() string {
	name := fmt.Sprintf("t%d", s.serial)
	if len(s.extra) < 2 {
		s.extra = append(s.extra, name)
		return "CREATE TABLE " + name + " (id INT PRIMARY KEY, note VARCHAR(300))"
	}
	old := s.extra[0]
	switch s.random.IntN(4) {
	case 0:
		s.extra = s.extra[1:]
		return "DROP TABLE " + old
	case 1:
		s.extra = append(s.extra[1:], name)
		return "RENAME TABLE " + old + " TO " + name
	case 2:
		return "TRUNCATE TABLE " + old
	}
	return "ALTER TABLE " + old + " FORCE"
}

// write commits one change. Now and then it switches eager flushing, which makes checkpoints.
func (s *source) write() error {
	if s.random.IntN(6) == 0 {
		if _, err := s.db.Exec(fmt.Sprintf("SET GLOBAL innodb_max_dirty_pages_pct = %d", 90*s.random.IntN(2))); err != nil {
			return err
		}
	}
	return s.commit(s.nextChange())
}

// underLoad writes while work runs.
func (s *source) underLoad(work func()) {
	done := make(chan struct{})
	var writer sync.WaitGroup
	var err error
	writer.Go(func() {
		for err == nil {
			select {
			case <-done:
				return
			default:
				err = s.write()
			}
		}
	})
	work()
	close(done)
	writer.Wait()
	require.NoError(s.t, err)
}

// A run is one call of mariadb-backup.
type run struct {
	dir      string // its files; extracted if it was streamed
	stream   string // "" unless it was streamed
	isKilled bool
	took     time.Duration
}

// backUp runs mariadb-backup under load. base is nil for a full backup. killAfter is 0 to let it finish.
func (s *source) backUp(dir string, base *run, isStream bool, killAfter time.Duration) *run {
	r := &run{dir: dir}
	require.NoError(s.t, os.MkdirAll(dir, 0o755))
	cmd := exec.CommandContext(s.t.Context(), "mariadb-backup", "--no-defaults", "--backup", "--user=root", "--socket="+socketOf(s.node), "--target-dir="+dir)
	if base != nil {
		cmd.Args = append(cmd.Args, "--incremental-basedir="+base.dir)
	}
	var log bytes.Buffer
	cmd.Stderr = &log
	if isStream {
		r.stream = dir + ".xb"
		out, err := os.Create(r.stream)
		require.NoError(s.t, err)
		defer out.Close()
		cmd.Args = append(cmd.Args, "--stream=xbstream")
		cmd.Stdout = out
	}
	var err error
	s.underLoad(func() {
		start := time.Now()
		if err = cmd.Start(); err != nil {
			return
		}
		if killAfter > 0 {
			defer time.AfterFunc(killAfter, func() { _ = cmd.Process.Signal(syscall.SIGKILL) }).Stop() // it may have ended
		}
		err = cmd.Wait()
		r.took = time.Since(start)
	})
	require.NoError(s.t, os.WriteFile(dir+".log", log.Bytes(), 0o644))
	if r.isKilled = err != nil; r.isKilled && killAfter == 0 {
		s.t.Logf("mariadb-backup failed by itself: %s", tail(log.String()))
	}
	if isStream {
		out, err := shell(s.t, `mbstream -x -C "$1" < "$2"`, dir, r.stream)
		require.True(s.t, err == nil || r.isKilled, out) // a killed run may leave a stream that ends early
	}
	return r
}

// stateOf returns the state that a finished backup records.
func (s *source) stateOf(r *run) state {
	files, _ := filepath.Glob(r.dir + "/*_binlog_info")
	if len(files) == 0 {
		return state{}
	}
	text, err := os.ReadFile(files[0])
	require.NoError(s.t, err)
	i := slices.IndexFunc(s.states, func(x state) bool { return strings.HasSuffix(strings.TrimSpace(string(text)), "\t"+x.gtid) })
	if i < 0 {
		return state{}
	}
	return s.states[i]
}

func shell(t *testing.T, script string, args ...string) (string, error) {
	out, err := exec.CommandContext(t.Context(), "sh", append([]string{"-c", script, "sh"}, args...)...).CombinedOutput()
	return string(out), err
}

func mustShell(t *testing.T, script string, args ...string) {
	t.Helper()
	out, err := shell(t, script, args...)
	require.NoError(t, err, "%s\n%s", script, out)
}

func tail(log string) string { return log[max(0, len(log)-700):] }

func lastwrite(args ...string) (status int, output string) { return lastwriteAt(time.Now(), args...) }

func lastwriteAt(now time.Time, args ...string) (status int, output string) {
	var out bytes.Buffer
	env := invocation.System()
	env.Now = func() time.Time { return now }
	env.Root = ""
	env.Stdout = &out
	env.Stderr = &out
	return command.Main(append(args, "--no-progress"), env), out.String()
}

// scratch returns a directory with a short path that the servers' user can enter.
func scratch(t *testing.T) string {
	t.Helper()
	dir, err := os.MkdirTemp("", "lwb")
	require.NoError(t, err)
	require.NoError(t, os.Chmod(dir, 0o755))
	t.Cleanup(func() { os.RemoveAll(dir) })
	return dir
}
