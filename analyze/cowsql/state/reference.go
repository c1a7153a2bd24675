package state

import (
	"cmp"
	"maps"
	"slices"
	"strconv"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/cowsql/ondisk"
	"github.com/lastwrite/lastwrite/analyze/rank"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/cowsql"
	"github.com/lastwrite/lastwrite/parse/cowsql/hostlayout"
)

// Registered takes the newest configuration of the nodes that reach furthest, and
// tells who is a member, a spare, removed or missing.
func (g comparison) Registered() Register {
	out := Register{comparison: g}
	out.Reference, out.RefIndex, out.RefNode = g.newestConfiguration()
	if out.Reference != nil {
		for _, m := range g.Members {
			out.nameMember(m) // who is named is no copy of the one whose id it has
		}
		out.tellHosts()
		out.identifyByNewAddresses()
	}
	copies := g.copies()
	if out.Reference != nil {
		for _, m := range g.Members {
			out.doubtIdentity(m)
		}
	}
	same := out.SameIdentity()
	for _, m := range g.Members {
		if slices.Contains(same, m) {
			m.ID = 0
		} else {
			m.Copy = copies[m]
		}
	}
	if out.Reference == nil {
		out.Missing = g.asked()
		return out
	}
	out.identify()
	for _, m := range g.Members {
		out.seat(m)
	}
	if g.RebuildsAllMembers() {
		return out
	}
	out.Absent = lists.Where(out.Reference.Servers, func(s cowsql.Server) bool { return out.IsAbsent(s) && !out.isRemovedSpare(s) })
	out.Missing = lists.Where(out.Absent, IsVoter)
	out.Unnamed = min(len(out.Unidentified()), len(out.Missing))
	if out.Unnamed == len(out.Missing) { // each of them can be one of these
		out.Missing = nil
	}
	if !out.VotersHoldAllCommitted() {
		out.Standbys = lists.Where(out.Absent, func(s cowsql.Server) bool { return s.Role == cowsql.Standby })
	}
	return out
}

// IsRestore reports whether only backups were provided.
func (g *comparison) IsRestore() bool {
	return !slices.ContainsFunc(g.Members, func(m *Member) bool { return !m.IsBackup() })
}

// RebuildsAllMembers reports whether every member gets a new directory, so that the plan waits for none.
func (g *comparison) RebuildsAllMembers() bool { return g.IsRestore() || len(g.Options.Target) > 0 }

// VotersHoldAllCommitted reports whether every majority of the voters includes one whose
// log was provided intact. Otherwise only a standby, which receives every entry and is
// not part of the quorum, may still have a committed entry.
func (g *Register) VotersHoldAllCommitted() bool {
	unavailable := lists.Where(g.Reference.Servers, func(s cowsql.Server) bool {
		m := g.Owner(s)
		return IsVoter(s) && (m == nil || m.Node.Position.Index == 0 || m.tier() >= needy)
	})
	return len(unavailable)-len(g.Unidentified()) <= g.Reference.Voters()/2
}

// newestConfiguration returns the newest configuration of the node that reaches
// furthest. Where no log has one, it is the application's own list: spares have no
// log, and elsewhere it is lost, and whoever is in these lists can have data.
func (g *comparison) newestConfiguration() (newest *cowsql.Configuration, at uint64, of *Member) {
	for _, m := range g.Members {
		index, c := g.intendedMembers(m)
		if c != nil && (newest == nil || cmp.Or(m.Compare(of), cmp.Compare(index, at)) > 0) {
			newest, at, of = c, index, m
		}
	}
	if newest != nil {
		// The furthest log lacks the cluster's new addresses if it has kept a transaction in the place of the leader's recovery entry.
		for _, m := range g.Members {
			index, c := g.intendedMembers(m)
			if c != nil && index > at && g.hasMissedMove(of, m, index) {
				newest, at, of = c, index, m
			}
		}
		return newest, at, of
	}
	for _, m := range g.Members {
		if c := m.Layout.members(); c != nil && !m.WaitsToJoin() { // the list of who joins has addresses and no ids
			return c, 0, m
		}
	}
	return nil, 0, nil
}

// asked are the servers that a directory without data is to join.
func (g *comparison) asked() (out []cowsql.Server) {
	for _, m := range g.Members {
		if m.WaitsToJoin() {
			out = lists.Map(m.Layout.Cluster.Nodes, func(n hostlayout.Node) cowsql.Server { return cowsql.Server{Address: n.Address.V} })
		}
	}
	return out
}

// identify says which server each directory is, where its own files do not: by the
// word of a person, by its address, or because one server is left.
func (g *Register) identify() {
	for _, m := range g.Members {
		g.nameMember(m)
	}
	for _, m := range g.Unidentified() {
		if len(g.SameIdentity()) == 0 {
			g.identifyByTraces(m)
		}
	}
	if len(g.SameIdentity()) == 0 {
		g.identifyCopies()
	}
	g.identifyLast()
	for m, of := range g.copies() { // some are known only now
		m.Copy = cmp.Or(m.Copy, of)
	}
	g.leaveOut()
}

