package backups

import (
	"io/fs"
	"os"
	"testing"
	"testing/fstest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/internal/input/pathlist"
	"github.com/lastwrite/lastwrite/internal/input/source"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/mysql/mariabackup"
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
		dir := t.TempDir()
		require.NoError(t, os.CopyFS(dir, fstest.MapFS{"binlog.000002": {Data: first}, "binlog.000003": {Data: second}}))
		list, err := pathlist.Open(t.Context(), []pathlist.Path{{Path: dir}}, pathlist.Options{})
		require.NoError(t, err)
		defer list.Close()
		logs := lists.Map(list.Entries[1:], func(e *pathlist.Entry) *Log { return newLog(t.Context(), e) })
		position := mariabackup.LogPosition{File: "binlog.000002", Offset: 2787, GTIDs: "0-1-29"}
		replay := follow(t.Context(), &Backup{Entry: list.Entries[0], Position: position, Verdict: &Verdict{Seqno: 29, HasSeqno: true}}, logs, &target).accepted
		if !target.IsSet() {
			assert.GreaterOrEqual(t, replay.Transactions, uint64(4), "those of the first log")
		}
		assert.Equal(t, replay.Transactions > 0, len(replay.Logs) > 0)
	})
}
