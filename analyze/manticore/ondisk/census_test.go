package ondisk

import (
	"cmp"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/parse/manticore"
)

func write(tid int64, ids ...int64) loggedChange {
	return loggedChange{manticore.Change{Killed: ids, Written: ids, Bytes: 10}, tid}
}

// Each case has a .meta at TID 3, and 100 documents that the binlog does not touch.
func TestWhichSkippedTransactionsAreReplayed(t *testing.T) {
	own := logOrigin{isOrdered: true, isStandalone: true, mayFollowMerge: true}
	unmerged := logOrigin{isOrdered: true, isStandalone: true}
	receiver := logOrigin{isOrdered: true, isSavedSinceStart: true, mayFollowMerge: true}
	shared := logOrigin{isOrdered: true, isStandalone: true, isShared: true}
	joiner := logOrigin{isOrdered: true}
	inserts := []loggedChange{write(1, 1), write(2, 2), write(3, 3)}
	for _, c := range []struct {
		name                   string
		origin                 logOrigin
		log                    []loggedChange
		onDisk, inRAM          []int64
		documents, bytes       int64
		wantFirst, wantMissing int64
	}{
		{"a merge", own, inserts, nil, nil, 103, 999, 1, 0},
		{"a merge hides only replaces", own, inserts, nil, []int64{1, 2, 3}, 103, 999, 1, 0},
		{"a merge, and the end of the binlog is lost", own, inserts[:2], nil, nil, 103, 999, 1, 1},
		{"a merge, and the binlog is lost", own, nil, nil, nil, 103, 999, 0, 3},
		{"writes during the save of a chunk", own, slices.Concat(inserts, []loggedChange{write(4, 4)}), []int64{1, 2, 3}, nil, 104, 999, 0, 0},
		{"a flush", shared, inserts, nil, []int64{1, 2, 3}, 103, 999, 0, 0},
		{"an ALTER, then a merge", shared, inserts, nil, []int64{1, 2}, 103, 999, 3, 0},
		{"a TRUNCATE, then a merge", shared, inserts, []int64{2}, nil, 102, 20, 3, 0},
		{"a merge on a member", joiner, inserts, nil, nil, 103, 999, 1, 0},
		{"ALTER CLUSTER ADD", receiver, inserts, nil, []int64{1, 2, 3}, 103, 999, 0, 0},
		{"ALTER CLUSTER ADD of a rebuilt table", receiver, inserts, nil, []int64{1, 2}, 102, 999, 0, 0},
		{"ALTER CLUSTER ADD, then a merge", receiver, inserts, nil, []int64{1, 2}, 103, 999, 3, 0},
		{"a former member without disk chunks", unmerged, inserts, nil, []int64{1, 2, 3}, 103, 999, 0, 0},
		{"the last disk chunk was dropped", unmerged, inserts, nil, nil, 103, 999, 1, 0},
		{"an SST of the same history", joiner, inserts, nil, []int64{1, 2, 3}, 103, 999, 0, 0},
		{"an SST with a later deletion", joiner, inserts[:2], nil, []int64{2}, 101, 999, 0, 0},
		{"an SST of another history", joiner, inserts, nil, nil, 100, 999, 0, 0},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := newSimulation(&manticore.TableMeta{TID: 3, Documents: c.documents, Bytes: c.bytes}, c.log)
			s.aliveInRAM = int64(len(c.inRAM))
			s.alive = 100 + int64(len(c.onDisk)) + s.aliveInRAM
			for _, id := range slices.Concat(c.onDisk, c.inRAM) {
				s.rowVisitor(slices.Contains(c.inRAM, id))(id, true)
			}
			census := s.census(c.origin, false)
			assert.Equal(t, c.wantFirst, cmp.Or(census.Rewind, &Rewind{}).First)
			assert.Equal(t, c.wantMissing, census.Missing)
			assert.Zero(t, census.Surplus)
		})
	}
}
