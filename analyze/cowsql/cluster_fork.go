package cowsql

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/analyze/rank"
	"github.com/lastwrite/lastwrite/parse/cowsql"
)

// A forkKind says what a difference between two logs means.
type forkKind uint8

const (
	conflict    forkKind = iota // a newer term refutes the tail of an older leader
	divergence                  // equal entries follow: replicas that differ for ever
	splitBrain                  // same term, other content, to the end
	unrelated                   // no equal entry at all
	otherVoters                 // no entry to compare, but different committed configurations
)

// A fork is a difference between two members' logs.
type fork struct {
	Kind   forkKind
	A, B   *member
	Diff   span
	Loser  *member // the one whose entries do not count, nil if undecided
	Reason string

	IsSpliced bool // one side has taken entries of the other after the fork
}

// parted classifies every difference, and marks the members whose data must not be
// continued from. Members that are divided by an undecided difference are in
// different histories.
func (g register) parted() parting {
	out := parting{register: g, forks: g.findForks()}
	out.seatOtherSide()
	for _, m := range g.members {
		m.Wrong, m.Conflict = out.wrong(m), out.refuted(m)
	}
	for i, branch := range rank.Branches(g.members, out.divided) {
		for _, m := range branch {
			m.Branch, m.Node.Position.History = i, historyID(i)
		}
	}
	return out
}

// wrong says why the data of a member must not be trusted, "" if it may.
func (g *parting) wrong(m *member) string {
	for _, f := range g.forks {
		if f.Kind == splitBrain && f.Loser == m {
			return f.Reason
		}
	}
	for _, f := range g.forks {
		if f.Kind == divergence && f.Loser == m {
			return fmt.Sprintf("entry %s differs: %s", prose.Number(f.Diff.First), f.Reason)
		}
	}
	return m.Log.Floating
}

// refuted returns the first index at which a newer term refutes the tail of a member,
// 0 if none does.
func (g *parting) refuted(m *member) (first uint64) {
	for _, f := range g.forks {
		if f.Kind == conflict && f.Loser == m {
			first = min(cmp.Or(first, f.Diff.First), f.Diff.First)
		}
	}
	return first
}

func historyID(branch int) string { return fmt.Sprintf("h%d", branch+1) }

// findForks returns every difference between two logs, whatever the roles of their members.
func (g *register) findForks() (forks []fork) {
	for i, a := range g.members {
		for _, b := range g.members[i+1:] {
			forks = append(forks, g.forksBetween(a, b)...)
		}
	}
	return slices.DeleteFunc(forks, g.isSettledElsewhere)
}

func (g *register) forksBetween(a, b *member) (forks []fork) {
	if f, ok := g.separateClusters(a, b); ok {
		return []fork{f}
	}
	r := g.relation(a, b)
	switch {
	case a.isSpare() && !a.knows(b) || b.isSpare() && !b.knows(a): // its log is of the time before it joined
	case r.Shift != 0 || !r.overlap(), a.IsRenumbered, b.IsRenumbered:
	case r.Equal == 0 && !a.isSpare() && !b.isSpare():
		forks = append(forks, fork{Kind: unrelated, A: a, B: b, Diff: span{r.From, r.To}})
	default:
		for n, d := range r.Diffs {
			forks = append(forks, g.classify(a, b, d, n == len(r.Diffs)-1 && d.Last == r.To))
		}
	}
	// The refuted tail of a spare stays where it is until a promotion truncates it.
	return lists.Where(forks, func(f fork) bool { return f.Kind != conflict || !f.Loser.isSpare() })
}

func (f fork) isSplitBrain() bool { return f.Kind == splitBrain || f.Kind == otherVoters }

func (g *register) classify(a, b *member, d span, tail bool) fork {
	if !tail {
		return g.diverged(a, b, d)
	}
	f := fork{A: a, B: b, Diff: d}
	x, _, _ := a.Log.at(d.First)
	y, _, _ := b.Log.at(d.First)
	if x.Term != y.Term {
		f.Kind, f.Loser = conflict, a
		if a.compare(b) > 0 {
			f.Loser = b
		}
		if f.Loser.committed() < d.First {
			return f
		}
		f.Loser = nil // no newer term refutes what was committed
	}
	f.Kind = splitBrain
	// A branch without a single command holds nothing that could be lost.
	ca, cb := a.Log.commandsIn(d.First, a.Log.End) > 0, b.Log.commandsIn(d.First, b.Log.End) > 0
	why := "%s has no data after index %s"
	index := d.First - 1
	if ca == cb {
		ca, cb = g.acknowledged(a, d.First), g.acknowledged(b, d.First)
		why, index = "no majority can have stored the entries of %s from index %s on, so no client received an acknowledgement", d.First
	}
	switch {
	case ca == cb:
		return f
	case ca:
		f.Loser = b
	default:
		f.Loser = a
	}
	f.Reason = fmt.Sprintf(why, f.Loser.name(), prose.Number(index))
	return f
}

// acknowledged reports whether clients may have been told that what m holds from
// an index on is stored: a majority of the voters can hold it, counting those
// that were not given, or a recovery let the node go on alone.
func (g *register) acknowledged(m *member, index uint64) bool {
	if slices.ContainsFunc(m.Log.Artificial, func(a artificial) bool { return a.Sure && !a.Last && a.Index >= index }) {
		return true
	}
	if g.reference == nil || len(g.unidentified()) > 0 || m.committed() >= index {
		return true
	}
	if !isVoterIn(g.reference, m.ID) && g.mayBeOnOwnMajority(m, index) {
		return true
	}
	d, _, _ := m.Log.at(index)
	return len(g.holders(index, d))+len(g.missing) > g.reference.Voters()/2
}

