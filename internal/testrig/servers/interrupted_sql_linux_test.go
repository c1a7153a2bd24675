package servers

import (
	"bytes"
	"flag"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/internal/testrig/build"
	"github.com/lastwrite/lastwrite/internal/testrig/realserver"
)

var (
	cuts       = flag.Int("cuts", 8, "how often the writing of each kind of SQL is ended by each signal")
	cutSeed    = flag.Uint64("cut-seed", 1, "seed of the points at which it is ended")
	cutProgram = flag.String("cut-program", "", "the lastwrite that writes it; by default it is built")
)

// An sqlKind is a command line that writes SQL.
type sqlKind struct {
	name   string
	args   string
	output string // "|", ">", or a pattern for the files in the directory of --out
	setUp  string // makes the server ready for the complete SQL; "" for SQLite
}

// A cutTrial has the inputs of all kinds, and the server that they came from.
type cutTrial struct {
	*testing.T
	node         *realserver.Node
	dir, program string
}

func newCutTrial(t *testing.T) cutTrial {
	fixtures.Program(t, "mariadb-dump")
	node := realserver.Available(t).NewCluster(t, 1, realserver.Options{
		Binlog: true, Provider: map[string]string{"gcache.size": "8M"}, Settings: map[string]string{"innodb_flush_log_at_trx_commit": "0"},
	}).Nodes[0]
	require.NoError(t, node.Bootstrap(t.Context()))
	return cutTrial{t, node, t.TempDir(), build.LocalProgramOr(t, *cutProgram)}
}

// The rows are short, so that many bytes are the end of one.
const cutTables = `CREATE DATABASE shop; USE shop; CREATE TABLE a (id INT PRIMARY KEY, n INT); CREATE TABLE b (id INT PRIMARY KEY, note TEXT);
	INSERT INTO a SELECT seq, seq % 7 FROM seq_1_to_12000; INSERT INTO b SELECT seq, REPEAT('it''s;\n', seq % 5) FROM seq_1_to_3000;
	CREATE VIEW v AS SELECT n FROM a; CREATE PROCEDURE p() SELECT 1;`

func (c *cutTrial) sql(statements string) string {
	out, err := c.node.SQL(c.Context(), statements)
	require.NoError(c, err)
	return out
}

func (c *cutTrial) shell(script string) {
	cmd := exec.CommandContext(c.Context(), "sh", append([]string{"-ec", script, c.node.Dir}, c.node.Client()[1:4]...)...)
	cmd.Dir = c.dir
	out, err := cmd.CombinedOutput()
	require.NoError(c, err, "%s", out)
}

func (c *cutTrial) save(name string) {
	require.NoError(c, c.node.Stop(c.Context()))
	require.NoError(c, realserver.CopyDir(c.Context(), c.node.Dir, filepath.Join(c.dir, name)))
	require.NoError(c, c.node.Bootstrap(c.Context()))
}

var firstGTID = regexp.MustCompile(`(\S+)\t(\d+)\tGtid\t`)

// write returns the position of a statement.
func (c *cutTrial) write(statement string) string {
	at := strings.Fields(c.sql("SHOW MASTER STATUS"))
	c.sql(statement)
	m := firstGTID.FindStringSubmatch(c.sql(fmt.Sprintf("SHOW BINLOG EVENTS IN '%s' FROM %s LIMIT 3", at[0], at[1])))
	return m[1] + ":" + m[2]
}

