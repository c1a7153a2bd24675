package handback_test

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/internal/rows/replay"
	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
)

// A logWriter writes the logs of a MariaDB server that has the table shop.notes, with one BLOB column.
type logWriter struct {
	t      *testing.T
	dir    string
	number int
	last   uint64 // the number in the last GTID

	content bytes.Buffer
	buffer  *bufio.Writer
	log     *replay.Binlog
}

func newLogWriter(t *testing.T) *logWriter {
	w := &logWriter{t: t, dir: t.TempDir()}
	w.buffer = bufio.NewWriter(&w.content)
	w.beginLog()
	return w
}

func (w *logWriter) add(kind binlog.Type, parts ...[]byte) {
	w.log.Event(&binlog.Event{Time: 1e9, Type: kind, ServerID: 1, Body: slices.Concat(parts...)})
}

func littleEndian(n uint64, size int) []byte { return binary.LittleEndian.AppendUint64(nil, n)[:size] }

func (w *logWriter) beginLog() {
	w.number++
	w.content.Reset()
	w.log = replay.NewBinlog(w.buffer, rowlog.DefaultFormat(false))
	w.add(binlog.GTIDListType, littleEndian(1, 4), littleEndian(0, 4), littleEndian(1, 4), littleEndian(w.last, 8))
}

func (w *logWriter) rotate() {
	w.add(binlog.RotateType, littleEndian(4, 8), fmt.Appendf(nil, "bin.%06d", w.number+1))
	require.NoError(w.t, w.buffer.Flush())
	require.NoError(w.t, os.WriteFile(filepath.Join(w.dir, fmt.Sprintf("bin.%06d", w.number)), w.content.Bytes(), 0o600))
	w.beginLog()
}

func (w *logWriter) begin(number uint64, flags byte) {
	w.last = number
	w.add(binlog.GTIDType, littleEndian(number, 8), littleEndian(0, 4), []byte{flags})
}

func (w *logWriter) schemaChange(number uint64, text string) {
	w.begin(number, binlog.GTIDStandalone)
	w.add(binlog.QueryType, rowlog.NewStatement(text, 0, 0).Body)
}

func (w *logWriter) deleteNote(number uint64, note string) {
	const deleteRows = 25
	table := littleEndian(1, 6)
	w.begin(number, 0)
	w.add(binlog.TableMapType, table, []byte("\x00\x00\x04shop\x00\x05notes\x00\x01\xfc\x01\x04\x00"))
	w.add(deleteRows, table, littleEndian(rowlog.EndOfStatement, 2), []byte{1, 1, 0}, littleEndian(uint64(len(note)), 4), []byte(note))
	w.add(binlog.XIDType, littleEndian(number, 8))
}

// deleteInLogs adds a log for each transaction.
func (w *logWriter) deleteInLogs(first, last uint64) {
	for number := first; number <= last; number++ {
		w.deleteNote(number, fmt.Sprint("note ", number))
		w.rotate()
	}
}

func TestAnUndoFromAGTIDKnowsTheForeignKeysOfSkippedLogs(t *testing.T) {
	t.Parallel()
	w := newLogWriter(t)
	w.schemaChange(1, "CREATE TABLE shop.replies (note INT, FOREIGN KEY (note) REFERENCES shop.notes (id) ON DELETE CASCADE)")
	w.deleteInLogs(2, 6)

	r := undo(t, 1, w.dir, "0-1-6", "0-1-6")
	require.Len(t, r.Irreversible, 1)
	assert.Contains(t, r.Irreversible[0].Reason, "shop.replies")
}

func TestAGTIDOutOfOrderIsFound(t *testing.T) {
	t.Parallel()
	w := newLogWriter(t)
	w.deleteNote(900, "out of order")
	w.deleteInLogs(1, 5)

	assert.Contains(t, undo(t, 0, w.dir, "0-1-900", "0-1-900").Positions["1"], "bin.000001:")
}

func TestAGTIDThatALaterLogRepeatsIsRefused(t *testing.T) {
	t.Parallel()
	w := newLogWriter(t)
	w.deleteInLogs(1, 6)
	w.deleteNote(4, "replayed")
	w.deleteInLogs(7, 8)

	out := filepath.Join(t.TempDir(), "out")
	assert.Contains(t, runCommand(t, 3, "undo", w.dir, "--at", "0-1-4", "--out", out), "several transactions")
}

// The server logs a call of a function that writes in this form, whatever the statement was. The text shows no table.
func TestALaterCallOfAFunctionWithholdsEarlierRows(t *testing.T) {
	t.Parallel()
	w := newLogWriter(t)
	w.deleteNote(1, "before the call")
	w.begin(2, 0)
	w.add(binlog.QueryType, rowlog.NewStatement("SELECT `other`.`f`()", 0, 0).Body)
	w.add(binlog.XIDType, littleEndian(2, 8))
	w.deleteNote(3, "after the call")
	w.rotate()

	out := filepath.Join(t.TempDir(), "out")
	assert.Regexp(t, `(?s)WITHHELD: 1 row.*statement without row events`, runCommand(t, 1, "undo", w.dir, "--at", "0-1-1", "--out", out))
	assert.Contains(t, undo(t, 0, w.dir, "0-1-3", "0-1-3").script, fmt.Sprintf("%x", "after the call"))
}

// The undo is longer than the window through which it reads its events.
func TestTheGuardAgainstASecondLoadNamesARestoredRow(t *testing.T) {
	t.Parallel()
	const last = 5000
	w := newLogWriter(t)
	for number := range uint64(last) {
		w.deleteNote(number+1, fmt.Sprintf("%0100d", number+1))
	}
	w.rotate()

	script := undo(t, 0, w.dir, "0-1-1", fmt.Sprint("0-1-", last)).script
	guard := script[strings.LastIndex(script, "SET @statement = CONCAT('SELECT '"):]
	assert.Contains(t, guard, fmt.Sprintf("%x", fmt.Sprintf("%0100d", last)))
}

// It is not parallel, because it counts the allocations of the process.
func TestAListHoldsALargeEventOnce(t *testing.T) {
	const size = 32 << 20
	w := newLogWriter(t)
	w.deleteNote(1, strings.Repeat("x", size))
	w.rotate()

	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	assert.Contains(t, runCommand(t, 0, "transactions", w.dir), "1 deleted")
	runtime.ReadMemStats(&after)
	assert.Less(t, after.TotalAlloc-before.TotalAlloc, uint64(2*size))
}
