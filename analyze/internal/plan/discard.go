package plan

import (
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// Discarding a node needs two proofs: it is a member, and it has no usable data that is known to be ahead.
// Without the first it is left alone. Without the second it is the operator's decision.

// A Subject has a family's proofs about the nodes of one cluster. The zero value has none, and lets a plan touch only its base.
type Subject struct {
	// Members are the nodes that were shown to belong to the cluster, now or earlier, and those without any data.
	Members []string
	// Servers are the analyzed nodes. If one of them runs, stops test their hosts.
	Servers []*analyze.Node
	// IsUndecided says that the verdict names no node, so the operator chooses among the plans that are not secondary.
	IsUndecided bool
	// IsChosen says that the operator has named the base.
	IsChosen bool
	// CanReplace reports whether the cluster could continue from a node instead of base, with all writes of that node. If it is nil, every node could.
	CanReplace func(node, base string) bool
}

// touchesOutsider reports whether a draft replaces the data of a node that is not among the members, or acts on a host for no member's sake.
func (s Subject) touchesOutsider(d *Draft) bool {
	actions := slices.Concat(d.Actions, d.Placement)
	return slices.ContainsFunc(d.Nodes, func(n Node) bool {
		if n.Name == d.Base || slices.Contains(s.Members, n.Name) {
			return false
		}
		isOnIt := func(a recovery.Action) bool { return a.Host != nil && a.Host.Node == n.Name }
		return n.losesFiles() || slices.ContainsFunc(actions, isOnIt)
	})
}

func (n *Node) losesFiles() bool { return n.Fate.IsReplaced() || n.Fate == analyze.FateResynced }

// leavesChoice reports whether the operator has to choose before any of the drafts shows its steps.
func (s Subject) leavesChoice(drafts []*Draft) bool {
	offered := lists.Where(drafts, func(d *Draft) bool { return d.Kind == analyze.Choose || s.IsUndecided && !d.Secondary })
	return s.IsChosen || len(offered) > 1
}

// askBeforeDiscarding returns the request that precedes a default plan which gives up the writes of a node that could be the base.
func (s Subject) askBeforeDiscarding(d *Draft) (Draft, bool) {
	if d.Replay != nil || d.Kind == analyze.Wait {
		return Draft{}, false
	}
	ahead := lists.Where(d.Nodes, func(n Node) bool {
		hasWrites := slices.ContainsFunc(n.Comparison.Losses, func(l analyze.Loss) bool { return !l.Uncommitted })
		isKnown := n.Name != d.Base && hasWrites && analyze.Basis(n.Comparison.Premises).Doubt() == ""
		return isKnown && slices.Contains(s.Members, n.Name) && (s.CanReplace == nil || s.CanReplace(n.Name, d.Base))
	})
	if len(ahead) == 0 {
		return Draft{}, false
	}
	names := prose.Join(lists.Map(ahead, func(n Node) string { return n.Name }))
	title := fmt.Sprintf("Your decision: %s %s writes that %s lacks. To keep them, analyze again with --choose %s. To give them up, add --plan %s",
		names, prose.Verb(len(ahead), "has", "have"), d.Base, ahead[0].Name, d.ID)
	ask := Ask("decide", title, "no side has been chosen")
	ask.Sought = true
	ask.Never = []analyze.Command{recovery.Never("start or empty " + names + " before you have decided")}
	return ask, true
}

// KeepsAllOfBase reports whether the draft loses none of the data of its own base.
func (d *Draft) KeepsAllOfBase() bool {
	return !slices.ContainsFunc(d.KnownLosses(), func(l analyze.Loss) bool { return l.Node == d.Base })
}