func (c *cutTrial) makeInputs() []sqlKind {
	c.sql(cutTables)
	c.save("kept")
	c.shell(`mkdir backup; mariadb-dump "$@" --single-transaction --master-data=2 --routines --databases shop > backup/shop.sql`)
	c.write("UPDATE shop.b SET note = 'x' WHERE id % 2")
	update := c.write("UPDATE shop.a SET n = 9 WHERE id <= 4000")
	truncation := c.write("TRUNCATE shop.b")
	log, _, _ := strings.Cut(update, ":")
	c.sql("FLUSH BINARY LOGS")
	c.shell(`cp "$0/` + log + `" backup; mkdir logs; cp backup/` + log + ` logs`)
	c.save("lost")
	c.sql("CREATE DATABASE earlier; CREATE TABLE earlier.b LIKE shop.b; INSERT INTO earlier.b SELECT seq, REPEAT('it''s;\\n', seq % 5) FROM earlier.seq_1_to_3000")

	const (
		empty    = "DROP DATABASE IF EXISTS shop; DROP DATABASE IF EXISTS copy"
		mistaken = "UPDATE shop.a SET n = 9 WHERE id <= 4000 AND n <> 9; DELETE FROM shop.b"
		kept     = "UPDATE shop.a SET n = id % 7 WHERE n = 9; DELETE FROM shop.b; INSERT INTO shop.b SELECT * FROM earlier.b"
	)
	raft := "dump " + fixtures.Open(c, "cowsql", "varied-sql-workload").Dir + " --node n1"
	return []sqlKind{ // those that need the live tables come first
		{"replace", "dump backup --table shop.a --replace --until " + update, "|", mistaken},
		{"undo from a backup", "undo backup --at " + truncation, "*undo.sql staged.tmp", mistaken},
		{"undo from row events", "undo logs --at " + update, "undo.sql", mistaken},
		{"replay", "extract kept lost --node lost --not-in kept", "replay.sql", kept},
		{"until", "dump backup --table shop.* --until " + truncation, "|", empty},
		{"until, to a file", "dump backup --table shop.* --into copy --until " + truncation, ">", empty},
		{"data directory", "dump kept --table shop.*", "|", empty},
		{"data directory, to a file", "dump kept --table shop.*", ">", empty},
		{"data directory, to files", "dump kept --table shop.*", "*.sql", empty},
		{"SQL dump", "dump backup/shop.sql", "|", empty},
		{"SQLite", raft, "|", ""},
		{"SQLite, to a file", raft, ">", ""},
	}
}

// A cutRun is what a command has left.
type cutRun struct {
	sql, messages string
	isFinished    bool // the signal came too late
}

// run sends a signal once some bytes are written, and none if that is negative.
func (c *cutTrial) run(k sqlKind, signal syscall.Signal, after int64) cutRun {
	outputs := c.TempDir()
	cmd := exec.CommandContext(c.Context(), c.program, strings.Fields(k.args)...)
	var messages bytes.Buffer
	cmd.Dir, cmd.Stderr, cmd.Env = c.dir, &messages, append(os.Environ(), "TMPDIR="+c.TempDir())

	var sql []byte
	switch k.output {
	case "|":
		sql = c.cutPipe(cmd, signal, after)
	case ">":
		f, err := os.Create(filepath.Join(outputs, "out.sql"))
		require.NoError(c, err)
		defer f.Close()
		cmd.Stdout = f
		sql = c.cutFiles(cmd, signal, after, f.Name())
	default:
		cmd.Args = append(cmd.Args, "--out", filepath.Join(outputs, "out"))
		var patterns []string
		for name := range strings.FieldsSeq(k.output) {
			patterns = append(patterns, filepath.Join(outputs, "out*", name))
		}
		sql = c.cutFiles(cmd, signal, after, patterns...)
	}
	return cutRun{string(sql), messages.String(), cmd.ProcessState.ExitCode() == 0}
}

// cutPipe makes the pipe one page long. The program then waits in a write, close to the point.
func (c *cutTrial) cutPipe(cmd *exec.Cmd, signal syscall.Signal, after int64) []byte {
	const setPipeSize = 1031 // F_SETPIPE_SZ
	r, w, err := os.Pipe()
	require.NoError(c, err)
	defer r.Close()
	_, _, errno := syscall.Syscall(syscall.SYS_FCNTL, w.Fd(), setPipeSize, 4096)
	require.Zero(c, errno)

	cmd.Stdout = w
	require.NoError(c, cmd.Start())
	w.Close()
	var sql bytes.Buffer
	if _, err := io.CopyN(&sql, r, after); after >= 0 && err == nil {
		require.NoError(c, cmd.Process.Signal(signal))
	}
	if after >= 0 && signal == syscall.SIGKILL { // a write that finds room would continue
		cmd.Wait()
	}
	io.Copy(&sql, r)
	cmd.Wait()
	return sql.Bytes()
}

// cutFiles returns the files one after the other.
func (c *cutTrial) cutFiles(cmd *exec.Cmd, signal syscall.Signal, after int64, patterns ...string) (sql []byte) {
	files := func() (names []string) {
		for _, pattern := range patterns {
			found, _ := filepath.Glob(pattern)
			names = append(names, found...)
		}
		return names
	}

	require.NoError(c, cmd.Start())
	ended := make(chan error, 1)
	go func() { ended <- cmd.Wait() }()
	for after >= 0 && len(ended) == 0 {
		var size int64
		for _, name := range files() {
			if info, err := os.Stat(name); err == nil {
				size += info.Size()
			}
		}
		if size > after {
			cmd.Process.Signal(signal) // it may have ended
			break
		}
	}
	<-ended

	for _, name := range slices.Backward(files()) { // a stage that is still written counts, and not the undo.sql that it will replace
		text, err := os.ReadFile(name)
		require.NoError(c, err)
		if sql = append(text, sql...); strings.HasSuffix(name, ".tmp") {
			break
		}
	}
	return sql
}

