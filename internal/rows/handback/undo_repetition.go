package handback

import (
	"bytes"
	"slices"

	"github.com/lastwrite/lastwrite/internal/rows/replay"
	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
)

// A repetitionGuard stops a second load of an undo that only inserts into tables without a key. Any other fails at a key or at an old value.
type repetitionGuard struct {
	isNeedless bool
	table      *replay.Table
	row        []rowlog.Value // the first that is inserted
	identity   string
	copies     int
}

// add takes the reversals of an event with an operation.
func (g *repetitionGuard) add(t *replay.Table, operation rowlog.Operation, reversed []reversedRow) {
	for _, c := range reversed {
		g.isNeedless = g.isNeedless || operation != rowlog.Delete || t.HasKey()
		if g.isNeedless {
			return
		}

		if g.table == nil {
			g.table, g.row, g.identity = t, copyImage(c.Before), t.Identity(c.Before)
		}
		if t.Identity(c.Before) == g.identity {
			g.copies++
		}
	}
}

// copyImage also copies the bytes of the values, which the next read of the file overwrites.
func copyImage(image []rowlog.Value) []rowlog.Value {
	copied := slices.Clone(image)
	for i, v := range copied {
		copied[i].Bytes = bytes.Clone(v.Bytes)
	}
	return copied
}

func (g *repetitionGuard) write(sql *replay.SQL) {
	if g.table != nil && !g.isNeedless {
		sql.RequireNoOtherCopy(g.table, g.row, g.copies)
	}
}
