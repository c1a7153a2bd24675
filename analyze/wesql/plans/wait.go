package plans

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/wesql/ondisk"
	"github.com/lastwrite/lastwrite/analyze/wesql/state"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// askToWait leaves a member alone that was seen starting next to a running majority. Its files are incomplete while it restores a snapshot.
func askToWait(g *state.Group) (plan.Draft, bool) {
	up := lists.Where(g.Servers(), func(m *ondisk.Model) bool { return g.Votes(m) && state.MayServe(m) })
	if len(up) < max(1, g.Need()) {
		return plan.Draft{}, false
	}
	nodes := lists.Map(g.Servers(), func(m *ondisk.Model) *analyze.Node { return m.Node })
	analyze.AssessServers(nodes, false)
	return plan.AskToWait(up[0].Name, slices.DeleteFunc(nodes, func(n *analyze.Node) bool { return !n.Observed.Running }))
}
