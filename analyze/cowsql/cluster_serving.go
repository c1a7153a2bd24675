package cowsql

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
)

// servingMembers returns the running members that a plan leaves alone: one of them serves, or only a query can tell whether they do.
// It returns nil if the operator has to choose a history, or asks for a recovery.
func (g *parting) servingMembers() []*member {
	asksForRecovery := g.options.Choose != "" || len(g.options.Addresses)+len(g.options.Target) > 0 || g.options.Database != nil
	up := lists.Where(g.members, func(m *member) bool {
		isPlausible := m.isInPlace() && (m.serves() || m.Load.starts() && len(m.Layout.Blank()) == 0) // a daemon in a restart loop runs for a moment
		return m.Node.Observed.IsUp() && m.takesPart() && m.Wrong == "" && isPlausible
	})
	if len(up) == 0 || g.reference == nil || asksForRecovery || g.forkReason() != "" {
		return nil
	}

	// Fewer voters cannot have a leader among themselves, so they need the plan for a cluster that is down.
	voters := lists.Where(up, func(m *member) bool { return m.votes() && m.Node.Observed.MayServe() })
	isRecoveredSurvivor := func(m *member) bool {
		own := m.votesIn()
		return own != nil && own.Voters() == 1 && m == g.refNode && m.Log.reconfigured()
	}
	mayHaveLeader := len(voters) > g.reference.Voters()/2 || slices.ContainsFunc(voters, isRecoveredSurvivor)
	if !mayHaveLeader && !slices.ContainsFunc(up, (*member).serves) {
		return nil
	}
	return up
}

// shareOverload records on all members that one was too busy to answer. It may be the leader, for which the others wait.
func shareOverload(members []*member) {
	isBusy := slices.ContainsFunc(members, func(m *member) bool { return m.Node.Observed.IsUp() && m.Node.Observed.Facts.IsBusy() })
	for _, m := range members {
		m.Node.Observed.PeerIsBusy = isBusy
	}
}

func (m *member) serves() bool { return m.Node.Observed.Serves() }

func (m *member) mayServe() bool { return m.Node.Observed.MayServe() }

func (m *member) votes() bool { return m.Server != nil && isVoter(*m.Server) }

// hasLeader reports whether a member has answered a query. No number of processes shows that.
func (g *group) hasLeader() bool { return slices.ContainsFunc(g.serving, (*member).serves) }

func nodesOf(members []*member) []*analyze.Node {
	return lists.Map(members, func(m *member) *analyze.Node { return m.Node })
}

// maxReadingLag is the number of entries by which running members count as level, because they are read at different moments.
const maxReadingLag = 100

// lagsBehind reports whether a running member is behind another by more than the moments of reading explain.
func (m *member) lagsBehind(o *member) bool {
	return m.compare(o) < 0 && (!m.mayServe() || m.Node.Position.Index+maxReadingLag < o.Node.Position.Index)
}

// decideForServing replaces the verdict if the cluster serves.
func (g *group) decideForServing(up []*member) {
	bases := lists.Where(up, func(m *member) bool { return m.Best != nil })
	if len(bases) == 0 {
		return
	}
	base := slices.MaxFunc(bases, (*member).keepsMore)
	if base.leftOthers(g.members) { // the others still have the former membership
		return
	}
	g.serving, g.torn = up, nil
	g.markCatchingUp(base)
	level := lists.Where(up, func(m *member) bool { return !m.lagsBehind(base) && (!m.isMalformed() || base.isMalformed()) })
	g.verdict = analyze.Verdict{
		Decided: true, Recommended: base.name(), MostRecent: names(level), MostRecentStartable: g.verdict.MostRecentStartable, Missing: []string{},
		Reason: prose.Join(names(up)) + prose.Verb(len(up), " is", " are") + " running",
	}
}
