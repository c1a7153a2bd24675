package conclude

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/analyze/pipeline"
)

func TestRecoveredMicroK8sForbidsItsLostHosts(t *testing.T) {
	const lost = "10.0.0.1:19001"
	record := nodestate.Record{Script: "1", System: "cowsql", Lost: []string{lost}, Started: true, Begun: time.Unix(1e9, 0), Finished: time.Unix(1e9+60, 0)}
	survivor := &analyze.Node{Name: "server3", System: "cowsql"}
	survivor.Observed.Running = true
	survivor.Observed.Facts = &nodestate.Facts{Records: []nodestate.Record{record}, Reply: &nodestate.Reply{State: nodestate.Serving}}

	rulesFor := func(nodes ...*analyze.Node) []analyze.Command {
		result := &pipeline.Result{Clusters: []analyze.Cluster{{System: "cowsql", Product: "microk8s", Nodes: nodes}}}
		(&conclusion{Analysis: &Analysis{Result: result}}).forbidLostHosts(&result.Clusters[0])
		return result.Clusters[0].Never
	}
	assert.Len(t, rulesFor(survivor), 1)
	assert.Empty(t, rulesFor(survivor, &analyze.Node{Name: "server1", Identity: analyze.Identity{Address: lost}}), "it has joined again")
}
