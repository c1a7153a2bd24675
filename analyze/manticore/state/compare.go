package state

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/manticore/ondisk"
	"github.com/lastwrite/lastwrite/analyze/rank"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// A relation is how the tables of one member compare with those of another.
type relation struct {
	Order    int          // of the first against the second
	OK       bool         // Order is proven
	Diverged bool         // each has what the other lacks
	Foreign  bool         // nothing shows that they have a past in common
	Why      []prose.Text // what differs, table by table
	Fork     *fork        // the same transaction with other content
	Truncate string       // a table that one of them may have emptied

	MayHaveForked bool // the numbers give an order, but a split brain is neither shown nor excluded
}

type fork struct {
	Table string // "" if the write sets differ
	At    uint64 // TID, or seqno
}

// Relate compares two members. The transactions of a table are applied in one
// order everywhere, so that a node with the higher TID holds all that the other
// holds (src/binlog.cpp SingleBinlog_c::BinlogCommit counts local and
// replicated commits alike).
func (c *comparison) Relate(a, b *Member) relation {
	if r, ok := c.relations[[2]*Member{a, b}]; ok {
		return r
	}
	r := c.compare(a, b)
	switch {
	case a == b || r.Fork != nil:
	case a.UUID != b.UUID:
		isShown := func() bool { return r.Order <= 0 && c.isOrderShown(a, b) || r.Order >= 0 && c.isOrderShown(b, a) }
		if r.OK && a.Counts && b.Counts && !isShown() {
			r.Order, r.OK, r.MayHaveForked = 0, false, true
		}
	case a.IsShort() != b.IsShort() && ondisk.RunTogether(a.Part, b.Part): // whichever was read later
		r = relation{OK: true, Order: rank.Int(b.IsShort()) - rank.Int(a.IsShort()), Why: r.Why}
	case !r.OK && ondisk.RunTogether(a.Part, b.Part): // their tables were read at different times
		r = relation{OK: true}
	case r.OK && r.Order > 0 && a.OutlastedCopyOf(b.Part), r.OK && r.Order < 0 && b.OutlastedCopyOf(a.Part):
		r = relation{OK: true}
	case r.OK && (c.isOrderInDoubt(a, b, r.Order, c.hasRival) || c.isOrderInDoubt(a, b, r.Order, mayHaveUncountedWrite)):
		r.Order, r.OK, r.MayHaveForked = 0, false, true
	case r.OK: // safe_to_bootstrap is often set by hand, so the order stands
		r.MayHaveForked = c.isOrderInDoubt(a, b, r.Order, ledApart)
	}
	c.relations[[2]*Member{a, b}] = r
	return r
}

func (c *comparison) compare(a, b *Member) relation {
	r := relation{}
	if a.UUID != b.UUID && a.Past != b.Past {
		r.Foreign, r.Why = true, []string{"the state UUIDs differ"}
		return r
	}
	if f := c.forkOf(a, b); f != nil {
		r.Diverged, r.Fork = true, f
		return r
	}
	if a.UUID != b.UUID {
		return c.across(a, b)
	}
	up, down, unknown := false, false, false
	note := func(o int, format string, args ...any) {
		up, down = up || o > 0, down || o < 0
		r.Why = append(r.Why, fmt.Sprintf(format, args...))
	}
	epochs := a.Entry != nil && b.Entry != nil && min(a.Entry.Epoch, b.Entry.Epoch) > 0 && a.Entry.Epoch != b.Entry.Epoch
	if epochs {
		note(cmp.Compare(a.Entry.Epoch, b.Entry.Epoch), "cluster_epoch %d versus %d", a.Entry.Epoch, b.Entry.Epoch)
	}
	if haveOtherFiles(a, b) {
		order := orderByFiles(a, b)
		epochs, unknown = true, order == 0
		note(order, "files_seqno %d versus %d", a.Entry.FilesSeqno, b.Entry.FilesSeqno)
	}
	if order := orderWithoutEpoch(a, b); order != 0 {
		epochs = true
		note(order, "an ALTER CLUSTER ran in between")
	}
	for _, name := range Union(a.Tables, b.Tables) {
		inA, inB := a.Replicates(name), b.Replicates(name)
		if inA != inB {
			// A later ALTER CLUSTER explains it, or one of them lost the table.
			if !epochs {
				note(rank.Int(inA)-rank.Int(inB), "table %s is replicated on only one of them", name)
			}
			continue
		}
		ta, okA := a.TID(name)
		tb, okB := b.TID(name)
		switch {
		case okA && okB && mayBeReplaced(a, b, name):
		case okA && okB && ta != tb:
			note(cmp.Compare(ta, tb), "table %s at TID %s versus %s", name, prose.Number(ta), prose.Number(tb))
		case okA && okB:
			if a.Host.Tables[name].Truncated() && b.mayHaveDocuments(name) || b.Host.Tables[name].Truncated() && a.mayHaveDocuments(name) {
				r.Truncate = name
			}
		case a.Host.Tables[name] == nil != (b.Host.Tables[name] == nil):
			note(rank.Int(a.Host.Tables[name] != nil)-rank.Int(b.Host.Tables[name] != nil), "table %s is missing on one of them", name)
		default:
			unknown = true
		}
	}
	switch {
	case up && down:
		r.Diverged = true
	case up || down:
		r.Order, r.OK = rank.Int(up)-rank.Int(down), true
		// Shared memory can be ahead of the tables, but not of an ALTER CLUSTER.
		x, okA := a.Exact(!epochs)
		y, okB := b.Exact(!epochs)
		if okA && okB && cmp.Compare(x, y) == -r.Order {
			r.Order, r.OK, r.Diverged = 0, false, true
			r.Why = append(r.Why, fmt.Sprintf("%s versus %s indicates the opposite", prose.Seqno(x), prose.Seqno(y)))
		}
	default:
		order, ok := seqnoOrder(a, b, !unknown && r.Truncate == "")
		switch {
		case ok:
			r.Order, r.OK = order, true
			if order != 0 {
				r.Why = append(r.Why, "they differ only in seqno")
				r.Truncate = ""
			}
		case r.Truncate != "":
			r.Order, r.OK = truncateOrder(a, b, r.Truncate)
		default:
			r.OK = !unknown
		}
	}
	return r
}

