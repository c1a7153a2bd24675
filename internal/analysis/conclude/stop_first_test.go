package conclude

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/analyze/pipeline"
	"github.com/lastwrite/lastwrite/analyze/recovery"
)

func TestNoScriptIsPromisedBeforeANecessaryStop(t *testing.T) {
	for name, test := range map[string]struct {
		system, product string
		state           nodestate.State // "" if the server is down
		needsStop       bool
	}{
		"a Raft daemon rewrites its files": {"cowsql", "incus", nodestate.NoQuorum, true},
		"a stopped one does not":           {"cowsql", "incus", "", false},
		"a Galera server takes writes":     {"galera", "mariadb", nodestate.Serving, true},
		"one without a quorum takes none":  {"galera", "mariadb", nodestate.NoQuorum, false},
	} {
		n := &analyze.Node{Name: "n1", System: test.system}
		if test.state != "" {
			n.Observed.Running, n.Observed.Facts = true, &nodestate.Facts{Reply: &nodestate.Reply{State: test.state}}
		}

		h := recovery.NewHost(n.Name, test.product, "", "", "")
		commands := recovery.Commands([]recovery.Action{{Op: recovery.Stop, Host: h}, {Op: recovery.Remove, Host: h, Path: h.Data + "/file"}})
		plans := []analyze.Plan{{Commands: commands, Script: "lastwrite plan incident -o recover.sh"}}
		result := &pipeline.Result{Clusters: []analyze.Cluster{{System: test.system, Nodes: []*analyze.Node{n}, Plans: plans}}}

		(&conclusion{Analysis: &Analysis{Result: result}}).withdrawOffers(&result.Clusters[0])
		assert.Equal(t, test.needsStop, plans[0].StopFirst != "", name)
	}
}
