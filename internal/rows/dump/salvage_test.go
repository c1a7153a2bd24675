package dump_test

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/internal/rows/tables"
	"github.com/lastwrite/lastwrite/internal/testrig/realserver"
	"github.com/lastwrite/lastwrite/kit/lists"
)

const pageSize, rootPage = 4096, 3

func page(content []byte, number int) []byte { return content[number*pageSize:][:pageSize] }

var rowName = regexp.MustCompile(`name (\d+)`)

// leavesOf finds the rows of each leaf without decoding records: the ids are consecutive, and each header counts its records.
func leavesOf(content []byte, hasMetadata bool) (numbers []int, ids map[int][]int) {
	number := slices.IndexFunc(slices.Collect(slices.Chunk(content, pageSize)), func(p []byte) bool {
		return binary.BigEndian.Uint32(p[8:]) == 1<<32-1 && binary.BigEndian.Uint16(p[64:]) == 0 && rowName.Match(p)
	})
	ids = map[int][]int{}
	for id := 1; number != -1; number = int(int32(binary.BigEndian.Uint32(page(content, number)[12:]))) {
		count := int(binary.BigEndian.Uint16(page(content, number)[54:]))
		if id == 1 && hasMetadata {
			count--
		}
		for range count {
			ids[number], id = append(ids[number], id), id+1
		}
		numbers = append(numbers, number)
	}
	return numbers, ids
}

// requireExactLoss checks that the dump has all other rows once, and that the reported ranges hold exactly the lost ones.
func requireExactLoss(t *testing.T, jsonl string, total int, lost []int) []tables.Loss {
	t.Helper()
	rows, result := decode(t, jsonl)
	bound := func(key string, otherwise int) int {
		if key == "" {
			return otherwise
		}
		n, err := strconv.Atoi(key[len("id="):])
		require.NoError(t, err)
		return n
	}
	var reported []int
	for _, l := range result.Losses {
		for id := bound(l.After, 0) + 1; id < bound(l.Before, total+1); id++ {
			reported = append(reported, id)
		}
	}
	slices.Sort(lost)
	require.Equal(t, lost, reported)
	require.Len(t, rows, total-len(lost))
	for id := 1; id <= total; id++ {
		if _, isLost := slices.BinarySearch(lost, id); !isLost {
			require.Equal(t, expectedRow(id), rows[0])
			rows = rows[1:]
		}
	}
	return result.Losses
}

func damage(r *rand.Rand, content []byte, number int) {
	switch p := page(content, number); r.IntN(3) {
	case 0:
		clear(p)
	case 1:
		p[r.IntN(pageSize)] ^= 1 << r.IntN(8)
	default:
		copy(p, page(content, 2))
	}
}

func TestDamagedPages(t *testing.T) {
	for seed := range uint64(fixtures.ByTier(30, 300)) {
		r := rand.New(rand.NewPCG(*firstSeed, seed))
		name := pick(r, "dynamic", "redundant", "instant")
		t.Run(fmt.Sprint(name, seed), func(t *testing.T) {
			content := storedTablespace(t, name)
			leaves, ids := leavesOf(content, name == "instant")
			if name == "instant" {
				leaves = leaves[1:] // see TestLostColumnOrder
			}
			var lost []int
			for _, i := range r.Perm(len(leaves))[:1+r.IntN(6)] {
				damage(r, content, leaves[i])
				lost = append(lost, ids[leaves[i]]...)
			}
			if r.IntN(2) == 0 {
				damage(r, content, rootPage)
			}
			out, _ := run(t, 1, writeTablespace(t, content, storedColumns)...)
			requireExactLoss(t, out, storedRows, lost)
		})
	}
}

func TestScanSkipsFreedPages(t *testing.T) {
	content := storedTablespace(t, "dynamic")
	require.Contains(t, string(content), "name 800")
	clear(page(content, rootPage))
	out, _ := run(t, 0, writeTablespace(t, content, storedColumns)...)
	requireExactLoss(t, out, storedRows, nil)

	clear(page(content, 0)) // now only the links tell
	out, _ = run(t, 1, writeTablespace(t, content, storedColumns)...)
	requireExactLoss(t, out, storedRows, nil)
}

