package galera

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/lists"
)

func TestForkIsCountedFromItsView(t *testing.T) {
	for name, tt := range map[string]struct {
		stale maker
		lost  uint64
	}{
		"the view is cached":  {node(t, "n1", 10, members("n1"), writes("stale", 49)), 49},
		"the view is wrapped": {node(t, "n1", 40, writes("stale", 20)), 9},
	} {
		c := judged(t, analyze.Options{Choose: "n2"}, tt.stale, node(t, "n2", 51, writes("new", 30), members("n2")))[0]
		loss := c.Plans[0].Loses[0]
		assert.Equal(t, tt.lost, loss.Entries-loss.Uncounted, name)
		assert.True(t, loss.IsMinimum, name)
	}
}

func TestLowerBoundsAreNoPositions(t *testing.T) {
	history := slices.Concat(members("n1", "n2", "n3"), writes("w", 40))
	nodes := func() []maker {
		return []maker{
			node(t, "n1", 1, history[:10]).within(5).in(4, 0, 2).with(encryptedWith()),
			node(t, "n2", 1, history).within(38).in(4, 1, 2).with(encryptedWith()),
			node(t, "n3", 1, history[:20]),
		}
	}
	p := judged(t, analyze.Options{}, nodes()...)[0].Plans[0]
	assert.Empty(t, p.Loses)
	assert.Equal(t, analyze.FateKept, p.FateOf("n3"))
	for _, never := range lists.Where(p.Never, func(c analyze.Command) bool { return c.On("n1") }) {
		assert.NotRegexp(t, `\d transaction`, never.Why)
	}
	assert.Contains(t, judged(t, analyze.Options{Choose: "n1"}, nodes()...)[0].Plans[0].Unproven, "n3 may have up to 15 transactions")
}
