package ibb

import (
	"bytes"
	"encoding/binary"
	"io"
	"io/fs"
	"os"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
)

// logSet has files by their numbers.
type logSet map[int64][]byte

// realLogs returns the first two files of MariaDB 12.3.3. The transaction 0-1-9 has 14 parts in both.
func realLogs(t testing.TB) logSet {
	files := os.DirFS(fixtures.Unpack(t, "cases/backups/logs-in-innodb-follow-the-backups"))
	set := logSet{}
	for number := range int64(2) {
		var err error
		set[number], err = fs.ReadFile(files, "backup/"+Name(number))
		require.NoError(t, err)
	}
	return set
}

func (s logSet) get(number int64) (*io.SectionReader, error) {
	if s[number] == nil {
		return nil, nil
	}
	return io.NewSectionReader(bytes.NewReader(s[number]), 0, int64(len(s[number]))), nil
}

func (s logSet) head(number int64) Head {
	h, _ := ReadHead(bytes.NewReader(s[number]), func(*binlog.Event) bool { return true })
	return h
}

// walk returns the complete transactions of a file.
func (s logSet) walk(t *testing.T, number int64) (all []binlog.Transaction, _ End, _ error) {
	var g binlog.Grouper
	var reached int64
	end, err := Walk(s.get, number, Options{}, func(e *binlog.Event) bool {
		require.GreaterOrEqual(t, e.Offset, reached)
		reached = e.End()
		if g.Add(e) {
			all = append(all, g.Current)
		}
		return true
	})
	return all, end, err
}

func TestRealLogs(t *testing.T) {
	logs := realLogs(t)
	first, end, err := logs.walk(t, 0)
	require.NoError(t, err)
	require.Len(t, first, 8)
	assert.True(t, end.IsFull)
	assert.Equal(t, "0-1-8", logs.head(1).State.String())

	second, end, err := logs.walk(t, 1)
	require.NoError(t, err)
	require.Len(t, second, 3)
	assert.True(t, end.IsFull)

	// mariadb-backup has recorded these positions with the GTIDs 0-1-7 and 0-1-9.
	assert.EqualValues(t, 21168, first[6].End)
	assert.EqualValues(t, 176273, second[0].End)
}

func TestNoFaultLooksLikeTheEnd(t *testing.T) {
	for name, change := range map[string]func(logSet){
		"a changed byte":      func(s logSet) { s[1][11*PageSize+9] ^= 1 },
		"a page of zeros":     func(s logSet) { clear(s[1][3*PageSize:][:PageSize]) },
		"a missing last page": func(s logSet) { s[1] = s[1][:11*PageSize] },
		"another file's name": func(s logSet) { s[1] = s[0] },
	} {
		logs := realLogs(t)
		change(logs)
		all, end, err := logs.walk(t, 1)

		require.NoError(t, err, name)
		assert.Less(t, len(all), 3, name)
		assert.NotNil(t, end.Damage, name)
	}
}

func TestMissingPartsSpoilOnlyTheirTransaction(t *testing.T) {
	for name, change := range map[string]func(logSet){
		"a missing earlier file": func(s logSet) { delete(s, 0) },
		"a damaged earlier file": func(s logSet) { s[0][5*PageSize] ^= 1 },
	} {
		logs := realLogs(t)
		change(logs)

		var g binlog.Grouper
		var unread []string
		_, err := Walk(logs.get, 1, Options{}, func(e *binlog.Event) bool {
			if g.Add(e); e.Unread() != "" {
				unread = append(unread, g.Current.GTIDText())
			}
			return true
		})
		require.NoError(t, err, name)
		assert.Equal(t, []string{"0-1-9"}, unread, name)

		all, end, _ := logs.walk(t, 1)
		require.Len(t, all, 3, name)
		assert.EqualValues(t, 176273, all[0].End, name)
		assert.True(t, end.IsFull, name)
	}
}

func TestOtherFilesAreNoted(t *testing.T) {
	var noted [][]int64
	note := func(_ int64, numbers []int64) { noted = append(noted, numbers) }
	_, err := Walk(realLogs(t).get, 1, Options{NoteOthers: note}, func(*binlog.Event) bool { return true })
	require.NoError(t, err)
	assert.Equal(t, [][]int64{{0}}, noted)
}

