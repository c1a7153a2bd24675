package plans

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/cowsql/checks"
	"github.com/lastwrite/lastwrite/analyze/cowsql/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// offerStartWithoutMissing keeps a plain start open although members were not provided. A plan that changes files has to wait for them.
func offerStartWithoutMissing(g *state.Group, p *draft) {
	if !g.Verdict.Provisional || p.ID != "start" || p.Title.Opening() != "" {
		return
	}

	if removed := g.Called(lists.Where(g.RemovedVoters(), g.IsAbsent)); len(removed) > 0 {
		p.Kind, p.Sought = analyze.Wait, true
		p.Title.Lead = "A quorum recovery has left out " + prose.Join(removed) + ", which may be ahead: add any data that is left of " +
			prose.Verb(len(removed), "it", "them")
		p.Title.Condition = "If there is none"
		return
	}

	if !isIntactMajority(g, p) {
		return
	}
	missing := prose.Join(g.Called(g.Missing))
	p.NeedsOnlyMajority = true
	p.Title.Tell("A majority of the voters is intact, so " + missing + " can start later")
	if len(startRest(g)) == 0 {
		p.Title.After = []string{"start " + plan.NodeLabel(state.Names(lists.Where(g.Members, (*state.Member).TakesPart))...)}
	}

	// Only the missing log could show either.
	condition := "no member was restored from a backup or recovered alone"
	p.Premises = append(p.Premises, analyze.MembersPresent.Of("").Assumed(condition, checks.ReferenceEvidence(g)...).EndedBy("add the directory of "+missing))
}

// isIntactMajority reports whether the provided voters elect a leader that has every committed entry.
func isIntactMajority(g *state.Group, p *draft) bool {
	if g.Reference == nil || g.Unnamed > 0 || len(g.Verdict.Missing) != len(g.Missing) {
		return false
	}

	// After a recovery or a loss of entries, Raft's guarantee does not hold.
	isDoubted := slices.ContainsFunc(p.Premises, func(x analyze.Premise) bool { return !x.Holds() })
	if isDoubted || slices.ContainsFunc(g.Members, func(m *state.Member) bool { return checks.EndsWithRecovery(&g.Parting, m) }) {
		return false
	}

	intact := lists.Where(g.Members, func(m *state.Member) bool {
		mayLackEntries := m.Node.Position.Index == 0 || m.Problems.Has(check.MayBeAhead)
		return m.TakesPart() && m.Votes() && m.Node.Start.Outcome == analyze.Clean && !mayLackEntries
	})
	return len(intact) > g.Reference.Voters()/2
}