func TestDamagedOffPageValue(t *testing.T) {
	content := storedTablespace(t, "dynamic")
	content[bytes.Index(content, bytes.Repeat([]byte("b"), 100))]++
	out, _ := run(t, 1, writeTablespace(t, content, storedColumns)...)
	rows, result := decode(t, out)
	assert.Len(t, rows, storedRows-1)
	assert.Empty(t, result.Losses)
	require.Len(t, result.Partial, 1)
	assert.Equal(t, "id=100", result.Partial[0].Key)
	assert.Equal(t, []string{"body"}, result.Partial[0].Columns)
	assert.Regexp(t, `"partial":\{"id":100,"name":"name 100\.+","body":null\}`, out)
}

// TestUnverifiedRows changes a byte in the free space of a leaf.
func TestUnverifiedRows(t *testing.T) {
	content := storedTablespace(t, "dynamic")
	leaves, ids := leavesOf(content, false)
	damaged := page(content, leaves[1])
	damaged[binary.BigEndian.Uint16(damaged[40:])]++
	out, _ := run(t, 1, writeTablespace(t, content, storedColumns)...)
	requireExactLoss(t, out, storedRows, ids[leaves[1]])
	var rows []storedRow
	for text := range strings.Lines(out) {
		var line struct{ Unverified *storedRow }
		require.NoError(t, json.Unmarshal([]byte(text), &line))
		if line.Unverified != nil {
			rows = append(rows, *line.Unverified)
		}
	}
	assert.Equal(t, lists.Map(ids[leaves[1]], expectedRow), rows)
}

// TestSalvagedRowsLoad: a placeholder neither stops the load nor displaces an exact row.
func TestSalvagedRowsLoad(t *testing.T) {
	s := newServer(t, realserver.Options{Init: map[string]string{"innodb_page_size": "4K"}})
	s.sql(`USE shop;
CREATE TABLE docs (id INT PRIMARY KEY, note TEXT, doc JSON NOT NULL) SELECT seq id, REPEAT('x', 9000) note, JSON_ARRAY(REPEAT('x', 9000)) doc FROM seq_1_to_3;
CREATE TABLE uniq (id INT PRIMARY KEY, v TEXT NOT NULL UNIQUE); INSERT INTO uniq VALUES (1, REPEAT('x', 9000)), (2, '');
CREATE TABLE shapes (id INT PRIMARY KEY, g GEOMETRY NOT NULL, SPATIAL (g));
INSERT INTO shapes VALUES (1, ST_GeomFromText(CONCAT('LINESTRING(', REPEAT('1 1,', 600), '2 2)'))), (2, POINT(1, 1));
CREATE TABLE flipped (id INT PRIMARY KEY) SELECT seq id FROM seq_1_to_5`)
	peer := s.save("peer")
	node := without(t, peer)
	require.NoError(t, filepath.WalkDir(node, func(file string, _ fs.DirEntry, err error) error {
		if err != nil || filepath.Base(filepath.Dir(file)) != "shop" || filepath.Ext(file) != ".ibd" {
			return err
		}
		content, err := os.ReadFile(file)
		require.NoError(t, err)
		for p := range slices.Chunk(content, pageSize) {
			if binary.BigEndian.Uint16(p[24:]) == 10 { // a page of an off-page value
				clear(p)
			}
		}
		if filepath.Base(file) == "flipped.ibd" {
			page(content, rootPage)[2000]++
		}
		return os.WriteFile(file, content, 0o600)
	}))
	dropDoublewriteCopies(t, node)
	out, summary := run(t, 1, "dump", "node="+node, "peer="+peer)
	assert.Equal(t, 4, strings.Count(summary, "has the whole row"), summary)
	s.start()
	s.loadPartial(out)
	const counts = "SELECT (SELECT COUNT(*) FROM shop.docs WHERE note IS NULL AND doc = ''), (SELECT id FROM shop.uniq), (SELECT id FROM shop.shapes), " +
		"(SELECT COUNT(*) FROM shop.flipped)"
	assert.Equal(t, []string{"3", "2", "2", "0"}, strings.Fields(s.sql(counts)))
	s.loadPartial(strings.ReplaceAll(out, "\n-- unverified: ", "\n"))
	assert.Equal(t, []string{"3", "2", "2", "5"}, strings.Fields(s.sql(counts)))
}

// dropDoublewriteCopies clears the pages of other tablespaces in ibdata1.
func dropDoublewriteCopies(t *testing.T, node string) {
	file := filepath.Join(node, "ibdata1")
	content, err := os.ReadFile(file)
	require.NoError(t, err)
	for p := range slices.Chunk(content, pageSize) {
		if binary.BigEndian.Uint32(p[34:]) != 0 {
			clear(p)
		}
	}
	require.NoError(t, os.WriteFile(file, content, 0o600))
}

