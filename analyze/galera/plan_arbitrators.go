package galera

import (
	"cmp"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/internal/diagnosis/nodestate"
)

// arbitratorNodes returns the provided arbitrators, or else those of the newest view.
func (g *group) arbitratorNodes() []string {
	out := names(g.providedArbitrators())
	if known, last := g.arbitrators(); len(out) == 0 && last {
		out = known
	}
	return lists.Where(out, func(name string) bool { return !slices.Contains(g.options.Lost, name) })
}

// arbitratorsOutside returns the provided arbitrators that are not among the members of a saved view.
func (g *group) arbitratorsOutside(members []*model) []string {
	return names(lists.Where(g.providedArbitrators(), func(m *model) bool { return !slices.Contains(members, m) }))
}

// stoppedArbitrators returns the arbitrators that may be down while a server runs.
func (g *group) stoppedArbitrators() []string {
	_, isInView := g.arbitrators()
	return lists.Where(g.arbitratorNodes(), func(name string) bool {
		if m := g.node(name); m != nil && m.unitState() != "" {
			return m.unitState() != nodestate.Active
		}
		return !isInView || !g.up[0].isPrimary()
	})
}

func (g *group) arbitratorHost(name string) *recovery.Host {
	m := cmp.Or(g.node(name), g.all[0])
	h := recovery.NewHost(name, "garbd", "", m.Node.Host, "")
	if m.Arbitrator && m.unitState() != "" && m.Node.Observed.Facts.Manager.Name == "garbd.service" {
		h.Service.Unit = "garbd"
	}
	return h
}

// stopArbitrators precedes the forming of a cluster. An arbitrator that outlived the nodes may be a Primary Component of its own.
func (g *group) stopArbitrators(arbitrators []string) []recovery.Action {
	hosts := lists.Where(lists.Map(arbitrators, g.arbitratorHost), (*recovery.Host).IsPackaged)
	return do.OnEach(hosts, do.Stop{Why: "the arbitrator must not run while the cluster forms"})
}

func (g *group) startArbitrators(arbitrators []string) []recovery.Action {
	return lists.Map(arbitrators, func(name string) recovery.Action {
		m := g.node(name)
		why := "start the arbitrator after the nodes" + prose.If(m == nil || m.unitState() == "", ". On some systems the unit is named garbd")
		return do.Start{Later: true, Why: why}.On(g.arbitratorHost(name))
	})
}
