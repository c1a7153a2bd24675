package cowsql

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/analyze/rank"
	"github.com/lastwrite/lastwrite/parse/hostlayout"
)

// isSingleServer reports whether a directory belongs to a server without other members.
func (m *model) isSingleServer() bool {
	_, c := m.configuration()
	isKnown := c != nil || m.Layout.LocalDB != nil || len(m.Siblings) > 0
	return isKnown && !m.hasPeers() && !m.Layout.Stale && m.Layout.Link == ""
}

// adoptRenamedLog lets a cluster member continue from its renamed directory, if the one in its place has no data of the cluster.
func adoptRenamedLog(n *analyze.Node) {
	m := n.Model.(*model)
	hasClusterLog := func(s *model) bool {
		_, c := s.configuration()
		return c != nil && len(c.Servers) > 1
	}
	hasOwnData := m.hasWrites() && (hasClusterLog(m) || !m.hasPeers())
	if hasOwnData || n.Observed.Serves() {
		return
	}
	renamed := lists.Where(m.Siblings, func(s *model) bool { return hasClusterLog(s) && !s.isOldCopy() && !s.isLeftover(hostlayout.Staged) })
	if best := rank.Top(renamed, func(a, b *model) int { return (&member{model: a}).compare(&member{model: b}) }); best != nil {
		best.represent(n)
	}
}

// splitBackups takes the backups out of the nodes that are sources for the only server that was copied from its host.
func splitBackups(nodes []*analyze.Node) (rest []*analyze.Node, backups []*model) {
	live := lists.Where(nodes, func(n *analyze.Node) bool { return n.BackupSet == nil })
	hasCluster := slices.ContainsFunc(nodes, func(n *analyze.Node) bool { return !n.Model.(*model).isSingleServer() })
	if len(live) != 1 || hasCluster {
		return nodes, nil
	}
	for _, n := range nodes {
		if m := n.Model.(*model); m.isBackup() && m.mayBeBackupOf(live[0].Model.(*model)) {
			backups = append(backups, m)
		} else {
			rest = append(rest, n)
		}
	}
	return rest, backups
}

// mayBeBackupOf reports whether a server has the history of the backup, or none of its own.
func (m *model) mayBeBackupOf(server *model) bool {
	if m.Layout.Product != server.Layout.Product {
		return false
	}
	saved, _ := m.salvagedObjects()
	return slices.ContainsFunc(server.withSiblings(), func(s *model) bool {
		if !s.hasWrites() || related(newCard(m.Node), newCard(s.Node)) {
			return true
		}
		current, _ := s.salvagedObjects()
		if saved == nil || current == nil {
			return false
		}
		return current.IsUnused() || current.Origin == saved.Origin && saved.Origin != 0
	})
}

// judgeServer analyzes each source of a single server, and reports on the best one.
func judgeServer(own *model, backups []*model, o analyze.Options) analyze.Cluster {
	node := own.Node
	groups := lists.Map(slices.Concat(own.withSiblings(), backups), func(m *model) *group { return judge([]*member{{model: m}}, o) })
	for _, g := range groups {
		if !own.isBackup() {
			g.destination = groups[0].members[0]
		}
	}
	server := newSingleServer(groups)
	best := server.best
	if !slices.Contains(backups, best.model) {
		best.represent(node)
		node.LacksStoredWrites = groups[0].members[0].RunsShort
	}
	c := best.group.cluster(server.drafts())
	for _, s := range lists.Where(server.sources, func(s *source) bool { return s != best }) {
		if s.Node == node || slices.Contains(backups, s.model) {
			other := s.group.cluster(nil)
			c.Nodes = append(c.Nodes, s.Node)
			c.Findings = append(c.Findings, lists.Where(other.Findings, func(f analyze.Finding) bool { return f.Node != "" })...)
		}
		c.Findings = append(c.Findings, unusedSibling(s.model, prose.If(!best.supersedes(s), "%s", s.planID())))
	}
	analyze.SortFindings(c.Findings)
	c.Sources = server.table()
	c.ObjectLosses = server.objectLosses(c.Plans)
	admitUnlistedObjects(c.Plans, best.member)
	c.Usage = best.group.usage()
	return c
}
