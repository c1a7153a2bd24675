package manticore

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze/lists"
)

// Both sides of a split brain keep the state UUID, and go on counting seqnos and TIDs. After a fork
// these numbers therefore prove nothing: only equal write sets and equal binlog records do.

// An overlap is how the caches of two members compare.
type overlap struct {
	shared     int64 // the last seqno up to which they have the same history, 0 if none is known
	difference int64 // the first seqno with different write sets, 0 if there is none
}

func (c *comparison) overlap(a, b *member) overlap {
	key := [2]*part{a.part, b.part}
	o, ok := c.overlaps[key]
	if !ok && a.Cache != nil && b.Cache != nil && a.Cache.UUID == b.Cache.UUID {
		o.shared, o.difference = a.Cache.Own.LastShared(b.Cache.Own)
		c.overlaps[key] = o
	}
	return o
}

// forkOf looks for transactions of the same number with other content, in the logs and in the write-set caches.
func (c *comparison) forkOf(a, b *member) *fork {
	key := [2]*part{a.part, b.part}
	f, ok := c.forks[key]
	if ok {
		return f
	}
	if seqno := c.overlap(a, b).difference; seqno > 0 {
		f = &fork{"", uint64(seqno)}
	}
	for _, name := range union(a.Tables, b.Tables) {
		if at, ok := forkAt(a.inFull(name).Host, b.inFull(name).Host, name); ok && !mayBeReplaced(a, b, name) {
			f = &fork{name, at}
			break
		}
	}
	c.forks[key] = f
	return f
}

// isPrefix reports whether content or membership, and not only numbers, show that all of m's history is also o's.
func (c *comparison) isPrefix(m, o *member) bool {
	if sameView(m.part, o.part) {
		return true
	}
	if last, ok := m.lastSeqno(); ok && c.overlap(m, o).shared > 0 && m.applied(c.overlap(m, o).shared+1, last) == 0 {
		return true
	}
	return !slices.ContainsFunc(m.Tables, func(name string) bool {
		logs := compareLogs(m.Host, o.Host, name)
		return logs.At != 0 || int64(logs.Last) < m.Host.held(name)
	})
}

// applied counts the seqnos of a range, without those that failed certification.
func (m *member) applied(first, last int64) int64 {
	count := max(0, last-first+1)
	if m.Cache != nil {
		for e := range m.Cache.Own.Range(first, last) {
			if e.Skipped() {
				count--
			}
		}
	}
	return count
}

// isOrderInDoubt reports whether a fork may hide behind the order that the numbers of two members give: there
// is a sign of a second Primary Component, and the files that would show a fork do not overlap.
func (c *comparison) isOrderInDoubt(a, b *member, order int, sign func(lower, upper *member, isLevel bool) bool) bool {
	inDoubt := func(lower, upper *member) bool {
		return sign(lower, upper, order == 0) && !c.isPrefix(lower, upper) && !c.shareSide(lower, upper)
	}
	return (order > 0 || inDoubt(a, b)) && (order < 0 || inDoubt(b, a))
}

// ledApart is the sign that a member was Primary without a majority, and yet another one got as far.
func ledApart(lower, upper *member, isLevel bool) bool {
	return lower.ledAlone() && (!isLevel || upper.ledAlone())
}

// hasRival is the sign that one of two members has forked from a third, on whose side the other may be.
func (c *comparison) hasRival(lower, upper *member, isLevel bool) bool {
	return slices.ContainsFunc(c.members, func(rival *member) bool {
		if !rival.Counts || rival == lower || rival == upper || rival.UUID != lower.UUID {
			return false
		}
		if isLevel && !sameTIDs(rival, lower) { // at worst one of them has a part of the rival's writes, which are counted there
			return false
		}
		return c.forkOf(lower, rival) != nil || c.reachesFork(lower, upper, rival)
	})
}

// shareSide reports whether lower ends on the history of a third member, up to where upper has that history too.
func (c *comparison) shareSide(lower, upper *member) bool {
	last, known := lower.lastSeqno()
	isInherited := last == 0 && lower.UUID != upper.UUID // its tables are from before its first write set
	return known && !isInherited && slices.ContainsFunc(c.counted(), func(o *member) bool {
		return c.overlap(lower, o).shared >= last && c.overlap(upper, o).shared >= last
	})
}

// reachesFork reports whether m may have transactions from after the fork of a and b.
func (c *comparison) reachesFork(m, a, b *member) bool {
	f := c.forkOf(a, b)
	last, known := m.lastSeqno()
	switch seqno := c.overlap(a, b).difference; {
	case f == nil:
		return false
	case seqno > 0 && known:
		return last >= seqno
	}
	return f.Table == "" || m.Host.held(f.Table) >= int64(f.At)
}

func sameTIDs(a, b *member) bool {
	return !slices.ContainsFunc(union(a.Tables, b.Tables), func(name string) bool { return a.Host.held(name) != b.Host.held(name) })
}

// A suffix is the end of one member's history that another member lacks, in seqnos.
type suffix struct {
	first, last int64
	isExact     bool // else it may start earlier
}

// suffix returns the write sets that m has and o lacks. ok is false if the seqnos do not tell.
func (k *ranking) suffix(m, o *member) (s suffix, ok bool) {
	if s.last, ok = m.lastSeqno(); !ok || m.Member == "no" {
		return s, false
	}
	switch r := k.relate(m, o); {
	case k.overlap(m, o).difference > 0:
		s.first, s.isExact = k.forkSeqno(m, o)
	case r.Foreign:
		return s, false
	case m.UUID != o.UUID:
		s, ok = k.suffixAcross(m, o, s.last)
	default:
		position, _, isHeld := k.seqno(o)
		s.first, s.isExact, ok = position+1, true, isHeld && r.OK && r.Order > 0
	}
	return s, ok && s.first <= s.last
}

