package state

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/internal/tiebreak"
	"github.com/lastwrite/lastwrite/analyze/rank"
	"github.com/lastwrite/lastwrite/analyze/wesql/ondisk"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

func historyID(i int) string { return fmt.Sprintf("h%d", i+1) }

// counts reports whether a node's log may be called the most recent one: not
// damaged, without a hole, or ahead of all that are whole.
func (c *Membership) counts(m *ondisk.Model) bool {
	if m.Layout == ondisk.LayoutStore {
		_, _, why := m.Store.Usable()
		return len(m.Store.Missing) == 0 && len(m.Store.Wrong) == 0 && len(m.Bad) == 0 || why == ""
	}
	return m.Sound() && m.Log.HasEntries && !m.Problems.Has(ondisk.NoTables|ondisk.Unranked)
}

// Decide says who is most recent.
func (c *Membership) Decide() analyze.Verdict {
	v := analyze.Verdict{MostRecent: []string{}, MostRecentStartable: []string{}, Missing: c.missing()}
	v.Provisional = len(v.Missing) > 0 && !c.HasConfirmedLeader()
	logs := c.Logs()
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
	top := slices.MaxFunc(counted, Order)
	for _, m := range logs {
		if Order(m, top) > 0 && c.mendable(m) {
			top = m
		}
	}
	if v.Reason = c.open(top, counted); v.Reason != "" {
		return v
	}
	best := lists.Where(logs, func(m *ondisk.Model) bool {
		counts := m == top || c.counts(m)
		return Order(m, top) == 0 && c.Fork(m, top) == nil && counts && m.Layout != ondisk.LayoutStore
	})
	if len(best) == 0 {
		best = []*ondisk.Model{top}
	}
	v.Decided, v.MostRecent, v.Recommended = true, Names(best), recommended(best).Name
	v.Reason = c.reason(top, best) + c.longer(top) + nobody
	return v
}

// counted returns the nodes whose logs may be called the most recent ones. If there
// are none, the logs can be ranked all the same where they are whole; nobody then
// says that no server could use their tables.
func (c *Membership) counted() (out []*ondisk.Model, nobody string) {
	logs := c.Logs()
	if out = lists.Where(logs, c.counts); len(out) > 0 {
		return out, ""
	}
	out = lists.Where(logs, func(m *ondisk.Model) bool { return m.Problems.Has(ondisk.NoTables) && m.Sound() })
	if len(out) > 0 {
		nobody = "; no directory has usable tables"
	}
	if len(logs) == 1 && len(logs[0].Log.Holes) == 0 {
		out = logs
	}
	return out, nobody
}

// longer names a log that goes on after the newest one and does not count, "" if
// there is none.
func (c *Membership) longer(top *ondisk.Model) (text string) {
	for _, m := range c.Logs() {
		if Order(m, top) > 0 && !c.counts(m) {
			why := prose.Either(m.Sound(), "its tables are unusable", "its log is damaged or has a gap")
			text = fmt.Sprintf("; %s continues to %s, but %s", m.Name, prose.Entry(m.Position().Term, m.Position().Index), why)
		}
	}
	return text
}

// open returns what keeps the newest log from being the answer, "" if nothing
// does: a term in which both sides of a fork wrote, or a node that was forced
// to lead alone.
func (c *Membership) open(top *ondisk.Model, counted []*ondisk.Model) string {
	for _, m := range counted {
		if m == top {
			continue
		}
		if c.MayHaveForked(m, top) {
			return fmt.Sprintf("%s and %s may have had separate leaders, and their logs do not overlap: you must choose one", m.Name, top.Name)
		}
		f := c.Fork(m, top)
		if f == nil {
			continue
		}
		switch {
		case f.SameTerm != 0:
			return fmt.Sprintf("%s and %s diverge at entry %s and both wrote in term %d, so there were two leaders at once: "+
				"you must choose one", m.Name, top.Name, prose.Number(f.Index), f.SameTerm)
		case m.Forced() || top.Forced():
			return fmt.Sprintf("%s and %s diverge at entry %s, and one of them was forced to be the only member: "+
				"you must choose one", m.Name, top.Name, prose.Number(f.Index))
		case c.Loser(m, top, f) == nil:
			return fmt.Sprintf("%s and %s diverge at entry %s, and a majority has the entries of the earlier term: "+
				"you must choose one", m.Name, top.Name, prose.Number(f.Index))
		}
	}
	return ""
}

