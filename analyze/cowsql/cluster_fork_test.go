package cowsql_test

import (
	"slices"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/fixtures/raftlog"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// A fork of five nodes with two sides is one finding and two choices.
func TestForkHasSides(t *testing.T) {
	common := transactions(1, 2, 10)
	side := func(n, seed, length int) fstest.MapFS {
		return of(5, n, 1, 0, slices.Concat(common, transactions(1, seed, length))...)
	}
	c := judge(t, map[string]fstest.MapFS{"n1": side(1, 50, 4), "n2": side(2, 50, 6), "n3": side(3, 50, 0), "n4": side(4, 90, 5), "n5": side(5, 90, 5)})
	base := func(p analyze.Plan) string { return p.Base }
	assert.Equal(t, []string{"n2", "n4"}, lists.Map(lists.Where(c.Plans, func(p analyze.Plan) bool { return !p.Secondary }), base))
	assert.Equal(t, []string{"n2", "n4", "n1", "n3", "n5"}, lists.Map(c.Plans, base), "every plan can still be named")
	assert.Equal(t, "n1 and n3 are on the same side as n2. n5 is on the same side as n4. "+
		"First find out which side the application was writing to.", c.Plans[0].AskFirst)
	assert.Len(t, lists.Where(c.Findings, func(f analyze.Finding) bool { return f.ID == "LWC042" }), 1)
}

func TestTailOfADeposedLeader(t *testing.T) {
	common := transactions(1, 2, 10)
	elected := slices.Concat(common, []raftlog.Entry{barrier(2)}, transactions(2, 50, 30))
	with := func(tail ...raftlog.Entry) analyze.Cluster {
		return judge(t, map[string]fstest.MapFS{"n1": of(3, 1, 1, 0, slices.Concat(common, tail)...), "n2": of(3, 2, 2, 0, elected...), "n3": of(3, 3, 2, 0, elected...)})
	}
	// Without a quorum a leader appends one transaction, and then a barrier for each request.
	uncommitted := with(append(transactions(1, 100, 1), slices.Repeat([]raftlog.Entry{barrier(1)}, 40)...)...)
	assert.Equal(t, "Start all 3 nodes as they are", uncommitted.Plans[0].Title)

	committed := with(transactions(1, 100, 20)...)
	assert.False(t, committed.Verdict.Decided)
	assert.Contains(t, committed.Verdict.Reason, "different terms")
	analyzetest.AssertFound(t, []analyze.Cluster{committed}, analyzetest.Want{ID: "LWC042", Says: "entries of different terms from 12 on"})
}
