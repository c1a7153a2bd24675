package state

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// ServingMembers returns the running members that a plan leaves alone: one of them serves, or only a query can tell whether they do.
// It returns nil if the operator has to choose a history, or asks for a recovery.
func (g *Parting) ServingMembers() []*Member {
	asksForRecovery := g.Options.Choose != "" || len(g.Options.Addresses)+len(g.Options.Target) > 0 || g.Options.Database != nil
	up := lists.Where(g.Members, func(m *Member) bool {
		isPlausible := m.IsInPlace() && (m.Serves() || m.Load.Starts() && len(m.DeadEnds()) == 0) // a daemon in a restart loop runs for a moment
		return m.Node.Observed.IsUp() && m.TakesPart() && m.Wrong == "" && isPlausible
	})
	if len(up) == 0 || g.Reference == nil || asksForRecovery || g.ForkReason() != "" {
		return nil
	}

	// Fewer voters cannot have a leader among themselves, so they need the plan for a cluster that is down.
	voters := lists.Where(up, func(m *Member) bool { return m.Votes() && m.Node.Observed.MayServe() })
	isRecoveredSurvivor := func(m *Member) bool {
		own := m.VotesIn()
		return own != nil && own.Voters() == 1 && m == g.RefNode && m.Log.Reconfigured()
	}
	mayHaveLeader := len(voters) > g.Reference.Voters()/2 || slices.ContainsFunc(voters, isRecoveredSurvivor)
	if !mayHaveLeader && !slices.ContainsFunc(up, (*Member).Serves) {
		return nil
	}
	return up
}

// WritingSides returns the groups of members that have leaders of their own. A fork alone does not show two leaders, because
// a member relays its queries: one side has to have left the other out of a recovery.
func (g *Group) WritingSides() [][]string {
	if g.ForkReason() == "" {
		return nil
	}

	hasLeft := func(m, other *Member) bool {
		_, c := m.Configuration()
		return c != nil && m.Log.Reconfigured() && serverIn(c, other.ID) == nil
	}
	return analyze.FindWritingSides(NodesOf(g.Members), func(x, y *analyze.Node) bool {
		a, b := g.Member(x.Name), g.Member(y.Name)
		return hasLeft(a, b) || hasLeft(b, a)
	})
}

// ShareOverload records on all members that one was too busy to answer. It may be the leader, for which the others wait.
func ShareOverload(members []*Member) {
	isBusy := slices.ContainsFunc(members, func(m *Member) bool { return m.Node.Observed.IsUp() && m.Node.Observed.Facts.IsBusy() })
	for _, m := range members {
		m.Node.Observed.PeerIsBusy = isBusy
	}
}

func (m *Member) Serves() bool { return m.Node.Observed.Serves() }

func (m *Member) MayServe() bool { return m.Node.Observed.MayServe() }

func (m *Member) Votes() bool { return m.Server != nil && IsVoter(*m.Server) }

// HasLeader reports whether a member has answered a query. No number of processes shows that.
func (g *Group) HasLeader() bool { return slices.ContainsFunc(g.Serving, (*Member).Serves) }

func NodesOf(members []*Member) []*analyze.Node {
	return lists.Map(members, func(m *Member) *analyze.Node { return m.Node })
}

// maxReadingLag is the number of entries by which running members count as level, because they are read at different moments.
const maxReadingLag = 100

// lagsBehind reports whether a running member is behind another by more than the moments of reading explain.
func (m *Member) lagsBehind(o *Member) bool {
	return m.Compare(o) < 0 && (!m.MayServe() || m.Node.Position.Index+maxReadingLag < o.Node.Position.Index)
}

// DecideForServing replaces the verdict if the cluster serves.
func (g *Group) DecideForServing(up []*Member) {
	bases := lists.Where(up, func(m *Member) bool { return m.Best != nil })
	if len(bases) == 0 {
		return
	}
	base := slices.MaxFunc(bases, (*Member).KeepsMore)
	if base.LeftOthers(g.Members) { // the others still have the former membership
		return
	}
	g.Serving, g.Torn = up, nil
	g.markCatchingUp(base)
	level := lists.Where(up, func(m *Member) bool { return !m.lagsBehind(base) && (!m.IsMalformed() || base.IsMalformed()) })
	g.Verdict = analyze.Verdict{
		Decided: true, Recommended: base.Name(), MostRecent: Names(level), MostRecentStartable: g.Verdict.MostRecentStartable, Missing: []string{},
		Reason: prose.Join(Names(up)) + prose.Verb(len(up), " is", " are") + " running",
	}
}
