package handback_test

import (
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/internal/rows/replay"
	"github.com/lastwrite/lastwrite/internal/rows/sqlout"
	"github.com/lastwrite/lastwrite/internal/testrig/cli"
	"github.com/lastwrite/lastwrite/internal/testrig/postmortem"
	"github.com/lastwrite/lastwrite/internal/testrig/realserver"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// A stage is one real server that plays all nodes in turn, each from a copy of its directory.
type stage struct {
	*testing.T
	node *realserver.Node
	dir  string
}

func newStage(t *testing.T, o realserver.Options) *stage {
	o.Provider = map[string]string{"gcache.size": "8M"}
	return &stage{t, realserver.Available(t).NewCluster(t, 1, o).Nodes[0], postmortem.TempDir(t)}
}

func (s *stage) path(name ...string) string {
	return filepath.Join(append([]string{s.dir}, name...)...)
}

// start bootstraps the server from a saved directory, or from a new one.
func (s *stage) start(from string) {
	if s.node.Kill(); from != "" {
		require.NoError(s, s.node.Adopt(s.Context(), s.path(from)))
	}
	require.NoError(s, s.node.Bootstrap(s.Context()))
}

func (s *stage) save(name string) {
	require.NoError(s, s.node.Stop(s.Context()))
	require.NoError(s, realserver.CopyDir(s.Context(), s.node.Dir, s.path(name)))
}

func (s *stage) sql(statements string) string {
	out, err := s.node.SQL(s.Context(), statements)
	require.NoError(s, err)
	return out
}

// state returns CHECKSUM TABLE and the definition of every table, and the grants of all accounts.
func (s *stage) state() string {
	const utf8 = "SET NAMES utf8mb4;\n"
	state := s.sql(utf8 + s.sql(utf8+"SELECT CONCAT('CHECKSUM TABLE ', name, ' EXTENDED; SHOW CREATE TABLE ', name, ';') FROM ("+
		"SELECT CONCAT('`', table_schema, '`.`', REPLACE(table_name, '`', '``'), '`') name FROM information_schema.tables "+
		"WHERE table_schema IN ('shop', 'other')) names ORDER BY BINARY name"))
	return state + s.sql("SELECT * FROM information_schema.schema_privileges ORDER BY 1, 3, 4")
}

// forms returns the two ways to replay what a saved node has and another lacks, as input of the client. The directory out has the SQL.
// The operator accepts that it lacks the withheld transactions.
func (s *stage) forms(out, lost, kept string, flags ...string) map[string]string {
	log := s.path(out + "-binlog")
	status, _, stderr := cli.Run(s.T, append([]string{"extract", s.path(lost), s.path(kept), "--node", lost, "--not-in", kept, "--format=binlog", "--out", log}, flags...)...)
	require.Contains(s, []int{0, 1}, status, stderr)
	assert.NoFileExists(s, s.path(out, "replay.binlog"))

	decoder := fixtures.Program(s, "mariadb-binlog")
	events, err := exec.CommandContext(s.Context(), decoder, "--no-defaults", "--verify-binlog-checksum", filepath.Join(log, "replay.binlog")).Output()
	require.NoError(s, err)
	sql := prose.If(status == 1, "%s;\n", sqlout.AllowPartial) + read(s, s.path(out, "replay.sql"))
	return map[string]string{"replay.sql": sql, "replay.binlog": string(events)}
}

// TestReplayGivesEqualTables: on the older node either file gives the tables of the newer one.
func TestReplayGivesEqualTables(t *testing.T) {
	t.Parallel()
	s := newStage(t, realserver.Options{Binlog: true})
	s.start("")
	s.sql(read(t, "testdata/before.sql"))
	s.save("old")
	s.start("old")
	s.sql(read(t, "testdata/after.sql"))
	s.sql("SET GLOBAL log_bin_compress = ON, GLOBAL log_bin_compress_min_len = 10")
	s.sql(randomWrites(t))
	want := s.state()
	s.save("new")
	extract(t, 0, s.path("new"), s.path("old"), "--node", "new", "--not-in", "old", "--out", s.path("out"))
	assert.Contains(t, read(t, s.path("out", "summary.txt")), "--init-command")

	for name, script := range s.forms("out", "new", "old") {
		s.start("old")
		s.sql(replay.ConfirmNoWrites + ";\n" + script)
		assert.Equal(t, want, s.state(), name)
	}

	// A minimal row image cannot show whether its row was changed since.
	s.start("old")
	_, err := s.node.SQL(t.Context(), read(t, s.path("out", "replay.sql")))
	assert.ErrorContains(t, err, "lastwrite: a row has no old values")
	assert.Equal(t, "7\n", s.sql("SELECT n FROM shop.parts WHERE id = 7"))

	// A row that was changed since stops the script, and stays as it is.
	s.start("old")
	s.sql("UPDATE shop.parent SET name = 'newer' WHERE id = 1")
	_, err = s.node.SQL(t.Context(), read(t, s.path("out", "replay.sql")))
	assert.ErrorContains(t, err, "lastwrite: the row is missing or was changed since")
	assert.Equal(t, "newer\n", s.sql("SELECT name FROM shop.parent WHERE id = 1"))
}

func seeded(t *testing.T) *rand.Rand {
	seed := uint64(time.Now().UnixNano())
	t.Logf("seed %d", seed)
	return rand.New(rand.NewPCG(seed, 0))
}

// randomWrites returns statements with random values for the tables of before.sql.
func randomWrites(t *testing.T) string {
	r := seeded(t)
	digits := func(most int) string {
		b := make([]byte, 1+r.IntN(most))
		for i := range b {
			b[i] = "0000123456789"[r.IntN(13)]
		}
		return string(b)
	}
	sign := func() string { return []string{"", "-"}[r.IntN(2)] }
	text := func() string {
		var b []byte
		for range r.IntN(9) {
			b = append(b, []string{"'", "\"", "\\", "\x00", "\n", " ", "a", "A", "é", "😀", "`", ";", "--", "%", "\x1a"}[r.IntN(15)]...)
		}
		return fmt.Sprintf("_utf8mb4 X'%x'", b)
	}
	clock := func(hours int) string {
		return fmt.Sprintf("%02d:%02d:%02d.%s", r.IntN(hours), r.IntN(60), r.IntN(60), digits(6))
	}
	var b strings.Builder
	b.WriteString("SET sql_mode = ''; USE shop; CREATE TABLE compressed_statement (id INT PRIMARY KEY);\n")
	for i := range 150 {
		numbers := fmt.Sprintf("i8 = %d, u8 = %d, i3 = %d, f = %e, d = %.17e, fm = %f, dm = %f, wide = %s%s.%s, price = %s.5, b64 = %d",
			int64(r.Uint64()), r.Uint64(), r.IntN(1<<24)-1<<23, r.NormFloat64()*1e6, r.NormFloat64()/1e5, r.NormFloat64()*1e4, r.NormFloat64()*1e7,
			sign(), digits(35), digits(30), digits(8), r.Uint64())
		day := fmt.Sprintf("%d-%d-%d ", 1971+r.IntN(66), 1+r.IntN(12), 1+r.IntN(28))
		times := fmt.Sprintf("t0 = '%[1]s', t1 = '%[1]s', t4 = '%[1]s', t6 = '%[1]s', dt3 = '%[2]s', dt6 = '%[2]s', ts2 = '%[2]s', ts6 = '%[2]s'",
			sign()+clock(839), day+clock(24))
		texts := fmt.Sprintf("c = %[1]s, v = %[1]s, l1 = %[1]s, u16 = %[1]s, sj = %[1]s, bi = %[1]s, t = %[1]s", text())
		for table, values := range map[string]string{"numbers": numbers, "times": times, "texts": texts} {
			fmt.Fprintf(&b, "INSERT INTO %s SET id = %d, %s ON DUPLICATE KEY UPDATE %[3]s;\n", table, 100+r.IntN(40), values)
		}
		fmt.Fprintf(&b, "INSERT INTO no_key SET name = %[1]s, c = %[1]s, bi = %[1]s, n = %d, f = RAND(), t = '%s';\n", text(), i%7, sign()+clock(99))
		fmt.Fprintf(&b, "DELETE FROM no_key WHERE n = %d LIMIT 1;\n", r.IntN(14))
	}
	return b.String()
}

const shop = `CREATE DATABASE shop; USE shop;
CREATE TABLE customers (id INT AUTO_INCREMENT PRIMARY KEY, email VARCHAR(40) UNIQUE, note VARCHAR(20));
CREATE TABLE orders (id INT PRIMARY KEY, customer INT, state INT DEFAULT 0, note VARCHAR(20), KEY (state),
  FOREIGN KEY (customer) REFERENCES customers (id) ON DELETE CASCADE);
CREATE TABLE events (note VARCHAR(20));
CREATE TABLE settings (id INT PRIMARY KEY, note VARCHAR(20));
INSERT INTO customers SELECT seq, CONCAT('c', seq), '' FROM seq_1_to_300;
INSERT INTO orders SELECT seq, seq, 0, '' FROM seq_1_to_300;`

// shopWrites returns random transactions of one side. Each writes a mark of its own.
func shopWrites(r *rand.Rand, side string) string {
	var b strings.Builder
	b.WriteString("USE shop;\n")
	for i := range 200 {
		mark, id := fmt.Sprintf("'%s-%03d'", side, i), 1+r.IntN(300)
		email := fmt.Sprintf("'%s%d'", map[string]string{"lost": "new", "kept": "NEW"}[side], r.IntN(60)) // equal in the collation
		b.WriteString([]string{
			fmt.Sprintf("INSERT IGNORE INTO customers (email, note) VALUES (%s, %s)", email, mark),
			fmt.Sprintf("UPDATE IGNORE customers SET email = %s, note = %s WHERE id = %d", email, mark, id),
			fmt.Sprintf("INSERT IGNORE INTO orders VALUES (%d, %d, 0, %s)", 1000+r.IntN(200), id, mark),
			fmt.Sprintf("UPDATE orders SET state = state + 1, note = %s WHERE id = %d", mark, id),
			fmt.Sprintf("BEGIN; DELETE FROM customers WHERE id = %d; INSERT INTO events VALUES (%s); COMMIT", id, mark),
			fmt.Sprintf("INSERT INTO events VALUES (%s)", mark),
		}[r.IntN(6)] + ";\n")
	}
	return b.String()
}

// TestSplitBrainIsMerged: both sides are bootstrapped from one state and accept conflicting writes.
func TestSplitBrainIsMerged(t *testing.T) {
	t.Parallel()
	const marks = "USE shop; SELECT note FROM customers UNION SELECT note FROM orders UNION SELECT note FROM events UNION SELECT note FROM settings"
	s, r := newStage(t, realserver.Options{}), seeded(t)
	s.start("")
	s.sql(shop)
	s.save("common")
	s.start("common")
	s.sql(shopWrites(r, "kept") + "ALTER TABLE settings ADD more INT FIRST; CREATE TABLE twice (id INT PRIMARY KEY);" +
		"INSERT INTO customers VALUES (5000, 'TAKEN', 'kept-email')")
	keptMarks := strings.Fields(s.sql(marks))
	s.save("kept")
	s.start("common")
	s.sql(shopWrites(r, "lost") + "INSERT INTO settings VALUES (1, 'lost-setting'); CREATE TABLE once (id INT PRIMARY KEY); INSERT INTO once VALUES (-1);" +
		"INSERT INTO customers VALUES (6000, 'taken', 'lost-email'); INSERT INTO orders VALUES (6000, 6000, 0, 'lost-child');" +
		"CREATE TABLE twice (id INT PRIMARY KEY); INSERT INTO twice VALUES (1); INSERT INTO once VALUES (-2)")
	lostMarks := strings.Fields(s.sql(marks))
	s.save("lost")
	t.Log(extract(t, 1, s.path("lost"), s.path("kept"), "--node", "lost", "--not-in", "kept", "--out", s.path("out")))
	report := read(t, s.path("out", "conflicts.txt"))
	assert.Regexp(t, "ran CREATE TABLE twice.*\n +kept .* ran CREATE TABLE twice", report)
	assert.Regexp(t, "lost-setting.*\n +kept .* ran ALTER TABLE settings", report)
	assert.Regexp(t, "'lost-email'\n +kept .*'kept-email'", report)
	assert.Regexp(t, "It depends on the withheld seqno \\d+.\n.*'lost-child'", report)

	var states []string
	for name, script := range s.forms("out", "lost", "kept") {
		s.start("kept")
		s.sql(script)
		merged := strings.Fields(s.sql(marks))
		assert.Subset(t, merged, keptMarks, "%s overwrites no write of the kept side", name)
		replayed := 0
		for _, mark := range lostMarks {
			if slices.Contains(merged, mark) {
				replayed++
			} else {
				assert.Contains(t, report, "`note` = '"+mark+"'", name)
			}
		}
		assert.Greater(t, replayed, len(lostMarks)/3)
		assert.Equal(t, "1\n0\n", s.sql("SELECT COUNT(*) FROM shop.once; SELECT COUNT(*) FROM shop.twice"))
		states = append(states, s.state())
	}
	assert.Equal(t, states[0], states[1])
	s.sql(read(t, s.path("out", "withheld-rows.sql")))
	assert.Equal(t, "1\n", s.sql("SELECT COUNT(DISTINCT lastwrite_seqno) >= 10 AND MIN(lastwrite_reason) > '' FROM lastwrite_withheld.shop__customers"))
	_, err := s.node.SQL(t.Context(), read(t, s.path("out", "withheld.sql")))
	assert.ErrorContains(t, err, "review this file")

	// Unless the operator accepts it, each form commits the same and then fails.
	s.start("kept")
	_, err = s.node.SQL(t.Context(), read(t, s.path("out", "replay.sql")))
	assert.ErrorContains(t, err, partialLoad)
	assert.Equal(t, states[0], s.state())

	extract(t, 1, s.path("lost"), s.path("kept"), "--node", "lost", "--not-in", "kept", "--format=script", "--out", s.path("script"))
	s.start("kept")
	args := append([]string{s.path("script", "replay.sh")}, s.node.Client()...)
	said, err := exec.CommandContext(t.Context(), "sh", args...).CombinedOutput()
	assert.Error(t, err)
	assert.Contains(t, string(said), partialLoad)
	assert.Equal(t, states[0], s.state())
	said, err = exec.CommandContext(t.Context(), "sh", append(args, "--init-command="+sqlout.AllowPartial)...).CombinedOutput()
	assert.NoError(t, err, "%s", said)
}

// TestBinaryLogFillsTheCache: the oldest transactions are in the binary log alone.
func TestBinaryLogFillsTheCache(t *testing.T) {
	t.Parallel()
	s := newStage(t, realserver.Options{Binlog: true})
	s.start("")
	s.sql(shop + "CREATE TABLE filler (id INT PRIMARY KEY, body LONGBLOB); INSERT INTO filler VALUES (0, '')")
	seqno := s.seqno()
	s.sql(shopWrites(seeded(t), "lost") + "ALTER TABLE orders ADD late INT; FLUSH LOCAL BINARY LOGS;")
	for i := range 12 {
		s.sql(fmt.Sprintf("INSERT INTO shop.filler VALUES (%d, REPEAT('x', 900000))", i+1))
	}
	want := s.state()
	s.save("new")
	extract(t, 0, s.path("new"), "--from", fmt.Sprint(seqno+1), "--out", s.path("out"))
	assert.Regexp(t, `new/binlog\.0+\d",\s+"new/binlog\.0+\d"`, read(t, s.path("out", "MANIFEST.json")))

	s.start("new")
	s.sql("DROP DATABASE shop;" + shop + "CREATE TABLE filler (id INT PRIMARY KEY, body LONGBLOB); INSERT INTO filler VALUES (0, '')")
	s.sql(read(t, s.path("out", "replay.sql")))
	assert.Equal(t, checksums(want), checksums(s.state()))

	require.NoError(t, os.Remove(s.path("new", "binlog.index")))
	assert.Contains(t, extract(t, 1, s.path("new"), "--from", fmt.Sprint(seqno+1), "--out", s.path("gap")), fmt.Sprintf("GAP: seqnos %d to ", seqno+1))
}

// checksums leaves out the definitions, in which AUTO_INCREMENT also counts failed inserts.
func checksums(state string) (out []string) {
	for line := range strings.Lines(state) {
		if strings.HasPrefix(line, "shop.") {
			out = append(out, line)
		}
	}
	return out
}
