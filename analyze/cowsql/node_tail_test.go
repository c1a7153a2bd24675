package cowsql_test

import (
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/fixtures/raftlog"
)

// Entries that a truncation removed from a majority of the voters may have been committed.
func TestTruncatedTails(t *testing.T) {
	intact := func(n, length int) fstest.MapFS { return of(3, n, 1, 0, transactions(1, 2, length)...) }
	truncatedOpen := func(n int) fstest.MapFS {
		d := intact(n, 6)
		entries := segment(transactions(1, 8, 2)...).Encode()
		d["open-1"] = file(entries[:len(entries)-100])
		return d
	}
	truncatedClosed := func(n int) fstest.MapFS { // it had the indexes 8 to 11, and only 8 is left
		d := node(n, 1, []raftlog.Entry{change(1, voters(3))}, transactions(1, 2, 6), transactions(1, 8, 4))
		name := raftlog.ClosedName(8, 11)
		d[name] = file(d[name].Data[:len(segment(transactions(1, 8, 1)...).Encode())+100])
		return d
	}
	for _, tt := range []struct {
		name      string
		nodes     []fstest.MapFS
		isUnknown bool
		lost      uint64
	}{
		{"an open segment on a minority", []fstest.MapFS{truncatedOpen(1), intact(2, 8), intact(3, 8)}, false, 0},
		{"an open segment on a majority", []fstest.MapFS{truncatedOpen(1), truncatedOpen(2), intact(3, 8)}, true, 0},
		{"a closed segment of a replaced node", []fstest.MapFS{truncatedClosed(1), truncatedOpen(2), intact(3, 8)}, false, 2},
		{"a closed segment that another node has", []fstest.MapFS{truncatedClosed(1), intact(2, 10), intact(3, 10)}, false, 0},
	} {
		t.Run(tt.name, func(t *testing.T) {
			plan := judge(t, map[string]fstest.MapFS{"n1": tt.nodes[0], "n2": tt.nodes[1], "n3": tt.nodes[2]}).Plans[0]
			assert.Equal(t, tt.isUnknown, plan.Unproven != "", plan.Unproven)
			var lost uint64
			for _, loss := range plan.Loses {
				lost += loss.Entries - loss.Uncounted
			}
			assert.Equal(t, tt.lost, lost, plan.Loses)
		})
	}
}

// A directory that starts without a part of its log is no complete backup.
func TestMissingLogFiles(t *testing.T) {
	withBlank := func(name string) fstest.MapFS {
		d := healthy(1)
		d[name] = file(make([]byte, 4096))
		return d
	}
	for name, tt := range map[string]struct {
		dir       fstest.MapFS
		isMissing bool
	}{
		"an unused open segment": {withBlank("open-1"), false},
		"no used open segment":   {withBlank("open-2"), true},
		"no segment":             {node(1, 1), true},
	} {
		assert.Equal(t, tt.isMissing, judge(t, map[string]fstest.MapFS{"n1": tt.dir}).Nodes[0].Gaps, name)
	}
}

// An earlier recovery left a truncated segment under another name, and its good part is put back.
func TestTruncatedLeftoverOfARecovery(t *testing.T) {
	d := node(1, 1, []raftlog.Entry{change(1, voters(1))}, transactions(1, 2, 4), transactions(1, 6, 4))
	d[lastSegment+".before-recovery"] = file(d[lastSegment].Data[:len(d[lastSegment].Data)-100])
	delete(d, lastSegment)
	assert.NotEmpty(t, judge(t, map[string]fstest.MapFS{"n1": d}).Plans)
}
