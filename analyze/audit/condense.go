package audit

import (
	"cmp"
	"maps"
	"math"
	"slices"
)

// The ledger numbers the variants of entries and tables, and keeps no digest. That keeps it small, and a guessed row cannot be tested against it.

// A Directory is what a family has read of one node.
type Directory interface {
	// Testify returns the evidence about one of the node's clusters.
	Testify(cluster string) Testimony
}

// A Testimony is a node before its entries and tables are compared with those of the others.
type Testimony struct {
	Node
	Entries Cursor                    // nil without a log
	Digests map[TableName]TableDigest // nil if no rows were read
	Local   map[TableName]bool        // see Table.IsLocal

	Loose    []Loose
	Counters *Counters // of the database that its numbered log gives, nil if that was not read
}

// NewLedger condenses the testimonies of a cluster's nodes.
func NewLedger(testimonies []Testimony) Ledger {
	var l Ledger
	var tables []map[TableName]TableDigest
	isLocal := map[TableName]bool{}
	for _, t := range testimonies {
		l.Nodes = append(l.Nodes, new(t.Node))
		tables = append(tables, t.Digests)
		maps.Copy(isLocal, t.Local)
	}

	loose := l.setHoldings(testimonies)
	var cursors []Cursor
	for i, t := range testimonies {
		cursors = append(cursors, loose.watch(i, t.Entries))
	}
	l.setLogs(cursors)
	loose.setPlaces(&l)

	l.setTables(tables, isLocal)
	return l
}

// An Entry is one entry of a log or a gcache.
type Entry struct {
	Index   uint64
	Term    uint64
	Digest  uint64
	IsWrite bool
	IsVoid  bool // its content says nothing: it failed certification, or is damaged
}

// A Cursor returns the entries of a log by ascending index, and then the zero Entry.
type Cursor func() Entry

// setLogs compares the logs of all nodes in one pass, and stores them as runs.
func (l *Ledger) setLogs(cursors []Cursor) {
	heads := make([]Entry, len(cursors))
	for i, next := range cursors {
		if next != nil {
			heads[i] = next()
		}
	}

	cuts := l.witnessedIndexes()
	variants, before := make([]int, len(heads)), make([]int, len(heads))
	var previous uint64
	for index := lowestIndex(heads); index > 0; index = lowestIndex(heads) {
		isVoid := classify(heads, index, variants)
		if isVoid && sameHolders(variants, before) { // it neither ends nor begins a difference
			copy(variants, before)
		}

		// A run ends at each witness, so that the writes between two positions can be counted.
		continues := index == previous+1 && slices.Equal(variants, before)
		for len(cuts) > 0 && cuts[0] < index {
			cuts, continues = cuts[1:], false
		}

		for i, variant := range variants {
			if variant > 0 {
				l.Nodes[i].appendEntry(heads[i], variant, heads[i].IsWrite && !isVoid, continues)
				heads[i] = cursors[i]()
			}
		}
		previous, variants, before = index, before, variants
	}
}

func (l *Ledger) witnessedIndexes() (indexes []uint64) {
	for _, n := range l.Nodes {
		for _, w := range n.Witnesses {
			indexes = append(indexes, w.Index)
		}
	}
	slices.Sort(indexes)
	return indexes
}

// lowestIndex returns 0 if all logs have ended.
func lowestIndex(heads []Entry) uint64 {
	below := uint64(math.MaxUint64)
	for i := range heads {
		below = min(below, heads[i].Index-1) // 0 wraps around
	}
	return below + 1
}

// classify gives each entry at an index the number of the first node that has an equal one, and other entries 0.
func classify(heads []Entry, index uint64, variants []int) (isVoid bool) {
	for i, e := range heads {
		variants[i] = 0
		if e.Index == index {
			variants[i] = 1 + slices.IndexFunc(heads, func(o Entry) bool { return o.Index == index && o.Term == e.Term && o.Digest == e.Digest })
			isVoid = isVoid || e.IsVoid
		}
	}
	return isVoid
}

func sameHolders(a, b []int) bool {
	return slices.EqualFunc(a, b, func(x, y int) bool { return (x > 0) == (y > 0) })
}

func (n *Node) appendEntry(e Entry, variant int, isWrite, continuesRun bool) {
	if !continuesRun {
		n.Log = append(n.Log, Run{First: e.Index, Variant: variant, Term: e.Term})
	}

	run := &n.Log[len(n.Log)-1]
	run.Last = e.Index
	if isWrite {
		run.Writes++
		run.LastWrite = e.Index
	}
}

// A TableName has no database in Manticore.
type TableName struct{ Database, Table string }

// A TableDigest stands for the columns and the rows of a table. The zero value means that they were not read.
type TableDigest struct{ Columns, Rows uint64 }

// setTables stores the tables that are not equal on all nodes.
func (l *Ledger) setTables(tables []map[TableName]TableDigest, isLocal map[TableName]bool) {
	all := map[TableName]TableDigest{}
	for i, ofNode := range tables {
		maps.Copy(all, ofNode)
		if ofNode == nil {
			l.Nodes[i].Unread = append(l.Nodes[i].Unread, Rows)
		}
	}

	byName := func(a, b TableName) int {
		return cmp.Or(cmp.Compare(a.Database, b.Database), cmp.Compare(a.Table, b.Table))
	}
	for _, name := range slices.SortedFunc(maps.Keys(all), byName) {
		differs := func(ofNode map[TableName]TableDigest) bool { return ofNode != nil && ofNode[name] != all[name] }
		if all[name] != (TableDigest{}) && !slices.ContainsFunc(tables, differs) {
			l.EqualTables++
			continue
		}

		seen := []TableDigest{{}} // so that an unread table has the variant 0
		for i, n := range l.Nodes {
			digest, hasTable := tables[i][name]
			if !slices.Contains(seen, digest) {
				seen = append(seen, digest)
			}
			if hasTable {
				n.Tables = append(n.Tables, Table{Database: name.Database, Table: name.Table, Variant: slices.Index(seen, digest), IsLocal: isLocal[name]})
			}
		}
	}
}
