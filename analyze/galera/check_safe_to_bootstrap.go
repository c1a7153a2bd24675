package galera

import (
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/prose"
)

// checkSafeToBootstrap compares the safe_to_bootstrap flags with the ranking.
func checkSafeToBootstrap(g *group) (found check.Problems) {
	var claim []*model
	ready := false
	for _, m := range g.nodes {
		if !m.Condition.usable() {
			continue
		}
		if o := m.Node.Start.Outcome; (o == analyze.Clean || o == analyze.Discards) && !m.newHistory() && !m.contradicted() {
			ready = true
		}
		if m.State != nil && m.State.SafeField.Present && m.State.SafeToBootstrap {
			claim = append(claim, m)
		}
	}
	if len(g.usable()) > 0 && !ready && g.usable()[0].Backup == nil {
		arbitrators, last := g.arbitrators()
		why := "no node was the last one to leave the primary component cleanly"
		if last {
			why = fmt.Sprintf("the arbitrator %s was a member of the last view, and an arbitrator that leaves after the nodes keeps them from being the last", prose.Join(arbitrators))
		}
		found = append(found, check.New("LWG004", "", g.usable()[0].stateEvidence(),
			"No complete node can be bootstrapped with its history as it is: %s. "+
				"safe_to_bootstrap is set by hand on a copy of the right node, and only there.", why))
	}
	if len(claim) > 1 {
		evidence := analyze.Gather(claim, func(m *model) []analyze.Evidence { return m.at(m.State.SafeField.Span, "1") })
		found = append(found, check.New("LWG017", "", evidence,
			"%s have safe_to_bootstrap: 1. One orderly shutdown leaves one such node, so they were alone at different times, or somebody "+
				"edited a file.", prose.Join(names(claim))))
	}
	for _, m := range claim {
		switch {
		case g.verdict.Decided && !slices.Contains(g.verdict.MostRecent, m.name()):
			found = append(found, check.New("LWG018", m.name(), m.at(m.State.SafeField.Span, "1"),
				"safe_to_bootstrap is 1, but %s reaches %s and %s %s. A bootstrap from here succeeds and loses what lies between.",
				m.name(), m.reach(), g.verdict.Recommended, g.node(g.verdict.Recommended).reach()))
		case !m.clean() && m.View != nil && len(m.View.Members) == 1 && !m.contradicted():
			found = append(found, check.New("LWG019", m.name(), append(m.at(m.State.SafeField.Span, "1"), m.uncleanEvidence()...),
				"safe_to_bootstrap is 1 and the server did not stop cleanly: it was the only member of the primary component when it died."))
		}
	}
	return found
}
