package checks

import (
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/internal/provider"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// checkSafeToBootstrap compares the safe_to_bootstrap flags with the ranking.
func checkSafeToBootstrap(g *state.Group) (found check.Problems) {
	var claim []*state.Model
	ready := false
	for _, m := range g.Nodes {
		if !m.Condition.Usable() {
			continue
		}
		if o := m.Node.Start.Outcome; (o == analyze.Clean || o == analyze.Discards) && !m.NewHistory() && !m.Contradicted() {
			ready = true
		}
		if provider.IsMarkedSafe(m.State) {
			claim = append(claim, m)
		}
	}
	if len(g.Usable()) > 0 && !ready && g.Usable()[0].Backup == nil {
		arbitrators, last := g.Arbitrators()
		why := "no node left the Primary Component last and cleanly"
		if last {
			why = fmt.Sprintf("the arbitrator %s was still a member when the last node left", prose.Join(arbitrators))
		}
		found = append(found, check.New("LWG004", "", g.Usable()[0].StateEvidence(),
			"No node with complete data can be bootstrapped without an edit: %s. Set safe_to_bootstrap: 1 on the most advanced node only.", why))
	}
	if len(claim) > 1 {
		evidence := analyze.Gather(claim, func(m *state.Model) []analyze.Evidence { return m.At(m.State.SafeField.Span, "1") })
		found = append(found, check.New("LWG017", "", evidence,
			"%s have safe_to_bootstrap: 1. A clean shutdown leaves only one such node, so they ran alone at different times, or a "+
				"file was edited.", prose.Join(state.Names(claim))))
	}
	for _, m := range claim {
		switch {
		case g.Verdict.Decided && !slices.Contains(g.Verdict.MostRecent, m.Name()) && isOnlyDamaged(g, m):
			p := check.New("LWG018", m.Name(), m.At(m.State.SafeField.Span, "1"),
				"safe_to_bootstrap is 1, but tables of %s are damaged. A bootstrap from this node makes it the donor of the others.", m.Name())
			p.Title = "A damaged node has safe_to_bootstrap: 1"
			found = append(found, p)
		case g.Verdict.Decided && !slices.Contains(g.Verdict.MostRecent, m.Name()):
			found = append(found, check.New("LWG018", m.Name(), m.At(m.State.SafeField.Span, "1"),
				"safe_to_bootstrap is 1, but %s is at %s and %s is at %s. A bootstrap from this node succeeds and loses the transactions in between.",
				m.Name(), m.Reach(), g.Verdict.Recommended, g.Node(g.Verdict.Recommended).Reach()))
		case !m.Clean() && m.View != nil && len(m.View.Members) == 1 && !m.Contradicted():
			found = append(found, check.New("LWG019", m.Name(), append(m.At(m.State.SafeField.Span, "1"), uncleanEvidence(m)...),
				"safe_to_bootstrap is 1 although the server did not stop cleanly: it was the only member of the Primary Component when it crashed."))
		}
	}
	return found
}

// isOnlyDamaged reports whether a node has damaged tables, and is not behind the recommended one.
func isOnlyDamaged(g *state.Group, m *state.Model) bool {
	return m.HasDamagedTables() && m.Span.Floor.Covers(g.Node(g.Verdict.Recommended).Span.Ceiling)
}
