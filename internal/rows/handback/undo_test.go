package handback_test

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/sync/errgroup"

	"github.com/lastwrite/lastwrite/internal/rows/handback"
	"github.com/lastwrite/lastwrite/internal/rows/sqlout"
	"github.com/lastwrite/lastwrite/internal/testrig/realserver"
)

type undoResult struct {
	handback.UndoSummary
	dir, script string
}

func undo(t *testing.T, status int, node string, from, to any, more ...string) *undoResult {
	t.Helper()
	r := &undoResult{dir: filepath.Join(t.TempDir(), "out")}
	runCommand(t, status, "undo", append(more, node, "--from", fmt.Sprint(from), "--to", fmt.Sprint(to), "--out", r.dir)...)
	require.NoError(t, json.Unmarshal([]byte(read(t, r.dir, "MANIFEST.json")), &r.UndoSummary))
	r.script = read(t, r.dir, "undo.sql")
	return r
}

// cacheAndDefinitions copies galera.cache and the .frm files of one database.
func cacheAndDefinitions(t *testing.T, node, database string) string {
	dir := t.TempDir()
	require.NoError(t, os.Mkdir(filepath.Join(dir, database), 0o700))
	files, err := filepath.Glob(filepath.Join(node, database, "*.frm"))
	require.NoError(t, err)
	for _, file := range append(files, filepath.Join(node, "galera.cache")) {
		require.NoError(t, os.WriteFile(filepath.Join(dir, strings.TrimPrefix(file, node)), []byte(read(t, file)), 0o600))
	}
	return dir
}

func TestUndoFromCacheAndDefinitions(t *testing.T) {
	t.Parallel()
	dir, args := behind(t)
	all, node := run(t, 0, args...), cacheAndDefinitions(t, filepath.Join(dir, "node2"), "t")
	table := all.Tables[0]
	list := runCommand(t, 0, "transactions", node, "--in-order", "--from", fmt.Sprint(all.First), "--table", table.Name)
	assert.Equal(t, table.Transactions, int64(strings.Count(list, " UTC  ")))
	assert.NotContains(t, list, "'", "values stay out of the terminal")
	assert.Contains(t, runCommand(t, 0, "transactions", dir, "--node", "node2", "--table", table.Name), " --node node2 --at ")

	// A line of the grouped list selects its transactions.
	group := regexp.MustCompile(`--shape (\w+) --from (\d+) --to (\d+)  (\d+) times`).FindStringSubmatch(runCommand(t, 0, "transactions", node, "--table", table.Name))
	require.NotNil(t, group)
	ofShape := runCommand(t, 0, "transactions", node, "--table", table.Name, "--shape", group[1], "--from", group[2], "--to", group[3])
	assert.Equal(t, group[4], fmt.Sprint(strings.Count(ofShape, " UTC  ")))

	r := undo(t, 0, node, all.First, all.Last, "--table", table.Name)
	require.Len(t, r.Tables, 1)
	assert.Equal(t, []int64{table.Inserted, table.Updated, table.Deleted}, []int64{r.Tables[0].Deleted, r.Tables[0].Updated, r.Tables[0].Inserted})
	assert.Equal(t, 1, strings.Count(r.script, "\nCOMMIT;"))
	assert.Equal(t, r.Rows, undo(t, 0, node, all.First, all.Last, "--table", "`t`."+strings.TrimPrefix(table.Name, "t.")+"*").Rows)
	runCommand(t, 3, "undo", node, "--from", "1", "--to", fmt.Sprint(all.Last), "--out", r.dir+"2", "--table", table.Name+",t.absent")

	require.NoError(t, os.RemoveAll(filepath.Join(node, "t")))
	assert.Equal(t, r.Rows, undo(t, 1, node, all.First, all.Last, "--table", table.Name).WithheldRows)
	for _, line := range []string{"undo --from 5 --out unused", "transactions --table absent", "transactions --from 9 --to 5", "extract --table t.a1 --from 5"} {
		words := strings.Fields(line)
		runCommand(t, 3, words[0], append(words[1:], node)...)
	}
}

func TestAForcedUndoKeepsALaterWrite(t *testing.T) {
	t.Parallel()
	s := newStage(t, fastServer())
	s.start("")

	// The trigger makes the undo use row events, which find a row by its key alone.
	s.sql("CREATE DATABASE shop; USE shop; CREATE TABLE t (id INT PRIMARY KEY, n INT); INSERT INTO t VALUES (1, 1), (2, 2);" +
		"CREATE TRIGGER same BEFORE UPDATE ON t FOR EACH ROW SET NEW.n = NEW.n; UPDATE t SET n = 0")
	r := undo(t, 0, s.node.Dir, s.seqno(), s.seqno())
	s.sql("UPDATE shop.t SET n = 9 WHERE id = 1")

	args := append(s.node.Client(), "--force")
	client := exec.CommandContext(t.Context(), args[0], args[1:]...)
	client.Stdin = strings.NewReader(r.script)
	messages, _ := client.CombinedOutput() // the status depends on the client's release
	assert.Contains(t, string(messages), "was changed since")
	assert.Equal(t, "1\t9\n2\t0\n", s.sql("SELECT * FROM shop.t"))
}

