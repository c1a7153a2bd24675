package pipeline

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
)

func TestGateQualifiesTheLoss(t *testing.T) {
	stop := analyze.Command{Node: "n1", Spec: step.Step{Kind: step.Stop}, Work: &analyze.Work{}}
	for name, tt := range map[string]struct {
		change                   func(*analyze.Cluster, *analyze.Plan)
		isUnknown, isConditional bool
	}{
		"proven": {change: func(*analyze.Cluster, *analyze.Plan) {}},
		"missing member": {change: func(c *analyze.Cluster, _ *analyze.Plan) {
			c.Verdict = analyze.Verdict{Provisional: true, Missing: []string{"n2"}}
		}, isUnknown: true},
		"node without proof": {change: func(c *analyze.Cluster, _ *analyze.Plan) { c.Nodes = append(c.Nodes, &analyze.Node{Name: "n2"}) }, isUnknown: true},
		"unhandled error": {change: func(c *analyze.Cluster, _ *analyze.Plan) {
			c.Findings = []analyze.Finding{{Node: "n1", Severity: analyze.Error}}
		}, isUnknown: true},
		"contradiction without a loss": {isUnknown: true, change: func(_ *analyze.Cluster, p *analyze.Plan) {
			p.Basis = append(p.Basis, analyze.FilesComplete.Of("n1").Contradicted("a table is missing"))
		}},
		"stop of a serving node": {isConditional: true, change: func(c *analyze.Cluster, p *analyze.Plan) {
			c.Nodes[0].Observed = analyze.Observation{Running: true, Opened: true}
			p.Commands = []analyze.Command{stop}
		}},
		"base is a backup": {isUnknown: true, change: func(c *analyze.Cluster, _ *analyze.Plan) {
			c.Nodes[0].BackupSet = &analyze.BackupSet{}
			weighBackups(c, nil)
		}},
		"omitted backup is ahead": {isConditional: true, change: func(c *analyze.Cluster, _ *analyze.Plan) {
			weighBackups(c, []analyze.OmittedBackup{{Position: analyze.Position{Index: 8, Bound: analyze.Exact}}})
		}},
		"omitted backup is equal": {change: func(c *analyze.Cluster, _ *analyze.Plan) {
			weighBackups(c, []analyze.OmittedBackup{{Position: analyze.Position{Index: 7, Bound: analyze.Exact}}})
		}},
	} {
		c := &analyze.Cluster{
			Nodes: []*analyze.Node{{Name: "n1", Position: analyze.Position{Index: 7, Bound: analyze.Exact}}},
			Plans: []analyze.Plan{{Base: "n1", Proof: analyze.Proof{Kept: []string{"n1"}}, Basis: analyze.Basis{analyze.DisksFlush.Of("").Standing("the disks flush")}}},
		}
		tt.change(c, &c.Plans[0])
		gate(c)
		assert.Equal(t, tt.isUnknown, c.Plans[0].Unproven != "", name)
		assert.Equal(t, tt.isConditional, c.Plans[0].Provided != "", name)
	}
}
