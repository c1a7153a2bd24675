package state

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze/manticore/ondisk"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// Both sides of a split brain keep the state UUID, and go on counting seqnos and TIDs. After a fork
// these numbers therefore prove nothing: only equal write sets and equal binlog records do.

// An overlap is how the caches of two members compare.
type overlap struct {
	shared     int64 // the last seqno up to which they have the same history, 0 if none is known
	difference int64 // the first seqno with different write sets, 0 if there is none
}

func (c *comparison) overlap(a, b *Member) overlap {
	key := [2]*ondisk.Part{a.Part, b.Part}
	o, ok := c.overlaps[key]
	if !ok && a.Cache != nil && b.Cache != nil && a.Cache.UUID == b.Cache.UUID {
		o.shared, o.difference = a.Cache.Own.LastShared(b.Cache.Own)
		c.overlaps[key] = o
	}
	return o
}

// forkOf looks for transactions of the same number with other content, in the logs and in the write-set caches.
func (c *comparison) forkOf(a, b *Member) *fork {
	key := [2]*ondisk.Part{a.Part, b.Part}
	f, ok := c.forks[key]
	if ok {
		return f
	}
	if seqno := c.overlap(a, b).difference; seqno > 0 {
		f = &fork{"", uint64(seqno)}
	}
	for _, name := range Union(a.Tables, b.Tables) {
		if at, ok := ForkAt(a.inFull(name).Host, b.inFull(name).Host, name); ok && !mayBeReplaced(a, b, name) {
			f = &fork{name, at}
			break
		}
	}
	c.forks[key] = f
	return f
}

// IsPrefix reports whether content or membership, and not only numbers, show that all of m's history is also o's.
func (c *comparison) IsPrefix(m, o *Member) bool {
	if ondisk.SameView(m.Part, o.Part) {
		return true
	}
	if last, ok := m.LastSeqno(); ok && c.overlap(m, o).shared > 0 && m.Applied(c.overlap(m, o).shared+1, last) == 0 {
		return true
	}
	if haveOtherFiles(m, o) && (m.UUID != o.UUID || orderByFiles(m, o) >= 0) && m.mayEndWithFiles() { // no binlog has that command
		return false
	}
	return !slices.ContainsFunc(m.Tables, func(name string) bool {
		logs := CompareLogs(m.Host, o.Host, name)
		return logs.At != 0 || int64(logs.Last) < m.Host.Held(name)
	})
}