func (s *stage) seqno() (seqno int) {
	_, err := fmt.Sscan(s.sql("SELECT variable_value FROM information_schema.global_status WHERE variable_name = 'wsrep_last_committed'"), &seqno)
	require.NoError(s, err)
	return seqno
}

// TestUndoOnRunningServer: each case starts from the same rows.
func TestUndoOnRunningServer(t *testing.T) {
	t.Parallel()
	const (
		schema = `CREATE TABLE p (id INT PRIMARY KEY, name TEXT UNIQUE); CREATE TABLE log (id INT);
CREATE TABLE c (id INT PRIMARY KEY, p INT, twice INT AS (id * 2) STORED, FOREIGN KEY (p) REFERENCES p (id) ON DELETE CASCADE ON UPDATE CASCADE);
CREATE TRIGGER logged AFTER INSERT ON c FOR EACH ROW INSERT INTO log VALUES (NEW.id);
INSERT INTO p VALUES (1, 'a'), (2, 'b'), (3, 'c'); INSERT INTO c (id, p) VALUES (7, 1);`
		rows      = "SELECT CONCAT(id, name) FROM p ORDER BY id; SELECT CONCAT(id, '>', p) FROM c ORDER BY id; SELECT COUNT(*) FROM log"
		unchanged = "1a 2b 3c 7>1 1"
	)
	s := newStage(t, fastServer())
	s.start("")
	for i, c := range []struct {
		mistake, later, newer, want string // newer follows the extraction
		withheld, irreversible      int
	}{
		{mistake: "DELETE FROM p WHERE id > 1", want: unchanged},
		{mistake: "DELETE FROM c; DELETE FROM p", later: "ANALYZE TABLE p; CREATE TABLE IF NOT EXISTS p (a INT); CREATE TABLE copy LIKE p", want: unchanged},
		{mistake: "UPDATE p SET id = id + 1 ORDER BY id DESC; UPDATE c SET id = 8; INSERT INTO c (id, p) VALUES (7, 3)", want: unchanged},
		{mistake: "UPDATE p SET name = id", later: "UPDATE p SET name = 'new' WHERE id = 2", want: "1a 2new 3c 7>1 1", withheld: 1},
		{mistake: "DELETE FROM c; DELETE FROM p", later: "INSERT INTO p VALUES (4, 'A ')", want: "2b 3c 4A 1", withheld: 2},
		{mistake: "DELETE FROM c", later: "DELETE FROM p WHERE id = 1", want: "2b 3c 1", withheld: 1},
		{mistake: "INSERT INTO p VALUES (4, 'd'), (5, 'e')", later: "UPDATE c SET p = 4", want: "1a 2b 3c 4d 7>4 1", withheld: 1},
		{mistake: "INSERT INTO p VALUES (4, 'd'), (5, 'e')", newer: "UPDATE c SET p = 4", want: "1a 2b 3c 4d 5e 7>4 1"},
		{mistake: "UPDATE c SET p = 2", newer: "UPDATE c SET p = 3", want: "1a 2b 3c 7>3 1"},
		{mistake: "DELETE FROM c", later: "TRUNCATE c", want: "1a 2b 3c 1", withheld: 1},
		{mistake: "DELETE FROM p", want: "1a 2b 3c 1", irreversible: 1},
		{mistake: "UPDATE c SET p = 2; DELETE FROM p", want: "1a 2b 3c 1", withheld: 1, irreversible: 1},
		{mistake: "TRUNCATE log", want: "1a 2b 3c 7>1 0", irreversible: 1},
		{mistake: "SET binlog_row_image = MINIMAL; DELETE FROM c", want: "1a 2b 3c 1", irreversible: 1},
		{mistake: "INSERT INTO p VALUES (4, 'd'), (5, 'e'); INSERT INTO c (id, p) VALUES (8, 4), (9, 5)", later: "UPDATE p SET name = 'x' WHERE id = 4",
			want: "1a 2b 3c 4x 7>1 8>4 1", withheld: 2},
	} {
		database := fmt.Sprintf("case%d", i)
		use := "USE " + database + ";\n"
		s.sql("CREATE DATABASE " + database + ";" + use + schema)
		first := s.seqno() + 1
		s.sql(use + c.mistake)
		last := s.seqno()
		s.sql(use + c.later)
		node := s.node.Dir
		if i%3 > 0 {
			node = cacheAndDefinitions(t, node, database)
		}
		r := undo(t, min(1, c.withheld+c.irreversible), node, first, last)
		assert.Equal(t, []int{c.withheld, c.irreversible}, []int{int(r.WithheldRows), len(r.Irreversible)}, "%+v", c)
		s.sql(use + c.newer)
		if _, err := s.node.SQL(t.Context(), r.script); c.newer != "" {
			assert.ErrorContains(t, err, fmt.Sprintf("stopped at seqno %d", last))
		} else if c.withheld+c.irreversible > 0 {
			assert.ErrorContains(t, err, partialLoad, "%+v", c)
		} else {
			assert.NoError(t, err, "%+v", c)
		}
		assert.Equal(t, strings.Fields(c.want), strings.Fields(s.sql(use+rows)), "%+v", c)
	}

	// All data types.
	s.sql(read(t, "testdata/before.sql"))
	setup, writes, _ := strings.Cut(randomWrites(t), "\n")
	s.sql(setup)
	want, first := checksums(s.state()), s.seqno()+1
	s.sql("SET sql_mode = ''; USE shop;" + writes + "DELETE FROM numbers; DELETE FROM times; DELETE FROM texts; DELETE FROM no_key")
	s.sql(undo(t, 0, s.node.Dir, first, s.seqno()).script)
	assert.Equal(t, want, checksums(s.state()))
}

