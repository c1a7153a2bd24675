package answer

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
)

func TestScriptStopsRunningServerOnlyIfItCanAsk(t *testing.T) {
	reason := func(running bool, protocol analyze.Protocol) string {
		site := analyze.Site{Node: "n1", Probe: &analyze.Probe{Units: "server", Protocol: protocol}}
		stop := analyze.Command{Node: "n1", Run: "systemctl stop server", Spec: step.Step{Kind: step.Stop}, Work: &analyze.Work{Sites: []analyze.Site{site}}}
		c := &analyze.Cluster{Nodes: []*analyze.Node{{Name: "n1", Observed: analyze.Observation{Running: running}}}}
		return NoScriptFor(c, &analyze.Plan{Commands: []analyze.Command{stop}})
	}
	assert.Contains(t, reason(true, ""), "n1")
	assert.Empty(t, reason(false, ""))
	assert.Empty(t, reason(true, analyze.GaleraProtocol))
}

func TestNoScriptWhileAVolumeIsNotMounted(t *testing.T) {
	start := recovery.Commands([]recovery.Action{{Op: recovery.Start, Host: recovery.NewHost("n1", "mariadb", "n1", "", "")}})
	for point, hasScript := range map[string]bool{"": true, "/var/lib/mysql": false} {
		facts := &nodestate.Facts{Storage: &nodestate.Storage{MissingMount: point}, Manager: &nodestate.Manager{State: nodestate.Inactive}}
		c := &analyze.Cluster{Nodes: []*analyze.Node{{Name: "n1", Observed: analyze.Observation{Stopped: true, Facts: facts}}}}
		analyze.AssessServers(c.Nodes, false)

		assert.Equal(t, hasScript, NoScriptFor(c, &analyze.Plan{Commands: start}) == "", point)
	}
}
