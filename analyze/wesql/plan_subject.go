package wesql

import (
	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/lists"
)

// subject returns the proofs without which no plan discards a node.
func (g *group) subject() plan.Subject {
	canReplace := func(node, _ string) bool {
		m := g.named(node)
		if m.Layout != layoutServer || !m.serves() {
			return false
		}
		d, ok := draftRestart(g, m)
		return ok && d.KeepsAllOfBase()
	}
	members := names(lists.Where(g.nodes, g.canClaim))
	servers := lists.Map(g.servers(), func(m *model) *analyze.Node { return m.Node })
	return plan.Subject{Members: members, Servers: servers, IsUndecided: !g.verdict.Decided, IsChosen: g.options.Choose != "", CanReplace: canReplace}
}
