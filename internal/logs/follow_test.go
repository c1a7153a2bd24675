package logs

import (
	"io/fs"
	"testing"
	"testing/fstest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/internal/input/source"
	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
	"github.com/lastwrite/lastwrite/parse/mysql/mariabackup"
	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
)

// FuzzFollow follows a real log, and one with any content after it, up to any target.
func FuzzFollow(f *testing.F) {
	tree, err := source.Open(f.Context(), "../../fixtures/sample/backup-folder.tar.zst", source.Options{})
	require.NoError(f, err)
	defer tree.Close()
	first, err := fs.ReadFile(tree.FS(), "backup/binlogs/binlog.000002")
	require.NoError(f, err)
	second, err := fs.ReadFile(tree.FS(), "backup/binlogs/binlog.000003")
	require.NoError(f, err)
	for _, until := range []string{"", "35", "0-1-35", "binlog.000003:700", "2026-12-28 05:51+01"} {
		f.Add(second, until)
	}
	f.Fuzz(func(t *testing.T, second []byte, until string) {
		target, err := ParseTarget(until, time.UTC)
		if err != nil {
			return
		}
		logs := logsIn(t, fstest.MapFS{"binlog.000002": {Data: first}, "binlog.000003": {Data: second}})
		position := mariabackup.LogPosition{File: "binlog.000002", Offset: 2787, GTIDs: "0-1-29"}
		replay := Follow(t.Context(), &Start{Position: position, Seqno: 29, HasSeqno: true}, logs, &target, nil).Replay
		if !target.IsSet() {
			assert.GreaterOrEqual(t, replay.Transactions, uint64(4), "those of the first log")
		}
		assert.Equal(t, replay.Transactions > 0, len(replay.Logs) > 0)
	})
}

func TestDecoderCannotStopAmongDescendingGTIDs(t *testing.T) {
	f := &follower{decoder: &rowlog.DecoderCheck{}, stops: binlog.GTIDState{}}
	l := &Log{file: &file{format: innoDBFormat}}
	assert.Nil(t, f.addStop(l, Transaction{GTID: binlog.GTID{Server: 1, Sequence: 9}}))
	assert.Nil(t, f.addStop(l, Transaction{GTID: binlog.GTID{Domain: 1, Server: 1, Sequence: 2}}))
	assert.NotNil(t, f.addStop(l, Transaction{GTID: binlog.GTID{Server: 2, Sequence: 9}}))
	assert.Equal(t, "0-1-9,1-1-2", f.stops.String())
}

// Two local statements on a replica have taken the numbers 9 and 10, which its source uses afterwards.
func TestGTIDTargetPassesLocalStatements(t *testing.T) {
	target, err := ParseTarget("0-1-9", time.UTC)
	require.NoError(t, err)
	f := &follower{target: &target, replayed: Reach{}}
	for i, g := range []binlog.GTID{{Server: 1, Sequence: 8}, {Server: 2, Sequence: 9}, {Server: 2, Sequence: 10}, {Server: 1, Sequence: 9}} {
		assert.Equal(t, i < 3, f.add(&Log{file: &file{}, container: &classic{}}, Transaction{GTID: g, HasGTID: true}), g)
	}
	assert.True(t, f.reached)
	assert.EqualValues(t, 4, f.accepted.Transactions)
}
