// Package tablediff compares the rows of two Galera nodes.
//
// It compares digests, so it needs neither the order of a collation nor a primary key. A first pass sums
// the digests of each table in buckets. A second one writes those of the differing buckets to a temporary
// file, with the row images of the write sets that only one node has applied. A difference is explained if
// the older rows, less the before images and plus the after images, are exactly the newer rows.
package tablediff

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/internal/rows/tables"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// A Request names two nodes.
type Request struct {
	Sides     [2]*tables.Catalog
	Selection *tables.Selection
	Gap       Gap
	ShownRows int // for each table
	TempDir   string
	Progress  func(table string) Progress

	Summaries [2]Summaries // nil for a side that is compared only once
	// OmitsExplained spares the second pass over a table whose differences the write sets explain. Its Explained is 0 then.
	OmitsExplained bool

	isWanted func(*tables.Entry) bool            // narrows Selection to some tables, without other objects; may be nil
	omits    func(*tables.Table) []tables.Column // the columns that are not compared; may be nil
}

// A Progress shows how far a pass over a table is.
type Progress interface {
	Start(total int64)
	Add(n int64)
	Done()
}

// A Table is the comparison of one table. The counts of differences leave the explained and unverified ones out.
type Table struct {
	Name       string
	Rows       [2]int64
	Only       [2]int64 // rows whose key the other side lacks; without a key, rows that it lacks
	Changed    int64
	Explained  int64
	Unverified int64 // differing rows that a cascade or a partial row image changed, whose values cannot be checked
	Shown      []RowPair

	Schema      string // how the definitions differ, "" if they do not
	NotCompared string // why the rows were not compared
	Undecided   string // why the differences may be no divergence
	Doubts      []string
	ChangedAt   int64 // the seqno of a statement that changes the table between the positions, 0 for none
	IsSequence  bool
	IsDropped   bool // that statement drops or renames it

	areRowsCompared, hasForeignKeys bool

	entries       [2]*tables.Entry
	codec         *codec
	differs       []bool         // by bucket; nil if no rows differ
	surplus       uint64         // the sum of the newer rows, less that of the older ones and of the changes in the write sets
	hasUnverified bool           // the write sets have changes that are not in surplus
	wanted        map[uint64]int // the keys of Shown
}

// A RowPair is a differing row as SQL literals; a side that lacks it has "".
type RowPair [2]string

// Differences returns the number of unexplained ones.
func (t *Table) Differences() int64 { return t.Only[0] + t.Only[1] + t.Changed }

type comparison struct {
	Request
	tables  []*Table
	objects []*Object
	unread  []string
	spill   *spill
}

func (c *comparison) behind() *tables.Catalog { return c.Sides[1-c.Gap.Ahead] }

// A Result has the selected tables and objects of both nodes, sorted by name.
type Result struct {
	Tables  []*Table
	Objects []*Object

	unread []string // the kinds of objects that were not compared
}

// Compare compares two nodes.
func Compare(ctx context.Context, r Request) (*Result, error) {
	c := &comparison{Request: r, spill: &spill{dir: r.TempDir}}
	defer c.spill.close()
	names := slices.SortedFunc(slices.Values(r.Selection.Filter(slices.Concat(r.Sides[0].Entries, r.Sides[1].Entries))), (*tables.Entry).Compare)
	if r.isWanted != nil {
		names = lists.Where(names, r.isWanted)
	} else {
		c.compareObjects()
	}
	if err := r.Selection.Unmatched(); err != nil {
		return nil, err
	}
	for _, e := range slices.CompactFunc(names, func(a, b *tables.Entry) bool { return a.Compare(b) == 0 }) {
		t := &Table{Name: e.Name(), entries: [2]*tables.Entry{r.Sides[0].Find(e.Database, e.Table), r.Sides[1].Find(e.Database, e.Table)}}
		c.tables = append(c.tables, t)
		if err := c.compareTable(ctx, t); err != nil {
			return nil, err
		}
	}
	writes, err := readWriteSets(ctx, c)
	if err != nil {
		return nil, err
	}
	for number, t := range c.tables {
		if t.differs == nil || c.OmitsExplained && t.surplus == 0 && !t.hasUnverified {
			continue
		}
		for side := range t.entries {
			if err := c.spillRows(ctx, uint32(number), side); err != nil {
				return nil, err
			}
		}
	}
	if err := c.spill.eachKey(ctx, c.classify); err != nil {
		return nil, err
	}
	for _, t := range c.tables {
		writes.qualify(t)
		if err := c.fetchShown(ctx, t); err != nil {
			return nil, err
		}
	}
	for _, o := range c.objects {
		writes.qualifyObject(o)
	}
	return &Result{c.tables, c.objects, c.unread}, ctx.Err()
}

