package handback

import (
	"maps"
	"slices"

	"github.com/lastwrite/lastwrite/internal/rows/independence"
	"github.com/lastwrite/lastwrite/internal/rows/replay"
	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
)

// A reusedKeyGuard stops an undo that would restore a key which was inserted and deleted again, in a table without a definition.
// Only the server knows the key. So the script gets the columns in which a restored row agrees with one that was deleted later.
type reusedKeyGuard map[ddl.Name]*laterDeletes

type laterDeletes struct {
	hasInserts bool
	values     []map[uint64]bool // digests, by column
	shared     []int             // columns, from 1
}

// addLater takes a change that stays.
func (g reusedKeyGuard) addLater(row independence.Row) {
	if g[row.Name] == nil {
		g[row.Name] = &laterDeletes{}
	}
	d := g[row.Name]
	if len(row.After) > 0 {
		d.hasInserts = d.hasInserts || len(row.Before) == 0
		return
	}

	for i, v := range row.Before {
		if i == len(d.values) {
			d.values = append(d.values, map[uint64]bool{})
		}
		d.values[i][hashImage(ddl.Name{}, []rowlog.Value{v})] = true
	}
}

// addRestored takes deletes that are reversed. They follow all later changes.
func (g reusedKeyGuard) addRestored(table ddl.Name, rows []reversedRow) {
	d := g[table]
	if d == nil || !d.hasInserts {
		return
	}
	for _, row := range rows {
		for i, v := range row.Before[:min(len(row.Before), len(d.values))] {
			if !slices.Contains(d.shared, i+1) && d.values[i][hashImage(ddl.Name{}, []rowlog.Value{v})] {
				d.shared = append(d.shared, i+1)
			}
		}
	}
}

func (g reusedKeyGuard) write(sql *replay.SQL) {
	for _, table := range slices.SortedFunc(maps.Keys(g), compareNames) {
		if shared := g[table].shared; len(shared) > 0 {
			sql.RequireKeyOutside(table, shared)
		}
	}
}
