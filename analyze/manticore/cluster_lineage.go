package manticore

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/analyze/rank"
)

// A state UUID tells who bootstrapped, not what the tables hold. Since 28.4.4 a
// plain start whose peers answer and are closed themselves begins a new history
// on top of the old transactions (src/searchdreplication.cpp
// PrepareNodesAndInitCluster takes their empty address for a list; measured).
// What two members hold is then told by write sets and table transactions.

// sharePast reports whether two members of different state UUIDs hold equal
// write sets, or equal transactions of a table.
func sharePast(a, b *member) bool {
	return sharedWriteSets(a, b) > 0 || slices.ContainsFunc(union(a.Tables, b.Tables), func(name string) bool {
		inherits := func(m, o *member) bool {
			return slices.ContainsFunc(m.Host.supersededLogs(name), func(l tableLog) bool { return l.sharesRecordWith(o.Host) })
		}
		return compareLogs(a.Host, b.Host, name).Equal > 0 || inherits(a, b) || inherits(b, a)
	})
}

// sharedWriteSets returns the last seqno up to which the caches of two members
// hold the same write sets, 0 if they hold none in common, or others.
func sharedWriteSets(a, b *member) int64 {
	x, y := a.Cache, b.Cache
	if x == nil || y == nil || x.Last == 0 || y.Last == 0 {
		return 0
	}
	last := min(x.Last, y.Last)
	if equal, different := x.Index.Compare(&y.Index, max(x.First, y.First), last); equal == 0 || different > 0 {
		return 0
	}
	return last
}

// since returns how many write sets the member's history got after it began
// on the tables of another one. ok is false if no file tells.
func (r *roster) since(m *member) (n int64, ok bool) {
	sum, known := m.sum()
	if !known {
		return 0, false
	}
	if slices.ContainsFunc(r.members, func(o *member) bool { return o.UUID == m.UUID && r.isOfParentHistory(o) }) {
		return 0, true
	}
	if _, exact := m.exact(false); exact {
		return r.sinceByPosition(m, sum)
	}
	// It crashed. Another member of its history knows what the tables held when
	// that began.
	for _, o := range r.members {
		_, exact := o.exact(false)
		all, known := o.sum()
		if o.UUID != m.UUID || !exact || !known || o.shape() != m.shape() {
			continue
		}
		switch n, ok := r.sinceByPosition(o, all); {
		case !ok:
		case !o.young():
			return 0, true
		case sum >= all-n:
			return sum - (all - n), true
		}
	}
	return r.sinceAfterCrash(m, sum)
}

// isOfParentHistory reports whether all other histories began on tables of the member's: their UUIDs are younger,
// and each has a host that was in the member's history.
func (r *roster) isOfParentHistory(m *member) bool {
	if m.Entry == nil {
		return false
	}

	hadHostOf := func(history []*member) bool {
		if m.View != nil && len(m.View.Members)+len(history) > max(len(r.members), len(m.Entry.Nodes)) {
			return true
		}
		return hasSameNodeList(m.part, history[0].part) && (r.hadAllHosts(m) || allSavedTables(history[0], m, isSavedAlike))
	}
	others := rank.By(lists.Where(r.counted(), func(o *member) bool { return o.UUID != m.UUID }), func(o *member) string { return o.UUID })
	return len(others) > 0 && !slices.ContainsFunc(others, func(history []*member) bool {
		return !isYounger(history[0].UUID, m.UUID) || !hadHostOf(history)
	})
}

// continues reports whether a member's history began on the tables of a parent's. That needs no cache, which a
// power cut can lose, and no binlog, which a clean stop deletes. A cluster that was created again starts with ALTER CLUSTER.
func (r *roster) continues(m, parent *member) bool {
	seqno, isExact := m.exact(false)
	if sum, hasSum := m.sum(); !isExact && hasSum && m.isUp() { // its cache has not been through a power cut
		seqno, isExact = r.sinceAfterCrash(m, sum)
	}

	isStartKnown := seqno == 0 || m.Cache != nil && m.Cache.First == 1
	isRestarted := isExact && m.young() && isStartKnown
	if !isRestarted || m.Entry == nil || !r.isOfParentHistory(parent) {
		return false
	}
	return m.Entry.Epoch == parent.Entry.Epoch || r.beganAfterAlter(m, parent)
}

// sinceByPosition is since for a member that has an exact seqno.
func (r *roster) sinceByPosition(m *member, sum int64) (n int64, ok bool) {
	seqno, _ := m.exact(false)
	switch {
	case seqno >= sum, m.added(seqno): // it did not begin on tables of another history
		return 0, true
	case slices.ContainsFunc(r.members, func(o *member) bool {
		last := sharedWriteSets(m, o)
		return o.UUID != m.UUID && last > 0 && last <= seqno
	}):
		return 0, true // the old history, whose numbers another cache still has
	}
	return seqno, true
}

