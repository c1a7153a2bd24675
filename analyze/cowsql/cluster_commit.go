package cowsql

import (
	"cmp"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/analyze/rank"
	"github.com/lastwrite/lastwrite/parse/cowsql"
)

// A commitment says how far entries of the newest history are known to be
// committed, from the copies that the voters hold.
type commitment struct {
	Voters, Majority int
	// Certain is the last index that is certainly committed: a majority of
	// the voters holds it under the newest term, or a snapshot covers it.
	Certain uint64
	// Possible is the last index that may have been committed, counting every
	// voter that was not given as a holder. What comes after it was never
	// acknowledged, if the directories are as the crash left them.
	Possible uint64
}

// commit computes the commitment from the point of view of the node w that
// reaches furthest.
func (g *parting) commit(w *member) (c commitment, ok bool) {
	if g.reference == nil || w == nil || g.forkReason() != "" {
		return c, false
	}
	if w.Log.reconfigured() { // the node ran with other voters than the reference has
		return c, false
	}
	var reach []uint64
	for _, s := range g.reference.Servers {
		if m := g.owner(s); m != nil && isVoter(s) {
			reach = append(reach, g.agreesUpTo(w, m))
		}
	}
	if len(reach) == 0 {
		return c, false
	}
	c.Voters = g.reference.Voters()
	c.Majority = c.Voters/2 + 1
	slices.SortFunc(reach, func(a, b uint64) int { return cmp.Compare(b, a) })
	if len(reach) >= c.Majority {
		held := reach[c.Majority-1]
		if d, _, ok := w.Log.at(held); ok && d.Term == w.Log.EndTerm {
			c.Certain = held
		}
	}
	for _, m := range g.members {
		if m.Wrong == "" && m.Node.Member != "no" {
			c.Certain = max(c.Certain, min(m.committed(), g.agreesUpTo(w, m)))
		}
	}
	c.Possible = w.Node.Position.Index
	needed := c.Majority - (c.Voters - len(reach))
	if needed > 0 && needed <= len(reach) && g.rolledBack(w) == "" {
		c.Possible = reach[needed-1]
	}
	c.Possible = max(c.Possible, c.Certain)
	return c, true
}

// agreesUpTo returns the last index up to which m holds what w holds.
func (g *comparison) agreesUpTo(w, m *member) uint64 {
	r := g.relation(w, m)
	switch {
	case r.Shift != 0:
		return 0
	case len(r.Diffs) > 0:
		return r.Diffs[0].First - 1
	}
	return min(m.Node.Position.Index, w.Node.Position.Index)
}

// owner returns the member that a server is, nil if it was not given.
func (g *register) owner(s cowsql.Server) *member {
	return lists.First(g.members, func(m *member) bool { return m.ID == s.ID && m.Copy == "" })
}

// newest returns the member that reaches furthest among those whose data may
// be continued from, nil if there is none.
func (g *parting) newest() *member {
	return rank.Top(lists.Where(g.members, func(m *member) bool { return m.Best != nil }), (*member).keepsMore)
}

// unseen says why clients may have been told that entries are stored which no
// given member has: those that are gone are a majority, "" if they are not.
func (g *register) unseen() string {
	if g.reference == nil {
		return ""
	}
	var gone []string
	why := "and there is no copy of them"
	for _, s := range lists.Where(g.reference.Servers, isVoter) {
		if m := g.owner(s); m == nil {
			gone = append(gone, s.Address)
		} else if m.Node.Position.Index == 0 {
			gone, why = append(gone, m.name()), "and their logs are missing"
		} else if m.hasTruncatedOpenSegment() {
			gone, why = append(gone, m.name()), prose.Either(len(gone) == 0, "and the end of the log is truncated", "and their logs are truncated or missing")
		}
	}
	if len(gone)-len(g.unidentified()) <= g.reference.Voters()/2 {
		return ""
	}
	return prose.Join(gone) + " may have been ahead, " + why
}
