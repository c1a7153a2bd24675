package plans

import (
	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/wesql/ondisk"
	"github.com/lastwrite/lastwrite/analyze/wesql/state"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// subject returns the proofs without which no plan discards a node.
func subject(g *state.Group) plan.Subject {
	canReplace := func(node, _ string) bool {
		m := g.Named(node)
		if m.Layout != ondisk.LayoutServer || !m.Serves() {
			return false
		}
		d, ok := draftRestart(g, m)
		return ok && d.KeepsAllOfBase()
	}
	members := state.Names(lists.Where(g.Nodes, g.CanClaim))
	servers := lists.Map(g.Servers(), func(m *ondisk.Model) *analyze.Node { return m.Node })
	return plan.Subject{Members: members, Servers: servers, IsUndecided: !g.Verdict.Decided, IsChosen: g.Options.Choose != "", CanReplace: canReplace}
}
