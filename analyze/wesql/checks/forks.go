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

// checkForks reports logs that diverge, and single entries that differ.
func checkForks(g *state.Group) (found check.Problems) {
	logs := g.Logs()
	seen := map[string]bool{} // a finding for each fork, not for each pair of nodes
	for i, a := range logs {
		for _, b := range logs[i+1:] {
			r := g.Relate(a, b)
			f := state.ForkOf(a, b, r)
			found = append(found, differingEntries(a, b, r, f, seen)...)
			if f == nil {
				continue
			}
			x, y := a.Position().History, b.Position().History
			if key := fmt.Sprint(min(x, y), max(x, y), f.Index); !seen[key] {
				seen[key] = true
				found = append(found, describeFork(g, a, b, f))
			}
		}
	}
	return found
}

func describeFork(g *state.Group, a, b *ondisk.Model, f *state.Fork) check.Problem {
	evidence := append(a.End(), b.End()...)
	if f.SameTerm != 0 {
		p := check.New("LWW020", "", evidence,
			"%s and %s match up to entry %s and diverge at %s; both wrote in term %d. A term has only one leader, so one of them was forced to lead. %s",
			a.Name, b.Name, prose.Number(f.Index-1), prose.Number(f.Index), f.SameTerm, only(g, a, b, f.Index))
		return p.With(check.Diverges).LossUnknown(fmt.Sprintf("%s and %s were written by two leaders at once", a.Name, b.Name))
	}
	loser, winner := a, b
	if state.Order(a, b) > 0 {
		loser, winner = b, a
	}
	if g.Loser(a, b, f) == nil {
		return check.New("LWW019", loser.Name, evidence,
			"The logs of %s and %s diverge at %s. A forced leader needs no majority, so the entries of both may have been committed. %s",
			a.Name, b.Name, prose.Number(f.Index), only(g, a, b, f.Index))
	}

	n := loser.Position().Index - f.Index + 1
	return check.New("LWW019", loser.Name, evidence,
		"%s has %d entries, %s to %s, that %s does not: the logs diverge at %s. "+
			"The other side ends in term %d, so these entries were never committed, and the node deletes them when it joins (truncate log, index: %s). "+
			"They exist only in this directory.",
		loser.Name, n, prose.Number(f.Index), prose.Number(loser.Position().Index), winner.Name, prose.Number(f.Index),
		winner.Position().Term, prose.Number(f.Index))
}

// only says what each side of a fork holds alone.
func only(g *state.Group, a, b *ondisk.Model, from uint64) string {
	return fmt.Sprintf("Only %s has its %s, and only %s has its %s.",
		a.Name, prose.Range("entry", from, a.Position().Index), b.Name, prose.Range("entry", from, b.Position().Index))
}

// differingEntries reports entries before any fork that have one term and two contents.
func differingEntries(a, b *ondisk.Model, r *state.Relation, f *state.Fork, seen map[string]bool) (found check.Problems) {
	var large, other []uint64
	for _, d := range r.Differences {
		switch {
		case d.Term == 0 || f != nil && d.Index >= f.Index:
		case a.Large[d.Index] || b.Large[d.Index]:
			large = append(large, d.Index)
		default:
			other = append(other, d.Index)
		}
	}
	evidence := append(a.End(), b.End()...)
	if key := fmt.Sprint("large ", large); len(large) > 0 && !seen[key] {
		seen[key] = true
		p := check.New("LWW022", "", evidence,
			"%s %s between %s and %s although all checksums are valid. Followers of some versions overwrite 4 bytes of large events and recompute the "+
				"checksum; the leader of that term has the correct data.",
			prose.Sentence(prose.Places("entry", large)),
			prose.Verb(len(large), "contains a large event and differs", "contain large events and differ"), a.Name, b.Name)
		found = append(found, p.LossUnknown(fmt.Sprintf("a row written by %s may be damaged on the followers (LWW022)", prose.Places("entry", large))))
	}
	if len(other) == 0 {
		return found
	}
	who := "it is unknown which is correct"
	bad := lists.Where([]*ondisk.Model{a, b}, func(m *ondisk.Model) bool { return slices.ContainsFunc(other, m.Explained) })
	if len(bad) > 0 {
		who = fmt.Sprintf("%s has a bad checksum there", prose.Join(state.Names(bad)))
	}
	key := fmt.Sprint(other, who)
	if seen[key] {
		return found
	}
	seen[key] = true
	p := check.New("LWW021", "", evidence,
		"%s %s the same term on %s and %s but different content; %s.",
		prose.Sentence(prose.Places("entry", other)), prose.Verb(len(other), "has", "have"), a.Name, b.Name, who)
	if slices.ContainsFunc(other, func(index uint64) bool { return !a.Explained(index) && !b.Explained(index) }) {
		return append(found, p.LossUnknown(fmt.Sprintf("%s and %s have different content in the same entry", a.Name, b.Name)))
	}
	return append(found, p.Harmless("a checksum identifies the damaged copy, which no plan keeps unrepaired"))
}
