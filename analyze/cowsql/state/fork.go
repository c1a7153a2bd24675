package state

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/cowsql/ondisk"
	"github.com/lastwrite/lastwrite/analyze/rank"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/cowsql"
)

// A forkKind says what a difference between two logs means.
type forkKind uint8

const (
	Conflict    forkKind = iota // a newer term refutes the tail of an older leader
	Divergence                  // equal entries follow: replicas that differ for ever
	SplitBrain                  // same term, other content, to the end
	unrelated                   // no equal entry at all
	OtherVoters                 // no entry to compare, but different committed configurations
)

// A Fork is a difference between two members' logs.
type Fork struct {
	Kind   forkKind
	A, B   *Member
	Diff   Span
	Loser  *Member // the one whose entries do not count, nil if undecided
	Reason prose.Text

	IsSpliced bool // one side has taken entries of the other after the fork
}

// Parted classifies every difference, and marks the members whose data must not be
// continued from. Members that are divided by an undecided difference are in
// different histories.
func (g Register) Parted() Parting {
	out := Parting{Register: g, Forks: g.findForks()}
	out.seatOtherSide()
	for _, m := range g.Members {
		m.Wrong, m.Conflict = out.wrong(m), out.refuted(m)
	}
	for i, branch := range rank.Branches(g.Members, out.Divided) {
		for _, m := range branch {
			m.Branch, m.Node.Position.History = i, historyID(i)
		}
	}
	return out
}

// wrong says why the data of a member must not be trusted, "" if it may.
func (g *Parting) wrong(m *Member) string {
	for _, f := range g.Forks {
		if f.Kind == SplitBrain && f.Loser == m {
			return f.Reason
		}
	}
	for _, f := range g.Forks {
		if f.Kind == Divergence && f.Loser == m {
			return fmt.Sprintf("entry %s differs: %s", prose.Number(f.Diff.First), f.Reason)
		}
	}
	return m.Log.Floating
}

// refuted returns the first index at which a newer term refutes the tail of a member,
// 0 if none does.
func (g *Parting) refuted(m *Member) (first uint64) {
	for _, f := range g.Forks {
		if f.Kind == Conflict && f.Loser == m {
			first = min(cmp.Or(first, f.Diff.First), f.Diff.First)
		}
	}
	return first
}

func historyID(branch int) string { return fmt.Sprintf("h%d", branch+1) }

// findForks returns every difference between two logs, whatever the roles of their members.
func (g *Register) findForks() (forks []Fork) {
	for i, a := range g.Members {
		for _, b := range g.Members[i+1:] {
			forks = append(forks, g.forksBetween(a, b)...)
		}
	}
	return slices.DeleteFunc(forks, g.isSettledElsewhere)
}

func (g *Register) forksBetween(a, b *Member) (forks []Fork) {
	if f, ok := g.separateClusters(a, b); ok {
		return []Fork{f}
	}
	r := g.Relation(a, b)
	switch {
	case a.IsSpare() && !a.knows(b) || b.IsSpare() && !b.knows(a): // its log is of the time before it joined
	case r.Shift != 0 || !r.Overlap(), a.IsRenumbered, b.IsRenumbered:
	case r.Equal == 0 && !a.IsSpare() && !b.IsSpare():
		forks = append(forks, Fork{Kind: unrelated, A: a, B: b, Diff: Span{r.From, r.To}})
	default:
		for n, d := range r.Diffs {
			forks = append(forks, g.classify(a, b, d, n == len(r.Diffs)-1 && d.Last == r.To))
		}
	}
	// The refuted tail of a spare stays where it is until a promotion truncates it.
	return lists.Where(forks, func(f Fork) bool { return f.Kind != Conflict || !f.Loser.IsSpare() })
}

func (f Fork) isSplitBrain() bool { return f.Kind == SplitBrain || f.Kind == OtherVoters }

func (g *Register) classify(a, b *Member, d Span, tail bool) Fork {
	if !tail {
		return g.diverged(a, b, d)
	}
	f := Fork{A: a, B: b, Diff: d}
	x, _, _ := a.Log.At(d.First)
	y, _, _ := b.Log.At(d.First)
	if x.Term != y.Term {
		f.Kind, f.Loser = Conflict, a
		if a.Compare(b) > 0 {
			f.Loser = b
		}
		if f.Loser.Committed() < d.First {
			return f
		}
		f.Loser = nil // no newer term refutes what was committed
	}
	f.Kind = SplitBrain
	// A branch without a single command holds nothing that could be lost.
	ca, cb := a.Log.CommandsIn(d.First, a.Log.End) > 0, b.Log.CommandsIn(d.First, b.Log.End) > 0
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
	f.Reason = fmt.Sprintf(why, f.Loser.Name(), prose.Number(index))
	return f
}

// acknowledged reports whether clients may have been told that what m holds from
// an index on is stored: a majority of the voters can hold it, counting those
// that were not given, or a recovery let the node go on alone.
func (g *Register) acknowledged(m *Member, index uint64) bool {
	if slices.ContainsFunc(m.Log.Artificial, func(a ondisk.Artificial) bool { return a.Sure && !a.Last && a.Index >= index }) {
		return true
	}
	if g.Reference == nil || len(g.Unidentified()) > 0 || m.Committed() >= index {
		return true
	}
	if !IsVoterIn(g.Reference, m.ID) && g.mayBeOnOwnMajority(m, index) {
		return true
	}
	d, _, _ := m.Log.At(index)
	return len(g.Holders(index, d))+len(g.Missing) > g.Reference.Voters()/2
}

