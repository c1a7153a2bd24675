package galera

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/internal/bound"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/rank"
	"github.com/lastwrite/lastwrite/parse/galera"
)

// A history is a group UUID, or one branch of it after a split brain.
type history struct {
	ID    string
	UUID  galera.UUID
	Nodes []*model // an ancestor of several branches is in all of them
}

// formHistories sorts the nodes by group UUID, and by branches where two of
// them committed different things.
func (g *comparison) formHistories() (out []history) {
	whole := lists.Where(g.nodes, func(m *model) bool { return !m.UUID.IsZero() && m.Condition != incomplete && m.Twin == nil })
	for _, u := range lists.Distinct(whole, func(m *model) galera.UUID { return m.UUID }) {
		members := lists.Where(whole, func(m *model) bool { return m.UUID == u })
		branches := g.branches(members)
		for _, b := range branches {
			out = append(out, history{ID: b[0].historyName().String(), UUID: u, Nodes: b})
		}
	}

	total, number := map[string]int{}, map[string]int{} // by UUID: branches share one, and so do the histories under the zero UUID
	for _, h := range out {
		total[h.ID]++
	}
	for i, h := range out {
		if number[h.ID]++; total[h.ID] > 1 {
			out[i].ID = fmt.Sprintf("%s#%d", h.ID, number[h.ID])
		}
	}
	return out
}

// branches splits the nodes of one UUID so that none of a branch contradicts
// another one of it.
func (g *comparison) branches(members []*model) [][]*model {
	ordered := slices.Clone(members)
	slices.SortStableFunc(ordered, func(a, b *model) int { return -bound.CompareProven(g.reach[a].Floor, g.reach[b].Floor) })
	var out [][]*model
	for _, m := range ordered {
		fits := false
		for i, b := range out {
			if !slices.ContainsFunc(b, func(o *model) bool { return g.conflict(m, o) }) {
				out[i], fits = append(b, m), true
			}
		}
		if !fits {
			out = append(out, []*model{m})
			// Older nodes come later in the order; those of equal number that
			// agree with both are put into the new branch too.
			for _, o := range ordered {
				if o == m {
					break
				}
				last := len(out) - 1
				if !slices.ContainsFunc(out[last], func(x *model) bool { return x == o || g.conflict(o, x) }) && g.common(o, m) {
					out[last] = append(out[last], o)
				}
			}
		}
	}
	for _, b := range out {
		slices.SortFunc(b, func(x, y *model) int { return cmp.Compare(x.name(), y.name()) })
	}
	slices.SortFunc(out, func(x, y []*model) int { return cmp.Compare(x[0].name(), y[0].name()) })
	return out
}

// conflict reports whether two nodes committed, or may have committed,
// different things.
func (g *comparison) conflict(a, b *model) bool {
	r := g.relation(a, b)
	return r.fork() || r.mayFork()
}

// common reports whether a is certainly an ancestor of b.
func (g *comparison) common(a, b *model) bool {
	r := g.relation(a, b)
	return r.Ancestry.isShown() && r.Diverge == 0 && !g.reach[a].Floor.ProvesMoreThan(g.reach[b].Floor)
}

// furthest compares how far two nodes reach; positive if a is ahead. Where
// a position is known within bounds only, the highest seqno in its files counts first: what a node
// received just before it died, it mostly committed.
func (g *comparison) furthest(a, b *model) int {
	x, y := g.reach[a], g.reach[b]
	return cmp.Or(cmp.Compare(x.Last(), y.Last()), bound.CompareProven(x.Floor, y.Floor), cmp.Compare(rank.Int(x.Exact()), rank.Int(y.Exact())))
}

func (g *comparison) ranking(h history) [][]string {
	list := slices.DeleteFunc(slices.Clone(h.Nodes), func(m *model) bool { return !m.Condition.usable() })
	slices.SortFunc(list, func(a, b *model) int { return cmp.Compare(a.name(), b.name()) })
	return lists.Map(rank.Ranks(list, g.furthest), names)
}
