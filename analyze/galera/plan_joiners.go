package galera

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze/internal/provider"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/recovery"
)

// What concerns only a joiner comes after the others serve. A fault of that node then keeps no other one down.

// lateJoiners names the nodes whose preparation a bootstrap need not wait for.
func (g *group) lateJoiners(base *model, actions []nodeAction, edits []recovery.Action) []string {
	// The data of such a base may be put on the host of another node.
	if base.Backup != nil || g.isLost(base) {
		return nil
	}

	return lists.Map(lists.Where(actions, func(a nodeAction) bool {
		// Its server's position is the second witness that the base is the right one.
		recovers := slices.ContainsFunc(edits, func(e recovery.Action) bool { return e.Op == recovery.Recover && e.Host.Node == a.name() })
		provesChoice := a.Kept && recovers && !g.hasOutlived(base, a.model)

		// Until its steps, a reboot or a bootstrap on the wrong host would form a second cluster.
		canBootstrap := provider.IsMarkedSafe(a.model.State) || a.Problems.Has(alwaysBootstraps)

		// A server that does not start can do neither.
		concernsCluster := (provesChoice || canBootstrap) && !g.isUnable(a.model)
		return a.model != base && a.canPrepareAlone() && !concernsCluster
	}), nodeAction.name)
}

// canPrepareAlone reports whether a node stays down while the others start, and its steps concern no other.
func (a nodeAction) canPrepareAlone() bool {
	sharesDefinition := a.Problems.Has(inDefinition) // one Compose file has all containers
	return !a.Idle && a.startsAlone() && !sharesDefinition && a.Backup == nil
}

func (m *model) startsAlone() bool {
	h := m.host()
	return !h.Together() && !h.Managed() && !h.Remote()
}

// hasOutlived reports whether the provider's own files show that a node is not ahead of the base, whatever our positions say.
func (g *group) hasOutlived(base, m *model) bool {
	if m == base || base.clean() {
		return m != base && base.saysLast()
	}

	view := base.View
	if view == nil || !view.Complete {
		return false
	}
	return !g.inView(m, &view.View) && (m.View == nil || m.View.Seq < view.Seq)
}
