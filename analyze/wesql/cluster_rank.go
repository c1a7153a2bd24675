package wesql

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
)

func historyID(i int) string { return fmt.Sprintf("h%d", i+1) }

// counts reports whether a node's log may be called the most recent one: not
// damaged, without a hole, or ahead of all that are whole.
func (c *membership) counts(m *model) bool {
	if m.Layout == layoutStore {
		_, _, why := m.Store.usable()
		return len(m.Store.Missing) == 0 && len(m.Store.Wrong) == 0 && len(m.bad) == 0 || why == ""
	}
	return m.sound() && m.log.HasEntries && !m.Problems.Has(noTables|unranked)
}

// decide says who is most recent.
func (c *membership) decide() analyze.Verdict {
	v := analyze.Verdict{MostRecent: []string{}, MostRecentStartable: []string{}, Missing: c.missing()}
	v.Provisional = len(v.Missing) > 0 && !c.hasConfirmedLeader()
	logs := c.logs()
	if len(logs) == 0 {
		v.Reason = "none of the directories has consensus log entries"
		return v
	}
	v.MostRecentStartable = c.startable()
	counted, nobody := c.counted()
	if len(counted) == 0 {
		v.Reason = "every log is damaged or has a gap"
		return v
	}
	top := slices.MaxFunc(counted, order)
	for _, m := range logs {
		if order(m, top) > 0 && c.mendable(m) {
			top = m
		}
	}
	if v.Reason = c.open(top, counted); v.Reason != "" {
		return v
	}
	best := lists.Where(logs, func(m *model) bool {
		counts := m == top || c.counts(m)
		return order(m, top) == 0 && c.fork(m, top) == nil && counts && m.Layout != layoutStore
	})
	if len(best) == 0 {
		best = []*model{top}
	}
	v.Decided, v.MostRecent, v.Recommended = true, names(best), recommended(best).Name
	v.Reason = c.reason(top, best) + c.longer(top) + nobody
	return v
}

// counted returns the nodes whose logs may be called the most recent ones. If there
// are none, the logs can be ranked all the same where they are whole; nobody then
// says that no server could use their tables.
func (c *membership) counted() (out []*model, nobody string) {
	logs := c.logs()
	if out = lists.Where(logs, c.counts); len(out) > 0 {
		return out, ""
	}
	out = lists.Where(logs, func(m *model) bool { return m.Problems.Has(noTables) && m.sound() })
	if len(out) > 0 {
		nobody = "; no directory has usable tables"
	}
	if len(logs) == 1 && len(logs[0].log.Holes) == 0 {
		out = logs
	}
	return out, nobody
}

// longer names a log that goes on after the newest one and does not count, "" if
// there is none.
func (c *membership) longer(top *model) (text string) {
	for _, m := range c.logs() {
		if order(m, top) > 0 && !c.counts(m) {
			why := prose.Either(m.sound(), "its tables are unusable", "its log is damaged or has a gap")
			text = fmt.Sprintf("; %s continues to %s, but %s", m.Name, prose.Entry(m.position().Term, m.position().Index), why)
		}
	}
	return text
}

// open returns what keeps the newest log from being the answer, "" if nothing
// does: a term in which both sides of a fork wrote, or a node that was forced
// to lead alone.
func (c *membership) open(top *model, counted []*model) string {
	for _, m := range counted {
		if m == top {
			continue
		}
		if c.mayHaveForked(m, top) {
			return fmt.Sprintf("%s and %s may have had separate leaders, and their logs do not overlap: you must choose one", m.Name, top.Name)
		}
		f := c.fork(m, top)
		if f == nil {
			continue
		}
		switch {
		case f.SameTerm != 0:
			return fmt.Sprintf("%s and %s diverge at entry %s and both wrote in term %d, so there were two leaders at once: "+
				"you must choose one", m.Name, top.Name, prose.Number(f.Index), f.SameTerm)
		case m.forced() || top.forced():
			return fmt.Sprintf("%s and %s diverge at entry %s, and one of them was forced to be the only member: "+
				"you must choose one", m.Name, top.Name, prose.Number(f.Index))
		case c.loser(m, top, f) == nil:
			return fmt.Sprintf("%s and %s diverge at entry %s, and a majority has the entries of the earlier term: "+
				"you must choose one", m.Name, top.Name, prose.Number(f.Index))
		}
	}
	return ""
}

