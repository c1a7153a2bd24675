package checks

import (
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/wesql/ondisk"
	"github.com/lastwrite/lastwrite/analyze/wesql/state"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// checkLag reports nodes that end before the newest one, and leaders that no longer
// have the entries which such a node needs next.
func checkLag(g *state.Group) (found check.Problems) {
	top := g.Top()
	if top == nil {
		return nil
	}
	for _, m := range g.Logs() {
		if m == top || state.Order(m, top) >= 0 || g.Fork(m, top) != nil || m.Layout == ondisk.LayoutStore {
			continue
		}
		lacks := top.Position().Index - m.Position().Index
		found = append(found, check.New("LWW018", m.Name, append(m.End(), top.End()...),
			"%s ends at %s and is missing %s that %s has. The rest of its log matches.",
			m.Name, prose.Entry(m.Position().Term, m.Position().Index), prose.Count(lacks, "entry"), top.Name))
		if top.Log.First > m.Position().Index+1 && top.Layout == ondisk.LayoutServer {
			found = append(found, cannotFeed(g, top, m))
		}
	}
	// Another node that is as new may lead instead, and its log may begin later.
	for _, other := range g.Servers() {
		if other == top || !slices.Contains(g.Verdict.MostRecent, other.Name) || other.Log.First <= top.Log.First {
			continue
		}
		for _, m := range g.Servers() {
			if m.Position().Index+1 < other.Log.First && state.Order(m, other) < 0 && g.Fork(m, other) == nil {
				found = append(found, cannotFeed(g, other, m))
			}
		}
	}
	return found
}

// cannotFeed reports that a leader lacks the entry that m needs next, and which nodes have it.
func cannotFeed(g *state.Group, leader, m *ondisk.Model) check.Problem {
	can := state.Names(lists.Where(g.Servers(), func(o *ondisk.Model) bool {
		return o != m && o.Log.First <= m.Position().Index+1 && o.Position().Index > m.Position().Index && o.Sound()
	}))
	help := prose.Either(len(can) > 0, fmt.Sprintf("%s can: let it lead first.", prose.Join(can)), "No analyzed log reaches back that far, so the node "+
		"must be rebuilt.")
	return check.New("LWW024", m.Name, append(m.End(), leader.End()...),
		"The log of %s starts at entry %s, so it cannot replicate to %s, which needs entry %s next. %s",
		leader.Name, prose.Number(leader.Log.First), m.Name, prose.Number(m.Position().Index+1), help)
}
