package state

import (
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/wesql/ondisk"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// replied returns what a running server answered a collection: "leader", and on the leader "voters", "learners" and "behind".
func replied(m *ondisk.Model, name string) []string {
	seen := &m.Node.Observed
	if !seen.Running || seen.Facts == nil || seen.Facts.Reply == nil || seen.Facts.Reply.Values[name] == "" {
		return nil
	}
	return strings.Split(seen.Facts.Reply.Values[name], ",")
}

// Leader returns the running server that all servers name as their leader, nil if it was not asked or they disagree.
func (r *Roster) Leader() *ondisk.Model {
	leader := lists.First(r.Servers(), func(m *ondisk.Model) bool { return slices.Equal(replied(m, "leader"), []string{m.Own()}) })
	if leader == nil {
		return nil
	}
	namesAnother := func(m *ondisk.Model) bool {
		return replied(m, "leader") != nil && replied(m, "leader")[0] != leader.Own()
	}
	if slices.ContainsFunc(r.Servers(), namesAnother) {
		return nil
	}
	return leader
}

// asLeaderLists corrects the configuration that the files give by the leader's own list. The voters keep their order.
func (r *Roster) asLeaderLists(members, learners []string) (_, _ []string) {
	leader := r.Leader()
	if leader == nil || replied(leader, "voters") == nil {
		return members, learners
	}
	voters := replied(leader, "voters")
	kept := lists.Where(members, func(address string) bool { return slices.Contains(voters, address) })
	added := lists.Where(voters, func(address string) bool { return !slices.Contains(members, address) })
	return append(kept, added...), replied(leader, "learners")
}

// isFarBehind reports whether the leader lists an address as lagging. The files cannot show that, because they are read at different times.
func (r *Roster) isFarBehind(address string) bool {
	leader := r.Leader()
	return leader != nil && slices.Contains(replied(leader, "behind"), address)
}

func MayServe(m *ondisk.Model) bool { return m.Node.Observed.MayServe() }

// HasConfirmedLeader reports whether a majority has answered that it follows one of the analyzed nodes.
// That node has every committed entry, so no other member can be ahead of it.
func (c *Membership) HasConfirmedLeader() bool {
	following := lists.Where(c.Servers(), func(m *ondisk.Model) bool { return c.Votes(m) && m.Node.Observed.Serves() })

	// A node that was forced to lead has not been elected.
	leader := c.Leader()
	return leader != nil && !leader.Forced() && len(following) >= c.Need()
}