// Applied counts the seqnos of a range, without those that failed certification.
func (m *Member) Applied(first, last int64) int64 {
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
func (c *comparison) isOrderInDoubt(a, b *Member, order int, sign func(lower, upper *Member, isLevel bool) bool) bool {
	inDoubt := func(lower, upper *Member) bool {
		return sign(lower, upper, order == 0) && !c.IsPrefix(lower, upper) && !c.ShareSide(lower, upper)
	}
	return (order > 0 || inDoubt(a, b)) && (order < 0 || inDoubt(b, a))
}

// ledApart is the sign that a member was Primary without a majority, and yet another one got as far.
func ledApart(lower, upper *Member, isLevel bool) bool {
	return lower.LedAlone() && (!isLevel || upper.LedAlone())
}

// mayHaveUncountedWrite is the sign that a member was Primary without a majority, and may end with its own bulk import or TRUNCATE.
// Those raise no TID, so the higher TIDs of the other member do not show that it has them.
func mayHaveUncountedWrite(lower, upper *Member, _ bool) bool {
	mayHaveImported := haveOtherFiles(lower, upper) && lower.mayEndWithFiles() && !lower.hasInheritedFiles()
	hasEmptied := slices.ContainsFunc(lower.Tables, func(name string) bool {
		own, other := lower.Host.Tables[name], upper.Host.Tables[name]
		areRead := own != nil && other != nil && other.Meta != nil
		return areRead && own.Truncated() && upper.mayHaveDocuments(name)
	})

	// An empty table is a weak sign, so it needs a view: safe_to_bootstrap alone is often set by hand.
	return lower.LedAlone() && mayHaveImported || lower.DiedAlone() && hasEmptied
}

// hasRival is the sign that one of two members has forked from a third, on whose side the other may be.
func (c *comparison) hasRival(lower, upper *Member, isLevel bool) bool {
	return slices.ContainsFunc(c.Members, func(rival *Member) bool {
		if !rival.Counts || rival == lower || rival == upper || rival.UUID != lower.UUID {
			return false
		}
		if isLevel && !SameTIDs(rival, lower) { // at worst one of them has a part of the rival's writes, which are counted there
			return false
		}
		return c.forkOf(lower, rival) != nil || c.reachesFork(lower, upper, rival)
	})
}

// ShareSide reports whether lower ends on the history of a third member, up to where upper has that history too.
func (c *comparison) ShareSide(lower, upper *Member) bool {
	last, known := lower.LastSeqno()
	isInherited := last == 0 && lower.UUID != upper.UUID // its tables are from before its first write set
	return known && !isInherited && slices.ContainsFunc(c.Counted(), func(o *Member) bool {
		return c.overlap(lower, o).shared >= last && c.overlap(upper, o).shared >= last
	})
}

// reachesFork reports whether m may have transactions from after the fork of a and b.
func (c *comparison) reachesFork(m, a, b *Member) bool {
	f := c.forkOf(a, b)
	last, known := m.LastSeqno()
	switch seqno := c.overlap(a, b).difference; {
	case f == nil:
		return false
	case seqno > 0 && known:
		return last >= seqno
	}
	return f.Table == "" || m.Host.Held(f.Table) >= int64(f.At)
}

func SameTIDs(a, b *Member) bool {
	return !slices.ContainsFunc(Union(a.Tables, b.Tables), func(name string) bool { return a.Host.Held(name) != b.Host.Held(name) })
}

// A suffix is the end of one member's history that another member lacks, in seqnos.
type suffix struct {
	First, Last int64
	isExact     bool // else it may start earlier
}

// Suffix returns the write sets that m has and o lacks. ok is false if the seqnos do not tell.
func (k *Ranking) Suffix(m, o *Member) (s suffix, ok bool) {
	if s.Last, ok = m.LastSeqno(); !ok || m.Member == "no" {
		return s, false
	}
	switch r := k.Relate(m, o); {
	case k.overlap(m, o).difference > 0:
		s.First, s.isExact = k.forkSeqno(m, o)
	case r.Foreign:
		return s, false
	case m.UUID != o.UUID:
		s, ok = k.suffixAcross(m, o, s.Last)
	default:
		position, _, isHeld := k.Seqno(o)
		s.First, s.isExact, ok = position+1, true, isHeld && r.OK && r.Order > 0
	}
	return s, ok && s.First <= s.Last
}

// forkSeqno returns the first seqno after the fork of two caches. Other members of the two sides may reach further back.
func (c *comparison) forkSeqno(a, b *Member) (first int64, isExact bool) {
	first = c.overlap(a, b).difference
	sideOf := func(m *Member) []*Member {
		return lists.Where(c.Members, func(o *Member) bool { return o == m || c.overlap(m, o).shared >= first })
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
func (m *Member) bothHold(o *Member, first, last int64) bool {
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
func (k *Ranking) suffixAcross(m, o *Member, last int64) (suffix, bool) {
	newM, knownM := k.since(m)
	newO, knownO := k.since(o)
	if r := k.Relate(m, o); !knownM || !knownO || r.OK && r.Order <= 0 {
		return suffix{}, false
	}
	sumM, _ := m.Sum()
	sumO, _ := o.Sum()
	if newM > 0 && (newO == 0 || sumM-newM >= sumO-newO) {
		return suffix{1, newM, newO == 0 && sumM-newM <= sumO || sumM-newM == sumO-newO}, true
	}
	return suffix{max(1, last-(sumM-(sumO-newO))+1), last, false}, true
}

// IsForkLocated reports whether the files show where the transactions start that m has and o lacks.
func (k *Ranking) IsForkLocated(m, o *Member) bool {
	r := k.Relate(m, o)
	if s, ok := k.Suffix(m, o); ok && s.isExact || !r.Diverged && !r.MayHaveForked {
		return true
	}
	if r.Fork == nil && (k.IsPrefix(m, o) || k.IsPrefix(o, m)) { // one history, of which a node has lost binlog records
		return true
	}
	_, knownM := k.since(m)
	_, knownO := k.since(o)
	if m.UUID != o.UUID && knownM && knownO && len(m.Tables) == 1 {
		return true
	}
	return !slices.ContainsFunc(m.Tables, func(name string) bool {
		logs := CompareLogs(m.Host, o.Host, name)
		if logs.At == 0 {
			return int64(logs.Last) < min(m.Host.Held(name), o.Host.Held(name))
		}
		return !logs.Rows || logs.Equal == 0 && logs.At > 1
	})
}

// IsParentOf reports whether the history of child began on an earlier state of the tables of parent, and both still have those tables.
func (k *Ranking) IsParentOf(parent, child *Member) bool {
	return k.Descends(child, parent) && !k.Relate(parent, child).Foreign &&
		parent.Revision() == child.Revision() && slices.Equal(Union(parent.Tables, nil), Union(child.Tables, nil))
}

// IsLeadCounted reports whether the sums of the TIDs give the number of transactions that a younger history did not inherit.
// They do not show to which tables these belong.
func (k *Ranking) IsLeadCounted(parent, child *Member) bool {
	isCountable := func(m *Member) bool {
		seqno, isExact := m.Exact(false)
		hasAllCommits := m.Clean() || m.IsUp() || m.HasOutlivedCrash()

		// A member that was written to while it was read has no votes.
		return isExact && hasAllCommits && len(k.votes(m)) > 0 && k.WithoutTID(m, seqno) == 0
	}
	_, hasSuffix := k.Suffix(parent, child)
	return hasSuffix && k.IsParentOf(parent, child) && isCountable(parent) && isCountable(child)
}

// Wrote reports whether the member's cache has a write set for a table in a suffix.
func (m *Member) Wrote(table string, s suffix) bool {
	return m.Cache != nil && m.Cache.WriteSets != nil && m.Cache.WriteSets.LastWrite[table] >= s.First
}

// LeftAlone reports whether a suffix provably does not change a table.
func (m *Member) LeftAlone(table string, s suffix) bool {
	isKnown := s.isExact && m.Cache != nil && m.Cache.WriteSets != nil && m.bothHold(m, s.First, s.Last)
	return isKnown && !m.Wrote(table, s)
}

// WithoutTID counts the write sets of m's history up to a seqno that advanced no TID: truncations, and those
// that failed certification. It takes them from all caches, so that members get the same count for the same seqno.
func (c *comparison) WithoutTID(m *Member, last int64) int64 {
	seqnos := map[int64]bool{}
	for _, o := range c.Members {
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
