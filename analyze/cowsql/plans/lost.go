package plans

import (
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/cowsql/ondisk"
	"github.com/lastwrite/lastwrite/analyze/cowsql/state"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/cowsql"
)

// withMissingSegment makes a plan begin with the file that would save what the plan gives
// up: a segment that is not in the copy of a lone member. Copies of a running server
// miss an open one that was closed when its turn came. Nobody knows how much that one
// held, so what is counted is not all.
func withMissingSegment(g *state.Group, p plan.Draft) plan.Draft {
	w := g.Member(p.Base)
	if len(g.Members) > 1 || w == nil || len(p.KnownLosses()) == 0 {
		return p
	}
	file := lostSegment(w)
	if w.Log.Floating != "" && w.Log.Lost != "" {
		file = w.Log.Lost
		p.Doubts = append(p.Doubts, fmt.Sprintf("at least %s, and everything that was in %s", prose.Count(lostEntries(&p), "entry"), file))
	}
	if file != "" {
		p.Sought = true
		p.Title.SetOpening(lookOrCopyAgain(file))
		p.Title.TellMissing("Part of the database's history is missing from the copy of " + plan.NodeLabel(w.Name()))
		p.Title.Condition = "If the file is permanently lost"
	}
	return p
}

// lostSegment is the name of the closed segment that is not there and without which
// what comes after it cannot follow; "" if none is, or the file is there and damaged.
func lostSegment(m *state.Member) string {
	if m.Best == nil {
		return ""
	}
	first := m.Best.End + 1
	next := lists.First(m.Log.Stretches, func(s ondisk.Stretch) bool { return s.First >= first })
	there := slices.ContainsFunc(slices.Concat(m.Files, m.Moved), func(f *ondisk.File) bool {
		return f.Name.First <= first && first <= f.Name.Last && !f.IsGivenUp
	})
	if next.First <= first || there || isInTornOpenSegment(m, first) {
		return ""
	}
	for _, x := range m.Log.Holes {
		if x.First <= first && first <= x.Last && x.File == "" { // a snapshot has the first entries of the segment
			first = x.First
		}
	}
	return cowsql.ClosedName(first, next.First-1)
}

// isInTornOpenSegment reports whether the damage of an open segment has destroyed an entry. The name of that file has no indexes.
func isInTornOpenSegment(m *state.Member, index uint64) bool {
	damaged := lists.First(m.Log.Holes, func(x ondisk.Hole) bool { return x.First <= index && index <= x.Last }).File
	return slices.ContainsFunc(m.Open, func(f *ondisk.File) bool { return f.Name.File == damaged })
}
