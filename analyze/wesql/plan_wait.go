package wesql

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/lists"
)

// askToWait leaves a member alone that was seen starting next to a running majority. Its files are incomplete while it restores a snapshot.
func askToWait(g *group) (plan.Draft, bool) {
	up := lists.Where(g.servers(), func(m *model) bool { return g.votes(m) && m.mayServe() })
	if len(up) < max(1, g.need()) {
		return plan.Draft{}, false
	}
	nodes := lists.Map(g.servers(), func(m *model) *analyze.Node { return m.Node })
	analyze.AssessServers(nodes, false)
	return plan.AskToWait(up[0].Name, slices.DeleteFunc(nodes, func(n *analyze.Node) bool { return !n.Observed.Running }))
}
