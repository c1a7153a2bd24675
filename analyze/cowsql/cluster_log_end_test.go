package cowsql_test

import (
	"maps"
	"path"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/fixtures/raftlog"
)

func TestDeletedOpenSegmentsAfterASnapshot(t *testing.T) {
	nodes, _ := analyzetest.Case(t, "cowsql", "lagging-node-snapshot-installed")
	dirs := nodes.Load(t)
	for i, name := range []string{"n3", "n2", "n1"} {
		maps.DeleteFunc(dirs[name], func(file string, _ *fstest.MapFile) bool { return strings.HasPrefix(file, "open-") })
		condition := judge(t, dirs).Plans[0].Provided
		assert.Equal(t, i > 0, strings.Contains(condition, analyze.NoOpenSegmentDeleted), "only a majority can have committed more: %s", condition)
	}
}

func TestACleanStopAfterASnapshotIsNotDoubted(t *testing.T) {
	stopped := func(n int) fstest.MapFS {
		d := healthy(n)
		d["snapshot-1-5-1000"] = file(raftlog.SnapshotData{}.Encode())
		d["snapshot-1-5-1000.meta"] = file(raftlog.SnapshotMeta{ConfigurationIndex: 1, Configuration: voters(3)}.Encode())
		return d
	}
	assert.Empty(t, judge(t, map[string]fstest.MapFS{"n1": stopped(1), "n2": stopped(2), "n3": stopped(3)}).Plans[0].Provided)
}

func TestLocalDatabaseNewerThanTheLog(t *testing.T) {
	nodes, _ := analyzetest.Field(t, "cowsql", "incus-recovered-on-one")
	dirs := nodes.Load(t)
	logEnd := time.Date(2026, time.March, 1, 0, 0, 0, 0, time.UTC)

	for delay, isDoubted := range map[time.Duration]bool{-time.Minute: false, 5 * time.Second: false, time.Minute: true} {
		for _, dir := range dirs {
			maps.DeleteFunc(dir, func(name string, _ *fstest.MapFile) bool { return strings.HasPrefix(path.Base(name), "open-") })
			for name, f := range dir {
				f.ModTime = logEnd
				if path.Base(name) == "local.db" {
					f.ModTime = logEnd.Add(delay)
				}
			}
		}

		condition := judge(t, dirs).Plans[0].Provided
		assert.Equal(t, isDoubted, strings.Contains(condition, "local.db"), "%s: %s", delay, condition)
	}
}

// The joins of n2 and n3 were in the open segment of n1, and cluster.yaml still lists them.
func TestMembersThatNoLogHasAddedWereNotRemoved(t *testing.T) {
	founder := node(1, 1, []raftlog.Entry{change(1, voters(1))}, transactions(1, 2, 4))
	c := judge(t, map[string]fstest.MapFS{"n1": founder, "n2": node(2, 1), "n3": node(3, 1)})
	assert.Contains(t, c.Plans[0].Unproven, "before 2 members joined")
	for _, f := range c.Findings {
		assert.NotEqual(t, "LWC046", f.ID)
	}
}
