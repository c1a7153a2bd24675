package state

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/cowsql/ondisk"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/internal/tiebreak"
	"github.com/lastwrite/lastwrite/analyze/rank"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/cowsql"
)

// proveIndexes uses other members to settle the indexes of open segments. The
// same entries at the same indexes take back a doubt. The same entries at
// other indexes show that one log lost a file before them: the one in
// which they are lower, since a lost file can only lower an index.
func (g *comparison) proveIndexes() {
	for _, m := range g.Members {
		for _, o := range g.Members {
			r := g.Relation(m, o)
			agree := r.Equal > 0 && len(r.Diffs) == 0 && r.To == min(m.Log.End, o.Log.End)
			switch {
			case m.IsRenumbered:
			case m.hasRenumberedTail(o, r):
				m.IsRenumbered, m.Log.EndsEarly = true, false
				m.Log.Floating = fmt.Sprintf("from index %s on, its entries are %s lower than on %s: a segment is missing",
					prose.Number(r.Diffs[0].First), prose.Count(uint64(-r.Tail), "index"), o.Name())
			case r.Shift < 0:
				m.Log.EndsEarly = false
				m.Log.Floating = fmt.Sprintf("every entry is %s lower than on %s, which has the same entries: "+
					"earlier entries are missing", prose.Count(uint64(-r.Shift), "index"), o.Name())
			case m.Log.Floating != "" && o.Log.Floating == "" && agree && o.hasFirstUnprovenEntry(m):
				m.Log.Floating, m.Log.EndsEarly = "", false
			}
		}
	}
}

// hasFirstUnprovenEntry reports whether m has the entry with which the unproven part of another log begins, at the same index.
// Equal entries before that say nothing about the open segments.
func (m *Member) hasFirstUnprovenEntry(other *Member) bool {
	_, unproven := other.numberedLog()
	if len(unproven) == 0 {
		return true
	}
	first := unproven[0]
	own, _, has := m.Log.At(first.First)
	return has && own.Same(first.At(first.First))
}

// Candidates are the members that can be continued from, each with the best directory
// that can be made of it.
func (g *Parting) Candidates() (out []*Member) {
	alone := len(g.Members) == 1
	for _, m := range g.Members {
		placed := m.candidate() && m.tier() < lost
		if !placed && !(alone && m.Node.Position.Index > 0) {
			continue
		}
		if best, ok := g.Mend(m); ok {
			m.Best = best
			out = append(out, m)
		}
	}
	return out
}

// Decide says who is most recent. torn is the best candidate if nobody can say which
// of two of its segments counts.
func (g *Parting) Decide(candidates []*Member) (v analyze.Verdict, torn *Member) {
	v = analyze.Verdict{MostRecent: []string{}, MostRecentStartable: g.startable(), Missing: g.notGiven()}
	v.Provisional = len(v.Missing) > 0
	if g.Unnamed > 0 && len(g.Missing) > g.Unnamed {
		v.Unidentified = len(g.Missing) - g.Unnamed
		v.OneOf = slices.Sorted(slices.Values(lists.Map(g.Missing, func(s cowsql.Server) string { return s.Address })))
	}
	if v.Reason = g.ForkReason(); v.Reason != "" {
		return v, nil
	}
	if len(candidates) == 0 {
		v.Reason = g.noCandidateReason()
		return v, nil
	}
	best := slices.MaxFunc(candidates, (*Member).KeepsMore)
	if v.Reason = g.unsettled(best); v.Reason != "" {
		return v, nil
	}
	if o, ok := g.undecidedTwice(best); ok {
		v.Reason = fmt.Sprintf("%s and %s on %s have different entries for the same indexes, and no other copy shows "+
			"which are valid", o.Kept, o.Left, best.Name())
		return v, best
	}
	winners := rank.Best(candidates, func(a, b *Member) int { return cmp.Or(a.KeepsMore(b), cmp.Compare(b.tier(), a.tier())) })
	v.Decided, v.MostRecent = true, Names(winners)
	v.Recommended = recommend(winners).Name()
	v.Reason = g.winReason(winners, candidates)
	return v, nil
}

// notGiven names what may be ahead of all that was given: voters, standbys, and files to which a
// link leads.
func (g *Register) notGiven() []string {
	out := lists.Map(g.Missing, func(s cowsql.Server) string { return s.Address })
	slices.Sort(out)
	if g.Unnamed > 0 && len(out) > 0 { // nobody knows which of them it is
		n := len(out) - g.Unnamed
		out = []string{fmt.Sprintf("%s%d of %s", prose.Verb(n, "", "the data of "), n, prose.Join(out))}
	}
	out = append(out, slices.Sorted(slices.Values(lists.Map(g.Standbys, func(s cowsql.Server) string { return s.Address })))...)
	if !g.RebuildsAllMembers() {
		out = append(out, Addresses(lists.Where(g.RemovedVoters(), g.IsAbsent))...)
	}
	for _, m := range g.Members {
		if m.Layout.Link != "" {
			out = append(out, fmt.Sprintf("%s of %s (a symlink target)", m.Layout.Link, m.Name()))
		}
	}
	return out
}

