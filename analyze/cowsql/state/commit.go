package state

import (
	"cmp"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/rank"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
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

// Commit computes the commitment from the point of view of the node w that
// reaches furthest.
func (g *Parting) Commit(w *Member) (c commitment, ok bool) {
	if g.Reference == nil || w == nil || g.ForkReason() != "" {
		return c, false
	}
	if w.Log.Reconfigured() { // the node ran with other voters than the reference has
		return c, false
	}
	var reach []uint64
	for _, s := range g.Reference.Servers {
		if m := g.Owner(s); m != nil && IsVoter(s) {
			reach = append(reach, g.agreesUpTo(w, m))
		}
	}
	if len(reach) == 0 {
		return c, false
	}
	c.Voters = g.Reference.Voters()
	c.Majority = c.Voters/2 + 1
	slices.SortFunc(reach, func(a, b uint64) int { return cmp.Compare(b, a) })
	if len(reach) >= c.Majority {
		held := reach[c.Majority-1]
		if d, _, ok := w.Log.At(held); ok && d.Term == w.Log.EndTerm {
			c.Certain = held
		}
	}
	for _, m := range g.Members {
		if m.Wrong == "" && m.Node.Member != "no" {
			c.Certain = max(c.Certain, min(m.Committed(), g.agreesUpTo(w, m)))
		}
	}
	c.Possible = w.Node.Position.Index
	needed := c.Majority - (c.Voters - len(reach))
	if needed > 0 && needed <= len(reach) && g.RolledBack(w) == "" {
		c.Possible = reach[needed-1]
	}
	c.Possible = max(c.Possible, c.Certain)
	return c, true
}

// agreesUpTo returns the last index up to which m holds what w holds.
func (g *comparison) agreesUpTo(w, m *Member) uint64 {
	r := g.Relation(w, m)
	switch {
	case r.Shift != 0:
		return 0
	case len(r.Diffs) > 0:
		return r.Diffs[0].First - 1
	}
	return min(m.Node.Position.Index, w.Node.Position.Index)
}

// Owner returns the member that a server is, nil if it was not given.
func (g *Register) Owner(s cowsql.Server) *Member {
	return lists.First(g.Members, func(m *Member) bool { return m.ID == s.ID && m.Copy == "" })
}

// Newest returns the member that reaches furthest among those whose data may
// be continued from, nil if there is none.
func (g *Parting) Newest() *Member {
	return rank.Top(lists.Where(g.Members, func(m *Member) bool { return m.Best != nil }), (*Member).KeepsMore)
}

// Unseen says why clients may have been told that entries are stored which no
// given member has: those that are gone are a majority, "" if they are not.
func (g *Register) Unseen() string {
	if g.Reference == nil {
		return ""
	}
	var gone []string
	why := "and there is no copy of them"
	for _, s := range lists.Where(g.Reference.Servers, IsVoter) {
		if m := g.Owner(s); m == nil {
			gone = append(gone, s.Address)
		} else if m.Node.Position.Index == 0 {
			gone, why = append(gone, m.Name()), "and their logs are missing"
		} else if m.hasTruncatedOpenSegment() {
			gone, why = append(gone, m.Name()), prose.Either(len(gone) == 0, "and the end of the log is truncated", "and their logs are truncated or missing")
		}
	}
	if len(gone)-len(g.Unidentified()) <= g.Reference.Voters()/2 {
		return ""
	}
	return prose.Join(gone) + " may have been ahead, " + why
}
