package analyze

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/catalog"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/internal/steps/step"
)

// An Impact is the meaning of a finding for a plan that keeps the data of its
// node. An error without an impact has to be in the plan's Proof.Handled.
type Impact struct {
	LossUnknown string // why the plan cannot state its loss, as a clause
	Harmless    string // why the finding costs no data
	Editable    bool   // an edit of the node's own files removes the fault, and costs no data
	IsEarlier   bool   // the loss happened before any step
}

// Doubt returns the premise that LossUnknown leaves open for a plan that keeps the data of a node.
func (f Finding) Doubt(node string) Premise {
	p := FilesComplete.Of(node).Unknown(f.Impact.LossUnknown, f.Evidence...).EndedBy("follow the steps of lastwrite explain " + f.ID)
	p.Finding = f.ID
	if action, isKnown := settlingActions[f.ID]; isKnown {
		p.Advice = action + "; see lastwrite explain " + f.ID
	}
	if f.Impact.IsEarlier {
		return p.Earlier()
	}
	return p
}

// A Proof is the evidence that a plan offers for its list of losses. The gate
// accepts nothing by default: a node or an error that the proof omits makes the
// loss unknown.
type Proof struct {
	// Kept are the nodes whose data stays in use, repaired or as it is.
	Kept []string
	// Discarded are the other nodes. Each of their writes is in the kept data or in
	// Plan.Loses.
	Discarded []string
	// Handled are the findings that a step repairs, or whose data is discarded.
	Handled []FindingRef
	// Disclosed are those that remain, with their cost in Plan.Loses, Plan.Unproven or a warning.
	Disclosed []FindingRef
	// Strategy names the code that drafted the plan.
	Strategy string
	// HasTwin says that another plan has the same strategy, fates and loss, so that its ticket code needs more.
	HasTwin bool
}

// A FindingRef names the findings of one ID on one node, "" for the cluster.
type FindingRef struct{ ID, Node string }

// gate completes the basis of every plan with what only the whole run knows, and sums it up in Plan.Unproven and
// Plan.Provided. All commands and outputs derive the loss statement from these. A cluster with unread files has no plan by now.
func (c *Cluster) gate() {
	for _, p := range c.plansAndFallbacks() {
		premises := slices.Concat(p.Basis, c.unknownLosses(p), c.admitOutsiders(p))
		if c.Verdict.Provisional && !p.NeedsOnlyMajority {
			premises = slices.Insert(premises, 0, MembersPresent.Of("").Unknown(c.missingMembers()).InGeneral())
		}
		for _, gap := range c.gapsOfPlanToFollow(p) {
			premises = append(premises, StepsKeepData.Of("").Unknown(gap).InGeneral())
		}
		if up := slices.DeleteFunc(c.stoppedWhileUp(p), p.testsLatestState); len(up) > 0 { // their files are older than their data
			condition := prose.Join(up) + prose.Verb(len(up), " has", " have") + " committed nothing since"
			premises = append(premises, LatestState.Of("").Assumed(condition).EndedBy("stop the clients, then copy or collect again"))
		}
		p.Basis = NewBasis(nil, premises)
		p.addRemedies()
		p.sumUpBasis()
	}
	c.dropCostlierFallbacks()
}

// testsLatestState reports whether the steps themselves make sure that a node has committed nothing since it was read.
func (p *Plan) testsLatestState(node string) bool {
	return slices.ContainsFunc(p.Basis, func(x Premise) bool { return x.ID == LatestState && x.Subject == node && x.Support == Shown })
}

func (p *Plan) sumUpBasis() {
	p.Unproven = p.Basis.Doubt()
	if p.Unproven == "" && len(p.Loses) == 0 {
		p.Unproven = prose.Join(Basis(lists.Where(p.Basis, func(x Premise) bool { return x.ID != WitnessesAgree })).Texts(Contradicted))
	}
	p.Provided = p.Basis.Condition()
}