// compareTable takes a table that the side behind lacks for empty there: the write sets may create and fill it.
func (c *comparison) compareTable(ctx context.Context, t *Table) error {
	if missing := slices.Index(t.entries[:], nil); missing >= 0 {
		t.Schema = fmt.Sprintf("only %s has the table", c.Sides[1-missing].Node)
		if missing == c.Gap.Ahead || c.Gap.Transactions == nil {
			return nil
		}
	}

	var sides [2]*summary
	for side, e := range t.entries {
		if e == nil {
			continue
		}
		s, err := c.summarize(ctx, side, e)
		if err != nil {
			return err
		}
		if s.openErr != nil {
			t.NotCompared = fmt.Sprintf("on %s, %s", c.Sides[side].Node, s.openErr)
			return nil
		}
		sides[side] = s
		t.hasForeignKeys = t.hasForeignKeys || len(s.codec.definition.ForeignKeys) > 0
	}

	first := cmp.Or(sides[0], sides[1])
	second := cmp.Or(sides[1], sides[0])
	if first.definition != second.definition {
		t.Schema = "the definitions differ"
	}
	t.codec, t.IsSequence = first.codec, first.codec.definition.IsSequence
	if !t.codec.matches(second.codec) {
		t.Schema = "the columns or the primary keys differ"
	} else if !t.IsSequence { // each node caches values of its own
		c.compareBuckets(t, sides, min(len(first.sums), len(second.sums)))
	}
	return nil
}

func (c *comparison) compareBuckets(t *Table, sides [2]*summary, count int) {
	t.areRowsCompared = true
	var sums [2]bucketSums
	for side, s := range sides {
		s = cmp.Or(s, &summary{})
		sums[side], t.Rows[side] = s.sums.folded(count), s.rows
		t.Doubts = append(t.Doubts, lists.Map(s.doubts, func(doubt string) string { return fmt.Sprintf("on %s, %s", c.Sides[side].Node, doubt) })...)
	}
	if slices.Equal(sums[0], sums[1]) {
		return
	}

	t.differs = make([]bool, count)
	for i := range count {
		t.differs[i] = sums[0][i] != sums[1][i]
		t.surplus += sums[c.Gap.Ahead][i] - sums[1-c.Gap.Ahead][i]
	}
}

// spillRows is the second pass over one side of a table.
func (c *comparison) spillRows(ctx context.Context, number uint32, side int) error {
	e := c.tables[number].entries[side]
	if e == nil {
		return nil
	}
	open, err := c.Sides[side].Open(ctx, e)
	if err != nil {
		return err
	}
	defer open.Close()

	_, err = c.digest(ctx, open, nil, func(d digest) { c.add(number, origin(side), d) })
	return cmp.Or(err, c.spill.err)
}

func (c *comparison) add(table uint32, from origin, d digest) {
	t := c.tables[table]
	if !t.differs[d.key%uint64(len(t.differs))] {
		return
	}

	c.spill.add(entry{d, table, from})
	switch from {
	case beforeImage:
		t.surplus += d.row
	case afterImage:
		t.surplus -= d.row
	default:
		t.hasUnverified = t.hasUnverified || from == unverified
	}
}

// classify counts the differences among the entries of one key, which are sorted by row.
func (c *comparison) classify(entries []entry) {
	t := c.tables[entries[0].table]
	var surplus [2]int64
	isExplained, isUnverified := true, false
	for rest := entries; len(rest) > 0; {
		var count [origins]int64
		for row := rest[0].row; len(rest) > 0 && rest[0].row == row; rest = rest[1:] {
			count[rest[0].origin]++
		}
		surplus[0], surplus[1] = surplus[0]+max(count[0]-count[1], 0), surplus[1]+max(count[1]-count[0], 0)
		isExplained = isExplained && count[1-c.Gap.Ahead]-count[beforeImage]+count[afterImage] == count[c.Gap.Ahead]
		isUnverified = isUnverified || count[unverified] > 0
	}
	changed, all := min(surplus[0], surplus[1]), max(surplus[0], surplus[1])
	if all == 0 || isExplained {
		t.Explained += all
		return
	}
	if isUnverified {
		t.Unverified += all
		return
	}
	t.Changed, t.Only[0], t.Only[1] = t.Changed+changed, t.Only[0]+surplus[0]-changed, t.Only[1]+surplus[1]-changed
	if len(t.Shown) < c.ShownRows {
		if t.wanted == nil {
			t.wanted = map[uint64]int{}
		}
		t.wanted[entries[0].key], t.Shown = len(t.Shown), append(t.Shown, RowPair{})
	}
}
