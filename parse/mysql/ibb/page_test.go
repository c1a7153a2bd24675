package ibb

import (
	"bytes"
	"encoding/binary"
	"hash/crc32"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// pageWith returns a page that starts with some data.
func pageWith(data []byte) []byte {
	page := make([]byte, pageData)
	copy(page, data)
	return binary.LittleEndian.AppendUint32(page, crc32.Checksum(page, castagnoli))
}

func TestNumberOf(t *testing.T) {
	for name, want := range map[string]int64{"binlog-000000.ibb": 0, "binlog-1000012.ibb": 1000012, "binlog-12.ibb": -1, "binlog.000012": -1, "t.ibb": -1} {
		assert.Equal(t, want, NumberOf(name), name)
	}
}

// FuzzCheckPages: a changed byte is found in its page, even in an unused one.
func FuzzCheckPages(f *testing.F) {
	f.Add([]byte("events"), uint32(PageSize+9), byte(1))
	f.Add([]byte{}, uint32(3*PageSize-1), byte(0x80))
	f.Fuzz(func(t *testing.T, data []byte, at uint32, flipped byte) {
		file := slices.Concat(pageWith(data), pageWith(data), make([]byte, PageSize))
		offset := int64(at) % int64(len(file))
		file[offset] ^= flipped

		damage, err := CheckPages(bytes.NewReader(file), "binlog-000001.ibb")
		require.NoError(t, err)
		require.Equal(t, flipped != 0, damage != nil)
		if damage != nil {
			assert.Equal(t, offset-offset%PageSize, damage.Offset)
		}
	})
}
