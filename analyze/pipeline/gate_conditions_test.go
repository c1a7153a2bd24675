package pipeline

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
)

// A statement is the kind of loss that a plan states after the gate.
type statement string

const (
	losesNothing  statement = "nothing"
	losesEntries  statement = "counted"
	lossIfAssumed statement = "conditional"
	lossIsUnknown statement = "unknown"
)

func exactAt(index uint64) analyze.Position {
	return analyze.Position{Index: index, Bound: analyze.Exact}
}

// gated changes a proven plan for a single node, and returns it after the gate.
func gated(change func(*analyze.Cluster, *analyze.Plan)) (*analyze.Plan, statement) {
	c := &analyze.Cluster{
		Nodes: []*analyze.Node{{Name: "n1", System: "galera", Position: analyze.Position{History: "a", Index: 7, Bound: analyze.Exact}}},
		Plans: []analyze.Plan{{
			Base: "n1", Fates: []analyze.NodeFate{{Node: "n1", Fate: analyze.FateKept}}, Proof: analyze.Proof{Kept: []string{"n1"}},
			Basis: analyze.Basis{analyze.DisksFlush.Of("").Standing("the disks flush")},
		}},
	}
	p := &c.Plans[0]
	change(c, p)
	gate(c)
	switch {
	case p.Unproven != "":
		return p, lossIsUnknown
	case p.Provided != "":
		return p, lossIfAssumed
	case len(p.Loses) > 0:
		return p, losesEntries
	}
	return p, losesNothing
}

func TestGateWeighsFindings(t *testing.T) {
	doubt := analyze.Impact{LossUnknown: "why"}
	own := []analyze.FindingRef{{Node: "n1"}}
	for name, tt := range map[string]struct {
		finding analyze.Finding
		proof   analyze.Proof
		want    statement
	}{
		"error of the cluster":    {analyze.Finding{Severity: analyze.Error}, analyze.Proof{}, lossIsUnknown},
		"warning":                 {analyze.Finding{Node: "n1", Severity: analyze.Warning}, analyze.Proof{}, losesNothing},
		"harmless error":          {analyze.Finding{Node: "n1", Severity: analyze.Error, Impact: analyze.Impact{Harmless: "why"}}, analyze.Proof{}, losesNothing},
		"error in discarded data": {analyze.Finding{Node: "n2", Severity: analyze.Error}, analyze.Proof{}, losesNothing},
		"handled error":           {analyze.Finding{Node: "n1", Severity: analyze.Error}, analyze.Proof{Handled: own}, losesNothing},
		"disclosed error":         {analyze.Finding{Node: "n1", Severity: analyze.Error}, analyze.Proof{Disclosed: own}, losesNothing},
		"doubt":                   {analyze.Finding{Node: "n1", Impact: doubt}, analyze.Proof{}, lossIsUnknown},
		"doubt in discarded data": {analyze.Finding{Node: "n2", Impact: doubt}, analyze.Proof{}, losesNothing},
		"handled doubt":           {analyze.Finding{Node: "n1", Impact: doubt}, analyze.Proof{Handled: own}, losesNothing},
	} {
		p, got := gated(func(c *analyze.Cluster, p *analyze.Plan) {
			c.Nodes = append(c.Nodes, &analyze.Node{Name: "n2"})
			c.Findings = []analyze.Finding{tt.finding}
			p.Proof = analyze.Proof{Kept: []string{"n1"}, Discarded: []string{"n2"}, Handled: tt.proof.Handled, Disclosed: tt.proof.Disclosed}
		})
		assert.Equal(t, tt.want, got, name)
		assert.Equal(t, tt.want == losesNothing, p.Basis.Holds(), name)
	}
}

func TestGateWeighsNodesWithoutFiles(t *testing.T) {
	for name, tt := range map[string]struct {
		node analyze.Node
		want statement
		lost uint64
	}{
		"empty":              {analyze.Node{Empty: true}, losesNothing, 0},
		"arbitrator":         {analyze.Node{Role: "arbitrator"}, losesNothing, 0},
		"behind":             {analyze.Node{Position: exactAt(5)}, lossIfAssumed, 0},
		"ahead":              {analyze.Node{Position: exactAt(9)}, losesEntries, 2},
		"at least ahead":     {analyze.Node{Position: analyze.Position{Index: 9, Bound: analyze.AtLeast}}, lossIsUnknown, 2},
		"at least behind":    {analyze.Node{Position: analyze.Position{Index: 5, Bound: analyze.AtLeast}}, lossIsUnknown, 0},
		"without a position": {analyze.Node{Position: analyze.Position{Index: 9, Bound: analyze.None}}, lossIsUnknown, 0},
	} {
		tt.node.Name = "n2"
		tt.node.IsOutsider = true
		p, got := gated(func(c *analyze.Cluster, _ *analyze.Plan) { c.Nodes = append(c.Nodes, &tt.node) })
		assert.Equal(t, tt.want, got, name)
		assert.Equal(t, tt.lost, append(p.Loses, analyze.Loss{})[0].Entries, name)
	}
}

func TestOnlyAServingBaseVouchesForALowerBound(t *testing.T) {
	for _, tt := range []struct {
		state     analyze.RunState
		isRunning bool
		index     uint64
		want      analyze.Support
	}{{analyze.StateServing, true, 5, analyze.Assumed}, {analyze.StateServing, true, 9, analyze.Unsupported}, {analyze.StateServing, false, 5, analyze.Unsupported}, {analyze.StateNoQuorum, true, 5, analyze.Unsupported}} {
		base := &analyze.Node{Position: exactAt(7), Running: tt.isRunning, Observed: analyze.Observation{Last: &analyze.LastRun{State: tt.state}}}
		assert.Equal(t, tt.want, relateOutsider(&analyze.Node{Position: analyze.Position{Index: tt.index, Bound: analyze.AtLeast}}, base).Support, "%+v", tt)
	}
	assert.Empty(t, statedPosition(&analyze.Node{Position: analyze.Position{Bound: analyze.None}}))
}