// startable applies the servers' own rule to the directories that start.
func (g *comparison) startable() []string {
	able := lists.Where(g.Members, func(m *Member) bool { return m.Load.Starts() && m.Node.Member != "no" && m.Copy == "" })
	return Names(rank.Best(able, func(a, b *Member) int {
		return cmp.Or(cmp.Compare(a.Load.LastTerm, b.Load.LastTerm), cmp.Compare(a.Load.LastIndex, b.Load.LastIndex))
	}))
}

// recommend breaks ties between members at the same position.
func recommend(winners []*Member) *Member { return slices.MinFunc(winners, preference) }

// preference orders a voter before a standby, a directory that starts as it is before
// one that must be repaired, then by the longer log and the member's identity.
func preference(a, b *Member) int {
	voter := func(m *Member) int { return rank.Int(m.Server == nil || m.Server.Role == cowsql.Voter) }
	ready := func(m *Member) int {
		return rank.Int(m.Node.Start.Outcome == analyze.Clean && !m.Problems.Has(check.Demoted))
	}
	founder := func(m *Member) int { return rank.Int(m.ID == ondisk.BootstrapID) } // it is the first member, like ID 1
	key := func(m *Member) tiebreak.Key { return tiebreak.KeyOf(m.Node.Identity, m.Host()) }
	return cmp.Or(
		voter(b)-voter(a),
		ready(b)-ready(a),
		cmp.Compare(a.Log.First, b.Log.First),
		founder(b)-founder(a),
		tiebreak.Compare(key(a), key(b)),
	)
}

// donor returns a member that holds the entry at index in the history of m.
func (g *Parting) donor(m *Member, index uint64) (*Member, bool) {
	o := lists.First(g.Members, func(o *Member) bool {
		r := g.Relation(m, o)
		_, _, has := o.Log.At(index)
		differs := slices.ContainsFunc(r.Diffs, func(d Span) bool { return d.First <= index+1 && index <= d.Last+1 })
		sameHistory := o.Branch == m.Branch && r.Equal > 0 && !differs
		return has && o != m && o.Wrong == "" && sameHistory
	})
	return o, o != nil
}

func Position(p analyze.Position) string { return prose.Entry(p.Term, p.Index) }

func (g *Parting) winReason(winners, candidates []*Member) string {
	w := winners[0]
	where := Position(w.Node.Position)
	names := lists.Map(winners, (*Member).Name)
	if rest := w.Node.Position.Index - min(w.Node.Position.Index, w.Best.End); rest > 0 {
		return fmt.Sprintf("%s can continue from index %s; its later entries, up to index %s, are not "+
			"contiguous with that", w.Name(), prose.Number(w.Best.End), prose.Number(w.Node.Position.Index))
	}
	text := fmt.Sprintf("%s %s the last entry (%s)", prose.Join(names), prose.Verb(len(names), "has", "have"), Position(w.Node.Position))
	behind := len(lists.Where(candidates, func(m *Member) bool { return m.Compare(w) < 0 }))
	if w.tier() == needy && len(w.Best.Donors) > 0 {
		text += ", and the other nodes have the entries that are missing in between"
	}
	for _, m := range candidates {
		if m.Node.Position.Index > w.Node.Position.Index {
			return text + fmt.Sprintf("; %s has a higher index under an older term", m.Name())
		}
	}
	if behind > 0 && len(candidates) > len(winners) {
		text += fmt.Sprintf("; no other copy reaches %s", where)
	}
	return text
}

func (g *Parting) noCandidateReason() string {
	for _, m := range g.Members {
		if m.Wrong != "" && len(g.Members) == 1 {
			return fmt.Sprintf("%s must not be trusted: %s", m.Name(), m.Wrong)
		}
	}
	if len(g.Members) == 1 {
		m := g.Members[0]
		if m.Layout.OldLog {
			return m.Name() + " has only the logs.db of LXD 3.14 or older, a format that lastwrite does not read"
		}
		if m.Node.Position.Index == 0 {
			return m.Name() + " has no data"
		}
		return fmt.Sprintf("%s cannot be repaired from its own files: required log entries are missing or damaged", m.Name())
	}
	return "no copy has a history without gaps, and the copies cannot be combined into one"
}
