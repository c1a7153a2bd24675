package wesql

import (
	"context"
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/wesql/ondisk"
	"github.com/lastwrite/lastwrite/analyze/wesql/state"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// Compare compares the consensus logs of two nodes, or of a node and an object
// store, and says what each would do with the other as its leader.
func (System) Compare(ctx context.Context, x, y *analyze.Node, limit int) (*analyze.Difference, error) {
	a, b := x.Model.(*ondisk.Model), y.Model.(*ondisk.Model)
	g, one := x.Judged.(*state.Group)
	other, two := y.Judged.(*state.Group)
	if !one || !two { // of a MySQL server that never was in a cluster
		return nil, fmt.Errorf("%s is a MySQL directory without a consensus log: there is nothing to compare", prose.Either(one, b.Name, a.Name))
	}
	d := &analyze.Difference{A: side(a), B: side(b)}
	s := analyze.Section{Title: "Consensus logs", Noun: "entry"}
	r := g.Relate(a, b)
	if g != other {
		s.History, s.Reason = analyze.Foreign, foreign(a, b, r)
		d.Sections = append(d.Sections, s)
		return d, nil
	}
	if r.Common() {
		s.Common = &analyze.Interval{First: r.First, Last: r.Last}
	}
	s.Equal, s.Different = r.Equal, r.Different
	f := state.ForkOf(a, b, r)
	s.History, s.Reason = classify(a, b, f, r)
	for i, p := range r.Differences {
		why := cause(a, b, f, p.Index)
		if i == 0 {
			s.First = p.Index
		}
		if limit == 0 || i < limit {
			s.Differences = append(s.Differences, analyze.Pair{At: p.Index, Why: why})
		}
		if why == "fork" { // nothing after it is the same
			break
		}
	}
	s.OnlyA, s.OnlyB = lacks(a, b, f), lacks(b, a, f)
	if err := a.Describe(ctx, s.OnlyA, s.Differences, func(p *analyze.Pair) *string { return &p.A }, limit); err != nil {
		return nil, err
	}
	if err := b.Describe(ctx, s.OnlyB, s.Differences, func(p *analyze.Pair) *string { return &p.B }, limit); err != nil {
		return nil, err
	}
	counts := func(o analyze.Only) bool { return o.Why != "purged" }
	sameEntries := state.Order(a, b) == 0 && !slices.ContainsFunc(slices.Concat(s.OnlyA, s.OnlyB), counts)
	allKept := x.Start.Discards == nil && y.Start.Discards == nil
	s.Identical = s.History == analyze.OneHistory && sameEntries && allKept
	d.Sections = append(d.Sections, s)
	if a.Auto.UUID != "" && a.Auto.UUID == b.Auto.UUID {
		d.Facts.Add("same_server", true, "Both have the same server_uuid: they are two copies of one node.")
	}
	follow(b, a, f, r, &d.Facts, "b_follows_a")
	follow(a, b, f, r, &d.Facts, "a_follows_b")
	elect(a, b, f, &d.Facts)
	return d, nil
}

// foreign says why two nodes were put into different clusters.
func foreign(a, b *ondisk.Model, r *state.Relation) string {
	p, q := a.RaftRows(), b.RaftRows()
	switch {
	case p != nil && q != nil && p.ClusterID != q.ClusterID:
		return fmt.Sprintf("their cluster IDs are %q and %q", p.ClusterID, q.ClusterID)
	case r.Common():
		return fmt.Sprintf("none of the %s that both have is identical", prose.Range("entry", r.First, r.Last))
	}
	return "their logs share no entry, and their member lists share no member"
}

func classify(a, b *ondisk.Model, f *state.Fork, r *state.Relation) (analyze.Relation, string) {
	has := func(why string) bool {
		return slices.ContainsFunc(r.Differences, func(d state.Difference) bool { return cause(a, b, f, d.Index) == why })
	}
	switch {
	case f != nil && f.SameTerm > 0:
		return analyze.Forked, fmt.Sprintf("both wrote different entries in term %d, so there were two leaders at once, and neither side is "+
			"merely behind", f.SameTerm)
	case f != nil && (a.Forced() || b.Forced()):
		return analyze.Forked, "one of them was forced to be the only member, so terms do not show which history is valid"
	case f != nil: // the side with the older term lost
		winner, lost := a, b
		if state.Order(a, b) <= 0 {
			winner, lost = b, a
		}
		return analyze.Forked, fmt.Sprintf("the log of %s continues to term %d, so the entries of %s from there on were "+
			"never committed, unless a leader was forced", winner.Name, winner.Position().Term, lost.Name)
	case a.Position().Bound == analyze.None:
		return analyze.Apart, a.Name + " has no entries"
	case b.Position().Bound == analyze.None:
		return analyze.Apart, b.Name + " has no entries"
	case !r.Common():
		return analyze.Apart, "the logs share no index: a fork cannot be ruled out"
	case has("unknown"):
		return analyze.Diverged, "identical entries follow, so term and index do not reveal the difference"
	case has("damage"):
		return analyze.Diverged, "there is a bad checksum where they differ"
	case r.Different > 0:
		return analyze.Diverged, "followers of some versions alter such large events, and all checksums are valid; " +
			"the leader of that term has the clients' data"
	}
	return analyze.OneHistory, "all entries that both have are identical"
}

// cause says why two entries of one index differ: fork, damage, large-event
// (followers of some versions change these), or unknown.
func cause(a, b *ondisk.Model, f *state.Fork, index uint64) string {
	bad := func(m *ondisk.Model) bool {
		return slices.ContainsFunc(m.Bad, func(e ondisk.BadEntry) bool { return e.Index == index })
	}
	switch {
	case bad(a) || bad(b):
		return "damage"
	case f != nil && index >= f.Index:
		return "fork"
	case a.Large[index] || b.Large[index]:
		return "large-event"
	}
	return "unknown"
}

func side(m *ondisk.Model) analyze.Side {
	s := analyze.Side{Name: m.Name, Path: m.Node.Path}
	n, p := m.Node, m.Position()
	s.Facts.Add("role", n.Role, "%s", map[string]string{ondisk.RoleData: "data node", ondisk.RoleLogger: "logger, without tables", ondisk.RoleLearner: "learner, without a vote", ondisk.RoleStore: "object store"}[n.Role])
	if p.Bound == analyze.None {
		s.Facts.Add("log", "", "no entries")
	} else {
		first := m.Log.First
		if m.Layout == ondisk.LayoutStore {
			first = m.Store.First
		}
		s.Facts.Add("log", fmt.Sprintf("%d-%d", first, p.Index), "%s, last term %d", prose.Range("entry", first, p.Index), p.Term)
	}
	if m.Forced() {
		s.Facts.Add("forced", true, "was forced to be the only member (raft_replication_force_single_mode)")
	}
	if n.Member == "no" && n.Role != ondisk.RoleStore {
		s.Facts.Add("member", "no", "is no longer a member of the cluster")
	}
	if m.Layout != ondisk.LayoutStore && 0 < m.Log.Complete && m.Log.Complete < p.Index {
		s.Facts.Add("last_complete_transaction", m.Log.Complete, "the last complete transaction ends with entry %s", prose.Number(m.Log.Complete))
	}
	for _, h := range m.Log.Holes {
		if h.First > 0 && h.Last >= h.First {
			s.Facts.Add("gap", fmt.Sprintf("%d-%d", h.First, h.Last), "its log is missing %s", prose.Range("entry", h.First, h.Last))
		} else {
			s.Facts.Add("gap", h.File, "its log is missing %s and its entries", h.File)
		}
	}
	if m.Log.BehindCount > 0 {
		s.Facts.Add("after_damage", fmt.Sprintf("%d-%d", m.Log.BehindFirst, m.Log.BehindLast), "%s follow damage; the server never reads them, and they "+
			"are not compared", prose.Range("entry", m.Log.BehindFirst, m.Log.BehindLast))
	}
	switch {
	case n.Start.Error != "":
		s.Facts.Add("start", n.Start.Outcome, "does not start: %s", n.Start.Error)
	case n.Start.Discards != nil:
		s.Facts.Add("start", n.Start.Outcome, "a start drops %s", prose.Range("entry", n.Start.Discards.From, n.Start.Discards.To))
	}
	tables(m, &s.Facts)
	if x := m.Store; x != nil && m.Layout == ondisk.LayoutStore {
		if f := x.Facts(); f.RebuildsTo != nil {
			s.Facts.Add("rebuilds_to", *f.RebuildsTo, "a data node that is rebuilt from it reaches entry %s", prose.Number(*f.RebuildsTo))
		} else if f.RebuildProblem != "" {
			s.Facts.Add("rebuilds_to", "", "no data node can be rebuilt from it: %s", f.RebuildProblem)
		}
	}
	return s
}

// tables says how far the tables are. A node that led keeps no position in
// them.
func tables(m *ondisk.Model, facts *analyze.Facts) {
	e := m.EngineFacts()
	if e == nil || m.Node.Role == ondisk.RoleLogger {
		return
	}
	last := m.Position().Index
	tell := func(format string, args ...any) {
		applied := uint64(0)
		if e.AppliedIndex != nil {
			applied = *e.AppliedIndex
		}
		facts.Add("applied_index", applied, format, args...)
	}
	switch {
	case e.Opens != nil && !*e.Opens && e.Error == m.Node.Start.Error:
	case e.Opens != nil && !*e.Opens:
		tell("its tables cannot be opened: %s", e.Error)
	case m.Problems.Has(ondisk.MissingCommits):
		tell("its tables have lost commits; do not use it as a source")
	case e.AppliedIndex == nil || *e.AppliedIndex == 0:
	case *e.AppliedIndex > last:
		tell("its tables are ahead of its log: they are at entry %s", prose.Number(*e.AppliedIndex))
	case *e.AppliedIndex == last:
		tell("its tables have applied the entire log")
	case e.AppliedExact:
		tell("its tables are at entry %s; a start applies the rest", prose.Number(*e.AppliedIndex))
	default:
		tell("its tables are at entry %s or later; a start applies the rest", prose.Number(*e.AppliedIndex))
	}
	for _, index := range e.Prepared {
		facts.Add("prepared", index, "entry %s is prepared, and neither committed nor rolled back", prose.Number(index))
	}
}

// lacks lists what a holds and b does not. From a fork on that is all.
func lacks(a, b *ondisk.Model, f *state.Fork) (out []analyze.Only) {
	add := func(first, last uint64, why, text string) {
		out = append(out, analyze.Only{Interval: analyze.Interval{First: first, Last: last}, Why: why,
			Text: fmt.Sprintf("only %s has %s ("+text+")", a.Name, prose.Range("entry", first, last), b.Name)})
	}
	own, theirs := a.Held(), b.Held()
	forked := analyze.Interval{}
	if f != nil {
		last := own[len(own)-1].Last
		forked = analyze.Interval{First: f.Index, Last: last}
		own = analyze.Without(own, []analyze.Interval{forked})
	}
	for _, s := range analyze.Without(own, theirs) {
		switch {
		case len(theirs) == 0 || s.First > theirs[len(theirs)-1].Last:
			add(s.First, s.Last, "behind", "the log of %s ends before that")
		case s.Last < theirs[0].First && !b.Headless():
			add(s.First, s.Last, "purged", "the log of %s starts after that")
		default:
			add(s.First, s.Last, "missing", "missing or unreadable in the log of %s")
		}
	}
	if f != nil && forked.First <= forked.Last {
		add(forked.First, forked.Last, "forked", "%s has different entries from there on, or none")
	}
	return out
}

// follow forecasts m following leader, with the directories as they are. The
// fact is one of nothing, appends, deletes, cannot, unknown.
func follow(m, leader *ondisk.Model, f *state.Fork, r *state.Relation, facts *analyze.Facts, key string) {
	p, q := m.Position(), leader.Position()
	switch {
	case m == leader, m.Layout == ondisk.LayoutStore:
		return
	case leader.Layout == ondisk.LayoutStore, leader.Node.Role == ondisk.RoleLearner, q.Bound == analyze.None: // it never leads
		return
	}
	tell := func(how, format string, args ...any) {
		facts.Add(key, how, "If %s leads, %s.", leader.Name, m.Name+" "+fmt.Sprintf(format, args...))
	}
	if f != nil && f.SameTerm != 0 {
		tell("unknown", "may keep its different entries: both wrote in term %d, and servers compare only terms", f.SameTerm)
		return
	}
	next := p.Index + 1 // the first entry that it needs
	if p.Bound == analyze.None {
		next = 1
	}
	if f != nil {
		next = f.Index
	}
	deletes := ""
	if from := min(next, q.Index+1); p.Bound != analyze.None && from <= p.Index {
		deletes = "DELETES its " + prose.Range("entry", from, p.Index)
	}
	hole := slices.IndexFunc(leader.Log.Holes, func(h ondisk.Hole) bool { return !h.Bridged && h.Last >= next && h.First <= q.Index && h.First > 0 })
	switch {
	case next > q.Index && r.Common() && deletes == "":
		tell("nothing", "changes nothing")
	case next > q.Index && r.Common():
		tell("deletes", "%s", deletes)
	case leader.Log.First > next:
		tell("cannot", "cannot follow: it needs entry %s next, but the leader's log starts at %s", prose.Number(next), prose.Number(leader.Log.First))
	case !r.Common() && p.Bound != analyze.None:
		tell("unknown", "behaves unpredictably: the logs share no index")
	case hole >= 0:
		tell("cannot", "cannot follow: the leader's log is missing %s", prose.Range("entry", leader.Log.Holes[hole].First, leader.Log.Holes[hole].Last))
	case deletes != "":
		tell("deletes", "%s and receives %s", deletes, prose.Range("entry", next, q.Index))
	default:
		tell("appends", "deletes nothing and receives %s", prose.Range("entry", next, q.Index))
	}
}

// elect says whom an election prefers: it looks at term and index alone.
func elect(a, b *ondisk.Model, f *state.Fork, facts *analyze.Facts) {
	for _, m := range []*ondisk.Model{a, b} {
		if m.Position().Bound == analyze.None || m.Node.Role != ondisk.RoleData && m.Node.Role != ondisk.RoleLogger {
			return
		}
	}
	but := prose.If(f != nil && (f.SameTerm != 0 || a.Forced() || b.Forced()), ", which does not show whose history is valid")
	switch n := state.Order(a, b); {
	case n > 0:
		facts.Add("election", "a", "An election between them prefers %s%s.", a.Name, but)
	case n < 0:
		facts.Add("election", "b", "An election between them prefers %s%s.", b.Name, but)
	default:
		facts.Add("election", "either", "An election between them may choose either.")
	}
}
