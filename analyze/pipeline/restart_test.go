package pipeline

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
)

func TestARestartFaultIsAnErrorOnlyWhileAllServe(t *testing.T) {
	serving := analyze.Observation{Running: true, Opened: true, Last: &analyze.LastRun{State: analyze.StateServing, WasUp: true}}
	for want, second := range map[analyze.Severity]analyze.Observation{analyze.Error: serving, analyze.Warning: {Stopped: true}} {
		c := &analyze.Cluster{
			Nodes: []*analyze.Node{{Name: "n1", Observed: serving}, {Name: "n2", Observed: second}}, Plans: []analyze.Plan{{}},
			Findings: []analyze.Finding{{Severity: analyze.Warning, RestartFix: "Fix it."}, {Severity: analyze.Warning}},
		}
		reportRestartFaults(c)

		assert.Equal(t, want, c.Findings[0].Severity)
		assert.Equal(t, analyze.Warning, c.Findings[1].Severity)
	}
}
