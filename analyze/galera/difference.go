package galera

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/galera"
)

// Compare compares histories, positions and the write-set caches of two nodes,
// and says how each would join the other.
func (System) Compare(_ context.Context, x, y *analyze.Node, limit int) (*analyze.Difference, error) {
	a, b := x.Model.(*state.Model), y.Model.(*state.Model)
	for _, m := range []*state.Model{a, b} {
		if m.Arbitrator {
			return nil, fmt.Errorf("%s is an arbitrator: it has no data to compare", m.Node.Name)
		}
	}
	s := analyze.Section{Title: "Write-set caches", Noun: "seqno"}
	r := state.Compare(a, b)
	if !r.Overlap {
		r.Diverge = a.Forks[b.Name()]
	}
	switch {
	case a.UUID.IsZero() || b.UUID.IsZero():
		s.History, s.Reason = analyze.Foreign, "a node without a state UUID belongs to no history"
	case a.UUID != b.UUID:
		s.History, s.Reason = analyze.Foreign, "their state UUIDs differ"
	case !r.Overlap && a.Forks[b.Name()] > 0:
		s.History = analyze.Undecided
		s.Reason = fmt.Sprintf("they were in separate views from %s on, and their gcaches have no seqno in common", prose.Seqno(r.Diverge))
	case !r.Overlap:
		s.History, s.Reason = analyze.Apart, "they have the same state UUID, but their gcaches have no seqno in common: a split brain cannot be ruled out"
	case r.Fork():
		s.History, s.Reason = analyze.Forked, "each committed different write sets"
	case r.MayFork():
		s.History, s.Reason = analyze.Undecided, "they received different write sets, but it is not proven that both committed them"
	case r.Diverge > 0:
		s.History, s.Reason = analyze.OneHistory, fmt.Sprintf("they received different write sets from %s on, and one of them committed no data of its own", prose.Seqno(r.Diverge))
	default:
		s.History, s.Reason = analyze.OneHistory, "all write sets that are in both gcaches are identical"
	}
	if r.Overlap {
		s.Common, s.First = &analyze.Interval{First: r.From, Last: r.To}, r.Diverge
		s.Equal, s.Different = a.Cache.Index.Compare(b.Cache.Index, int64(r.From), int64(r.To))
		s.Unknown = r.To - r.From + 1 - s.Equal - s.Different
		s.Differences = differentWriteSets(a, b, r, limit)
	}
	if s.History != analyze.Foreign {
		s.OnlyA, s.OnlyB = only(a, b, r.Diverge), only(b, a, r.Diverge)
		sameEnd := a.Span.Exact() && b.Span.Exact() && a.Span.Ceiling == b.Span.Ceiling
		sameContent := s.First == 0 && len(s.OnlyA)+len(s.OnlyB) == 0
		s.Identical = s.History == analyze.OneHistory && sameEnd && sameContent
	}
	adoptConclusion(&s, a.Concluded[b])
	adoptRejections(&s, a, b)
	d := &analyze.Difference{A: side(a, b), B: side(b, a), Sections: []analyze.Section{s}}
	how := []string{describeJoin(a, b, &d.Facts, "a_joins_b"), describeJoin(b, a, &d.Facts, "b_joins_a")}
	if (s.History == analyze.Forked || s.History == analyze.Undecided) && slices.Contains(how, state.IST) {
		d.Facts.Add("silent_ist", true, "Galera compares only seqnos: such an IST succeeds, and the two nodes keep different rows.")
	}
	return d, nil
}

// side is what the files say of one node; other may know names that m does not.
func side(m *state.Model, other *state.Model) analyze.Side {
	s := analyze.Side{Name: m.Node.Name, Path: m.Node.Path}
	s.Facts.Add("position", m.Node.Position.Bound, "%s", describePosition(m))
	if c := m.Cache; c != nil && c.UUID == m.UUID && c.Index.Len() > 0 {
		s.Facts.Add("cache", fmt.Sprintf("%d-%d", c.Index.At(0).Seqno, c.Received()), "the gcache has %s", prose.Range("seqno", c.Index.At(0).Seqno, int64(c.Received())))
	}
	if m.View == nil {
		s.Facts.Add("gvwstate", "", "no saved primary view (gvwstate.dat)%s", prose.If(m.Clean(), ": it was shut down cleanly"))
		return s
	}
	members := lists.Map(m.View.Members, func(p galera.ViewMember) string { return processName(m, p.UUID, other) })
	text := fmt.Sprintf("saved primary view %d: %s", m.View.Seq, prose.Join(members))
	if m.View.Bootstrap {
		text += ", forced Primary with pc.bootstrap"
	}
	s.Facts.Add("gvwstate", m.View.Seq, "%s", text)
	return s
}

func describePosition(m *state.Model) string {
	s := m.Span
	switch {
	case s.Exact():
		return fmt.Sprintf("%s:%d", m.HistoryName(), s.Last())
	case s.Known && s.Ceiling.IsProven():
		return fmt.Sprintf("%s, %s", m.HistoryName(), s.Between())
	case s.Known:
		return fmt.Sprintf("%s, %s", m.HistoryName(), s.Floor)
	}
	return "no position"
}

// processName is the name of a process as either node knows it, or its UUID.
func processName(m *state.Model, u galera.UUID, other *state.Model) string {
	for _, x := range []*state.Model{m, other} {
		if own, name := x.Self(); !own.IsZero() && own.SameProcess(u) && name != "" {
			return name
		}
		if name := x.Named(u); name != "" {
			return name
		}
	}
	return u.String()
}