func TestGateWeighsStops(t *testing.T) {
	up := analyze.Observation{Running: true, Opened: true}
	stop := analyze.Command{Node: "n1", Spec: step.Step{Kind: step.Stop}, Work: &analyze.Work{}}
	for name, tt := range map[string]struct {
		seen    analyze.Observation
		command analyze.Command
	}{
		"it is down":        {analyze.Observation{}, stop},
		"it has no quorum":  {analyze.Observation{Running: true, Opened: true, Last: &analyze.LastRun{State: analyze.StateNoQuorum}}, stop},
		"another one stops": {up, analyze.Command{Node: "n2", Work: stop.Work}},
		"it is not stopped": {up, analyze.Command{Node: "n1", Work: &analyze.Work{}}},
		"a task":            {up, analyze.Command{Node: "n1"}},
	} {
		_, got := gated(func(c *analyze.Cluster, p *analyze.Plan) {
			c.Nodes[0].Observed = tt.seen
			p.Commands = []analyze.Command{tt.command}
		})
		assert.Equal(t, losesNothing, got, name)
	}
}

func TestGateKeepsTheReasonOfARequest(t *testing.T) {
	for _, base := range []string{"", "n1"} {
		p, _ := gated(func(c *analyze.Cluster, p *analyze.Plan) {
			*p = analyze.Request("ask", "Ask", "why")
			p.Base = base
			c.Nodes = append(c.Nodes, &analyze.Node{Name: "n2", IsOutsider: true})
			weighBackups(c, []analyze.OmittedBackup{{}})
		})
		assert.Equal(t, "why", p.Unproven)
		assert.Len(t, p.Basis, 1)
	}
	p, _ := gated(func(c *analyze.Cluster, p *analyze.Plan) {
		p.Base = "elsewhere"
		p.Unproven = "outdated"
		c.Nodes = append(c.Nodes, &analyze.Node{Name: "n2"}, &analyze.Node{Name: "n3", IsOutsider: true})
		weighBackups(c, []analyze.OmittedBackup{{}})
	})
	assert.Contains(t, p.Unproven, "n2", "a plan with fates needs its proof")
}

func TestOmittedBackupMayBeAhead(t *testing.T) {
	node := &analyze.Node{System: "galera", Position: analyze.Position{History: "a", Index: 7, Bound: analyze.Exact}}
	for backup, want := range map[*analyze.OmittedBackup]bool{
		{System: "cowsql", Position: exactAt(9)}:                                   false,
		{System: "galera", Position: exactAt(9)}:                                   true,
		{Position: analyze.Position{History: "a", Index: 9, Bound: analyze.Exact}}: true,
		{Position: analyze.Position{History: "b", Index: 5, Bound: analyze.Exact}}: true,
		{Position: analyze.Position{Index: 5, Bound: analyze.AtLeast}}:             true,
		{System: "galera"}: true,
	} {
		assert.Equal(t, want, mayBeAheadOf(*backup, node), "%+v", backup)
	}
	assert.True(t, mayBeAheadOf(analyze.OmittedBackup{Position: exactAt(0)}, &analyze.Node{Position: analyze.Position{Bound: analyze.None}}))

	_, got := gated(func(c *analyze.Cluster, _ *analyze.Plan) {
		c.Nodes[0].Observed = analyze.Observation{Running: true, Opened: true}
		weighBackups(c, []analyze.OmittedBackup{{}})
	})
	assert.Equal(t, losesNothing, got, "the base serves")
	_, got = gated(func(c *analyze.Cluster, p *analyze.Plan) {
		c.Nodes[0].BackupSet = &analyze.BackupSet{}
		p.Replay = &analyze.Replay{Last: c.Nodes[0].Position.Index}
		weighBackups(c, nil)
	})
	assert.Equal(t, losesNothing, got, "the replay accounts for what follows the backup")
}

func TestStatedLosses(t *testing.T) {
	counted := []analyze.Loss{{Entries: 1}}
	assert.Empty(t, (&analyze.Plan{}).StatedLosses())
	assert.Len(t, (&analyze.Plan{Provided: "why"}).StatedLosses(), 1)
	assert.Equal(t, counted, (&analyze.Plan{Provided: "why", Loses: counted}).StatedLosses())
	assert.Len(t, (&analyze.Plan{Unproven: "why", Loses: counted}).StatedLosses(), 2)
	assert.Len(t, (&analyze.Plan{Unproven: "why", Loses: []analyze.Loss{{Unknown: true}}}).StatedLosses(), 1)
}

func TestBasisListsTheWeakPremisesOnce(t *testing.T) {
	claim := analyze.CommitsDurable.Of("")
	first := claim.Unsynced("it flushed", "a second")
	second := claim.Unsynced("it flushed", "a minute")
	assert.Equal(t, analyze.Basis{first, second}, analyze.NewBasis([]analyze.Claim{claim}, []analyze.Premise{claim.Standing("it holds"), first, first, second}))
	assert.False(t, analyze.Basis{}.Holds())
	assert.False(t, analyze.Premise{Standing: true}.Holds())
	assert.Empty(t, analyze.Basis{analyze.WitnessesAgree.Of("n1").Unknown("why")}.Doubt(), "that is no doubt about the loss")
	assert.Equal(t, "a and b ran", analyze.Basis{analyze.InHistory.Of("a").AssumedOfSubject("ran"), analyze.InHistory.Of("b").AssumedOfSubject("ran")}.Condition())
}
