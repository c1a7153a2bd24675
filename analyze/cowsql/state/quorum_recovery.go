package state

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze/cowsql/ondisk"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/cowsql"
	"github.com/lastwrite/lastwrite/parse/cowsql/hostlayout"
)

// isQuorumRecovery reports whether a recovery entry that only removes members is the vendor's recovery of a lost quorum. That also takes
// them out of the application's list (lxc/incus internal/server/cluster/recover.go Recover), which the search for the newest node does not.
func (g *comparison) isQuorumRecovery(m *Member, r *Reconfiguration) bool {
	hasEditedList := len(m.Layout.listed()) > 0 || m.lostListAfter(r.ConfigurationAt)
	return hasEditedList && m.isPreparedFor(&r.Configuration) && g.leavesOutOnlyAbsent(m, r.ConfigurationAt)
}

// lostListAfter reports whether the member has run with a recovery entry before a power cut emptied its list of members.
// A list that was empty before the entry shows nothing: the search for the newest node may have followed that power cut.
func (m *Member) lostListAfter(c ondisk.ConfigurationAt) bool {
	if len(m.Layout.Blank()) == 0 || len(m.Layout.listed()) > 0 {
		return false
	}
	if m.Log.CommandsIn(c.Index+1, m.Log.End) > 0 {
		return true
	}

	// Without writes, the time of the file has to show it: the application rewrites its list only while it has a leader.
	list := m.File("cluster.yaml")
	segment := lists.First(m.Closed, func(f *ondisk.File) bool { return f.Name.First <= c.Index && c.Index <= f.Name.Last })
	if list == nil || segment == nil {
		return false
	}
	emptied, recovered := m.Modified(list), m.Modified(segment)

	// A copy that does not preserve times writes an empty file just after another one, however slow it is.
	mayBeTimeOfCopy := slices.ContainsFunc(m.Files, func(f *ondisk.File) bool {
		pause := emptied.Sub(m.Modified(f))
		return f != list && 0 <= pause && pause <= copyDuration
	})
	return !recovered.IsZero() && emptied.After(recovered) && !mayBeTimeOfCopy
}

// leavesOutOnlyAbsent reports whether a configuration of m costs no provided member its place or its writes.
func (g *comparison) leavesOutOnlyAbsent(m *Member, c ondisk.ConfigurationAt) bool {
	return !g.wentOn(m, c) && !slices.ContainsFunc(g.Members, func(o *Member) bool {
		return serverIn(&c.Configuration, o.ID) == nil && !o.Layout.Stale && !o.IsReadmitted(m)
	})
}

// IsReadmitted reports whether a member can simply start after a quorum recovery on survivor has left it out.
// Incus keeps it in the table nodes, and gives it a role again. Without a vote in its own log it cannot elect a second leader.
func (m *Member) IsReadmitted(survivor *Member) bool {
	isListed := slices.ContainsFunc(survivor.Versions, func(v Version) bool { return v.Address == m.Node.Identity.Address && !v.IsPending })
	isTrusted := isListed && !survivor.HasRevoked(cowsql.Server{ID: m.ID, Address: m.Node.Identity.Address})
	return m.Layout.Product == hostlayout.Incus && isTrusted && m.ID != 0 && m.VotesIn() == nil
}

// HasRevoked reports whether a recovery of m has left a server out, and removed its certificate. Such a server must not
// become a member again: the others reject its connections, so as a voter or the leader it takes the cluster down.
func (m *Member) HasRevoked(s cowsql.Server) bool {
	// Certificates are matched to members by name, so a missing one alone proves nothing about a present member.
	_, last := m.Configuration()
	if !m.IsIncusOrLXD() || last == nil || s.ID == m.ID || serverIn(last, s.ID) != nil {
		return false
	}

	// Old bundles and damaged databases show no certificate at all.
	areCertificatesKnown := slices.ContainsFunc(m.Versions, func(v Version) bool { return v.Certificate != "" })
	isListedWithoutOne := slices.ContainsFunc(m.Versions, func(v Version) bool { return v.Address == s.Address && v.Certificate == "" })
	return areCertificatesKnown && isListedWithoutOne
}

// RemovedVoters returns the voters that a quorum recovery has left out, if the survivor has not started since.
func (g *Register) RemovedVoters() []cowsql.Server {
	if r := g.ReferenceReconfiguration(); r != nil && r.isOnlyRemoval() {
		return lists.Where(r.LeftOut(), IsVoter)
	}
	return nil
}

// RemovedMajority returns removedVoters if they can have committed entries without the others.
func (g *Register) RemovedMajority() []cowsql.Server {
	if removed := g.RemovedVoters(); len(removed) > 0 && len(removed) > g.ReferenceReconfiguration().before.Voters()/2 {
		return removed
	}
	return nil
}

func Addresses(servers []cowsql.Server) []string {
	return lists.Map(servers, func(s cowsql.Server) string { return s.Address })
}
