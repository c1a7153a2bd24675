package compression

import (
	"bytes"
	"encoding/hex"
	"io"
	"slices"
	"testing"

	"github.com/klauspost/compress/gzip"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func gzipped(t testing.TB, text string) []byte {
	var packed bytes.Buffer
	w := gzip.NewWriter(&packed)
	_, err := w.Write([]byte(text))
	require.NoError(t, err)
	require.NoError(t, w.Close())
	return packed.Bytes()
}

func fromHex(t testing.TB, digits string) []byte {
	data, err := hex.DecodeString(digits)
	require.NoError(t, err)
	return data
}

// The programs have made these of the text "rows".
const (
	bzip2Rows = "425a6839314159265359a573e7ea0000008180000098802000219a68334d0cbc5dc914e1424295cf9fa8"
	lzmaRows  = "5d00008000ffffffffffffffff00391bcb5608de619ffffb138000"
)

func unpack(data []byte) (string, error) {
	r, err := RemoveFrom(data)
	if err != nil {
		return "", err
	}
	text, err := io.ReadAll(io.LimitReader(r, 1<<20))
	return string(text), err
}

func TestOnlyZerosMayFollow(t *testing.T) {
	padding := make([]byte, 10240)
	for name, packed := range map[string][]byte{"gzip": gzipped(t, "rows"), "bzip2": fromHex(t, bzip2Rows)} {
		text, err := unpack(slices.Concat(packed, packed, padding))
		require.NoError(t, err, name)
		assert.Equal(t, "rowsrows", text, name)

		for _, rest := range [][]byte{[]byte("backup done\n"), slices.Concat(padding, packed), packed[:len(packed)-3], packed[:5]} {
			_, err = unpack(slices.Concat(packed, rest))
			assert.Error(t, err, "%s, and %q", name, rest[:5])
		}
	}
}

func TestUnread(t *testing.T) {
	assert.Equal(t, "lzma", Unread(fromHex(t, lzmaRows)))
	assert.Equal(t, "compress", Unread([]byte("\x1f\x9d\x90rows")))
	for _, other := range []string{"", "]", "]\x00\x00" + string(make([]byte, 20)), "\x1f\x9d\x00\x00", "-- MySQL dump"} {
		assert.Empty(t, Unread([]byte(other)), "%q", other)
	}
}

func FuzzRemove(f *testing.F) {
	f.Add(append(gzipped(f, "rows"), 0, 0))
	f.Add(append(fromHex(f, bzip2Rows), 0, 0))
	f.Add(fromHex(f, lzmaRows))
	f.Fuzz(func(t *testing.T, data []byte) {
		if text, err := unpack(data); Of(data) == "" && len(data) < 1<<20 {
			require.NoError(t, err)
			assert.Equal(t, string(data), text)
		}
		assert.False(t, Unread(data) != "" && Of(data) != "")
	})
}
