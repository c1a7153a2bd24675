package galera

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
)

func reports(c analyze.Cluster, id string) bool {
	return slices.ContainsFunc(c.Findings, func(f analyze.Finding) bool { return f.ID == id && f.Impact.LossUnknown != "" })
}

func TestUnusableAhead(t *testing.T) {
	common := slices.Concat(members("n1", "n2"), writes("w", 20))
	withoutSystemTablespace := func(m *state.Model) { m.Engine = &ondisk.Engine{Seqno: -1, Missing: true} }
	for name, tt := range map[string]struct {
		node  maker
		ahead bool
	}{
		"stopped later":          {node(t, "n2", 1, common, writes("x", 3)).with(withoutSystemTablespace), true},
		"crashed later":          {node(t, "n2", 1, common, writes("x", 3)).crashed(24).with(withoutSystemTablespace), true},
		"diverged":               {node(t, "n2", 1, common[:10], writes("x", 3)).with(withoutSystemTablespace), true},
		"another history":        {node(t, "n2", 1, common).state(historyB, 5, false).with(withoutSystemTablespace), true},
		"stopped earlier":        {node(t, "n2", 1, common[:10]).with(withoutSystemTablespace), false},
		"ahead by a view":        {node(t, "n2", 1, common, members("n2")).with(withoutSystemTablespace), false},
		"failed on one write":    {node(t, "n2", 1, common, writes("x", 1)).state(zero, -1, false).with(votedOut).with(failedOn(22)), false},
		"evicted with one write": {node(t, "n2", 1, common, writes("x", 1)).state(zero, -1, false).with(votedOut), true},
		"evicted and far ahead":  {node(t, "n2", 1, common, writes("x", 9)).state(zero, -1, false).with(votedOut), true},
		"a joiner":               {node(t, "n2", 1, common, writes("x", 9)).with(func(m *state.Model) { m.SST = "sst_in_progress" }), false},
	} {
		c := judged(t, analyze.Options{}, node(t, "n1", 1, common), tt.node)[0]
		assert.Equal(t, tt.ahead, reports(c, "LWG090"), name)
	}
}