// diverged decides who is wrong where equal entries follow a difference: the side that
// a majority of the voters does not hold, or that has an entry of a recovery where the
// others have data.
func (g *Register) diverged(a, b *Member, d Span) Fork {
	f := Fork{Kind: Divergence, A: a, B: b, Diff: d}
	voters := len(g.Members)
	if g.Reference != nil && g.Reference.Voters() > 0 {
		voters = g.Reference.Voters()
	}
	x, _, _ := a.Log.At(d.First)
	y, _, _ := b.Log.At(d.First)
	na, nb := g.Holders(d.First, x), g.Holders(d.First, y)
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

// Holders names the voters (or, without a configuration, the members) that
// hold exactly this entry at an index.
func (g *Register) Holders(index uint64, want ondisk.Digest) []string {
	return Names(lists.Where(g.Members, func(m *Member) bool {
		d, _, ok := m.Log.At(index)
		votes := m.Server == nil || IsVoter(*m.Server)
		return ok && d.Same(want) && votes && m.Copy == ""
	}))
}

func Names(list []*Member) []string { return lists.Map(list, (*Member).Name) }

func (g *Parting) Divided(a, b *Member) bool {
	return slices.ContainsFunc(g.Forks, func(f Fork) bool { return f.Kind != Conflict && f.Between(a, b) })
}

func (f Fork) Between(a, b *Member) bool { return f.A == a && f.B == b || f.A == b && f.B == a }

// ForkReason says why nobody can tell which side of a fork counts, "" if that is
// known of all.
func (g *Parting) ForkReason() string {
	for _, f := range g.Forks {
		switch {
		case f.Kind == Conflict || f.Loser != nil || !f.A.candidate() || !f.B.candidate():
		case f.Kind == unrelated:
			return fmt.Sprintf("%s and %s share no entry; you must choose one", f.A.Name(), f.B.Name())
		case f.Kind == OtherVoters:
			return fmt.Sprintf("%s and %s have run in separate clusters, with different members; you must choose a side", f.A.Name(), f.B.Name())
		case !f.IsOneTerm():
			return fmt.Sprintf("%s and %s have entries of different terms from index %s on, and those of the older term were committed; "+
				"you must choose a side",
				f.A.Name(), f.B.Name(), prose.Number(f.Diff.First))
		default:
			return fmt.Sprintf("%s and %s have different entries of the same term from index %s on; "+
				"both sides may have acknowledged writes, so you must choose one", f.A.Name(), f.B.Name(), prose.Number(f.Diff.First))
		}
	}
	return ""
}

func (g *Group) Histories() []analyze.History {
	// What is most recent comes before a copy that reaches as far and is damaged.
	wins := func(m *Member) int { return rank.Int(slices.Contains(g.Verdict.MostRecent, m.Name())) }
	better := func(a, b *Member) int { return cmp.Or(a.Compare(b), wins(a)-wins(b)) }
	var out []analyze.History
	for branch := 0; ; branch++ {
		own := lists.Where(g.Members, func(m *Member) bool { return m.Branch == branch })
		if len(own) == 0 {
			return out
		}
		nodes := lists.Where(g.Members, func(m *Member) bool {
			return m.Branch == branch || m.Branch == 0 && !slices.ContainsFunc(own, func(o *Member) bool { return g.Divided(m, o) })
		})
		out = append(out, analyze.History{ID: historyID(branch), Nodes: Names(nodes), Ranking: lists.Map(rank.Ranks(nodes, better), Names)})
	}
}

// Sides returns the members that can be continued from, by the side of the undecided
// forks that they are on. The first of each side reaches furthest. A member that ends
// before a fork is only behind, and counts for the first side that continues its log.
func (g *Parting) Sides() (out [][]*Member) {
	able := lists.Where(g.Members, func(m *Member) bool { return m.Best != nil })
	slices.SortStableFunc(able, func(a, b *Member) int {
		return cmp.Or(b.KeepsMore(a), cmp.Compare(a.tier(), b.tier()), preference(a, b))
	})
	for _, m := range able {
		if i := slices.IndexFunc(out, func(side []*Member) bool { return !g.Divided(side[0], m) }); i >= 0 {
			out[i] = append(out[i], m)
		} else {
			out = append(out, []*Member{m})
		}
	}
	return out
}

// LeadsSide returns a predicate for the members that reach furthest on their side, or
// are on none because they cannot be continued from as they are.
func (g *Parting) LeadsSide() func(*Member) bool {
	followers := analyze.Gather(g.Sides(), func(side []*Member) []*Member { return side[1:] })
	return func(m *Member) bool { return !slices.Contains(followers, m) }
}

// IsOneTerm reports whether both sides of a fork begin with entries of the same term.
func (f Fork) IsOneTerm() bool {
	x, _, _ := f.A.Log.At(f.Diff.First)
	y, _, _ := f.B.Log.At(f.Diff.First)
	return x.Term == y.Term
}
