package checks

import (
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/cowsql/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// checkLosingSide reports the entries of a member that other logs prove wrong.
func checkLosingSide(g *state.Parting, m *state.Member) (found check.Problems) {
	lost := lists.Where(g.Forks, func(f state.Fork) bool { return f.Loser == m })
	for i, f := range lost {
		if slices.ContainsFunc(lost[:i], func(o state.Fork) bool { return same(f, o) }) {
			continue
		}
		p := forkProblem(g, f).On(m.Name())
		if f.Kind != state.Conflict { // raft truncates a conflicting tail by itself
			p = p.With(check.BlocksStart | check.NeedsResync | check.Diverges)
		}
		found = append(found, p)
	}
	return found
}

// checkUndecidedForks reports differences between two logs of which neither is proven
// wrong, once for each pair of sides.
func checkUndecidedForks(g *state.Group) (found check.Problems) {
	leads := g.LeadsSide()
	for _, f := range g.Forks {
		if f.Loser == nil && leads(f.A) && leads(f.B) {
			found = append(found, forkProblem(&g.Parting, f).With(check.Diverges).On(f.A.Name(), f.B.Name()))
		}
	}
	return found
}

// checkSettledDifferences reports the logs that differ although their databases are identical.
func checkSettledDifferences(g *state.Group) check.Problems {
	var involved []*state.Member
	var indexes []uint64
	var evidence []analyze.Evidence
	overwritten := ""
	for i, a := range g.Members {
		for _, b := range g.Members[i+1:] {
			for _, d := range g.Relation(a, b).Settled {
				if involved = append(involved, a, b); evidence == nil {
					evidence = append(a.EntryAt(d.First), b.EntryAt(d.First)...)
				}
				indexes = append(indexes, d.First, d.Last)
				if !state.IsSkip(a, b, d) && a.Log.CommandsIn(d.First, d.Last) > 0 && b.Log.CommandsIn(d.First, d.Last) > 0 {
					overwritten = fmt.Sprintf("%s and %s took different writes at %s, and those of one have been overwritten",
						a.Name(), b.Name(), prose.Range("index", d.First, d.Last))
				}
			}
		}
	}
	if len(involved) == 0 {
		return nil
	}

	members := state.Names(lists.Where(g.Members, func(m *state.Member) bool { return slices.Contains(involved, m) }))
	p := check.New("LWC102", "", evidence, "The logs of %s differ within %s, but later entries have overwritten those pages. "+
		"Their databases were compared page by page, and are identical.", prose.Join(members), prose.Range("index", slices.Min(indexes), slices.Max(indexes)))
	if overwritten != "" {
		p.Severity = analyze.Warning
		p.Detail += " " + prose.Sentence(overwritten) + ". To see them, run lastwrite extract --at with that index on each of the two."
		p = p.LossUnknown(overwritten).Earlier()
	}
	return check.Problems{p}
}

// same reports whether two forks tell the same of the same loser, so that one
// finding is enough.
func same(f state.Fork, o state.Fork) bool {
	return f.Loser != nil && f.Kind == o.Kind && f.Loser == o.Loser && f.Diff.First == o.Diff.First
}

// others names all members that differ from the loser of a fork.
func others(g *state.Parting, f state.Fork) string {
	return prose.Join(lists.Map(lists.Where(g.Forks, func(o state.Fork) bool { return same(f, o) }), func(o state.Fork) string {
		if o.Loser == o.A {
			return o.B.Name()
		}
		return o.A.Name()
	}))
}

func forkProblem(g *state.Parting, f state.Fork) check.Problem {
	a, b, d, others := f.A, f.B, f.Diff, others(g, f)
	evidence := append(a.EntryAt(d.First), b.EntryAt(d.First)...)
	switch f.Kind {
	case state.Conflict:
		n := f.Loser.Log.End - d.First + 1
		return check.New("LWC043", f.Loser.Name(), evidence,
			"It has %s (%s) from an old term, which the newer log of %s does not have. "+
				"The old entries were never committed, so clients saw a failure or no response. Raft discards them when the nodes run together. "+
				"A recovery from this node would revive them and lose the writes of %s.",
			prose.Count(n, "entry"), prose.Range("index", d.First, f.Loser.Log.End), others, others)
	case state.Divergence:
		if f.Loser != nil {
			return check.New("LWC041", f.Loser.Name(), evidence,
				"It differs from %s at %s, with the same terms, and matches again after that. "+
					"Neither Raft nor integrity_check detects this, but this node never received the other nodes' entries. This node is the wrong one: "+
					"%s. Do not continue from it; rebuild it from the others.", others, prose.Range("index", d.First, d.Last), f.Reason)
		}
		return check.New("LWC041", "", evidence,
			"%s and %s differ at %s, with the same terms, and match again after that. "+
				"Neither Raft nor integrity_check detects this, but one side never received the other's entries. "+
				"The files do not show which side is right.", a.Name(), b.Name(), prose.Range("index", d.First, d.Last))
	case state.SplitBrain:
		what := fmt.Sprintf("%s: %s, %s: %s", a.Name(), prose.Count(a.Log.CommandsIn(d.First, a.Log.End), "transaction"),
			b.Name(), prose.Count(b.Log.CommandsIn(d.First, b.Log.End), "transaction"))
		if f.Loser != nil {
			return check.New("LWC042", "", evidence,
				"%s and %s diverge at index %s. %s, so the other side wins. Writes since then: %s.",
				a.Name(), b.Name(), prose.Number(d.First), f.Reason, what)
		}
		if !f.IsOneTerm() {
			return check.New("LWC042", "", evidence,
				"%s and %s have the same history up to index %s, and entries of different terms from %s on. "+
					"Raft would discard those of the older term, but their log proves that they were committed: "+
					"the other side continued without them after a recovery or a restore. Writes since then: %s. "+
					"Choose a side, export the other with lastwrite extract, and merge by hand.",
				a.Name(), b.Name(), prose.Number(d.First-1), prose.Number(d.First), what)
		}
		return check.New("LWC042", "", evidence,
			"%s and %s have the same history up to index %s. From index %s on, their entries differ although the terms match. "+
				"They ran separately and both may have acknowledged writes, so Raft cannot choose. Writes since then: %s. "+
				"Choose a side, export the other with lastwrite extract, and merge by hand.",
			a.Name(), b.Name(), prose.Number(d.First-1), prose.Number(d.First), what)
	case state.OtherVoters:
		return check.New("LWC042", "", evidence,
			"%s and %s have both committed index %s, but only one of them has the change of members at that index. They ran separately and both "+
				"may have acknowledged writes. Their logs do not show where they diverged. Choose a side, export the other with lastwrite extract, and merge by hand.",
			a.Name(), b.Name(), prose.Number(d.First))
	default:
		return check.New("LWC044", "", evidence,
			"%s and %s list each other as members but share no entry in %s. One of them was reinstalled, or restored from another cluster.",
			a.Name(), b.Name(), prose.Range("index", d.First, d.Last))
	}
}
