package cowsql_test

import (
	"fmt"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/fixtures/raftlog"
)

// TestOpenSegmentsAfterDeletedOnes has one history of 61 entries. Each member has closed segments up to some entry, and the rest in open-1.
func TestOpenSegmentsAfterDeletedOnes(t *testing.T) {
	log := append([]raftlog.Entry{change(1, voters(3))}, transactions(2, 2, 60)...)
	member := func(n int, open int, closed ...[2]int) fstest.MapFS {
		d := node(n, 2)
		for _, c := range closed {
			d[raftlog.ClosedName(uint64(c[0]), uint64(c[1]))] = file(segment(log[c[0]-1 : c[1]]...).Encode())
		}
		d["open-1"] = file(opened(log[open-1:]...))
		return d
	}

	for name, members := range map[string][]fstest.MapFS{
		"two lack different segments": {
			member(1, 41, [2]int{1, 30}), member(2, 41, [2]int{1, 20}), member(3, 41, [2]int{1, 40}),
		},
		"the other has a gap at that place": {
			member(1, 56, [2]int{1, 10}, [2]int{26, 55}), member(2, 41, [2]int{1, 25}), member(3, 41, [2]int{1, 15}),
		},
	} {
		t.Run(name, func(t *testing.T) {
			dirs := map[string]fstest.MapFS{}
			for i, d := range members {
				dirs[fmt.Sprint("n", i+1)] = d
			}
			c := judge(t, dirs)

			assert.NotContains(t, alarms(c), "LWC042", "no split brain")
			assert.True(t, c.Verdict.Decided)
			assert.Empty(t, c.Plans[0].Loses)
			for _, n := range c.Nodes {
				assert.EqualValues(t, 61, n.Position.Index, n.Name)
			}
		})
	}
}
