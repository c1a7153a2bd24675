package cowsql

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/parse/cowsql"
	"github.com/lastwrite/lastwrite/parse/hostlayout"
)

// isCalled reports whether a name that a person types is that of a server: its
// address, its id, its name in the application's lists, or that of the node.
func (g *comparison) isCalled(s cowsql.Server, name string) bool {
	return name == s.Address || name == strconv.FormatUint(s.ID, 10) ||
		slices.ContainsFunc(g.members, func(m *member) bool {
			isListed := m.memberName(s.ID) == name || m.listedAs(s.Address) == name // a quorum recovery leaves the names only in the global database
			return isListed || m.ID == s.ID && m.name() == name
		})
}

// nameMember takes the word of a person for which member the directory is of.
func (g *register) nameMember(m *member) {
	name := g.options.Members[m.name()]
	if i := slices.IndexFunc(g.reference.Servers, func(s cowsql.Server) bool { return name != "" && g.isCalled(s, name) }); i >= 0 {
		s := g.reference.Servers[i]
		m.ID = s.ID
		m.Node.Identity = analyze.Identity{ID: strconv.FormatUint(s.ID, 10), Address: s.Address, Name: m.nameOf(s.ID), Source: "--id"}
	}
}

// memberName is the name that the application has for a server.
func (m *member) memberName(id uint64) string {
	if name := m.nameOf(id); name != "" || m.ID != id {
		return name
	}
	return cmp.Or(m.Node.Identity.Name, m.name())
}

// nameOf is the name that the application's lists have for a server.
func (m *member) nameOf(id uint64) string {
	listed := m.Layout.TrustStore
	if l := m.Layout.LocalDB; l != nil {
		listed = slices.Concat(listed, l.Nodes)
	}
	if name := lists.First(listed, func(n hostlayout.Node) bool { return n.ID.V == id && n.Name.V != "" }).Name.V; name != "" {
		return name
	}
	address := m.everyServer()[id] // the trust store of microcluster knows no ids
	return lists.First(m.Layout.TrustStore, func(n hostlayout.Node) bool { return address != "" && n.Address.V == address }).Name.V
}