// forkSeqno returns the first seqno after the fork of two caches. Other members of the two sides may reach further back.
func (c *comparison) forkSeqno(a, b *member) (first int64, isExact bool) {
	first = c.overlap(a, b).difference
	sideOf := func(m *member) []*member {
		return lists.Where(c.members, func(o *member) bool { return o == m || c.overlap(m, o).shared >= first })
	}
	ours, theirs := sideOf(a), sideOf(b)
	for _, x := range ours {
		for _, y := range theirs {
			o := c.overlap(x, y)
			if o.difference == 0 {
				continue
			}
			if o.shared > 0 && x.bothHold(y, o.shared+1, o.difference) || o.difference == 1 {
				return o.shared + 1, true
			}
			first = min(first, o.difference)
		}
	}
	return first, false
}

// bothHold reports whether the caches of two members have every seqno of a range, undamaged.
func (m *member) bothHold(o *member, first, last int64) bool {
	for seqno := first; seqno <= last; seqno++ {
		e, inM := m.Cache.Own.Find(seqno)
		f, inO := o.Cache.Own.Find(seqno)
		if !inM || !inO || e.Damaged() || f.Damaged() {
			return false
		}
	}
	return true
}

// suffixAcross is suffix for members with a common past and different state UUIDs. The history that began on
// the fuller tables is the younger one, and all its write sets are its own.
func (k *ranking) suffixAcross(m, o *member, last int64) (suffix, bool) {
	newM, knownM := k.since(m)
	newO, knownO := k.since(o)
	if r := k.relate(m, o); !knownM || !knownO || r.OK && r.Order <= 0 {
		return suffix{}, false
	}
	sumM, _ := m.sum()
	sumO, _ := o.sum()
	if newM > 0 && (newO == 0 || sumM-newM >= sumO-newO) {
		return suffix{1, newM, newO == 0 && sumM-newM <= sumO || sumM-newM == sumO-newO}, true
	}
	return suffix{max(1, last-(sumM-(sumO-newO))+1), last, false}, true
}

// isForkLocated reports whether the files show where the transactions start that m has and o lacks.
func (k *ranking) isForkLocated(m, o *member) bool {
	r := k.relate(m, o)
	if s, ok := k.suffix(m, o); ok && s.isExact || !r.Diverged && !r.MayHaveForked {
		return true
	}
	if r.Fork == nil && (k.isPrefix(m, o) || k.isPrefix(o, m)) { // one history, of which a node has lost binlog records
		return true
	}
	_, knownM := k.since(m)
	_, knownO := k.since(o)
	if m.UUID != o.UUID && knownM && knownO && len(m.Tables) == 1 {
		return true
	}
	return !slices.ContainsFunc(m.Tables, func(name string) bool {
		logs := compareLogs(m.Host, o.Host, name)
		if logs.At == 0 {
			return int64(logs.Last) < min(m.Host.held(name), o.Host.held(name))
		}
		return !logs.Rows || logs.Equal == 0 && logs.At > 1
	})
}

// isParentOf reports whether the history of child began on an earlier state of the tables of parent, and both still have those tables.
func (k *ranking) isParentOf(parent, child *member) bool {
	return k.descends(child, parent) && !k.relate(parent, child).Foreign &&
		parent.Entry.Epoch == child.Entry.Epoch && slices.Equal(union(parent.Tables, nil), union(child.Tables, nil))
}

// isLeadCounted reports whether the sums of the TIDs give the number of transactions that a younger history did not inherit.
// They do not show to which tables these belong.
func (k *ranking) isLeadCounted(parent, child *member) bool {
	isCountable := func(m *member) bool {
		seqno, isExact := m.exact(false)
		hasAllCommits := m.clean() || m.isUp() || m.hasOutlivedCrash()

		// A member that was written to while it was read has no votes.
		return isExact && hasAllCommits && len(k.votes(m)) > 0 && k.withoutTID(m, seqno) == 0
	}
	_, hasSuffix := k.suffix(parent, child)
	return hasSuffix && k.isParentOf(parent, child) && isCountable(parent) && isCountable(child)
}

// wrote reports whether the member's cache has a write set for a table in a suffix.
func (m *member) wrote(table string, s suffix) bool {
	return m.Cache != nil && m.Cache.WriteSets != nil && m.Cache.WriteSets.LastWrite[table] >= s.first
}

// leftAlone reports whether a suffix provably does not change a table.
func (m *member) leftAlone(table string, s suffix) bool {
	isKnown := s.isExact && m.Cache != nil && m.Cache.WriteSets != nil && m.bothHold(m, s.first, s.last)
	return isKnown && !m.wrote(table, s)
}

// withoutTID counts the write sets of m's history up to a seqno that advanced no TID: truncations, and those
// that failed certification. It takes them from all caches, so that members get the same count for the same seqno.
func (c *comparison) withoutTID(m *member, last int64) int64 {
	seqnos := map[int64]bool{}
	for _, o := range c.members {
		if o.Cache == nil || o.Cache.UUID != m.UUID {
			continue
		}
		end := last
		if difference := c.overlap(m, o).difference; difference > 0 {
			end = min(end, difference-1)
		}
		for _, seqno := range o.Cache.WithoutTID {
			if seqno <= end {
				seqnos[seqno] = true
			}
		}
	}
	return int64(len(seqnos))
}
