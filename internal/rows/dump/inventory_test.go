package dump_test

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/testrig/realserver"
)

// without returns a copy of a directory that lacks the files that match some patterns.
func without(t *testing.T, dir string, patterns ...string) string {
	t.Helper()
	rest := filepath.Join(t.TempDir(), "node")
	require.NoError(t, realserver.CopyDir(t.Context(), dir, rest))
	for _, pattern := range patterns {
		files, _ := filepath.Glob(filepath.Join(rest, pattern))
		for _, file := range files {
			require.NoError(t, os.Remove(file))
		}
	}
	return rest
}

func rowCount(jsonl, table string) int { return strings.Count(jsonl, `{"table":"`+table+`","row"`) }

// TestInventory: what is missing changes the status, and what is left is dumped.
func TestInventory(t *testing.T) {
	s := newServer(t, realserver.Options{})
	s.sql(`USE shop; CREATE TABLE orders (id INT PRIMARY KEY, u INT UNIQUE, pad CHAR(200) DEFAULT '') CHARSET latin1; INSERT INTO orders (id, u) SELECT seq, seq FROM seq_1_to_300;
CREATE TABLE parts (id INT PRIMARY KEY) PARTITION BY HASH (id) PARTITIONS 3; INSERT INTO parts SELECT seq FROM seq_1_to_30; CREATE PROCEDURE p() DO 1`)
	schema := filepath.Join(t.TempDir(), "schema.sql")
	s.shell(".", "dump --routines --databases shop > "+schema)
	clean := s.save("clean")
	s.start()
	s.sql("USE shop; INSERT INTO orders (id, u) SELECT seq, seq FROM seq_301_to_500; CREATE PROCEDURE shop.newest() DO 2")
	s.node.Kill()
	crashed := without(t, s.node.Dir)
	dump := func(status int, args ...string) (jsonl, summary string) {
		t.Helper()
		return run(t, status, append([]string{"dump", "--format", "jsonl", "-q"}, args...)...)
	}

	out, _ := dump(0, crashed)
	assert.Contains(t, out, "shop.newest")
	dump(0, filepath.Join(clean, "shop", "orders.ibd"))
	for _, part := range []string{"shop", "shop/orders.ibd"} {
		_, summary := dump(1, filepath.Join(crashed, part))
		assert.Contains(t, summary, crashed)
	}
	_, summary := dump(1, filepath.Join(without(t, clean, "shop/parts#P#p1.ibd"), "shop"))
	assert.Contains(t, summary, "all rows of partition p1")
	_, summary = dump(1, without(t, clean, "mysql/proc.MAD"))
	assert.Contains(t, summary, "skipped routines")

	for _, state := range [][]string{nil, {"grastate.dat", "gvwstate.dat", "galera.cache"}} {
		node := without(t, crashed, append(state, "ibdata1")...)
		dump(4, node)
		out, _ = dump(1, node, "--unrecovered")
		assert.Equal(t, 500, rowCount(out, "shop.orders"))
	}

	headless := without(t, clean)
	system, err := os.ReadFile(filepath.Join(headless, "ibdata1"))
	require.NoError(t, err)
	for page := range slices.Chunk(system, 16<<10) {
		if bytes.Equal(page[4:8], []byte{0, 0, 0, 0}) { // page 0, and its doublewrite copies
			clear(page)
		}
	}
	require.NoError(t, os.WriteFile(filepath.Join(headless, "ibdata1"), system, 0o600))
	whole, _ := dump(0, clean)
	out, _ = dump(0, headless)
	assert.Equal(t, whole[strings.Index(whole, "\n"):], out[strings.Index(out, "\n"):], "all but the header")

	undefined := without(t, clean, "shop/*.frm")
	dump(1, undefined)
	out, _ = dump(0, undefined, "--definition", schema)
	assert.Equal(t, []int{300, 30}, []int{rowCount(out, "shop.orders"), rowCount(out, "shop.parts")})

	// A new system tablespace lists none of the tables.
	require.NoError(t, s.node.Adopt(t.Context(), without(t, clean, "ibdata1", "ib_logfile0", "undo*", "mysql/*.ibd")))
	require.NoError(t, s.node.StartAlone(t.Context()))
	renewed := s.save("renewed")
	out, _ = dump(1, renewed)
	assert.Equal(t, []int{300, 30}, []int{rowCount(out, "shop.orders"), rowCount(out, "shop.parts")})
	_, summary = dump(1, without(t, renewed, "shop/*.frm"))
	assert.Contains(t, summary, "skipped shop.orders")
}

