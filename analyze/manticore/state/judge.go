package state

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/internal/provider"
	"github.com/lastwrite/lastwrite/analyze/internal/tiebreak"
	"github.com/lastwrite/lastwrite/analyze/manticore/ondisk"
	"github.com/lastwrite/lastwrite/analyze/rank"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/galera"
)

// Compared parts the members whose contents differ.
func (r *Roster) Compared() *comparison {
	c := &comparison{Roster: r, relations: map[[2]*Member]relation{}, overlaps: map[[2]*ondisk.Part]overlap{}, forks: map[[2]*ondisk.Part]*fork{}}
	c.findSkips()
	c.Branches = rank.Branches(r.Counted(), c.areApart)
	return c
}

// areApart reports whether two members have different histories. Where their own files do not tell, those of an equal member may.
func (c *comparison) areApart(a, b *Member) bool {
	differ := func(x, y *Member) bool { r := c.Relate(x, y); return r.Foreign || r.Diverged }
	if c.Relate(a, b).OK || differ(a, b) {
		return differ(a, b)
	}

	areLevel := func(x, y *Member) bool { r := c.Relate(x, y); return r.OK && r.Order == 0 && !r.MayHaveForked }
	return slices.ContainsFunc(c.Counted(), func(o *Member) bool { return areLevel(a, o) && differ(o, b) || areLevel(b, o) && differ(o, a) })
}

// Ranked finds the members that hold the most.
func (c *comparison) Ranked() *Ranking {
	counted := c.Counted()
	if len(counted) == 0 || len(c.MembersBelow(analyze.RankRemains)) > 0 {
		return &Ranking{comparison: c}
	}
	maxima, undecided := c.best(counted)
	return &Ranking{comparison: c, Maxima: maxima, undecided: undecided, Seqnos: c.ProveSeqnos(counted, maxima)}
}

// best returns the members of list that no other one is ahead of. undecided
// names two of them that do not compare.
func (c *comparison) best(list []*Member) (out []*Member, undecided *[2]*Member) {
	out = lists.Where(list, func(m *Member) bool {
		return !slices.ContainsFunc(list, func(o *Member) bool { r := c.Relate(o, m); return r.OK && r.Order > 0 })
	})
	for i, a := range out {
		for _, b := range out[i+1:] {
			if r := c.Relate(a, b); !r.OK {
				return out, &[2]*Member{a, b}
			}
		}
	}

	// No member has all writes of two that have forked, whatever its counters are.
	for i, a := range list {
		for _, b := range list[i+1:] {
			if r := c.Relate(a, b); r.Fork != nil || r.Diverged && a.UUID != b.UUID {
				sides := lists.Where(list, func(m *Member) bool { return m == a || m == b || slices.Contains(out, m) })
				return sides, &[2]*Member{a, b}
			}
		}
	}
	return out, nil
}

// Decide says who is newest, or why nobody can tell.
func (k *Ranking) Decide() analyze.Verdict {
	v := analyze.Verdict{MostRecentStartable: k.startable()}
	if len(k.Counted()) == 0 {
		v.Reason = "none of the directories has the data of a member"
		return v
	}
	if len(k.MembersBelow(analyze.RankRemains)) > 0 { // package analyze says so
		return v
	}
	v.Missing = k.missing()
	v.Provisional = len(v.Missing) > 0 && k.mayBeBehind()
	if v.Reason = k.openQuestion(); v.Reason != "" {
		return v
	}
	v.Decided = true
	donors := k.donors()
	v.MostRecent = Names(donors)
	v.Recommended = k.Recommended(donors).NodeName()
	v.Reason = k.reason(donors)
	return v
}

func (c *comparison) WhyUndecided(a, b *Member) string {
	r := c.Relate(a, b)
	switch {
	case r.Foreign:
		return fmt.Sprintf("%s and %s have different state UUIDs, so their histories are not comparable", a.NodeName(), b.NodeName())
	case r.Fork != nil && r.Fork.Table != "":
		return fmt.Sprintf("%s and %s have diverged: they have different content at TID "+
			"%s of table %s", a.NodeName(), b.NodeName(), prose.Number(r.Fork.At), r.Fork.Table)
	case r.Fork != nil:
		return fmt.Sprintf("%s and %s have diverged: they have different write sets at %s", a.NodeName(), b.NodeName(), prose.Seqno(r.Fork.At))
	case r.Diverged:
		return fmt.Sprintf("%s and %s each have transactions that the other does not: %s", a.NodeName(), b.NodeName(), strings.Join(r.Why, "; "))
	case r.MayHaveForked && a.UUID != b.UUID:
		return fmt.Sprintf("%s and %s may have diverged: their state UUIDs differ, and only their TIDs give an order", a.NodeName(), b.NodeName())
	case r.MayHaveForked:
		return fmt.Sprintf("%s and %s may have diverged: the cluster was split, and their caches and binlogs do not overlap", a.NodeName(), b.NodeName())
	case a.UUID != b.UUID && len(r.Why) > 0:
		return fmt.Sprintf("%s and %s have a common past, but different state UUIDs: %s", a.NodeName(), b.NodeName(), r.Why[len(r.Why)-1])
	case haveOtherFiles(a, b):
		return fmt.Sprintf("one of %s and %s has missed an ALTER CLUSTER or a bulk import, and no seqno shows which", a.NodeName(), b.NodeName())
	case r.Truncate != "":
		return fmt.Sprintf("%s and %s have the same TIDs, but table %s was truncated on one of them, and it is unknown "+
			"which is newer", a.NodeName(), b.NodeName(), r.Truncate)
	}
	return fmt.Sprintf("%s and %s are not comparable: a table has no usable TID, and at least one seqno is not exact", a.NodeName(), b.NodeName())
}

