package pipeline

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
)

// TestExcerptsJoinACluster: a list of names beside a directory is of another
// member, and only one that is certainly ahead is waited for.
func TestExcerptsJoinACluster(t *testing.T) {
	cluster := func() *analyze.Cluster {
		return &analyze.Cluster{Verdict: analyze.Verdict{Recommended: "n1"}, Nodes: []*analyze.Node{{Name: "n1", Position: analyze.Position{History: "a", Index: 9, Bound: analyze.Exact}}}}
	}
	for name, c := range map[string]struct {
		position analyze.Position
		joined   bool
		missing  []string
	}{
		"older":           {analyze.Position{History: "a", Index: 8, Bound: analyze.Exact}, true, nil},
		"ahead":           {analyze.Position{Index: 10, Bound: analyze.AtLeast}, true, []string{"n2"}},
		"names only":      {analyze.Position{Bound: analyze.None}, true, nil},
		"another history": {analyze.Position{History: "b", Index: 8, Bound: analyze.Exact}, false, nil},
	} {
		t.Run(name, func(t *testing.T) {
			whole := cluster()
			part := &analyze.Cluster{Nodes: []*analyze.Node{{Name: "n2", Position: c.position}}, Findings: []analyze.Finding{{ID: "LWC077", Node: "n2"}}}
			assert.Equal(t, c.joined, join(whole, part, nil))
			assert.Equal(t, c.missing, whole.Verdict.Missing)
			assert.Equal(t, len(c.missing) > 0, whole.Verdict.Provisional)
			assert.Len(t, whole.Nodes, 1+map[bool]int{true: 1}[c.joined])
			assert.Len(t, whole.Findings, map[bool]int{true: 1}[c.joined])
			assert.Empty(t, func() []string { c := cluster(); join(c, part, []string{"n2"}); return c.Verdict.Missing }(), "declared lost")
		})
	}
}