func (c *cutTrial) load(k sqlKind, sql string) (string, error) {
	client := []string{fixtures.Program(c, "sqlite3"), ":memory:"}
	if k.setUp != "" {
		client = c.node.Client()
		c.sql("SET foreign_key_checks = 0;\n" + c.sql("SELECT CONCAT('DROP DATABASE ', schema_name, ';') FROM information_schema.schemata "+
			"WHERE schema_name LIKE 'lastwrite%' UNION ALL SELECT CONCAT('DROP TABLE shop.', table_name, ';') FROM information_schema.tables "+
			"WHERE table_schema = 'shop' AND table_name REGEXP '_replaced_|^lastwrite'") + k.setUp)
	}

	cmd := exec.CommandContext(c.Context(), client[0], client[1:]...)
	cmd.Stdin = strings.NewReader(sql)
	out, err := cmd.CombinedOutput()
	return string(out), err
}

// failedByCut matches the errors that an end causes, so that no other one passes for them. In a procedure, that may be a truncated name.
// Until its stage is finished, an undo has the SQL from row events, which says that it is incomplete.
var failedByCut = regexp.MustCompile(`ERROR (1064|1327)|is incomplete|Parse error|incomplete input`)

func (c *cutTrial) check(k sqlKind, random *rand.Rand) {
	complete := c.run(k, 0, -1)
	require.True(c, complete.isFinished, complete.messages)
	out, err := c.load(k, complete.sql)
	require.NoError(c, err, "complete SQL: %.2000s", out)

	failed, loaded, removed := map[syscall.Signal]int{}, 0, 0
	for _, signal := range []syscall.Signal{syscall.SIGTERM, syscall.SIGKILL} {
		for range *cuts {
			after := 1 + random.Int64N(int64(len(complete.sql)))
			got := c.run(k, signal, after)
			if got.isFinished || got.sql == complete.sql {
				continue
			}
			if signal == syscall.SIGTERM {
				assert.Equal(c, got.sql == "", strings.Contains(got.messages, "nothing was left behind"), got.messages)
				assert.Equal(c, got.sql != "", strings.Contains(got.messages, "the output is incomplete"), got.messages)
			}
			if got.sql == "" {
				removed++
				continue
			}

			failed[signal]++
			if out, err := c.load(k, got.sql); assert.Error(c, err, "%v after %d bytes; the SQL ends with %q", signal, after, got.sql[max(0, len(got.sql)-60):]) {
				assert.True(c, failedByCut.MatchString(out), out[max(0, len(out)-600):])
			} else {
				loaded++
			}
		}
	}

	c.Logf("%d bytes; partial after TERM: %d, after KILL: %d; nothing left: %d; loaded with status 0: %d",
		len(complete.sql), failed[syscall.SIGTERM], failed[syscall.SIGKILL], removed, loaded)
	if k.output == "|" { // a file may be complete before any signal arrives
		assert.Positive(c, failed[syscall.SIGKILL])
	}
}

// checkEarlyEnds loads the output of a command that is refused, or killed after its first byte.
func (c *cutTrial) checkEarlyEnds(k sqlKind) {
	for _, mistake := range []string{" --tabel shop.a", " --table none.none", " missing/path"} {
		refused := k
		refused.args += mistake
		got := c.run(refused, 0, -1)
		require.False(c, got.isFinished, mistake)
		out, err := c.load(k, got.sql)
		assert.Error(c, err, mistake)
		assert.Regexp(c, failedByCut, out, mistake)
	}

	if got := c.run(k, syscall.SIGKILL, 1); !got.isFinished {
		out, err := c.load(k, got.sql)
		assert.Error(c, err, got.sql)
		assert.Regexp(c, failedByCut, out)
	}
}

// TestInterruptedSQLFails: a client ends with status 0 only if it is complete.
func TestInterruptedSQLFails(t *testing.T) {
	t.Parallel()
	shared := newCutTrial(t)
	for i, k := range shared.makeInputs() {
		t.Run(k.name, func(t *testing.T) {
			c := shared
			c.T = t
			c.check(k, rand.New(rand.NewPCG(*cutSeed, uint64(i))))
			if k.output == "|" || k.output == ">" {
				c.checkEarlyEnds(k)
			}
		})
	}
}
