package cowsql

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/internal/tiebreak"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/analyze/rank"
	"github.com/lastwrite/lastwrite/parse/cowsql"
)

// proveIndexes uses other members to settle the indexes of open segments. The
// same entries at the same indexes take back a doubt. The same entries at
// other indexes show that one log lost a file before them: the one in
// which they are lower, since a lost file can only lower an index.
func (g *comparison) proveIndexes() {
	for _, m := range g.members {
		for _, o := range g.members {
			r := g.relation(m, o)
			agree := r.Equal > 0 && len(r.Diffs) == 0 && r.To == min(m.Log.End, o.Log.End)
			switch {
			case m.IsRenumbered:
			case m.hasRenumberedTail(o, r):
				m.IsRenumbered, m.Log.EndsEarly = true, false
				m.Log.Floating = fmt.Sprintf("from index %s on, its entries are %s lower than on %s: a segment is missing",
					prose.Number(r.Diffs[0].First), prose.Count(uint64(-r.Tail), "index"), o.name())
			case r.Shift < 0:
				m.Log.EndsEarly = false
				m.Log.Floating = fmt.Sprintf("every entry is %s lower than on %s, which has the same entries: "+
					"earlier entries are missing", prose.Count(uint64(-r.Shift), "index"), o.name())
			case m.Log.Floating != "" && o.Log.Floating == "" && agree:
				m.Log.Floating, m.Log.EndsEarly = "", false
			}
		}
	}
}

// candidates are the members that can be continued from, each with the best directory
// that can be made of it.
func (g *parting) candidates() (out []*member) {
	alone := len(g.members) == 1
	for _, m := range g.members {
		placed := m.candidate() && m.tier() < lost
		if !placed && !(alone && m.Node.Position.Index > 0) {
			continue
		}
		if best, ok := g.mend(m); ok {
			m.Best = best
			out = append(out, m)
		}
	}
	return out
}

// decide says who is most recent. torn is the best candidate if nobody can say which
// of two of its segments counts.
func (g *parting) decide(candidates []*member) (v analyze.Verdict, torn *member) {
	v = analyze.Verdict{MostRecent: []string{}, MostRecentStartable: g.startable(), Missing: g.notGiven()}
	v.Provisional = len(v.Missing) > 0
	if g.unnamed > 0 && len(g.missing) > g.unnamed {
		v.Unidentified = len(g.missing) - g.unnamed
		v.OneOf = slices.Sorted(slices.Values(lists.Map(g.missing, func(s cowsql.Server) string { return s.Address })))
	}
	if v.Reason = g.forkReason(); v.Reason != "" {
		return v, nil
	}
	if len(candidates) == 0 {
		v.Reason = g.noCandidateReason()
		return v, nil
	}
	best := slices.MaxFunc(candidates, (*member).keepsMore)
	if v.Reason = g.unsettled(best); v.Reason != "" {
		return v, nil
	}
	if o, ok := g.undecidedTwice(best); ok {
		v.Reason = fmt.Sprintf("%s and %s on %s have different entries for the same indexes, and no other copy shows "+
			"which are valid", o.Kept, o.Left, best.name())
		return v, best
	}
	winners := rank.Best(candidates, func(a, b *member) int { return cmp.Or(a.keepsMore(b), cmp.Compare(b.tier(), a.tier())) })
	v.Decided, v.MostRecent = true, names(winners)
	v.Recommended = recommend(winners).name()
	v.Reason = g.winReason(winners, candidates)
	return v, nil
}

// notGiven names what may be ahead of all that was given: voters, standbys, and files to which a
// link leads.
func (g *register) notGiven() []string {
	out := lists.Map(g.missing, func(s cowsql.Server) string { return s.Address })
	slices.Sort(out)
	if g.unnamed > 0 && len(out) > 0 { // nobody knows which of them it is
		n := len(out) - g.unnamed
		out = []string{fmt.Sprintf("%s%d of %s", prose.Verb(n, "", "the data of "), n, prose.Join(out))}
	}
	out = append(out, slices.Sorted(slices.Values(lists.Map(g.standbys, func(s cowsql.Server) string { return s.Address })))...)
	if !g.rebuildsAllMembers() {
		out = append(out, addresses(lists.Where(g.removedVoters(), g.isAbsent))...)
	}
	for _, m := range g.members {
		if m.Layout.Link != "" {
			out = append(out, fmt.Sprintf("%s of %s (a symlink target)", m.Layout.Link, m.name()))
		}
	}
	return out
}

