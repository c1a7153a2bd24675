package manticore

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/internal/provider"
	"github.com/lastwrite/lastwrite/analyze/internal/tiebreak"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/analyze/rank"
	"github.com/lastwrite/lastwrite/parse/galera"
)

// compared parts the members whose contents differ.
func (r *roster) compared() *comparison {
	c := &comparison{roster: r, relations: map[[2]*member]relation{}, overlaps: map[[2]*part]overlap{}, forks: map[[2]*part]*fork{}}
	c.findSkips()
	c.branches = rank.Branches(r.counted(), func(a, b *member) bool { r := c.relate(a, b); return r.Foreign || r.Diverged })
	return c
}

// ranked finds the members that hold the most.
func (c *comparison) ranked() *ranking {
	counted := c.counted()
	if len(counted) == 0 || len(c.membersBelow(analyze.RankRemains)) > 0 {
		return &ranking{comparison: c}
	}
	maxima, undecided := c.best(counted)
	return &ranking{comparison: c, maxima: maxima, undecided: undecided, seqnos: c.proveSeqnos(counted, maxima)}
}

// best returns the members of list that no other one is ahead of. undecided
// names two of them that do not compare.
func (c *comparison) best(list []*member) (out []*member, undecided *[2]*member) {
	out = lists.Where(list, func(m *member) bool {
		return !slices.ContainsFunc(list, func(o *member) bool { r := c.relate(o, m); return r.OK && r.Order > 0 })
	})
	for i, a := range out {
		for _, b := range out[i+1:] {
			if r := c.relate(a, b); !r.OK {
				return out, &[2]*member{a, b}
			}
		}
	}

	// No member has all writes of two that have forked, whatever its counters are.
	for i, a := range list {
		for _, b := range list[i+1:] {
			if r := c.relate(a, b); r.Fork != nil || r.Diverged && a.UUID != b.UUID {
				sides := lists.Where(list, func(m *member) bool { return m == a || m == b || slices.Contains(out, m) })
				return sides, &[2]*member{a, b}
			}
		}
	}
	return out, nil
}

// decide says who is newest, or why nobody can tell.
func (k *ranking) decide() analyze.Verdict {
	v := analyze.Verdict{MostRecentStartable: k.startable()}
	if len(k.counted()) == 0 {
		v.Reason = "none of the directories has the data of a member"
		return v
	}
	if len(k.membersBelow(analyze.RankRemains)) > 0 { // package analyze says so
		return v
	}
	v.Missing = k.missing()
	v.Provisional = len(v.Missing) > 0 && k.mayBeBehind()
	if v.Reason = k.openQuestion(); v.Reason != "" {
		return v
	}
	v.Decided = true
	donors := k.donors()
	v.MostRecent = names(donors)
	v.Recommended = k.recommended(donors).name()
	v.Reason = k.reason(donors)
	return v
}

func (c *comparison) whyUndecided(a, b *member) string {
	r := c.relate(a, b)
	switch {
	case r.Foreign:
		return fmt.Sprintf("%s and %s have different state UUIDs, so their histories are not comparable", a.name(), b.name())
	case r.Fork != nil && r.Fork.Table != "":
		return fmt.Sprintf("%s and %s have diverged: they have different content at TID "+
			"%s of table %s", a.name(), b.name(), prose.Number(r.Fork.At), r.Fork.Table)
	case r.Fork != nil:
		return fmt.Sprintf("%s and %s have diverged: they have different write sets at %s", a.name(), b.name(), prose.Seqno(r.Fork.At))
	case r.Diverged:
		return fmt.Sprintf("%s and %s each have transactions that the other does not: %s", a.name(), b.name(), strings.Join(r.Why, "; "))
	case r.MayHaveForked && a.UUID != b.UUID:
		return fmt.Sprintf("%s and %s may have diverged: their state UUIDs differ, and only their TIDs give an order", a.name(), b.name())
	case r.MayHaveForked:
		return fmt.Sprintf("%s and %s may have diverged: the cluster was split, and their caches and binlogs do not overlap", a.name(), b.name())
	case a.UUID != b.UUID && len(r.Why) > 0:
		return fmt.Sprintf("%s and %s have a common past, but different state UUIDs: %s", a.name(), b.name(), r.Why[len(r.Why)-1])
	case r.Truncate != "":
		return fmt.Sprintf("%s and %s have the same TIDs, but table %s was truncated on one of them, and it is unknown "+
			"which is newer", a.name(), b.name(), r.Truncate)
	}
	return fmt.Sprintf("%s and %s are not comparable: a table has no usable TID, and at least one seqno is not exact", a.name(), b.name())
}

