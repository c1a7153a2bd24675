package galera

import (
	"cmp"
	"maps"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
)

// The distances from the end of a node within which a write set counts as one of the last.
const (
	lastRowChanges    = 500
	lastSchemaChanges = 3 // they widen the comparison to all tables
)

// lastChanges returns the changes in the cache of m around the end of every node: a joiner's IST starts in the cache of its donor.
func lastChanges(g *state.Group, m *state.Model) (changes analyze.LastChanges) {
	if m.Cache == nil || m.Cache.Activity == nil {
		return changes
	}

	ends := []uint64{m.Cache.Received()}
	for _, o := range g.Nodes {
		if o.Span.Known && o.UUID == m.Cache.UUID {
			ends = append(ends, o.Span.Floor.LastProven(), o.Span.Last())
		}
	}
	changes.HasSchemaChange = slices.ContainsFunc(ends, func(end uint64) bool {
		return m.Cache.Tally(end-min(end, lastSchemaChanges), end+lastSchemaChanges).Schema > 0
	})

	latest := m.ChangedTables(func(seqno uint64) bool {
		return slices.ContainsFunc(ends, func(end uint64) bool { return max(seqno, end)-min(seqno, end) <= lastRowChanges })
	})
	changes.Tables = slices.SortedFunc(maps.Keys(latest), func(a, b analyze.Table) int {
		return cmp.Or(cmp.Compare(latest[b], latest[a]), cmp.Compare(a.Database, b.Database), cmp.Compare(a.Name, b.Name))
	})
	return changes
}
