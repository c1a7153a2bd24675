package state

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/internal/bound"
	"github.com/lastwrite/lastwrite/analyze/rank"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/galera"
)

// A History is a group UUID, or one branch of it after a split brain.
type History struct {
	ID    string
	UUID  galera.UUID
	Nodes []*Model // an ancestor of several branches is in all of them
}

// FormHistories sorts the nodes by group UUID, and by branches where two of
// them committed different things.
func (g *Comparison) FormHistories() (out []History) {
	whole := lists.Where(g.Nodes, func(m *Model) bool { return !m.UUID.IsZero() && m.Condition != Incomplete && m.Twin == nil })
	for _, u := range lists.Distinct(whole, func(m *Model) galera.UUID { return m.UUID }) {
		members := lists.Where(whole, func(m *Model) bool { return m.UUID == u })
		branches := g.branches(members)
		for _, b := range branches {
			out = append(out, History{ID: b[0].HistoryName().String(), UUID: u, Nodes: b})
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
func (g *Comparison) branches(members []*Model) [][]*Model {
	ordered := slices.Clone(members)
	slices.SortStableFunc(ordered, func(a, b *Model) int { return -bound.CompareProven(g.Reach[a].Floor, g.Reach[b].Floor) })
	var out [][]*Model
	for _, m := range ordered {
		fits := false
		for i, b := range out {
			if !slices.ContainsFunc(b, func(o *Model) bool { return g.Conflict(m, o) }) {
				out[i], fits = append(b, m), true
			}
		}
		if !fits {
			out = append(out, []*Model{m})
			// Older nodes come later in the order; those of equal number that
			// agree with both are put into the new branch too.
			for _, o := range ordered {
				if o == m {
					break
				}
				last := len(out) - 1
				if !slices.ContainsFunc(out[last], func(x *Model) bool { return x == o || g.Conflict(o, x) }) && g.common(o, m) {
					out[last] = append(out[last], o)
				}
			}
		}
	}
	for _, b := range out {
		slices.SortFunc(b, func(x, y *Model) int { return cmp.Compare(x.Name(), y.Name()) })
	}
	slices.SortFunc(out, func(x, y []*Model) int { return cmp.Compare(x[0].Name(), y[0].Name()) })
	return out
}

// Conflict reports whether two nodes committed, or may have committed,
// different things.
func (g *Comparison) Conflict(a, b *Model) bool {
	r := g.Relation(a, b)
	return r.Fork() || r.MayFork()
}

// common reports whether a is certainly an ancestor of b.
func (g *Comparison) common(a, b *Model) bool {
	r := g.Relation(a, b)
	return r.Ancestry.isShown() && r.Diverge == 0 && !g.Reach[a].Floor.ProvesMoreThan(g.Reach[b].Floor)
}

// Furthest compares how far two nodes reach; positive if a is ahead. Where
// a position is known within bounds only, the highest seqno in its files counts first: what a node
// received just before it died, it mostly committed.
func (g *Comparison) Furthest(a, b *Model) int {
	x, y := g.Reach[a], g.Reach[b]
	return cmp.Or(cmp.Compare(x.Last(), y.Last()), bound.CompareProven(x.Floor, y.Floor), cmp.Compare(rank.Int(x.Exact()), rank.Int(y.Exact())))
}

func (g *Comparison) Ranking(h History) [][]string {
	list := slices.DeleteFunc(slices.Clone(h.Nodes), func(m *Model) bool { return !m.Condition.Usable() })
	slices.SortFunc(list, func(a, b *Model) int { return cmp.Compare(a.Name(), b.Name()) })
	return lists.Map(rank.Ranks(list, g.Furthest), Names)
}
