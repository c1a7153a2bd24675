package cowsql

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/parse/cowsql"
	"github.com/lastwrite/lastwrite/parse/hostlayout"
)

// isQuorumRecovery reports whether a recovery entry that only removes members is the vendor's recovery of a lost quorum. That also takes
// them out of the application's list (lxc/incus internal/server/cluster/recover.go Recover), which the search for the newest node does not.
func (g *comparison) isQuorumRecovery(m *member, r *reconfiguration) bool {
	return len(m.Layout.listed()) > 0 && m.isPreparedFor(&r.Configuration) && g.leavesOutOnlyAbsent(m, r.configurationAt)
}

// leavesOutOnlyAbsent reports whether a configuration of m costs no provided member its place or its writes.
func (g *comparison) leavesOutOnlyAbsent(m *member, c configurationAt) bool {
	return !g.wentOn(m, c) && !slices.ContainsFunc(g.members, func(o *member) bool {
		return serverIn(&c.Configuration, o.ID) == nil && !o.Layout.Stale && !o.isReadmitted(m)
	})
}

// isReadmitted reports whether a member can simply start after a quorum recovery on survivor has left it out.
// Incus keeps it in the table nodes, and gives it a role again. Without a vote in its own log it cannot elect a second leader.
func (m *member) isReadmitted(survivor *member) bool {
	isListed := slices.ContainsFunc(survivor.Versions, func(v Version) bool { return v.Address == m.Node.Identity.Address && !v.IsPending })
	isRevoked := survivor.hasRevoked(cowsql.Server{ID: m.ID, Address: m.Node.Identity.Address})
	return m.Layout.Product == hostlayout.Incus && isListed && !isRevoked && m.ID != 0 && m.votesIn() == nil
}

// removedVoters returns the voters that a quorum recovery has left out, if the survivor has not started since.
func (g *register) removedVoters() []cowsql.Server {
	if r := g.referenceReconfiguration(); r != nil && r.isOnlyRemoval() {
		return lists.Where(r.leftOut(), isVoter)
	}
	return nil
}

// removedMajority returns removedVoters if they can have committed entries without the others.
func (g *register) removedMajority() []cowsql.Server {
	if removed := g.removedVoters(); len(removed) > 0 && len(removed) > g.referenceReconfiguration().before.Voters()/2 {
		return removed
	}
	return nil
}

func addresses(servers []cowsql.Server) []string {
	return lists.Map(servers, func(s cowsql.Server) string { return s.Address })
}