// mendable reports whether every damaged entry of a node is whole in
// another log, and nothing else is wrong with it.
func (r *Roster) mendable(m *ondisk.Model) bool {
	return m.Problems.Has(ondisk.CorruptEntries) && !m.Problems.Has(ondisk.LogGap) &&
		!slices.ContainsFunc(m.Bad, func(b ondisk.BadEntry) bool { return r.donor(m, b) == nil })
}

// donor returns a node whose log has the entry whole, on the same branch.
func (r *Roster) donor(m *ondisk.Model, b ondisk.BadEntry) *ondisk.Model {
	return lists.First(r.Nodes, func(o *ondisk.Model) bool {
		term, ok := o.TermAt(b.Index)
		if !ok || term != b.Term || slices.ContainsFunc(o.Bad, func(x ondisk.BadEntry) bool { return x.Index == b.Index }) {
			return false
		}
		return o != m && o.Layout != ondisk.LayoutStore && r.Fork(m, o) == nil
	})
}

// startable is whom an election would call newest among the nodes that start
// as they are.
func (c *Membership) startable() []string {
	able := lists.Where(c.Logs(), func(m *ondisk.Model) bool {
		how := m.Node.Start.Outcome
		starts := how == analyze.Clean || how == analyze.Discards
		return m.Layout == ondisk.LayoutServer && m.Node.Member != "no" && !m.Stripped && starts
	})
	return Names(rank.Best(able, Order))
}

// recommended chooses among equals: one whose engine is whole or can be made so, that
// starts, that is a member with tables, the longest log, the first by identity.
func recommended(best []*ondisk.Model) *ondisk.Model {
	return slices.MinFunc(best, func(a, b *ondisk.Model) int {
		without := func(e check.Effect) int { return rank.Int(a.Problems.Has(e)) - rank.Int(b.Problems.Has(e)) }
		return cmp.Or(
			without(ondisk.MissingCommits),
			without(check.BlocksStart),
			without(check.Demoted),
			rank.Int(a.Node.Start.Outcome != analyze.Clean)-rank.Int(b.Node.Start.Outcome != analyze.Clean),
			rank.Int(a.Node.Role != ondisk.RoleData)-rank.Int(b.Node.Role != ondisk.RoleData),
			cmp.Compare(a.Log.First, b.Log.First),
			rank.Int(!a.Log.InUse)-rank.Int(!b.Log.InUse),
			CompareIdentities(a, b))
	})
}

func CompareIdentities(a, b *ondisk.Model) int {
	return tiebreak.Compare(tiebreak.KeyOf(a.Node.Identity, a.Host()), tiebreak.KeyOf(b.Node.Identity, b.Host()))
}

func (c *Membership) reason(top *ondisk.Model, best []*ondisk.Model) string {
	p := top.Position()
	at := prose.Entry(p.Term, p.Index)
	switch {
	case top.Layout == ondisk.LayoutStore:
		return fmt.Sprintf("the archived log in %s reaches %s, ahead of every node's log", top.Name, at)
	case len(c.Logs()) == 1:
		return fmt.Sprintf("%s has the only log that was provided; it ends at %s", best[0].Name, at)
	case len(best) == 1:
		return fmt.Sprintf("the log of %s ends at %s, ahead of all others", best[0].Name, at)
	}
	return fmt.Sprintf("the logs of %s end with the same entry: %s", prose.Join(Names(best)), at)
}

func (r *Roster) Histories() []analyze.History {
	var out []analyze.History
	for i, b := range r.Branches {
		out = append(out, analyze.History{ID: historyID(i), Nodes: Names(b), Ranking: lists.Map(rank.Ranks(b, Order), Names)})
	}
	return out
}

// Holder returns a node that has tables in smartengine, nil if there is none.
func (r *Roster) Holder() *ondisk.Model {
	return lists.First(r.Servers(), func(m *ondisk.Model) bool { return m.Engine != nil && m.Engine.UserTables })
}
