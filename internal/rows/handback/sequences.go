package handback

import (
	"context"
	"maps"
	"math"
	"slices"
	"strconv"

	"github.com/lastwrite/lastwrite/internal/rows/replay"
	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
)

// sequences returns the sequences of the node, sorted.
func (n *nodeTables) sequences() []ddl.Name {
	if n.node.IsMySQL {
		return nil
	}
	return slices.DeleteFunc(slices.SortedFunc(maps.Keys(n.names()), compareNames), func(name ddl.Name) bool {
		t := n.byName(name)
		return t == nil || !t.IsSequence
	})
}

// storedSequence takes next_not_cached_value and cycle_count from the row of a sequence.
func storedSequence(row []string) (_ replay.Sequence, ok bool) {
	if len(row) != 8 {
		return replay.Sequence{}, false
	}
	next, nextErr := strconv.ParseInt(row[0], 10, 64)
	round, roundErr := strconv.ParseInt(row[7], 10, 64)
	return replay.Sequence{Next: next, Round: round}, nextErr == nil && roundErr == nil
}

// advanceSequences moves the sequences past the numbers that the lost node has handed out. Its write sets
// do not suffice: MariaDB 10.11 omits the event of some draws, such as SET @n = NEXTVAL(s).
func (w *writer) advanceSequences(ctx context.Context) {
	if w.kept == nil || w.summary.Replayable == 0 || w.last < w.lost.node.Lower {
		return
	}
	since := span{w.lost.shared + 1, math.MaxInt64}
	names := w.kept.own.sequences()
	lostRows := w.lost.own.catalog().SequenceRows(ctx, names)
	keptRows := w.kept.own.catalog().SequenceRows(ctx, names)
	for _, name := range names {
		if w.lost.changes.mayChange(name, since) || w.kept.changes.mayChange(name, since) {
			continue
		}
		lost, isKnown := storedSequence(lostRows[name])
		if kept, _ := storedSequence(keptRows[name]); !isKnown || kept == lost {
			continue
		}
		s := w.kept.own.names()[name]
		lost.Advance(s.Database, s.Object, w.replayed.sql, w.replayed.binlog)
	}
}
