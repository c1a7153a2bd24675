package cowsql_test

import (
	"fmt"
	"slices"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/fixtures/raftlog"
)

// of returns node n of a cluster of that many voters: its log, and the term and the
// vote of its metadata.
func of(voting, n int, term, vote uint64, entries ...raftlog.Entry) fstest.MapFS {
	d := node(n, term, []raftlog.Entry{change(1, voters(voting))}, entries)
	d["metadata1"] = file(raftlog.Metadata{Version: 1, Term: term, VotedFor: vote}.Encode())
	var list []byte
	for i := 1; i <= voting; i++ {
		list = fmt.Appendf(list, "- Address: %s\n  ID: %d\n  Role: 0\n", address(i), id(i))
	}
	d["cluster.yaml"] = file(list)
	return d
}

// barrier is what a leader writes first.
func barrier(term uint64) raftlog.Entry {
	return raftlog.Entry{Term: term, Type: raftlog.Barrier, Payload: make([]byte, 8)}
}

// TestMajorityIsPutBack: what the newest node has was committed, and most of the
// others lack it. A start as they are would lose it.
func TestMajorityIsPutBack(t *testing.T) {
	old, newer := transactions(1, 2, 6), transactions(1, 2, 12)
	elected := slices.Concat(old, []raftlog.Entry{barrier(2)}, transactions(2, 8, 1))
	other := transactions(1, 8, 1)
	other[0].Payload = raftlog.Frames{Database: "second", PageSize: 512, Pages: []raftlog.Page{{Number: 1, Data: make([]byte, 512)}}}.Encode()
	for _, tt := range []struct {
		name, title string
		nodes       []fstest.MapFS
	}{
		{"two of three in one term", "Rebuild n1 and n2 from n3, then start all 3 nodes", []fstest.MapFS{
			of(3, 1, 1, 0, old...), of(3, 2, 1, 0, old...), of(3, 3, 1, 0, newer...),
		}},
		{"another one went on", "Rebuild n2 and n3 from n1, then start all 3 nodes", []fstest.MapFS{
			of(3, 1, 1, 0, newer...), of(3, 2, 1, 0, old...), of(3, 3, 1, 0, transactions(1, 2, 3)...),
		}},
		{"the term of one transaction is not known to a majority", "Rebuild n1 and n2 from n3, then start all 3 nodes", []fstest.MapFS{
			of(3, 1, 1, 0, old...), of(3, 2, 1, 0, old...), of(3, 3, 2, 0, elected...),
		}},
		{"a vote for one that does not know its term", "Rebuild n1, n2, n3 and n4 from n5, then start all 5 nodes", []fstest.MapFS{
			of(5, 1, 1, 0, old...), of(5, 2, 1, 0, old...), of(5, 3, 2, id(1), old...), of(5, 4, 2, id(1), old...), of(5, 5, 2, id(1), elected...),
		}},
		{"three of five", "Rebuild n1, n2 and n3 from n4, then start all 5 nodes", []fstest.MapFS{
			of(5, 1, 1, 0, old...), of(5, 2, 1, 0, old...), of(5, 3, 1, 0, old...), of(5, 4, 1, 0, newer...), of(5, 5, 1, 0, newer...),
		}},
		{"two of five", "Start all 5 nodes as they are", []fstest.MapFS{
			of(5, 1, 1, 0, old...), of(5, 2, 1, 0, old...), of(5, 3, 1, 0, newer...), of(5, 4, 1, 0, newer...), of(5, 5, 1, 0, newer...),
		}},
		{"one of three", "Start all 3 nodes as they are", []fstest.MapFS{
			of(3, 1, 1, 0, old...), of(3, 2, 2, 0, elected...), of(3, 3, 2, 0, elected...),
		}},
		{"the last transaction of a leader", "Start all 3 nodes as they are", []fstest.MapFS{
			of(3, 1, 1, 0, old...), of(3, 2, 1, 0, old...), of(3, 3, 1, 0, transactions(1, 2, 7)...),
		}},
		{"the last transactions of a leader in two databases", "Start all 3 nodes as they are", []fstest.MapFS{
			of(3, 1, 1, 0, old...), of(3, 2, 1, 0, old...), of(3, 3, 1, 0, append(transactions(1, 2, 7), other...)...),
		}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			dirs := map[string]fstest.MapFS{}
			for i, d := range tt.nodes {
				dirs[fmt.Sprintf("n%d", i+1)] = d
			}
			c := judge(t, dirs)
			require.NotEmpty(t, c.Plans)
			assert.Equal(t, tt.title, c.Plans[0].Title)
			assert.Empty(t, c.Plans[0].Loses)
			warned := slices.ContainsFunc(c.Findings, func(f analyze.Finding) bool { return f.ID == "LWC084" })
			assert.Equal(t, c.Plans[0].Kind != analyze.Begin, warned, "LWC084")
			assert.Equal(t, warned, c.Plans[0].Provided != "", "the restored majority may have been ahead of the base")
		})
	}
}

