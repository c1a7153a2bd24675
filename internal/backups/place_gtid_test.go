package backups

import (
	"encoding/binary"
	"os"
	"slices"
	"testing"
	"testing/fstest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/internal/input/pathlist"
	"github.com/lastwrite/lastwrite/internal/logs"
	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
	"github.com/lastwrite/lastwrite/parse/mysql/sqldump"
)

const (
	sourceA = "aaaaaaaa-aaaa-aaaa-aaaa-aaaaaaaaaaaa"
	sourceB = "bbbbbbbb-bbbb-bbbb-bbbb-bbbbbbbbbbbb"
)

// mysqlLog returns a closed log without checksums. It has the transactions from first to last of sourceA, and those before them as its previous set.
// Statements in the database shop follow them.
func mysqlLog(first, last uint64, statements ...string) (log []byte, starts map[uint64]int64) {
	le := binary.LittleEndian
	log = []byte("\xfebin")
	add := func(kind binlog.Type, body []byte) {
		size := uint32(binlog.HeaderSize + len(body))
		header := le.AppendUint32(append(le.AppendUint32(nil, uint32(1e9+first)), byte(kind)), 1)
		log = slices.Concat(log, le.AppendUint32(le.AppendUint32(header, size), uint32(len(log))+size), []byte{0, 0}, body)
	}
	add(binlog.FormatDescriptionType, slices.Concat([]byte{4, 0}, make([]byte, 54), []byte{binlog.HeaderSize}))

	uuid := slices.Repeat([]byte{0xaa}, 16)
	previous := le.AppendUint64(nil, 0)
	if first > 1 {
		previous = slices.Concat(le.AppendUint64(nil, 1), uuid, le.AppendUint64(le.AppendUint64(le.AppendUint64(nil, 1), 1), first))
	}
	add(binlog.PreviousGTIDsType, previous)

	starts = map[uint64]int64{}
	for n := first; n <= last; n++ {
		starts[n] = int64(len(log))
		add(binlog.MySQLGTIDType, le.AppendUint64(append([]byte{0}, uuid...), n))
		add(binlog.XIDType, le.AppendUint64(nil, n))
	}
	for _, text := range statements {
		add(binlog.AnonymousGTIDType, make([]byte, 25))
		add(binlog.QueryType, []byte("\x00\x00\x00\x00\x00\x00\x00\x00\x04\x00\x00\x00\x00shop\x00"+text))
	}
	add(binlog.StopType, nil)
	return log, starts
}

func folderOf(t *testing.T, files fstest.MapFS) *Folder {
	dir := t.TempDir()
	require.NoError(t, os.CopyFS(dir, files))
	list, err := pathlist.Open(t.Context(), []pathlist.Path{{Path: dir}}, pathlist.Options{})
	require.NoError(t, err)
	t.Cleanup(list.Close)
	return NewFolder(t.Context(), list, Options{})
}

func dumpWith(f *Folder, s sqldump.Summary) *Backup {
	b := &Backup{Entry: f.List.Entries[0], Kind: Dump, Summary: &s, Verdict: &Verdict{}}
	b.adoptDumpPosition()
	return b
}

func TestGTIDSetIsPlacedOnlyWhereALogContinuesIt(t *testing.T) {
	first, inFirst := mysqlLog(1, 3)
	third, inThird := mysqlLog(7, 9)
	f := folderOf(t, fstest.MapFS{"bin.000001": {Data: first}, "bin.000003": {Data: third}})
	for set, want := range map[string]logs.Offset{
		sourceA + ":1-2":                     {Log: "bin.000001", Bytes: inFirst[3]},
		sourceA + ":1-6":                     {Log: "bin.000003", Bytes: inThird[7]},
		sourceA + ":1-7," + sourceB + ":1-5": {Log: "bin.000003", Bytes: inThird[8]}, // its server was restored from another
		sourceA + ":1-9":                     {Log: "bin.000003", Bytes: int64(len(third))},
		sourceA + ":1-5":                     {}, // in the missing log
		sourceA + ":1-10":                    {},
		sourceA + ":1:3":                     {},
		sourceB + ":1-2":                     {},
		sourceA + ":tag:1":                   {},
	} {
		b := dumpWith(f, sqldump.Summary{GTIDSet: set})
		f.Place(t.Context(), b)
		assert.Equal(t, want, logs.Offset{Log: b.Position.File, Bytes: b.Position.Offset}, set)
	}
}

// A replica with parallel workers can log the transactions of a source out of order.
func TestGTIDSetIsNotPlacedAmongInterleavedTransactions(t *testing.T) {
	const numberOffset = binlog.HeaderSize + 1 + 16 // after the flags and the UUID
	log, starts := mysqlLog(1, 4)
	for slot, number := range map[uint64]uint64{1: 2, 2: 3, 3: 1} {
		binary.LittleEndian.PutUint64(log[starts[slot]+numberOffset:], number)
	}
	f := folderOf(t, fstest.MapFS{"bin.000001": {Data: log}})

	for set, want := range map[string]logs.Offset{
		sourceA + ":1-2": {}, // a replay would either skip 3 or repeat 1
		sourceA + ":1-3": {Log: "bin.000001", Bytes: starts[4]},
	} {
		b := dumpWith(f, sqldump.Summary{GTIDSet: set})
		f.Place(t.Context(), b)
		assert.Equal(t, want, logs.Offset{Log: b.Position.File, Bytes: b.Position.Offset}, set)
	}
}

func TestGTIDOfMySQLIsATarget(t *testing.T) {
	log, starts := mysqlLog(1, 5)
	f := folderOf(t, fstest.MapFS{"bin.000001": {Data: log}})
	b := dumpWith(f, sqldump.Summary{GTIDSet: sourceA + ":1-2"})
	f.Place(t.Context(), b)
	for text, isReached := range map[string]bool{sourceA + ":4": true, sourceA + ":1-4": true, sourceB + ":4": false} {
		target, err := logs.ParseTarget(text, time.UTC)
		require.NoError(t, err)
		got := b.follow(t.Context(), f.Logs, &target, nil)
		assert.Equal(t, isReached, got.Reached, text)
		assert.Equal(t, isReached, got.Replay.End.Offset == starts[5], text)
	}
}