// sinceAfterCrash is since for a history without an exact seqno. The cache is not synced, and keeps write sets of the
// history before, so it counts only where the tables agree. The first SST flushes them: later transactions are new.
func (r *roster) sinceAfterCrash(m *member, sum int64) (n int64, ok bool) {
	c := m.Cache
	if c == nil || c.UUID != m.UUID {
		return 0, false
	}
	var unflushed int64
	for _, name := range m.Tables {
		t := m.Host.Tables[name]
		unflushed += t.Whole - t.Meta.TID
	}
	switch last := c.lastOwn(); {
	case last == 0:
		return 0, unflushed == 0 && !slices.ContainsFunc(r.members, func(o *member) bool { return o.UUID == m.UUID && o.startsWithWrite() })
	case m.startsWithWrite():
		return last, unflushed <= last && last <= sum
	}
	return 0, m.added(c.Last) && c.holding(sum) == c.Last
}

// added reports whether the member's history began without tables, whatever they
// had counted before: its first write set is the ALTER CLUSTER that added one. A
// plain start that begins a new history goes on with the transactions of tables
// that are in the cluster already.
func (m *member) added(seqno int64) bool {
	c := m.Cache
	if c == nil || c.UUID != m.UUID || c.Last > seqno { // it is of the history before
		return false
	}
	first, ok := c.Index.Find(1)
	return ok && c.First == 1 && first.TOI()
}

// young reports whether the member's history has fewer write sets than its
// tables have transactions: it began on tables that were there.
func (m *member) young() bool {
	sum, known := m.sum()
	seqno, exact := m.exact(false)
	if !exact && m.Cache != nil && m.Cache.UUID == m.UUID {
		seqno, exact = m.Cache.Last, true
	}
	return known && exact && seqno < sum && !m.added(seqno)
}

// across compares two members of one past and different state UUIDs. What one of
// them does not tell, such as a node that was overwritten and has no log of its
// tables any more, another member of its history may.
func (c *comparison) across(a, b *member) relation {
	r := c.directly(a, b)
	if r.OK || r.Diverged {
		return r
	}
	for _, o := range c.members {
		sharesHistory := o.UUID == a.UUID || o.UUID == b.UUID
		if o == a || o == b || !o.Counts || !sharesHistory {
			continue
		}
		x, y := c.step(a, o), c.step(o, b)
		if x.OK && y.OK && x.Order*y.Order >= 0 {
			r.Order, r.OK = cmp.Or(x.Order, y.Order), true
			return r
		}
	}
	return r
}

// step compares two members, whatever their histories, by their own files.
func (c *comparison) step(a, b *member) relation {
	if a.UUID == b.UUID {
		return c.relate(a, b)
	}
	return c.directly(a, b)
}

// directly is across by the files of the two. Equal TIDs alone prove nothing:
// both histories went on counting.
func (c *comparison) directly(a, b *member) relation {
	if order := rank.Int(c.beganAfterAlter(a, b)) - rank.Int(c.beganAfterAlter(b, a)); order != 0 {
		return relation{Order: order, OK: true, Why: []string{fmt.Sprintf("cluster_epoch %d versus %d", a.Entry.Epoch, b.Entry.Epoch)}}
	}

	r := relation{}
	newA, okA := c.writtenApart(a, b)
	newB, okB := c.writtenApart(b, a)
	sumA, _ := a.sum()
	sumB, _ := b.sum()
	onlyA, onlyB := a.droppedBy(b), b.droppedBy(a)
	for _, name := range onlyA {
		sumA -= a.Host.held(name)
	}
	for _, name := range onlyB {
		sumB -= b.Host.held(name)
	}
	holdsB, holdsA, proven := len(onlyB) == 0, len(onlyA) == 0, okA && okB
	for _, name := range union(a.Tables, b.Tables) {
		ta, knownA := a.tid(name)
		tb, knownB := b.tid(name)
		if slices.Contains(onlyA, name) || slices.Contains(onlyB, name) {
			r.Why = append(r.Why, fmt.Sprintf("table %s is replicated on only one of them", name))
			continue
		}
		if !knownA || !knownB {
			r.Why = append(r.Why, fmt.Sprintf("table %s has no TID on one of them", name))
			return r
		}
		c := compareLogs(a.Host, b.Host, name)
		isUnwritten := ta == 0 && tb == 0
		if isUnwritten || c.Equal > 0 && c.At == 0 && c.Last == uint64(min(ta, tb)) { // one is the beginning of the other
			holdsB, holdsA = holdsB && tb <= ta, holdsA && ta <= tb
		} else {
			if !proven {
				r.Why = append(r.Why, fmt.Sprintf("it is unknown where table %s diverged", name))
				return r
			}
			holdsB = holdsB && newB == 0 && tb <= ta && sumB <= sumA-newA
			holdsA = holdsA && newA == 0 && ta <= tb && sumA <= sumB-newB
		}
		if ta != tb {
			r.Why = append(r.Why, fmt.Sprintf("table %s at TID %s versus %s", name, prose.Number(ta), prose.Number(tb)))
		}
	}

	// Equal binlog records show only a common past: they may have outlasted an SST. The write sets of the younger
	// history are in no older one, and cannot stand in for transactions that it did not inherit.
	switch {
	case okA && newA > 0 && isYounger(a.UUID, b.UUID):
		holdsA, holdsB = false, holdsB && (sumB <= sumA-newA || a.logsOnlyOwnTables())
	case okB && newB > 0 && isYounger(b.UUID, a.UUID):
		holdsB, holdsA = false, holdsA && (sumA <= sumB-newB || b.logsOnlyOwnTables())
	}

	r.OK, r.Diverged = holdsA || holdsB, !holdsA && !holdsB
	if r.Diverged && len(r.Why) == 0 {
		r.Why = []string{"their TIDs are equal, but were reached under different state UUIDs"}
	}
	r.Order = rank.Int(holdsB) - rank.Int(holdsA)
	return r
}

