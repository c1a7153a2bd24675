package state

import (
	"cmp"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// FindTwins ends a choice in which one side has only data that the other has too. The smaller side gives way, since each of its nodes needs an SST.
// It runs after the node checks: a twin must be able to replace the node.
func (g *Comparison) FindTwins() {
	sideOf := func(m *Model) []*Model {
		return lists.Where(g.Usable(), func(o *Model) bool { return o == m || !g.areRivals(m, o) })
	}
	ordered := g.Usable()
	slices.SortStableFunc(ordered, func(a, b *Model) int { return cmp.Or(cmp.Compare(len(sideOf(a)), len(sideOf(b))), g.Prefer(b, a)) })

	for _, m := range ordered {
		if m.Twin != nil {
			continue
		}
		side := sideOf(m)
		others := lists.Where(g.Usable(), func(o *Model) bool { return !slices.Contains(side, o) && o.canStandInFor() })
		twins := lists.Map(side, func(own *Model) *Model {
			return lists.First(others, func(o *Model) bool { return g.Containment(own, o).Result == Contained })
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
func (m *Model) canStandInFor() bool {
	isInDoubt := func(p check.Problem) bool { return p.Impact.LossUnknown != "" || p.Has(check.NeedsResync) }
	return !m.Stuck() && !m.HasLostData() && !slices.ContainsFunc(m.Problems, isInDoubt)
}

// mustStayCandidate reports whether a node is needed although another has its data: the operator has chosen it, another node
// gives way to it, or a member of its last view was not provided and may have more.
func (g *Comparison) mustStayCandidate(m *Model) bool {
	if m.Name() == g.Options.Choose || slices.ContainsFunc(g.Nodes, func(o *Model) bool { return o.Twin == m }) {
		return true
	}
	if m.Clean() && m.SaysLast() || m.StoppedUnnamed() { // no view of the latter is known, so it would always stay
		return false
	}
	view := m.ViewAt(m.Span.Floor.LastProven())
	return view == nil || len(g.absentFrom(view)) > 0
}

// ExchangedCopies returns the copies that have each other's names. Names that are only shifted, or cloned with the option file,
// form no cycle. What was read on a host has that host's name, whatever its server calls itself.
func (g *Roster) ExchangedCopies() []*Model {
	copies := lists.Where(g.Nodes, func(m *Model) bool { return m.Node.Observed.Facts == nil && m.Backup == nil })
	namesake := map[*Model]*Model{}
	for _, m := range copies {
		_, name := m.Self()
		namesake[m] = lists.First(copies, func(o *Model) bool { return o != m && o.Name() == name })
	}
	return lists.Where(copies, func(m *Model) bool {
		next := m
		for range copies {
			if next = namesake[next]; next == m {
				return true
			}
		}
		return false
	})
}
