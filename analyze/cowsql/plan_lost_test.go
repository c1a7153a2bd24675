package cowsql_test

import (
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze/answer"
	"github.com/lastwrite/lastwrite/fixtures/raftlog"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// TestLostOpenSegment: one open segment is not in the copy. What is before it
// stays, everything after it is counted, and the file is named first.
func TestLostOpenSegment(t *testing.T) {
	for _, tt := range []struct {
		name, lost  string
		open        map[string]int // entries
		end, counts uint64
	}{
		{"between two", "open-2", map[string]int{"open-1": 3, "open-3": 20}, 8, 20},
		{"between several", "open-3", map[string]int{"open-2": 3, "open-4": 20, "open-5": 9}, 8, 29},
		{"before all", "open-4", map[string]int{"open-5": 20}, 5, 20},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			d := of(1, 1, 1, 0, transactions(1, 2, 4)...)
			for name, n := range tt.open {
				d[name] = file(opened(transactions(1, 10*int(name[5]-'0'), n)...))
			}
			c := judge(t, map[string]fstest.MapFS{"n1": d})
			require.NotEmpty(t, c.Plans)
			p := c.Plans[0]
			assert.Contains(t, p.Title, "Look for the file "+tt.lost+" ")
			assert.Equal(t, tt.end, p.Promise[0].Index)
			lost := uint64(0)
			for _, l := range p.Loses {
				lost += l.Entries
			}
			assert.Equal(t, tt.counts, lost)
			assert.Contains(t, p.Unproven, prose.Count(tt.counts, "entry"))
		})
	}
}

// TestLostClosedSegment names the segment that a lone node lacks: before the entries
// that would follow it, or at the beginning, where nothing starts without it.
func TestLostClosedSegment(t *testing.T) {
	const copyAgain = "If the server was running while you copied its directory, stop it and copy the directory again"
	whole := func() fstest.MapFS {
		return node(1, 1, []raftlog.Entry{change(1, voters(1))}, transactions(1, 2, 4), transactions(1, 6, 4), transactions(1, 10, 4))
	}
	for lost, headline := range map[string]string{
		lastSegment: "Part of the database's history is missing from the copy of n1. Look for the file " + lastSegment + " in the original data directory. " +
			copyAgain + ". If the file is permanently lost, rename a log file on n1 so that the server ignores it, then start the node",
		confSegment + " " + middleSegment: "The beginning of the database's history is missing, and the rest is unusable without it. " +
			"Look for the file 0000000000000001-0000000000000005 or a snapshot in the original data directory. " + copyAgain,
	} {
		t.Run(lost, func(t *testing.T) {
			t.Parallel()
			d := whole()
			for _, name := range strings.Fields(lost) {
				delete(d, name)
			}
			delete(d, "cluster.yaml") // it names others
			c := judge(t, map[string]fstest.MapFS{"n1": d})
			assert.Equal(t, headline, answer.Answer(&c, nil, "", false).Headline)
		})
	}
}

// TestDamagedLogIsNotCalledEmpty: the entries after the damage can still be salvaged.
func TestDamagedLogIsNotCalledEmpty(t *testing.T) {
	d := of(1, 1, 1, 0)
	segment := opened(transactions(1, 2, 20)...)
	clear(segment[:64])
	d["open-1"] = file(segment)
	c := judge(t, map[string]fstest.MapFS{"n1": d})
	require.NotEmpty(t, c.Plans)
	assert.Contains(t, c.Plans[0].Title, "because its log is damaged")
}
