// Package check represents a fault as a value. A check detects one fault,
// describes it and declares its effects. Ranking and planning read the effects
// and know nothing of the fault, so they also cover checks that are added later.
package check

import (
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/catalog"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// An Effect is a set of consequences that a fault has for ranking and planning.
type Effect uint32

// The effects. The consequences for the loss statement need a text, and are
// declared with Problem.LossUnknown, Problem.Loses and Problem.Harmless.
const (
	// BlocksStart: no edit makes the server start, so no plan continues from the node.
	BlocksStart Effect = 1 << iota
	// NeedsFix: the node must not be started as it is. It stays usable after Problem.Fix.
	NeedsFix
	// NeedsResync: the node gets a full copy unless the plan continues from it.
	NeedsResync
	// Demoted: another node at the same position is preferred.
	Demoted
	// ResyncsPeers: if the plan continues from the node, every other node gets a full copy.
	ResyncsPeers
	// NeedsStateFile: the saved state is missing or wrong, and a plan rewrites it from the position.
	NeedsStateFile
	// OutsideData: the fault is in the host's setup, so a full copy does not remove it.
	OutsideData
	// MayBeAhead: the node may have committed more than its files show, so LossUnknown also
	// applies to a plan that discards it.
	MayBeAhead
	// Diverges: nodes have conflicting writes. The problem ends if a plan keeps only one side.
	Diverges
)

// FamilyEffect is the lowest bit of the effects that a family defines for itself.
const FamilyEffect Effect = 1 << 16

// A Problem is a finding with its effects.
type Problem struct {
	analyze.Finding
	Effects  Effect
	Fix      []recovery.Action // repairs the fault in place
	Loss     *analyze.Loss     // the data that a plan gives up if it continues from the node
	FixTitle string            // what Fix does, for the title of a plan: "Update n2"
	Nodes    []string          // the nodes that the effects apply to, if that is not Finding.Node

	NeedsServer bool             // only a server can do what Fix does, and repair starts none
	Never       *recovery.Action // what must not be done on these nodes while the fault exists; Host is not set
	Refusal     string           // the server's error message if the fault ends every start
	Reason      prose.Text       // why a plan does not use the node's data: the finding ID and a clause
	Warning     string           // for the plan, if it keeps the node and has no Fix to apply
	Files       []string         // with NeedsResync: the copy helps only if the donor has these

	IsPrecondition bool // of Warning; see Requires
}

// New returns a problem without effects, with the severity of its page. node is
// "" for the cluster.
func New(id, node string, evidence []analyze.Evidence, format string, args ...any) Problem {
	page, _ := catalog.Get(id)
	return Problem{Finding: analyze.Finding{
		ID: id, Node: node, Severity: analyze.Severity(page.Severity), Detail: fmt.Sprintf(format, args...), Evidence: evidence,
	}}
}

// With adds effects.
func (p Problem) With(e Effect) Problem {
	p.Effects |= e
	return p
}

// FixedBy declares the actions that repair the fault in place.
func (p Problem) FixedBy(actions ...recovery.Action) Problem {
	p.Fix = actions
	return p.With(NeedsFix)
}

// EndangersRestart declares that the fault would stop the next start, or let rows diverge after it. fix is an imperative sentence.
func (p Problem) EndangersRestart(fix string) Problem {
	p.RestartFix = fix
	return p
}

// Titled declares what the fix does, for the title of a plan.
func (p Problem) Titled(title string) Problem {
	p.FixTitle = title
	return p
}

// On declares the nodes that the effects of a cluster's problem apply to.
func (p Problem) On(nodes ...string) Problem {
	p.Nodes = nodes
	return p
}

// Forbids declares an action that would lose data while the fault exists.
func (p Problem) Forbids(action recovery.Action) Problem {
	p.Never = &action
	return p
}

// Refuses declares the error message with which the fault ends every start.
func (p Problem) Refuses(message string) Problem {
	p.Refusal = message
	return p
}

// Because declares the clause with which a plan explains that it replaces the node's data.
func (p Problem) Because(format string, args ...any) Problem {
	p.Reason = p.ID + ": " + fmt.Sprintf(format, args...)
	return p
}

// Warns declares the warning of a plan that keeps the node without repairing the fault.
func (p Problem) Warns(format string, args ...any) Problem {
	p.Warning = fmt.Sprintf(format, args...)
	return p
}

// Requires is Warns for a warning with a task that is due before the steps.
func (p Problem) Requires(format string, args ...any) Problem {
	p.IsPrecondition = true
	return p.Warns(format, args...)
}

// Loses declares the data that a plan gives up if it continues from the node.
func (p Problem) Loses(loss analyze.Loss) Problem {
	loss.Unextractable = loss.Select == "" // damage has destroyed it
	p.Loss = &loss
	return p
}

// LossUnknown declares that a plan which keeps the node's data cannot state its
// loss. reason is the clause that follows "what is lost is not known:".
func (p Problem) LossUnknown(reason string) Problem {
	p.Impact.LossUnknown = reason
	return p
}

// Earlier declares that the loss of LossUnknown or Loses, which precede it, happened before any step. The page
// states it apart from what the plan discards.
func (p Problem) Earlier() Problem {
	p.Impact.IsEarlier = true
	if p.Loss != nil {
		loss := *p.Loss
		loss.IsEarlier = true
		p.Loss = &loss
	}
	return p
}

// Harmless declares why an error costs no data in a plan that keeps the node.
func (p Problem) Harmless(reason string) Problem {
	p.Impact.Harmless = reason
	return p
}

// Has reports whether the problem has any of the effects.
func (p Problem) Has(e Effect) bool { return p.Effects&e != 0 }

// Problems are in the order of their checks, which is their priority.
type Problems []Problem

// A Node check examines one node. C is the stage of the cluster's analysis that it
// may consult.
type Node[C, N any] func(cluster C, node N) Problems

// A Cluster check examines the cluster as a whole.
type Cluster[C any] func(cluster C) Problems

// RunNode runs the checks on one node, in order.
func RunNode[C, N any](checks []Node[C, N], cluster C, node N) (found Problems) {
	for _, run := range checks {
		found = append(found, run(cluster, node)...)
	}
	return found
}

// RunCluster runs the checks on a cluster, in order.
func RunCluster[C any](checks []Cluster[C], cluster C) (found Problems) {
	for _, run := range checks {
		found = append(found, run(cluster)...)
	}
	return found
}

// Has reports whether any problem has any of the effects.
func (ps Problems) Has(e Effect) bool {
	return slices.ContainsFunc(ps, func(p Problem) bool { return p.Has(e) })
}

// With returns the problems that have any of the effects.
func (ps Problems) With(e Effect) Problems {
	return lists.Where(ps, func(p Problem) bool { return p.Has(e) })
}

// Losses returns the data that a plan gives up if it continues from the node, each
// loss once.
func (ps Problems) Losses() []analyze.Loss {
	lossy := lists.Where(ps, func(p Problem) bool { return p.Loss != nil })
	return lists.Distinct(lossy, func(p Problem) analyze.Loss { return *p.Loss })
}

// Refusal returns the first error message that ends a start, "" if there is none.
func (ps Problems) Refusal() string {
	return lists.First(ps, func(p Problem) bool { return p.Refusal != "" }).Refusal
}

// Forecast returns the forecast of a start, corrected by the first refusal.
func (ps Problems) Forecast(start analyze.Start) analyze.Start {
	if message := ps.Refusal(); message != "" {
		start.Outcome, start.Error, start.Joins = analyze.Refuses, message, false
	}
	return start
}

// Findings returns the problems as a report lists them.
func (ps Problems) Findings() []analyze.Finding {
	return lists.Map(ps, func(p Problem) analyze.Finding {
		costsData := p.Has(BlocksStart|NeedsResync) || p.Loss != nil || p.Impact.LossUnknown != ""
		p.Impact.Editable = (len(p.Fix) > 0 || p.Has(NeedsStateFile)) && !costsData
		return p.Finding
	})
}