// differentWriteSets describes the first write sets with different content, all
// if limit is 0; of a fork only the first, as nothing after it is the same.
func differentWriteSets(a, b *state.Model, r state.Relation, limit int) (out []analyze.Pair) {
	if r.Fork() || r.MayFork() {
		limit = 1
	}
	for seqno := r.Diverge; seqno > 0 && seqno <= r.To && (limit == 0 || len(out) < limit); seqno++ {
		e, inA := a.Cache.At(seqno)
		f, inB := b.Cache.At(seqno)
		if inA && inB && e.Differs(f) {
			out = append(out, analyze.Pair{At: seqno, A: describeWriteSet(a, e, b), B: describeWriteSet(b, f, a)})
		}
	}
	return out
}

func describeWriteSet(m *state.Model, e galera.Entry, other *state.Model) string {
	out := fmt.Sprintf("%s, %s, digest %016x", state.KindOf(e), prose.Size(e.Size), e.Digest)
	if u, ok := m.Cache.Index.Source(e); ok {
		out += ", written on " + processName(m, u, other)
	}
	return out
}

// only itemises what m has and other does not. Histories can meet again after a difference, by an IST.
func only(m *state.Model, other *state.Model, difference uint64) (out []analyze.Only) {
	add := func(why, text string, first, last uint64) {
		if first > last {
			return
		}

		all := m.Cache.Tally(first, last)
		t := m.WithoutShared(all, other)
		more := sources(m, first, last, other)
		seqnos := prose.Range("seqno", first, last)
		if shared := all.Data() - t.Data(); shared > 0 {
			seqnos = "a part of " + seqnos
			more = append(more, fmt.Sprintf("not counted: %s that %s has too", prose.Count(shared, "transaction"), other.Name()))
		}

		out = append(out, analyze.Only{
			Interval: analyze.Interval{First: first, Last: last}, Why: why, Text: fmt.Sprintf(text, m.Node.Name, seqnos, other.Node.Name),
			Holds: analyze.Counts(analyze.Count{Noun: "transaction", N: t.Transactions}, analyze.Count{Noun: "schema change", N: t.Schema},
				analyze.Count{Noun: "view change", N: t.Views, IsOverhead: true},
				analyze.Count{Noun: "skipped write set", N: t.Skipped}, analyze.Count{Noun: "uncached seqno", N: t.Unknown},
				analyze.Count{Noun: "byte", N: t.Bytes, IsOverhead: true}),
			More: more,
		})
	}
	committed := func(first, last uint64) { add("committed", "only %[1]s committed %[2]s", first, last) }
	perhaps := func(first, last uint64) {
		add("perhaps", "%[1]s may have %[2]s, which %[3]s may be missing", first, last)
	}
	received := func(first, last uint64) {
		add("received", "only %[1]s received %[2]s, but did not commit it", first, last)
	}
	held := func(m *state.Model) uint64 {
		if m.Cache == nil || m.Cache.UUID != m.UUID {
			return 0
		}
		return m.Cache.Received()
	}
	lower, upper := m.Span.Floor.LastProven(), m.Span.Last()
	if !m.Span.Ceiling.IsProven() {
		upper = max(upper, held(m))
	}
	if !m.Span.Known {
		lower = 0
	}
	theirs := other.Span
	switch {
	case difference > 0:
		committed(difference, lower)
		perhaps(max(difference, lower+1), upper)
		received(max(difference, upper+1), held(m))
	case theirs.Ceiling.IsProven():
		perhaps(theirs.Floor.FirstUnproven(), min(lower, theirs.Last()))
		committed(theirs.Last()+1, lower)
		perhaps(max(lower, theirs.Last())+1, upper)
		received(max(upper, theirs.Last(), held(other))+1, held(m))
	default:
		perhaps(theirs.Floor.FirstUnproven(), upper)
	}
	return out
}

// sources says which nodes wrote the part of a run of the cache that other lacks, the busiest first.
func sources(m *state.Model, first, last uint64, other *state.Model) []string {
	if m.Cache == nil || last > ondisk.MaxSeqno {
		return nil
	}
	counts := map[string]int{}
	for e := range m.Cache.Index.Range(int64(first), int64(last)) {
		if u, ok := m.Cache.Index.Source(e); ok && !other.HasCommitted(e) {
			counts[processName(m, u, other)]++
		}
	}
	names := slices.SortedFunc(maps.Keys(counts), func(a, b string) int { return cmp.Or(counts[b]-counts[a], strings.Compare(a, b)) })
	return lists.Map(names, func(name string) string { return fmt.Sprintf("%d written on %s", counts[name], name) })
}

// describeJoin says how m would join donor, with the directories as they are
// and its recovered position passed on, and returns ist, sst or none.
func describeJoin(m *state.Model, donor *state.Model, facts *analyze.Facts, key string) string {
	joiner, to := m.Node.Name, donor.Node.Name
	if !donor.Condition.Usable() || !donor.Span.Known {
		facts.Add(key, "none", "%s cannot join %s, which is not a complete database with a position.", joiner, to)
		return "none"
	}
	switch j := m.JoinAsIs(donor); {
	case j.How == state.IST:
		facts.Add(key, state.IST, "%s would join %s by IST: %s, %s.", joiner, to, prose.Count(j.Events, "write set"), prose.Size(j.Bytes))
		return state.IST
	case j.Ahead > 0:
		facts.Add(key, state.SST, "%s would join %s by SST, a full copy: it is ahead of the donor by %s.", joiner, to, prose.Count(j.Ahead, "seqno"))
	default:
		facts.Add(key, state.SST, "%s would join %s by SST, a full copy: %s.", joiner, to, j.Why)
	}
	return state.SST
}
