package audit

import "slices"

// withStatedLosses adds what the plan gives up or doubts, and no log or table digest shows: rows that bypassed replication,
// missing table files, or an overwrite. Without these, an option would seem to keep more than it does.
func (r *result) withStatedLosses(b Balance) Balance {
	for _, loss := range r.plan.Losses {
		if !loss.IsUncommitted && !b.misses(loss.Node) && r.node(loss.Node) != nil {
			b = append(b, Range{Nodes: []string{loss.Node}, Source: Finding, First: loss.First, Last: loss.Last, Fate: Lost, Reason: foundByCheck})
		}
	}

	for _, n := range r.Nodes {
		// A doubt about the end of the base is often just that another node has more.
		isExplained := b.misses(n.Name) || n == r.base && len(b.Missing()) > 0
		if slices.Contains(r.plan.Doubts, n.Name) && !isExplained {
			b = append(b, Range{Nodes: []string{n.Name}, Source: Finding, Fate: Unread, Reason: foundByCheck})
		}
	}

	if r.plan.IsUnproven && len(b.Missing()) == 0 {
		b = append(b, Range{Nodes: []string{r.base.Name}, Source: Finding, Fate: Unread, Reason: foundByCheck})
	}
	return b
}

// listsRun reports whether the plan lists some entries of a run as a possible loss of its node.
func (r *result) listsRun(n *Node, run Run) bool {
	return slices.ContainsFunc(r.plan.Losses, func(loss Loss) bool {
		return loss.Node == n.Name && !loss.IsUncommitted && loss.First <= run.Last && run.First <= loss.Last
	})
}

// countsLossOf reports whether the plan lists entries of a node as lost.
func (r *result) countsLossOf(n *Node) bool {
	return slices.ContainsFunc(r.plan.Losses, func(loss Loss) bool { return loss.Node == n.Name && !loss.IsUnreplicated && !loss.IsUncommitted })
}

func (b Balance) misses(node string) bool {
	return slices.ContainsFunc(b, func(r Range) bool { return r.IsMissing() && slices.Contains(r.Nodes, node) })
}

// listsLoss reports whether the plan has a loss of a node, or of one in the same history.
func (r *result) listsLoss(n *Node) bool {
	return slices.ContainsFunc(r.plan.Losses, func(loss Loss) bool {
		holder := r.node(loss.Node)
		return holder != nil && holder != r.base && holder.History == n.History && !loss.IsUnreplicated
	})
}
