package handback_test

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	node "github.com/lastwrite/lastwrite/analyze/galera"
	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/fixtures/gcachering"
	"github.com/lastwrite/lastwrite/internal/rows/handback"
	"github.com/lastwrite/lastwrite/parse/galera"
	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
)

// A mysqlServer is a server of Oracle's MySQL 8, whose events are those of Percona XtraDB Cluster.
type mysqlServer struct {
	*testing.T
	programs, dir string
	server        *exec.Cmd
}

func startMySQL(t *testing.T) *mysqlServer {
	fixtures.FullTier(t)
	s := &mysqlServer{T: t, programs: os.Getenv("LASTWRITE_TEST_MYSQL"), dir: t.TempDir()}
	if s.programs == "" {
		t.Skip("missing prerequisite: $LASTWRITE_TEST_MYSQL, a directory with mysqld, mysql and mysqlbinlog of MySQL 8")
	}
	s.run("", "mysqld", s.options("--initialize-insecure")...)
	s.start()
	t.Cleanup(func() { _ = s.server.Wait() }) // the end of the context kills it
	return s
}

func (s *mysqlServer) options(more ...string) []string {
	return append([]string{"--user=root", "--datadir=" + filepath.Join(s.dir, "data")}, more...)
}

func (s *mysqlServer) start(more ...string) {
	more = append(more, s.socket(), "--skip-networking", "--mysqlx=OFF", "--log-bin=binlog", "--binlog-checksum=NONE")
	s.server = s.command("mysqld", s.options(more...)...)
	require.NoError(s, s.server.Start())
	require.Eventually(s, func() bool { return s.command("mysql", s.socket(), "-uroot", "-e", "DO 1").Run() == nil }, 5*time.Minute, time.Second)
}

// extract writes all transactions of source, and returns the directory.
func (s *mysqlServer) extract(source *node.Sources, format handback.Format) string {
	summary, dir := write(s.T, handback.Request{Node: source}, format)
	require.True(s, summary.Complete(), "%v %v", summary.Gaps, summary.Withheld)
	return dir
}

func (s *mysqlServer) socket() string { return "--socket=" + filepath.Join(s.dir, "s") }

func (s *mysqlServer) command(program string, args ...string) *exec.Cmd {
	return exec.CommandContext(s.Context(), filepath.Join(s.programs, program), append([]string{"--no-defaults"}, args...)...)
}

func (s *mysqlServer) run(input, program string, args ...string) string {
	cmd, stderr := s.command(program, args...), new(bytes.Buffer)
	cmd.Stdin, cmd.Stderr = strings.NewReader(input), stderr
	out, err := cmd.Output()
	require.NoError(s, err, stderr.String())
	return string(out)
}

func (s *mysqlServer) sql(text string) string {
	return s.run(text, "mysql", s.socket(), "-uroot", "-N")
}

// state has the rows, because the checksum of a JSON column depends on its address in memory.
func (s *mysqlServer) state() string {
	return s.sql(s.sql("SELECT CONCAT('SELECT * FROM shop.', table_name, ' ORDER BY 1; SHOW CREATE TABLE shop.', table_name, ';') " +
		"FROM information_schema.tables WHERE table_schema = 'shop' ORDER BY 1"))
}

// asNode puts each transaction of a binary log into a write set of a cache in the data directory.
func (s *mysqlServer) asNode(log string) *node.Sources {
	const history = "9bf0ddff-e604-11f1-9b6b-02ee1c0faeaa"
	var groups [][]byte
	for rest := []byte(read(s, s.dir, "data", log))[4:]; len(rest) > 0; rest = rest[binlog.Length(rest):] {
		kind := binlog.Type(rest[4])
		if kind == binlog.AnonymousGTIDType {
			groups = append(groups, nil)
		}
		if last := len(groups) - 1; last >= 0 && kind != binlog.RotateType {
			groups[last] = append(groups[last], rest[:binlog.Length(rest)]...)
		}
	}
	ring := gcachering.Ring{GID: history, Size: 1 << 20}
	for i, events := range groups {
		w := gcachering.WriteSet{Version: 6, Flags: uint16(galera.Certified | galera.Begin | galera.Commit), Seqno: int64(i + 1), Data: string(events), Long: true}
		ring.New = append(ring.New, gcachering.Buffer{Seqno: w.Seqno, Flags: 1, Payload: w.Encode()})
	}
	content := ring.Encode()
	require.NoError(s, os.WriteFile(filepath.Join(s.dir, "galera.cache"), content, 0o600))
	c, err := galera.ReadCache(bytes.NewReader(content), "galera.cache", int64(len(content)))
	require.NoError(s, err)
	last := int64(len(groups))
	return &node.Sources{
		Name: "new", FS: os.DirFS(s.dir), Data: "data", History: c.Preamble.GID, Lower: last, Upper: last, HasPosition: true, Cache: "galera.cache", Index: &c.Index,
	}
}

// TestReplayOnMySQL: each form gives the same tables on a real MySQL, and the SQL names the columns.
func TestReplayOnMySQL(t *testing.T) {
	t.Parallel()
	s, before := startMySQL(t), read(t, "testdata/mysql_before.sql")
	s.sql(before + "FLUSH BINARY LOGS;" + read(t, "testdata/mysql_after.sql") + "FLUSH BINARY LOGS;")
	want, source := s.state(), s.asNode("binlog.000002")
	s.sql("SHUTDOWN")
	require.NoError(t, s.server.Wait())
	afterCrash := read(t, s.extract(source, handback.SQLOnly), "replay.sql")
	assert.NotContains(t, afterCrash, "\nINSERT INTO")
	source.IsClean = true
	out := map[handback.Format]string{}
	for _, format := range handback.Formats {
		out[format] = s.extract(source, format)
	}
	s.start("--gtid-mode=ON", "--enforce-gtid-consistency")
	sql := read(t, out[handback.SQLOnly], "replay.sql")
	for _, text := range []string{
		"`kinds` (`id`, `u8`, `i3`,", "(1, 18446744073709551615, -8388608, 1.5e0, -2.25e0, -12345678901234567890.0000000001, 4097, 2155, '9999-12-31', " +
			"'-01:02:03.0405', '2024-02-29 23:59:59.999999', '2024-01-01 00:00:00.25', 'grüße', X'615c62006327', X'e9', X'01000000', X'fefe",
		"2 /* paid */, 3, ", "\nINSERT INTO `shop`.`instant` (`added`, `id`, `kept`)", "\nUPDATE `shop`.`parts` SET `id` = 3", "\nDELETE FROM `shop`.`kinds`\n",
		"`watched` is changed by a row event: plain SQL would fire its triggers",
	} {
		assert.Contains(t, sql, text)
	}
	for name, replay := range map[string]func(){
		"replay.sql":               func() { s.sql(sql) },
		"replay.sql after a crash": func() { s.sql(afterCrash) },
		"replay.binlog": func() {
			s.sql(s.run("", "mysqlbinlog", "--skip-gtids", "--verify-binlog-checksum", filepath.Join(out[handback.BinlogOnly], "replay.binlog")))
		},
		"replay.sh": func() {
			args := append([]string{filepath.Join(out[handback.Script], "replay.sh")}, s.command("mysql", s.socket(), "-uroot").Args...)
			said, err := exec.CommandContext(t.Context(), "sh", args...).CombinedOutput()
			require.NoError(t, err, string(said))
		},
	} {
		s.sql("DROP DATABASE shop;" + before)
		replay()
		assert.Equal(t, want, s.state(), name)
	}
}
