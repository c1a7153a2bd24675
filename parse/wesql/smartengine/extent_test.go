package smartengine

import (
	"encoding/binary"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestBothLayoutsOfAnIndexEntry(t *testing.T) {
	framed := func(parts ...[]byte) []byte {
		body := slices.Concat(parts...)
		return slices.Concat(binary.BigEndian.AppendUint32(nil, uint32(8+len(body))), []byte{0, 0, 0, 1}, body)
	}
	handle := framed([]byte{0, 0, 0, 1, 100, 100, 77, 0}) // offset, size, raw size, checksum, compression
	firstKey, rows, statistics := []byte{1, 'k'}, []byte{5}, []byte{0, 0, 8, 9}
	for attr, wantColumnar := range map[byte]bool{0: false, 1: true} {
		for _, entry := range [][]byte{
			framed(handle, firstKey, rows, statistics, []byte{attr}),
			framed(framed(handle, []byte{attr}, rows), firstKey, statistics),
		} {
			d := newDecoder("1.sst", "", 0, entry)
			b, count, isColumnar := d.blockInfo(entry)
			require.Nil(t, d.Damage())
			assert.Equal(t, []uint32{1, 100, 77}, []uint32{b.Offset, b.Size, b.Checksum})
			assert.EqualValues(t, 5, count)
			assert.Equal(t, wantColumnar, isColumnar)
		}
	}
}
