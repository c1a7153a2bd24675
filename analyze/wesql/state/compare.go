package state

import (
	"cmp"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/wesql/ondisk"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// A Relation is what a comparison of two logs says.
type Relation struct {
	Equal       uint64       // entries that are equal on both
	Different   uint64       // entries that are not
	Differences []Difference // the first of these
	LastEqual   uint64       // highest index that is equal
	First, Last uint64       // the indexes that both hold, 0 if none
}

// Common reports whether the logs hold an entry of the same index.
func (r *Relation) Common() bool { return r.Last != 0 }

// A Difference is an index at which two logs hold different entries.
type Difference struct {
	Index uint64
	Term  uint64 // of both entries, 0 if they have different ones
}

// maxDifferences is how many are kept of a pair.
const maxDifferences = 1024

// compareRuns holds two logs against each other, index by index.
func compareRuns(a, b []ondisk.Run) *Relation {
	out := &Relation{}
	for i, j := 0, 0; i < len(a) && j < len(b); {
		x, y := &a[i], &b[j]
		first, last := max(x.First, y.First), min(x.Last(), y.Last())
		if first <= last {
			if out.Last == 0 {
				out.First = first
			}
			out.Last = max(out.Last, last)
			for n := first; n <= last; n++ {
				if x.Term == y.Term && x.Digests[n-x.First] == y.Digests[n-y.First] {
					out.Equal++
					out.LastEqual = max(out.LastEqual, n)
					continue
				}
				out.Different++
				if len(out.Differences) < maxDifferences {
					d := Difference{Index: n}
					if x.Term == y.Term {
						d.Term = x.Term
					}
					out.Differences = append(out.Differences, d)
				}
			}
		}
		if x.Last() <= y.Last() {
			i++
		} else {
			j++
		}
	}
	return out
}

// Order compares two positions as an election does.
func Order(a, b *ondisk.Model) int {
	p, q := a.Position(), b.Position()
	return cmp.Or(cmp.Compare(p.Term, q.Term), cmp.Compare(p.Index, q.Index))
}

// A Fork is where two logs part for good.
type Fork struct {
	Index    uint64
	SameTerm uint64 // a term in which both sides wrote different entries, 0 if none
}

// ForkOf says where the logs of two nodes part. Differences with equal entries
// after them, and those explained by damage or by the server's own fault with
// large events, are no forks.
func ForkOf(a, b *ondisk.Model, r *Relation) *Fork {
	i := slices.IndexFunc(r.Differences, func(d Difference) bool {
		return d.Term == 0 || d.Index >= r.LastEqual && !a.Explained(d.Index) && !b.Explained(d.Index)
	})
	if i < 0 {
		return nil
	}
	f := &Fork{Index: r.Differences[i].Index, SameTerm: r.Differences[i].Term}
	if f.SameTerm != 0 {
		return f
	}
	terms := a.TermsFrom(f.Index)
	for _, t := range b.TermsFrom(f.Index) {
		if slices.Contains(terms, t) {
			f.SameTerm = t
		}
	}
	return f
}

// Loser is the side of a fork whose entries were never committed, nil if that is
// not proven. Who was forced to lead needed no majority, so that nothing follows
// from its term.
func (r *Roster) Loser(a, b *ondisk.Model, f *Fork) *ondisk.Model {
	if f.SameTerm != 0 || a.Forced() || b.Forced() {
		return nil
	}

	lower := a
	if Order(a, b) > 0 {
		lower = b
	}

	// The mark of a forced leader ends with its next change of members. What a majority has may be committed.
	holders := lists.Where(r.Servers(), func(m *ondisk.Model) bool {
		return m.Node.Role != ondisk.RoleLearner && r.Relate(m, lower).LastEqual >= f.Index
	})
	if lower.Layout == ondisk.LayoutServer && len(holders) > 1 && 2*len(holders) > len(lower.Addresses()) {
		return nil
	}
	return lower
}

// MayHaveForked reports whether two servers have no entry to compare, and a sign of two histories: one was forced to
// lead, or the terms fall from the earlier log to the later one. Their positions then give no order.
func (r *Roster) MayHaveForked(a, b *ondisk.Model) bool {
	compared := r.rows[[2]*ondisk.Model{a, b}]
	if compared == nil || compared.Common() || len(a.Runs) == 0 || len(b.Runs) == 0 {
		return false
	}
	if a.Log.Index > b.Log.Index {
		a, b = b, a
	}

	// A third log may reach from the end of the one into the other.
	isBridged := slices.ContainsFunc(r.Nodes, func(o *ondisk.Model) bool {
		return r.Relate(a, o).LastEqual >= a.Log.Index && r.Relate(b, o).Equal > 0
	})
	areServers := a.Layout == ondisk.LayoutServer && b.Layout == ondisk.LayoutServer
	hasSign := a.Forced() || b.Forced() || a.Log.Term > b.Runs[0].Term
	return areServers && hasSign && !isBridged
}

// Relate compares two logs. Of the copy that a plan makes of a node nothing is
// known.
func (r *Roster) Relate(a, b *ondisk.Model) *Relation {
	return cmp.Or(r.rows[[2]*ondisk.Model{a, b}], &Relation{})
}

// Fork returns where the logs of two nodes part, nil if they do not.
func (r *Roster) Fork(a, b *ondisk.Model) *Fork { return ForkOf(a, b, r.Relate(a, b)) }

// Overtaken returns a node that holds entries which m wrote as the leader and
// has lost: its log was cut, and its tables may have them. nil: there is none.
func (r *Roster) Overtaken(m *ondisk.Model) *ondisk.Model {
	switch {
	case !m.Log.InUse && !m.WroteLastTerm():
		return nil
	case m.WroteLastTerm() && len(m.Redo.Transactions) > 0 && len(m.Unlogged()) == 0:
		return nil // InnoDB has committed nothing that the log lacks
	}
	return lists.First(r.Servers(), func(o *ondisk.Model) bool {
		term, ok := o.TermAt(m.Log.Index + 1)
		return ok && term == m.Log.Term && r.Fork(m, o) == nil
	})
}