// openQuestion returns what keeps the newest from being named, "" if nothing does:
// two that do not compare, or a member that may hold more than it shows.
func (k *Ranking) openQuestion() string {
	if k.undecided != nil {
		return k.WhyUndecided(k.undecided[0], k.undecided[1])
	}
	for _, m := range k.Members {
		switch {
		case m.Member == "no":
			continue
		case m.Counts && m.Problems.Has(BlocksVerdict) && len(k.Counted()) > 1:
			return m.Problems.With(BlocksVerdict)[0].Impact.LossUnknown
		case k.HasUncountedLead(m):
			return fmt.Sprintf("%s has transactions that no member has, and %s", m.NodeName(), m.Why)
		}
	}
	return ""
}

// HasUncountedLead reports whether a member that is not ranked has transactions which the ranked ones lack.
func (k *Ranking) HasUncountedLead(m *Member) bool {
	if m.Counts || len(m.Tables) == 0 || m.UUID != k.Maxima[0].UUID && !m.Zeroed() {
		return false
	}
	ranked := *m
	ranked.UUID = k.Maxima[0].UUID
	r := k.compare(&ranked, k.Maxima[0])
	return r.Diverged || r.OK && r.Order > 0
}

func Names(list []*Member) []string { return lists.Map(list, (*Member).NodeName) }

func (k *Ranking) reason(donors []*Member) string {
	top := Names(donors)
	what := k.Holdings(donors[0])
	incomplete := Names(lists.Where(k.Maxima, func(m *Member) bool { return !slices.Contains(donors, m) }))
	switch {
	case len(incomplete) > 0:
		return fmt.Sprintf("the tables of %s lack documents, so %s %s the best data: %s",
			prose.Join(incomplete), prose.Join(top), prose.Verb(len(top), "has", "have"), what)
	case len(k.Counted()) == 1:
		return fmt.Sprintf("%s is the only member that was provided: %s", top[0], what)
	case len(k.Maxima) == len(k.Counted()):
		return fmt.Sprintf("%s are at the same position: %s", prose.Join(top), what)
	case len(top) == 1:
		return fmt.Sprintf("%s has all transactions of the others, and more: %s", top[0], what)
	}
	return fmt.Sprintf("%s are at the same position, ahead of the others: %s", prose.Join(top), what)
}

// Holdings sums up how far a member's tables go.
func (k *Ranking) Holdings(m *Member) string {
	var parts []string
	for _, name := range m.Tables {
		if tid, ok := m.TID(name); ok && len(parts) < 4 {
			parts = append(parts, fmt.Sprintf("table %s at TID %s", name, prose.Number(tid)))
		}
	}
	if len(m.Tables) > 4 {
		parts = append(parts, fmt.Sprintf("%d more tables", len(m.Tables)-4))
	}
	if seqno, proven, _ := k.Seqno(m); proven {
		parts = append(parts, prose.Seqno(seqno))
	}
	if len(parts) == 0 {
		return "nothing to compare with"
	}
	return prose.Join(parts)
}

// startable is whom the servers themselves would call newest: the members that
// start as they are and hold the most transactions.
func (c *comparison) startable() []string {
	able := lists.Where(c.Counted(), func(m *Member) bool {
		return m.Start.Outcome == analyze.Clean || m.Start.Outcome == analyze.Discards
	})
	best, undecided := c.best(able)
	if undecided != nil {
		return []string{}
	}
	return Names(best)
}

// Recommended chooses among equals: one that serves all its tables, is running, and is not demoted, then one
// that starts, then one whose position the provider wrote down, then one that it
// lets begin, then the first by identity.
func (k *Ranking) Recommended(donors []*Member) *Member {
	return slices.MinFunc(donors, func(a, b *Member) int {
		without := func(e check.Effect) int { return rank.Int(a.Problems.Has(e)) - rank.Int(b.Problems.Has(e)) }
		return cmp.Or(
			without(UnservedTable|IncompleteTable),
			rank.Int(!a.IsUp())-rank.Int(!b.IsUp()),
			len(k.DoubtfulStarts(a))-len(k.DoubtfulStarts(b)),
			len(a.UncertainTables())-len(b.UncertainTables()),
			without(check.Demoted),
			rank.Int(a.Start.Outcome != analyze.Clean)-rank.Int(b.Start.Outcome != analyze.Clean),
			rank.Int(!a.DiedAlone())-rank.Int(!b.DiedAlone()), // it would have to be reset
			rank.Int(!a.Clean())-rank.Int(!b.Clean()),
			rank.Int(!a.Safe())-rank.Int(!b.Safe()),
			CompareIdentities(a, b))
	})
}