func TestLostColumnOrder(t *testing.T) {
	content := storedTablespace(t, "instant")
	leaves, ids := leavesOf(content, true)
	clear(page(content, leaves[0]))
	out, _ := run(t, 1, writeTablespace(t, content, storedColumns)...)
	requireExactLoss(t, out, storedRows, ids[leaves[0]])
}

// TestSalvageOfANode uses a tree of three levels, a doublewrite copy and a second node.
func TestSalvageOfANode(t *testing.T) {
	const total = 20000
	s := newServer(t, realserver.Options{Init: map[string]string{"innodb_page_size": "4K"}})
	s.sql(fmt.Sprintf("USE shop; CREATE TABLE t (%s); INSERT INTO t SELECT seq, CONCAT('name ', seq, REPEAT('.', seq %% 150)), "+
		"IF(seq %% 100 = 0, REPEAT('b', 9000), NULL) FROM seq_1_to_%d; UPDATE t SET name = 'NAME 1.' WHERE id = 1", storedColumns, total))
	peer := s.save("peer")
	s.start()
	s.sql("UPDATE shop.t SET name = 'name 1.' WHERE id = 1")
	node := s.save("node")
	file := filepath.Join(node, "shop", "t.ibd")
	content, err := os.ReadFile(file)
	require.NoError(t, err)
	system, err := os.ReadFile(filepath.Join(node, "ibdata1"))
	require.NoError(t, err)
	leaves, ids := leavesOf(content, false)
	require.EqualValues(t, 2, page(content, rootPage)[65])

	// The server overwrites its copies at any time, so the test puts one into the doublewrite area.
	slot := page(system, int(binary.BigEndian.Uint32(page(system, 5)[pageSize-186:])))
	copy(slot, page(content, leaves[0]))
	page(content, leaves[0])[500]++
	write := func() {
		require.NoError(t, os.WriteFile(file, content, 0o600))
		require.NoError(t, os.WriteFile(filepath.Join(node, "ibdata1"), system, 0o600))
	}
	write()
	out, summary := run(t, 0, "dump", node, "--format", "jsonl")
	requireExactLoss(t, out, total, nil)
	assert.Contains(t, summary, "doublewrite")

	stale, err := os.ReadFile(filepath.Join(peer, "shop", "t.ibd"))
	require.NoError(t, err)
	for p := range slices.Chunk(system, pageSize) {
		if bytes.Equal(p[:38], page(content, leaves[0])[:38]) {
			copy(p, page(stale, leaves[0]))
		}
	}
	clear(page(content, leaves[100]))
	for p := range slices.Chunk(content, pageSize) {
		if binary.BigEndian.Uint16(p[24:]) == 17855 && p[65] == 1 {
			clear(p)
		}
	}
	write()
	out, _ = run(t, 1, "dump", "node="+node, "peer="+peer, "--format", "jsonl")
	losses := requireExactLoss(t, out, total, slices.Concat(ids[leaves[0]], ids[leaves[100]]))
	assert.Regexp(t, fmt.Sprintf(`^peer at seqno \d+ has %d rows in this range$`, len(ids[leaves[100]])), losses[1].Peers[0])
}

// TestDamagedLastCopy follows the answer for a server that does not start.
func TestDamagedLastCopy(t *testing.T) {
	const dictionaryPage = 8
	s := newServer(t, realserver.Options{LogInDataDir: true, Init: map[string]string{"innodb_page_size": "4K"}})
	s.sql("CREATE TABLE shop.t (id INT PRIMARY KEY) SELECT 4711 id")
	require.NoError(t, s.node.Stop(t.Context()))
	file := filepath.Join(s.node.Dir, "ibdata1")
	content, err := os.ReadFile(file)
	require.NoError(t, err)
	for p := range slices.Chunk(content, pageSize) {
		if binary.BigEndian.Uint32(p[4:]) == dictionaryPage { // with its doublewrite copies
			p[500]++
		}
	}
	require.NoError(t, os.WriteFile(file, content, 0o600))
	require.Error(t, s.node.Bootstrap(t.Context()))

	answer, _ := run(t, 1, "analyze", s.node.Home)
	line := regexp.MustCompile(`(?m)^lastwrite (dump .*)`).FindStringSubmatch(answer)
	require.NotNil(t, line, answer)
	t.Chdir(t.TempDir())
	run(t, 1, strings.Fields(line[1])...)
	saved, err := os.ReadFile("rows-node1/shop.t.sql")
	require.NoError(t, err)
	assert.Contains(t, string(saved), "(4711)")
}
