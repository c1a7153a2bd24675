package answer

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
)

// TestUnknownPositionsAreNotCalledEqual: encrypted nodes that crashed together share the first rank.
func TestUnknownPositionsAreNotCalledEqual(t *testing.T) {
	c := &analyze.Cluster{Verdict: analyze.Verdict{Recommended: "n1", MostRecent: []string{"n1", "n2"}}}
	c.Units.Seqnos = true
	c.Nodes = []*analyze.Node{{Name: "n1", Position: analyze.Position{Bound: analyze.Exact}}, {Name: "n2", Position: analyze.Position{Bound: analyze.Exact}}}
	assert.Contains(t, mostAdvancedSoFar(c), "equally")
	c.Nodes[1].Position.Bound = analyze.AtLeast
	assert.Contains(t, mostAdvancedSoFar(c), "do not show")
}
