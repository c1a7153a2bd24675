package state

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/manticore/ondisk"
	"github.com/lastwrite/lastwrite/analyze/rank"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// A state UUID tells who bootstrapped, not what the tables hold. Since 28.4.4 a
// plain start whose peers answer and are closed themselves begins a new history
// on top of the old transactions (src/searchdreplication.cpp
// PrepareNodesAndInitCluster takes their empty address for a list; measured).
// What two members hold is then told by write sets and table transactions.

// sharePast reports whether two members of different state UUIDs hold equal
// write sets, or equal transactions of a table.
func sharePast(a, b *Member) bool {
	return sharedWriteSets(a, b) > 0 || slices.ContainsFunc(Union(a.Tables, b.Tables), func(name string) bool {
		inherits := func(m, o *Member) bool {
			return slices.ContainsFunc(m.Host.SupersededLogs(name), func(l ondisk.TableLog) bool { return l.SharesRecordWith(o.Host) })
		}
		return CompareLogs(a.Host, b.Host, name).Equal > 0 || inherits(a, b) || inherits(b, a)
	})
}

// sharedWriteSets returns the last seqno up to which the caches of two members
// hold the same write sets, 0 if they hold none in common, or others.
func sharedWriteSets(a, b *Member) int64 {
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
func (r *Roster) since(m *Member) (n int64, ok bool) {
	sum, known := m.Sum()
	if !known {
		return 0, false
	}
	if slices.ContainsFunc(r.Members, func(o *Member) bool { return o.UUID == m.UUID && r.isOfParentHistory(o) }) {
		return 0, true
	}
	if _, exact := m.Exact(false); exact {
		return r.sinceByPosition(m, sum)
	}
	// It crashed. Another member of its history knows what the tables held when
	// that began.
	for _, o := range r.Members {
		_, exact := o.Exact(false)
		all, known := o.Sum()
		if o.UUID != m.UUID || !exact || !known || o.shape() != m.shape() {
			continue
		}
		switch n, ok := r.sinceByPosition(o, all); {
		case !ok:
		case !o.Young():
			return 0, true
		case sum >= all-n:
			return sum - (all - n), true
		}
	}
	return r.sinceAfterCrash(m, sum)
}

// isOfParentHistory reports whether all other histories began on tables of the member's: their UUIDs are younger,
// and each has a host that was in the member's history.
func (r *Roster) isOfParentHistory(m *Member) bool {
	if m.Entry == nil {
		return false
	}

	hadHostOf := func(history []*Member) bool {
		if m.View != nil && len(m.View.Members)+len(history) > max(len(r.Members), len(m.Entry.Nodes)) {
			return true
		}
		return ondisk.HasSameNodeList(m.Part, history[0].Part) && (r.hadAllHosts(m) || allSavedTables(history[0], m, isSavedAlike))
	}
	others := rank.By(lists.Where(r.Counted(), func(o *Member) bool { return o.UUID != m.UUID }), func(o *Member) string { return o.UUID })
	return len(others) > 0 && !slices.ContainsFunc(others, func(history []*Member) bool {
		return !ondisk.IsYounger(history[0].UUID, m.UUID) || !hadHostOf(history)
	})
}

// continues reports whether a member's history began on the tables of a parent's. That needs no cache, which a
// power cut can lose, and no binlog, which a clean stop deletes. A cluster that was created again starts with ALTER CLUSTER.
func (r *Roster) continues(m, parent *Member) bool {
	seqno, isExact := m.Exact(false)
	if sum, hasSum := m.Sum(); !isExact && hasSum && m.IsUp() { // its cache has not been through a power cut
		seqno, isExact = r.sinceAfterCrash(m, sum)
	}

	isStartKnown := seqno == 0 || m.Cache != nil && m.Cache.First == 1
	isRestarted := isExact && m.Young() && isStartKnown
	if !isRestarted || m.Entry == nil || !r.isOfParentHistory(parent) {
		return false
	}
	// files_seqno also changes with a bulk import, which is a write like any other.
	return m.Entry.Epoch == parent.Entry.Epoch || r.beganAfterAlter(m, parent)
}

// sinceByPosition is since for a member that has an exact seqno.
func (r *Roster) sinceByPosition(m *Member, sum int64) (n int64, ok bool) {
	seqno, _ := m.Exact(false)
	switch {
	case seqno >= sum, m.added(seqno): // it did not begin on tables of another history
		return 0, true
	case slices.ContainsFunc(r.Members, func(o *Member) bool {
		last := sharedWriteSets(m, o)
		return o.UUID != m.UUID && last > 0 && last <= seqno
	}):
		return 0, true // the old history, whose numbers another cache still has
	}
	return seqno, true
}

// sinceAfterCrash is since for a history without an exact seqno. The cache is not synced, and keeps write sets of the
// history before, so it counts only where the tables agree. The first SST flushes them: later transactions are new.
func (r *Roster) sinceAfterCrash(m *Member, sum int64) (n int64, ok bool) {
	c := m.Cache
	if c == nil || c.UUID != m.UUID {
		return 0, false
	}
	var unflushed int64
	for _, name := range m.Tables {
		t := m.Host.Tables[name]
		unflushed += t.Whole - t.Meta.TID
	}
	switch last := c.LastOwn(); {
	case last == 0:
		return 0, unflushed == 0 && !slices.ContainsFunc(r.Members, func(o *Member) bool { return o.UUID == m.UUID && o.StartsWithWrite() })
	case m.StartsWithWrite():
		return last, unflushed <= last && last <= sum
	}
	return 0, m.added(c.Last) && c.Holding(sum) == c.Last
}

// added reports whether the member's history began without tables, whatever they
// had counted before: its first write set is the ALTER CLUSTER that added one. A
// plain start that begins a new history goes on with the transactions of tables
// that are in the cluster already.
func (m *Member) added(seqno int64) bool {
	c := m.Cache
	if c == nil || c.UUID != m.UUID || c.Last > seqno { // it is of the history before
		return false
	}
	first, ok := c.Index.Find(1)
	return ok && c.First == 1 && c.IsAlter(first)
}

// Young reports whether the member's history has fewer write sets than its
// tables have transactions: it began on tables that were there.
func (m *Member) Young() bool {
	sum, known := m.Sum()
	seqno, exact := m.Exact(false)
	if !exact && m.Cache != nil && m.Cache.UUID == m.UUID {
		seqno, exact = m.Cache.Last, true
	}
	return known && exact && seqno < sum && !m.added(seqno)
}

// across compares two members of one past and different state UUIDs. What one of
// them does not tell, such as a node that was overwritten and has no log of its
// tables any more, another member of its history may.
func (c *comparison) across(a, b *Member) relation {
	r := c.directly(a, b)
	if r.OK || r.Diverged {
		return r
	}
	for _, o := range c.Members {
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
func (c *comparison) step(a, b *Member) relation {
	if a.UUID == b.UUID {
		return c.Relate(a, b)
	}
	return c.directly(a, b)
}

// directly is across by the files of the two. Equal TIDs alone prove nothing:
// both histories went on counting.
func (c *comparison) directly(a, b *Member) relation {
	if order := rank.Int(c.beganAfterAlter(a, b)) - rank.Int(c.beganAfterAlter(b, a)); order != 0 {
		return relation{Order: order, OK: true, Why: []string{fmt.Sprintf("%s versus %d", a.Revision(), cmp.Or(b.Entry.FilesSeqno, b.Entry.Epoch))}}
	}

	r := relation{}
	newA, okA := c.writtenApart(a, b)
	newB, okB := c.writtenApart(b, a)
	sumA, _ := a.Sum()
	sumB, _ := b.Sum()
	onlyA, onlyB := a.droppedBy(b), b.droppedBy(a)
	for _, name := range onlyA {
		sumA -= a.Host.Held(name)
	}
	for _, name := range onlyB {
		sumB -= b.Host.Held(name)
	}
	holdsB, holdsA, proven := len(onlyB) == 0, len(onlyA) == 0, okA && okB
	for _, name := range Union(a.Tables, b.Tables) {
		ta, knownA := a.TID(name)
		tb, knownB := b.TID(name)
		if slices.Contains(onlyA, name) || slices.Contains(onlyB, name) {
			r.Why = append(r.Why, fmt.Sprintf("table %s is replicated on only one of them", name))
			continue
		}
		if !knownA || !knownB {
			r.Why = append(r.Why, fmt.Sprintf("table %s has no TID on one of them", name))
			return r
		}
		c := CompareLogs(a.Host, b.Host, name)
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
	case okA && newA > 0 && ondisk.IsYounger(a.UUID, b.UUID):
		holdsA, holdsB = false, holdsB && (sumB <= sumA-newA || a.logsOnlyOwnTables())
	case okB && newB > 0 && ondisk.IsYounger(b.UUID, a.UUID):
		holdsB, holdsA = false, holdsA && (sumA <= sumB-newB || b.logsOnlyOwnTables())
	}

	// A bulk import raises no TID. Only a later transaction shows that the other history began after it.
	if haveOtherFiles(a, b) {
		holdsA = holdsA && (!a.mayEndWithFiles() || okB && sumA < sumB-newB)
		holdsB = holdsB && (!b.mayEndWithFiles() || okA && sumB < sumA-newA)
		r.Why = append(r.Why, fmt.Sprintf("files_seqno %d versus %d", a.Entry.FilesSeqno, b.Entry.FilesSeqno))
	}
	r.OK, r.Diverged = holdsA || holdsB, !holdsA && !holdsB
	if r.Diverged && len(r.Why) == 0 {
		r.Why = []string{"their TIDs are equal, but were reached under different state UUIDs"}
	}
	r.Order = rank.Int(holdsB) - rank.Int(holdsA)
	return r
}

// writtenApart is since for the comparison with another member. Every history counts its seqnos from 0.
func (r *Roster) writtenApart(m, o *Member) (n int64, ok bool) {
	if seqno, isExact := m.Exact(false); isExact && ondisk.IsYounger(m.UUID, o.UUID) && m.hasSavedTransactions() {
		return seqno, true
	}
	return r.since(m)
}

// hasSavedTransactions reports whether a table has content that its binlogs do not show.
func (m *Member) hasSavedTransactions() bool {
	return len(m.Host.TablesWhere(m.Tables, func(t *ondisk.Table) bool { return t.Meta.TID != 0 })) > 0
}

// logsOnlyOwnTables reports whether a member has founded its history, and has neither saved nor received a table since.
func (m *Member) logsOnlyOwnTables() bool {
	isFounder := m.Arrival != nil && !m.IsJoiner()
	return isFounder && len(m.Host.TablesWhere(m.Tables, m.WasSavedInHistory)) == 0
}

// droppedBy returns the member's tables that left the cluster of o without an ALTER CLUSTER, because its first node could
// not load them. A table whose local copy on o has more transactions is not among them.
func (m *Member) droppedBy(o *Member) []string {
	if m.Revision().IsZero() || m.Revision() != o.Revision() {
		return nil
	}
	return lists.Where(m.Tables, func(name string) bool {
		tid, ok := m.TID(name)
		return ok && !o.Replicates(name) && o.Host.Held(name) <= tid
	})
}

// within returns the seqno that a member holds of the newest member's history,
// if its own history began on a part of that and nothing was written since.
func (g *Group) within(m *Member) (int64, bool) {
	if !g.Verdict.Decided || m.UUID == g.Maxima[0].UUID || m.Past != g.Maxima[0].Past || !m.Counts {
		return 0, false
	}
	written, known := g.since(m)
	newest, proven, _ := g.Seqno(g.Maxima[0])
	most, okW := g.Maxima[0].Sum()
	sum, okM := m.Sum()
	counted := okW && okM && newest >= most
	return newest - most + sum, known && written == 0 && proven && counted
}

// survivors are write sets that no table holds any more, and one cache does.
type survivors struct {
	Member      *Member
	First, Last int64 // seqnos of the history of the newest member
}

// Surviving looks for write sets beyond those of the newest tables: of a node
// that was overwritten by a state transfer, or killed before it applied them.
func (g *Group) Surviving() (out survivors, ok bool) {
	if !g.Verdict.Decided || slices.ContainsFunc(g.Maxima, (*Member).IsUp) { // a running node has gone on since it was read
		return out, false
	}
	w := g.Maxima[0]
	seqno, hasSeqno := g.ReachedSeqno(w)
	sum, known := w.Sum()
	if !hasSeqno || !known {
		return out, false
	}
	for _, m := range g.Maxima { // equal tables also hold the UPDATEs that changed nothing
		if own, _, _ := g.Seqno(m); g.Seqnos.EmptyUpdates[m] > 0 {
			seqno = max(seqno, own)
		}
	}

	for _, m := range g.Members {
		c, held := m.Cache, seqno
		if c == nil || c.UUID != w.UUID && sharedWriteSets(m, w) == 0 {
			continue
		}

		first, last := c.First, c.Last
		switch {
		case m.UUID == w.UUID && g.hasPlannedHistory(m): // that plan has accounted for the write sets of the history before
			first, last = c.OwnRun()
		case sum > seqno: // its history began on these tables; the cache may be of the one before
			held = c.Holding(sum)
		}
		if last > max(held, out.Last) && m.Applied(held+1, last) > 0 {
			out = survivors{m, max(held+1, first), last}
		}
	}
	return out, out.Member != nil
}

func (s survivors) Count() uint64 { return uint64(s.Last - s.First + 1) }
