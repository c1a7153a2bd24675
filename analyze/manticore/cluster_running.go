package manticore

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/rank"
)

// A component is the running members whose last Primary Component is the same.
//
// searchd does not log that it has lost quorum, so a collection asks it. Without that reply: the provider rewrites gvwstate.dat for each new
// Primary Component, so a file that still lists a stopped majority shows that none has formed.
type component struct {
	members   []*member
	hasQuorum bool // by the files: unless the network separates the members
}

// components returns the components of the running members, those with a quorum first.
func (g *group) components() (out []component) {
	up := lists.Where(g.counted(), (*member).isUp)
	together := func(a, b *member) bool { return a == b || runTogether(a.part, b.part) && !replyApart(a, b) }
	for _, members := range rank.Group(up, together) {
		view := members[0].View
		notProvided := min(g.strangers(members[0]), len(g.verdict.Missing))
		c := component{members, view == nil || 2*(len(members)+notProvided) > len(view.Members)}
		if status := c.status(); status != "" {
			c.hasQuorum = status == statusPrimary
		}
		out = append(out, c)
	}
	slices.SortStableFunc(out, func(a, b component) int { return rank.Int(b.hasQuorum) - rank.Int(a.hasQuorum) })
	return out
}

// replyApart reports whether two running servers answer that they are in different components.
func replyApart(a, b *member) bool {
	x, y := a.replied("status"), b.replied("status")
	if x == statusNonPrimary && y == statusNonPrimary { // nodes_view is then that of the last Primary Component
		return a.replied("size") != b.replied("size") || a.replied("size") == "1"
	}
	return x != "" && y != "" && x != y
}

// status returns what the servers of a component answered, "" if none was asked.
func (c component) status() string {
	return cmp.Or(lists.Map(c.members, func(m *member) string { return m.replied("status") })...)
}

// isSplit reports whether the servers of a component answer that they are several of one size. No reply says who is with whom.
func (c component) isSplit() bool {
	size, err := strconv.Atoi(c.members[0].replied("size"))
	return err == nil && !c.hasQuorum && size < len(c.members)
}

// componentOf returns the component of a member. It has no members if the node is not running.
func (g *group) componentOf(m *member) component {
	return lists.First(g.components(), func(c component) bool { return slices.Contains(c.members, m) })
}

// runningWith returns a running member that has all transactions of m, nil if there is none.
// It prefers a component with a quorum, and within that m itself.
func (g *group) runningWith(m *member) *member {
	for _, c := range g.components() {
		if slices.Contains(c.members, m) {
			return m
		}
		hasAll := func(o *member) bool {
			r := g.relate(o, m)
			return r.OK && r.Order >= 0 && compareForecasts(o, m) <= 0
		}
		if o := lists.First(c.members, hasAll); o != nil {
			return o
		}
	}
	return nil
}

// isRunning reports whether any member is running and has joined.
func (r *roster) isRunning() bool { return slices.ContainsFunc(r.counted(), (*member).isUp) }

// isInStep reports whether two members replicate to each other, so that their copies differ only by when they were read.
func (g *group) isInStep(a, b *member) bool {
	return runTogether(a.part, b.part) && !replyApart(a, b) && g.relate(a, b).Fork == nil && g.componentOf(a).hasQuorum
}

// wasOnlyReadEarlier reports whether a member that ranks lower has answered that it is synced with the first one, and was collected before it.
func (g *group) wasOnlyReadEarlier(m *member) bool {
	best := g.member(g.verdict.Recommended)
	if best == nil || m.isShort() || slices.Contains(g.maxima, m) {
		return false
	}
	if m.replied("node_state") != "synced" || best.replied("status") != statusPrimary {
		return false
	}

	collectedAt := func(m *member) int64 {
		facts := m.Host.Node.Observed.Facts
		return facts.Time.Unix() - int64(facts.UTCOffset)
	}
	return g.isInStep(m, best) && collectedAt(m) <= collectedAt(best)
}
