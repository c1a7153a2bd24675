package wesql_test

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/analyze/wesql"
	"github.com/lastwrite/lastwrite/fixtures/consensuslog"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// n1 has the entries 11 to 20, and has purged those before.
func TestTailIncludesPurgedEntries(t *testing.T) {
	for name, c := range map[string]struct {
		other, peer *consensuslog.Log
		first       uint64
		parts       []string
		isOpen      bool
	}{
		"no peer":                   {filled(2, 5), nil, 6, []string{"n1 11-20"}, false},
		"a peer has all":            {filled(2, 5), filled(3, 15), 6, []string{"n3 6-10", "n1 11-20"}, false},
		"a peer has some":           {filled(2, 5), filled(3, 8), 6, []string{"n3 6-8", "n1 11-20"}, false},
		"a peer of another history": {filled(2, 5), filled(3, 5).Fill(3, 6, 9), 6, []string{"n1 11-20"}, false},
		"a peer shows the fork":     {filled(2, 5).Fill(3, 6, 12), filled(3, 20), 6, []string{"n3 6-10", "n1 11-20"}, false},
		"the fork was purged":       {filled(2, 5).Fill(3, 6, 12), filled(3, 4), 11, []string{"n1 11-20"}, true},
	} {
		t.Run(name, func(t *testing.T) {
			dirs := analyzetest.Nodes{"n1": gone(1), "n2": build(2, c.other)}
			if c.peer != nil {
				dirs["n3"] = build(3, c.peer)
			}
			nodes := run(t, dirs, analyze.Options{})[0].Nodes
			tail, err := wesql.TailOf(nodes[0], nodes[1])
			require.NoError(t, err)
			assert.Equal(t, []analyze.Interval{{First: c.first, Last: 20}}, tail.Ranges)
			assert.Equal(t, c.parts, lists.Map(tail.Parts, func(p wesql.TailPart) string { return fmt.Sprintf("%s %d-%d", p.Node, p.First, p.Last) }))
			assert.Equal(t, c.isOpen, tail.OpenStart)
		})
	}
}