func CompareIdentities(a, b *Member) int {
	key := func(m *Member) tiebreak.Key { return tiebreak.KeyOf(m.Host.Identity(m.View), m.Host.OnHost()) }
	return tiebreak.Compare(key(a), key(b))
}

// Histories lists the branches of what the members hold. Its newest member
// gives a history its state UUID. Members that do not count are in the first.
func (c *comparison) Histories() []analyze.History {
	var out []analyze.History
	seen := map[string]int{}
	branches := c.Branches
	if len(branches) == 0 {
		branches = [][]*Member{nil}
	}
	for i, counted := range branches {
		all := lists.Where(c.Members, func(m *Member) bool {
			return slices.Contains(counted, m) || i == 0 && !m.Counts && m.UUID != ""
		})
		if len(all) == 0 {
			return out
		}
		h := analyze.History{ID: all[0].UUID, Nodes: Names(all), Ranking: lists.Map(c.Ranks(counted), Names)}
		if best, _ := c.best(counted); len(best) > 0 {
			h.ID = best[0].UUID
		}
		if seen[h.ID]++; seen[h.ID] > 1 {
			h.ID = fmt.Sprintf("%s/%d", h.ID, seen[h.ID])
		}
		out = append(out, h)
	}
	return out
}

// missing lists the addresses that the newest members have and that belong to
// no given host, without those that are gone for good. A host whose own address is not
// known may be any of them.
func (k *Ranking) missing() []string {
	return k.absent(func(address string) bool { return !k.declaredLost(address) })
}

// Unseen says why more may be lost than the given nodes tell, "" if nobody is gone for
// good who can have been ahead.
func (k *Ranking) Unseen() string {
	gone := k.absent(k.declaredLost)
	if len(gone) == 0 || !k.mayBeBehind() {
		return ""
	}
	return prose.Join(gone) + " may have been ahead, and there is no copy of " + prose.Verb(len(gone), "it", "them")
}

func (k *Ranking) declaredLost(address string) bool {
	host, _, _ := strings.Cut(address, ":")
	return slices.Contains(k.Options.Lost, address) || slices.Contains(k.Options.Lost, host)
}

// absent lists the addresses without a given host that count.
func (k *Ranking) absent(counts func(address string) bool) []string {
	var lists []string
	for _, m := range k.Maxima {
		if m.Entry != nil {
			lists = append(lists, m.Entry.Nodes...)
		}
	}
	slices.Sort(lists)
	lists = slices.Compact(lists)
	nameless := 0
	for _, m := range k.Members {
		if m.Member == "no" {
			continue
		}
		own := m.Host.Addresses
		if i := slices.IndexFunc(lists, func(a string) bool { return slices.Contains(own, a) }); i >= 0 {
			lists = slices.DeleteFunc(lists, func(a string) bool { return slices.Contains(own, a) })
		} else {
			nameless++
		}
	}
	lists = slices.DeleteFunc(lists, func(a string) bool { return !counts(a) })
	switch n := len(lists) - nameless; {
	case n <= 0:
		return nil
	case nameless == 0:
		return lists
	default: // some of them are given, and no file tells which
		out := []string{"one of " + prose.Join(lists), "a second one", "a third one"}
		for len(out) < n {
			out = append(out, fmt.Sprintf("number %d", len(out)+1))
		}
		return out[:n]
	}
}

// mayBeBehind reports whether somebody who was not given can hold more than the
// newest members: not if one of these was the last in its cluster, and not if
// the last views of all crashed nodes have given nodes only. Both say nothing of
// a history that began on the tables of another one.
func (k *Ranking) mayBeBehind() bool {
	if slices.ContainsFunc(k.Maxima, (*Member).Young) {
		return true
	}
	safe := lists.Where(k.Counted(), func(m *Member) bool { return provider.IsMarkedSafe(m.State) })
	if len(safe) == 1 && slices.Contains(k.Maxima, safe[0]) {
		return false
	}
	viewed := lists.Where(k.Counted(), func(m *Member) bool { return m.View != nil })
	return len(viewed) == 0 || slices.ContainsFunc(viewed, func(m *Member) bool { return k.Strangers(m) > 0 })
}

// Strangers is how many processes of a node's last view are none of the given
// nodes.
func (r *Roster) Strangers(m *Member) int {
	return len(provider.AbsentMembers(m.View, lists.Map(r.Members, func(o *Member) *galera.ViewFile { return o.View })))
}

// UncertainTables returns the tables of a stopped member that may lack changes which its position includes.
func (m *Member) UncertainTables() []string {
	if m.IsUp() {
		return nil
	}
	return m.Host.TablesWhere(m.Tables, (*ondisk.Table).MayHideTransactions)
}
