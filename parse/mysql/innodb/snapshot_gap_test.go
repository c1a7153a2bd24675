package innodb_test

import (
	"encoding/binary"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures/redolog"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
)

func TestSnapshotAppliesLogUpToGap(t *testing.T) {
	n := newNode()
	n.log = redolog.New(12288, 64<<10)
	n.log.LSN = n.checkpoint
	n.crashed()
	var damaged uint64
	for i := uint64(101); i <= 500; i++ {
		if at := n.log.Append(redolog.Write(0, rseg0, seqnoAt, seqno(i)...), redolog.Write(0, 7, 50, make([]byte, 30)...)); i == 200 {
			damaged = at
		}
	}
	n.file = n.log.File(n.checkpoint, n.end)
	n.file[damaged+8] ^= 1

	s, err := innodb.OpenSnapshot(t.Context(), n.files(), innodb.Options{}, false)
	require.NoError(t, err)
	assert.Empty(t, s.Unrecovered)
	assert.Equal(t, int64(199), s.Position.Seqno)
	require.NotEmpty(t, s.Doubts)
	assert.Contains(t, s.Doubts[0], "at least up to seqno 500")
	page := make([]byte, small)
	require.NoError(t, s.System().Read(rseg0, page))
	assert.Equal(t, uint64(199), binary.LittleEndian.Uint64(page[seqnoAt:]))
}

func TestSnapshotAppliesTruncatedLog(t *testing.T) {
	n := newNode()
	n.log = redolog.New(12288, 64<<10)
	n.log.LSN = n.checkpoint
	n.crashed()
	var cut uint64
	for i := uint64(101); i <= 200; i++ {
		if at := n.log.Append(redolog.Write(0, rseg0, seqnoAt, seqno(i)...), redolog.Write(0, 7, 50, make([]byte, 100)...)); i == 150 {
			cut = at + 20
		}
	}
	n.file = n.log.File(n.checkpoint, n.end)[:cut]

	s, err := innodb.OpenSnapshot(t.Context(), n.files(), innodb.Options{}, false)
	require.NoError(t, err)
	assert.Empty(t, s.Unrecovered)
	assert.NotEmpty(t, s.Doubts)
	page := make([]byte, small)
	require.NoError(t, s.System().Read(rseg0, page))
	assert.Equal(t, uint64(149), binary.LittleEndian.Uint64(page[seqnoAt:]))
}
