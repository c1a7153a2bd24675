package cowsql

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/parse/cowsql"
)

// waitsToJoin reports whether the directory is empty but for the order to join a
// cluster, and the address of somebody who is in it (go-dqlite app/app.go New).
func (m *model) waitsToJoin() bool {
	return m.Layout.Join && m.Layout.Cluster != nil && len(m.Layout.Cluster.Nodes) > 0 && m.Node.Position.Index == 0
}

// joining are the members that come back by themselves once the others serve.
func (g *register) joining() []*member {
	return lists.Where(g.members, func(m *member) bool { return m.waitsToJoin() && m.Server == nil })
}

// formerEntry returns the server that has the address of a joining member under another ID, as after a reinstallation.
// The leader refuses the join until it is removed (canonical/dqlite src/raft/configuration.c configurationAdd).
func (g *register) formerEntry(m *member) (cowsql.Server, bool) {
	if g.reference == nil || !m.waitsToJoin() || m.Server != nil {
		return cowsql.Server{}, false
	}
	s := lists.First(g.reference.Servers, func(s cowsql.Server) bool { return s.Address == m.Node.Identity.Address && g.owner(s) == nil })
	return s, s.ID != 0
}

// hasReceivedFormerLog reports whether a node has the log of the member at its address, and another ID in info.yaml.
func (m *member) hasReceivedFormerLog() bool {
	return m.Server != nil && m.Layout.Info != nil && m.Layout.Info.ID.V != m.ID && m.Node.Position.Index > 0
}

// doubtIdentity takes back an id that no configuration ever had, neither that of the
// member's own log nor the newest one: an upgrade or a copied file changed it. So it does
// with one that a daemon gave itself without its settings.
func (g *register) doubtIdentity(m *member) {
	has := func(c cowsql.Configuration) bool {
		return slices.ContainsFunc(c.Servers, func(s cowsql.Server) bool { return s.ID == m.ID })
	}
	own := m.everyConfiguration()
	if m.waitsToJoin() || m.ID == 0 || len(own) == 0 {
		return
	}
	known := has(*g.reference) || slices.ContainsFunc(own, has)
	if known && !m.forgotSettings() {
		return
	}
	m.ID = 0
	m.Node.Identity = analyze.Identity{}
}

// sameIdentity are directories with equal data and the same identity, one for every
// voter: somebody copied the directory of one host to all others, with the file that
// says who it is.
func (g *register) sameIdentity() []*member {
	if g.reference == nil || len(g.members) < 2 || len(g.members) != g.reference.Voters() {
		return nil
	}
	first := g.members[0]
	for _, m := range g.members[1:] {
		same := m.Node.Identity.ID == first.Node.Identity.ID && m.Node.Identity.ID != ""
		if !same || m.Layout.Stale || m.compare(first) != 0 || len(g.relation(m, first).Diffs) > 0 {
			return nil
		}
	}
	return g.members
}

// hasFailedToJoin reports whether the member's row in the table nodes is still pending at the end of the newest log. Only the running
// join clears that, and a daemon that does not find its own row exits (lxc/incus internal/server/db/db.go OpenCluster).
func (g *register) hasFailedToJoin(m *member, s cowsql.Server) bool {
	newest := g.refNode
	isCurrent := newest.Database != nil && newest.Database.Index >= newest.Node.Position.Index
	isPending := slices.ContainsFunc(newest.Versions, func(v Version) bool { return v.IsPending && v.Address == s.Address })
	return isCurrent && isPending && !m.Node.Observed.IsUp()
}
