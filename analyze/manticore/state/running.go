package state

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/lastwrite/lastwrite/analyze/manticore/ondisk"
	"github.com/lastwrite/lastwrite/analyze/rank"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// A component is the running members whose last Primary Component is the same.
//
// searchd does not log that it has lost quorum, so a collection asks it. Without that reply: the provider rewrites gvwstate.dat for each new
// Primary Component, so a file that still lists a stopped majority shows that none has formed.
type component struct {
	Members   []*Member
	HasQuorum bool // by the files: unless the network separates the members
}

// Components returns the components of the running members, those with a quorum first.
func (g *Group) Components() (out []component) {
	up := lists.Where(g.Counted(), (*Member).IsUp)
	together := func(a, b *Member) bool { return a == b || ondisk.RunTogether(a.Part, b.Part) && !replyApart(a, b) }
	for _, members := range rank.Group(up, together) {
		view := members[0].View
		notProvided := min(g.Strangers(members[0]), len(g.Verdict.Missing))
		c := component{members, view == nil || 2*(len(members)+notProvided) > len(view.Members)}
		if status := c.Status(); status != "" {
			c.HasQuorum = status == ondisk.StatusPrimary
		}
		out = append(out, c)
	}
	slices.SortStableFunc(out, func(a, b component) int { return rank.Int(b.HasQuorum) - rank.Int(a.HasQuorum) })
	return out
}

// replyApart reports whether two running servers answer that they are in different components.
func replyApart(a, b *Member) bool {
	x, y := a.Replied("status"), b.Replied("status")
	if x == ondisk.StatusNonPrimary && y == ondisk.StatusNonPrimary { // nodes_view is then that of the last Primary Component
		return a.Replied("size") != b.Replied("size") || a.Replied("size") == "1"
	}
	return x != "" && y != "" && x != y
}

// Status returns what the servers of a component answered, "" if none was asked.
func (c component) Status() string {
	return cmp.Or(lists.Map(c.Members, func(m *Member) string { return m.Replied("status") })...)
}

// IsSplit reports whether the servers of a component answer that they are several of one size. No reply says who is with whom.
func (c component) IsSplit() bool {
	size, err := strconv.Atoi(c.Members[0].Replied("size"))
	return err == nil && !c.HasQuorum && size < len(c.Members)
}

// ComponentOf returns the component of a member. It has no members if the node is not running.
func (g *Group) ComponentOf(m *Member) component {
	return lists.First(g.Components(), func(c component) bool { return slices.Contains(c.Members, m) })
}

// RunningWith returns a running member that has all transactions of m, nil if there is none.
// It prefers a component with a quorum, and within that m itself.
func (g *Group) RunningWith(m *Member) *Member {
	for _, c := range g.Components() {
		if slices.Contains(c.Members, m) {
			return m
		}
		hasAll := func(o *Member) bool {
			r := g.Relate(o, m)
			return r.OK && r.Order >= 0 && compareForecasts(o, m) <= 0
		}
		if o := lists.First(c.Members, hasAll); o != nil {
			return o
		}
	}
	return nil
}

// IsRunning reports whether any member is running and has joined.
func (r *Roster) IsRunning() bool { return slices.ContainsFunc(r.Counted(), (*Member).IsUp) }

// IsInStep reports whether two members replicate to each other, so that their copies differ only by when they were read.
func (g *Group) IsInStep(a, b *Member) bool {
	return ondisk.RunTogether(a.Part, b.Part) && !replyApart(a, b) && g.Relate(a, b).Fork == nil && g.ComponentOf(a).HasQuorum
}

// wasOnlyReadEarlier reports whether a member that ranks lower has answered that it is synced with the first one, and was collected before it.
func (g *Group) wasOnlyReadEarlier(m *Member) bool {
	best := g.Member(g.Verdict.Recommended)
	if best == nil || m.IsShort() || slices.Contains(g.Maxima, m) {
		return false
	}
	if m.Replied("node_state") != "synced" || best.Replied("status") != ondisk.StatusPrimary {
		return false
	}

	collectedAt := func(m *Member) int64 { return m.Host.Node.Observed.Facts.ReadAt().Unix() }
	return g.IsInStep(m, best) && collectedAt(m) <= collectedAt(best)
}
