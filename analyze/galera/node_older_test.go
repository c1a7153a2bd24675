package galera

import (
	"encoding/binary"
	"slices"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
)

// aged returns a tablespace whose pages are from the time before LSN 60000.
func aged(f *fstest.MapFile) *fstest.MapFile {
	const page, lsn = 16 << 10, 16
	data := slices.Clone(f.Data)
	for at := 0; at < len(data); at += page {
		field := data[at+lsn : at+lsn+8]
		binary.BigEndian.PutUint64(field, min(60000, binary.BigEndian.Uint64(field)))
	}
	return &fstest.MapFile{Data: data}
}

// TestReplacedTables: files that are there and hold something else than the tables had
// last. The server starts on them.
func TestReplacedTables(t *testing.T) {
	nodes, _ := analyzetest.Case(t, "galera", "clean-stop-one-by-one")
	for _, test := range []struct {
		id, says string
		put      func(fstest.MapFS)
	}{
		{"LWG072", "1 table file is older than the rest of the data: t/a1.ibd", func(files fstest.MapFS) { files["t/a1.ibd"] = aged(files["t/a1.ibd"]) }},
		{"LWG073", "1 table file is mislabeled: t/a1.ibd", func(files fstest.MapFS) { files["t/a1.ibd"] = files["t/a2.ibd"] }},
		{"LWG074", "1 table file is truncated: t/a1.ibd", func(files fstest.MapFS) {
			data := files["t/a1.ibd"].Data
			files["t/a1.ibd"] = &fstest.MapFile{Data: data[:len(data)/2]}
		}},
		{"LWG074", "1 table file is truncated: t/a1.ibd", func(files fstest.MapFS) { // in its full length
			data := slices.Clone(files["t/a1.ibd"].Data)
			clear(data[3*16<<10:])
			files["t/a1.ibd"] = &fstest.MapFile{Data: data}
		}},
	} {
		t.Run(test.id, func(t *testing.T) {
			dirs := nodes.Load(t)
			test.put(dirs["node3"])
			c := analysed(t, dirs, analyze.Options{})
			analyzetest.AssertFound(t, []analyze.Cluster{c}, analyzetest.Want{ID: test.id, Node: "node3", File: "t/a1.ibd", Says: test.says})
			analyzetest.AssertFound(t, []analyze.Cluster{c}, analyzetest.Want{ID: test.id, Node: "node3", Says: "node1 and node2 have it"})
			assert.NotContains(t, c.Verdict.MostRecent, "node3")

			delete(dirs, "node1")
			delete(dirs, "node2")
			c = analysed(t, dirs, analyze.Options{})
			assert.Contains(t, c.Plans[0].Title, "Restore the correct table files of node3")
			assert.NotEmpty(t, c.Plans[0].Loses)
		})
	}
}

// TestLogOfAnotherNode: the position that a server would find there is that of nobody.
func TestLogOfAnotherNode(t *testing.T) {
	nodes, _ := analyzetest.Case(t, "galera", "all-killed-under-load")
	for _, test := range []struct{ node, from, says string }{
		{"node1", "node2", "The redo log does not belong to these data files"},
		{"node2", "node1", "pages are older than the redo log"},
	} {
		t.Run(test.node, func(t *testing.T) {
			dirs := nodes.Load(t)
			dirs[test.node]["ib_logfile0"] = dirs[test.from]["ib_logfile0"]
			c := analysed(t, dirs, analyze.Options{})
			analyzetest.AssertFound(t, []analyze.Cluster{c}, analyzetest.Want{ID: "LWG067", Node: test.node, File: "ibdata1", Says: test.says})
			assert.NotContains(t, c.Verdict.MostRecent, test.node)
			assert.False(t, slices.ContainsFunc(c.Plans[0].Promise, func(p analyze.Promise) bool { return p.Node == test.node }), "it is kept")

			alone := analysed(t, map[string]fstest.MapFS{test.node: dirs[test.node]}, analyze.Options{Lost: []string{"node1", "node2", "node3"}})
			assert.Equal(t, analyze.AtLeast, nodeOf(t, alone, test.node).Position.Bound)
			assert.Less(t, nodeOf(t, alone, test.node).Position.Index, uint64(10))
			assert.Equal(t, "salvage-"+test.node, alone.Plans[0].ID)
		})
	}
}

// TestCleanLogOfAnotherNode: nothing is applied, so the node is where its own files say.
func TestCleanLogOfAnotherNode(t *testing.T) {
	nodes, _ := analyzetest.Case(t, "galera", "clean-stop-one-by-one")
	dirs := nodes.Load(t)
	dirs["node1"]["ib_logfile0"] = dirs["node3"]["ib_logfile0"]
	n := nodeOf(t, analysed(t, dirs, analyze.Options{}), "node1")
	assert.Equal(t, analyze.Exact, n.Position.Bound)
	assert.Equal(t, uint64(672), n.Position.Index)
}

// TestDamagedDictionary: every start reads all pages of SYS_TABLES.
func TestDamagedDictionary(t *testing.T) {
	const sysTables, page = 8, 16 << 10
	nodes, _ := analyzetest.Case(t, "galera", "clean-stop-one-by-one")
	files := nodes.Load(t)["node3"]
	data := slices.Clone(files["ibdata1"].Data)
	data[sysTables*page+6000] ^= 1
	files["ibdata1"] = &fstest.MapFile{Data: data}
	c := analysed(t, map[string]fstest.MapFS{"node3": files}, analyze.Options{})
	analyzetest.AssertFound(t, []analyze.Cluster{c}, analyzetest.Want{ID: "LWG025", Node: "node3", File: "ibdata1", Says: "Failed to read page 8 from file './ibdata1': Page read from tablespace is corrupted."})
}
