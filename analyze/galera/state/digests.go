package state

import (
	"maps"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// DifferentTables returns the tablespaces that have other rows or columns on two nodes, or that only one of them has.
func DifferentTables(a, b *Model) []string {
	var files []string
	for file, own := range a.Digests.Tables {
		if other, isRead := b.Digests.Tables[file]; isRead && own != other {
			files = append(files, file)
		}
	}
	return slices.Sorted(slices.Values(slices.Concat(files, a.tablesAbsentFrom(b), b.tablesAbsentFrom(a))))
}

// tablesAbsentFrom returns the tables that only m has, whatever their size.
func (m *Model) tablesAbsentFrom(other *Model) []string {
	unread := map[string]bool{}
	for _, file := range slices.Concat(other.Digests.Skipped, other.Digests.Unreadable) {
		unread[file] = true
	}
	if !other.Digests.IsComplete && len(unread) == 0 { // an older bundle does not name the tables that it omits
		return nil
	}

	return lists.Where(slices.Concat(slices.Collect(maps.Keys(m.Digests.Tables)), m.Digests.Skipped), func(file string) bool {
		_, isRead := other.Digests.Tables[file]
		return !isRead && !unread[file] && other.NeverHad(file)
	})
}

// NeverHad reports whether a node has no trace of a tablespace. One that it has lost is damage, and has a finding of its own.
func (m *Model) NeverHad(file string) bool {
	definition := ondisk.DefinitionOf(strings.TrimSuffix(file, ".ibd"))
	_, hasFile := m.Sizes[m.Layout.DataFile(file)]
	_, hasDefinition := m.Sizes[m.Layout.DataFile(definition)]
	isListed := len(m.Engine.Gone) > 0 || slices.Contains(m.Tables.Definitions, definition) || slices.Contains(m.Tables.Shared, definition)
	return !hasFile && !hasDefinition && !isListed && !m.BehindLink(file)
}

// backfilledColumns returns the added columns in which a table differs, nil if it may differ in anything else.
func backfilledColumns(a, b *Model, table string) []string {
	x, y := a.Digests.Tables[table], b.Digests.Tables[table]
	if x.Columns != y.Columns || x.Rows != y.Rows {
		return nil
	}

	// Rest has the keys, so neither node has a row of its own.
	if columns := differentBackfill(table, a.Digests.Backfills[table], b.Digests.Backfills[table]); len(columns) > 0 {
		return columns
	}

	// Without the keys, each row still has an equal one on the other node.
	return differentBackfill(table, a.Digests.KeyBackfills[table], b.Digests.KeyBackfills[table])
}

// differentBackfill returns the added columns that differ, nil unless the rest of the table is equal.
func differentBackfill(table string, own, other analyze.Backfill) []string {
	if own.Rest == other.Rest {
		return differentColumns(table, own.Columns, other.Columns)
	}

	// Whole seconds may differ only if InnoDB records that ALTER TABLE computed different ones. Otherwise an UPDATE changed them.
	if own.Zoned == nil || other.Zoned == nil || own.Zoned.Rest != other.Zoned.Rest || own.Zoned.Filled == other.Zoned.Filled {
		return nil
	}
	return differentColumns(table, own.Zoned.Columns, other.Zoned.Columns)
}

// BackfilledKeys returns the qualified names of the key columns of a table that each node has filled by itself.
func (m *Model) BackfilledKeys(table string) (columns []string) {
	for _, name := range slices.Sorted(maps.Keys(m.Digests.KeyBackfills[table].Columns)) {
		if _, isOutsideKey := m.Digests.Backfills[table].Columns[name]; !isOutsideKey {
			columns = append(columns, ondisk.TableOf(table)+"."+name)
		}
	}
	return columns
}

// IsOnlyBackfilled reports whether a table differs between two nodes only in added columns.
func IsOnlyBackfilled(a, b *Model, table string) bool { return len(backfilledColumns(a, b, table)) > 0 }

// ChangedColumns returns the columns in which rows with equal keys differ, nil if that is not known.
func ChangedColumns(a, b *Model, table string) []string {
	columns := differentColumns(table, a.columnDigests[table], b.columnDigests[table])
	if len(columns) == len(a.columnDigests[table]) { // each digest includes the key, so other keys change them all
		return nil
	}
	return columns
}

// differentColumns returns qualified names, and nil unless both nodes have digests of the same columns.
func differentColumns(table string, a, b map[string]uint64) (columns []string) {
	all := slices.Sorted(maps.Keys(a))
	if !slices.Equal(all, slices.Sorted(maps.Keys(b))) {
		return nil
	}

	for _, name := range all {
		if a[name] != b[name] {
			columns = append(columns, ondisk.TableOf(table)+"."+name)
		}
	}
	return columns
}

// BriefList joins the first names of tables or columns, and counts the others.
func BriefList(all []string) string {
	const mostNamed = 3
	if len(all) > mostNamed {
		all = append(all[:mostNamed:mostNamed], prose.Number(len(all)-mostNamed)+" more")
	}
	return prose.Join(all)
}

// BriefSeqnos names the first of some seqnos, and counts the others.
func BriefSeqnos(seqnos []uint64) string {
	return prose.Verb(len(seqnos), "seqno ", "seqnos ") + BriefList(lists.Map(seqnos, prose.Number))
}
