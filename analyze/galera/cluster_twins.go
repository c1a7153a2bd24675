package galera

import (
	"cmp"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/lists"
)

// findTwins ends a choice in which one side has only data that the other has too. The smaller side gives way, since each of its nodes needs an SST.
// It runs after the node checks: a twin must be able to replace the node.
func (g *comparison) findTwins() {
	sideOf := func(m *model) []*model {
		return lists.Where(g.usable(), func(o *model) bool { return o == m || !g.areRivals(m, o) })
	}
	ordered := g.usable()
	slices.SortStableFunc(ordered, func(a, b *model) int { return cmp.Or(cmp.Compare(len(sideOf(a)), len(sideOf(b))), g.prefer(b, a)) })

	for _, m := range ordered {
		if m.Twin != nil {
			continue
		}
		side := sideOf(m)
		others := lists.Where(g.usable(), func(o *model) bool { return !slices.Contains(side, o) && o.canStandInFor() })
		twins := lists.Map(side, func(own *model) *model {
			return lists.First(others, func(o *model) bool { return g.containment(own, o).Result == contained })
		})
		if slices.Contains(twins, nil) || slices.ContainsFunc(side, g.mustStayCandidate) {
			continue
		}
		for i, own := range side {
			own.Twin = twins[i]
		}
	}
}

// canStandInFor reports whether a plan can keep the node's data instead of an equal copy.
func (m *model) canStandInFor() bool {
	isInDoubt := func(p check.Problem) bool { return p.Impact.LossUnknown != "" || p.Has(check.NeedsResync) }
	return !m.stuck() && !m.hasLostData() && !slices.ContainsFunc(m.Problems, isInDoubt)
}

// mustStayCandidate reports whether a node is needed although another has its data: the operator has chosen it, another node
// gives way to it, or a member of its last view was not provided and may have more.
func (g *comparison) mustStayCandidate(m *model) bool {
	if m.name() == g.options.Choose || slices.ContainsFunc(g.nodes, func(o *model) bool { return o.Twin == m }) {
		return true
	}
	if m.clean() && m.saysLast() || m.stoppedUnnamed() { // no view of the latter is known, so it would always stay
		return false
	}
	view := m.viewAt(m.Span.Floor.LastProven())
	return view == nil || len(g.absentFrom(view)) > 0
}
