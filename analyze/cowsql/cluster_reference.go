package cowsql

import (
	"cmp"
	"maps"
	"slices"
	"strconv"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/rank"
	"github.com/lastwrite/lastwrite/parse/cowsql"
	"github.com/lastwrite/lastwrite/parse/hostlayout"
)

// registered takes the newest configuration of the nodes that reach furthest, and
// tells who is a member, a spare, removed or missing.
func (g comparison) registered() register {
	out := register{comparison: g}
	out.reference, out.refIndex, out.refNode = g.newestConfiguration()
	if out.reference != nil {
		for _, m := range g.members {
			out.nameMember(m) // who is named is no copy of the one whose id it has
		}
		out.tellHosts()
		out.identifyByNewAddresses()
	}
	copies := g.copies()
	if out.reference != nil {
		for _, m := range g.members {
			out.doubtIdentity(m)
		}
	}
	same := out.sameIdentity()
	for _, m := range g.members {
		if slices.Contains(same, m) {
			m.ID = 0
		} else {
			m.Copy = copies[m]
		}
	}
	if out.reference == nil {
		out.missing = g.asked()
		return out
	}
	out.identify()
	for _, m := range g.members {
		out.seat(m)
	}
	if g.rebuildsAllMembers() {
		return out
	}
	out.absent = lists.Where(out.reference.Servers, func(s cowsql.Server) bool { return out.isAbsent(s) && !out.isRemovedSpare(s) })
	out.missing = lists.Where(out.absent, isVoter)
	out.unnamed = min(len(out.unidentified()), len(out.missing))
	if out.unnamed == len(out.missing) { // each of them can be one of these
		out.missing = nil
	}
	if !out.votersHoldAllCommitted() {
		out.standbys = lists.Where(out.absent, func(s cowsql.Server) bool { return s.Role == cowsql.Standby })
	}
	return out
}

// isRestore reports whether only backups were provided.
func (g *comparison) isRestore() bool {
	return !slices.ContainsFunc(g.members, func(m *member) bool { return !m.isBackup() })
}

// rebuildsAllMembers reports whether every member gets a new directory, so that the plan waits for none.
func (g *comparison) rebuildsAllMembers() bool { return g.isRestore() || len(g.options.Target) > 0 }

// votersHoldAllCommitted reports whether every majority of the voters includes one whose
// log was provided intact. Otherwise only a standby, which receives every entry and is
// not part of the quorum, may still have a committed entry.
func (g *register) votersHoldAllCommitted() bool {
	unavailable := lists.Where(g.reference.Servers, func(s cowsql.Server) bool {
		m := g.owner(s)
		return isVoter(s) && (m == nil || m.Node.Position.Index == 0 || m.tier() >= needy)
	})
	return len(unavailable)-len(g.unidentified()) <= g.reference.Voters()/2
}

// newestConfiguration returns the newest configuration of the node that reaches
// furthest. Where no log has one, it is the application's own list: spares have no
// log, and elsewhere it is lost, and whoever is in these lists can have data.
func (g *comparison) newestConfiguration() (newest *cowsql.Configuration, at uint64, of *member) {
	for _, m := range g.members {
		index, c := g.intendedMembers(m)
		if c != nil && (newest == nil || cmp.Or(m.compare(of), cmp.Compare(index, at)) > 0) {
			newest, at, of = c, index, m
		}
	}
	if newest != nil {
		// The furthest log lacks the cluster's new addresses if it has kept a transaction in the place of the leader's recovery entry.
		for _, m := range g.members {
			index, c := g.intendedMembers(m)
			if c != nil && index > at && g.hasMissedMove(of, m, index) {
				newest, at, of = c, index, m
			}
		}
		return newest, at, of
	}
	for _, m := range g.members {
		if c := m.Layout.members(); c != nil && !m.waitsToJoin() { // the list of who joins has addresses and no ids
			return c, 0, m
		}
	}
	return nil, 0, nil
}

// asked are the servers that a directory without data is to join.
func (g *comparison) asked() (out []cowsql.Server) {
	for _, m := range g.members {
		if m.waitsToJoin() {
			out = lists.Map(m.Layout.Cluster.Nodes, func(n hostlayout.Node) cowsql.Server { return cowsql.Server{Address: n.Address.V} })
		}
	}
	return out
}

// identify says which server each directory is, where its own files do not: by the
// word of a person, by its address, or because one server is left.
func (g *register) identify() {
	for _, m := range g.members {
		g.nameMember(m)
	}
	for _, m := range g.unidentified() {
		if len(g.sameIdentity()) == 0 {
			g.identifyByTraces(m)
		}
	}
	if len(g.sameIdentity()) == 0 {
		g.identifyCopies()
	}
	g.identifyLast()
	for m, of := range g.copies() { // some are known only now
		m.Copy = cmp.Or(m.Copy, of)
	}
	g.leaveOut()
}

