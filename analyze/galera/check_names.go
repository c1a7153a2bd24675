package galera

import (
	"cmp"

	"github.com/lastwrite/lastwrite/analyze/internal/check"
)

// checkExchangedNames reports the copies whose files name another of the copies as their node.
func checkExchangedNames(g *group) (found check.Problems) {
	for _, m := range g.exchangedCopies() {
		_, name := m.self()
		evidence := m.whole(cmp.Or(m.Log.File, m.Layout.Cache), name)
		if option := m.Layout.Server.NodeName; option.V != "" {
			evidence = m.at(option.At, "wsrep_node_name")
		}
		found = append(found, check.New("LWG187", m.name(), evidence,
			"The copy is named %s, but its wsrep_node_name is %s. A step for %[1]s would run on the wrong host.", m.name(), name))
	}
	return found
}
