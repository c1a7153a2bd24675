package answer

import (
	"cmp"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// nodesToClose returns the nodes to take away from the clients, nil unless several sides take writes. Each further write
// on two sides is one that somebody has to merge, so this cannot wait for the decision.
func nodesToClose(c *analyze.Cluster, kind analyze.AnswerKind) []string {
	if len(c.WritingSides) < 2 {
		return nil
	}

	open := slices.MaxFunc(c.WritingSides, func(a, b []string) int { return compareSideUse(c, a, b) })
	if kind.HasPlan() && len(c.Plans) > 0 { // that has settled which data stays
		base := c.Plans[0].Base
		open = lists.First(c.WritingSides, func(side []string) bool { return slices.Contains(side, base) })
	}
	if len(open) == 0 { // the plan stops all of them, and says so
		return nil
	}
	return lists.Where(slices.Concat(c.WritingSides...), func(name string) bool { return !slices.Contains(open, name) })
}

// compareSideUse orders sides by how well they can take all clients. One that no client has written to comes first: moving
// the clients there would start the second history. Then the number of members counts, and then the writes.
func compareSideUse(c *analyze.Cluster, a, b []string) int {
	x, y := forkSideOf(c, a).Transactions, forkSideOf(c, b).Transactions
	return cmp.Or(
		cmp.Compare(min(x, 1), min(y, 1)),
		cmp.Compare(len(a), len(b)),
		cmp.Compare(x, y),
		cmp.Compare(furthestIndex(c, a), furthestIndex(c, b)))
}

// forkSideOf returns an empty side if the writes could not be counted. That is then so for all sides.
func forkSideOf(c *analyze.Cluster, nodes []string) analyze.ForkSide {
	return lists.First(c.Sides, func(s analyze.ForkSide) bool {
		return slices.ContainsFunc(s.Nodes, func(name string) bool { return slices.Contains(nodes, name) })
	})
}

func furthestIndex(c *analyze.Cluster, nodes []string) (index uint64) {
	for _, n := range c.Nodes {
		if slices.Contains(nodes, n.Name) {
			index = max(index, n.Position.Index)
		}
	}
	return index
}

// closeSide replaces any other request to stop clients with the one for the nodes of nodesToClose.
func (h *headline) closeSide(nodes []string, kind analyze.AnswerKind) {
	if h.toClose = nodes; len(nodes) == 0 {
		return
	}

	h.stopClients = "Take " + prose.Join(nodes) + " out of the load balancer now, and end " + prose.Verb(len(nodes), "its", "their") +
		" clients' connections: more than one side takes writes. " + prose.If(!kind.HasPlan(), "You can still keep either side. ")
}

// closingHeadline is the first line while several sides take writes.
func closingHeadline(nodes []string) string {
	const lead, rest = "Split brain: take ", " away from the clients now."
	if text := lead + prose.Join(lists.Map(nodes, prose.Name)) + rest; len(text) <= headlineCells {
		return text
	}
	return lead + prose.Count(len(nodes), "node") + rest
}
