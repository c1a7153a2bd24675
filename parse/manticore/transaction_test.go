package manticore_test

import (
	"bytes"
	"encoding/base64"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/parse/manticore"
)

// realCommit is what release 29 logged for one document with the ID 21.
func realCommit(t testing.TB) []byte {
	b, err := base64.StdEncoding.DecodeString("AQEkOpAyMQEBAMBhbWJlcgEBCLBqYWRlAQEFsGtlbHABAQXAb2NlYW4BAQXAcGVhcmwBAQXAcml2ZXIBAQUAJgEBAYeAgAQAAQEBAwABAQEEAAEBAQEA" +
		"AQEBBQABAQECAAEBAQYAAAMVAAAAAAAAABADAAAAAAEBJSRrZWxwIHBlYXJsIGFtYmVyIGphZGUgb2NlYW4gcml2ZXIgMjEAARUAAAAAAAAA")
	require.NoError(t, err)
	return b
}

func TestParseCommit(t *testing.T) {
	c, ok := manticore.ParseCommit(realCommit(t))
	require.True(t, ok)
	assert.Equal(t, "kelp pearl amber jade ocean river 21", string(c.Stored[0][0]))
	assert.Equal(t, []int64{21}, c.Killed)
	_, ok = manticore.ParseCommit(append(realCommit(t), 0))
	assert.False(t, ok)
}

func FuzzTransactions(f *testing.F) {
	f.Add(realCommit(f))
	f.Add(append([]byte("SPBL\x10\x00\x00\x00TXN!\x02\x00\x01\x9f\x00\x00\x00"), realCommit(f)...))
	f.Fuzz(func(t *testing.T, b []byte) {
		if c, ok := manticore.ParseCommit(b); ok {
			for _, row := range c.Rows {
				require.GreaterOrEqual(t, len(row), 8)
			}
		}
		require.LessOrEqual(t, len(manticore.WriteSetTable(b)), len(b))
		l := &manticore.Log{Version: 16, End: int64(len(b)), Tables: []manticore.LogTable{{Name: "t"}}}
		require.NoError(t, manticore.EachTransaction(bytes.NewReader(b), l, func(x *manticore.Transaction) error {
			require.Less(t, len(x.Payload), len(b))
			return nil
		}))
	})
}