// seat says whether a directory is that of a member, and of which one.
func (g *Register) seat(m *Member) {
	n := m.Node
	if m.ID == 0 {
		return
	}
	i := slices.IndexFunc(g.Reference.Servers, func(s cowsql.Server) bool { return s.ID == m.ID })
	switch {
	case i >= 0 && g.hasFailedToJoin(m, g.Reference.Servers[i]):
		n.Member = "no"
		m.IsHalfJoined = true
	case i >= 0:
		m.Server = &g.Reference.Servers[i]
		n.Member, n.Role = "yes", m.Server.Role.String()
		n.Identity.Address = cmp.Or(n.Identity.Address, m.Server.Address)
	case g.RefNode.Log.MadeBy(g.RefIndex) && m.IsReadmitted(g.RefNode):
		m.Server, m.AwaitsReadmission = &cowsql.Server{ID: m.ID, Address: n.Identity.Address, Role: cowsql.Spare}, true
		n.Member, n.Role = "yes", m.Server.Role.String()
	case m.WaitsToJoin():
		n.Member = "unknown"
	default:
		n.Member = "no"
	}
}

// wentOn reports whether a member that a recovery of m left out has data that m
// lacks. Then nobody knows which of them is the cluster.
func (g *comparison) wentOn(m *Member, c ondisk.ConfigurationAt) bool {
	return slices.ContainsFunc(g.Members, func(o *Member) bool {
		left := o.ID != 0 && !slices.ContainsFunc(c.Configuration.Servers, func(s cowsql.Server) bool { return s.ID == o.ID })
		return left && o.Log.CommandsIn(g.agreesUpTo(m, o)+1, o.Log.End) > 0
	})
}

func IsVoter(s cowsql.Server) bool { return s.Role == cowsql.Voter }

// IsAbsent reports whether no directory of a server was given, and nobody said
// that it is lost.
func (g *Register) IsAbsent(s cowsql.Server) bool {
	return !g.DeclaredLost(s) && !slices.ContainsFunc(g.Members, func(m *Member) bool {
		return m.ID == s.ID || m.WaitsToJoin() && m.Node.Identity.Address == s.Address
	})
}

// isRemovedSpare reports whether a spare is only in the Raft configuration and no longer in the table nodes.
// Incus 6.0 can leave the removed member there when it was the leader.
func (g *Register) isRemovedSpare(s cowsql.Server) bool {
	rows := g.RefNode.Versions
	return s.Role == cowsql.Spare && len(rows) > 0 && !slices.ContainsFunc(rows, func(v Version) bool { return v.Address == s.Address })
}

// Unidentified are the members of which no file says which server they are.
func (g *Register) Unidentified() []*Member {
	return lists.Where(g.Members, func(m *Member) bool { return m.ID == 0 && m.Copy == "" })
}

// identifyLast gives the only directory without an identity that of the only
// voter that is left.
func (g *Register) identifyLast() {
	unknown := g.Unidentified()
	left := lists.Where(g.Reference.Servers, func(s cowsql.Server) bool { return IsVoter(s) && g.IsAbsent(s) })
	if len(unknown) == 1 && len(left) == 1 {
		m := unknown[0]
		m.ID = left[0].ID
		m.Node.Identity.ID, m.Node.Identity.Address = strconv.FormatUint(m.ID, 10), left[0].Address
	}
}

// DeclaredLost reports whether --lost names a server that was not given.
func (g *comparison) DeclaredLost(s cowsql.Server) bool {
	return slices.ContainsFunc(g.Options.Lost, func(name string) bool { return g.IsCalled(s, name) })
}

// AddPeers adds all servers that the files ever name.
func (g *comparison) AddPeers(c *analyze.Cluster) {
	added := map[cowsql.Server]bool{} // by id and address
	for _, m := range g.Members {
		servers := m.EveryServer()
		for _, id := range slices.Sorted(maps.Keys(servers)) {
			s := cowsql.Server{ID: id, Address: servers[id]}
			if added[s] {
				continue
			}
			added[s] = true
			names := append([]string{s.Address}, lists.Map(g.Members, func(o *Member) string { return o.MemberName(id) })...)
			c.AddPeer(append(names, m.ListedAs(s.Address), strconv.FormatUint(id, 10))...)
		}
	}
}

// copies finds directories of the same node, and names for each the one that counts:
// that which reaches furthest.
func (g *comparison) copies() map[*Member]string {
	out := map[*Member]string{}
	for _, m := range g.Members {
		for _, o := range g.Members {
			if m == o || !m.sameServer(o.Model) || out[m] != "" || out[o] != "" {
				continue
			}
			if !m.Layout.Stale && !o.Layout.Stale && len(g.Relation(m, o).Diffs) > 0 {
				continue // each holds what the other lacks
			}
			says := rank.Int(m.Node.Identity.Source != "") - rank.Int(o.Node.Identity.Source != "") // whose it is
			c := cmp.Or(rank.Int(o.Layout.Stale)-rank.Int(m.Layout.Stale), m.Compare(o), says)
			if c < 0 || c == 0 && m.Name() > o.Name() {
				out[m] = o.Name()
			}
		}
		if m.Layout.Stale && out[m] == "" {
			out[m] = "(" + m.Layout.Note + ")"
		}
	}
	return out
}

// LeftOthers reports whether a recovery let the member go on without some of
// the others: with its log alone they would not be members.
func (m *Member) LeftOthers(members []*Member) bool {
	_, c := m.Configuration()
	return c != nil && m.Log.Reconfigured() &&
		slices.ContainsFunc(members, func(o *Member) bool {
			returnsByItself := o.AwaitsReadmission || m.Node.Observed.MayServe() && o.IsReadmitted(m)
			return o.Node.Member == "yes" && o.Copy == "" && !returnsByItself && serverIn(c, o.ID) == nil
		})
}
