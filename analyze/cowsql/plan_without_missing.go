package cowsql

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
)

// offerStartWithoutMissing keeps a plain start open although members were not provided. A plan that changes files has to wait for them.
func (g *group) offerStartWithoutMissing(p *draft) {
	if !g.verdict.Provisional || p.ID != "start" || p.Title.Lead != "" {
		return
	}

	if removed := g.called(lists.Where(g.removedVoters(), g.isAbsent)); len(removed) > 0 {
		p.Kind, p.Sought = analyze.Wait, true
		p.Title.Lead = "A quorum recovery has left out " + prose.Join(removed) + ", which may be ahead: add any data that is left of " +
			prose.Verb(len(removed), "it", "them")
		p.Title.Condition = "If there is none"
		return
	}

	if !g.isIntactMajority(p) {
		return
	}
	missing := prose.Join(g.called(g.missing))
	p.NeedsOnlyMajority = true
	p.Title.Tell("A majority of the voters is intact, so " + missing + " can start later")
	if len(g.startRest()) == 0 {
		p.Title.After = []string{"start " + plan.NodeLabel(names(lists.Where(g.members, (*member).takesPart))...)}
	}

	// Only the missing log could show either.
	condition := "no member was restored from a backup or recovered alone"
	p.Premises = append(p.Premises, analyze.MembersPresent.Of("").Assumed(condition, g.referenceEvidence()...).EndedBy("add the directory of "+missing))
}

// isIntactMajority reports whether the provided voters elect a leader that has every committed entry.
func (g *group) isIntactMajority(p *draft) bool {
	if g.reference == nil || g.unnamed > 0 || len(g.verdict.Missing) != len(g.missing) {
		return false
	}

	// After a recovery or a loss of entries, Raft's guarantee does not hold.
	isDoubted := slices.ContainsFunc(p.Premises, func(x analyze.Premise) bool { return !x.Holds() })
	if isDoubted || slices.ContainsFunc(g.members, g.endsWithRecovery) {
		return false
	}

	intact := lists.Where(g.members, func(m *member) bool {
		mayLackEntries := m.Node.Position.Index == 0 || m.Problems.Has(check.MayBeAhead)
		return m.takesPart() && m.votes() && m.Node.Start.Outcome == analyze.Clean && !mayLackEntries
	})
	return len(intact) > g.reference.Voters()/2
}
