package plans

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/provider"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// What concerns only a joiner comes after the others serve. A fault of that node then keeps no other one down.

// lateJoiners names the nodes whose preparation a bootstrap need not wait for.
func lateJoiners(g *state.Group, base *state.Model, actions []nodeAction, edits []recovery.Action) []string {
	// The data of such a base may be put on the host of another node.
	if base.Backup != nil || g.IsLost(base) {
		return nil
	}

	return lists.Map(lists.Where(actions, func(a nodeAction) bool {
		// Its server's position is the second witness that the base is the right one.
		recovers := slices.ContainsFunc(edits, func(e recovery.Action) bool { return e.Op == recovery.Recover && e.Host.Node == a.Name() })
		provesChoice := a.Kept && recovers && !hasOutlived(g, base, a.Model)

		// Until its steps, a reboot or a bootstrap on the wrong host would form a second cluster.
		canBootstrap := provider.IsMarkedSafe(a.Model.State) || a.Problems.Has(state.AlwaysBootstraps)

		// A server that does not start can do neither.
		concernsCluster := (provesChoice || canBootstrap) && !g.IsUnable(a.Model)
		return a.Model != base && a.canPrepareAlone() && !concernsCluster
	}), nodeAction.Name)
}

// canPrepareAlone reports whether a node stays down while the others start, and its steps concern no other.
func (a nodeAction) canPrepareAlone() bool {
	sharesDefinition := a.Problems.Has(state.InDefinition) // one Compose file has all containers
	return !a.Idle && startsAlone(a.Model) && !sharesDefinition && a.Backup == nil
}

func startsAlone(m *state.Model) bool {
	h := m.Host()
	return !h.Together() && !h.Managed() && !h.Remote()
}

// hasOutlived reports whether the provider's own files show that a node is not ahead of the base, whatever our positions say.
func hasOutlived(g *state.Group, base, m *state.Model) bool {
	if m == base || base.Clean() {
		return m != base && base.SaysLast()
	}

	view := base.View
	if view == nil || !view.Complete {
		return false
	}
	return !g.InView(m, &view.View) && (m.View == nil || m.View.Seq < view.Seq)
}
