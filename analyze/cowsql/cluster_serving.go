package cowsql

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
)

// servingMembers returns the running members of a cluster that has a leader: one of them answered a query, or a majority of the
// voters runs. It returns nil if the operator has to choose a history, or asks for a recovery.
func (g *parting) servingMembers() []*member {
	asksForRecovery := g.options.Choose != "" || len(g.options.Addresses)+len(g.options.Target) > 0
	asksForRecovery = asksForRecovery && !g.hasDumpAtRisk() || g.options.Database != nil // a recovery would begin with the stop
	up := lists.Where(g.members, func(m *member) bool {
		isPlausible := m.isInPlace() && (m.hasAnswered() || m.Load.starts()) // a daemon in a restart loop runs for a moment
		return m.Node.Observed.IsUp() && m.takesPart() && m.Wrong == "" && isPlausible
	})
	if len(up) == 0 || g.reference == nil || asksForRecovery || g.forkReason() != "" {
		return nil
	}
	voters := lists.Where(up, func(m *member) bool { return m.Server != nil && isVoter(*m.Server) && !m.Node.Observed.IsStalled() })
	if len(voters) <= g.reference.Voters()/2 && !slices.ContainsFunc(up, (*member).hasAnswered) {
		return nil
	}
	return up
}

func (m *member) hasAnswered() bool {
	return m.Node.Observed.Running && m.Node.Observed.State() == analyze.StateServing
}

// decideForServing replaces the verdict if the cluster serves. The running members were read at different moments, so none is behind another.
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
	g.verdict = analyze.Verdict{
		Decided: true, Recommended: base.name(), MostRecent: names(up), MostRecentStartable: g.verdict.MostRecentStartable, Missing: []string{},
		Reason: prose.Join(names(up)) + prose.Verb(len(up), " is", " are") + " running",
	}
}
