package phrase

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// WroteLast names the nodes that are ahead of all others in one history, "" unless their exact positions prove that.
func WroteLast(c *analyze.Cluster) string {
	const mostNames = 3
	v := &c.Verdict
	isSettled := v.Decided && !v.Provisional && len(c.Histories) == 1 && c.Answer.Loses.Upgraded().Kind == analyze.LosesNothing
	if !isSettled || c.IsSingleServer() || len(v.MostRecent) == 0 || len(v.MostRecent) > min(len(c.Nodes)-1, mostNames) {
		return ""
	}

	var highest uint64
	for _, n := range c.Nodes {
		highest = max(highest, n.Position.Index)
	}
	for _, n := range c.Nodes {
		isFinal := n.Position.Index > 0 && n.Position.Bound == analyze.Exact && !n.Running && len(n.Damage) == 0
		if !isFinal || slices.Contains(v.MostRecent, n.Name) != (n.Position.Index == highest) {
			return ""
		}

		// View changes have seqnos too. A node that lacks a write has a NEVER line.
		lacksWrites := slices.ContainsFunc(c.Answer.Never, func(never analyze.Command) bool { return never.On(n.Name) })
		if c.Units.Bootstrap && n.Position.Index < highest && !lacksWrites {
			return ""
		}
	}
	return prose.Join(lists.Map(v.MostRecent, prose.Name)) + " wrote last."
}

// Rules is Forbidden for short outputs: commands under one rule share a line, and an early start is not quoted.
func Rules(never []analyze.Command) []string {
	return lists.Distinct(never, func(c analyze.Command) string {
		if c.Rule != "" {
			return c.Rule + "."
		}
		if c.Within && c.Node != "" && c.Task() == "" && server(c) == analyze.Starts {
			c.Run = ""
		}
		return Forbidden(&c)
	})
}
