package html

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// sideColors is the number of colors that the style sheet has for sides.
const sideColors = 3

func sideClass(i int) string { return prose.If(i >= 0, "side side-%d", i%sideColors) }

// nodeSideClass gives a node the color of its side in the chart of the histories.
func nodeSideClass(c *analyze.Cluster, node string) string {
	if len(c.Sides) > 0 {
		return sideClass(slices.IndexFunc(c.Sides, func(s analyze.ForkSide) bool { return slices.Contains(s.Nodes, node) }))
	}

	bases := lists.Map(c.Answer.Choices, func(choice analyze.Choice) string {
		return lists.First(c.Plans, func(p analyze.Plan) bool { return p.ID == choice.Plan }).Base
	})
	own := lists.Where(c.Histories, func(h analyze.History) bool { return slices.Contains(h.Nodes, node) })
	if slices.Contains(bases, node) || len(own) != 1 || len(c.Histories) < 2 { // a common ancestor is on no side
		return sideClass(slices.Index(bases, node))
	}
	return sideClass(slices.IndexFunc(bases, func(base string) bool { return slices.Contains(own[0].Nodes, base) }))
}
