package cowsql_test

import (
	"context"
	"io/fs"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/cowsql"
	"github.com/lastwrite/lastwrite/analyze/pipeline"
)

// A text is an input that holds one pasted text.
type text struct{ name, content string }

func (t text) Name() string                                           { return t.name }
func (t text) Path() string                                           { return "paste.txt" }
func (t text) Found([]string) error                                   { return nil }
func (t text) Sweep(context.Context, func(string) analyze.Take) error { return nil }
func (t text) Unread() []string                                       { return nil }
func (t text) FS() fs.FS {
	return fstest.MapFS{"paste.txt": {Data: []byte(t.content)}}
}

// pasted analyses texts and returns the only cluster.
func pasted(t *testing.T, texts ...text) *analyze.Cluster {
	t.Helper()
	var sources []analyze.Source
	for _, x := range texts {
		sources = append(sources, x)
	}
	result, err := pipeline.Run(context.Background(), sources, []analyze.System{cowsql.System{}}, analyze.Options{})
	require.NoError(t, err)
	require.Empty(t, result.Problems)
	require.Len(t, result.Clusters, 1)
	return &result.Clusters[0]
}

// details joins the findings of a cluster: "LWC010 text".
func details(c *analyze.Cluster) string {
	var out []string
	for _, f := range c.Findings {
		out = append(out, f.ID+" "+f.Detail)
	}
	return strings.Join(out, "\n")
}

const (
	first = "-rw------- 1 root root 8363696 Aug  7 01:50 0000000000000401-0000000000001424\n"
	gap   = "-rw------- 1 root root    8372 Aug  7 02:08 0000000000001431-0000000000001433\n"
	next  = "-rw------- 1 root root    8372 Aug  7 02:08 0000000000001425-0000000000001433\n"
	meta  = "-rw------- 1 root root      32 Aug  6 11:00 metadata1\n"
	open  = "-rw------- 1 root root 8388608 Aug  7 02:09 open-3\n"
	snap  = "-rw------- 1 root root   24000 Aug  7 02:05 snapshot-7-1424-5004\n"
	pair  = snap + "-rw------- 1 root root      72 Aug  7 02:05 snapshot-7-1424-5004.meta\n"
)

func TestListings(t *testing.T) {
	tests := []struct {
		name, text string
		outcome    analyze.Outcome
		has, lacks []string
	}{
		{"stopped cleanly", first + next + meta + pair, analyze.Unknown, []string{"cover indexes 401 to 1433", "no open segment, so the node was stopped cleanly"}, []string{"LWC010", "LWC011", "LWC030"}},
		{"still written", first + next + meta + open + pair, analyze.Unknown, []string{"1 open segment (open-3): the server was running"}, []string{"stopped cleanly", "LWC01"}},
		{"a gap behind the snapshot", first + gap + meta + pair, analyze.Refuses, []string{"LWC011 Indexes 1425 to 1430 are missing (6 entries)", "is past last snapshot snapshot-7-1424-5004"}, []string{"stopped cleanly"}},
		{"cut before the snapshots", first + gap + meta, analyze.Unknown, []string{"LWC010 Indexes 1425 to 1430 are missing", "The listing ends before " +
			"the last snapshot"}, []string{"does not start"}},
		{"names in no order, and no metadata", gap + first, analyze.Unknown, []string{"The listing is incomplete", "Indexes 1425 to 1430 are not in this " +
			"listing, which does not mean that they are lost"}, []string{"LWC010", "missing"}},
		{"an empty segment in the middle", strings.Replace(first, "8363696", "      0", 1) + next + meta + strings.ReplaceAll(pair, "1424", "1000"), analyze.Refuses, nil, nil},
		{"an old snapshot without its .meta", first + next + meta + strings.ReplaceAll(snap, "1424", "1024") + pair, analyze.Unknown, []string{"LWC030 1 snapshot (snapshot-7-1024-5004) has no .meta file and is older", "frees 23 KiB"}, nil},
		{"the newest snapshot without its .meta", first + next + meta + snap + "-rw------- 1 root root 1 Aug  7 02:05 tmp-1\n", analyze.Refuses, []string{"LWC030 The latest snapshot has no .meta file", "LWC028 1 file was never finished"}, nil},
		{"cut before the last .meta", first + next + meta + snap, analyze.Unknown, nil, []string{"LWC030"}},
		{"set aside", first + next + meta + pair + "-rw------- 1 root root 1 Aug  7 02:05 corrupt-17-open-1\n", analyze.Unknown, []string{"LWC027 An " +
			"earlier start quarantined 1 segment"}, nil},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			c := pasted(t, text{"n1", tt.text})
			n := c.Nodes[0]
			assert.Equal(t, tt.outcome, n.Start.Outcome, n.Start.Error)
			assert.False(t, c.Verdict.Decided, "names don't decide")
			for _, s := range tt.has {
				assert.Contains(t, details(c), s)
			}
			for _, s := range tt.lacks {
				assert.NotContains(t, details(c), s)
			}
		})
	}
}

func TestListingsCompared(t *testing.T) {
	c := pasted(t, text{"n1", first + meta + pair}, text{"n2", first + next + meta + pair})
	assert.Equal(t, "Judging by file names, n2 is the most advanced, at index 1433 or later; n1 is at 1424 (9 entries behind).", c.Verdict.Reason)
	require.Len(t, c.Plans, 1)
	assert.Equal(t, analyze.Wait, c.Plans[0].Kind, "nothing is to be started by names alone")
}

func TestDirectoryOfOldLXD(t *testing.T) {
	c := pasted(t, text{"", "# ls -l /var/lib/lxd/database/global\n-rw------- 1 root root 65536 Aug  7 02:05 logs.db\ndrwx------ 2 root root 4096 Aug  7 02:05 snapshots\n"})
	assert.Contains(t, details(c), "LWC068 This directory belongs to LXD 3.14 or older")
	assert.Equal(t, analyze.Warning, c.Findings[0].Severity, "that release may still be installed")
	assert.NotContains(t, c.Plans[0].Title, ".bak")
	assert.Equal(t, analyze.Unknown, c.Nodes[0].Start.Outcome)
}

// TestCutColumns: what was cut off below a column isn't missing.
func TestCutColumns(t *testing.T) {
	const rows = "0000000000000001-0000000000000010  0000000000000031-0000000000000040  metadata1  snapshot-1-5-9\n" +
		"0000000000000011-0000000000000020  0000000000000041-0000000000000050  metadata2  snapshot-1-5-9.meta\n"
	c := pasted(t, text{"n1", rows})
	assert.Contains(t, details(c), "LWC011", "the columns are whole")
	c = pasted(t, text{"n1", rows + "00000\n"})
	assert.NotContains(t, details(c), "LWC011")
	assert.Contains(t, details(c), "its last line has fewer columns than the others")
}

func TestHighestListedIndexIsMarked(t *testing.T) {
	c := pasted(t, text{"n1", first + meta}, text{"n2", first + next + meta})

	assert.Empty(t, c.Nodes[0].Holds)
	assert.Equal(t, "highest index by file names", c.Nodes[1].Holds)
	assert.False(t, c.Verdict.Decided)
}

func TestTruncatedListingProvesNoAbsence(t *testing.T) {
	const complete = first + next + meta + open + pair
	for end := len(first + next); end < len(complete); end++ {
		c := pasted(t, text{"n1", complete[:end]})

		assert.Equal(t, analyze.Unknown, c.Nodes[0].Start.Outcome, complete[:end])
		assert.NotRegexp(t, "LWC01|LWC030|stopped cleanly", details(c), complete[:end])
	}
}
