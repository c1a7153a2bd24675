package plans

import (
	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// askForRightNames withholds all steps from copies that have each other's names.
func askForRightNames(g *state.Group) (plan.Draft, bool) {
	exchanged := g.ExchangedCopies()
	claims := lists.Map(exchanged, func(m *state.Model) string {
		_, name := m.Self()
		return m.Name() + " is a copy of " + name
	})
	d := plan.Ask("rename-copies", "Rename them, or provide them as NAME=DIRECTORY, and analyze again", "the copies have each other's names")
	d.Title.Tell("The copies are mixed up: by wsrep_node_name, " + prose.Join(claims))
	d.Sought = true
	d.Never = []analyze.Command{recovery.Never("edit, start or bootstrap any node by the names in this report")}
	return d, len(exchanged) > 0
}
