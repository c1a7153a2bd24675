package cowsql

import (
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/parse/cowsql"
)

// askForLost makes a plan begin with the file that would save what the plan gives
// up: a segment that is not in the copy of a lone member. Copies of a running server
// miss an open one that was closed when its turn came. Nobody knows how much that one
// held, so what is counted is not all.
func (g *group) askForLost(p analyze.Plan) analyze.Plan {
	w := g.member(p.Base)
	if len(g.members) > 1 || w == nil || len(p.Loses) == 0 {
		return p
	}
	file := w.lostSegment()
	if w.Log.Floating != "" && w.Log.Lost != "" {
		file = w.Log.Lost
		p.Unproven = fmt.Sprintf("at least %s, and everything that was in %s", prose.Count(lostEntries(&p), "entry"), file)
	}
	if file != "" {
		p.Sought = true
		beginTitle(&p, fmt.Sprintf("Segment %s is missing from the copy of %s. %s. "+
			"If the segment is permanently lost, ", file, nodeLabel(w.name()), lookOrCopyAgain))
	}
	return p
}

// lostSegment is the name of the closed segment that is not there and without which
// what comes after it cannot follow; "" if none is, or the file is there and damaged.
func (m *member) lostSegment() string {
	if m.Best == nil {
		return ""
	}
	first := m.Best.End + 1
	next := lists.First(m.Log.Stretches, func(s stretch) bool { return s.First >= first })
	there := slices.ContainsFunc(slices.Concat(m.Files, m.Moved), func(f *file) bool { return f.Name.First <= first && first <= f.Name.Last })
	if next.First <= first || there {
		return ""
	}
	return cowsql.ClosedName(first, next.First-1)
}