// openQuestion returns what keeps the newest from being named, "" if nothing does:
// two that do not compare, or a member that may hold more than it shows.
func (k *ranking) openQuestion() string {
	if k.undecided != nil {
		return k.whyUndecided(k.undecided[0], k.undecided[1])
	}
	for _, m := range k.members {
		switch {
		case m.Member == "no":
			continue
		case m.Counts && m.Problems.Has(blocksVerdict) && len(k.counted()) > 1:
			return m.Problems.With(blocksVerdict)[0].Impact.LossUnknown
		case k.hasUncountedLead(m):
			return fmt.Sprintf("%s has transactions that no member has, and %s", m.name(), m.Why)
		}
	}
	return ""
}

// hasUncountedLead reports whether a member that is not ranked has transactions which the ranked ones lack.
func (k *ranking) hasUncountedLead(m *member) bool {
	if m.Counts || len(m.Tables) == 0 || m.UUID != k.maxima[0].UUID && !m.zeroed() {
		return false
	}
	ranked := *m
	ranked.UUID = k.maxima[0].UUID
	r := k.compare(&ranked, k.maxima[0])
	return r.Diverged || r.OK && r.Order > 0
}

func names(list []*member) []string { return lists.Map(list, (*member).name) }

func (k *ranking) reason(donors []*member) string {
	top := names(donors)
	what := k.holdings(donors[0])
	incomplete := names(lists.Where(k.maxima, func(m *member) bool { return !slices.Contains(donors, m) }))
	switch {
	case len(incomplete) > 0:
		return fmt.Sprintf("the tables of %s lack documents, so %s %s the best data: %s",
			prose.Join(incomplete), prose.Join(top), prose.Verb(len(top), "has", "have"), what)
	case len(k.counted()) == 1:
		return fmt.Sprintf("%s is the only member that was provided: %s", top[0], what)
	case len(k.maxima) == len(k.counted()):
		return fmt.Sprintf("%s are at the same position: %s", prose.Join(top), what)
	case len(top) == 1:
		return fmt.Sprintf("%s has all transactions of the others, and more: %s", top[0], what)
	}
	return fmt.Sprintf("%s are at the same position, ahead of the others: %s", prose.Join(top), what)
}

