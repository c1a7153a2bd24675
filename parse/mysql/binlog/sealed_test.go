package binlog_test

import (
	"bytes"
	"encoding/binary"
	"encoding/hex"
	"os"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
)

// TestKey: with its key an encrypted log is read like any other, and a cut or a
// changed bit ends it where it is.
func TestKey(t *testing.T) {
	data, err := os.ReadFile("testdata/encrypted")
	require.NoError(t, err)
	key, err := hex.DecodeString("a7addd9adea9978fda19f21e6be987880e68ac92632ca052e5bb42b1a506939a")
	require.NoError(t, err)
	read := func(b []byte, keys ...[]byte) *binlog.File {
		f, err := binlog.Read(bytes.NewReader(b), nil, "binlog.000002", int64(len(b)), binlog.Settings{Options: binlog.Options{Keys: keys}})
		require.NoError(t, err)
		return f
	}
	f := read(data, make([]byte, 16), []byte("no key"), key)
	assert.Nil(t, f.Damage)
	assert.False(t, f.Encrypted)
	assert.Equal(t, int64(len(data)), f.End)
	assert.Equal(t, "binlog.000002", f.Checkpoint)
	assert.Equal(t, int64(3), f.XIDCount)
	assert.Equal(t, uint64(11), f.LastXID)
	assert.True(t, read(data).Encrypted)
	assert.True(t, read(data, make([]byte, 16)).Encrypted)

	for n := range data {
		cut := read(data[:n], key)
		assert.LessOrEqual(t, cut.End, int64(n))
		assert.LessOrEqual(t, cut.XIDCount, int64(2))
	}
	const inUse = 8 * 21 // the flag of the first event that no checksum holds
	for i := range 8 * len(data) {
		bad := bytes.Clone(data)
		bad[i/8] ^= 1 << (i % 8)
		if f := read(bad, key); i != inUse && f.Damage == nil && !f.Encrypted {
			t.Fatalf("bit %d is not missed", i)
		}
	}
}

// TestCommitsAfter: only the lengths of events are in clear.
func TestCommitsAfter(t *testing.T) {
	log := []byte("\xfebin")
	var ends []int64
	for _, length := range []int{42, 100, 31, 42, 300, 31, 42, 35, 31, 42} {
		e := bytes.Repeat([]byte{0xa5}, length)
		binary.LittleEndian.PutUint32(e[9:], uint32(length))
		log = append(log, e...)
		ends = append(ends, int64(len(log)))
	}
	count := func(b []byte, from int64, c binlog.Checksum) int {
		n, err := binlog.CommitsAfter(bytes.NewReader(b), from, int64(len(b)), c)
		require.NoError(t, err)
		return n
	}
	assert.Equal(t, 3, count(log, 4, binlog.CRC32))
	assert.Equal(t, 2, count(log, ends[2], binlog.CRC32))
	assert.Equal(t, 0, count(log, ends[8], binlog.CRC32))
	assert.Equal(t, 0, count(log, 4, binlog.NoChecksum))
	for n := range log {
		assert.LessOrEqual(t, count(log[:n], 4, binlog.CRC32), 3)
	}
	assert.Equal(t, 2, count(log[:ends[8]-1], 4, binlog.CRC32), "the last one is not whole")
}
