package checks

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// checkUnusableAhead reports a node that cannot be continued from, and whose state file or
// write-set cache shows transactions that no usable node has. The ranking ignores such a
// node, so an older one wins.
func checkUnusableAhead(g *state.Group) (found check.Problems) {
	usable := g.Usable()
	for _, m := range g.Nodes {
		if len(usable) == 0 || m.IsPrimary() || !m.HadOwnData() || slices.ContainsFunc(usable, func(o *state.Model) bool { return HasAllWritesOf(g, o, m) }) {
			continue
		}
		if !slices.ContainsFunc(usable, func(o *state.Model) bool { return g.OwnWritesOfVotedOut(m, o) == 0 }) {
			found = append(found, ownBranchProblem(g, m, slices.MaxFunc(usable, g.Furthest)))
			continue
		}

		found = append(found, check.New("LWG090", "", m.ConditionEvidence(),
			"%s cannot be used (%s), and it may have committed transactions that no other node has. "+
				"Keep its directory, and look for its missing files before you continue.", m.Name(), m.Why).
			On(m.Name()).With(check.MayBeAhead|state.UnusableAhead).LossUnknown(m.Name()+" is unusable and may have been ahead"))
	}
	return found
}

// ownBranchProblem describes a voted-out node whose cache shows the transactions that only it has.
func ownBranchProblem(g *state.Group, m, other *state.Model) check.Problem {
	first := g.Relation(m, other).Diverge
	own := prose.Count(g.OwnWritesOfVotedOut(m, other), "transaction")
	how := "ran apart from the cluster"
	if view := m.ViewAt(first); view != nil && m.IsBootstrap(view) {
		how = "was bootstrapped beside the cluster"
	}

	rejoined := ""
	if shared := g.SharedAfterFork(m, other); shared > 0 {
		rejoined = " It then joined by IST, which compares only seqnos, and received " + prose.Count(shared, "transaction") + " that both have."
	}
	p := check.New("LWG090", "", append(m.EventEvidence(first), other.EventEvidence(first)...),
		"%s %s at %s, and committed %s that %s lacks.%s It cannot be used (%s). Save its transactions before it is emptied.",
		m.Name(), how, prose.Seqno(first), own, other.Name(), rejoined, m.Why)
	p.Title = "An unusable node has transactions of its own"
	p.Lead = m.Name() + " " + how + ", and committed " + own + " there."
	return p.On(m.Name()).With(check.MayBeAhead | state.UnusableAhead).LossUnknown(m.Name() + " is unusable and has transactions of its own")
}

// HasAllWritesOf reports whether o holds every transaction that the files of the unusable node m show.
// It leaves out those that a vote has rolled back: a plan lists them as a loss of their own.
func HasAllWritesOf(g *state.Group, o, m *state.Model) bool {
	if r := g.Relation(m, o); m.UUID != o.UUID || r.A.Data()+r.AMay > 0 {
		return false
	}
	end, known := m.LastShownSeqno()
	if !known { // only a later view without it shows that it was behind
		_, name := m.Self()
		view := o.LastView()
		return o.Span.Floor.Reaches(end) && name != "" && view != nil && !slices.ContainsFunc(view.Members, m.MayBe)
	}

	first := o.Span.Floor.FirstUnproven()
	voted := lists.Where(append(m.UnappliedSeqnos(), m.RejectedSeqnos()...), func(seqno uint64) bool {
		return first <= seqno && seqno <= end && m.Cache.Tally(seqno, seqno).MayHold()
	})
	beyond := m.Cache.Tally(first, end)
	return beyond.Data()+beyond.Unknown <= uint64(len(voted))
}
