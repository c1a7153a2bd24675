package analyze

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/internal/diagnosis/nodestate"
)

func TestServerRunsWithoutItsVolume(t *testing.T) {
	for point, want := range map[string]int{"": 0, "/srv": 1} {
		facts := &nodestate.Facts{Storage: &nodestate.Storage{MissingMount: point}}
		c := Cluster{Nodes: []*Node{{Name: "n1", Observed: Observation{Running: true, Opened: true, Facts: facts}}}}
		c.diagnoseStarts()
		assert.Len(t, c.Findings, want)
	}
}

func TestClusterWithADataLessMemberIsNotHealthy(t *testing.T) {
	c := Cluster{Nodes: []*Node{{Name: "n1", Observed: Observation{Running: true, Opened: true}}}, Plans: []Plan{{Kind: Fine}}}
	c.addDataLessNode(&Node{Name: "n2"})
	assert.Equal(t, Wait, c.Plans[0].Kind)
	assert.NotEmpty(t, c.Plans[0].Unproven)
}