// writtenApart is since for the comparison with another member. Every history counts its seqnos from 0.
func (r *roster) writtenApart(m, o *member) (n int64, ok bool) {
	if seqno, isExact := m.exact(false); isExact && isYounger(m.UUID, o.UUID) && m.hasSavedTransactions() {
		return seqno, true
	}
	return r.since(m)
}

// hasSavedTransactions reports whether a table has content that its binlogs do not show.
func (m *member) hasSavedTransactions() bool {
	return len(m.Host.tablesWhere(m.Tables, func(t *table) bool { return t.Meta.TID != 0 })) > 0
}

// logsOnlyOwnTables reports whether a member has founded its history, and has neither saved nor received a table since.
func (m *member) logsOnlyOwnTables() bool {
	isFounder := m.arrival != nil && !m.isJoiner()
	return isFounder && len(m.Host.tablesWhere(m.Tables, m.wasSavedInHistory)) == 0
}

// droppedBy returns the member's tables that left the cluster of o without an ALTER CLUSTER, because its first node could
// not load them. A table whose local copy on o has more transactions is not among them.
func (m *member) droppedBy(o *member) []string {
	if m.Entry == nil || o.Entry == nil || m.Entry.Epoch == 0 || m.Entry.Epoch != o.Entry.Epoch {
		return nil
	}
	return lists.Where(m.Tables, func(name string) bool {
		tid, ok := m.tid(name)
		return ok && !slices.Contains(o.Tables, name) && o.Host.held(name) <= tid
	})
}

// within returns the seqno that a member holds of the newest member's history,
// if its own history began on a part of that and nothing was written since.
func (g *group) within(m *member) (int64, bool) {
	if !g.verdict.Decided || m.UUID == g.maxima[0].UUID || m.past != g.maxima[0].past || !m.Counts {
		return 0, false
	}
	written, known := g.since(m)
	newest, proven, _ := g.seqno(g.maxima[0])
	most, okW := g.maxima[0].sum()
	sum, okM := m.sum()
	counted := okW && okM && newest >= most
	return newest - most + sum, known && written == 0 && proven && counted
}

// survivors are write sets that no table holds any more, and one cache does.
type survivors struct {
	member      *member
	first, last int64 // seqnos of the history of the newest member
}

// surviving looks for write sets beyond those of the newest tables: of a node
// that was overwritten by a state transfer, or killed before it applied them.
func (g *group) surviving() (out survivors, ok bool) {
	if !g.verdict.Decided || slices.ContainsFunc(g.maxima, (*member).isUp) { // a running node has gone on since it was read
		return out, false
	}
	w := g.maxima[0]
	seqno, hasSeqno := g.reachedSeqno(w)
	sum, known := w.sum()
	if !hasSeqno || !known {
		return out, false
	}
	for _, m := range g.maxima { // equal tables also hold the UPDATEs that changed nothing
		if own, _, _ := g.seqno(m); g.seqnos.EmptyUpdates[m] > 0 {
			seqno = max(seqno, own)
		}
	}

	for _, m := range g.members {
		c, held := m.Cache, seqno
		if c == nil || c.UUID != w.UUID && sharedWriteSets(m, w) == 0 {
			continue
		}
		if sum > seqno { // its history began on these tables; the cache may be of the one before
			held = c.holding(sum)
		}
		if c.Last > max(held, out.last) && m.applied(held+1, c.Last) > 0 {
			out = survivors{m, max(held+1, c.First), c.Last}
		}
	}
	return out, out.member != nil
}

func (s survivors) count() uint64 { return uint64(s.last - s.first + 1) }
