package galera

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
)

// TestTrapOfOpenPosition: a node that may be ahead may be behind as well, and the warning
// names who has the difference.
func TestTrapOfOpenPosition(t *testing.T) {
	events := slices.Concat(members("n1", "n2"), writes("w", 10))
	c := judged(t, analyze.Options{Choose: "n2"}, node(t, "n1", 1, events).within(5), node(t, "n2", 1, events).crashed(10))[0]
	plan := lists.First(c.Plans, func(p analyze.Plan) bool { return p.Base == "n2" })
	require.Len(t, plan.Never, 1)
	assert.Equal(t, "you would lose up to 5 transactions that only n2 has", plan.Never[0].Why)
}
