package cowsql_test

import (
	"database/sql"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/fixtures/raftlog"
)

// Ordinary crashes leave these states. None is a warning, and all get the plain start.
func TestOrdinaryStatesAreNoFaults(t *testing.T) {
	joined := voters(4)
	joined.Servers[3].Role = raftlog.Standby
	log := [][]raftlog.Entry{{change(1, voters(3))}, transactions(1, 2, 4), append(transactions(1, 6, 1), change(1, joined))}
	with := func(n4 fstest.MapFS) map[string]fstest.MapFS {
		return map[string]fstest.MapFS{"n1": node(1, 1, log...), "n2": node(2, 1, log...), "n3": node(3, 1, log...), "n4": n4}
	}
	starting := of(3, 3, 1, 0, transactions(1, 2, 4)...)
	starting["open-1"] = file(make([]byte, 4096))
	allocating := of(3, 3, 1, 0, transactions(1, 2, 4)...)
	allocating["open-1"], allocating["open-2"] = file(make([]byte, 4096)), file(nil)
	lagging := map[string]fstest.MapFS{}
	for _, name := range []string{"server1", "server2", "server3"} {
		lagging[name] = loaded(t, "incus-layout", name, "")
	}
	lagging["server3"]["database/local.db"] = file(executed(t, lagging["server3"]["database/local.db"].Data, "UPDATE raft_nodes SET role = 2 WHERE id = 2"))
	for name, dirs := range map[string]map[string]fstest.MapFS{
		"a standby without entries":               with(node(4, 1)),
		"a standby before the entry that adds it": with(node(4, 1, log[:2]...)),
		"a crash during a start":                  {"n1": healthy(1), "n2": healthy(2), "n3": starting},
		"a crash while a segment is allocated":    {"n1": healthy(1), "n2": healthy(2), "n3": allocating},
		"an older role in local.db":               lagging,
	} {
		t.Run(name, func(t *testing.T) {
			c := judge(t, dirs)
			analyzetest.AssertFindings(t, []analyze.Cluster{c})
			assert.Equal(t, "start", c.Plans[0].ID)
		})
	}
}

// executed returns an SQLite database after some statements.
func executed(t *testing.T, database []byte, statements string) []byte {
	t.Helper()
	name := filepath.Join(t.TempDir(), "test.db")
	require.NoError(t, os.WriteFile(name, database, 0o600))
	db, err := sql.Open("sqlite", name)
	require.NoError(t, err)
	_, err = db.Exec(statements)
	require.NoError(t, errors.Join(err, db.Close()))
	out, err := os.ReadFile(name)
	require.NoError(t, err)
	return out
}

// The loader skips a gap before the snapshot, also where another file stops the start.
func TestOldGapIsNotBlamed(t *testing.T) {
	d := withSnapshot(node(1, 1), 30, [2]int{2, 5}, [2]int{11, 20}, [2]int{21, 40})
	cut := raftlog.ClosedName(11, 20)
	d[cut] = file(d[cut].Data[:len(d[cut].Data)-100])
	c := judge(t, map[string]fstest.MapFS{"n1": d})
	assert.False(t, slices.ContainsFunc(c.Findings, func(f analyze.Finding) bool { return f.ID == "LWC010" }))
	analyzetest.AssertFound(t, []analyze.Cluster{c}, analyzetest.Want{ID: "LWC014", Node: "n1", Says: "the snapshot at index 30 covers it"})
}

// A crash can come at any distance from the last snapshot, and from the last closed segment.
func TestEveryEndOfLogStartsAsItIs(t *testing.T) {
	const snapshot = 150
	for _, closedEnd := range []int{snapshot, snapshot + 1} { // a snapshot closes the segments that it covers
		for _, length := range []int{2, 50, snapshot + 1} { // of a closed segment
			for _, end := range []int{snapshot, snapshot + 1, snapshot + 9} {
				if end < closedEnd {
					continue
				}
				var closed [][2]int
				for first := 2; first <= closedEnd; first += length {
					closed = append(closed, [2]int{first, min(first+length-1, closedEnd)})
				}
				dirs := map[string]fstest.MapFS{}
				for i, name := range []string{"n1", "n2", "n3"} {
					dirs[name] = withSnapshot(node(i+1, 1, []raftlog.Entry{change(1, voters(3))}), snapshot, closed...)
					if end > closedEnd {
						dirs[name]["open-1"] = file(segment(transactions(1, closedEnd+1, end-closedEnd)...).EncodeOpen())
					}
				}
				plan := judge(t, dirs).Plans[0]
				assert.Equal(t, "start", plan.ID, "%d segments up to %d, the log up to %d: %s", len(closed), closedEnd, end, plan.Title)
			}
		}
	}
}

// The daemon can hang on a log without its term, so such a copy is no complete backup.
func TestCopyWithoutMetadataHasGaps(t *testing.T) {
	deleted, emptied := healthy(2), healthy(3)
	delete(deleted, "metadata1")
	emptied["metadata1"] = file(nil)
	c := judge(t, map[string]fstest.MapFS{"n1": healthy(1), "n2": deleted, "n3": emptied})
	assert.False(t, analyzetest.NodeOf(t, c, "n1").Gaps)
	assert.True(t, analyzetest.NodeOf(t, c, "n2").Gaps)
	assert.True(t, analyzetest.NodeOf(t, c, "n3").Gaps)
}

func TestSnapshotExplainsBlankOpenSegments(t *testing.T) {
	for name, tt := range map[string]struct {
		closed    [][2]int
		isMissing bool
	}{
		"it is in the last segment":  {[][2]int{{11, 25}}, false},
		"it ends the segment before": {[][2]int{{11, 20}, {21, 25}}, false},
		"it precedes the entire log": {[][2]int{{21, 25}}, true},
	} {
		d := withSnapshot(node(1, 1), 20, tt.closed...)
		d["open-2"] = file(make([]byte, 4096))
		assert.Equal(t, tt.isMissing, judge(t, map[string]fstest.MapFS{"n1": d}).Nodes[0].Gaps, name)
	}
}
