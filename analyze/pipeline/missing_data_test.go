package pipeline

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
)

func TestServerRunsWithoutItsVolume(t *testing.T) {
	for point, want := range map[string]int{"": 0, "/srv": 1} {
		facts := &nodestate.Facts{Storage: &nodestate.Storage{MissingMount: point}}
		c := analyze.Cluster{Nodes: []*analyze.Node{{Name: "n1", Observed: analyze.Observation{Running: true, Opened: true, Facts: facts}}}}
		diagnoseStarts(&c)
		assert.Len(t, c.Findings, want)
	}
}

func TestClusterWithADataLessMemberIsNotHealthy(t *testing.T) {
	c := analyze.Cluster{Nodes: []*analyze.Node{{Name: "n1", Observed: analyze.Observation{Running: true, Opened: true}}}, Plans: []analyze.Plan{{Kind: analyze.Fine}}}
	addDataLessNode(&c, &analyze.Node{Name: "n2"})
	assert.Equal(t, analyze.Wait, c.Plans[0].Kind)
	assert.NotEmpty(t, c.Plans[0].Unproven)
}
