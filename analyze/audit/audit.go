// Package audit checks a recovery plan against the evidence, independently of the code that made the plan.
//
// It gets a Ledger, which has what each node's files state, and a Plan, which has the effects of the operations
// and the losses that are admitted. It sees no ranking, finding or sentence, and imports only the standard library.
// Reports contain both inputs, so anybody can recompute a result.
//
// A veto means that lastwrite has a bug. So a rule needs evidence against the plan: where the ledger is silent, the plan passes.
package audit

import "slices"

// A Rule is an invariant of all plans.
type Rule string

// The rules. Their checks are in the files rule_*.go.
const (
	NoneAhead      Rule = "none-ahead"      // no witness of another node exceeds the kept data, unless that is counted
	Balanced       Rule = "balanced"        // "Nothing is lost" needs a balance without a lost or an unread range
	BaseKept       Rule = "base-kept"       // no step discards the base, falsifies a position or reverts the members
	NoneDifferent  Rule = "none-different"  // differing entries and tables are counted, and unread is not equal
	OnlyMembers    Rule = "only-members"    // only members are touched, and each member has its own directory
	OverwriteShown Rule = "overwrite-shown" // a recorded overwrite rules out a plain "Nothing is lost"
	PositionTested Rule = "position-tested" // no step accepts a lower seqno from a server than its files have
	StopsSafe      Rule = "stops-safe"      // no stop replaces the only db.bin, or forms a cluster by surprise
	ReachNamed     Rule = "reach-named"     // no step ends a server or a workload that it does not name
	CopyKept       Rule = "copy-kept"       // a state transfer overwrites no files of which there is no copy
	NoneLeft       Rule = "none-left"       // a temporary setting has a remedy, and a step removes a dangerous one
)

// A Veto is a violation of a rule.
type Veto struct {
	Rule   Rule   `json:"rule" redact:"keep"`
	Node   string `json:"node"`
	Reason string `json:"reason"` // a clause
}

// A Record is the audit of one cluster, with all its inputs.
type Record struct {
	Ledger Ledger   `json:"ledger"`
	Plans  []Result `json:"plans"`
}

// A Result is the audit of one plan.
type Result struct {
	Plan
	Balance Balance `json:"balance,omitempty"`
	Vetoes  []Veto  `json:"vetoes"`
}

// Check returns the rules that a plan violates.
func Check(l *Ledger, p *Plan) []Veto {
	a := newAudit(l, p)
	a.checkOperations()
	a.checkMembersPresent()
	a.checkOverwrites()
	a.checkStopOrder()
	for _, steps := range [][]Step{p.Steps, p.Installation} {
		a.checkReach(steps)
		a.checkCopies(steps)
		a.checkLeftovers(steps)
	}
	for _, n := range a.Nodes {
		a.checkRecoveredPosition(n)
		a.checkSetAside(n)
		a.checkDumpIsSaved(n)
	}
	if len(a.vetoes) == 0 { // each other rule names the fault better
		a.checkBalance()
	}
	return a.vetoes
}

// CheckOperations is Check without the rules about the whole cluster and the commands on its hosts.
// A stored plan is executed on copies, perhaps of one node at a time.
func CheckOperations(l *Ledger, p *Plan) []Veto {
	a := newAudit(l, p)
	a.checkOperations()
	return a.vetoes
}

// An audit is the check of one plan.
type audit struct {
	*Ledger
	plan    *Plan
	base    *Node // nil if the plan has none, or if it was not provided
	effects map[string][]Effect
	vetoes  []Veto
}

func newAudit(l *Ledger, p *Plan) *audit {
	a := &audit{Ledger: l, plan: p, base: l.node(p.Base), effects: map[string][]Effect{}}
	for _, e := range p.Effects {
		a.effects[e.Node] = append(a.effects[e.Node], e)
	}
	return a
}

func (a *audit) checkOperations() {
	for _, n := range a.Nodes {
		a.checkIsMember(n)
		a.checkWrittenPosition(n)
	}
	if a.base == nil {
		return
	}

	a.checkBaseStays()
	a.checkBaseEnd()
	a.checkAddresses()
	for _, n := range a.Nodes {
		if n != a.base && !n.IsOutsider {
			a.checkWasNotRemoved(n)
			a.checkAhead(n)
			a.checkDifferences(n)
		}
	}
}

func (a *audit) veto(rule Rule, n *Node, reason string) {
	v := Veto{Rule: rule, Node: n.Name, Reason: reason}
	if !slices.Contains(a.vetoes, v) {
		a.vetoes = append(a.vetoes, v)
	}
}

// effectsOn returns the effects of some kinds on a node.
func (a *audit) effectsOn(n *Node, kinds ...Kind) (found []Effect) {
	for _, e := range a.effects[n.Name] {
		if slices.Contains(kinds, e.Kind) {
			found = append(found, e)
		}
	}
	return found
}

func (a *audit) does(n *Node, kinds ...Kind) bool { return len(a.effectsOn(n, kinds...)) > 0 }