// TestPagesOfDifferentMoments: one leaf is older than the others, and has values that have moved to other rows since.
func TestPagesOfDifferentMoments(t *testing.T) {
	const size = 16 << 10
	s := newServer(t, realserver.Options{})
	s.sql("USE shop; CREATE TABLE a (id INT PRIMARY KEY, u INT UNIQUE, c CHAR(9) UNIQUE, pad CHAR(200)) CHARSET latin1;" +
		"INSERT INTO a SELECT seq, seq, CONCAT('c', seq), CONCAT('row ', seq, '.') FROM seq_1_to_500; CREATE TABLE z (id INT PRIMARY KEY) SELECT 1 id")
	older, err := os.ReadFile(filepath.Join(s.save("older"), "shop", "a.ibd"))
	require.NoError(t, err)
	s.start()
	s.sql("USE shop; UPDATE a SET u = -1, c = id WHERE id = 250; UPDATE a SET c = id WHERE id = 251; UPDATE a SET u = 250 WHERE id = 500; UPDATE a SET c = 'C251' WHERE id = 1")
	node := without(t, s.save("newer"), "ib_logfile0")
	file := filepath.Join(node, "shop", "a.ibd")
	content, err := os.ReadFile(file)
	require.NoError(t, err)
	leaf := slices.IndexFunc(slices.Collect(slices.Chunk(older, size)), func(p []byte) bool { return bytes.Contains(p, []byte("row 250.")) })
	copy(content[leaf*size:], older[leaf*size:][:size])
	require.NoError(t, os.WriteFile(file, content, 0o600))

	sql, summary := run(t, 1, "dump", node, "--unrecovered")
	assert.Contains(t, sql, "\n-- conflict: (250,250,")
	assert.Contains(t, summary, "same unique key as 1 row")
	s.start()
	s.loadPartial(sql)
	assert.Equal(t, "498\n500\n1\n", s.sql("USE shop; SELECT COUNT(*) FROM a; SELECT id FROM a WHERE u = 250; SELECT id FROM z"))
}

// TestDiffAfterStatements: a statement excuses only what it can have changed.
func TestDiffAfterStatements(t *testing.T) {
	s := newServer(t, realserver.Options{})
	statements := []string{
		"CREATE TABLE IF NOT EXISTS @ (id INT)", "CREATE INDEX i ON @ (v)", "ALTER TABLE @ COMMENT 'c', ADD KEY (v)",
		"CREATE TRIGGER replicated BEFORE INSERT ON @ FOR EACH ROW DO 1", "ALTER TABLE @ MODIFY v BIGINT", "ALTER TABLE @ ADD w INT",
	}
	var create, change, insert string
	for i, statement := range statements {
		create += fmt.Sprintf("CREATE TABLE t%d (id INT PRIMARY KEY, v INT);", i)
		change += strings.ReplaceAll(statement, "@", fmt.Sprint("t", i)) + ";"
		insert += fmt.Sprintf("INSERT INTO t%d (id) VALUES (1);", i)
	}
	s.sql("USE shop; CREATE VIEW v AS SELECT 1; CREATE TABLE gone (id INT PRIMARY KEY);" + create)
	older := s.save("older")
	s.start()
	s.sql("USE shop; DROP TABLE gone; CREATE TABLE fresh (id INT PRIMARY KEY); INSERT INTO fresh VALUES (1); CREATE FUNCTION f() RETURNS INT RETURN 1;" + change)
	results := func(newer string) map[string]analyze.Relation {
		relations := map[string]analyze.Relation{}
		for name, section := range diffTables(t, 1, older, newer) {
			relations[name] = section.History
		}
		return relations
	}
	assert.Equal(t, map[string]analyze.Relation{"shop.t5": analyze.Undecided}, results(s.save("healthy")))

	s.start()
	s.sql("USE shop; SET wsrep_on = 0; INSERT INTO fresh VALUES (2); ALTER VIEW v AS SELECT 2; CREATE PROCEDURE own() DO 1;" + insert +
		"CREATE TRIGGER own BEFORE DELETE ON t0 FOR EACH ROW DO 1")
	assert.Equal(t, map[string]analyze.Relation{
		"shop.t0": analyze.Diverged, "shop.t1": analyze.Diverged, "shop.t2": analyze.Diverged, "shop.t3": analyze.Diverged,
		"shop.t4": analyze.Undecided, "shop.t5": analyze.Undecided, "shop.fresh": analyze.Diverged,
		"view shop.v": analyze.Diverged, "trigger shop.own": analyze.Diverged, "procedure shop.own": analyze.Diverged,
	}, results(s.save("diverged")))
}
