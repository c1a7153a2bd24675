package galera

import (
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/internal/provider"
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
		if provider.IsMarkedSafe(m.State) {
			claim = append(claim, m)
		}
	}
	if len(g.usable()) > 0 && !ready && g.usable()[0].Backup == nil {
		arbitrators, last := g.arbitrators()
		why := "no node left the Primary Component last and cleanly"
		if last {
			why = fmt.Sprintf("the arbitrator %s was still a member when the last node left", prose.Join(arbitrators))
		}
		found = append(found, check.New("LWG004", "", g.usable()[0].stateEvidence(),
			"No node with complete data can be bootstrapped without an edit: %s. Set safe_to_bootstrap: 1 on the most advanced node only.", why))
	}
	if len(claim) > 1 {
		evidence := analyze.Gather(claim, func(m *model) []analyze.Evidence { return m.at(m.State.SafeField.Span, "1") })
		found = append(found, check.New("LWG017", "", evidence,
			"%s have safe_to_bootstrap: 1. A clean shutdown leaves only one such node, so they ran alone at different times, or a "+
				"file was edited.", prose.Join(names(claim))))
	}
	for _, m := range claim {
		switch {
		case g.verdict.Decided && !slices.Contains(g.verdict.MostRecent, m.name()):
			found = append(found, check.New("LWG018", m.name(), m.at(m.State.SafeField.Span, "1"),
				"safe_to_bootstrap is 1, but %s is at %s and %s is at %s. A bootstrap from this node succeeds and loses the transactions in between.",
				m.name(), m.reach(), g.verdict.Recommended, g.node(g.verdict.Recommended).reach()))
		case !m.clean() && m.View != nil && len(m.View.Members) == 1 && !m.contradicted():
			found = append(found, check.New("LWG019", m.name(), append(m.at(m.State.SafeField.Span, "1"), m.uncleanEvidence()...),
				"safe_to_bootstrap is 1 although the server did not stop cleanly: it was the only member of the Primary Component when it crashed."))
		}
	}
	return found
}
