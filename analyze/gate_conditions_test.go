package analyze

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/internal/steps/step"
)

// A statement is the kind of loss that a plan states after the gate.
type statement string

const (
	losesNothing  statement = "nothing"
	losesEntries  statement = "counted"
	lossIfAssumed statement = "conditional"
	lossIsUnknown statement = "unknown"
)

func exactAt(index uint64) Position { return Position{Index: index, Bound: Exact} }

// gated changes a proven plan for a single node, and returns it after the gate.
func gated(change func(*Cluster, *Plan)) (*Plan, statement) {
	c := &Cluster{
		Nodes: []*Node{{Name: "n1", System: "galera", Position: Position{History: "a", Index: 7, Bound: Exact}}},
		Plans: []Plan{{
			Base: "n1", Fates: []NodeFate{{Node: "n1", Fate: FateKept}}, Proof: Proof{Kept: []string{"n1"}},
			Basis: Basis{DisksFlush.Of("").Standing("the disks flush")},
		}},
	}
	p := &c.Plans[0]
	change(c, p)
	c.gate()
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
	doubt := Impact{LossUnknown: "why"}
	own := []FindingRef{{Node: "n1"}}
	for name, tt := range map[string]struct {
		finding Finding
		proof   Proof
		want    statement
	}{
		"error of the cluster":    {Finding{Severity: Error}, Proof{}, lossIsUnknown},
		"warning":                 {Finding{Node: "n1", Severity: Warning}, Proof{}, losesNothing},
		"harmless error":          {Finding{Node: "n1", Severity: Error, Impact: Impact{Harmless: "why"}}, Proof{}, losesNothing},
		"error in discarded data": {Finding{Node: "n2", Severity: Error}, Proof{}, losesNothing},
		"handled error":           {Finding{Node: "n1", Severity: Error}, Proof{Handled: own}, losesNothing},
		"disclosed error":         {Finding{Node: "n1", Severity: Error}, Proof{Disclosed: own}, losesNothing},
		"doubt":                   {Finding{Node: "n1", Impact: doubt}, Proof{}, lossIsUnknown},
		"doubt in discarded data": {Finding{Node: "n2", Impact: doubt}, Proof{}, losesNothing},
		"handled doubt":           {Finding{Node: "n1", Impact: doubt}, Proof{Handled: own}, losesNothing},
	} {
		p, got := gated(func(c *Cluster, p *Plan) {
			c.Nodes = append(c.Nodes, &Node{Name: "n2"})
			c.Findings = []Finding{tt.finding}
			p.Proof = Proof{Kept: []string{"n1"}, Discarded: []string{"n2"}, Handled: tt.proof.Handled, Disclosed: tt.proof.Disclosed}
		})
		assert.Equal(t, tt.want, got, name)
		assert.Equal(t, tt.want == losesNothing, p.Basis.Holds(), name)
	}
}

func TestGateWeighsNodesWithoutFiles(t *testing.T) {
	for name, tt := range map[string]struct {
		node Node
		want statement
		lost uint64
	}{
		"empty":              {Node{Empty: true}, losesNothing, 0},
		"arbitrator":         {Node{Role: "arbitrator"}, losesNothing, 0},
		"behind":             {Node{Position: exactAt(5)}, lossIfAssumed, 0},
		"ahead":              {Node{Position: exactAt(9)}, losesEntries, 2},
		"at least ahead":     {Node{Position: Position{Index: 9, Bound: AtLeast}}, lossIsUnknown, 2},
		"at least behind":    {Node{Position: Position{Index: 5, Bound: AtLeast}}, lossIsUnknown, 0},
		"without a position": {Node{Position: Position{Index: 9, Bound: None}}, lossIsUnknown, 0},
	} {
		tt.node.Name = "n2"
		tt.node.isOutsider = true
		p, got := gated(func(c *Cluster, _ *Plan) { c.Nodes = append(c.Nodes, &tt.node) })
		assert.Equal(t, tt.want, got, name)
		assert.Equal(t, tt.lost, append(p.Loses, Loss{})[0].Entries, name)
	}
}

func TestOnlyAServingBaseVouchesForALowerBound(t *testing.T) {
	for _, tt := range []struct {
		state     RunState
		isRunning bool
		index     uint64
		want      Support
	}{{StateServing, true, 5, Assumed}, {StateServing, true, 9, Unsupported}, {StateServing, false, 5, Unsupported}, {StateNoQuorum, true, 5, Unsupported}} {
		base := &Node{Position: exactAt(7), Running: tt.isRunning, Observed: Observation{Last: &LastRun{State: tt.state}}}
		assert.Equal(t, tt.want, relateOutsider(&Node{Position: Position{Index: tt.index, Bound: AtLeast}}, base).Support, "%+v", tt)
	}
	assert.Empty(t, statedPosition(&Node{Position: Position{Bound: None}}))
}

