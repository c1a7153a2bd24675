package state

import (
	"cmp"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/cowsql/ondisk"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/cowsql"
	"github.com/lastwrite/lastwrite/parse/cowsql/hostlayout"
)

// WithoutRemoved takes the servers out of a configuration that do not belong to the
// cluster of which the member has the data. With one of them in the list a daemon asks
// its database for a member that is not there, and stops.
func (m *Member) WithoutRemoved(c *cowsql.Configuration) (left *cowsql.Configuration, removed []cowsql.Server) {
	left = &cowsql.Configuration{}
	for _, s := range c.Servers {
		if m.ID != s.ID && (m.removedInLog(s) || m.UnknownToDaemon(s)) {
			removed = append(removed, s)
		} else {
			left.Servers = append(left.Servers, s)
		}
	}
	return left, removed
}

// removedInLog reports whether the member's own log had a server once, and a leader
// took it out. What a recovery left out can come back.
func (m *Member) removedInLog(s cowsql.Server) bool {
	has := func(c cowsql.Configuration) bool {
		return slices.ContainsFunc(c.Servers, func(x cowsql.Server) bool { return x.ID == s.ID })
	}
	if _, last := m.Configuration(); last != nil && has(*last) { // a recovery has added it
		return false
	}

	_, now := m.trueConfiguration(func(ondisk.ConfigurationAt) bool { return false })
	return now != nil && !has(*now) && slices.ContainsFunc(m.EveryConfiguration(), has)
}

// UnknownToDaemon reports whether the daemon's own list of members has the member
// itself, and not the server.
func (m *Member) UnknownToDaemon(s cowsql.Server) bool {
	known := m.knownToDaemon()
	lists := func(address, name string) bool {
		return slices.ContainsFunc(known, func(v Version) bool { return v.Address == address || v.Name == name && name != "" })
	}

	// The daemon's list gets a new address only at its next start.
	if r := m.PendingReconfiguration(); r != nil {
		if old, wasMember := ServerOf(r.before, s.ID); wasMember && lists(old.Address, "") {
			return false
		}
	}
	return m.Server != nil && lists(m.Server.Address, m.NameOf(m.ID)) && !lists(s.Address, m.NameOf(s.ID))
}

// knownToDaemon are the members that a daemon lets in: those in the global database of
// Incus and LXD, or in its local one if that cannot be read, and those that members of
// microcluster trust. Other programs go by the log alone.
func (m *Member) knownToDaemon() []Version {
	if len(m.Versions) > 0 {
		return lists.Where(m.Versions, func(v Version) bool { return !v.IsPending })
	}
	listed := m.Layout.TrustStore
	if l := m.Layout.LocalDB; l != nil {
		listed = l.Nodes
	}
	return lists.Map(listed, func(n hostlayout.Node) Version { return Version{Name: n.Name.V, Address: n.Address.V} })
}

// Called are the names of servers: that of the given directory, or the one that the
// application has for it, else the address.
func (g *Register) Called(servers []cowsql.Server) []string {
	return lists.Map(servers, func(s cowsql.Server) string {
		if m := g.Owner(s); m != nil {
			return m.Name()
		}
		name := s.Address
		for _, m := range g.Members {
			name = cmp.Or(m.NameOf(s.ID), name)
		}
		return name
	})
}
