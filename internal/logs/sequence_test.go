package logs

import (
	"encoding/binary"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/internal/input/pathlist"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
)

// An anonymousLog describes a log of MySQL without GTIDs and checksums. Its transactions take a second each.
type anonymousLog struct {
	begins       uint32
	isAfterStart bool
	isInUse      bool
	transactions int
	end          string // "stop", the name of the next log, or "" for neither
}

func (l anonymousLog) file() *fstest.MapFile {
	le := binary.LittleEndian
	log, now := []byte("\xfebin"), 1e9+l.begins
	add := func(kind binlog.Type, flags uint16, body []byte) {
		size := uint32(binlog.HeaderSize + len(body))
		header := le.AppendUint32(append(le.AppendUint32(nil, now), byte(kind)), 1)
		log = slices.Concat(log, le.AppendUint16(le.AppendUint32(le.AppendUint32(header, size), uint32(len(log))+size), flags), body)
	}

	var created uint32
	var flags uint16
	if l.isAfterStart {
		created = now
	}
	if l.isInUse {
		flags = binlog.FlagInUse
	}
	add(binlog.FormatDescriptionType, flags, slices.Concat([]byte{4, 0}, make([]byte, 50), le.AppendUint32(nil, created), []byte{binlog.HeaderSize}))
	add(binlog.PreviousGTIDsType, 0, le.AppendUint64(nil, 0))

	for range l.transactions {
		now++
		add(binlog.AnonymousGTIDType, 0, make([]byte, 25))
		add(binlog.XIDType, 0, le.AppendUint64(nil, uint64(now)))
	}

	if l.end == "stop" {
		add(binlog.StopType, 0, nil)
	} else if l.end != "" {
		add(binlog.RotateType, 0, append(le.AppendUint64(nil, 4), l.end...))
	}
	return &fstest.MapFile{Data: log}
}

// logsIn opens files as an archive. Its directories are of one job if they differ only in digits.
func logsIn(t *testing.T, files fstest.MapFS) (logs []*Log) {
	dir := t.TempDir()
	require.NoError(t, os.CopyFS(dir, files))
	list, err := pathlist.Open(t.Context(), []pathlist.Path{{Path: dir}}, pathlist.Options{})
	require.NoError(t, err)
	t.Cleanup(list.Close)

	c := Collection{JobOf: func(directory string) string { return strings.Trim(directory, "0123456789-") }, IsArchived: true}
	for _, e := range list.Entries {
		if l := c.Open(t.Context(), e); l != nil {
			logs = append(logs, l)
		}
	}
	c.PlaceUnnamed(t.Context())
	return logs
}

func TestContinuityWithoutGTIDs(t *testing.T) {
	rotated, started := anonymousLog{begins: 5}, anonymousLog{begins: 60, isAfterStart: true}
	for name, tt := range map[string]struct {
		first, next anonymousLog
		continues   bool
	}{
		"a rotation":                         {anonymousLog{transactions: 5, end: "bin.000002"}, rotated, true},
		"a rotation to another log":          {anonymousLog{transactions: 5, end: "bin.000005"}, rotated, false},
		"a shutdown":                         {anonymousLog{transactions: 5, end: "stop"}, started, true},
		"a crash that the server recovered":  {anonymousLog{transactions: 5}, started, true},
		"an open copy before a rotation":     {anonymousLog{transactions: 3, isInUse: true}, rotated, false},
		"an open copy before a start":        {anonymousLog{transactions: 3, isInUse: true}, started, false},
		"a streamed copy before a rotation":  {anonymousLog{transactions: 3}, rotated, false},
		"a rotation, and then another's log": {anonymousLog{transactions: 5, end: "bin.000002"}, started, false},
	} {
		logs := sortedByNumber(logsIn(t, fstest.MapFS{"bin.000001": tt.first.file(), "bin.000002": tt.next.file()}))
		assert.Equal(t, tt.continues, logs[0].isContinuedBy(t.Context(), logs[1]), name)
	}
}

