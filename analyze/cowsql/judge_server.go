package cowsql

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/cowsql/checks"
	"github.com/lastwrite/lastwrite/analyze/cowsql/plans"
	"github.com/lastwrite/lastwrite/analyze/cowsql/state"
	"github.com/lastwrite/lastwrite/analyze/rank"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/cowsql/hostlayout"
)

// isSingleServer reports whether a directory belongs to a server without other members.
func isSingleServer(m *state.Model) bool {
	_, c := m.Configuration()
	isKnown := c != nil || m.Layout.LocalDB != nil || len(m.Siblings) > 0
	return isKnown && !m.HasPeers() && !m.Layout.Stale && m.Layout.Link == ""
}

// adoptRenamedLog lets a cluster member continue from its renamed directory, if the one in its place has no data of the cluster.
func adoptRenamedLog(n *analyze.Node) {
	m := n.Model.(*state.Model)
	hasClusterLog := func(s *state.Model) bool {
		_, c := s.Configuration()
		return c != nil && len(c.Servers) > 1
	}
	hasOwnData := m.HasWrites() && (hasClusterLog(m) || !m.HasPeers())
	if hasOwnData || n.Observed.Serves() {
		return
	}
	renamed := lists.Where(m.Siblings, func(s *state.Model) bool {
		return hasClusterLog(s) && !s.IsOldCopy() && !s.IsLeftover(hostlayout.Staged)
	})
	if best := rank.Top(renamed, func(a, b *state.Model) int { return (&state.Member{Model: a}).Compare(&state.Member{Model: b}) }); best != nil {
		best.Represent(n)
	}
}

// splitBackups takes the backups out of the nodes that are sources for another one: the only server that was copied from
// its host, or else the newest backup.
func splitBackups(nodes []*analyze.Node) (rest []*analyze.Node, server *state.Model, backups []*state.Model) {
	models := lists.Map(nodes, func(n *analyze.Node) *state.Model { return n.Model.(*state.Model) })
	live := lists.Where(models, func(m *state.Model) bool { return !m.IsBackup() })
	switch {
	case len(live) > 1 || len(lists.Where(models, isSingleServer)) < len(models):
	case len(live) == 1:
		server = live[0]
		backups = lists.Where(models, func(m *state.Model) bool { return m.IsBackup() && mayBeBackupOf(m, server) })
	case len(models) > 1:
		server = slices.MaxFunc(models, func(a, b *state.Model) int { return a.LastWritten().Compare(b.LastWritten()) })
		backups = backupsAcrossRecovery(server, models)
	}

	rest = lists.Where(nodes, func(n *analyze.Node) bool { return !slices.Contains(backups, n.Model.(*state.Model)) })
	return rest, server, backups
}

// backupsAcrossRecovery returns the earlier backups of the newest one's server, if a recovery lies between them.
// Their terms and indexes then no longer show their order, and their logs may have nothing in common.
func backupsAcrossRecovery(newest *state.Model, all []*state.Model) []*state.Model {
	objects, _ := newest.SalvagedObjects()
	earlier := lists.Where(all, func(m *state.Model) bool {
		if !m.LastWritten().Before(newest.LastWritten()) || m.Layout.IsOtherHost(newest.Layout) {
			return false
		}
		if state.Related(state.NewCard(m.Node), state.NewCard(newest.Node)) {
			return true
		}

		// Servers that were installed in the same second have the same origin too, but their terms are equal.
		saved, _ := m.SalvagedObjects()
		hasSameOrigin := saved != nil && objects != nil && saved.Origin == objects.Origin
		return hasSameOrigin && saved.Origin != 0 && newest.WasRecoveredApartFrom(m)
	})

	if !slices.ContainsFunc(earlier, newest.WasRecoveredApartFrom) {
		return nil
	}
	return earlier
}

// mayBeBackupOf reports whether a server has the history of the backup, or none of its own.
func mayBeBackupOf(m *state.Model, server *state.Model) bool {
	if m.Layout.Product != server.Layout.Product {
		return false
	}
	saved, _ := m.SalvagedObjects()
	return slices.ContainsFunc(server.WithSiblings(), func(s *state.Model) bool {
		if !s.HasWrites() || state.Related(state.NewCard(m.Node), state.NewCard(s.Node)) {
			return true
		}
		current, _ := s.SalvagedObjects()
		if saved == nil || current == nil {
			return false
		}
		return current.IsUnused() || current.Origin == saved.Origin && saved.Origin != 0
	})
}

// judgeServer analyzes each source of a single server, and reports on the best one.
func judgeServer(own *state.Model, backups []*state.Model, o analyze.Options) analyze.Cluster {
	node := own.Node
	groups := lists.Map(slices.Concat(own.WithSiblings(), backups), func(m *state.Model) *state.Group { return judge([]*state.Member{{Model: m}}, o) })
	for _, g := range groups {
		g.OtherSources = lists.Where(slices.Concat(own.WithSiblings(), backups), func(m *state.Model) bool { return m != g.Members[0].Model })
		if !own.IsBackup() {
			g.Destination = groups[0].Members[0]
		}
	}
	server := plans.NewSingleServer(groups)
	best := server.Best
	if !slices.Contains(backups, best.Model) {
		best.Represent(node)
		node.LacksStoredWrites = groups[0].Members[0].RunsShort
	}
	c := cluster(best.Group, server.Drafts())
	for _, s := range lists.Where(server.Sources, func(s *plans.Source) bool { return s != best }) {
		if s.Node == node || slices.Contains(backups, s.Model) {
			other := cluster(s.Group, nil)
			c.Nodes = append(c.Nodes, s.Node)
			c.Findings = append(c.Findings, lists.Where(other.Findings, func(f analyze.Finding) bool { return f.Node != "" })...)
		}
		c.Findings = append(c.Findings, checks.UnusedSibling(s.Model, prose.If(!best.Supersedes(s), "%s", s.PlanID())))
	}
	analyze.SortFindings(c.Findings)
	c.Sources = server.Table()
	c.ObjectLosses = server.ObjectLosses(c.Plans)
	plans.AdmitUnlistedObjects(c.Plans, best.Member)
	c.Usage = best.Group.Usage()
	return c
}
