package pipeline

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
)

func TestPrimaryComponentOfOneBesideAnother(t *testing.T) {
	serving := func(size string) *analyze.Node {
		reply := &nodestate.Reply{State: nodestate.Serving, Values: map[string]string{"wsrep_cluster_size": size}}
		return &analyze.Node{Name: "of" + size, Observed: analyze.Observation{Running: true, Opened: true, Facts: &nodestate.Facts{Reply: reply}}}
	}
	for want, nodes := range map[int][]*analyze.Node{0: {serving("1"), {Name: "stopped"}}, 1: {serving("1"), serving("2"), serving("2")}} {
		c := analyze.Cluster{Nodes: nodes}
		reportDisagreements(&c)
		assert.Len(t, c.Findings, want)
	}
}
