package state

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/cowsql"
	"github.com/lastwrite/lastwrite/parse/cowsql/hostlayout"
)

// IsCalled reports whether a name that a person types is that of a server: its
// address, its id, its name in the application's lists, or that of the node.
func (g *comparison) IsCalled(s cowsql.Server, name string) bool {
	return name == s.Address || name == strconv.FormatUint(s.ID, 10) ||
		slices.ContainsFunc(g.Members, func(m *Member) bool {
			isListed := m.MemberName(s.ID) == name || m.ListedAs(s.Address) == name // a quorum recovery leaves the names only in the global database
			return isListed || m.ID == s.ID && m.Name() == name
		})
}

// nameMember takes the word of a person for which member the directory is of.
func (g *Register) nameMember(m *Member) {
	name := g.Options.Members[m.Name()]
	if i := slices.IndexFunc(g.Reference.Servers, func(s cowsql.Server) bool { return name != "" && g.IsCalled(s, name) }); i >= 0 {
		s := g.Reference.Servers[i]
		m.ID = s.ID
		m.Node.Identity = analyze.Identity{ID: strconv.FormatUint(s.ID, 10), Address: s.Address, Name: m.NameOf(s.ID), Source: "--id"}
	}
}

// MemberName is the name that the application has for a server.
func (m *Member) MemberName(id uint64) string {
	if name := m.NameOf(id); name != "" || m.ID != id {
		return name
	}
	return cmp.Or(m.Node.Identity.Name, m.Name())
}

// NameOf is the name that the application's lists have for a server.
func (m *Member) NameOf(id uint64) string {
	listed := m.Layout.TrustStore
	if l := m.Layout.LocalDB; l != nil {
		listed = slices.Concat(listed, l.Nodes)
	}
	if name := lists.First(listed, func(n hostlayout.Node) bool { return n.ID.V == id && n.Name.V != "" }).Name.V; name != "" {
		return name
	}
	address := m.EveryServer()[id] // the trust store of microcluster knows no ids
	return lists.First(m.Layout.TrustStore, func(n hostlayout.Node) bool { return address != "" && n.Address.V == address }).Name.V
}