// seat says whether a directory is that of a member, and of which one.
func (g *register) seat(m *member) {
	n := m.Node
	if m.ID == 0 {
		return
	}
	i := slices.IndexFunc(g.reference.Servers, func(s cowsql.Server) bool { return s.ID == m.ID })
	switch {
	case i >= 0 && g.hasFailedToJoin(m, g.reference.Servers[i]):
		n.Member = "no"
		m.IsHalfJoined = true
	case i >= 0:
		m.Server = &g.reference.Servers[i]
		n.Member, n.Role = "yes", m.Server.Role.String()
		n.Identity.Address = cmp.Or(n.Identity.Address, m.Server.Address)
	case g.refNode.Log.madeBy(g.refIndex) && m.isReadmitted(g.refNode):
		m.Server, m.AwaitsReadmission = &cowsql.Server{ID: m.ID, Address: n.Identity.Address, Role: cowsql.Spare}, true
		n.Member, n.Role = "yes", m.Server.Role.String()
	case m.waitsToJoin():
		n.Member = "unknown"
	default:
		n.Member = "no"
	}
}

// wentOn reports whether a member that a recovery of m left out has data that m
// lacks. Then nobody knows which of them is the cluster.
func (g *comparison) wentOn(m *member, c configurationAt) bool {
	return slices.ContainsFunc(g.members, func(o *member) bool {
		left := o.ID != 0 && !slices.ContainsFunc(c.Configuration.Servers, func(s cowsql.Server) bool { return s.ID == o.ID })
		return left && o.Log.commandsIn(g.agreesUpTo(m, o)+1, o.Log.End) > 0
	})
}

func isVoter(s cowsql.Server) bool { return s.Role == cowsql.Voter }

// isAbsent reports whether no directory of a server was given, and nobody said
// that it is lost.
func (g *register) isAbsent(s cowsql.Server) bool {
	return !g.declaredLost(s) && !slices.ContainsFunc(g.members, func(m *member) bool {
		return m.ID == s.ID || m.waitsToJoin() && m.Node.Identity.Address == s.Address
	})
}

// isRemovedSpare reports whether a spare is only in the Raft configuration and no longer in the table nodes.
// Incus 6.0 can leave the removed member there when it was the leader.
func (g *register) isRemovedSpare(s cowsql.Server) bool {
	rows := g.refNode.Versions
	return s.Role == cowsql.Spare && len(rows) > 0 && !slices.ContainsFunc(rows, func(v Version) bool { return v.Address == s.Address })
}

// unidentified are the members of which no file says which server they are.
func (g *register) unidentified() []*member {
	return lists.Where(g.members, func(m *member) bool { return m.ID == 0 && m.Copy == "" })
}

// identifyLast gives the only directory without an identity that of the only
// voter that is left.
func (g *register) identifyLast() {
	unknown := g.unidentified()
	left := lists.Where(g.reference.Servers, func(s cowsql.Server) bool { return isVoter(s) && g.isAbsent(s) })
	if len(unknown) == 1 && len(left) == 1 {
		m := unknown[0]
		m.ID = left[0].ID
		m.Node.Identity.ID, m.Node.Identity.Address = strconv.FormatUint(m.ID, 10), left[0].Address
	}
}

// declaredLost reports whether --lost names a server that was not given.
func (g *comparison) declaredLost(s cowsql.Server) bool {
	return slices.ContainsFunc(g.options.Lost, func(name string) bool { return g.isCalled(s, name) })
}

// addPeers adds all servers that the files ever name.
func (g *comparison) addPeers(c *analyze.Cluster) {
	added := map[cowsql.Server]bool{} // by id and address
	for _, m := range g.members {
		servers := m.everyServer()
		for _, id := range slices.Sorted(maps.Keys(servers)) {
			s := cowsql.Server{ID: id, Address: servers[id]}
			if added[s] {
				continue
			}
			added[s] = true
			names := append([]string{s.Address}, lists.Map(g.members, func(o *member) string { return o.memberName(id) })...)
			c.AddPeer(append(names, m.listedAs(s.Address), strconv.FormatUint(id, 10))...)
		}
	}
}

// copies finds directories of the same node, and names for each the one that counts:
// that which reaches furthest.
func (g *comparison) copies() map[*member]string {
	out := map[*member]string{}
	for _, m := range g.members {
		for _, o := range g.members {
			if m == o || !m.sameServer(o.model) || out[m] != "" || out[o] != "" {
				continue
			}
			if !m.Layout.Stale && !o.Layout.Stale && len(g.relation(m, o).Diffs) > 0 {
				continue // each holds what the other lacks
			}
			says := rank.Int(m.Node.Identity.Source != "") - rank.Int(o.Node.Identity.Source != "") // whose it is
			c := cmp.Or(rank.Int(o.Layout.Stale)-rank.Int(m.Layout.Stale), m.compare(o), says)
			if c < 0 || c == 0 && m.name() > o.name() {
				out[m] = o.name()
			}
		}
		if m.Layout.Stale && out[m] == "" {
			out[m] = "(" + m.Layout.Note + ")"
		}
	}
	return out
}

// leftOthers reports whether a recovery let the member go on without some of
// the others: with its log alone they would not be members.
func (m *member) leftOthers(members []*member) bool {
	_, c := m.configuration()
	return c != nil && m.Log.reconfigured() &&
		slices.ContainsFunc(members, func(o *member) bool {
			returnsByItself := o.AwaitsReadmission || m.Node.Observed.MayServe() && o.isReadmitted(m)
			return o.Node.Member == "yes" && o.Copy == "" && !returnsByItself && serverIn(c, o.ID) == nil
		})
}
