package galera

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze/galera/internal/ondisk"
)

// isUnable reports whether the server of a node is known not to start, for a cause that no recovery removes.
func (g *comparison) isUnable(m *model) bool {
	// A node in another condition may have failed on what the steps repair.
	failsOnHost := m.Condition == sound && slices.Contains(g.failing, m.name())
	return g.isLost(m) || m.hasFullDisk() || failsOnHost
}

// isLost reports whether the operator has declared the host of a provided node lost. A server that was seen running refutes that.
func (g *comparison) isLost(m *model) bool {
	if len(g.options.Lost) == 0 || !m.isDown() || m.host().Together() {
		return false
	}
	if slices.Contains(g.options.Lost, m.name()) {
		return true
	}

	view := g.newestView()
	return view != nil && slices.ContainsFunc(view.Members, func(p ondisk.Peer) bool { return m.is(p) && g.declaredLost(p) })
}
