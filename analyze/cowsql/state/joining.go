package state

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/cowsql"
)

// WaitsToJoin reports whether the directory is empty but for the order to join a
// cluster, and the address of somebody who is in it (go-dqlite app/app.go New).
func (m *Model) WaitsToJoin() bool {
	return m.Layout.Join && m.Layout.Cluster != nil && len(m.Layout.Cluster.Nodes) > 0 && m.Node.Position.Index == 0
}

// Joining are the members that come back by themselves once the others serve.
func (g *Register) Joining() []*Member {
	return lists.Where(g.Members, func(m *Member) bool { return m.WaitsToJoin() && m.Server == nil })
}

// FormerEntry returns the server that has the address of a joining member under another ID, as after a reinstallation.
// The leader refuses the join until it is removed (canonical/dqlite src/raft/configuration.c configurationAdd).
func (g *Register) FormerEntry(m *Member) (cowsql.Server, bool) {
	if g.Reference == nil || !m.WaitsToJoin() || m.Server != nil {
		return cowsql.Server{}, false
	}
	s := lists.First(g.Reference.Servers, func(s cowsql.Server) bool { return s.Address == m.Node.Identity.Address && g.Owner(s) == nil })
	return s, s.ID != 0
}

// HasReceivedFormerLog reports whether a node has the log of the member at its address, and another ID in info.yaml.
func (m *Member) HasReceivedFormerLog() bool {
	return m.Server != nil && m.Layout.Info != nil && m.Layout.Info.ID.V != m.ID && m.Node.Position.Index > 0
}

// doubtIdentity takes back an id that no configuration ever had, neither that of the
// member's own log nor the newest one: an upgrade or a copied file changed it. So it does
// with one that a daemon gave itself without its settings.
func (g *Register) doubtIdentity(m *Member) {
	has := func(c cowsql.Configuration) bool {
		return slices.ContainsFunc(c.Servers, func(s cowsql.Server) bool { return s.ID == m.ID })
	}
	own := m.EveryConfiguration()
	if m.WaitsToJoin() || m.ID == 0 || len(own) == 0 {
		return
	}
	known := has(*g.Reference) || slices.ContainsFunc(own, has)
	if known && !m.ForgotSettings() {
		return
	}
	m.ID = 0
	m.Node.Identity = analyze.Identity{}
}

// SameIdentity are directories with equal data and the same identity, one for every
// voter: somebody copied the directory of one host to all others, with the file that
// says who it is.
func (g *Register) SameIdentity() []*Member {
	if g.Reference == nil || len(g.Members) < 2 || len(g.Members) != g.Reference.Voters() {
		return nil
	}
	first := g.Members[0]
	for _, m := range g.Members[1:] {
		same := m.Node.Identity.ID == first.Node.Identity.ID && m.Node.Identity.ID != ""
		if !same || m.Layout.Stale || m.Compare(first) != 0 || len(g.Relation(m, first).Diffs) > 0 {
			return nil
		}
	}
	return g.Members
}

// hasFailedToJoin reports whether the member's row in the table nodes is still pending at the end of the newest log. Only the running
// join clears that, and a daemon that does not find its own row exits (lxc/incus internal/server/db/db.go OpenCluster).
func (g *Register) hasFailedToJoin(m *Member, s cowsql.Server) bool {
	newest := g.RefNode
	isCurrent := newest.Database != nil && newest.Database.Index >= newest.Node.Position.Index
	isPending := slices.ContainsFunc(newest.Versions, func(v Version) bool { return v.IsPending && v.Address == s.Address })
	return isCurrent && isPending && !m.Node.Observed.IsUp()
}
