package backups

import (
	"encoding/binary"
	"fmt"
	"slices"
	"testing"
	"testing/fstest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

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
		logs := sortedByNumber(folderOf(t, fstest.MapFS{"bin.000001": tt.first.file(), "bin.000002": tt.next.file()}).Logs)
		assert.Equal(t, tt.continues, logs[0].isContinuedBy(t.Context(), logs[1]), name)
	}
}

func TestRunsAndCopies(t *testing.T) {
	whole := anonymousLog{begins: 1000, isAfterStart: true, transactions: 9, end: "bin.000002"}
	short := anonymousLog{begins: 1000, isAfterStart: true, transactions: 4, isInUse: true}
	damaged := whole.file()
	clear(damaged.Data[200:260])

	f := folderOf(t, fstest.MapFS{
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

	all := Sequences(t.Context(), f.Logs)
	require.Len(t, all, 2)
	places := lists.Map(all[0].runs, func(r logRun) []string {
		return lists.Map(slices.Collect(r.from(t.Context(), 0)), func(l *Log) string { return l.Place })
	})
	assert.Equal(t, [][]string{
		{"2026-03-01/bin.000001", "2026-03-01/bin.000002", "2026-03-01/bin.000003"},
		{"2026-03-03/bin.000001", "2026-03-04/bin.000002"},
	}, places)
}

func TestSeekingKeepsTheLogBeforeTheStart(t *testing.T) {
	const day = 86400
	files := fstest.MapFS{}
	for n := range uint32(4) {
		file := anonymousLog{begins: n * 3 * day, transactions: 5, end: fmt.Sprintf("bin.%06d", n+2)}.file()
		file.ModTime = time.Unix(int64(1e9+n*3*day+5), 0)
		files[fmt.Sprintf("bin.%06d", n+1)] = file
	}
	all := Sequences(t.Context(), folderOf(t, files).Logs)
	require.Len(t, all, 1)

	for start, want := range map[string]string{"bin.000001": "bin.000001", "bin.000004": "bin.000003", "other.000004": "bin.000001", "": "bin.000001"} {
		assert.Equal(t, want, all[0].AtPosition(Offset{Log: start}).First().Name, start)
	}

	// A log that was last written days earlier is not read, so its later bytes do not matter.
	binary.LittleEndian.PutUint32(files["bin.000001"].Data[len(files["bin.000001"].Data)-len("bin.000002")-8-2*binlog.HeaderSize-8:], 2e9)
	assert.Equal(t, "bin.000003", all[0].Since(t.Context(), time.Unix(1e9+7*day, 0)).First().Name)
}
