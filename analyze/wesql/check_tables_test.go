package wesql_test

import (
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
)

func hasFinding(c analyze.Cluster, id, node string) bool {
	return slices.ContainsFunc(c.Findings, func(f analyze.Finding) bool { return f.ID == id && f.Node == node })
}

// afterCrash is node n after a crash, with a log up to an entry and the named files.
func afterCrash(n int, to uint64, files []string, conf ...string) fstest.MapFS {
	m := tables(build(n, filled(n, to), conf...), row{term: 2, members: list3 + "@" + string(rune('0'+n)), applied: 18, workers: 4})
	m["ibdata1"].Data[33] ^= 1 // no clean shutdown
	for _, name := range files {
		put(m, name, "x")
	}
	return m
}

// TestMissingUndo: tables that may keep uncommitted rows lead only if no intact node can take their log.
func TestMissingUndo(t *testing.T) {
	both := []string{"undo_001", "undo_002"}
	empty := afterCrash(2, 22, both)
	put(empty, "undo_001", "")
	for name, c := range map[string]struct {
		n2      fstest.MapFS
		missing bool
	}{
		"one":             {afterCrash(2, 22, both[1:]), true},
		"both":            {afterCrash(2, 22, nil), true},
		"empty":           {empty, true},
		"none":            {afterCrash(2, 22, both), false},
		"being truncated": {afterCrash(2, 22, []string{"undo_002", "undo_1_trunc.log"}), false},
		"on another disk": {afterCrash(2, 22, nil, "innodb_undo_directory=/srv/undo"), false},
	} {
		t.Run(name, func(t *testing.T) {
			in := analyzetest.Nodes{"n1": afterCrash(1, 20, both), "n2": c.n2, "n3": afterCrash(3, 20, both)}
			assert.Equal(t, c.missing, hasFinding(run(t, in, analyze.Options{})[0], "LWW064", "n2"))
			p, _ := kept(t, in)
			assert.Equal(t, c.missing, p.Base != "n2", p.Title)
			assert.Empty(t, p.StatedLosses())
			assert.Contains(t, p.Promise, analyze.Promise{Node: p.Base, Term: 2, Index: 22})
		})
	}
	t.Run("no intact node", func(t *testing.T) {
		p := run(t, analyzetest.Nodes{"n1": afterCrash(1, 20, nil), "n2": afterCrash(2, 22, nil), "n3": afterCrash(3, 20, nil)}, analyze.Options{})[0].Plans[0]
		assert.Equal(t, "n2", p.Base)
		assert.Contains(t, p.Unproven, "uncommitted rows")
	})
}

// TestLargeEventLeavesLossUnknown: no step repairs the row that the followers damaged.
func TestLargeEventLeavesLossUnknown(t *testing.T) {
	node := func(n int, content string) fstest.MapFS {
		l := filled(n, 10)
		l.Transaction(2, 11, 64, content) // the end of a large event
		return build(n, l.Fill(2, 12, 14))
	}
	c := run(t, analyzetest.Nodes{"n1": node(1, "right"), "n2": node(2, "wrong"), "n3": node(3, "wrong")}, analyze.Options{})[0]
	require.True(t, hasFinding(c, "LWW022", ""))
	require.NotEmpty(t, c.Plans)
	for _, p := range c.Plans {
		assert.Contains(t, p.Unproven, "LWW022")
	}
}

// TestDataFileWithoutHeaders: the engine skips such a file, which matters only if a table has data in it.
func TestDataFileWithoutHeaders(t *testing.T) {
	for name, c := range map[string]struct {
		change func(fstest.MapFS)
		opens  bool
	}{
		"in use": {func(m fstest.MapFS) { clear(m[se+"0.sst"].Data[:32<<10]) }, false},
		"unused": {func(m fstest.MapFS) { put(m, se+"9.sst", strings.Repeat("\x00", 4<<20)) }, true},
	} {
		t.Run(name, func(t *testing.T) {
			nodes, _ := analyzetest.Case(t, "wesql-synthetic", "three-node-leader-crash")
			files := nodes.Load(t)["node2"]
			c.change(files)
			nodes["node2"] = files
			cluster := run(t, nodes, analyze.Options{})[0]
			assert.Equal(t, !c.opens, hasFinding(cluster, "LWW042", "node2"))
			assert.Equal(t, c.opens, cluster.Plans[0].Base == "node2")
		})
	}
	t.Run("behind a missing manifest", func(t *testing.T) {
		p, _ := kept(t, damaged(t, map[string]func(fstest.MapFS){"node2": func(m fstest.MapFS) { clear(m[se+"0.sst"].Data[:32<<10]) }}))
		assert.Equal(t, "node3", p.Base)
	})
}
