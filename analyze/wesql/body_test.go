package wesql_test

import (
	"encoding/binary"
	"fmt"
	"io/fs"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/fixtures"
)

// TestHalfEmptyDirectories: the newest log is in a directory that lacks a
// part. What a start of it does is forecast, another node leads, and the plan
// gives that one what only the newest log holds.
func TestHalfEmptyDirectories(t *testing.T) {
	remove := func(name string) func(fstest.MapFS) { return func(m fstest.MapFS) { delete(m, name) } }
	empty := func(name string) func(fstest.MapFS) { return func(m fstest.MapFS) { put(m, name, "") } }
	for _, c := range []struct {
		name    string
		change  func(fstest.MapFS)
		outcome analyze.Outcome
		says    string
		finding string // "" if the directory is as good as it was
	}{
		{"no mysql.ibd", remove("mysql.ibd"), analyze.Refuses, "Failed to find valid data directory.", "LWW060"},
		{"an empty mysql.ibd", empty("mysql.ibd"), analyze.Refuses, "Failed to initialize DD Storage Engine", "LWW060"},
		{"no ibdata1", remove("ibdata1"), analyze.Refuses, "File ./ibdata1: 'open' returned OS error 71. Cannot continue operation", "LWW060"},
		{"an empty ibdata1", empty("ibdata1"), analyze.Refuses, "The Auto-extending innodb_system data file './ibdata1' is of a different size 0 pages (rounded down to MB) than specified in the .cnf file: initial 768 pages, max 0 (relevant if non-zero) pages!", "LWW060"},
		{"no redo directory", remove("#innodb_redo/#ib_redo1"), analyze.Refuses, "Neither found #innodb_redo subdirectory, nor ib_logfile* files in ./", "LWW060"},
		{"no redo log after a crash", func(m fstest.MapFS) { unlogged(crashed(m)) }, analyze.Discards, "", "LWW062"},
		{"no redo log after a clean stop", func(m fstest.MapFS) { unlogged(m) }, analyze.Clean, "", ""},
		{"an empty smartengine directory", noEngine, analyze.Clean, "", ""},
		{"no folder mysql", remove("mysql/general_log.CSV"), analyze.Refuses, "System schema directory does not exist.", "LWW060"},
		{"a table cut short", func(m fstest.MapFS) { put(m, "test/t.ibd", tablespace(2, 20, 9)) }, analyze.Clean, "", "LWW060"},
		{"a table without a file", func(m fstest.MapFS) {
			put(m, "mysql.ibd", string(fixtures.Gunzip(t, "../../parse/mysql/innodb/testdata/mysql/many.ibd.gz")))
		}, analyze.Clean, "", "LWW060"},
		{"a damaged dictionary", func(m fstest.MapFS) {
			b := fixtures.Gunzip(t, "../../parse/mysql/innodb/testdata/mysql/many.ibd.gz")
			b[93*16<<10+5000] ^= 1
			put(m, "mysql.ibd", string(b))
		}, analyze.Refuses, "Database page corruption on disk or a failed file read of page [page id: space=4294967294, page number=93]", "LWW060"},
		{"an undo log cut short", func(m fstest.MapFS) { put(m, "undo_001", tablespace(0xffffffef, 20, 9)) }, analyze.Refuses, "space name innodb_undo_001, which is outside the tablespace bounds", "LWW060"},
	} {
		t.Run(c.name, func(t *testing.T) {
			node := func(n int, to uint64) fstest.MapFS {
				return tables(build(n, filled(n, to)), row{term: 2, members: list3 + fmt.Sprintf("@%d", n), applied: 18, workers: 4})
			}
			n2 := node(2, 20)
			c.change(n2)
			clusters := run(t, analyzetest.Nodes{"n1": node(1, 18), "n2": n2, "n3": node(3, 18)}, analyze.Options{})
			start := analyzetest.NodeOf(t, clusters[0], "n2").Start
			assert.Equal(t, c.outcome, start.Outcome)
			assert.Equal(t, c.says, start.Error)
			require.NotEmpty(t, clusters[0].Plans)
			p := clusters[0].Plans[0]
			assert.Empty(t, p.Loses)
			assert.Empty(t, p.Unproven)
			if c.finding == "" {
				assert.Equal(t, "Start n2 and n1 first, then n3", p.Title)
				return
			}
			analyzetest.AssertFound(t, clusters, at(c.finding, "n2", ""))
			assert.Equal(t, []string{"n1", "n3"}, clusters[0].Verdict.MostRecent)
			assert.Contains(t, p.Title, "Copy the consensus log of n2 to n1, ")
		})
	}
}

func noEngine(m fstest.MapFS) { m["smartengine"] = &fstest.MapFile{Mode: fs.ModeDir | 0o750} }

// TestNoLogBesideTables: a member whose log is gone is no new node, and what
// only it held is not known.
func TestNoLogBesideTables(t *testing.T) {
	for name, r := range map[string]row{
		"a follower": {term: 2, members: list3 + "@2", applied: 20, workers: 4},
		"a leader":   {term: 2, members: list3 + "@2", recover: 1, workers: 4},
	} {
		t.Run(name, func(t *testing.T) {
			m := tables(build(2, filled(2, 20)), r)
			delete(m, first)
			delete(m, index)
			noEngine(m)
			clusters := run(t, three(m), analyze.Options{})
			analyzetest.AssertFound(t, clusters, at("LWW035", "n2", "mysql.ibd"))
			assert.NotEqual(t, analyze.Clean, analyzetest.NodeOf(t, clusters[0], "n2").Start.Outcome)
			assert.Equal(t, "the log of n2 is missing", clusters[0].Plans[0].Unproven)
		})
	}
}

// TestLossesAreCountedOnce: entries that two nodes hold are lost once.
func TestLossesAreCountedOnce(t *testing.T) {
	side := func(n int) fstest.MapFS { return build(n, filled(n, 18).Fill(3, 19, 25)) }
	c := run(t, analyzetest.Nodes{"n1": side(1), "n2": build(2, forked(filled(2, 18), 3)), "n3": side(3)}, analyze.Options{})[0]
	lost := map[string]uint64{}
	for _, p := range c.Plans {
		for _, l := range p.Loses {
			lost[p.Base] += l.Entries - l.Uncounted
		}
	}
	assert.Equal(t, map[string]uint64{"n1": 4, "n2": 7}, lost)
}

// tablespace is a file with some of the pages that its first one states.
func tablespace(id uint32, stated, pages int) string {
	const flags = 1 | 1<<5 | 1<<14 // a table of MySQL 8.0
	b := make([]byte, pages*16<<10)
	binary.BigEndian.PutUint32(b[34:], id)
	binary.BigEndian.PutUint32(b[38:], id)
	binary.BigEndian.PutUint32(b[46:], uint32(stated))
	binary.BigEndian.PutUint32(b[54:], flags)
	return string(b)
}
