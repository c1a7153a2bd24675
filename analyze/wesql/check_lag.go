package wesql

import (
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
)

// checkLag reports nodes that end before the newest one, and leaders that no longer
// have the entries which such a node needs next.
func checkLag(g *group) (found check.Problems) {
	top := g.top()
	if top == nil {
		return nil
	}
	for _, m := range g.logs() {
		if m == top || order(m, top) >= 0 || g.fork(m, top) != nil || m.Layout == layoutStore {
			continue
		}
		lacks := top.position().Index - m.position().Index
		found = append(found, check.New("LWW018", m.Name, append(m.end(), top.end()...),
			"%s ends at %s and is missing %s that %s has. The rest of its log matches.",
			m.Name, prose.Entry(m.position().Term, m.position().Index), prose.Count(lacks, "entry"), top.Name))
		if top.log.First > m.position().Index+1 && top.Layout == layoutServer {
			found = append(found, g.cannotFeed(top, m))
		}
	}
	// Another node that is as new may lead instead, and its log may begin later.
	for _, other := range g.servers() {
		if other == top || !slices.Contains(g.verdict.MostRecent, other.Name) || other.log.First <= top.log.First {
			continue
		}
		for _, m := range g.servers() {
			if m.position().Index+1 < other.log.First && order(m, other) < 0 && g.fork(m, other) == nil {
				found = append(found, g.cannotFeed(other, m))
			}
		}
	}
	return found
}

// cannotFeed reports that a leader lacks the entry that m needs next, and which nodes have it.
func (g *group) cannotFeed(leader, m *model) check.Problem {
	can := names(lists.Where(g.servers(), func(o *model) bool {
		return o != m && o.log.First <= m.position().Index+1 && o.position().Index > m.position().Index && o.sound()
	}))
	help := prose.Either(len(can) > 0, fmt.Sprintf("%s can: let it lead first.", prose.Join(can)), "No analyzed log reaches back that far, so the node "+
		"must be rebuilt.")
	return check.New("LWW024", m.Name, append(m.end(), leader.end()...),
		"The log of %s starts at entry %s, so it cannot replicate to %s, which needs entry %s next. %s",
		leader.Name, prose.Number(leader.log.First), m.Name, prose.Number(m.position().Index+1), help)
}
