package galera

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze/galera/internal/ondisk"
)

// shareProduct gives nodes whose files don't tell whose MySQL they are what the
// others of their cluster are: nobody mixes the two.
func (g *roster) shareProduct() {
	if !slices.ContainsFunc(g.all, func(m *model) bool { return m.Node.Product == ondisk.Codership }) {
		return
	}
	for _, m := range g.all {
		if m.Node.Product == ondisk.Percona && m.LastVersion() == "" {
			m.Node.Product = ondisk.Codership
		}
	}
}
