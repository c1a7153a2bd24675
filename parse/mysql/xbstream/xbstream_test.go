package xbstream_test

import (
	"bytes"
	"io"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	chunk "github.com/lastwrite/lastwrite/fixtures/backupstream"
	"github.com/lastwrite/lastwrite/parse/mysql/xbstream"
)

func sample() []byte {
	unknown := chunk.Payload("x", 0, []byte("skipped"))
	copy(unknown, chunk.Header(1, '?', "x"))
	return slices.Concat(chunk.Payload("a", 0, []byte("data")), chunk.Seek("a", 1), unknown, chunk.Sparse("a", 1, []byte("xy"), 2, 1, 3, 1),
		chunk.End("a"), chunk.Rename("a", "b"), chunk.Remove("b"))
}

// readAll returns the chunks up to the first error, which is nil at the end of the stream.
func readAll(t *testing.T, stream []byte) (chunks []xbstream.Chunk, payloads []byte, err error) {
	r := xbstream.NewReader(bytes.NewReader(stream))
	for len(payloads) < 1<<22 {
		c, err := r.Next()
		if err == io.EOF {
			break
		}
		if err != nil {
			return chunks, payloads, err
		}
		payload, err := io.ReadAll(r)
		if err != nil {
			return chunks, payloads, err
		}
		require.Equal(t, c.Length, int64(len(payload)))
		if c.Kind == xbstream.Payload && c.Start >= 0 {
			require.Equal(t, payload, stream[c.Start:][:c.Length])
		}
		chunks = append(chunks, c)
		payloads = append(payloads, payload...)
	}
	return chunks, payloads, nil
}

func TestChunks(t *testing.T) {
	chunks, payloads, err := readAll(t, sample())
	require.NoError(t, err)
	assert.Equal(t, []xbstream.Chunk{
		{Kind: xbstream.Payload, Path: "a", Length: 4, Start: 35},
		{Kind: xbstream.Seek, Path: "a", Offset: 1},
		{Kind: xbstream.Payload, Path: "a", Offset: 1, Length: 7, Start: -1},
		{Kind: xbstream.End, Path: "a"},
		{Kind: xbstream.Rename, Path: "a", NewPath: "b"},
		{Kind: xbstream.Remove, Path: "b"},
	}, chunks)
	assert.Equal(t, "data\x00\x00x\x00\x00\x00y", string(payloads))
}

func TestOnlyChunkBoundariesEndAStream(t *testing.T) {
	stream := sample()
	for n := range stream {
		chunks, _, err := readAll(t, stream[:n])
		if len(chunks) == 3 && chunks[2].Kind == xbstream.Seek {
			continue // the first bytes of a sparse chunk; its file stays without an end
		}
		if bytes.HasPrefix(stream[n:], []byte(xbstream.Magic)) {
			assert.NoError(t, err, n)
		} else {
			assert.ErrorIs(t, err, io.ErrUnexpectedEOF, n)
		}
	}
}

func TestSkippedPayloadIsChecked(t *testing.T) {
	stream := sample()
	stream[35] ^= 1
	r := xbstream.NewReader(bytes.NewReader(stream))
	_, err := r.Next()
	require.NoError(t, err)
	_, err = r.Next()
	assert.ErrorIs(t, err, xbstream.ErrChecksum)
}

func FuzzReader(f *testing.F) {
	f.Add(sample())
	f.Add(chunk.Sparse("a", 0, nil, 1<<31, 0))
	f.Fuzz(func(t *testing.T, stream []byte) { _, _, _ = readAll(t, stream) })
}
