package plans

import (
	"cmp"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// arbitratorNodes returns the provided arbitrators, or else those of the newest view.
func arbitratorNodes(g *state.Group) []string {
	out := state.Names(g.ProvidedArbitrators())
	if known, last := g.Arbitrators(); len(out) == 0 && last {
		out = known
	}
	return lists.Where(out, func(name string) bool { return !slices.Contains(g.Options.Lost, name) })
}

// arbitratorsOutside returns the provided arbitrators that are not among the members of a saved view.
func arbitratorsOutside(g *state.Group, members []*state.Model) []string {
	return state.Names(lists.Where(g.ProvidedArbitrators(), func(m *state.Model) bool { return !slices.Contains(members, m) }))
}

// stoppedArbitrators returns the arbitrators that may be down while a server runs.
func stoppedArbitrators(g *state.Group) []string {
	_, isInView := g.Arbitrators()
	return lists.Where(arbitratorNodes(g), func(name string) bool {
		if m := g.Node(name); m != nil && m.UnitState() != "" {
			return m.UnitState() != nodestate.Active
		}
		return !isInView || !g.Up[0].IsPrimary()
	})
}

func arbitratorHost(g *state.Group, name string) *recovery.Host {
	m := cmp.Or(g.Node(name), g.All[0])
	h := recovery.NewHost(name, "garbd", "", m.Node.Host, "")
	if m.Arbitrator && m.UnitState() != "" && m.Node.Observed.Facts.Manager.Name == "garbd.service" {
		h.Service.Unit = "garbd"
	}
	return h
}

// stopArbitrators precedes the forming of a cluster. An arbitrator that outlived the nodes may be a Primary Component of its own.
func stopArbitrators(g *state.Group, arbitrators []string) []recovery.Action {
	hosts := lists.Where(lists.Map(arbitrators, func(name string) *recovery.Host { return arbitratorHost(g, name) }), (*recovery.Host).IsPackaged)
	return do.OnEach(hosts, do.Stop{Why: "the arbitrator must not run while the cluster forms"})
}

func startArbitrators(g *state.Group, arbitrators []string) []recovery.Action {
	return lists.Map(arbitrators, func(name string) recovery.Action {
		m := g.Node(name)
		why := "start the arbitrator after the nodes" + prose.If(m == nil || m.UnitState() == "", ". On some systems the unit is named garbd")
		return do.Start{Later: true, Why: why}.On(arbitratorHost(g, name))
	})
}
