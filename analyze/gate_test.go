package analyze

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/internal/steps/step"
)

func TestGateQualifiesTheLoss(t *testing.T) {
	stop := Command{Node: "n1", Spec: step.Step{Kind: step.Stop}, Work: &Work{}}
	for name, tt := range map[string]struct {
		change                   func(*Cluster, *Plan)
		isUnknown, isConditional bool
	}{
		"proven":             {change: func(*Cluster, *Plan) {}},
		"missing member":     {change: func(c *Cluster, _ *Plan) { c.Verdict = Verdict{Provisional: true, Missing: []string{"n2"}} }, isUnknown: true},
		"node without proof": {change: func(c *Cluster, _ *Plan) { c.Nodes = append(c.Nodes, &Node{Name: "n2"}) }, isUnknown: true},
		"unhandled error":    {change: func(c *Cluster, _ *Plan) { c.Findings = []Finding{{Node: "n1", Severity: Error}} }, isUnknown: true},
		"contradiction without a loss": {isUnknown: true, change: func(_ *Cluster, p *Plan) {
			p.Basis = append(p.Basis, FilesComplete.Of("n1").Contradicted("a table is missing"))
		}},
		"stop of a serving node": {isConditional: true, change: func(c *Cluster, p *Plan) {
			c.Nodes[0].Observed = Observation{Running: true, Opened: true}
			p.Commands = []Command{stop}
		}},
		"base is a backup": {isUnknown: true, change: func(c *Cluster, _ *Plan) {
			c.Nodes[0].BackupSet = &BackupSet{}
			c.weighBackups(nil)
		}},
		"omitted backup is ahead": {isConditional: true, change: func(c *Cluster, _ *Plan) {
			c.weighBackups([]OmittedBackup{{Position: Position{Index: 8, Bound: Exact}}})
		}},
		"omitted backup is equal": {change: func(c *Cluster, _ *Plan) {
			c.weighBackups([]OmittedBackup{{Position: Position{Index: 7, Bound: Exact}}})
		}},
	} {
		c := &Cluster{
			Nodes: []*Node{{Name: "n1", Position: Position{Index: 7, Bound: Exact}}},
			Plans: []Plan{{Base: "n1", Proof: Proof{Kept: []string{"n1"}}, Basis: Basis{DisksFlush.Of("").Standing("the disks flush")}}},
		}
		tt.change(c, &c.Plans[0])
		c.gate()
		assert.Equal(t, tt.isUnknown, c.Plans[0].Unproven != "", name)
		assert.Equal(t, tt.isConditional, c.Plans[0].Provided != "", name)
	}
}