// Divided returns the plan twice: with only the losses and premises of its own steps, and with only those of the past.
// past is nil if it has none.
func (p *Plan) Divided() (own, past *Plan) {
	part := func(isEarlier bool) *Plan {
		q := *p
		q.Basis = lists.Where(p.Basis, func(x Premise) bool {
			repeatsLoss := x.ID == StepsKeepData && x.Support == Contradicted // Loses has it, in the right part
			return x.IsEarlier == isEarlier && !repeatsLoss
		})
		q.Loses = lists.Where(p.Loses, func(l Loss) bool { return l.IsEarlier == isEarlier })
		q.sumUpBasis()
		return &q
	}
	if past = part(true); len(past.Loses) == 0 && past.Unproven == "" && past.Provided == "" {
		return p, nil
	}
	return part(false), past
}

// unknownLosses returns the reason of a plan that only asks for something, and those of the findings on kept data.
func (c *Cluster) unknownLosses(p *Plan) (premises []Premise) {
	if p.Unproven != "" && len(p.Basis) == 0 {
		premises = append(premises, StepsKeepData.Of("").Unknown(p.Unproven))
	}
	for _, f := range c.Findings {
		if f.Impact.LossUnknown != "" && p.Affects(f) && !p.handles(f) {
			premises = append(premises, f.Doubt(f.Node))
		}
	}
	return premises
}

// stoppedWhileUp returns the nodes that a plan stops although they may have been serving while they were read.
func (c *Cluster) stoppedWhileUp(p *Plan) (nodes []string) {
	for _, n := range c.Nodes {
		stops := func(x Command) bool {
			return x.Work != nil && x.Server() == Stops && !x.Spec.Traits.Has(step.StopsServing) && x.On(n.Name)
		}
		if n.Observed.IsUp() && n.Observed.State() != StateNoQuorum && slices.ContainsFunc(p.Commands, stops) {
			nodes = append(nodes, n.Name)
		}
	}
	return nodes
}

// missingMembers names the members that may be ahead and were neither read nor declared lost.
func (c *Cluster) missingMembers() string {
	return fmt.Sprintf("%s %s not provided", prose.Join(c.Verdict.Missing), prose.Verb(len(c.Verdict.Missing), "was", "were"))
}

// StatedLosses returns the losses as outputs list them. The list is empty, which reads
// "loses nothing", only if the gate has proven that.
func (p *Plan) StatedLosses() []Loss {
	switch {
	case slices.ContainsFunc(p.Loses, func(l Loss) bool { return l.Unknown }):
	case p.Unproven != "":
		return append(slices.Clip(p.Loses), Loss{Text: "unknown: " + p.Unproven, Unknown: true})
	case p.Provided != "" && len(p.Loses) == 0:
		return []Loss{{Text: "nothing if " + p.Provided, Unknown: true}}
	}
	return p.Loses
}

// gapsOfPlanToFollow is ProofGaps, except for a plan that only asks for something and says why its loss is unknown.
func (c *Cluster) gapsOfPlanToFollow(p *Plan) []string {
	if p.Unproven != "" && len(p.Fates) == 0 {
		return nil
	}
	return c.ProofGaps(p)
}

// ProofGaps returns the nodes and the errors that a plan does not account for, as
// clauses. Each is an omission in this program, so the tests allow none.
func (c *Cluster) ProofGaps(p *Plan) (gaps []string) {
	for _, n := range c.Nodes {
		if !n.isOutsider && !slices.Contains(p.Proof.Kept, n.Name) && !slices.Contains(p.Proof.Discarded, n.Name) {
			gaps = append(gaps, fmt.Sprintf("the data of %s was not compared", n.Name))
		}
	}
	for _, f := range c.Findings {
		if f.isError() && f.Impact == (Impact{}) && p.Affects(f) && !p.handles(f) {
			gaps = append(gaps, fmt.Sprintf("no step repairs error %s of %s", f.ID, cmp.Or(f.Node, "the cluster")))
		}
	}
	return slices.Compact(gaps)
}

// Affects reports whether a finding is about the cluster, or about data that the
// plan keeps.
func (p *Plan) Affects(f Finding) bool {
	return f.Node == "" || slices.Contains(p.Proof.Kept, f.Node)
}

func (p *Plan) handles(f Finding) bool {
	ref := FindingRef{f.ID, f.Node}
	return slices.Contains(p.Proof.Handled, ref) || slices.Contains(p.Proof.Disclosed, ref)
}

func (f Finding) isError() bool {
	page, _ := catalog.Get(f.ID)
	return cmp.Or(f.Severity, Severity(page.Severity)) == Error
}
