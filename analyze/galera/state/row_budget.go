package state

import (
	"cmp"
	"maps"
	"math/bits"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/galera"
	"github.com/lastwrite/lastwrite/parse/mysql/frm"
)

// sharedTablespaces stands for all tables without a file of their own. Their sizes are known only together.
const sharedTablespaces = ""

// smallTablesBytes is the part of the budget that goes to the smallest tables first, so that one busy table cannot displace them.
const smallTablesBytes = analyze.MaxComparedBytes / 4

// A rowSelection says which tables fit into the budget. The zero value has all tables.
type rowSelection struct {
	isSkipped map[string]bool // has each table with a file, and sharedTablespaces
	added     map[galera.AddedColumn]bool
}

func (s rowSelection) Has(table string) bool {
	if isSkipped, hasFile := s.isSkipped[table]; hasFile {
		return !isSkipped
	}
	return !s.isSkipped[sharedTablespaces]
}

func (s rowSelection) WasAdded(database, table, column string) bool {
	return s.added[galera.AddedColumn{Database: strings.ToLower(database), Table: strings.ToLower(table), Column: strings.ToLower(column)}]
}

// SelectRows chooses the same tables for all nodes. It depends only on their files, so every run reads the same rows.
func SelectRows(nodes []*Model) rowSelection {
	s := rowSelection{added: map[galera.AddedColumn]bool{}}
	sizes := map[string]int64{}
	lastWrite := map[string]uint64{}
	for _, m := range nodes {
		for table, size := range m.tableSizes() {
			sizes[table] = max(sizes[table], size)
		}
		for table, seqno := range m.lastWrites() {
			lastWrite[table] = max(lastWrite[table], seqno)
		}
		for _, column := range cmp.Or(m.Cache, &ondisk.Cache{}).AddedColumns {
			s.added[column] = true
		}
	}

	s.isSkipped = SpendBudget(sizes, lastWrite)
	return s
}

// SpendBudget reports for each table whether it is left out.
func SpendBudget(sizes map[string]int64, lastWrite map[string]uint64) map[string]bool {
	// The files of one table differ a little between nodes. By powers of two, bundles that are made apart mostly agree on the order.
	bySize := slices.SortedFunc(maps.Keys(sizes), func(a, b string) int {
		return cmp.Or(cmp.Compare(bits.Len64(uint64(sizes[a])), bits.Len64(uint64(sizes[b]))), cmp.Compare(a, b))
	})
	byLastWrite := slices.Clone(bySize)
	slices.SortStableFunc(byLastWrite, func(a, b string) int { return cmp.Compare(lastWrite[b], lastWrite[a]) })

	isSkipped := map[string]bool{}
	for table := range sizes {
		isSkipped[table] = true
	}

	var spent int64
	spend := func(order []string, limit int64) {
		for _, table := range order {
			if isSkipped[table] && sizes[table] <= limit-spent {
				isSkipped[table] = false
				spent += sizes[table]
			}
		}
	}
	spend(bySize, smallTablesBytes)
	spend(byLastWrite, analyze.MaxComparedBytes)
	return isSkipped
}

// tableSizes returns the sizes of the applications' InnoDB tables, each with all its partitions.
func (m *Model) tableSizes() map[string]int64 {
	sizes := map[string]int64{}
	files, _ := m.LinkedFiles()
	for name, file := range files {
		size := m.Sizes[file]
		isGeneral := path.Ext(name) == ".ibd" && path.Dir(name) == "." && name != "mysql.ibd"
		if table, ok := TableOfTablespace(name); ok {
			sizes[table] += size
		} else if isGeneral || len(m.Tables.Shared) > 0 && strings.HasPrefix(name, "ibdata") {
			sizes[sharedTablespaces] += size
		}
	}
	return sizes
}

// TableOfTablespace returns the key in analyze.RowDigests of the application's table that a file belongs to.
func TableOfTablespace(file string) (table string, ok bool) {
	name, isTablespace := strings.CutSuffix(file, ".ibd")
	if !isTablespace || !strings.Contains(name, "/") || !ondisk.HoldsRows(name) {
		return "", false
	}
	name, _, _ = strings.Cut(name, "#") // a partition
	return name + ".ibd", true
}

// lastWrites returns the last seqno in the cache that changes each table, by the usual name of its tablespace.
func (m *Model) lastWrites() map[string]uint64 {
	last := map[string]uint64{}
	for t, seqno := range m.ChangedTables(func(uint64) bool { return true }) {
		last[frm.FileName(t.Database)+"/"+frm.FileName(t.Name)+".ibd"] = seqno
	}
	return last
}

// SkippedTables returns the tables that the budget left out, or would leave out of a node without digests.
func (m *Model) SkippedTables() []string {
	if m.Digests != nil {
		return m.Digests.Skipped
	}
	isSkipped := SpendBudget(m.tableSizes(), nil)
	return lists.Where(slices.Sorted(maps.Keys(isSkipped)), func(table string) bool { return isSkipped[table] })
}

// ReadDigests reads the rows of a node once. peers are the nodes with which it shares the choice of tables, and include it.
func (m *Model) ReadDigests(rows analyze.RowReader, peers []*Model) {
	if m.hasTriedDigests || rows.Digests == nil || !m.hasReadableRows() {
		return
	}
	if !m.Span.Exact() && !m.Clean() { // its server may recover more rows
		return
	}

	if m.RowSelection.isSkipped == nil {
		selection := SelectRows(peers)
		for _, peer := range peers {
			peer.RowSelection = selection
		}
	}
	m.hasTriedDigests = true
	m.Digests = rows.Digests(m.Node)
}

// readColumnDigests reads a table again, once, to name the columns that differ.
func (m *Model) readColumnDigests(rows analyze.RowReader, table string) {
	// The answer from a bundle must be the same as that for which it was made.
	if _, isRead := m.columnDigests[table]; isRead || rows.ColumnDigests == nil || rows.IsForBundle || !m.hasReadableRows() {
		return
	}

	if m.columnDigests == nil {
		m.columnDigests = map[string]map[string]uint64{}
	}
	m.columnDigests[table] = rows.ColumnDigests(m.Node, table)
}

// DropGuessableDigests prepares the digests for a bundle. A time or a UUID may be all that keeps the rows of a tiny table from being guessed.
func (m *Model) DropGuessableDigests() {
	const fewestRows = 10
	if m.Digests != nil {
		isTiny := func(table string, _ analyze.Backfill) bool { return m.Digests.Tables[table].Rows < fewestRows }
		maps.DeleteFunc(m.Digests.Backfills, isTiny)
		maps.DeleteFunc(m.Digests.KeyBackfills, isTiny)
	}
}