// holdings sums up how far a member's tables go.
func (k *ranking) holdings(m *member) string {
	var parts []string
	for _, name := range m.Tables {
		if tid, ok := m.tid(name); ok && len(parts) < 4 {
			parts = append(parts, fmt.Sprintf("table %s at TID %s", name, prose.Number(tid)))
		}
	}
	if len(m.Tables) > 4 {
		parts = append(parts, fmt.Sprintf("%d more tables", len(m.Tables)-4))
	}
	if seqno, proven, _ := k.seqno(m); proven {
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
	able := lists.Where(c.counted(), func(m *member) bool {
		return m.Start.Outcome == analyze.Clean || m.Start.Outcome == analyze.Discards
	})
	best, undecided := c.best(able)
	if undecided != nil {
		return []string{}
	}
	return names(best)
}

// recommended chooses among equals: one that serves all its tables, is running, and is not demoted, then one
// that starts, then one whose position the provider wrote down, then one that it
// lets begin, then the first by identity.
func (k *ranking) recommended(donors []*member) *member {
	return slices.MinFunc(donors, func(a, b *member) int {
		without := func(e check.Effect) int { return rank.Int(a.Problems.Has(e)) - rank.Int(b.Problems.Has(e)) }
		return cmp.Or(
			without(unservedTable|incompleteTable),
			rank.Int(!a.isUp())-rank.Int(!b.isUp()),
			len(k.doubtfulStarts(a))-len(k.doubtfulStarts(b)),
			len(a.uncertainTables())-len(b.uncertainTables()),
			without(check.Demoted),
			rank.Int(a.Start.Outcome != analyze.Clean)-rank.Int(b.Start.Outcome != analyze.Clean),
			rank.Int(!a.diedAlone())-rank.Int(!b.diedAlone()), // it would have to be reset
			rank.Int(!a.clean())-rank.Int(!b.clean()),
			rank.Int(!a.safe())-rank.Int(!b.safe()),
			compareIdentities(a, b))
	})
}

func compareIdentities(a, b *member) int {
	key := func(m *member) tiebreak.Key { return tiebreak.KeyOf(m.Host.identity(m.View), m.Host.onHost()) }
	return tiebreak.Compare(key(a), key(b))
}

// histories lists the branches of what the members hold. Its newest member
// gives a history its state UUID. Members that do not count are in the first.
func (c *comparison) histories() []analyze.History {
	var out []analyze.History
	seen := map[string]int{}
	branches := c.branches
	if len(branches) == 0 {
		branches = [][]*member{nil}
	}
	for i, counted := range branches {
		all := lists.Where(c.members, func(m *member) bool {
			return slices.Contains(counted, m) || i == 0 && !m.Counts && m.UUID != ""
		})
		if len(all) == 0 {
			return out
		}
		h := analyze.History{ID: all[0].UUID, Nodes: names(all), Ranking: lists.Map(c.ranks(counted), names)}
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
func (k *ranking) missing() []string {
	return k.absent(func(address string) bool { return !k.declaredLost(address) })
}

// unseen says why more may be lost than the given nodes tell, "" if nobody is gone for
// good who can have been ahead.
func (k *ranking) unseen() string {
	gone := k.absent(k.declaredLost)
	if len(gone) == 0 || !k.mayBeBehind() {
		return ""
	}
	return prose.Join(gone) + " may have been ahead, and there is no copy of " + prose.Verb(len(gone), "it", "them")
}

func (k *ranking) declaredLost(address string) bool {
	host, _, _ := strings.Cut(address, ":")
	return slices.Contains(k.options.Lost, address) || slices.Contains(k.options.Lost, host)
}

// absent lists the addresses without a given host that count.
func (k *ranking) absent(counts func(address string) bool) []string {
	var lists []string
	for _, m := range k.maxima {
		if m.Entry != nil {
			lists = append(lists, m.Entry.Nodes...)
		}
	}
	slices.Sort(lists)
	lists = slices.Compact(lists)
	nameless := 0
	for _, m := range k.members {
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
func (k *ranking) mayBeBehind() bool {
	if slices.ContainsFunc(k.maxima, (*member).young) {
		return true
	}
	safe := lists.Where(k.counted(), func(m *member) bool { return provider.IsMarkedSafe(m.State) })
	if len(safe) == 1 && slices.Contains(k.maxima, safe[0]) {
		return false
	}
	viewed := lists.Where(k.counted(), func(m *member) bool { return m.View != nil })
	return len(viewed) == 0 || slices.ContainsFunc(viewed, func(m *member) bool { return k.strangers(m) > 0 })
}

// strangers is how many processes of a node's last view are none of the given
// nodes.
func (r *roster) strangers(m *member) int {
	return len(provider.AbsentMembers(m.View, lists.Map(r.members, func(o *member) *galera.ViewFile { return o.View })))
}

// uncertainTables returns the tables of a stopped member that may lack changes which its position includes.
func (m *member) uncertainTables() []string {
	if m.isUp() {
		return nil
	}
	return m.Host.tablesWhere(m.Tables, (*table).mayHideTransactions)
}