// diverged decides who is wrong where equal entries follow a difference: the side that
// a majority of the voters does not hold, or that has an entry of a recovery where the
// others have data.
func (g *register) diverged(a, b *member, d span) fork {
	f := fork{Kind: divergence, A: a, B: b, Diff: d}
	voters := len(g.members)
	if g.reference != nil && g.reference.Voters() > 0 {
		voters = g.reference.Voters()
	}
	x, _, _ := a.Log.at(d.First)
	y, _, _ := b.Log.at(d.First)
	na, nb := g.holders(d.First, x), g.holders(d.First, y)
	const recovered = "it has a recovery entry where the others have data"
	const uncommitted = "it has kept an uncommitted transaction where the leader had its recovery entry"
	switch {
	case len(na)*2 > voters && wonWithRecoveryEntry(a, b, d.First):
		f.Loser, f.Reason = b, uncommitted
	case len(nb)*2 > voters && wonWithRecoveryEntry(b, a, d.First):
		f.Loser, f.Reason = a, uncommitted
	case x.Type == cowsql.Change && y.Type == cowsql.Command:
		f.Loser, f.Reason = a, recovered
	case y.Type == cowsql.Change && x.Type == cowsql.Command:
		f.Loser, f.Reason = b, recovered
	case len(na)*2 > voters && len(na) > len(nb):
		f.Loser, f.Reason = b, strings.Join(na, ", ")+" agree and are a majority"
	case len(nb)*2 > voters && len(nb) > len(na):
		f.Loser, f.Reason = a, strings.Join(nb, ", ")+" agree and are a majority"
	}
	return f
}

// holders names the voters (or, without a configuration, the members) that
// hold exactly this entry at an index.
func (g *register) holders(index uint64, want digest) []string {
	return names(lists.Where(g.members, func(m *member) bool {
		d, _, ok := m.Log.at(index)
		votes := m.Server == nil || isVoter(*m.Server)
		return ok && d.same(want) && votes && m.Copy == ""
	}))
}

func names(list []*member) []string { return lists.Map(list, (*member).name) }

func (g *parting) divided(a, b *member) bool {
	return slices.ContainsFunc(g.forks, func(f fork) bool { return f.Kind != conflict && f.between(a, b) })
}

func (f fork) between(a, b *member) bool { return f.A == a && f.B == b || f.A == b && f.B == a }

// forkReason says why nobody can tell which side of a fork counts, "" if that is
// known of all.
func (g *parting) forkReason() string {
	for _, f := range g.forks {
		switch {
		case f.Kind == conflict || f.Loser != nil || !f.A.candidate() || !f.B.candidate():
		case f.Kind == unrelated:
			return fmt.Sprintf("%s and %s share no entry; you must choose one", f.A.name(), f.B.name())
		case f.Kind == otherVoters:
			return fmt.Sprintf("%s and %s have run in separate clusters, with different members; you must choose a side", f.A.name(), f.B.name())
		case !f.isOneTerm():
			return fmt.Sprintf("%s and %s have entries of different terms from index %s on, and those of the older term were committed; "+
				"you must choose a side",
				f.A.name(), f.B.name(), prose.Number(f.Diff.First))
		default:
			return fmt.Sprintf("%s and %s have different entries of the same term from index %s on; "+
				"both sides may have acknowledged writes, so you must choose one", f.A.name(), f.B.name(), prose.Number(f.Diff.First))
		}
	}
	return ""
}

func (g *group) histories() []analyze.History {
	// What is most recent comes before a copy that reaches as far and is damaged.
	wins := func(m *member) int { return rank.Int(slices.Contains(g.verdict.MostRecent, m.name())) }
	better := func(a, b *member) int { return cmp.Or(a.compare(b), wins(a)-wins(b)) }
	var out []analyze.History
	for branch := 0; ; branch++ {
		own := lists.Where(g.members, func(m *member) bool { return m.Branch == branch })
		if len(own) == 0 {
			return out
		}
		nodes := lists.Where(g.members, func(m *member) bool {
			return m.Branch == branch || m.Branch == 0 && !slices.ContainsFunc(own, func(o *member) bool { return g.divided(m, o) })
		})
		out = append(out, analyze.History{ID: historyID(branch), Nodes: names(nodes), Ranking: lists.Map(rank.Ranks(nodes, better), names)})
	}
}

// sides returns the members that can be continued from, by the side of the undecided
// forks that they are on. The first of each side reaches furthest. A member that ends
// before a fork is only behind, and counts for the first side that continues its log.
func (g *parting) sides() (out [][]*member) {
	able := lists.Where(g.members, func(m *member) bool { return m.Best != nil })
	slices.SortStableFunc(able, func(a, b *member) int {
		return cmp.Or(b.keepsMore(a), cmp.Compare(a.tier(), b.tier()), preference(a, b))
	})
	for _, m := range able {
		if i := slices.IndexFunc(out, func(side []*member) bool { return !g.divided(side[0], m) }); i >= 0 {
			out[i] = append(out[i], m)
		} else {
			out = append(out, []*member{m})
		}
	}
	return out
}

// leadsSide returns a predicate for the members that reach furthest on their side, or
// are on none because they cannot be continued from as they are.
func (g *parting) leadsSide() func(*member) bool {
	followers := analyze.Gather(g.sides(), func(side []*member) []*member { return side[1:] })
	return func(m *member) bool { return !slices.Contains(followers, m) }
}

// isOneTerm reports whether both sides of a fork begin with entries of the same term.
func (f fork) isOneTerm() bool {
	x, _, _ := f.A.Log.at(f.Diff.First)
	y, _, _ := f.B.Log.at(f.Diff.First)
	return x.Term == y.Term
}
