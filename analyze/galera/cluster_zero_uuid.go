package galera

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze/lists"
)

// withoutContinued returns the nodes that no history under the zero UUID continues. Each member of that history
// has to: any of them may become the donor.
func withoutContinued(nodes []*model) []*model {
	return lists.Where(nodes, func(m *model) bool {
		return !slices.ContainsFunc(nodes, func(head *model) bool {
			return head.continues(m) && !slices.ContainsFunc(nodes, func(o *model) bool { return o.UUID == head.UUID && !o.continues(m) })
		})
	})
}

// equalsAllOthers reports whether the data of a node was compared with that of every other member, and is the same.
func (g *comparison) equalsAllOthers(m *model) bool {
	differs := func(o *model) bool { return o != m && !g.haveSameData(m, o) }
	return len(g.nodes) > 1 && len(g.notGiven()) == 0 && !slices.ContainsFunc(g.nodes, differs)
}
