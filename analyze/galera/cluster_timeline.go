package galera

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
)

func (g *group) timeline() []analyze.Moment {
	return merged(analyze.Gather(g.all, func(m *model) []analyze.Moment { return m.Log.MomentsOf(m.name()) }))
}

// parted is when two histories of one group began to differ: the first of their
// nodes saw a new configuration there, because a group that takes different writes
// has split before. It is "" if nothing tells, in the form of a Moment.
func (g *group) parted() string {
	first := ""
	for i, a := range g.nodes {
		for _, b := range g.nodes[i+1:] {
			r := g.relation(a, b)
			if !r.fork() || r.Open {
				continue
			}
			for _, m := range []*model{a, b} {
				if at := m.Log.ViewTime(r.Diverge); at != "" && (first == "" || at < first) {
					first = at
				}
			}
		}
	}
	return first
}

// merged puts the moments of all nodes in order, oldest first. What several of
// them saw is told once.
func merged(out []analyze.Moment) []analyze.Moment {
	analyze.SortMoments(out)
	seen := map[string]bool{}
	return slices.DeleteFunc(out, func(x analyze.Moment) bool {
		key := x.Node + x.Time + x.Text
		if x.Event == "view" { // each member sees it
			key = x.Text
		}
		again := seen[key]
		seen[key] = true
		return again
	})
}
