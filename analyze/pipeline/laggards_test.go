package pipeline

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
)

func TestOnlyALaggardThatDoesNotServeLosesTheFirstRank(t *testing.T) {
	c := &analyze.Cluster{Verdict: analyze.Verdict{Recommended: "first"}}
	add := func(name string, index uint64, state nodestate.State) {
		seen := analyze.Observation{Running: true, Facts: &nodestate.Facts{Reply: &nodestate.Reply{State: state}}}
		c.Nodes = append(c.Nodes, &analyze.Node{Name: name, Position: analyze.Position{Index: index}, Observed: seen})
		c.Verdict.MostRecent = append(c.Verdict.MostRecent, name)
	}
	add("first", 300, nodestate.Serving)
	add("read earlier", 298, nodestate.Serving)
	add("cut off, but level", 300, nodestate.NoQuorum)
	add("cut off", 58, nodestate.NoQuorum)

	demoteLaggards(c)
	assert.Equal(t, []string{"first", "read earlier", "cut off, but level"}, c.Verdict.MostRecent)
}