const partialLoad = "the load has reached its end but is incomplete"

// TestUndoUnderLoad: clients of three nodes write to the table during the mistake, the search and the undo.
func TestUndoUnderLoad(t *testing.T) {
	t.Parallel()
	options := fastServer()
	options.Provider = map[string]string{"gcache.size": "32M"}
	cluster := realserver.Available(t).NewCluster(t, 3, options)
	require.NoError(t, cluster.Start(t.Context()))
	s := &stage{t, cluster.Nodes[0], t.TempDir()}
	s.sql("CREATE DATABASE shop; USE shop; CREATE TABLE orders (id INT PRIMARY KEY, note VARCHAR(40));" +
		"INSERT INTO orders SELECT -seq, MD5(seq) FROM seq_1_to_5000")

	load, stop := context.WithCancel(t.Context())
	defer stop()
	var clients errgroup.Group
	var next, acknowledged atomic.Int64
	for _, n := range cluster.Nodes {
		session, err := n.Connect(t.Context())
		require.NoError(t, err)
		clients.Go(func() error {
			defer session.Close()
			for ; load.Err() == nil; time.Sleep(20 * time.Millisecond) {
				if session.Exec(fmt.Sprintf("INSERT INTO shop.orders VALUES (%d, MD5(%[1]d))", next.Add(1))) == nil {
					acknowledged.Add(1)
				}
			}
			return nil
		})
	}
	awaitWrites := func() {
		enough := acknowledged.Load() + 100
		require.Eventually(t, func() bool { return acknowledged.Load() > enough }, time.Minute, 10*time.Millisecond)
	}
	awaitWrites()
	s.sql("SET SESSION TRANSACTION ISOLATION LEVEL READ COMMITTED; SET wsrep_retry_autocommit = 100; DELETE FROM shop.orders")
	s.sql("INSERT INTO shop.orders VALUES (-7, 'written again')")
	s.node = cluster.Nodes[1]
	awaitWrites()

	list := runCommand(t, 0, "transactions", s.node.Dir, "--table", "shop.orders", "--min-rows", "100")
	const change = `  shop.orders: \d+ deleted  DELETE FROM shop.orders  <== LARGE DELETE\n`
	found := regexp.MustCompile(`seqno (\d+) .* ` + cluster.Nodes[0].Name + change).FindStringSubmatch(list)
	require.NotNil(t, found, list)
	r := undo(t, 1, s.node.Dir, found[1], found[1])
	assert.Equal(t, int64(1), r.WithheldRows)
	assert.Contains(t, read(t, r.dir, "conflicts.txt"), "'written again'")
	s.sql(sqlout.AllowPartial + ";\n" + r.script)
	awaitWrites()
	stop()
	require.NoError(t, clients.Wait())
	for _, s.node = range cluster.Nodes {
		got := s.sql("SET wsrep_sync_wait = 1; SELECT SUM(id < 0), SUM(id > 0) FROM shop.orders WHERE note = IF(id = -7, 'written again', MD5(ABS(id)))")
		assert.Equal(t, fmt.Sprintf("5000\t%d\n", acknowledged.Load()), got, s.node.Name)
	}
	t.Logf("%d rows restored during %d writes", r.Rows, acknowledged.Load())
}