// recovered is node 1 after it lost two others, was made the only member, and went
// on.
func recovered(listed int) fstest.MapFS {
	d := node(1, 1, []raftlog.Entry{change(1, voters(3))}, transactions(1, 2, 6), []raftlog.Entry{change(1, voters(1))}, transactions(1, 20, 5))
	var list []byte
	for i := 1; i <= listed; i++ {
		list = fmt.Appendf(list, "- Address: %s\n  ID: %d\n  Role: 0\n", address(i), id(i))
	}
	d["cluster.yaml"] = file(list)
	return d
}

// TestRecoveryIsBelieved: a member that the owner made the only one stays that,
// unless its program knows others or these went on too.
func TestRecoveryIsBelieved(t *testing.T) {
	left := func(n int, entries ...raftlog.Entry) fstest.MapFS { return of(3, n, 1, 0, entries...) }
	before := transactions(1, 2, 6)
	for _, tt := range []struct {
		name, title string
		missing     int
		nodes       map[string]fstest.MapFS
	}{
		{"alone", "Start n1 as it is", 0, map[string]fstest.MapFS{"n1": recovered(1)}},
		{"with the old directories", "Start n1 as it is", 0, map[string]fstest.MapFS{"n1": recovered(1), "n2": left(2, before...), "n3": left(3, before[:4]...)}},
		{"its program lists the others", "Continue with n1 alone", 2, map[string]fstest.MapFS{"n1": recovered(3)}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			c := judge(t, tt.nodes)
			assert.Len(t, c.Verdict.Missing, tt.missing)
			require.NotEmpty(t, c.Plans)
			assert.Equal(t, tt.title, c.Plans[0].Title)
		})
	}
}

// TestBothSidesWereCommitted: what the only voter wrote was committed, so a newer
// term elsewhere does not refute it.
func TestBothSidesWereCommitted(t *testing.T) {
	t.Parallel()
	went := slices.Concat(transactions(1, 2, 6), []raftlog.Entry{barrier(2)}, transactions(2, 40, 5))
	c := judge(t, map[string]fstest.MapFS{"n1": recovered(1), "n2": of(3, 2, 2, 0, went...), "n3": of(3, 3, 2, 0, went...)})
	assert.False(t, c.Verdict.Decided, c.Verdict.Reason)
	for _, f := range c.Findings {
		assert.NotEqual(t, "LWC043", f.ID, f.Detail)
	}
	for _, p := range c.Plans {
		assert.NotEmpty(t, p.Loses, p.Title)
	}
}

// The only voter commits without its standby, so it may have been ahead of it before the restore.
func TestOnlyVoterIsPutBack(t *testing.T) {
	members := voters(2)
	members.Servers[1].Role = raftlog.Standby
	first := []raftlog.Entry{change(1, members)}
	c := judge(t, map[string]fstest.MapFS{"n1": node(1, 1, first, transactions(1, 2, 6)), "n2": node(2, 1, first, transactions(1, 2, 12))})
	assert.Equal(t, "n2 was up to date when the cluster went down", c.Plans[0].Provided)
}
