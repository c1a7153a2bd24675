package plan

import (
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/analyze/recovery"
)

// Discarding a node needs two proofs: it is a member, and it has no usable data that is known to be ahead.
// Without the first it is left alone. Without the second it is the operator's decision.

// touchesOutsider reports whether a fate or an action concerns a server that was not shown to be a member.
func (d *Draft) touchesOutsider() bool {
	return slices.ContainsFunc(d.Nodes, func(n Node) bool {
		isOnIt := func(a recovery.Action) bool { return a.Host != nil && a.Host.Node == n.Name }
		return n.IsOutsider && (n.Fate != analyze.FateUnused || slices.ContainsFunc(slices.Concat(d.Actions, d.Placement), isOnIt))
	})
}

// askBeforeDiscarding returns the request that precedes a default plan which gives up the writes of a node that could be the base.
func (d *Draft) askBeforeDiscarding() (Draft, bool) {
	ahead := lists.Where(d.Nodes, func(n Node) bool {
		isReplaced := n.Fate != analyze.FateKept && n.Fate != analyze.FateUnused
		isKnown := len(n.Comparison.Losses) > 0 && analyze.Basis(n.Comparison.Premises).Doubt() == ""
		return n.CanBeBase && isReplaced && isKnown
	})
	if !d.IsDefault || d.Kind == analyze.Choose || d.Replay != nil || len(ahead) == 0 {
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