func TestTailTellsForksFromCopies(t *testing.T) {
	file := func(data string) *io.SectionReader {
		content := append(withChecksums(0, []byte(data)), make([]byte, 3*PageSize)...)
		return io.NewSectionReader(bytes.NewReader(content), 0, int64(len(content)))
	}
	tail := FindTail(file("backup, then"))

	assert.EqualValues(t, PageSize+12, tail.End())
	assert.False(t, tail.Contradicts(TailAt(file("backup, then more"), tail.Offset)))
	assert.True(t, tail.Contradicts(TailAt(file("backup, restore"), tail.Offset)))
}

// withChecksums returns a file with a header, and data in the pages after it.
func withChecksums(number int64, data []byte) []byte {
	le := binary.LittleEndian
	pages := slices.Collect(slices.Chunk(data, pageData))
	header := le.AppendUint32(le.AppendUint32(le.AppendUint32(le.AppendUint32(nil, magic), pageShift), majorVersion), 0)

	file := pageWith(le.AppendUint64(le.AppendUint64(header, uint64(number)), uint64(1+len(pages))))
	for _, page := range pages {
		file = append(file, pageWith(page)...)
	}
	return file
}

// A commit record starts at the end of one file, and continues after the state of the next.
func TestTransactionInTwoFiles(t *testing.T) {
	event := func(kind binlog.Type, size int) []byte {
		h := binlog.Header{Type: kind}
		return append(h.AppendHeader(nil, uint32(binlog.HeaderSize+size), 0), make([]byte, size)...)
	}
	chunk := func(first byte, data []byte) []byte {
		return append(binary.LittleEndian.AppendUint16([]byte{first}, uint16(len(data))), data...)
	}
	state := chunk(stateRecord|isLastChunk, []byte{0, 0})
	record := slices.Concat([]byte{0}, event(binlog.GTIDType, 19), event(binlog.WriteRowsType, PageSize), event(binlog.XIDType, 8))
	fits := pageData - len(state) - chunkHeader

	logs := logSet{0: withChecksums(0, slices.Concat(state, chunk(commitRecord, record[:fits])))}
	all, end, err := logs.walk(t, 0)
	require.NoError(t, err)
	assert.Empty(t, all)
	assert.True(t, end.IsInUse)

	logs[1] = withChecksums(1, slices.Concat(state, chunk(commitRecord|isContinuation|isLastChunk, record[fits:])))
	all, end, err = logs.walk(t, 0)
	require.NoError(t, err)
	require.Len(t, all, 1)
	assert.EqualValues(t, 2*PageSize, all[0].End)
	assert.True(t, end.IsFull)

	all, end, err = logs.walk(t, 1)
	require.NoError(t, err)
	assert.Empty(t, all)
	assert.True(t, end.IsInUse)

	// By its header, the first file had one more page. So the rest in the next file is that of another record.
	binary.LittleEndian.PutUint64(logs[0][24:], 3)
	copy(logs[0], pageWith(logs[0][:pageData]))
	all, end, err = logs.walk(t, 0)
	require.NoError(t, err)
	assert.Empty(t, all)
	require.NotNil(t, end.Damage)
	assert.Equal(t, Name(0), end.Damage.File)
}

// FuzzWalk gives pages of any content their checksums.
func FuzzWalk(f *testing.F) {
	logs := realLogs(f)
	f.Add(logs[0][PageSize:][:5100], []byte{})
	f.Add([]byte("\x42\x02\x00\x00\x00\x43\x18\x00\x00\x00\x00\x00\x00"+"\x00\x00\x00\x00\x10\x01\x00\x00\x00\x13\x00\x00\x00\x00\x00\x00\x00\x00\x00"),
		[]byte("\x42\x02\x00\x00\x00\x41\x0a\x00\x08\x00\x2a\x00\x02\x00\x2a\x00\x02\x00"))
	f.Fuzz(func(t *testing.T, first, second []byte) {
		logs := logSet{0: withChecksums(0, first), 1: withChecksums(1, second)}
		for number := range int64(2) {
			assert.Equal(t, number, logs.head(number).Number)
			assert.False(t, FindTail(io.NewSectionReader(bytes.NewReader(logs[number]), 0, 1<<20)).Contradicts(Tail{}))
			_, end, _ := logs.walk(t, number)
			assert.LessOrEqual(t, end.Offset, int64(len(logs[number])))
		}
	})
}
