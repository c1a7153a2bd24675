package qpress

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"io"
	"os"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// samples are files of mariadb-backup 10.11 --compress, with the SHA-256 of the files that the server had.
var samples = map[string]string{
	"table.ibd.qp": "b51795bc3ae2d5b3cfad1ebc21db50176a30cf6d9fb64a81d667ab98678fb53a",
	"db.frm.qp":    "0720811d9e155907ea5d2fcf1c29a981726fc6ab98fe975197c6d438ac902e9e",
	"db.opt.qp":    "e84c71f69911a10850b83485d67753145747e269ae81897169c79489908965d2", // too short to be compressed
	"empty.qp":     "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855",
}

func sample(t testing.TB, name string) []byte {
	data, err := os.ReadFile("testdata/" + name)
	require.NoError(t, err)
	return data
}

func decompress(data []byte) ([]byte, error) {
	r, err := NewReader(bytes.NewReader(data))
	if err != nil {
		return nil, err
	}
	return io.ReadAll(io.LimitReader(r, 1<<22))
}

func TestRealFiles(t *testing.T) {
	for name, digest := range samples {
		content, err := decompress(sample(t, name))
		require.NoError(t, err, name)
		assert.Equal(t, digest, fmt.Sprintf("%x", sha256.Sum256(content)), name)
	}
}

func TestDamageNeverChangesTheContent(t *testing.T) {
	data := sample(t, "db.frm.qp")
	want, err := decompress(data)
	require.NoError(t, err)
	for at := range data {
		_, err := decompress(data[:at])
		assert.ErrorIs(t, err, io.ErrUnexpectedEOF, "cut at byte %d", at)

		flipped := bytes.Clone(data)
		flipped[at] ^= 0x10
		if got, err := decompress(flipped); err == nil {
			assert.Equal(t, want, got, "byte %d", at)
		}
	}
}

func FuzzReader(f *testing.F) {
	for name := range samples {
		f.Add(sample(f, name))
	}
	f.Fuzz(func(_ *testing.T, data []byte) { _, _ = decompress(data) })
}

// FuzzExpand reaches the decoder, which the checksum shields from FuzzReader.
func FuzzExpand(f *testing.F) {
	data := sample(f, "db.frm.qp")
	packet := data[bytes.Index(data, []byte(blockMagic))+len(blockMagic)+12:]
	h := parseHeader(packet)
	f.Add(packet[h.length:h.stored], uint16(h.size))
	f.Fuzz(func(_ *testing.T, body []byte, size uint16) { expand(make([]byte, size), body) })
}
