package innodb

import (
	"bytes"
	"encoding/binary"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
)

func TestPatchOfCompressedPage(t *testing.T) {
	const number = 3
	file := fixtures.Gunzip(t, "../../../fixtures/tablespaces/zlib.ibd.gz")
	space, ok := ReadSpace(file)
	require.True(t, ok && space.PageCompressed)
	stored := file[number*space.Physical:][:space.Physical]
	lsn := binary.BigEndian.Uint64(stored[offLSN:])
	for _, end := range []uint64{lsn, lsn + 1} {
		write := []byte{100, 0xab} // an offset, and the byte to put there
		records := append(append(binary.AppendUvarint([]byte{recWrite}, end), byte(len(write))), write...)
		patch := &Patch{records: Snapshot{redo: map[uint32]map[uint32]*pageRedo{space.ID: {number: {records: records}}}}}
		page := bytes.Clone(stored)
		patch.Apply(space, number, page)
		assert.True(t, space.Check(page, number).Good())
		assert.Equal(t, end, binary.BigEndian.Uint64(page[offLSN:]))
		assert.Equal(t, end == lsn, bytes.Equal(stored, page))
	}
}