// mendable reports whether every damaged entry of a node is whole in
// another log, and nothing else is wrong with it.
func (r *roster) mendable(m *model) bool {
	return m.Problems.Has(corruptEntries) && !m.Problems.Has(logGap) &&
		!slices.ContainsFunc(m.bad, func(b badEntry) bool { return r.donor(m, b) == nil })
}

// donor returns a node whose log has the entry whole, on the same branch.
func (r *roster) donor(m *model, b badEntry) *model {
	return lists.First(r.nodes, func(o *model) bool {
		term, ok := o.termAt(b.Index)
		if !ok || term != b.Term || slices.ContainsFunc(o.bad, func(x badEntry) bool { return x.Index == b.Index }) {
			return false
		}
		return o != m && o.Layout != layoutStore && r.fork(m, o) == nil
	})
}

// startable is whom an election would call newest among the nodes that start
// as they are.
func (c *membership) startable() []string {
	able := lists.Where(c.logs(), func(m *model) bool {
		how := m.Node.Start.Outcome
		starts := how == analyze.Clean || how == analyze.Discards
		return m.Layout == layoutServer && m.Node.Member != "no" && !m.stripped && starts
	})
	return names(rank.Best(able, order))
}

// recommended chooses among equals: one whose engine is whole or can be made so, that
// starts, that is a member with tables, the longest log, the first by identity.
func recommended(best []*model) *model {
	return slices.MinFunc(best, func(a, b *model) int {
		without := func(e check.Effect) int { return rank.Int(a.Problems.Has(e)) - rank.Int(b.Problems.Has(e)) }
		return cmp.Or(
			without(missingCommits),
			without(check.BlocksStart),
			without(check.Demoted),
			rank.Int(a.Node.Start.Outcome != analyze.Clean)-rank.Int(b.Node.Start.Outcome != analyze.Clean),
			rank.Int(a.Node.Role != roleData)-rank.Int(b.Node.Role != roleData),
			cmp.Compare(a.log.First, b.log.First),
			rank.Int(!a.log.InUse)-rank.Int(!b.log.InUse),
			compareIdentities(a, b))
	})
}

func compareIdentities(a, b *model) int {
	return tiebreak.Compare(tiebreak.KeyOf(a.Node.Identity, a.host()), tiebreak.KeyOf(b.Node.Identity, b.host()))
}

func (c *membership) reason(top *model, best []*model) string {
	p := top.position()
	at := prose.Entry(p.Term, p.Index)
	switch {
	case top.Layout == layoutStore:
		return fmt.Sprintf("the archived log in %s reaches %s, ahead of every node's log", top.Name, at)
	case len(c.logs()) == 1:
		return fmt.Sprintf("%s has the only log that was provided; it ends at %s", best[0].Name, at)
	case len(best) == 1:
		return fmt.Sprintf("the log of %s ends at %s, ahead of all others", best[0].Name, at)
	}
	return fmt.Sprintf("the logs of %s end with the same entry: %s", prose.Join(names(best)), at)
}

func (r *roster) histories() []analyze.History {
	var out []analyze.History
	for i, b := range r.branches {
		out = append(out, analyze.History{ID: historyID(i), Nodes: names(b), Ranking: lists.Map(rank.Ranks(b, order), names)})
	}
	return out
}

// holder returns a node that has tables in smartengine, nil if there is none.
func (r *roster) holder() *model {
	return lists.First(r.servers(), func(m *model) bool { return m.Engine != nil && m.Engine.UserTables })
}
