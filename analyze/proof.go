package analyze

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/catalog"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse"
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

func (p *Plan) SumUpBasis() {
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
		q.SumUpBasis()
		return &q
	}
	if past = part(true); len(past.Loses) == 0 && past.Unproven == "" && past.Provided == "" {
		return p, nil
	}
	return part(false), past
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

// ProofGaps returns the nodes and the errors that a plan does not account for, as
// clauses. Each is an omission in this program, so the tests allow none.
func (c *Cluster) ProofGaps(p *Plan) (gaps []string) {
	for _, n := range c.Nodes {
		if !n.IsOutsider && !slices.Contains(p.Proof.Kept, n.Name) && !slices.Contains(p.Proof.Discarded, n.Name) {
			gaps = append(gaps, fmt.Sprintf("the data of %s was not compared", n.Name))
		}
	}
	for _, f := range c.Findings {
		if f.IsError() && f.Impact == (Impact{}) && p.Affects(f) && !p.Handles(f) {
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

func (p *Plan) Handles(f Finding) bool {
	ref := FindingRef{f.ID, f.Node}
	return slices.Contains(p.Proof.Handled, ref) || slices.Contains(p.Proof.Disclosed, ref)
}

func (f Finding) IsError() bool {
	page, _ := catalog.Get(f.ID)
	return cmp.Or(f.Severity, Severity(page.Severity)) == Error
}

// LosesNoMoreThan reports whether another plan states each loss, doubt and condition of this one.
func (p *Plan) LosesNoMoreThan(other *Plan) bool {
	isNewLoss := func(l Loss) bool { return !slices.Contains(other.Loses, l) }
	isNewDoubt := func(x Premise) bool {
		return !x.Holds() && !slices.ContainsFunc(other.Basis, x.isSameStatement)
	}
	return !slices.ContainsFunc(p.Loses, isNewLoss) && !slices.ContainsFunc(p.Basis, isNewDoubt)
}

func (p Premise) isSameStatement(q Premise) bool {
	isSameClaim := p.ID == q.ID && p.Subject == q.Subject
	return isSameClaim && p.Support == q.Support && p.Text == q.Text && p.Risk == q.Risk
}

// WithFallbacksOf returns a copy of the cluster whose plans are the fallbacks of one plan. It shares them with that plan.
func (c *Cluster) WithFallbacksOf(p *Plan) *Cluster {
	out := *c
	out.Plans = p.Procedure.Fallbacks
	return &out
}

// These are the only plans that are not drafted by a family. Neither can claim more than a builder has proven.

// Request returns a plan that changes nothing and asks for more evidence. doubt says why its loss is unknown.
func Request(id, title, doubt string, losses ...Loss) Plan {
	return Plan{ID: id, Kind: Wait, Title: title, Unproven: doubt, Loses: losses}
}

// Sequel returns the plan that remains after repair has executed p. It has the loss statement of p.
func (p *Plan) Sequel(id, base, title string, commands ...Command) Plan {
	return Plan{
		ID: id, Kind: Fine, Base: base, Title: title, Commands: commands, Warnings: []string{},
		Loses: p.Loses, Unproven: p.Unproven, Provided: p.Provided, Basis: p.Basis,
	}
}

// Stating returns the plan with an account of the situation in front of its Title.
func (p Plan) Stating(state prose.Text) Plan {
	if state == "" {
		return p
	}
	p.Parts.Do, p.Parts.IsDivided = p.Instructions(), true
	p.Title, p.Parts.State = prose.Then(state, p.Title), slices.Concat([]prose.Text{state}, p.Parts.State)
	return p
}

// Instructions returns the part of Title that says what to do.
func (p *Plan) Instructions() prose.Text { return prose.Either(p.Parts.IsDivided, p.Parts.Do, p.Title) }

// Retitle replaces all of Title with instructions.
func (p *Plan) Retitle(title prose.Text) {
	p.Title, p.Parts.IsDivided, p.Parts.State, p.Parts.First = title, false, nil, nil
}

// A Remainder says which conclusions about a node do not depend on its files of a newer format. Each includes those before it.
type Remainder uint8

// The remainders. The state of a server never depends on its files.
const (
	StateRemains    Remainder = iota
	PositionRemains           // other files show the position
	RankRemains               // the node was compared with the others by those files alone
	StepsRemain               // its findings and steps assume nothing about the newer files
	AllRemains                // it is no server, and its family reports the format
)

// NeedsNewer returns the plan for nodes with files of a release that this program
// does not know: it changes nothing.
func NeedsNewer(nodes []string) Plan {
	state := "This version of lastwrite is too old for the files of " + prose.Join(nodes)
	const title = "Upgrade lastwrite, and change nothing on the nodes until then"
	return Request("newer-lastwrite", title, "a newer release wrote these files").Stating(state)
}

// NewerFormats returns the places whose format number is higher than this program knows.
func (n *Node) NewerFormats() []parse.Damage { return lists.Where(n.Damage, parse.Damage.IsNewer) }

// PlanWithoutSteps returns the plan of a script that changes no server, and so has no loss to prove.
func PlanWithoutSteps(id string) *Plan { return &Plan{ID: id} }