func (m *Member) mayHaveDocuments(name string) bool {
	if count := m.IntactDocuments(name); count != nil && *count == 0 {
		return false
	}
	t := m.Host.Tables[name]
	return t.Meta.Documents > 0 || t.Fresh
}

// seqnoOrder orders by positions that are exact. With cleanOnly those of
// shared memory, which can be ahead of the tables, do not count.
func seqnoOrder(a, b *Member, cleanOnly bool) (int, bool) {
	x, okA := a.Exact(cleanOnly)
	y, okB := b.Exact(cleanOnly)
	return cmp.Compare(x, y), okA && okB
}

// truncateOrder orders two members of which one has emptied a table: TRUNCATE
// is a write set, so the one that stayed longer or received more is the later one
// if it is also the empty one.
func truncateOrder(a, b *Member, name string) (int, bool) {
	o := rank.Int(a.HasOutlasted(b.Part)) - rank.Int(b.HasOutlasted(a.Part))
	if o == 0 && a.Cache != nil && b.Cache != nil {
		o = cmp.Compare(a.Cache.LastOwn(), b.Cache.LastOwn())
	}

	if o != 0 && o > 0 == a.Host.Tables[name].Truncated() {
		return o, true
	}
	return 0, false
}

func Union(a, b []string) []string {
	out := slices.Concat(a, b)
	slices.Sort(out)
	return slices.Compact(out)
}

// ForkAt compares the payloads of two logs of one table. A difference counts
// if it lasts: from a TID on to the last one that both have, nothing is equal
// any more, and rows are among it.
func ForkAt(a, b *ondisk.Host, name string) (at uint64, ok bool) {
	c := CompareLogs(a, b, name)
	return c.At, c.Rows
}

// A contents says how the payloads of two logs of one table compare.
type contents struct {
	First, Last      uint64 // TIDs that both hold, 0 and 0 if there are none
	Equal, Different uint64
	At               uint64 // TID from which on nothing is equal, 0 if the last one is
	Rows             bool   // rows are among what differs from there on
}

func CompareLogs(a, b *ondisk.Host, name string) contents {
	x, y := a.Digests(name), b.Digests(name)
	if len(x) > len(y) {
		x, y = y, x
	}
	var common []uint64
	for tid := range x {
		if _, ok := y[tid]; ok {
			common = append(common, tid)
		}
	}
	if len(common) == 0 {
		return contents{}
	}
	slices.Sort(common)
	c := contents{First: common[0], Last: common[len(common)-1]}
	for _, tid := range slices.Backward(common) {
		if x[tid] == y[tid] {
			c.Equal++
			continue
		}
		c.Different++
		if c.Equal == 0 {
			c.At, c.Rows = tid, c.Rows || x[tid].Data || y[tid].Data
		}
	}
	return c
}

// Alone returns the first transaction of a table that m holds and o does not.
func (r *Roster) Alone(m, o *Member, name string) int64 {
	if m.HasSkipped(name, o) {
		return m.Host.Held(name) + 1
	}
	if at, ok := ForkAt(m.Host, o.Host, name); ok {
		return int64(at)
	}
	have, _ := o.TID(name)
	if m.UUID == o.UUID || len(m.Tables) != 1 {
		return have + 1
	}

	newM, okM := r.since(m)
	newO, okO := r.since(o)
	if okM && okO { // the histories parted
		have = min(have-newO, m.Host.Held(name)-newM)
	}
	return have + 1
}
