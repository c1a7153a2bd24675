package cowsql

import (
	"cmp"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/parse/cowsql"
	"github.com/lastwrite/lastwrite/parse/hostlayout"
)

// withoutRemoved takes the servers out of a configuration that do not belong to the
// cluster of which the member has the data. With one of them in the list a daemon asks
// its database for a member that is not there, and stops.
func (m *member) withoutRemoved(c *cowsql.Configuration) (left *cowsql.Configuration, removed []cowsql.Server) {
	left = &cowsql.Configuration{}
	for _, s := range c.Servers {
		if m.ID != s.ID && (m.removedInLog(s) || m.unknownToDaemon(s)) {
			removed = append(removed, s)
		} else {
			left.Servers = append(left.Servers, s)
		}
	}
	return left, removed
}

// removedInLog reports whether the member's own log had a server once, and a leader
// took it out. What a recovery left out can come back.
func (m *member) removedInLog(s cowsql.Server) bool {
	has := func(c cowsql.Configuration) bool {
		return slices.ContainsFunc(c.Servers, func(x cowsql.Server) bool { return x.ID == s.ID })
	}
	if _, last := m.configuration(); last != nil && has(*last) { // a recovery has added it
		return false
	}

	_, now := m.trueConfiguration(func(configurationAt) bool { return false })
	return now != nil && !has(*now) && slices.ContainsFunc(m.everyConfiguration(), has)
}

// unknownToDaemon reports whether the daemon's own list of members has the member
// itself, and not the server.
func (m *member) unknownToDaemon(s cowsql.Server) bool {
	known := m.knownToDaemon()
	lists := func(address, name string) bool {
		return slices.ContainsFunc(known, func(v Version) bool { return v.Address == address || v.Name == name && name != "" })
	}

	// The daemon's list gets a new address only at its next start.
	if r := m.pendingReconfiguration(); r != nil {
		if old, wasMember := serverOf(r.before, s.ID); wasMember && lists(old.Address, "") {
			return false
		}
	}
	return m.Server != nil && lists(m.Server.Address, m.nameOf(m.ID)) && !lists(s.Address, m.nameOf(s.ID))
}

// knownToDaemon are the members that a daemon lets in: those in the global database of
// Incus and LXD, or in its local one if that cannot be read, and those that members of
// microcluster trust. Other programs go by the log alone.
func (m *member) knownToDaemon() []Version {
	if len(m.Versions) > 0 {
		return lists.Where(m.Versions, func(v Version) bool { return !v.IsPending })
	}
	listed := m.Layout.TrustStore
	if l := m.Layout.LocalDB; l != nil {
		listed = l.Nodes
	}
	return lists.Map(listed, func(n hostlayout.Node) Version { return Version{Name: n.Name.V, Address: n.Address.V} })
}

// called are the names of servers: that of the given directory, or the one that the
// application has for it, else the address.
func (g *register) called(servers []cowsql.Server) []string {
	return lists.Map(servers, func(s cowsql.Server) string {
		if m := g.owner(s); m != nil {
			return m.name()
		}
		name := s.Address
		for _, m := range g.members {
			name = cmp.Or(m.nameOf(s.ID), name)
		}
		return name
	})
}