// startable applies the servers' own rule to the directories that start.
func (g *comparison) startable() []string {
	able := lists.Where(g.members, func(m *member) bool { return m.Load.starts() && m.Node.Member != "no" && m.Copy == "" })
	return names(rank.Best(able, func(a, b *member) int {
		return cmp.Or(cmp.Compare(a.Load.LastTerm, b.Load.LastTerm), cmp.Compare(a.Load.LastIndex, b.Load.LastIndex))
	}))
}

// recommend breaks ties between members at the same position.
func recommend(winners []*member) *member { return slices.MinFunc(winners, preference) }

// preference orders a voter before a standby, a directory that starts as it is before
// one that must be repaired, then by the longer log and the member's identity.
func preference(a, b *member) int {
	voter := func(m *member) int { return rank.Int(m.Server == nil || m.Server.Role == cowsql.Voter) }
	ready := func(m *member) int {
		return rank.Int(m.Node.Start.Outcome == analyze.Clean && !m.Problems.Has(check.Demoted))
	}
	founder := func(m *member) int { return rank.Int(m.ID == bootstrapID) } // it is the first member, like ID 1
	key := func(m *member) tiebreak.Key { return tiebreak.KeyOf(m.Node.Identity, m.host()) }
	return cmp.Or(
		voter(b)-voter(a),
		ready(b)-ready(a),
		cmp.Compare(a.Log.First, b.Log.First),
		founder(b)-founder(a),
		tiebreak.Compare(key(a), key(b)),
	)
}

// donor returns a member that holds the entry at index in the history of m.
func (g *parting) donor(m *member, index uint64) (*member, bool) {
	o := lists.First(g.members, func(o *member) bool {
		r := g.relation(m, o)
		_, _, has := o.Log.at(index)
		differs := slices.ContainsFunc(r.Diffs, func(d span) bool { return d.First <= index+1 && index <= d.Last+1 })
		sameHistory := o.Branch == m.Branch && r.Equal > 0 && !differs
		return has && o != m && o.Wrong == "" && sameHistory
	})
	return o, o != nil
}

func position(p analyze.Position) string { return prose.Entry(p.Term, p.Index) }

func (g *parting) winReason(winners, candidates []*member) string {
	w := winners[0]
	where := position(w.Node.Position)
	names := lists.Map(winners, (*member).name)
	if rest := w.Node.Position.Index - min(w.Node.Position.Index, w.Best.End); rest > 0 {
		return fmt.Sprintf("%s can continue from index %s; its later entries, up to index %s, are not "+
			"contiguous with that", w.name(), prose.Number(w.Best.End), prose.Number(w.Node.Position.Index))
	}
	text := fmt.Sprintf("%s %s the last entry (%s)", prose.Join(names), prose.Verb(len(names), "has", "have"), position(w.Node.Position))
	behind := len(lists.Where(candidates, func(m *member) bool { return m.compare(w) < 0 }))
	if w.tier() == needy && len(w.Best.Donors) > 0 {
		text += ", and the other nodes have the entries that are missing in between"
	}
	for _, m := range candidates {
		if m.Node.Position.Index > w.Node.Position.Index {
			return text + fmt.Sprintf("; %s has a higher index under an older term", m.name())
		}
	}
	if behind > 0 && len(candidates) > len(winners) {
		text += fmt.Sprintf("; no other copy reaches %s", where)
	}
	return text
}

func (g *parting) noCandidateReason() string {
	for _, m := range g.members {
		if m.Wrong != "" && len(g.members) == 1 {
			return fmt.Sprintf("%s must not be trusted: %s", m.name(), m.Wrong)
		}
	}
	if len(g.members) == 1 {
		m := g.members[0]
		if m.Layout.OldLog {
			return m.name() + " has only the logs.db of LXD 3.14 or older, a format that lastwrite does not read"
		}
		if m.Node.Position.Index == 0 {
			return m.name() + " has no data"
		}
		return fmt.Sprintf("%s cannot be repaired from its own files: required log entries are missing or damaged", m.name())
	}
	return "no copy has a history without gaps, and the copies cannot be combined into one"
}
