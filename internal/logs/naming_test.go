package logs

import (
	"bytes"
	"compress/gzip"
	"io/fs"
	"os"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/parse/mysql/mariabackup"
	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
)

func namesByFile(logs []*Log) map[string]string {
	names := map[string]string{}
	for _, l := range logs {
		names[l.Member] = l.Name
	}
	return names
}

func TestClassicLogsUnderAnyName(t *testing.T) {
	first := anonymousLog{begins: 0, transactions: 5, end: "bin.000008"}
	second := anonymousLog{begins: 5, transactions: 5, end: "bin.000009"}
	logs := logsIn(t, fstest.MapFS{
		"monday":           first.file(),
		"bin.20260314":     second.file(),
		"bin.000008.saved": anonymousLog{begins: 5, transactions: 2, isInUse: true}.file(),
		"last.bin":         anonymousLog{begins: 10, transactions: 1, isInUse: true}.file(),
	})

	want := map[string]string{"monday": "bin.000007", "bin.20260314": "bin.000008", "bin.000008.saved": "bin.000008", "last.bin": "bin.000009"}
	assert.Equal(t, want, namesByFile(logs))
	assert.Len(t, Runs(t.Context(), logs), 1)
}

// Any number of logs may be missing between a shutdown and a start.
func TestALogThatNothingPlacesIsAGap(t *testing.T) {
	sequences := Sequences(t.Context(), logsIn(t, fstest.MapFS{
		"bin.000007": anonymousLog{transactions: 5, end: "stop"}.file(),
		"later":      anonymousLog{begins: 60, isAfterStart: true, transactions: 1, end: "stop"}.file(),
	}))
	require.Len(t, sequences, 1)
	gap := sequences[0].RestartAfter(t.Context(), 0)
	require.NotNil(t, gap)
	assert.Contains(t, gap.Text, "later was written after bin.000007, but nothing shows its number")
}

// innoDBLog returns a file of MariaDB 12.3.3. The transaction 0-1-9 has parts in the first one, and its commit in the second.
func innoDBLog(t *testing.T, name string) *fstest.MapFile {
	data, err := fs.ReadFile(os.DirFS(fixtures.Unpack(t, "cases/backups/logs-in-innodb-follow-the-backups")), "backup/"+name)
	require.NoError(t, err)
	return &fstest.MapFile{Data: data}
}

func gzipped(t *testing.T, f *fstest.MapFile) *fstest.MapFile {
	var b bytes.Buffer
	w := gzip.NewWriter(&b)
	_, err := w.Write(f.Data)
	require.NoError(t, err)
	require.NoError(t, w.Close())
	return &fstest.MapFile{Data: b.Bytes()}
}

func followFrom(t *testing.T, logs []*Log, position mariabackup.LogPosition) Course {
	runs := Runs(t.Context(), logs)
	require.Len(t, runs, 1)
	return Follow(t.Context(), &Start{Position: position}, runs[0], &Target{}, &rowlog.DecoderCheck{})
}

func TestInnoDBLogsUnderAnyNameAndInAnyFolderOfTheJob(t *testing.T) {
	logs := logsIn(t, fstest.MapFS{
		"2027-01-01/z.gz":       gzipped(t, innoDBLog(t, "binlog-000000.ibb")),
		"2027-01-02/bin.000005": innoDBLog(t, "binlog-000001.ibb"),
	})
	assert.Equal(t, map[string]string{"2027-01-01/z.gz": "binlog-000000.ibb", "2027-01-02/bin.000005": "binlog-000001.ibb"}, namesByFile(logs))

	course := followFrom(t, logs, mariabackup.LogPosition{File: "binlog-000001.ibb", Offset: 176222, GTIDs: "0-1-8"})
	assert.Nil(t, course.Gap)
	assert.EqualValues(t, 3, course.Replay.Transactions)
	assert.Equal(t, "0-1-11", course.Replay.StopGTIDs)
	require.Len(t, course.Replay.neighbours, 1)
	assert.Equal(t, "binlog-000000.ibb", course.Replay.neighbours[0].Name)
}

func TestPurgedPartsMatterOnlyAfterTheBackup(t *testing.T) {
	logs := logsIn(t, fstest.MapFS{"binlog-000001.ibb": innoDBLog(t, "binlog-000001.ibb")})

	before := followFrom(t, logs, mariabackup.LogPosition{File: "binlog-000001.ibb", Offset: 176222, GTIDs: "0-1-8"})
	require.NotNil(t, before.Gap)
	assert.Contains(t, before.Gap.Text, "missing or damaged earlier log")
	assert.Zero(t, before.Replay.Transactions)

	after := followFrom(t, logs, mariabackup.LogPosition{File: "binlog-000001.ibb", Offset: 176273, GTIDs: "0-1-9"})
	assert.Nil(t, after.Gap)
	assert.EqualValues(t, 2, after.Replay.Transactions)
}
