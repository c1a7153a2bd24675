package wesql_test

import (
	"fmt"
	"io/fs"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/wesql"
	"github.com/lastwrite/lastwrite/fixtures/consensuslog"
)

// difference judges two nodes together and compares them.
func difference(t *testing.T, a, b fs.FS) *analyze.Difference {
	t.Helper()
	nodes := map[string]*analyze.Node{}
	for _, c := range run(t, map[string]fs.FS{"a": a, "b": b}, analyze.Options{}) {
		for _, n := range c.Nodes {
			nodes[n.Name] = n
		}
	}
	d, err := wesql.System{}.Compare(t.Context(), nodes["a"], nodes["b"], 0)
	require.NoError(t, err)
	require.Len(t, d.Sections, 1)
	return d
}

// gone is a log of node n whose first 10 entries were purged.
func gone(n int) fs.FS {
	l := consensuslog.New(uint32(n), 11)
	l.Leader = 1
	return build(n, l.Fill(2, 11, 20))
}

func TestCompare(t *testing.T) {
	appended := func(n int, to uint64, edit func(*consensuslog.Log)) fs.FS {
		l := filled(n, to)
		edit(l)
		return build(n, l)
	}
	hole := build(2, filled(2, 8))
	third := consensuslog.New(2, 13)
	third.Leader = 1
	put(hole, "master-bin.000003", string(third.Fill(2, 13, 20).Bytes))
	put(hole, index, "./master-bin.000001\n./master-bin.000002\n./master-bin.000003\n")

	for name, tt := range map[string]struct {
		a, b         fs.FS
		history      analyze.Relation
		equal, first uint64
		says         string
		only         string // each run that one side lacks, with the reason
		follows      string // what b does if a leads, and a if b leads
	}{
		"equal":  {build(1, filled(1, 20)), build(2, filled(2, 20)), analyze.OneHistory, 20, 0, "all entries", "", "nothing nothing"},
		"behind": {build(1, filled(1, 20)), build(2, filled(2, 12)), analyze.OneHistory, 12, 0, "all entries", "a 13-20 behind", "appends deletes"},
		"a tail that lost": {
			appended(1, 10, func(l *consensuslog.Log) { l.NoOp(3, 11, 0); l.Fill(3, 12, 14) }),
			appended(2, 10, func(l *consensuslog.Log) { l.Fill(2, 11, 16) }),
			analyze.Forked, 10, 11, "the entries of b from there on were never committed", "a 11-14 forked, b 11-16 forked", "deletes deletes",
		},
		"two leaders": {
			appended(1, 10, func(l *consensuslog.Log) { l.Transaction(3, 11, 0, "left"); l.Transaction(3, 12, 0, "left") }),
			appended(2, 10, func(l *consensuslog.Log) { l.Transaction(3, 11, 0, "right") }),
			analyze.Forked, 10, 11, "two leaders at once", "a 11-12 forked, b 11-11 forked", "unknown unknown",
		},
		"purged":         {build(1, filled(1, 8)), gone(2), analyze.Apart, 0, 0, "share no index", "a 1-8 purged, b 11-20 behind", "unknown cannot"},
		"a missing file": {build(1, filled(1, 20)), hole, analyze.OneHistory, 16, 0, "all entries", "a 9-12 missing", "nothing nothing"},
		"an archive":     {build(1, filled(1, 20)), archive(filled(1, 20), 5, 8, 15), analyze.OneHistory, 15, 0, "all entries", "a 16-20 behind", ""},
	} {
		t.Run(name, func(t *testing.T) {
			d := difference(t, tt.a, tt.b)
			s := d.Sections[0]
			assert.Equal(t, tt.history, s.History)
			assert.Equal(t, tt.equal, s.Equal)
			assert.Equal(t, tt.first, s.First)
			assert.Contains(t, s.Reason, tt.says)
			assert.Equal(t, tt.only == "", s.Identical)
			var only, follows []string
			for i, list := range [][]analyze.Only{s.OnlyA, s.OnlyB} {
				for _, o := range list {
					only = append(only, fmt.Sprintf("%s %d-%d %s", "ab"[i:i+1], o.First, o.Last, o.Why))
					n := uint64(0) // every entry is found in the files again
					for _, c := range o.Holds {
						if c.Noun != "byte" {
							n += c.N
						}
					}
					assert.Equal(t, o.Last-o.First+1, n)
				}
			}
			assert.Equal(t, tt.only, strings.Join(only, ", "))
			for _, f := range d.Facts {
				if strings.Contains(f.Key, "follows") {
					follows = append(follows, f.Value)
				}
			}
			assert.Equal(t, tt.follows, strings.Join(follows, " "))
		})
	}
}

func TestCompareForeignLogs(t *testing.T) {
	other := consensuslog.New(2, 1)
	other.Leader = 2
	other.NoOp(5, 1, 0)
	s := difference(t, build(1, filled(1, 20)), build(2, other.Fill(5, 2, 20))).Sections[0]
	assert.Equal(t, analyze.Foreign, s.History)
	assert.Equal(t, "none of the entries 1 to 20 that both have is identical", s.Reason)
	assert.Empty(t, s.OnlyA)
}

// TestCompareFindsEntriesInSlices: offsets are those in the slice, not in the
// log that it was cut from.
func TestCompareFindsEntriesInSlices(t *testing.T) {
	changed := filled(1, 8)
	changed.Transaction(2, 9, 0, "other")
	changed.Fill(2, 10, 20)
	s := difference(t, build(1, changed), archive(filled(1, 20), 5, 8, 15)).Sections[0]
	require.NotEmpty(t, s.Differences)
	assert.Equal(t, uint64(9), s.Differences[0].At)
	assert.Contains(t, s.Differences[0].B, "at byte 0")
}
