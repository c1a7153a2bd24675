package wesql

import (
	"cmp"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/lists"
)

// A relation is what a comparison of two logs says.
type relation struct {
	Equal       uint64       // entries that are equal on both
	Different   uint64       // entries that are not
	Differences []difference // the first of these
	LastEqual   uint64       // highest index that is equal
	First, Last uint64       // the indexes that both hold, 0 if none
}

// common reports whether the logs hold an entry of the same index.
func (r *relation) common() bool { return r.Last != 0 }

// A difference is an index at which two logs hold different entries.
type difference struct {
	Index uint64
	Term  uint64 // of both entries, 0 if they have different ones
}

// maxDifferences is how many are kept of a pair.
const maxDifferences = 1024

// compareRuns holds two logs against each other, index by index.
func compareRuns(a, b []run) *relation {
	out := &relation{}
	for i, j := 0, 0; i < len(a) && j < len(b); {
		x, y := &a[i], &b[j]
		first, last := max(x.First, y.First), min(x.last(), y.last())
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
					d := difference{Index: n}
					if x.Term == y.Term {
						d.Term = x.Term
					}
					out.Differences = append(out.Differences, d)
				}
			}
		}
		if x.last() <= y.last() {
			i++
		} else {
			j++
		}
	}
	return out
}

// order compares two positions as an election does.
func order(a, b *model) int {
	p, q := a.position(), b.position()
	return cmp.Or(cmp.Compare(p.Term, q.Term), cmp.Compare(p.Index, q.Index))
}

// A fork is where two logs part for good.
type fork struct {
	Index    uint64
	SameTerm uint64 // a term in which both sides wrote different entries, 0 if none
}

// forkOf says where the logs of two nodes part. Differences with equal entries
// after them, and those explained by damage or by the server's own fault with
// large events, are no forks.
func forkOf(a, b *model, r *relation) *fork {
	i := slices.IndexFunc(r.Differences, func(d difference) bool {
		return d.Term == 0 || d.Index >= r.LastEqual && !a.explained(d.Index) && !b.explained(d.Index)
	})
	if i < 0 {
		return nil
	}
	f := &fork{Index: r.Differences[i].Index, SameTerm: r.Differences[i].Term}
	if f.SameTerm != 0 {
		return f
	}
	terms := a.termsFrom(f.Index)
	for _, t := range b.termsFrom(f.Index) {
		if slices.Contains(terms, t) {
			f.SameTerm = t
		}
	}
	return f
}

// loser is the side of a fork whose entries were never committed, nil if that is
// not proven. Who was forced to lead needed no majority, so that nothing follows
// from its term.
func (r *roster) loser(a, b *model, f *fork) *model {
	if f.SameTerm != 0 || a.forced() || b.forced() {
		return nil
	}

	lower := a
	if order(a, b) > 0 {
		lower = b
	}

	// The mark of a forced leader ends with its next change of members. What a majority has may be committed.
	holders := lists.Where(r.servers(), func(m *model) bool {
		return m.Node.Role != roleLearner && r.relate(m, lower).LastEqual >= f.Index
	})
	if lower.Layout == layoutServer && len(holders) > 1 && 2*len(holders) > len(lower.addresses()) {
		return nil
	}
	return lower
}

// mayHaveForked reports whether two servers have no entry to compare, and a sign of two histories: one was forced to
// lead, or the terms fall from the earlier log to the later one. Their positions then give no order.
func (r *roster) mayHaveForked(a, b *model) bool {
	compared := r.rows[[2]*model{a, b}]
	if compared == nil || compared.common() || len(a.runs) == 0 || len(b.runs) == 0 {
		return false
	}
	if a.log.Index > b.log.Index {
		a, b = b, a
	}

	// A third log may reach from the end of the one into the other.
	isBridged := slices.ContainsFunc(r.nodes, func(o *model) bool {
		return r.relate(a, o).LastEqual >= a.log.Index && r.relate(b, o).Equal > 0
	})
	areServers := a.Layout == layoutServer && b.Layout == layoutServer
	hasSign := a.forced() || b.forced() || a.log.Term > b.runs[0].Term
	return areServers && hasSign && !isBridged
}

// relate compares two logs. Of the copy that a plan makes of a node nothing is
// known.
func (r *roster) relate(a, b *model) *relation {
	return cmp.Or(r.rows[[2]*model{a, b}], &relation{})
}

// fork returns where the logs of two nodes part, nil if they do not.
func (r *roster) fork(a, b *model) *fork { return forkOf(a, b, r.relate(a, b)) }

// overtaken returns a node that holds entries which m wrote as the leader and
// has lost: its log was cut, and its tables may have them. nil: there is none.
func (r *roster) overtaken(m *model) *model {
	switch {
	case !m.log.InUse && !m.wroteLastTerm():
		return nil
	case m.wroteLastTerm() && len(m.Redo.Transactions) > 0 && len(m.unlogged()) == 0:
		return nil // InnoDB has committed nothing that the log lacks
	}
	return lists.First(r.servers(), func(o *model) bool {
		term, ok := o.termAt(m.log.Index + 1)
		return ok && term == m.log.Term && r.fork(m, o) == nil
	})
}
