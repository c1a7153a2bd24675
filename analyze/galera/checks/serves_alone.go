package checks

import (
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/parse"
)

// checkServesAlone reports a former member whose server runs without replication. An IST would keep its own rows.
func checkServesAlone(_ *state.Comparison, m *state.Model) check.Problems {
	if !m.ServesAlone() {
		return nil
	}
	evidence := m.At(parse.Span{File: ".", Field: "wsrep_cluster_status"}, "Disconnected")
	if m.IsNewInstallation() {
		p := check.New("LWG151", m.Name(), evidence, "It is a new installation that runs without Galera, and has no tables.").
			With(check.NeedsResync | state.RunningServer).Harmless("it has no tables")
		p.Lead = m.Name() + " runs without Galera, as a new installation. Keep clients away from it."
		return check.Problems{p}
	}

	lead := fmt.Sprintf("%s serves clients without replication, so it may have writes of its own. Keep clients away from it.", m.Name())
	p := check.New("LWG151", m.Name(), evidence, "%s Compare its tables, and let it join by SST.", lead).
		With(check.NeedsResync | check.MayBeAhead | state.RunningServer).LossUnknown(m.Name() + " may have written without replication")
	p.Lead = lead
	return check.Problems{p}
}

// checkFormerMembers reports a server with tables of its own that runs without Galera where the cluster expects a member.
// It may have left on purpose, so no plan touches it.
func checkFormerMembers(g *state.Group) (found check.Problems) {
	for _, m := range g.NonMembers {
		isExpected := slices.ContainsFunc(g.Up, func(o *state.Model) bool { return o.ListsHostOf(m) })
		if !m.Node.Observed.ServesAlone() || m.Role() != state.RoleStandalone || !isExpected {
			continue
		}

		lead := m.Name() + " runs without Galera, although wsrep_cluster_address lists it. Its writes reach no other node."
		p := check.New("LWG151", "", m.At(parse.Span{File: ".", Field: "wsrep_cluster_status"}, "Disconnected"), "%s", lead).
			Harmless("no step changes that server")
		p.Lead = lead
		p.Advice = "Take " + m.Name() + " from the clients, and stop its server. " + installOptions + " Then collect again, before you start it. " +
			"If it has left the cluster on purpose, remove it from wsrep_cluster_address instead."
		found = append(found, p)
	}
	return found
}