func TestGateWeighsStops(t *testing.T) {
	up := Observation{Running: true, Opened: true}
	stop := Command{Node: "n1", Spec: step.Step{Kind: step.Stop}, Work: &Work{}}
	for name, tt := range map[string]struct {
		seen    Observation
		command Command
	}{
		"it is down":        {Observation{}, stop},
		"it has no quorum":  {Observation{Running: true, Opened: true, Last: &LastRun{State: StateNoQuorum}}, stop},
		"another one stops": {up, Command{Node: "n2", Work: stop.Work}},
		"it is not stopped": {up, Command{Node: "n1", Work: &Work{}}},
		"a task":            {up, Command{Node: "n1"}},
	} {
		_, got := gated(func(c *Cluster, p *Plan) {
			c.Nodes[0].Observed = tt.seen
			p.Commands = []Command{tt.command}
		})
		assert.Equal(t, losesNothing, got, name)
	}
}

func TestGateKeepsTheReasonOfARequest(t *testing.T) {
	for _, base := range []string{"", "n1"} {
		p, _ := gated(func(c *Cluster, p *Plan) {
			*p = Request("ask", "Ask", "why")
			p.Base = base
			c.Nodes = append(c.Nodes, &Node{Name: "n2", isOutsider: true})
			c.weighBackups([]OmittedBackup{{}})
		})
		assert.Equal(t, "why", p.Unproven)
		assert.Len(t, p.Basis, 1)
	}
	p, _ := gated(func(c *Cluster, p *Plan) {
		p.Base = "elsewhere"
		p.Unproven = "outdated"
		c.Nodes = append(c.Nodes, &Node{Name: "n2"}, &Node{Name: "n3", isOutsider: true})
		c.weighBackups([]OmittedBackup{{}})
	})
	assert.Contains(t, p.Unproven, "n2", "a plan with fates needs its proof")
}

func TestOmittedBackupMayBeAhead(t *testing.T) {
	node := &Node{System: "galera", Position: Position{History: "a", Index: 7, Bound: Exact}}
	for backup, want := range map[*OmittedBackup]bool{
		{System: "cowsql", Position: exactAt(9)}:                   false,
		{System: "galera", Position: exactAt(9)}:                   true,
		{Position: Position{History: "a", Index: 9, Bound: Exact}}: true,
		{Position: Position{History: "b", Index: 5, Bound: Exact}}: true,
		{Position: Position{Index: 5, Bound: AtLeast}}:             true,
		{System: "galera"}: true,
	} {
		assert.Equal(t, want, backup.mayBeAheadOf(node), "%+v", backup)
	}
	assert.True(t, OmittedBackup{Position: exactAt(0)}.mayBeAheadOf(&Node{Position: Position{Bound: None}}))

	_, got := gated(func(c *Cluster, _ *Plan) {
		c.Nodes[0].Observed = Observation{Running: true, Opened: true}
		c.weighBackups([]OmittedBackup{{}})
	})
	assert.Equal(t, losesNothing, got, "the base serves")
	_, got = gated(func(c *Cluster, p *Plan) {
		c.Nodes[0].BackupSet = &BackupSet{}
		p.Replay = &Replay{}
		c.weighBackups(nil)
	})
	assert.Equal(t, losesNothing, got, "the replay accounts for what follows the backup")
}

func TestStatedLosses(t *testing.T) {
	counted := []Loss{{Entries: 1}}
	assert.Empty(t, (&Plan{}).StatedLosses())
	assert.Len(t, (&Plan{Provided: "why"}).StatedLosses(), 1)
	assert.Equal(t, counted, (&Plan{Provided: "why", Loses: counted}).StatedLosses())
	assert.Len(t, (&Plan{Unproven: "why", Loses: counted}).StatedLosses(), 2)
	assert.Len(t, (&Plan{Unproven: "why", Loses: []Loss{{Unknown: true}}}).StatedLosses(), 1)
}

func TestBasisListsTheWeakPremisesOnce(t *testing.T) {
	claim := CommitsDurable.Of("")
	first := claim.Unsynced("it flushed", "a second")
	second := claim.Unsynced("it flushed", "a minute")
	assert.Equal(t, Basis{first, second}, NewBasis([]Claim{claim}, []Premise{claim.Standing("it holds"), first, first, second}))
	assert.False(t, Basis{}.Holds())
	assert.False(t, Premise{Standing: true}.Holds())
	assert.Empty(t, Basis{WitnessesAgree.Of("n1").Unknown("why")}.Doubt(), "that is no doubt about the loss")
	assert.Equal(t, "a and b ran", Basis{InHistory.Of("a").AssumedOfSubject("ran"), InHistory.Of("b").AssumedOfSubject("ran")}.Condition())
}
