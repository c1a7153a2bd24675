package galera

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze/internal/check"
)

// checkUnusableAhead reports a node that cannot be continued from, and whose state file or
// write-set cache shows transactions that no usable node has. The ranking ignores such a
// node, so an older one wins.
func checkUnusableAhead(g *group) (found check.Problems) {
	usable := g.usable()
	for _, m := range g.nodes {
		if len(usable) == 0 || m.isPrimary() || !m.hadOwnData() || slices.ContainsFunc(usable, func(o *model) bool { return g.hasAllWritesOf(o, m) }) {
			continue
		}
		found = append(found, check.New("LWG090", "", m.conditionEvidence(),
			"%s cannot be used (%s), and it may have committed transactions that no other node has. "+
				"Keep its directory, and look for its missing files before you continue.", m.name(), m.Why).
			On(m.name()).With(check.MayBeAhead|unusableAhead).LossUnknown(m.name()+" is unusable and may have been ahead"))
	}
	return found
}

// hasAllWritesOf reports whether o holds every transaction that the files of the unusable node m show.
func (g *group) hasAllWritesOf(o, m *model) bool {
	rejected := uint64(0)
	if m.Condition == inconsistent {
		rejected = 1 // the write set on which it lost the vote
	}
	if r := g.relation(m, o); m.UUID != o.UUID || r.A.Data()+r.AMay > rejected {
		return false
	}
	end, known := m.lastShownSeqno()
	if !known { // only a later view without it shows that it was behind
		_, name := m.self()
		view := o.lastView()
		return o.Span.Floor.Reaches(end) && name != "" && view != nil && !slices.ContainsFunc(view.Members, m.mayBe)
	}
	beyond := m.Cache.Tally(o.Span.Floor.FirstUnproven(), end)
	return beyond.Data()+beyond.Unknown <= rejected
}
