package galera

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// TestTrapOfOpenPosition: a node that may be ahead may be behind as well, and the warning
// names who has the difference.
func TestTrapOfOpenPosition(t *testing.T) {
	events := slices.Concat(members("n1", "n2"), writes("w", 10))
	c := judged(t, analyze.Options{Choose: "n2"}, node(t, "n1", 1, events).within(5), node(t, "n2", 1, events).crashed(10))[0]
	plan := lists.First(c.Plans, func(p analyze.Plan) bool { return p.Base == "n2" })
	require.Len(t, plan.Never, 2)
	assert.Equal(t, "you would lose up to 5 transactions that only n2 has", plan.Never[0].Why)
}

// TestTrapNamesOnlyCompleteHolders: a node that has some of the missing transactions is not said to have them all.
func TestTrapNamesOnlyCompleteHolders(t *testing.T) {
	events := slices.Concat(members("n1", "n2", "n3"), writes("w", 10))
	c := judged(t, analyze.Options{}, node(t, "n1", 1, events).crashed(4), node(t, "n2", 1, events).crashed(7), node(t, "n3", 1, events).crashed(10))[0]
	require.NotEmpty(t, c.Plans)
	assert.Equal(t, []string{"you would lose 6 transactions that n3 has", "you would lose 3 transactions that only n3 has"},
		lists.Map(c.Plans[0].Never, func(never analyze.Command) string { return never.Why }))
}