func TestRunsAndCopies(t *testing.T) {
	whole := anonymousLog{begins: 1000, isAfterStart: true, transactions: 9, end: "bin.000002"}
	short := anonymousLog{begins: 1000, isAfterStart: true, transactions: 4, isInUse: true}
	damaged := whole.file()
	clear(damaged.Data[200:260])

	logs := logsIn(t, fstest.MapFS{
		"2026-03-01/bin.000001": anonymousLog{transactions: 5, end: "bin.000002"}.file(),
		"2026-03-01/bin.000002": anonymousLog{begins: 5, transactions: 5, end: "bin.000003"}.file(),
		"2026-03-01/bin.000003": anonymousLog{begins: 10, transactions: 5, isInUse: true}.file(),
		"2026-03-02/bin.000001": short.file(),
		"2026-03-03/bin.000001": whole.file(),
		"2026-03-04/bin.000001": damaged,
		"2026-03-04/bin.000002": anonymousLog{begins: 1009, transactions: 1}.file(),
		"2026-03-05/bin.000002": anonymousLog{begins: 1009, transactions: 1, isInUse: true}.file(),
		"other/bin.000001":      anonymousLog{begins: 3, transactions: 5}.file(),
	})

	all := Sequences(t.Context(), logs)
	require.Len(t, all, 2)
	places := lists.Map(all[0].Runs, func(r Run) []string {
		return lists.Map(slices.Collect(r.from(t.Context(), 0)), func(l *Log) string { return l.Place })
	})
	assert.Equal(t, [][]string{
		{"2026-03-01/bin.000001", "2026-03-01/bin.000002", "2026-03-01/bin.000003"},
		{"2026-03-03/bin.000001", "2026-03-04/bin.000002"},
	}, places)
}

const secondsOfDay = 86400

// rotatedLogs returns four logs, of which each was begun three days after the last, and its file was written then.
func rotatedLogs(t *testing.T, change func(fstest.MapFS)) *Sequence {
	files := fstest.MapFS{}
	for n := range uint32(4) {
		files[fmt.Sprintf("bin.%06d", n+1)] = anonymousLog{begins: n * 3 * secondsOfDay, transactions: 5, end: fmt.Sprintf("bin.%06d", n+2)}.file()
	}
	change(files)

	all := Sequences(t.Context(), logsIn(t, files))
	require.Len(t, all, 1)
	for _, l := range all[0].Files() {
		l.Modified = l.Created.Add(5 * time.Second)
	}
	return all[0]
}

func TestSeekingKeepsTheLogBeforeTheStart(t *testing.T) {
	logs := rotatedLogs(t, func(fstest.MapFS) {})
	for start, want := range map[string]string{"bin.000001": "bin.000001", "bin.000004": "bin.000003", "other.000004": "bin.000001", "": "bin.000001"} {
		assert.Equal(t, want, logs.AtPosition(Offset{Log: start}).First().Name, start)
	}
}

func TestATimeSkipsALogOnlyIfTheNextHeadAndTheFileAgree(t *testing.T) {
	// The last transaction of the first log is far later than the others, so the answer shows whether that log was read.
	logs := rotatedLogs(t, func(files fstest.MapFS) {
		data := files["bin.000001"].Data
		binary.LittleEndian.PutUint32(data[len(data)-len("bin.000002")-8-2*binlog.HeaderSize-8:], 2e9)
	})
	firstSince := func(days float64) string {
		return logs.Since(t.Context(), time.Unix(1e9+int64(days*secondsOfDay), 0)).First().Name
	}

	assert.Equal(t, "bin.000003", firstSince(7))
	assert.Equal(t, "bin.000001", firstSince(3.5), "the next log was begun only hours earlier")

	logs.First().Modified = time.Unix(2e9, 0)
	assert.Equal(t, "bin.000001", firstSince(7), "the file was written later")
}

func TestSeekingAGTID(t *testing.T) {
	const uuid = "11111111-2222-3333-4444-555555555555"
	for _, tt := range []struct {
		heads  []uint64 // the last number before each log, 0 if that cannot be read
		number uint64
		first  int64
	}{
		{[]uint64{1, 10, 20, 30, 40}, 5, 0},
		{[]uint64{1, 10, 20, 30, 40}, 30, 1},
		{[]uint64{1, 10, 20, 30, 40}, 31, 2},
		{[]uint64{1, 10, 20, 30, 40}, 99, 3},
		{[]uint64{1, 10, 0, 30, 40}, 35, 0},
		{[]uint64{1, 10, 20, 5, 8, 40}, 35, 1},
	} {
		var run Run
		for i, last := range tt.heads {
			l := &Log{file: &file{number: int64(i)}}
			if last > 0 {
				l.State, l.Set = binlog.GTIDState{7: {Domain: 7, Sequence: last}}, binlog.GTIDSet{uuid: {{First: 1, Last: int64(last)}}}
			}
			run = append(run, l)
		}

		logs := &Sequence{Runs: []Run{run, run}}
		for _, gtid := range []Moment{{GTID: &binlog.GTID{Domain: 7, Sequence: tt.number}}, {UUID: uuid, Number: tt.number}} {
			assert.Equal(t, []Run{run[tt.first:], run[tt.first:]}, logs.AroundGTID(gtid).Runs, "%v", tt)
		}
	}
}
