package analyze

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/internal/diagnosis/nodestate"
)

func TestPrimaryComponentOfOneBesideAnother(t *testing.T) {
	serving := func(size string) *Node {
		reply := &nodestate.Reply{State: nodestate.Serving, Values: map[string]string{"wsrep_cluster_size": size}}
		return &Node{Name: "of" + size, Observed: Observation{Running: true, Opened: true, Facts: &nodestate.Facts{Reply: reply}}}
	}
	for want, nodes := range map[int][]*Node{0: {serving("1"), {Name: "stopped"}}, 1: {serving("1"), serving("2"), serving("2")}} {
		c := Cluster{Nodes: nodes}
		c.reportDisagreements()
		assert.Len(t, c.Findings, want)
	}
}
